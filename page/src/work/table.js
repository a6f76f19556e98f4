// One page of the selected work items.

import { element, find, list } from "../dom.js";
import { ask } from "../net.js";
import { clock } from "../panels.js";
import { documentText, hashOf, queryOf } from "./model.js";

/** @typedef {{id: string, href: string, chosen: boolean, type: string, status: string, changed: string, detail: string}} ItemRow */

const PAGE = 50;

export class ItemTable {
  #filter = "";
  /** @type {string[]} where each page after the first begins, up to the one that is shown */
  #cursors = [];
  /** @type {string | null} */
  #next = null;
  #rows = list(find("items"), (/** @type {ItemRow} */ row) => row.id, itemRow);

  /** @param {() => void} turned is called when the user wants another page */
  constructor(turned) {
    find("older").addEventListener("click", () => {
      if (this.#next !== null) {
        this.#cursors.push(this.#next);
        this.#next = null;
        turned();
      }
    });
    find("newer").addEventListener("click", () => {
      this.#cursors.pop();
      turned();
    });
  }

  /** @param {import("./model.js").Selection} selection */
  async refresh(selection) {
    const { prefix, type, status } = selection;
    const filter = queryOf({ prefix, type, status });
    if (filter !== this.#filter) {
      this.#filter = filter;
      this.#cursors = [];
    }
    const paging = { order: "newest", after: this.#cursors.at(-1), limit: PAGE };
    const page = await ask(`work${queryOf({ prefix, type, status, ...paging, brief: "true", consistency: "stale" })}`);
    this.#next = page.next;
    find("older").toggleAttribute("disabled", page.next === null);
    find("newer").toggleAttribute("disabled", this.#cursors.length === 0);
    this.#rows(
      page.items.map((/** @type {any} */ item) => ({
        id: item.work_id,
        href: hashOf({ ...selection, id: item.work_id }),
        chosen: item.work_id === selection.id,
        type: item.work_type,
        status: item.status,
        changed: item.changed_at,
        detail: item.status === "failed" ? documentText(item.error).split("\n")[0] : (item.pending_message ?? item.claimed_by ?? ""),
      })),
    );
  }
}

/** @param {ItemRow} row */
const itemRow = ({ id, href, chosen, type, status, changed, detail }) =>
  element(
    "tr",
    {},
    element("th", { scope: "row" }, element("a", { href, ...(chosen ? { "aria-current": "true" } : {}) }, id)),
    element("td", {}, type),
    element("td", status === "failed" ? { class: "bad" } : {}, status),
    element("td", {}, element("time", { datetime: changed }, clock(changed))),
    element("td", { title: detail }, detail),
  );
