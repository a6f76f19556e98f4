// The view of a cluster, from its resource's status and from what its agents told the operator. Pure.

import { count } from "./model.js";
import { viewOf } from "./view.js";

/** @typedef {import("./model.js").Member} Member */
/** @typedef {import("./model.js").State} State */
/** @typedef {{id: string, state: State, accusers?: string[], silent?: string | null}} Seen */
/** @typedef {{name: string, state: State, answers: boolean, reason: string, since: string}} Unavailable */

/** The mode is missing while no agent answers. @param {any} status */
export const usesRaft = ({ stage, consensus, suspension }) => (consensus?.mode ? consensus.mode !== "bully" : stage >= 3 && !suspension);

/** Whether pods are ready, but none of their agents answers the operator. @param {any} status */
export const isBlind = ({ membership, readyReplicas }) => !membership?.mode && readyReplicas > 0;

/**
 * The list of clusters and a standby operator have asked no agent. They know the leader, the voters and the unavailable members by name,
 * and only the number of the others.
 * @param {any} status
 * @param {Seen[]} seen
 * @returns {import("./view.js").View & {named: boolean}}
 */
export function viewOfStatus(status, seen) {
  const { leader = null, epoch = 0, source = null, voters = [] } = status.consensus ?? {};
  // Nobody votes while Bully elects or while the cluster is stopped, although the status names who will.
  const raft = usesRaft(status) && status.membership ? { voters, leader, decides: true, problem: source === "bully" ? "Raft has no leader" : "" } : null;
  const known = namedMembers(seen, status.membership?.unavailable ?? []);
  const names = [...new Set([leader ?? [], raft?.voters ?? []].flat())].filter((name) => !known.some(({ id }) => id === name));
  // The status names these first if they are unavailable, so they are among the living.
  const rest = others(known, status.membership ?? {}).sort((a, b) => Number(b.state === "ALIVE") - Number(a.state === "ALIVE"));
  const members = [...known, ...rest.map((member, i) => ({ ...member, id: names[i] ?? member.id }))];
  const view = viewOf({ members, leader: { id: leader, epoch, source }, raft, stranger: "no agent reports it" });
  // Silence towards the operator alone proves no trouble in the cluster.
  return { ...view, ...(isBlind(status) ? { leaderTrouble: null, raftTrouble: null } : {}), named: rest.length <= names.length };
}

/** @param {Seen[]} seen @param {Unavailable[]} unavailable @returns {Member[]} */
function namedMembers(seen, unavailable) {
  /** @type {Map<string, Member>} */
  const known = new Map();
  for (const { id, state, accusers = [], silent } of seen) {
    const down = state === "LEFT" || (state !== "ALIVE" && Boolean(silent));
    known.set(id, { id, state, since: "", stage: -1, accusers, down, ...(silent ? { note: `The operator cannot reach its agent: ${silent}.` } : {}) });
  }
  for (const { name: id, state, answers, reason, since } of unavailable) {
    const member = { id, state, since: state === "ALIVE" ? "" : since, stage: -1, accusers: known.get(id)?.accusers ?? [] };
    // The operator keeps an agent's last answer until several polls have failed, so `answers` does not prove that it answers now.
    const doubt = { cause: "the other members do not hear it", note: "The operator has not marked its agent as unreachable." };
    known.set(id, { ...member, ...(answers ? doubt : { cause: reason, down: state !== "ALIVE" }) });
  }
  return [...known.values()];
}

/** @param {Member[]} named @param {{members?: number, alive?: number, suspected?: number, failed?: number}} membership @returns {Member[]} */
function others(named, { members = 0, alive = 0, suspected = 0, failed = 0 }) {
  const counted = count(named);
  return [
    ...unnamed("FAILED", failed - counted.FAILED),
    ...unnamed("SUSPECTED", suspected - counted.SUSPECTED),
    ...unnamed("ALIVE", alive - counted.ALIVE),
    ...unnamed("UNREACHABLE", members),
  ].slice(0, Math.max(0, members - named.length + counted.LEFT));
}

/** @param {State} state @param {number} length @returns {Member[]} */
const unnamed = (state, length) => Array.from({ length }, (_, i) => ({ id: `${state} ${i + 1}`, state, since: "", stage: -1, accusers: [], down: state === "FAILED" }));
