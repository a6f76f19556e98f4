// The table of sweeps, and the facts of the selected one.

import { columnsOf, element, find, list, part, tableRow, write } from "../dom.js";
import { bar, facts } from "./elements.js";
import { firstLine, formatCount, hashOf } from "./model.js";
import { collectCommand, commandFor, countsOf, forgottenOf, formatBytes, largestHolder, listed, shortProgress, stateOf } from "./sweep-model.js";

/** @typedef {import("./sweep-model.js").Sweep} Sweep */
/** @typedef {{sweep: Sweep, chosen: boolean, holdsMost: boolean}} SweepRow */

export class SweepList {
  #rows = list(find("sweep-rows"), (/** @type {SweepRow} */ row) => row.sweep.name, sweepRow);
  #facts = part(find("sweep-facts"), facts);

  /** @param {import("./model.js").Selection} selection @param {import("./sweep-records.js").Sweeps} sweeps */
  async refresh({ sweep: name }, { all, selected }) {
    const shown = listed(all);
    const holder = largestHolder(all);
    find("sweeps").hidden = all.length === 0;
    this.#rows(shown.map((sweep) => ({ sweep, chosen: sweep.name === name, holdsMost: sweep === holder })));
    const more = all.length - shown.length;
    write(find("more-sweeps"), more > 0 ? `${formatCount(more)} more sweeps are not listed. Enter an id prefix to see one.` : "");
    this.#facts(selected ? factsOf(selected) : []);
  }
}

/** @param {SweepRow} row */
function sweepRow({ sweep, chosen, holdsMost }) {
  const { name, failed, last_error: lastError } = sweep;
  const state = stateOf(sweep);
  const error = lastError ? firstLine(lastError.error) : "";
  return tableRow(columnsOf("sweep-columns"), [
    element("th", { scope: "row", title: name }, element("a", { href: hashOf({ sweep: name }), ...(chosen ? { "aria-current": "true" } : {}) }, name)),
    element("td", {}, shortProgress(sweep), ...(sweep.size === null ? [] : [bar(countsOf(sweep))])),
    element("td", state.bad ? { class: "bad" } : {}, state.text, element("b", {}, holdsMost ? "uses the most space" : "")),
    element("td", {}, sweep.work_type),
    failed > 0
      ? element("td", { class: "number bad" }, element("a", { href: hashOf({ sweep: name, status: "failed" }), "aria-label": `${formatCount(failed)} failed in ${name}` }, formatCount(failed)))
      : number("0"),
    number(formatCount(forgottenOf(sweep))),
    number(formatBytes(sweep.bytes)),
    number(formatBytes(sweep.pinned_bytes)),
    element("td", { class: "wide", title: error }, lastError ? element("a", { href: hashOf({ sweep: name, id: lastError.work_id }) }, error || lastError.work_id) : ""),
  ]);
}

/** @param {string} text */
const number = (text) => element("td", { class: "number" }, text);

/** @param {Sweep} sweep @returns {import("./elements.js").Fact[]} */
function factsOf(sweep) {
  const { name, held, last_error: lastError } = sweep;
  const isUnread = held > 0 && !sweep.reading;
  const forgotten = forgottenOf(sweep);
  return [
    { name: "State", text: stateOf(sweep).text },
    { name: "Space", text: `${formatBytes(sweep.bytes)}, of which ${formatBytes(sweep.pinned_bytes)} cannot be forgotten yet` },
    { name: "Held results", text: held > 0 ? formatCount(held) : "" },
    { name: "To collect", text: isUnread ? collectCommand(name) : "", draw: "command" },
    { name: "To release, after which they may be forgotten", text: isUnread ? commandFor("release", name) : "", draw: "command" },
    { name: "Forgotten", text: forgotten > 0 ? `${formatCount(forgotten)} ended items are no longer kept, and are missing from the tables below` : "" },
    { name: "Failed attempts", text: sweep.failed_attempts > 0 ? formatCount(sweep.failed_attempts) : "" },
    { name: "Last error", text: lastError ? `${lastError.work_id}: ${firstLine(lastError.error)}` : "", href: hashOf({ sweep: name, id: lastError?.work_id ?? "" }) },
  ];
}
