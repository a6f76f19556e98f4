// The operator's page: all clusters in brief, and one of them as its resource's status has it.

import { inOrder, ladder, newestFirst, otherModes } from "./model.js";
import { ask, decoded, encoded, repeat } from "./net.js";
import { drains, queueNote, suspension } from "./waits.js";

/** @typedef {import("./model.js").Cluster} Cluster */
/** @typedef {import("./model.js").Happening} Happening */
/** @typedef {import("./model.js").Member} Member */

/**
 * @typedef {object} Brief
 * @property {string} namespace
 * @property {string} name
 * @property {string | null} phase null: nobody has looked at it yet
 * @property {string | null} stage as `kubectl get` shows it
 * @property {string | null} alive such as 5/5
 * @property {string | null} leader
 * @property {number | null} epoch
 */

const OFTEN_MS = 2_000;

/** A list of many clusters is long. */
const MS_A_CLUSTER = 10;

/** As status names them, and in words; in the order in which docs/operate/status.md explains them. */
const GATES = Object.entries({
  Acknowledged: "acknowledged",
  Modes: "modes",
  NoFallback: "no fallback",
  ViewsAgree: "views agree",
  OneLeader: "one leader",
  NoFalseFailure: "no false failure",
  RaftAvailable: "Raft available",
  VotersCaughtUp: "voters caught up",
  DataIntact: "data intact",
  FailIf: "failIf",
  HoldWhile: "holdWhile",
  PrometheusAnswers: "Prometheus answers",
  Consent: "consent",
});

/** Few clusters have anybody outside to ask, so these are shown only while they hold the roll-out. */
const OUTSIDE = ["FailIf", "HoldWhile", "PrometheusAnswers", "Consent"];

/** @param {Brief} cluster */
export const address = (cluster) => `${cluster.namespace}/${cluster.name}`;

/**
 * @param {(clusters: Brief[], total: number, chosen: string) => void} listed
 * @param {(cluster: Cluster | null) => void} changed null: there is none to be shown
 * @param {(trouble: string | null) => void} heard whether the operator answers; null: it does
 */
export function watchOperator(listed, changed, heard) {
  /** @type {Brief[]} */
  let clusters = [];
  let total = 0;
  let nextList = 0;

  const look = async () => {
    try {
      if (performance.now() >= nextList) {
        const list = await ask("status");
        clusters = list.clusters.sort((/** @type {Brief} */ a, /** @type {Brief} */ b) => inOrder(address(a), address(b)));
        total = list.total;
        nextList = performance.now() + Math.max(OFTEN_MS - 100, clusters.length * MS_A_CLUSTER);
      }
      const chosen = choice(clusters);
      listed(clusters, total, chosen ? address(chosen) : "");
      changed(chosen ? detail(await ask(`status/${encoded(chosen.namespace)}/${encoded(chosen.name)}`)) : null);
      heard(null);
    } catch (problem) {
      heard(String(/** @type {Error} */ (problem).message));
    }
    return OFTEN_MS;
  };
  addEventListener("hashchange", repeat(look));
}

/** The one that the address names; else one that needs a look. @param {Brief[]} clusters */
function choice(clusters) {
  const wanted = decoded(location.hash.slice(1));
  return (
    clusters.find((cluster) => address(cluster) === wanted) ??
    clusters.find((cluster) => cluster.phase === "Degraded") ??
    clusters.find((cluster) => cluster.phase !== "Stable") ??
    clusters[0]
  );
}

/** @param {any} resource @returns {Cluster} */
function detail({ namespace, name, stage: wanted, status, members = [], work = null, pools = [], notice }) {
  const { rollout = {}, membership = {}, consensus = {}, conditions = [], history = [] } = status;
  return {
    name: `${namespace}/${name}`,
    leader: { id: consensus.leader ?? null, epoch: consensus.epoch ?? 0, source: consensus.source ?? null },
    members: members.length > 0 ? members.map(member).sort((/** @type {Member} */ a, /** @type {Member} */ b) => inOrder(a.id, b.id)) : counted(membership),
    named: members.length > 0,
    explains: false,
    ladder: ladder((stage) => ({ current: stage === status.stage, note: noted(stage, wanted, status) })),
    progress: [rollout.message, soak(conditions), notice].filter(Boolean).join(". "),
    gates: gates(status),
    asked: "as reported by the agents to the operator",
    work,
    pools,
    pieces: [],
    workNote: queueNote(status),
    waits: [...suspension(status), ...drains(status)],
    events: newestFirst([...conditions.filter(isNews).map(condition), ...history.map(past)]),
  };
}

/** What the soak has counted, while it runs. @param {{type: string, reason: string, message: string}[]} conditions */
const soak = (conditions) => conditions.find(({ type, reason }) => type === "Soaked" && ["Soaking", "Restarted"].includes(reason))?.message;

/** @param {{id: string, state: Member["state"], accusers: string[], silent: string | null}} seen @returns {Member} */
const member = ({ id, state, accusers, silent }) => ({
  id,
  state,
  since: "",
  stage: -1,
  accusers,
  ...(silent === null ? {} : { note: `its agent ${silent}` }),
});

/** Before the agents were asked, and from an operator of an earlier version. @param {Record<string, number>} membership */
const counted = ({ alive, suspected, failed }) => [
  ...unnamed("ALIVE", alive),
  ...unnamed("SUSPECTED", suspected),
  ...unnamed("FAILED", failed),
];

/** @param {Member["state"]} state @param {number} [count] @returns {Member[]} */
const unnamed = (state, count = 0) =>
  Array.from({ length: count }, (_, i) => ({ id: `${state} ${i + 1}`, state, since: "", stage: -1, accusers: [] }));

/** @param {number} stage @param {number} wanted @param {any} status */
function noted(stage, wanted, { stage: actual, lastGoodStage, rollout = {}, membership = {}, consensus = {} }) {
  const tried = rollout.direction && rollout.to === stage && stage !== actual;
  return [
    stage === actual ? "here" : "",
    stage === actual && !rollout.direction ? otherModes(stage, membership.mode, consensus.mode) : "",
    tried ? `${rollout.direction === "Up" ? "rolling out" : "rolling back"}${rollout.step ? `, step ${rollout.step}` : ""}` : "",
    stage === wanted && stage !== actual ? "target" : "",
    stage === lastGoodStage && stage !== actual ? "last good" : "",
  ]
    .filter(Boolean)
    .join(", ");
}

/**
 * What does not hold is named, and the sentence above says why; the rest was asked too, and does. Before any agent has answered nothing is known, nor
 * where an older type of the resource keeps no names.
 * @param {any} status
 */
function gates({ membership, rollout: { waitingFor = [], failingSince, settling } = {} }) {
  if (!membership || (failingSince && waitingFor.length === 0)) {
    return [];
  }
  const failing = failingSince && !settling;
  return GATES.filter(([word]) => !OUTSIDE.includes(word) || waitingFor.includes(word)).map(([word, name]) => {
    const holds = !waitingFor.includes(word);
    return {
      name,
      verdict: /** @type {import("./model.js").Verdict} */ (holds ? "pass" : failing ? "fail" : "wait"),
      evidence: "",
    };
  });
}

/** These conditions are bad while they are true. */
const ALARMS = ["Degraded", "DataLoss", "QueueSuspended", "PortsExposed"];

/** These change in every healthy roll-out, whose progress the page shows elsewhere. */
const ROUTINE = ["Progressing", "Converged", "RolledOut"];

/** Only a condition that needs a look is listed. @param {{type: string, status: string, reason: string}} condition */
const isNews = ({ type, status, reason }) =>
  !ROUTINE.includes(type) && reason !== "ConfigurationSpreading" && status === (ALARMS.includes(type) ? "True" : "False");

/** @param {any} condition @returns {Happening} */
const condition = ({ reason, message, lastTransitionTime }) => ({
  at: lastTransitionTime,
  mark: "NOTE",
  text: message || reason,
});

/** @param {any} entry @returns {Happening} */
const past = ({ stage, from, finished, result, message }) => ({
  at: finished,
  mark: "NOTE",
  text: result === "RolledBack" ? `rolled back from stage ${from} to ${stage}: ${message}` : message,
});
