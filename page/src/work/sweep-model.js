// What the page says about sweeps. Pure.

import { describeEnded, describeTimeLeft, ENDED, formatCount, sum } from "./model.js";

/**
 * @typedef {object} Sweep the cluster's record; its counts include forgotten items
 * @property {string} name
 * @property {string} work_type
 * @property {number | null} size
 * @property {number} submitted
 * @property {boolean} submission_complete
 * @property {number} pending
 * @property {number} running includes claimed items, so the page calls it "in progress"
 * @property {number} completed
 * @property {number} failed
 * @property {number} cancelled
 * @property {number} deleted
 * @property {import("./model.js").Counts} forgotten
 * @property {number} held
 * @property {number} bytes
 * @property {number} pinned_bytes
 * @property {boolean} reading
 * @property {boolean} behind
 * @property {boolean} [paused] whether its type is; the page adds this
 * @property {number} failed_attempts
 * @property {{work_id: string, error: string} | null} last_error
 */

const MOST_LISTED = 20;

/** Less than this keeps no other work waiting. */
const NOTABLE_BYTES = 1024 * 1024;

/** @param {number} bytes @returns {string} such as "512 B", "12 KiB" or "8.1 MiB" */
export function formatBytes(bytes) {
  const power = Math.min(3, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const value = bytes / 1024 ** power;
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB"][power]}`;
}

/** The `total` is the size, and 0 if that is unknown. @param {Sweep} sweep @returns {import("./model.js").Counts} */
export const countsOf = ({ size, running, completed, failed, cancelled, deleted }) => ({ total: size ?? 0, running, completed, failed, cancelled, deleted });

/** @param {Sweep} sweep */
export const forgottenOf = (sweep) => sum(sweep.forgotten, ENDED);

/** How many of its items are in the queue now. @param {Sweep} sweep */
export const keptOf = (sweep) => sweep.submitted - sweep.deleted - forgottenOf(sweep);

/** Whether counting its items in the queue would give a wrong total. @param {Sweep} sweep */
export const isPartlyKept = (sweep) => !sweep.submission_complete || forgottenOf(sweep) > 0;

/** @param {Sweep} sweep @returns {string} such as "400 of 5,000" */
export function shortProgress(sweep) {
  const ended = formatCount(sum(countsOf(sweep), ENDED));
  return sweep.size === null ? `${ended}, size unknown` : `${ended} of ${formatCount(sweep.size)}`;
}

/** @param {Sweep} sweep @param {number | null} perSecond how fast its items end, if that is known */
export function describeSweep(sweep, perSecond) {
  const counts = countsOf(sweep);
  if (sweep.size === null) {
    return `${describeEnded(counts, null)} The size is unknown; ${formatCount(sweep.submitted)} are submitted.`;
  }
  const goesOn = !sweep.behind && (sweep.submission_complete || sweep.reading);
  return describeEnded(counts, sweep.size) + describeTimeLeft(sweep.size - sum(counts, [...ENDED, "deleted"]), goesOn ? perSecond : null);
}

/** @param {Sweep} sweep @returns {{text: string, bad: boolean}} */
export function stateOf({ paused, behind, reading, submission_complete: complete, pending, running, held, size, submitted }) {
  if (paused && pending > 0) {
    return { text: running > 0 ? `paused, ${formatCount(running)} still in progress` : "paused", bad: false };
  }
  if (behind && pending > 0) {
    return { text: reading ? "waiting for its collector" : "blocked: results are not being collected", bad: !reading };
  }
  if (running + pending > 0) {
    return { text: running > 0 ? `${formatCount(running)} in progress` : `${formatCount(pending)} pending`, bad: false };
  }
  if (!complete) {
    const missing = size === null ? "submission not finished" : `${formatCount(size - submitted)} not submitted`;
    return { text: reading ? "waiting for its submitter" : missing, bad: !reading };
  }
  return { text: held > 0 ? `ended, ${formatCount(held)} not collected` : "ended", bad: false };
}

/** @param {Sweep[]} sweeps @returns {Sweep | undefined} the one with the most bytes that cannot be forgotten, if they matter */
export const largestHolder = (sweeps) => sweeps.filter((sweep) => sweep.pinned_bytes >= NOTABLE_BYTES).sort((a, b) => b.pinned_bytes - a.pinned_bytes)[0];

/** Prefers those that hold room, and keeps the order. @param {Sweep[]} sweeps newest first */
export function listed(sweeps) {
  const chosen = new Set([...sweeps].sort((a, b) => b.pinned_bytes - a.pinned_bytes).slice(0, MOST_LISTED));
  return sweeps.filter((sweep) => chosen.has(sweep));
}

/** @param {string} word */
const quoted = (word) => (/^\w[\w.:/-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** @param {string} action @param {string} name */
export const commandFor = (action, name) => `ringrift work ${action} --sweep ${quoted(name)}`;

/** It appends to a file, because collected results may be forgotten. @param {string} name */
export const collectCommand = (name) => `${commandFor("results", name)} --collect >> ${quoted(`${name.replaceAll("/", "_")}.jsonl`)}`;
