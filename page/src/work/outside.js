// The workers with a limited token: what they hold, and when they were last heard.

import { columnsOf, element, find, list, tableRow } from "../dom.js";
import { ask } from "../net.js";
import { formatDuration, hashOf } from "./model.js";

/** @typedef {{node: string, cordoned: boolean, heard: string, silent: boolean, ids: string[], more: number}} WorkerRow */

/** A waiting claim and the agents' interval for reports take less together. */
const SILENT_SECONDS = 60;

export class OutsideWorkers {
  #rows = list(find("outside-workers"), (/** @type {WorkerRow} */ row) => row.node, workerRow);

  /** Only a leader knows them. @param {unknown} _selection @param {unknown} _sweeps @param {boolean} serves */
  async refresh(_selection, _sweeps, serves) {
    // The other panels report what keeps this from being read.
    const { workers } = serves ? await ask("members/outside").catch(() => ({})) : {};
    if (!workers) {
      return;
    }
    find("outside").hidden = workers.length === 0;
    this.#rows(workers.map(rowOf));
  }
}

/** @param {any} worker @returns {WorkerRow} */
function rowOf({ node_id: node, cordoned, heard_seconds_ago: seconds, held, work }) {
  return {
    node,
    cordoned,
    heard: seconds === null ? "not by this leader" : `${formatDuration(Math.round(seconds))} ago`,
    silent: seconds === null || seconds > SILENT_SECONDS,
    ids: work.map((/** @type {{work_id: string}} */ item) => item.work_id),
    more: held - work.length,
  };
}

/** @param {WorkerRow} row */
function workerRow({ node, cordoned, heard, silent, ids, more }) {
  const links = ids.flatMap((id) => [element("a", { href: hashOf({ id }), "data-key": id }, id), " "]);
  return tableRow(columnsOf("outside-columns"), [
    element("th", { scope: "row" }, node, element("i", {}, cordoned ? " cordoned" : "")),
    element("td", silent ? { class: "bad" } : {}, heard),
    element("td", {}, ...links, more > 0 ? `and ${more} more` : ids.length === 0 ? "nothing" : ""),
  ]);
}
