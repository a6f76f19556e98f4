// What the page knows and says of a cluster. Pure: no network, no document, no clock.

/** @typedef {"ALIVE" | "SUSPECTED" | "FAILED" | "LEFT" | "UNREACHABLE"} State */
/** @typedef {"pass" | "wait" | "fail" | "unknown"} Verdict */

/**
 * @typedef {object} Member
 * @property {string} id
 * @property {State} state
 * @property {string} since when it came to be so, RFC 3339; "": not known
 * @property {number} stage that it runs; -1: modes of its own, or not known
 * @property {string[]} accusers who holds what led to its state against it
 * @property {boolean} [down] whether it is certain that it takes no part; one that is only accused may still vote and lead
 * @property {boolean} [voter]
 * @property {string} [cause] why it is down, a clause
 * @property {string} [note] what else is known of it
 */

/** @typedef {{id: string | null, epoch: number, source: string | null}} Leader */
/** @typedef {{ok: boolean, text: string, off?: boolean}} Service whether the cluster serves, and who votes; off: its stage has no queue */
/** @typedef {{name: string, verdict: Verdict, evidence: string}} Gate */
/** @typedef {{at: string, mark: State | "LEADER" | "NOTE", text: string}} Happening */
/** @typedef {{id: string, type: string, status: string, node: string | null}} Work */

/**
 * @typedef {object} Pool what is not known yet is null
 * @property {string} name
 * @property {number | null} desired
 * @property {number | null} pods
 * @property {number | null} busy
 * @property {number | null} idle
 * @property {string | null} decision the reason for the last change of size
 * @property {string | null} trouble why it is not ready
 */

/** @typedef {import("./view.js").View & Parts} Cluster */

/**
 * @typedef {object} Parts
 * @property {string} name
 * @property {Service} service
 * @property {string[]} [alerts] sentences for the first screen
 * @property {boolean} named whether members are known by name, or only how many there are of each state
 * @property {boolean} explains whether whoever answers knows the steps that led to a member's state
 * @property {Rung[]} ladder
 * @property {string} progress what the roll-out is doing, a sentence; "": nothing is known of one
 * @property {Gate[]} gates
 * @property {string} asked whose answers the gates are
 * @property {Record<string, number> | null} work pieces of work by status; null: there is no queue, or none that can be read
 * @property {Pool[]} [pools] only the operator knows them
 * @property {Work[]} pieces some of those that are held
 * @property {string} workNote why there is no queue, or where it is shown
 * @property {string[]} [waits] sentences about a suspended queue and held drains; only the operator knows them
 * @property {Happening[]} events newest first
 * @property {string} [otherEvents] where the other events are, if `events` has only the changes of stage
 * @property {{type: string, text: string}[]} [conditions] those that need a look now; only the operator knows them
 * @property {{link: string} | {command: string}} [workPlace] how to open the view of work, which only agents have
 */

/** @typedef {{stage: number, words: string, note: string, current: boolean}} Rung */

/** Stage by stage: the modes that an agent runs, and what they mean. */
const STAGES = [
  { membership: "http", consensus: "bully", words: "HTTP polling, Bully" },
  { membership: "hybrid", consensus: "bully", words: "SWIM with polling as fallback, Bully" },
  { membership: "swim", consensus: "bully", words: "SWIM, Bully" },
  { membership: "swim", consensus: "hybrid", words: "SWIM, Raft with Bully as fallback" },
  { membership: "swim", consensus: "raft", words: "SWIM, Raft" },
];

/** What each state is called, worst first. */
export const STATES = /** @type {const} */ ({
  FAILED: "failed",
  SUSPECTED: "suspected",
  UNREACHABLE: "not answering",
  ALIVE: "alive",
  LEFT: "left",
});

export const LOADING = "Loading ...";

/** As many events as the page keeps. */
const LONGEST_STORY = 200;

const byName = new Intl.Collator("en", { numeric: true });

/** @param {string} a @param {string} b demo-2 comes before demo-10 */
export const inOrder = (a, b) => byName.compare(a, b) || (a < b ? -1 : a > b ? 1 : 0);

/** @param {string | null} membership @param {string | null} consensus @returns {number} -1: no stage has these modes */
export const stageOf = (membership, consensus) =>
  STAGES.findIndex((stage) => stage.membership === membership && stage.consensus === consensus);

/**
 * The modes that run, if they are not those of the stage; otherwise "".
 * @param {number} stage @param {string | undefined} membership @param {string | undefined} consensus
 */
export const otherModes = (stage, membership, consensus) =>
  membership && consensus && stageOf(membership, consensus) !== stage ? `but runs membership ${membership}, consensus ${consensus}` : "";

/** @param {(stage: number) => {note: string, current: boolean}} describe @returns {Rung[]} the highest first, as on a ladder */
export const ladder = (describe) =>
  STAGES.map(({ words }, stage) => ({ stage, words, ...describe(stage) })).reverse();

/** @param {import("./view.js").View} view @returns {Rung[]} */
export const ladderOf = ({ members, size }) =>
  ladder((stage) => {
    const here = members.filter((member) => member.state === "ALIVE" && member.stage === stage).length;
    return { current: here > 0, note: here > 0 ? `${here} of ${size} members` : "" };
  });

/** @param {readonly Member[]} members @returns {Record<State, number>} */
export function count(members) {
  const counts = { FAILED: 0, SUSPECTED: 0, UNREACHABLE: 0, ALIVE: 0, LEFT: 0 };
  members.forEach((member) => counts[member.state]++);
  return counts;
}

/** @param {string} clause */
export const sentence = (clause) => `${clause.charAt(0).toUpperCase()}${clause.slice(1).replace(/\.$/, "")}.`;

/** Joins texts of which some are whole sentences. @param {string[]} texts */
export const clauses = (texts, separator = "; ") => texts.map((text, i) => (i < texts.length - 1 ? text.replace(/\.$/, "") : text)).join(separator);

/** @param {string} column as `kubectl get` shows it, such as "4" or "1->2" */
export const stageInWords = (column) => column.replace(/^->/, "target ").replace("->", ", target ");

/** @param {readonly string[]} voters */
export const majority = (voters) => Math.floor(voters.length / 2) + 1;

/** @param {Pick<Member, "state" | "accusers">} member */
export const accusation = ({ state, accusers }) =>
  state === "ALIVE" || state === "LEFT" || accusers.length === 0 ? "" : `accused by ${accusers.join(", ")}`;

/** @param {readonly Happening[]} events newest first @param {Happening} news @returns {Happening[]} */
export const told = (events, news) => newestFirst([news, ...events]).slice(0, LONGEST_STORY);

/** @param {Happening[]} events @returns {Happening[]} */
export const newestFirst = (events) => events.sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
