// What the view of work knows and says. Pure: no network, no document, no clock.

/** @typedef {{sweep: string, prefix: string, type: string, status: string, id: string}} Selection an empty string selects everything, or no item */
/** @typedef {Record<string, number>} Counts work items by status, and their `total` */

export const STATUSES = ["pending", "claimed", "running", "completed", "failed", "cancelled"];
export const ENDED = ["completed", "failed", "cancelled"];

const VIEW = "#work";
const FIELDS = /** @type {const} */ (["sweep", "prefix", "type", "status", "id"]);

/** @param {string} hash of the address @returns {Selection | null} null if the address names another view */
export function selectionOf(hash) {
  if (hash !== VIEW && !hash.startsWith(`${VIEW}?`)) {
    return null;
  }
  const query = new URLSearchParams(hash.slice(VIEW.length));
  const selection = /** @type {Selection} */ (Object.fromEntries(FIELDS.map((name) => [name, query.get(name) ?? ""])));
  // Agents take only one of the two.
  return selection.sweep ? { ...selection, prefix: "" } : selection;
}

/** What is wrong with an address, or "". @param {Selection} selection */
export const mistakeIn = ({ status }) =>
  status === "" || STATUSES.includes(status) ? "" : `The status "${status}" in the address is unknown, so all are shown. Allowed: ${STATUSES.join(", ")}.`;

/** @param {Partial<Selection>} selection */
export const hashOf = (selection) => VIEW + queryOf(selection);

/** Leaves out empty values. @param {Record<string, string | number | undefined>} parameters */
export function queryOf(parameters) {
  const pairs = Object.entries(parameters).filter(([, value]) => value !== "" && value !== undefined);
  return pairs.map(([name, value], i) => `${i === 0 ? "?" : "&"}${name}=${encodeURIComponent(String(value))}`).join("");
}

/** The prefix that numbered ids share, or "" if the id has no number at its end. @param {string} id */
export const prefixOf = (id) => /^(.*[-_.:])\d+$/.exec(id)?.[1] ?? "";

/** @param {Counts} counts @param {readonly string[]} statuses */
export const sum = (counts, statuses) => statuses.reduce((total, status) => total + (counts[status] ?? 0), 0);

/** @param {{paused: boolean, limit: number | null}} type */
export const isPaused = ({ paused, limit }) => paused || limit === 0;

/** @param {number} value */
export const formatCount = (value) => value.toLocaleString("en-US");

/** @param {number} seconds @returns {string} such as "4.2 s", "12 min" or "3 h 5 min" */
export function formatDuration(seconds) {
  const minutes = Math.round(seconds / 60);
  if (seconds < 90) {
    return `${seconds.toFixed(seconds < 10 ? 1 : 0)} s`;
  }
  if (minutes < 90) {
    return `${minutes} min`;
  }
  return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} h ${minutes % 60} min` : `${Math.round(minutes / (24 * 60))} days`;
}

/** @param {number} perSecond @returns {string} in the shortest unit of time in which at least one item ends */
export function formatRate(perSecond) {
  const [unit, seconds] = perSecond >= 1 ? ["s", 1] : perSecond >= 1 / 60 ? ["min", 60] : ["h", 3600];
  const rate = perSecond * seconds;
  return perSecond === 0 ? "0" : `${rate.toFixed(rate < 10 ? 1 : 0)}/${unit}`;
}

/** @param {Counts} counts @param {number | null} perSecond how fast these items end, if that is known */
export function describeProgress(counts, perSecond) {
  const total = counts.total ?? 0;
  return total === 0 ? "No work item matches." : describeEnded(counts, total) + describeTimeLeft(total - sum(counts, ENDED), perSecond);
}

/** @param {Counts} counts @param {number | null} total null if it is unknown */
export function describeEnded(counts, total) {
  const named = (/** @type {string} */ status) => `${formatCount(counts[status] ?? 0)} ${status}`;
  const bad = ["failed", "cancelled"].filter((status) => counts[status]).map(named);
  const ended = formatCount(sum(counts, ENDED)) + (total === null ? "" : ` of ${formatCount(total)}`);
  return `${ended} ended${bad.length > 0 ? ` (${bad.join(", ")})` : ""}${counts.deleted ? `, ${named("deleted")}` : ""}.`;
}

/** @param {number} left @param {number | null} perSecond @returns {string} a sentence to append, or nothing */
export const describeTimeLeft = (left, perSecond) =>
  left > 0 && perSecond ? ` About ${formatDuration(left / perSecond)} left at ${formatRate(perSecond)}.` : "";

/**
 * Shows output as a terminal would have left it: without colour codes, and with only the last state of a progress bar.
 * @param {string} text
 */
export function terminalText(text) {
  // eslint-disable-next-line no-control-regex
  const plain = text.replace(/\x1b\[[0-?]*[ -/]*[@-~]/g, "");
  return plain
    .split("\n")
    .map((line) => line.split("\r").findLast((state) => state !== "") ?? "")
    .join("\n");
}

const MAX_DOCUMENT_CHARACTERS = 100_000;

/** Shows text as it is, and anything else as JSON. @param {unknown} value a config, a result, an error or a progress */
export function documentText(value) {
  const text = typeof value === "string" ? terminalText(value) : JSON.stringify(value, null, 2);
  const cut = text.length - MAX_DOCUMENT_CHARACTERS;
  return cut > 0 ? `${text.slice(0, MAX_DOCUMENT_CHARACTERS)}\n[${formatCount(cut)} more characters; ringrift work get shows all]` : text;
}

/** @param {unknown} error */
export const firstLine = (error) => documentText(error).split("\n")[0] ?? "";
