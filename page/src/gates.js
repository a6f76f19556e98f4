// The gates of a roll-out, from a resource's status. Pure.

/** @typedef {import("./model.js").Gate} Gate */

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

/** The gates that ended the last attempt, unless another attempt is under way. @param {any} rollout */
const blamed = ({ failure = "", direction }) => GATES.filter(([word]) => direction !== "Up" && failure.includes(`(gate ${word})`));

/**
 * After a rollback, ticks are left out: they would be about the lower stage, and hide the gate that failed.
 * @param {any} rollout @returns {Gate[]}
 */
export function gates(rollout) {
  const { passing = [], failing = [], waitingFor = [] } = rollout;
  const failed = blamed(rollout).map(([word]) => word);
  return GATES.flatMap(/** @returns {Gate[]} */ ([word, name]) => {
    if (failed.includes(word)) {
      return [{ name, verdict: "fail", evidence: "in the last attempt" }];
    }
    if (waitingFor.includes(word)) {
      return [{ name, verdict: failing.includes(word) ? "fail" : "wait", evidence: "" }];
    }
    return passing.includes(word) && failed.length === 0 ? [{ name, verdict: "pass", evidence: "" }] : [];
  });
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
