// Whether a cluster serves, and what needs a look, as its resource's status shows it. Pure.

import { rollbackNote } from "./gates.js";
import { isBlind, usesRaft } from "./operator-view.js";
import { doubtOf, leads, voting } from "./view.js";

/** @typedef {import("./view.js").View} View */
/** @typedef {{type: string, status: string, reason: string, message: string}} Condition */

/** These conditions are bad while they are true. */
const ALARMS = ["Degraded", "DataLoss", "QueueSuspended", "PortsExposed"];

/** These change in every healthy roll-out, whose progress the page shows elsewhere. */
const ROUTINE = ["Progressing", "Converged", "RolledOut"];

/** The owner has chosen these. */
const CHOSEN = ["Ephemeral", "AddingVolumes"];

/**
 * @param {any} status
 * @param {View} view
 * @param {number} wanted the stage in the spec
 * @returns {{service: import("./model.js").Service, alerts: string[], conditions: {type: string, text: string}[]}}
 */
export function serviceOf(status, view, wanted) {
  /** @type {Condition[]} */
  const all = status.conditions ?? [];
  // A new leader is in the status before the conditions are.
  const bad = all.filter((condition) => needsLook(condition) && !(condition.reason === "NoLeader" && view.leader.id !== null));
  const urgent = bad.filter((condition) => isUrgent(condition, wanted >= 3 || usesRaft(status)));
  const alerts = [...urgent.map(({ message }) => message), rollbackNote(status)].filter(Boolean);
  const texts = bad.map(({ message, reason }) => message || reason);
  const conditions = bad
    .map(({ type, status: value }, i) => ({ type: value === "True" ? type : `${type} is ${value}`, text: texts[i] ?? "" }))
    .filter(({ text }, i) => !alerts.includes(text) && texts.indexOf(text) === i);
  return { service: service(status, view), alerts, conditions };
}

/** @param {Condition} condition */
const needsLook = ({ type, status, reason }) =>
  !ROUTINE.includes(type) && reason !== "ConfigurationSpreading" && status === (ALARMS.includes(type) ? "True" : "False");

/** @param {Condition} condition @param {boolean} stores whether the cluster is meant to have a state */
const isUrgent = ({ type, reason }, stores) =>
  ["DataLoss", "LeaderCodeRunning"].includes(type) ||
  (type === "DisksHaveRoom" && reason === "Full") ||
  (type === "DataDurable" && stores && !CHOSEN.includes(reason));

/** @param {any} status @param {View} view @returns {import("./model.js").Service} */
function service(status, view) {
  if (condition(status, "Ready")?.reason === "ScaledToZero") {
    return { ok: true, text: "Stopped: the cluster is scaled to zero." };
  }
  if (!status.membership) {
    return { ok: false, text: "The operator has not heard from any agent yet." };
  }
  const { ok, text } = verdict(status, view);
  return { ok, text: `${text} ${voting(view)}` };
}

/** @param {any} status @param {View} view */
function verdict(status, view) {
  const { leaderTrouble, raftTrouble } = view;
  const bad = (/** @type {string} */ text) => ({ ok: false, text });
  const leadsBut = (/** @type {string} */ what) => bad(`${view.leader.id} ${leads(view)}, but ${what}.`);
  if (isBlind(status)) {
    return bad("Unknown whether the cluster serves: it has ready members, but no agent answers the operator.");
  }
  if (!status.membership.mode) {
    return bad(`Not serving${status.stage === undefined ? " yet" : ""}: no agent answers.`);
  }
  const isLost = condition(status, "DataLoss")?.status === "True";
  if (leaderTrouble?.certain) {
    return bad(`Not serving: ${isLost ? "data is lost, and " : ""}${leaderTrouble.why}.`);
  }
  if (isLost) {
    return leadsBut("data is lost");
  }
  if (raftTrouble?.certain) {
    return leadsBut(`keys, work and locks are not served: ${raftTrouble.why}`);
  }
  if (view.voters && condition(status, "Ready")?.reason === "Restoring") {
    return leadsBut("keys, work and locks are not served: the state waits for a backup");
  }
  if (doubtOf(view)) {
    return bad(`The cluster may not serve: ${doubtOf(view)}.`);
  }
  if (view.voters && condition(status, "DisksHaveRoom")?.reason === "Full") {
    return leadsBut("writes may be refused");
  }
  if (condition(status, "LeaderCodeRunning")?.status === "False") {
    return leadsBut("its code does not run");
  }
  const served = !view.voters ? "a leader only" : condition(status, "DataDurable")?.reason === "NoVolumes" ? "a leader" : "a leader, keys, work and locks";
  const { failing = [] } = status.rollout ?? {};
  const partly = failing.includes("OneLeader") || (view.voters && failing.includes("RaftAvailable"));
  return { ok: true, text: `Serving ${served}${partly ? ", but not at every member" : ""}.` };
}

/** @param {{conditions?: Condition[]}} status @param {string} type */
const condition = ({ conditions = [] }, type) => conditions.find((each) => each.type === type);

/** The local mode runs the operator's code, whose sentences speak of pods, with processes. @param {object} status */
export const withoutPods = (status) =>
  JSON.parse(JSON.stringify(status), (key, value) =>
    key === "message" || key === "reason" ? value?.replace(/(?<= )pods?(?=[ .,;:]|$)/g, (/** @type {string} */ word) => (word === "pods" ? "processes" : "process")) : value,
  );
