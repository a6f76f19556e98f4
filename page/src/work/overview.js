// The progress of the selected work, and its counts and rates by type.

import { element, find, list, part, tableRow, write } from "../dom.js";
import { ask } from "../net.js";
import { bar } from "./elements.js";
import { Loading } from "./loading.js";
import { describeProgress, formatCount, formatDuration, formatRate, hashOf, isPaused, queryOf, STATUSES } from "./model.js";
import { RateMeter } from "./rates.js";
import { countsOf, describeSweep, isPartlyKept } from "./sweep-model.js";

/** @typedef {import("./model.js").Counts} Counts */
/** @typedef {{counts: Counts | null, text: string}} Progress */
/** @typedef {{type: string, sweep: string, prefix: string, counts: Counts, note: string, waiting: string, ending: string, failing: string}} TypeRow */

const COLUMNS = ["Type", ...STATUSES.map((status) => status.charAt(0).toUpperCase() + status.slice(1)), "Longest wait", "Ending", "Failing"];

export class Overview {
  #filter = { sweep: "", prefix: "", type: "" };
  #rates = new RateMeter(this.#filter);
  #paused = "";
  #loading = new Loading("selected-work");
  /** @type {Progress | null} what is shown, without its estimate */
  #reached = null;
  #progress = part(find("sweep"), progress);
  #types = list(find("types"), (/** @type {TypeRow} */ row) => row.type, typeRow);
  #names = part(find("type-names"), (/** @type {string[]} */ names) => names.map((value) => element("option", { value })));

  constructor() {
    find("type-columns").append(...COLUMNS.map((name) => element("th", { scope: "col" }, name)));
  }

  /** @param {import("./model.js").Selection} selection */
  select({ sweep, prefix, type }) {
    find("chosen-sweep").hidden = sweep === "";
    write(find("sweep-name"), sweep);
    this.#loading.want(queryOf({ sweep, prefix, type }));
  }

  /** @param {import("./model.js").Selection} selection @param {import("./sweep-records.js").Sweeps} sweeps @param {boolean} serves */
  async refresh({ sweep, prefix, type }, sweeps, serves) {
    if (!serves || queryOf({ sweep, prefix, type }) !== queryOf(this.#filter)) {
      this.#filter = { sweep, prefix, type };
      this.#rates = new RateMeter(this.#filter);
    }
    const [stats] = await Promise.all([
      ask(`work/stats${queryOf({ by: "type", sweep, prefix, type, consistency: "stale" })}`),
      // Rates need a leader, and the counts are worth showing without one.
      serves && this.#rates.sample().catch(() => {}),
    ]);
    const unfinished = Object.values(stats.types).filter((each) => each.pending + each.claimed + each.running > 0);
    const paused = unfinished.filter((each) => isPaused(each) && each.pending > 0).map((each) => each.work_type).join(", ");
    if (paused !== this.#paused) {
      // The rate before a pause, or during it, says nothing about the time after it.
      this.#paused = paused;
      this.#rates = new RateMeter(this.#filter);
    }
    const rates = this.#rates.byType();
    const moves = !paused && unfinished.every((each) => each.claimed + each.running > 0 || this.#rates.hasEndedRecently(each.work_type));
    const perSecond = rates && moves ? [...rates.values()].reduce((total, rate) => total + rate.ended, 0) : null;
    const counts = Object.fromEntries([...STATUSES, "total"].map((name) => [name, stats[name]]));
    this.#reached = progressOf(sweep, counts, sweeps, null);
    this.#progress(withNote(progressOf(sweep, counts, sweeps, perSecond), paused && `Paused: ${paused}.`));
    this.#types(
      Object.values(stats.types).map((each) => ({
        type: each.work_type,
        sweep,
        prefix,
        counts: Object.fromEntries(STATUSES.map((status) => [status, each[status]])),
        note: each.paused ? " paused" : each.limit === null ? "" : ` limit ${each.limit}`,
        waiting: each.claimable > 0 ? formatDuration(each.oldest_seconds) : "",
        ending: rates ? formatRate(rates.get(each.work_type)?.ended ?? 0) : "",
        failing: rates ? formatRate(rates.get(each.work_type)?.failed ?? 0) : "",
      })),
    );
    if (type === "") {
      this.#names(Object.keys(stats.types));
    }
    write(find("more-types"), stats.more_types > 0 ? `${formatCount(stats.more_types)} more types are not listed. Filter by type to see one.` : "");
    this.#loading.drawn(queryOf({ sweep, prefix, type }));
  }

  /** @param {string} why */
  fail(why) {
    this.#loading.fail(why);
  }

  /** Withdraws the estimate while work cannot be read. @param {string} note */
  halt(note) {
    this.#rates = new RateMeter(this.#filter);
    if (this.#reached) {
      this.#progress(withNote(this.#reached, note));
    }
  }
}

/** @param {Progress} progress @param {string} note */
const withNote = ({ counts, text }, note) => ({ counts, text: note ? `${text} ${note}` : text });

/**
 * @param {string} name of the selected sweep, if any
 * @param {Counts} counts of the selected items that are in the queue
 * @param {import("./sweep-records.js").Sweeps} sweeps
 * @param {number | null} perSecond
 * @returns {Progress}
 */
function progressOf(name, counts, { all, selected }, perSecond) {
  if (selected) {
    return { counts: selected.size === null ? null : countsOf(selected), text: describeSweep(selected, perSecond) };
  }
  if (name) {
    return { counts: null, text: "There is no sweep of this name." };
  }
  // The queue has only a window of such a sweep, so neither a bar nor a time would be true.
  return counts.total && all.some(isPartlyKept)
    ? { counts: null, text: `In the queue now: ${describeProgress(counts, null)} Select a sweep above for its whole progress.` }
    : { counts, text: describeProgress(counts, perSecond) };
}

/** @param {Progress} selected */
function progress({ counts, text }) {
  return [...(counts ? [bar(counts)] : []), element("p", {}, text)];
}

/** @param {TypeRow} row */
function typeRow({ type, sweep, prefix, counts, note, waiting, ending, failing }) {
  const cells = STATUSES.map((status) => {
    const count = counts[status] ?? 0;
    // A count of 0 is a link too, so that it keeps the focus while it changes.
    const link = element("a", { href: hashOf({ sweep, prefix, type, status }), class: count > 0 ? "" : "none", "aria-label": `${formatCount(count)} ${status} of ${type}` }, formatCount(count));
    return element("td", status === "failed" && count > 0 ? { class: "bad" } : {}, link);
  });
  return tableRow(COLUMNS, [
    element("th", { scope: "row" }, element("a", { href: hashOf({ sweep, prefix, type }) }, type), element("i", {}, note)),
    ...cells,
    ...[waiting, ending, failing].map((text) => element("td", {}, text)),
  ]);
}
