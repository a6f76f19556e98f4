// The one view of a cluster from which every part of a screen is drawn. Pure.
// A source only says what it was told. Who counts as alive, who leads and what is wrong is decided here, and nowhere else.

import { count, inOrder, majority, STATES } from "./model.js";

/** @typedef {import("./model.js").Leader} Leader */
/** @typedef {import("./model.js").Member} Member */
/** @typedef {{certain: boolean, why: string}} Trouble `why` is a clause */

/**
 * @typedef {object} Raft
 * @property {string[]} voters
 * @property {string | null} leader
 * @property {boolean} decides false while it only runs in the shadow of Bully
 * @property {string} problem why the source says that it is not available, or ""
 */

/**
 * @typedef {object} View
 * @property {Member[]} members they include the leader and all voters
 * @property {Record<import("./model.js").State, number>} counts
 * @property {number} size of the cluster, without those that have left for good
 * @property {Leader} leader nobody, if the one that the source names cannot lead
 * @property {Member[] | null} voters null while Bully elects
 * @property {Trouble | null} leaderTrouble
 * @property {Trouble | null} raftTrouble
 */

const NO_MAJORITY = { certain: true, why: "a majority of the voters is down" };

/**
 * @param {object} told
 * @param {Member[]} told.members
 * @param {Leader} told.leader
 * @param {Raft | null} told.raft null while it is off
 * @param {string} told.stranger the cause for a voter or leader that is not among the members
 * @returns {View}
 */
export function viewOf({ members: known, leader: named, raft, stranger }) {
  const voters = raft?.decides ? raft.voters : [];
  const byId = new Map(known.map((member) => [member.id, member]));
  for (const id of named.id === null ? voters : [named.id, ...voters]) {
    const member = byId.get(id) ?? { id, state: "UNREACHABLE", since: "", stage: -1, accusers: [], cause: stranger };
    byId.set(id, { ...member, voter: voters.includes(id) });
  }
  const members = [...byId.values()].sort((a, b) => inOrder(a.id, b.id));
  const raftTrouble = raft && troubleOfRaft(raft, byId);
  // Agents name a leader until its lease ends, also one that is dead or has lost its majority.
  const lacksMajority = raftTrouble === NO_MAJORITY && named.source !== "bully";
  const leaderTrouble = lacksMajority
    ? NO_MAJORITY
    : named.id === null
      ? { certain: true, why: "there is no leader" }
      : troubleOf("the leader", byId.get(named.id));
  return {
    members,
    counts: count(members),
    size: members.filter(({ state, voter, cause }) => state !== "LEFT" || voter || cause).length,
    leader: leaderTrouble?.certain ? { id: null, epoch: named.epoch, source: null } : named,
    voters: raft?.decides ? members.filter(({ voter }) => voter) : null,
    leaderTrouble,
    raftTrouble,
  };
}

/** @param {string} role @param {Member | undefined} member @returns {Trouble | null} */
function troubleOf(role, member) {
  if (!member || member.state === "ALIVE") {
    return null;
  }
  const doubt = member.state === "SUSPECTED" ? "suspected" : "not heard";
  return { certain: Boolean(member.down), why: `${role} ${member.id} is ${member.down ? "down" : doubt}` };
}

/**
 * Raft calls itself available until its timers run out, and the members' states are often known sooner.
 * @param {Raft} raft @param {Map<string, Member>} members @returns {Trouble | null}
 */
function troubleOfRaft({ voters, leader, problem }, members) {
  const lacksMajority = (/** @type {(member: Member | undefined) => boolean} */ counts) =>
    voters.length > 0 && voters.filter((id) => counts(members.get(id))).length < majority(voters);
  if (lacksMajority((member) => !member?.down)) {
    return NO_MAJORITY;
  }
  if (problem) {
    return { certain: true, why: problem };
  }
  const ofLeader = troubleOf("Raft's leader", members.get(leader ?? ""));
  return !ofLeader?.certain && lacksMajority((member) => member?.state === "ALIVE")
    ? { certain: false, why: "no majority of the voters is known to be alive" }
    : ofLeader;
}

/** Why a cluster that has a leader may not serve all the same, or "". @param {View} view */
export const doubtOf = ({ voters, raftTrouble, leaderTrouble }) => ((voters && raftTrouble) ?? leaderTrouble)?.why ?? "";

/** @param {View} view */
export const leads = ({ leader, leaderTrouble }) => (leader.id !== null && leaderTrouble ? "may still lead" : "leads");

/** @param {View} view how it is, in one sentence */
export function summary(view) {
  const { members, size, leader } = view;
  const counts = { ...view.counts, LEFT: view.counts.LEFT - (members.length - size) };
  const trouble = /** @type {const} */ (["SUSPECTED", "FAILED", "UNREACHABLE", "LEFT"]).map((state) => counts[state] && `${counts[state]} ${STATES[state]}`);
  const leadership = leader.id === null ? "no leader" : `${leader.id} ${leads(view)} under epoch ${leader.epoch}`;
  return [`${counts.ALIVE} of ${size} members alive`, ...trouble.filter(Boolean), leadership].join(", ");
}

/** The cells of a cluster's row in the operator's list. @param {View} view */
export const cellsOf = ({ counts, size, leader, leaderTrouble }) => ({
  alive: `${counts.ALIVE}/${size}`,
  leader: leader.id === null ? "none" : `${leader.id}${leaderTrouble ? " (in doubt)" : ""}`,
});

/** @param {View} view */
export function voting({ voters }) {
  if (voters === null) {
    return "There are no voters, because Bully elects the leader.";
  }
  const names = voters.map(({ id }) => id);
  return names.length === 0 ? "" : `Voters: ${names.join(", ")} (${count(voters).ALIVE} alive, ${majority(names)} needed).`;
}
