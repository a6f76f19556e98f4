// How fast work ends. Counts cannot tell, because they fall when finished work is forgotten; the feed of ended items can.

import { ask } from "../net.js";
import { queryOf } from "./model.js";

/** @typedef {{seconds: number, items: {type: string, failed: boolean}[]}} Sample the items that ended within a period */

const WINDOW_SECONDS = 300;

const RECENT_MS = 10_000;

/** A sample has at most this many items, however fast work ends. */
const PAGE = 500;
const MAX_ITEMS = 20_000;

/** Measures the rate of the selected work while the view is open. */
export class RateMeter {
  /** @type {Sample[]} */
  #samples = [];
  /** @type {Map<string, number>} by type */
  #lastEnded = new Map();
  #cursor = "now";
  #sampledAt = 0;
  #filter;

  /** @param {{sweep: string, prefix: string, type: string}} filter */
  constructor(filter) {
    this.#filter = filter;
  }

  async sample() {
    const page = await ask(`work-ended${queryOf({ ...this.#filter, cursor: this.#cursor, limit: PAGE, brief: "true" })}`);
    const now = performance.now();
    /** @type {{work_type: string, status: string, changed_at: string}[]} */
    const items = page.items;
    items.forEach((item) => this.#lastEnded.set(item.work_type, now));
    const full = items.length === PAGE;
    // After a full page the rest is skipped, so the sample covers only the time of its own items.
    const millis = full ? Date.parse(items.at(-1)?.changed_at ?? "") - Date.parse(items[0]?.changed_at ?? "") : now - this.#sampledAt;
    if (this.#cursor !== "now" && !page.missed && millis > 0) {
      this.#add({ seconds: millis / 1000, items: items.map((item) => ({ type: item.work_type, failed: item.status === "failed" })) });
    }
    this.#cursor = full ? "now" : page.cursor;
    this.#sampledAt = now;
  }

  /** @param {string} type */
  hasEndedRecently(type) {
    return performance.now() - (this.#lastEnded.get(type) ?? -RECENT_MS) < RECENT_MS;
  }

  /** @param {Sample} sample */
  #add(sample) {
    this.#samples.push(sample);
    const items = () => this.#samples.reduce((total, each) => total + each.items.length, 0);
    while (this.#samples.length > 1 && (this.#seconds() > WINDOW_SECONDS || items() > MAX_ITEMS)) {
      this.#samples.shift();
    }
  }

  #seconds() {
    return this.#samples.reduce((total, sample) => total + sample.seconds, 0);
  }

  /** @returns {Map<string, {ended: number, failed: number}> | null} items a second by type; null before the first period has passed */
  byType() {
    const seconds = this.#seconds();
    const rates = new Map();
    for (const { type, failed } of this.#samples.flatMap((sample) => sample.items)) {
      const rate = rates.get(type) ?? { ended: 0, failed: 0 };
      rates.set(type, { ended: rate.ended + 1 / seconds, failed: rate.failed + Number(failed) / seconds });
    }
    return seconds > 0 ? rates : null;
  }
}
