// Sentences about what waits in a cluster, from its resource's status. Pure.

const MOST_NAMED = 10;

/** @type {Record<string, string>} */
const REASONS = { Replacement: "The replacement", ScaleIn: "The scale-in", NodeDrain: "The node drain" };

/** @typedef {{pod: string, work?: string, held?: number, reason?: string, deadline?: string}} Pod */

/** @param {string[]} names */
const some = (names) => names.slice(0, MOST_NAMED).join(", ") + (names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : "");

/** @param {Pod} pod */
const items = ({ work = "work", held = 1 }) => (held > 1 ? `${work} and ${held - 1} more` : work);

/** Why no counts of work are shown. @param {any} status */
export function queueNote({ stage, consensus = {}, suspension: suspended }) {
  if (suspended) {
    return `The queue has been suspended since ${suspended.since}. Waiting items: ${suspended.pending ?? "unknown"}.`;
  }
  if (stage >= 3 && consensus.mode === "bully") {
    return "There is no queue while consensus.mode is bully.";
  }
  return stage >= 3 ? "The queue cannot be read at the moment." : "There is no queue below stage 3.";
}

/** @param {any} status @returns {string[]} */
export function suspension({ suspension: suspended, conditions = [] }) {
  if (!suspended) {
    return [];
  }
  /** @type {{busy?: Pod[], copies?: Pod[]}} */
  const { busy = [], copies = [] } = suspended;
  return [
    conditions.find((/** @type {{type: string}} */ condition) => condition.type === "QueueSuspended")?.message ?? "",
    busy.length > 0 ? `Jobs were running on ${some(busy.map((pod) => `${pod.pod} (${items(pod)})`))}.` : "",
    copies.length > 0 ? `Raft's log is on ${some(copies.map(({ pod }) => pod))}.` : "",
  ].filter(Boolean);
}

/** The members whose work delays their removal. @param {{work?: {draining?: Pod[]}}} status @returns {string[]} */
export const drains = ({ work }) =>
  (work?.draining ?? [])
    .filter((pod) => pod.held || pod.work)
    .slice(0, MOST_NAMED)
    .map((pod) => {
      const until = pod.deadline ? `, until ${pod.deadline} at the latest` : "";
      return `${REASONS[pod.reason ?? ""] ?? "The removal"} of ${pod.pod} waits for ${items(pod)}${until}.`;
    });
