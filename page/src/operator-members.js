// The members of a cluster, from what its agents told the operator and from its resource's status. Pure.

import { count, inOrder } from "./model.js";

/** @typedef {import("./model.js").Member} Member */
/** @typedef {import("./model.js").State} State */
/** @typedef {{id: string, state: State, accusers?: string[], silent?: string | null}} Seen */
/** @typedef {{name: string, state: State, reason: string, since: string}} Unavailable */

/**
 * A standby operator has asked no agent. It knows the names of the unavailable members, and only the number of the others.
 * @param {Seen[]} seen
 * @param {{unavailable?: Unavailable[], members?: number}} membership
 * @param {string[]} voters
 * @returns {{members: Member[], named: boolean}}
 */
export function membersOf(seen, membership, voters) {
  /** @type {Map<string, Member>} */
  const known = new Map();
  for (const { id, state, accusers = [], silent } of seen) {
    known.set(id, { id, state, since: "", stage: -1, accusers, ...(silent ? { note: `The operator cannot reach its agent: ${silent}.` } : {}) });
  }
  for (const { name: id, state, reason, since } of membership.unavailable ?? []) {
    known.set(id, { id, state, since: state === "ALIVE" ? "" : since, stage: -1, accusers: known.get(id)?.accusers ?? [], cause: reason });
  }
  const named = [...known.values()].map((member) => ({ ...member, voter: voters.includes(member.id) })).sort((a, b) => inOrder(a.id, b.id));
  const rest = others(named, membership);
  return { members: [...named, ...rest], named: rest.length === 0 };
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
const unnamed = (state, length) => Array.from({ length }, (_, i) => ({ id: `${state} ${i + 1}`, state, since: "", stage: -1, accusers: [] }));
