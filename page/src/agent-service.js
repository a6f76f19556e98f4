// Whether the cluster serves, as one agent's status shows it. Pure.

import { majority, voting } from "./model.js";

const MOST_FAULTS = 3;

const LOSS = "An earlier state was lost. The resource's condition DataLoss says what to do.";

/** @param {any} status */
export const hasQueue = ({ swim_raft: modes }) => modes.raft.enabled && modes.consensus_mode !== "bully";

/** @param {any} status @returns {string[]} */
export const votersOf = (status) => (hasQueue(status) ? (status.swim_raft.raft.voters ?? []) : []);

/**
 * @param {any} status
 * @param {Pick<import("./model.js").Cluster, "members" | "leader" | "work">} cluster events may have told of a newer leader than the status has
 * @returns {{service: import("./model.js").Service, alerts: string[]}}
 */
export function serviceOf(status, { members, leader, work }) {
  const { ok, text } = verdict(status, members, leader.id, work !== null);
  const loss = status.swim_raft.raft.lost_state && !status.loss_problem ? LOSS : "";
  const alive = members.filter(({ voter, state }) => voter && state === "ALIVE").length;
  const faults = (status.faults ?? []).slice(0, MOST_FAULTS).map((/** @type {{message: string}} */ fault) => fault.message);
  return {
    service: { ok, text: `${text} ${voting(hasQueue(status) ? votersOf(status) : null, alive)}`, off: !hasQueue(status) },
    alerts: [loss, status.storage_problem, ...faults].filter(Boolean),
  };
}

/**
 * An agent that is cut off cannot know about the others, so a bad verdict names its source.
 * @param {any} status
 * @param {readonly import("./model.js").Member[]} members
 * @param {string | null} leader
 * @param {boolean} readsWork whether the page could read the queue
 */
function verdict(status, members, leader, readsWork) {
  const { available, data_lost: lost, lost_state: former, message = "Raft is not available." } = status.swim_raft.raft;
  const refuses = (/** @type {string} */ why) => ({
    ok: false,
    text: `${leader === null ? "Not serving" : `${leader} leads, but keys, work and locks are not served`}, as ${status.node_id} sees it. ${why}`,
  });
  if (hasQueue(status) && !available) {
    return refuses(lost ? `The state is lost. ${message}` : message);
  }
  // A member that does not vote learns late that the leader is gone.
  const voters = votersOf(status);
  const failed = members.filter(({ id, state }) => state === "FAILED" && voters.includes(id)).length;
  if (!status.replicated_state && failed > 0 && voters.length - failed < majority(voters)) {
    return { ok: false, text: `Not serving, as ${status.node_id} sees it. Too many voters have failed.` };
  }
  if (hasQueue(status) && status.loss_problem) {
    return refuses(status.loss_problem);
  }
  // Only voters know whether a backup has taken the place of the lost state.
  if (hasQueue(status) && former && !status.replicated_state && !readsWork) {
    return { ok: false, text: "Keys, work and locks are refused until a backup is restored or the loss is acknowledged." };
  }
  if (leader === null) {
    return refuses("There is no leader.");
  }
  if (hasQueue(status) && status.replicated_state?.awaits_restore) {
    return refuses("The state is new, and waits until a backup is restored.");
  }
  return { ok: true, text: hasQueue(status) && !status.storage_problem ? "Serving a leader, keys, work and locks." : "Serving a leader only." };
}
