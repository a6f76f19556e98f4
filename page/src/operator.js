// The operator's page: all clusters in brief, and one of them as its resource's status has it.

import { gates } from "./gates.js";
import { clauses, inOrder, ladder, LOADING, newestFirst, otherModes } from "./model.js";
import { ask, decoded, repeat } from "./net.js";
import { membersOf } from "./operator-members.js";
import { downOf, serviceOf, votersOf, withoutPods } from "./operator-service.js";
import { drains, queueNote, suspension } from "./waits.js";

/** @typedef {import("./model.js").Cluster} Cluster */
/** @typedef {import("./model.js").Happening} Happening */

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

/** @param {Brief} cluster */
export const address = (cluster) => `${cluster.namespace}/${cluster.name}`;

/**
 * @param {(clusters: Brief[], total: number, chosen: string) => void} listed
 * @param {(cluster: Cluster | string) => void} changed a string says why there is none to show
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
      const { hash } = location;
      const chosen = decoded(hash.slice(1)) || choice(clusters);
      listed(clusters, total, chosen);
      const cluster = chosen ? await read(chosen) : "There is no cluster yet.";
      if (hash === location.hash) {
        changed(cluster);
      }
      heard(null);
    } catch (problem) {
      heard(String(/** @type {Error} */ (problem).message));
    }
    return OFTEN_MS;
  };
  addEventListener("hashchange", () => changed(LOADING));
  addEventListener("hashchange", repeat(look));
}

/** The address of a cluster that needs a look, or of the first; "" if there is none. @param {Brief[]} clusters */
function choice(clusters) {
  const chosen = clusters.find(({ phase }) => phase === "Degraded") ?? clusters.find(({ phase }) => phase !== "Stable") ?? clusters[0];
  return chosen ? address(chosen) : "";
}

/** The list may be cut off, so only the operator knows whether a cluster exists. @param {string} chosen */
async function read(chosen) {
  const unknown = `This operator has no cluster ${chosen}. Choose one from the list.`;
  if (!/^[a-z0-9][\w.-]*\/[a-z0-9][\w.-]*$/.test(chosen)) {
    return unknown;
  }
  try {
    const resource = await ask(`status/${chosen}`);
    return detail(resource.agentPage ? { ...resource, status: withoutPods(resource.status) } : resource);
  } catch (problem) {
    if (/** @type {Error} */ (problem).cause === 404) {
      return unknown;
    }
    throw problem;
  }
}

/** @param {any} resource @returns {Cluster} */
function detail({ namespace, name, stage: wanted, status, members: seen = [], work = null, pools = [], notice, agentPage }) {
  const { rollout = {}, membership = {}, consensus = {}, conditions = [], history = [] } = status;
  const { service, alerts, conditions: troubles } = serviceOf(status, wanted);
  // The agents name a dead leader until its lease ends.
  const leads = Boolean(consensus.leader) && !downOf(status).includes(consensus.leader);
  return {
    name: `${namespace}/${name}`,
    leader: { id: leads ? consensus.leader : null, epoch: consensus.epoch ?? 0, source: (leads && consensus.source) || null },
    ...membersOf(seen, membership, votersOf(status)),
    service,
    alerts: [...alerts, notice].filter(Boolean),
    conditions: troubles,
    explains: false,
    ladder: ladder((stage) => ({ current: stage === status.stage, note: noted(stage, wanted, status) })),
    progress: clauses([rollout.message, soak(conditions)].filter(Boolean), ". "),
    gates: gates(rollout),
    asked: "as reported by the agents that answer the operator",
    work: leads ? work : null,
    pools,
    pieces: [],
    workNote: notice && status.summary?.queue === "On" ? "Only the active operator counts the queue." : queueNote(status),
    workPlace: agentPage ? { link: `${agentPage}#work` } : { command: `RINGRIFT_URL=kube://${namespace}/${name} ringrift ui` },
    waits: [...suspension(status), ...drains(status)],
    events: newestFirst(history.map(past)),
    otherEvents: `Failures and new leaders are ${agentPage ? "printed in the terminal." : `Events: kubectl events -n ${namespace} --for rrc/${name}`}`,
  };
}

/** What the soak has counted, while it runs. @param {{type: string, reason: string, message: string}[]} conditions */
const soak = (conditions) => conditions.find(({ type, reason }) => type === "Soaked" && ["Soaking", "Restarted"].includes(reason))?.message;

/** @param {number} stage @param {number} wanted @param {any} status */
function noted(stage, wanted, { stage: actual, lastGoodStage, rollout = {}, membership = {}, consensus = {} }) {
  const tried = rollout.direction && rollout.to === stage && stage !== actual;
  return [
    stage === actual ? "here" : "",
    stage === actual && !rollout.direction ? otherModes(stage, membership.mode, consensus.mode) : "",
    tried ? `${rollout.direction === "Up" ? "rolling out" : "rolling back"}${rollout.step ? `, step ${rollout.step}` : ""}` : "",
    stage === actual + 1 && wanted > actual && rollout.failedSince && !rollout.direction ? "rolled back" : "",
    stage === wanted && stage !== actual ? "target" : "",
    stage === lastGoodStage && stage !== actual ? "last good" : "",
  ]
    .filter(Boolean)
    .join(", ");
}

/** @param {any} entry @returns {Happening} */
const past = ({ stage, from, finished, result, message }) => ({
  at: finished,
  mark: "NOTE",
  text: result === "RolledBack" ? `rolled back from stage ${from} to ${stage}: ${message}` : message,
});
