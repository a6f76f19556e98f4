// Reads the records of the sweeps that a selection touches.

import { ask, encoded } from "../net.js";
import { isPaused, queryOf } from "./model.js";

/** @typedef {import("./sweep-model.js").Sweep} Sweep */

/**
 * @typedef {object} Sweeps
 * @property {Sweep[]} all those that match the prefix and the type, newest first
 * @property {Sweep | null} selected
 */

/** The cluster has no more records than this. */
const MAX_RECORDS = 1000;

/** A long list is read less often: 1,000 records every 10 s. */
const MS_PER_RECORD = 10;

export class SweepRecords {
  #last = { query: "", until: 0, sweeps: /** @type {Sweep[]} */ ([]) };

  /** @param {import("./model.js").Selection} selection @returns {Promise<Sweeps>} */
  async read({ sweep, prefix, type }) {
    const [all, record] = await Promise.all([this.#list(prefix), sweep ? one(sweep) : null]);
    const current = all.map((each) => (each.name === record?.name ? record : each));
    const paused = await pausedTypes([...current, record]);
    const marked = (/** @type {Sweep} */ each) => ({ ...each, paused: paused.has(each.work_type) });
    return { all: current.filter((each) => type === "" || each.work_type === type).map(marked), selected: record && marked(record) };
  }

  /** @param {string} prefix */
  async #list(prefix) {
    const query = queryOf({ prefix, limit: MAX_RECORDS, consistency: "stale" });
    if (query !== this.#last.query || performance.now() >= this.#last.until) {
      const { sweeps } = await ask(`work-sweeps${query}`);
      this.#last = { query, sweeps, until: performance.now() + sweeps.length * MS_PER_RECORD };
    }
    return this.#last.sweeps;
  }
}

/** A record does not say that its type is paused. @param {(Sweep | null)[]} sweeps @returns {Promise<Set<string>>} */
async function pausedTypes(sweeps) {
  const { types } = sweeps.some((sweep) => sweep?.pending) ? await ask("work/stats?by=type&consistency=stale") : { types: {} };
  return new Set(Object.keys(types).filter((name) => isPaused(types[name])));
}

/** @param {string} name @returns {Promise<Sweep | null>} */
const one = (name) =>
  ask(`work-sweeps/${encoded(name)}?consistency=stale`).then(
    (record) => (record.name === name ? record : null),
    (/** @type {Error} */ problem) => (problem.cause === 404 ? null : Promise.reject(problem)),
  );
