// The steps that led to a member's state, as GET /members/ID/why lists them. Pure.

/** @typedef {{at: string, step: string, by: string, detail: string}} Step */
/** @typedef {(id: string) => boolean} IsMember */

/** @type {Record<string, (by: string, detail: string) => string>} */
const WORDS = {
  "probe-failed": (by, detail) => `no answer to a probe by ${by}: ${detail}`,
  "tcp-only": (by, detail) => `answered ${by} only over TCP: ${detail}`,
  "blamed-self": (by, detail) => `not accused, because ${by} heard nobody else either: ${detail}`,
  contradicted: (by) => `answered a probe by ${by}`,
  held: (_, detail) => `given more time, because many members are suspected at once: ${detail}`,
  refuted: () => "refuted the suspicion",
  failed: (by, detail) => `declared failed by ${by}: ${detail}`,
  left: () => "said goodbye",
  restarted: () => "restarted",
  "address-taken": (by) => `${by} answered at its address`,
};

/** An agent names a process that it does not know, such as one that has restarted, by a number. @param {string} by @param {IsMember} isMember */
export const isName = (by, isMember) => isMember(by) || !/^[0-9a-f]{8,16}$/.test(by);

/** @param {Step} step @param {IsMember} isMember */
export function inWords({ step, by, detail }, isMember) {
  const who = isName(by, isMember) ? by : "another agent";
  return WORDS[step]?.(who, detail) ?? `${step} by ${who}: ${detail}`;
}

/** What stands in place of steps. @param {string} source the protocol that judges the member */
export const withoutSteps = (source) =>
  source === "http"
    ? "This agent determined the state by HTTP polling, from how long the member has been silent."
    : "This agent has no record of a suspicion. Its records begin anew when it restarts.";

/** Who holds something against a member. @param {Step[]} steps eldest first @returns {string[]} */
export function accusersOf(steps) {
  /** @type {Set<string>} */
  const accusers = new Set();
  for (const { step, by } of steps) {
    if (step === "refuted" || step === "restarted") {
      accusers.clear();
    } else if (["probe-failed", "suspected", "confirmed", "failed"].includes(step)) {
      accusers.add(by);
    }
  }
  return [...accusers];
}
