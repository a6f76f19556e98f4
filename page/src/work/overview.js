// The progress of the selected work, and its counts and rates by type.

import { element, find, list, part, shape, write } from "../dom.js";
import { ask } from "../net.js";
import { describeProgress, formatCount, formatDuration, formatRate, hashOf, queryOf, STATUSES } from "./model.js";
import { RateMeter } from "./rates.js";

/** @typedef {import("./model.js").Counts} Counts */
/** @typedef {{type: string, prefix: string, counts: Counts, note: string, waiting: string, ending: string, failing: string}} TypeRow */

const COLUMNS = ["Type", ...STATUSES.map((status) => status.charAt(0).toUpperCase() + status.slice(1)), "Longest wait", "Ending", "Failing"];
const BAR = ["completed", "failed", "cancelled", "running", "claimed"];

export class Overview {
  #filter = { prefix: "", type: "" };
  #rates = new RateMeter(this.#filter);
  #progress = part(find("sweep"), progress);
  #types = list(find("types"), (/** @type {TypeRow} */ row) => row.type, typeRow);
  #names = part(find("type-names"), (/** @type {string[]} */ names) => names.map((value) => element("option", { value })));

  constructor() {
    find("type-columns").append(...COLUMNS.map((name) => element("th", { scope: "col" }, name)));
  }

  /** @param {import("./model.js").Selection} selection */
  async refresh({ prefix, type }) {
    if (prefix !== this.#filter.prefix || type !== this.#filter.type) {
      this.#filter = { prefix, type };
      this.#rates = new RateMeter(this.#filter);
    }
    const [stats] = await Promise.all([
      ask(`work/stats${queryOf({ by: "type", prefix, type, consistency: "stale" })}`),
      // Rates need a leader, and the counts are worth showing without one.
      this.#rates.sample().catch(() => {}),
    ]);
    const rates = this.#rates.byType();
    const perSecond = rates && [...rates.values()].reduce((total, rate) => total + rate.ended, 0);
    const counts = Object.fromEntries([...STATUSES, "total"].map((name) => [name, stats[name]]));
    this.#progress({ counts, text: describeProgress(counts, perSecond) });
    this.#types(
      Object.values(stats.types).map((each) => ({
        type: each.work_type,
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
  }
}

/** @param {{counts: Counts, text: string}} selected */
function progress({ counts, text }) {
  const bar = shape("svg", { class: "bar", viewBox: `0 0 ${counts.total || 1} 1`, preserveAspectRatio: "none", "aria-hidden": "true" });
  let x = 0;
  for (const status of BAR) {
    const width = counts[status] ?? 0;
    bar.append(shape("rect", { class: status, x: String(x), width: String(width), height: "1" }));
    x += width;
  }
  return [bar, element("p", {}, text)];
}

/** @param {TypeRow} row */
function typeRow({ type, prefix, counts, note, waiting, ending, failing }) {
  const cells = STATUSES.map((status) => {
    const count = counts[status] ?? 0;
    const link = element("a", { href: hashOf({ prefix, type, status }), "aria-label": `${formatCount(count)} ${status} of ${type}` }, formatCount(count));
    return element("td", status === "failed" && count > 0 ? { class: "bad" } : {}, count > 0 ? link : "0");
  });
  return element(
    "tr",
    {},
    element("th", { scope: "row" }, element("a", { href: hashOf({ prefix, type }) }, type), element("i", {}, note)),
    ...cells,
    ...[waiting, ending, failing].map((text) => element("td", {}, text)),
  );
}
