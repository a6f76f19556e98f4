// Whether a cluster serves, and what needs a look, as its resource's status shows it. Pure.

import { rollbackNote } from "./gates.js";
import { majority, voting } from "./model.js";

/** @typedef {{type: string, status: string, reason: string, message: string}} Condition */

/** These conditions are bad while they are true. */
const ALARMS = ["Degraded", "DataLoss", "QueueSuspended", "PortsExposed"];

/** These change in every healthy roll-out, whose progress the page shows elsewhere. */
const ROUTINE = ["Progressing", "Converged", "RolledOut"];

/** The owner has chosen these. */
const CHOSEN = ["Ephemeral", "AddingVolumes"];

/** The mode is missing while no agent answers. @param {any} status */
const usesRaft = ({ stage, consensus = {}, suspension }) => (consensus.mode ? consensus.mode !== "bully" : stage >= 3 && !suspension);

/** Nobody votes while Bully elects, although the status names who will. @param {any} status @returns {string[]} */
export const votersOf = (status) => (usesRaft(status) ? (status.consensus?.voters ?? []) : []);

/**
 * A member that the operator or the other members still hear may well vote and lead.
 * @param {{membership?: {unavailable?: {name: string, state: string, answers: boolean}[]}}} status
 */
export const downOf = ({ membership }) => (membership?.unavailable ?? []).filter(({ state, answers }) => state !== "ALIVE" && !answers).map(({ name }) => name);

/**
 * @param {any} status
 * @param {number} wanted the stage in the spec
 * @returns {{service: import("./model.js").Service, alerts: string[], conditions: {type: string, text: string}[]}}
 */
export function serviceOf(status, wanted) {
  /** @type {Condition[]} */
  const bad = (status.conditions ?? []).filter(needsLook);
  const urgent = bad.filter((condition) => isUrgent(condition, wanted >= 3 || usesRaft(status)));
  const alerts = [...urgent.map(({ message }) => message), rollbackNote(status)].filter(Boolean);
  const texts = bad.map(({ message, reason }) => message || reason);
  const conditions = bad
    .map(({ type, status: value }, i) => ({ type: value === "True" ? type : `${type} is ${value}`, text: texts[i] ?? "" }))
    .filter(({ text }, i) => !alerts.includes(text) && texts.indexOf(text) === i);
  return { service: service(status), alerts, conditions };
}

/** @param {Condition} condition */
const needsLook = ({ type, status, reason }) =>
  !ROUTINE.includes(type) && reason !== "ConfigurationSpreading" && status === (ALARMS.includes(type) ? "True" : "False");

/** @param {Condition} condition @param {boolean} stores whether the cluster is meant to have a state */
const isUrgent = ({ type, reason }, stores) =>
  type === "DataLoss" || (type === "DisksHaveRoom" && reason === "Full") || (type === "DataDurable" && stores && !CHOSEN.includes(reason));

/** @param {any} status @returns {import("./model.js").Service} */
function service(status) {
  if (condition(status, "Ready")?.reason === "ScaledToZero") {
    return { ok: true, text: "Stopped: the cluster is scaled to zero." };
  }
  if (!status.membership) {
    return { ok: false, text: "The operator has not heard from any agent yet." };
  }
  const down = downOf(status);
  const voters = votersOf(status);
  const alive = voters.filter((voter) => !down.includes(voter)).length;
  const { ok, text } = verdict(status, down, voters.length > 0 && alive < majority(voters));
  return { ok, text: `${text} ${voting(usesRaft(status) ? voters : null, alive)}` };
}

/** @param {any} status @param {string[]} down @param {boolean} lacksMajority */
function verdict(status, down, lacksMajority) {
  const { leader, source } = status.consensus ?? {};
  const bad = (/** @type {string} */ text) => ({ ok: false, text });
  const withoutState = (/** @type {string} */ why) => bad(`${leader} leads, but keys, work and locks are not served: ${why}.`);
  if (!status.membership.mode) {
    return bad(
      status.readyReplicas > 0
        ? "Unknown whether the cluster serves: it has ready members, but no agent answers the operator."
        : `Not serving${status.stage === undefined ? " yet" : ""}: no agent answers.`,
    );
  }
  const isLost = condition(status, "DataLoss")?.status === "True";
  if (!leader && isLost) {
    return bad("Not serving: data is lost, and there is no leader.");
  }
  if (!leader || down.includes(leader) || (lacksMajority && source === "raft")) {
    return bad(`Not serving: ${lacksMajority ? "a majority of the voters is down" : leader ? `the leader ${leader} is down` : "there is no leader"}.`);
  }
  if (isLost) {
    return bad(`${leader} leads, but data is lost.`);
  }
  if (!usesRaft(status)) {
    return { ok: true, text: "Serving a leader only." };
  }
  if (lacksMajority || source === "bully") {
    return withoutState(lacksMajority ? "a majority of the voters is down" : "Raft has no leader");
  }
  if (condition(status, "Ready")?.reason === "Restoring") {
    return withoutState("the state waits for a backup");
  }
  if (condition(status, "DisksHaveRoom")?.reason === "Full") {
    return bad(`${leader} leads, but writes may be refused.`);
  }
  return { ok: true, text: condition(status, "DataDurable")?.reason === "NoVolumes" ? "Serving a leader." : "Serving a leader, keys, work and locks." };
}

/** @param {{conditions?: Condition[]}} status @param {string} type */
const condition = ({ conditions = [] }, type) => conditions.find((each) => each.type === type);

/** The local mode runs the operator's code, whose sentences speak of pods, with processes. @param {object} status */
export const withoutPods = (status) =>
  JSON.parse(JSON.stringify(status), (key, value) =>
    key === "message" || key === "reason" ? value?.replace(/(?<= )pods?(?=[ .,;:]|$)/g, (/** @type {string} */ word) => (word === "pods" ? "processes" : "process")) : value,
  );
