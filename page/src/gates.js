// The gates of a roll-out: those in a resource's status, and what the view of the cluster says to any gate. Pure.

/** @typedef {import("./model.js").Gate} Gate */
/** @typedef {import("./view.js").View} View */

/** As the status names them, and in words, in the order of docs/operate/stages.md. */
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

const ALWAYS = ["Acknowledged", "Modes", "NoFallback", "ViewsAgree", "OneLeader", "NoFalseFailure"];
const WITH_RAFT = [...ALWAYS, "RaftAvailable", "VotersCaughtUp", "DataIntact"];

/** @param {import("./model.js").Member[]} members */
const missing = (members) => members.filter(({ state, cause }) => cause || (state !== "ALIVE" && state !== "LEFT"));

/**
 * A source judges by the agents that answer, and these notice a failure later than the view does. So no tick stands against the view.
 * @param {View} view @param {Gate[]} gates as the source has judged them @returns {Gate[]}
 */
export function inView({ members, voters, leaderTrouble, raftTrouble }, gates) {
  /** @type {Record<string, import("./view.js").Trouble | null>} */
  const troubles = { "one leader": leaderTrouble, "Raft available": raftTrouble };
  const absent = missing(members).length;
  /** @type {Record<string, unknown>} */
  const unproven = { acknowledged: absent, modes: absent, "voters caught up": missing(voters ?? []).length || raftTrouble, "data intact": raftTrouble };
  return gates.flatMap(/** @returns {Gate[]} */ (gate) => {
    const { name, verdict, evidence } = gate;
    const trouble = troubles[name];
    // An election between members that are all there is worth waiting for.
    if (verdict === "fail" || (verdict === "wait" && !(trouble?.certain && absent > 0))) {
      return [{ name, verdict, evidence: evidence || (trouble?.why ?? "") }];
    }
    if (trouble) {
      return [{ name, verdict: trouble.certain ? "fail" : "wait", evidence: trouble.why }];
    }
    if (verdict === "pass" && !unproven[name]) {
      return [gate];
    }
    const lacking = absent > 0 ? "while members are missing" : raftTrouble && "without Raft";
    return lacking ? [{ name, verdict: "unknown", evidence: `not checked ${lacking}` }] : [];
  });
}

/** The gates that ended the last attempt, unless another attempt is under way. @param {any} rollout */
const blamed = ({ failure = "", direction }) => GATES.filter(([word]) => direction !== "Up" && failure.includes(`(gate ${word})`));

/**
 * After a rollback, ticks are left out: they would be about the lower stage, and hide the gate that failed.
 * @param {any} status @param {View} view @returns {Gate[]}
 */
export function gates({ stage, membership, rollout = {} }, view) {
  const { passing = [], failing = [], waitingFor = [] } = rollout;
  const failed = blamed(rollout).map(([word]) => word);
  // The status leaves out a gate for which too few agents answer. A cluster that is new or stopped has none to fail.
  const applying = stage === undefined || !membership ? [] : view.voters ? WITH_RAFT : ALWAYS;
  const judged = GATES.flatMap(/** @returns {Gate[]} */ ([word, name]) => {
    if (failed.includes(word)) {
      return [{ name, verdict: "fail", evidence: "in the last attempt" }];
    }
    if (waitingFor.includes(word)) {
      return [{ name, verdict: failing.includes(word) ? "fail" : "wait", evidence: "" }];
    }
    return passing.includes(word) || applying.includes(word) ? [{ name, verdict: passing.includes(word) ? "pass" : "unknown", evidence: "" }] : [];
  });
  return inView(view, judged).filter(({ verdict }) => failed.length === 0 || verdict === "fail" || verdict === "wait");
}

/** A sentence about a failed roll-out, or "". @param {any} status */
export function rollbackNote({ stage, rollout = {} }) {
  if (!rollout.failure || !rollout.failedSince || rollout.direction === "Up") {
    return "";
  }
  const names = blamed(rollout).map(([, name]) => `"${name}"`);
  const where = names.length > 0 ? ` at the ${names.length > 1 ? "gates" : "gate"} ${names.join(", ")}` : "";
  return `The roll-out failed${where}, and ${rollout.direction ? `is rolling back to stage ${rollout.to}` : `was rolled back to stage ${stage}`}.`;
}
