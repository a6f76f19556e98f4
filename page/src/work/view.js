// The view of work. The address holds what is selected, so that a link or the back button leads to the same sweep or item.

import { element, find, write } from "../dom.js";
import { repeat, useToken } from "../net.js";
import { ItemPanel } from "./item.js";
import { hashOf, selectionOf, STATUSES } from "./model.js";
import { OutsideWorkers } from "./outside.js";
import { Overview } from "./overview.js";
import { SweepList } from "./sweep-list.js";
import { NO_SWEEPS, SweepRecords } from "./sweep-records.js";
import { ItemTable } from "./table.js";

const REFRESH_MS = 2_000;
const FILTERS = /** @type {const} */ (["prefix", "type", "status"]);

export class WorkView {
  #form = /** @type {HTMLFormElement} */ (find("filter"));
  #records = new SweepRecords();
  #panels = [new SweepList(), new Overview(), new OutsideWorkers(), new ItemTable(() => this.#refreshNow()), new ItemPanel(() => this.#refreshNow())];
  #refreshNow = repeat(() => this.#refresh());

  constructor() {
    this.#field("status").append(...STATUSES.map((status) => element("option", {}, status)));
    this.#form.addEventListener("input", () => this.#takeFilter());
    this.#form.addEventListener("submit", (event) => event.preventDefault());
    find("login-form").addEventListener("submit", (event) => {
      event.preventDefault();
      useToken(/** @type {HTMLInputElement} */ (find("token")).value.trim());
      this.#refreshNow();
    });
    addEventListener("hashchange", () => this.#takeAddress());
    find("views").hidden = false;
    this.#takeAddress();
  }

  /** @param {string} name */
  #field(name) {
    return /** @type {HTMLInputElement} */ (this.#form.elements.namedItem(name));
  }

  #takeAddress() {
    const selection = selectionOf(location.hash);
    document.body.classList.toggle("shows-work", selection !== null);
    find("work-view").hidden = selection === null;
    find(selection ? "to-work" : "to-cluster").setAttribute("aria-current", "page");
    find(selection ? "to-cluster" : "to-work").removeAttribute("aria-current");
    for (const name of FILTERS) {
      this.#field(name).value = selection?.[name] ?? "";
    }
    this.#refreshNow();
  }

  /** Typing replaces the address, because each letter would otherwise be a step in the browser's history. */
  #takeFilter() {
    const filter = Object.fromEntries(FILTERS.map((name) => [name, this.#field(name).value.trim()]));
    const sweep = filter.prefix ? "" : selectionOf(location.hash)?.sweep;
    history.replaceState(null, "", hashOf({ ...selectionOf(location.hash), ...filter, sweep: sweep ?? "" }));
    this.#refreshNow();
  }

  async #refresh() {
    const selection = selectionOf(location.hash);
    if (selection !== null) {
      await this.#show(selection);
    }
    return REFRESH_MS;
  }

  /** @param {import("./model.js").Selection} selection */
  async #show(selection) {
    const [read] = await Promise.allSettled([this.#records.read(selection)]);
    const sweeps = read.status === "fulfilled" ? read.value : NO_SWEEPS;
    if (selection.sweep && !sweeps.supported) {
      // With older agents, a sweep is only a prefix.
      location.replace(hashOf({ ...selection, sweep: "", prefix: `${selection.sweep}-` }));
      return;
    }
    // Without its record, a selected sweep would be shown as missing.
    const panels = selection.sweep && read.status === "rejected" ? [] : this.#panels;
    const results = await Promise.allSettled(panels.map((panel) => panel.refresh(selection, sweeps)));
    /** @type {Error | undefined} */
    const problem = [...results, read].find((result) => result.status === "rejected")?.reason;
    write(find("work-problem"), problem?.message ?? "");
    find("login").hidden = problem?.cause !== 401;
  }
}
