// Whether the cluster serves and which gates pass, as one agent's status shows it. Pure.

import { clauses, majority, voting } from "./model.js";

/** @typedef {import("./model.js").Gate} Gate */
/** @typedef {import("./model.js").Leader} Leader */
/** @typedef {readonly import("./model.js").Member[]} Members */

const MOST_FAULTS = 3;

export const NO_RAFT = "Raft is not available.";

const LOSS = "An earlier state was lost. The resource's condition DataLoss says what to do.";

/** @param {any} status */
export const hasQueue = ({ swim_raft: modes }) => modes.raft.enabled && modes.consensus_mode !== "bully";

/** @param {any} status @returns {string[]} */
export const votersOf = (status) => (hasQueue(status) ? (status.swim_raft.raft.voters ?? []) : []);

/** @param {Members} members @param {string | null | undefined} name @param {string[]} states */
const isIn = (members, name, ...states) => members.some(({ id, state }) => id === name && states.includes(state));

/** An agent names a dead leader until its lease ends. @param {Leader} leader @param {Members} members @returns {Leader} */
export const livingLeader = (leader, members) => (isIn(members, leader.id, "FAILED", "LEFT") ? { ...leader, id: null, source: null } : leader);

/**
 * Raft calls itself available until its timers run out, and the members' states are often known sooner.
 * @param {{voters?: string[], leader?: string | null}} raft
 * @param {Members} members
 * @returns {{certain: boolean, why: string} | null}
 */
function raftTrouble({ voters = [], leader }, members) {
  const having = (/** @type {string[]} */ ...states) => voters.filter((voter) => isIn(members, voter, ...states)).length;
  if (voters.length > 0 && voters.length - having("FAILED", "LEFT") < majority(voters)) {
    return { certain: true, why: "A majority of the voters is down." };
  }
  if (isIn(members, leader, "FAILED", "LEFT")) {
    return { certain: true, why: `Raft's leader ${leader} is down.` };
  }
  if (voters.length > 0 && having("ALIVE") < majority(voters)) {
    return { certain: false, why: "No majority of the voters is known to be alive." };
  }
  return isIn(members, leader, "SUSPECTED") ? { certain: false, why: `Raft's leader ${leader} is suspected.` } : null;
}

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
 * @param {Members} members
 * @param {string | null} leader
 * @param {boolean} readsWork whether the page could read the queue
 */
function verdict(status, members, leader, readsWork) {
  const { available, data_lost: lost, lost_state: former, message = NO_RAFT } = status.swim_raft.raft;
  const refuses = (/** @type {string} */ why) => ({
    ok: false,
    text: `${leader === null ? "Not serving" : `${leader} leads, but keys, work and locks are not served`}, as ${status.node_id} sees it. ${why}`,
  });
  if (hasQueue(status) && !available) {
    return refuses(lost ? `The state is lost. ${message}` : message);
  }
  const trouble = hasQueue(status) ? raftTrouble(status.swim_raft.raft, members) : null;
  if (trouble?.certain) {
    return refuses(trouble.why);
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
  const doubt = trouble?.why ?? (isIn(members, leader, "SUSPECTED") ? `The leader ${leader} is suspected.` : "");
  if (doubt) {
    return { ok: false, text: `The cluster may not serve, as ${status.node_id} sees it. ${doubt}` };
  }
  return { ok: true, text: hasQueue(status) && !status.storage_problem ? "Serving a leader, keys, work and locks." : "Serving a leader only." };
}

/** An agent calls polling and Bully active fallbacks where its mode asks for nothing else, too. @param {string} protocol @param {string} [mode] */
export const isFallback = (protocol, mode) => mode !== (protocol === "membership" ? "http" : "bully");

/** @param {string} name @param {string} problem empty if it passes @param {boolean} certain @returns {Gate} */
const gate = (name, problem, certain = true) => ({ name, verdict: problem ? (certain ? "fail" : "wait") : "pass", evidence: problem });

/**
 * What one agent can say to the questions that a roll-out asks of all.
 * @param {any} status
 * @param {Pick<import("./model.js").Cluster, "members" | "leader">} cluster
 * @returns {Gate[]}
 */
export function gatesOf({ config, fallback, swim_raft: modes }, { members, leader }) {
  const fallbacks = ["membership", "consensus"].filter((protocol) => fallback[protocol].active && isFallback(protocol, modes[`${protocol}_mode`]));
  const { enabled, available, data_lost: majorityLost, lost_state: former, message } = modes.raft;
  const lost = Boolean(majorityLost || former);
  const trouble = available ? raftTrouble(modes.raft, members) : { certain: true, why: message || NO_RAFT };
  const allAnswer = members.every(({ state }) => state === "ALIVE" || state === "LEFT");
  const suspected = isIn(members, leader.id, "SUSPECTED");
  return [
    ...(config.refused || allAnswer ? [gate("acknowledged", config.refused ? clauses(config.refused.problems) : "")] : []),
    gate("no fallback", clauses(fallbacks.map((protocol) => `${protocol}: ${fallback[protocol].reason}`))),
    leader.id === null || suspected
      ? gate("one leader", suspected ? `${leader.id} is suspected` : "no leader", !suspected)
      : { name: "one leader", verdict: "pass", evidence: leader.id },
    ...(enabled ? [gate("Raft available", trouble?.why ?? "", trouble?.certain)] : []),
    // Without a working Raft, an agent cannot know that the data is there.
    ...(enabled && (!trouble || lost) ? [gate("data intact", lost ? message || "An earlier state was lost." : "")] : []),
  ];
}
