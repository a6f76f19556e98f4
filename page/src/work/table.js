// One page of the selected work items.

import { element, find, list, part, set, tableRow } from "../dom.js";
import { ask } from "../net.js";
import { clock } from "../text.js";
import { isInUse } from "../patch.js";
import { Loading } from "./loading.js";
import { firstLine, hashOf, queryOf } from "./model.js";
import { keptOf } from "./sweep-model.js";

/** @typedef {{id: string, href: string, chosen: boolean, type: string, config: string | null, status: string, changed: string, detail: string, gone?: boolean}} ItemRow */

const PAGE = 50;
const COLUMNS = ["Id", "Type", "Status", "Changed", "Node or reason"];
const COLUMNS_WITH_DOCUMENTS = ["Id", "Config", "Status", "Changed", "Result, progress or reason"];

/** Whole items are read every few seconds only if they are at most this large on average. */
const SMALL_ITEM_BYTES = 8 * 1024;
const MAX_CELL_CHARACTERS = 500;

export class ItemTable {
  #filter = "";
  #loading = new Loading("item-list");
  /** @type {string[]} where each page after the first begins, up to the one that is shown */
  #cursors = [];
  /** @type {string | null} */
  #next = null;
  /** @type {{query: string, rows: ItemRow[]}} */
  #shown = { query: "", rows: [] };
  #rows = list(find("items"), (/** @type {ItemRow} */ row) => row.id, itemRow);
  #columns = part(find("item-columns"), (/** @type {string[]} */ names) => names.map((name) => element("th", { scope: "col" }, name)));

  /** @param {() => void} turned is called when the user wants another page */
  constructor(turned) {
    this.#columns(COLUMNS);
    const turn = () => {
      this.#loading.want(this.#place());
      turned();
    };
    find("older").addEventListener("click", () => {
      if (this.#next !== null) {
        this.#cursors.push(this.#next);
        this.#next = null;
        turn();
      }
    });
    find("newer").addEventListener("click", () => {
      this.#cursors.pop();
      turn();
    });
  }

  /** Tells the pages of all selections apart. */
  #place(filter = this.#filter) {
    return `${filter} ${this.#cursors.at(-1) ?? ""}`;
  }

  /** @param {import("./model.js").Selection} selection */
  select(selection) {
    if (filterOf(selection) !== this.#filter) {
      this.#filter = filterOf(selection);
      this.#cursors = [];
      this.#next = null;
    }
    this.#loading.want(this.#place());
  }

  /** @param {import("./model.js").Selection} selection @param {import("./sweep-records.js").Sweeps} sweeps */
  async refresh(selection, { selected }) {
    const { sweep, prefix, type, status } = selection;
    const whole = selected !== null && selected.bytes <= keptOf(selected) * SMALL_ITEM_BYTES;
    const place = this.#place(filterOf(selection));
    const paging = { order: "newest", after: this.#cursors.at(-1), limit: PAGE };
    const page = await ask(`work${queryOf({ sweep, prefix, type, status, ...paging, brief: String(!whole), consistency: "stale" })}`);
    if (place !== this.#place()) {
      return;
    }
    this.#loading.drawn(place);
    this.#next = page.next;
    // A button that is disabled outright would lose the focus.
    set(find("older"), { "aria-disabled": String(page.next === null) });
    set(find("newer"), { "aria-disabled": String(this.#cursors.length === 0) });
    this.#columns(whole ? COLUMNS_WITH_DOCUMENTS : COLUMNS);
    this.#show(
      place,
      page.items.map((/** @type {any} */ item) => ({
        id: item.work_id,
        href: hashOf({ ...selection, id: item.work_id }),
        chosen: item.work_id === selection.id,
        type: item.work_type,
        config: whole ? oneLine(item.config) : null,
        status: item.status,
        changed: item.changed_at,
        detail: detailOf(item),
      })),
    );
  }

  /** @param {string} why */
  fail(why) {
    this.#loading.fail(why);
  }

  /** A row with the focus or a selection keeps its place when newer items push it off the page. @param {string} query @param {ItemRow[]} rows */
  #show(query, rows) {
    const before = query === this.#shown.query ? this.#shown.rows : [];
    const nodes = find("items").children;
    before.forEach((row, i) => {
      if (isInUse(/** @type {Element} */ (nodes[i])) && !rows.some(({ id }) => id === row.id)) {
        rows.splice(i, 0, { ...row, gone: true });
      }
    });
    this.#shown = { query, rows };
    this.#rows(rows);
  }
}

/** @param {import("./model.js").Selection} selection */
const filterOf = ({ sweep, prefix, type, status }) => queryOf({ sweep, prefix, type, status });

/** @param {unknown} value */
const oneLine = (value) => JSON.stringify(value).slice(0, MAX_CELL_CHARACTERS);

/** A brief item has neither result nor progress. @param {any} item @returns {string} */
function detailOf({ status, error, result, progress, pending_message: reason, claimed_by: node }) {
  if (status === "failed") {
    return firstLine(error);
  }
  const shown = (status === "running" ? progress : result) ?? null;
  return shown === null ? (reason ?? node ?? "") : oneLine(shown);
}

/** @param {ItemRow} row */
const itemRow = ({ id, href, chosen, type, config, status, changed, detail, gone }) =>
  tableRow(
    config === null ? COLUMNS : COLUMNS_WITH_DOCUMENTS,
    [
      element("th", { scope: "row" }, element("a", { href, ...(chosen ? { "aria-current": "true" } : {}) }, id)),
      config === null ? element("td", {}, type) : element("td", { class: "verbatim", title: config }, config),
      element("td", status === "failed" ? { class: "bad" } : {}, gone ? `was ${status}` : status),
      element("td", {}, element("time", { datetime: changed }, clock(changed))),
      element("td", { class: "wide verbatim", title: detail }, detail),
    ],
    gone ? { class: "gone", title: "This item has left the page, and is no longer updated." } : {},
  );
