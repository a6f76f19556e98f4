// The page in front of documents made by hand: for what no test can have a cluster say, and for clusters larger than a test can run.

import { readFile } from "node:fs/promises";
import { createServer } from "node:http";

const PAGE = new URL("../dist/ui.html", import.meta.url);

/**
 * @typedef {object} Served
 * @property {string} url of the page
 * @property {Record<string, unknown>} documents by path, with or without a query; may be changed while it is served
 * @property {(name: string, data: object) => void} tell sends an event to every reader of /events, or keeps it for the first one
 * @property {() => void} close
 */

/** @param {Record<string, unknown>} documents @returns {Promise<Served>} */
export async function serve(documents) {
  const page = await readFile(PAGE);
  /** @type {Set<import("node:http").ServerResponse>} */
  const readers = new Set();
  /** @type {string[]} */
  const unsent = [];
  const send = () => unsent.splice(0, readers.size > 0 ? unsent.length : 0).forEach((event) => readers.forEach((reader) => reader.write(event)));
  const server = createServer((request, response) => {
    const path = (request.url ?? "").split("?")[0] ?? "";
    if (path === "/ui") {
      response.setHeader("content-type", "text/html; charset=utf-8").end(page);
    } else if (path === "/events") {
      response.setHeader("content-type", "text/event-stream").write("retry: 1000\n\n");
      readers.add(response);
      send();
      response.on("close", () => readers.delete(response));
    } else {
      const found = documents[request.url ?? ""] ?? documents[path];
      response.statusCode = found === undefined ? 404 : 200;
      response.setHeader("content-type", "application/json").end(JSON.stringify(found ?? { error: "not here", code: "NOT_FOUND" }));
    }
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", () => listening(null)));
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  return {
    url: `http://127.0.0.1:${port}/ui`,
    documents,
    tell: (name, data) => {
      unsent.push(`event: ${name}\ndata: ${JSON.stringify(data)}\n\n`);
      send();
    },
    close: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

/**
 * What an agent says of a cluster at stage 2.
 * @param {string[]} names the first one's agent is asked
 * @param {Record<string, string>} states of those that are not alive
 */
export function agentStatus(names, states = {}) {
  const quiet = { active: false, since: null, reason: null, activations: 0 };
  const [self, ...others] = names;
  return {
    node_id: self,
    cluster: "default/demo",
    version: "0.1.0",
    leader: { id: names.at(-1), epoch: 31, source: "bully" },
    config: { generation: 12, refused: null },
    fallback: { membership: quiet, consensus: { ...quiet, active: true, reason: "Bully decides leadership (consensus mode bully)" } },
    swim_raft: { membership_mode: "swim", consensus_mode: "bully", raft: { enabled: false, available: false } },
    peers: others.map((name) => ({
      node_id: name,
      state: states[name] ?? "ALIVE",
      membership_mode: "swim",
      consensus_mode: "bully",
      config_generation: 12,
    })),
  };
}

/** @param {string} name @param {string} state @param {string[]} accusers */
export const why = (name, state, accusers) => ({
  node_id: name,
  state,
  source: "swim",
  since: "2026-01-02T03:04:05Z",
  steps: accusers.map((by, i) => ({
    at: "2026-01-02T03:04:05Z",
    step: i === 0 ? "suspected" : "confirmed",
    by,
    detail: "no answer to a ping, nor over TCP",
    took_seconds: 0,
  })),
});

/**
 * What the operator says of three clusters: one goes up to stage 2 and its first step meets a fault, one is well, one is new.
 * @param {string} words that the fault is told in
 */
export function operatorDocuments(words) {
  const at = "2026-01-02T03:04:05Z";
  const message = `stage 2, step 1 of 2: demo-4: ${words}`;
  const status = {
    stage: 1,
    lastGoodStage: 1,
    phase: "Canary",
    summary: { stage: "1->2" },
    rollout: { from: 1, to: 2, step: 1, direction: "Up", message, failingSince: at, waitingFor: ["NoFallback"], failing: ["NoFallback"] },
    membership: { mode: "hybrid", members: 5, alive: 4, suspected: 1, failed: 0 },
    consensus: { leader: "demo-3", epoch: 31, source: "bully" },
    history: [{ stage: 1, from: 0, finished: at, result: "Succeeded", reason: "Verified", message: words }],
    conditions: [
      { type: "Ready", status: "False", reason: "Waiting", message: words, lastTransitionTime: at },
      { type: "Soaked", status: "Unknown", reason: "Soaking", message: "Stage 1 has soaked for 19 h of 24 h; 2 incidents.", lastTransitionTime: at },
    ],
  };
  const calm = {
    stage: 4,
    phase: "Stable",
    summary: { stage: "4" },
    rollout: { from: 4, to: 4, message: "at stage 4", passing: ["Acknowledged", "DataIntact"] },
    membership: { mode: "swim", members: 3, alive: 3, suspected: 0, failed: 0 },
    consensus: { leader: "calm-0", epoch: 7, source: "raft" },
  };
  return {
    "/status": {
      clusters: [
        { namespace: "default", name: "calm", phase: "Stable", stage: "4", alive: "3/3", membership: calm.membership, consensus: calm.consensus },
        { namespace: "default", name: "demo", phase: "Canary", stage: "1->2", alive: "4/5", membership: status.membership, consensus: status.consensus },
        { namespace: "default", name: "new" },
      ],
      total: 3,
    },
    "/status/default/demo": {
      namespace: "default",
      name: "demo",
      stage: 2,
      status,
      members: [0, 1, 2, 3, 4].map((i) => ({
        id: `demo-${i}`,
        state: i === 4 ? "SUSPECTED" : "ALIVE",
        accusers: i === 4 ? ["demo-0", "demo-2"] : [],
        ...(i === 4 ? { silent: words } : {}),
      })),
      work: { pending: 3, running: 2 },
      pools: [{ name: "gpu", desired: 4, pods: 3, busy: 2, idle: 1, decision: "Desired size is 4 pods.", trouble: words }],
    },
    "/status/default/new": { namespace: "default", name: "new", stage: 0, status: {} },
    "/status/default/calm": { namespace: "default", name: "calm", stage: 4, status: calm },
  };
}
