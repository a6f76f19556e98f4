// The operator's page: all clusters in brief, and one of them as its resource's status has it.

import { gates } from "./gates.js";
import { clauses, inOrder, ladder, LOADING, newestFirst, otherModes } from "./model.js";
import { ask, decoded, repeat } from "./net.js";
import { serviceOf, withoutPods } from "./operator-service.js";
import { viewOfStatus } from "./operator-view.js";
import { cellsOf } from "./view.js";
import { drains, queueNote, suspension } from "./waits.js";

/** @typedef {import("./model.js").Cluster} Cluster */
/** @typedef {import("./model.js").Happening} Happening */

/**
 * @typedef {object} Row
 * @property {string} namespace
 * @property {string} name
 * @property {string | null} phase null: nobody has looked at it yet
 * @property {string | null} stage as `kubectl get` shows it
 * @property {string} alive such as 5/5
 * @property {string} leader
 */

const OFTEN_MS = 2_000;

/** A list of many clusters is long. */
const MS_A_CLUSTER = 10;

/** @param {Row} cluster */
export const address = (cluster) => `${cluster.namespace}/${cluster.name}`;

/**
 * @param {(clusters: Row[], total: number, chosen: string) => void} listed
 * @param {(cluster: Cluster | string) => void} changed a string says why there is none to show
 * @param {(trouble: string | null) => void} heard whether the operator answers; null: it does
 */
export function watchOperator(listed, changed, heard) {
  /** @type {Row[]} */
  let rows = [];
  let total = 0;
  let nextList = 0;
  let showsCluster = false;

  const look = async () => {
    try {
      if (performance.now() >= nextList) {
        const list = await ask("status");
        rows = list.clusters.map((/** @type {any} */ { membership, consensus, ...brief }) => rowOf(brief, viewOfStatus({ membership, consensus }, [])));
        rows.sort((a, b) => inOrder(address(a), address(b)));
        total = list.total;
        nextList = performance.now() + Math.max(OFTEN_MS - 100, rows.length * MS_A_CLUSTER);
      }
      const { hash } = location;
      const chosen = decoded(hash.slice(1)) || choice(rows);
      if (!showsCluster) {
        listed(rows, total, chosen);
      }
      const found = chosen ? await read(chosen) : "There is no cluster yet.";
      if (hash === location.hash) {
        // The list is of another moment, so the row of the cluster that is shown comes from that cluster's view.
        showsCluster = typeof found !== "string";
        rows = rows.map((row) => (typeof found !== "string" && address(row) === chosen ? found.row : row));
        listed(rows, total, chosen);
        changed(typeof found === "string" ? found : found.cluster);
      }
      heard(null);
    } catch (problem) {
      heard(String(/** @type {Error} */ (problem).message));
    }
    return OFTEN_MS;
  };
  addEventListener("hashchange", () => {
    showsCluster = false;
    changed(LOADING);
  });
  addEventListener("hashchange", repeat(look));
}

/**
 * @param {Omit<Row, "alive" | "leader">} brief
 * @param {import("./view.js").View} view
 * @returns {Row}
 */
const rowOf = ({ namespace, name, phase, stage }, view) => ({ namespace, name, phase, stage, ...cellsOf(view) });

/** The address of a cluster that needs a look, or of the first; "" if there is none. @param {Row[]} clusters */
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
    const status = resource.agentPage ? withoutPods(resource.status) : resource.status;
    const cluster = detail({ ...resource, status });
    return { cluster, row: rowOf({ ...resource, phase: status.phase, stage: status.summary?.stage }, cluster) };
  } catch (problem) {
    if (/** @type {Error} */ (problem).cause === 404) {
      return unknown;
    }
    throw problem;
  }
}

/** @param {any} resource @returns {Cluster} */
function detail({ namespace, name, stage: wanted, status, members: seen = [], work = null, pools = [], notice, agentPage }) {
  const { rollout = {}, conditions = [], history = [] } = status;
  const view = viewOfStatus(status, seen);
  const { service, alerts, conditions: troubles } = serviceOf(status, view, wanted);
  return {
    ...view,
    name: `${namespace}/${name}`,
    service,
    alerts: [...alerts, notice].filter(Boolean),
    conditions: troubles,
    explains: false,
    ladder: ladder((stage) => ({ current: stage === status.stage, note: noted(stage, wanted, status) })),
    progress: clauses([rollout.message ?? "", soak(conditions) ?? ""].filter(Boolean), ". "),
    gates: gates(status, view),
    asked: "as reported by the agents that answer the operator",
    work: view.leader.id === null || view.raftTrouble?.certain ? null : work,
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
