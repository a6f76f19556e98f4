// The view of work. The address holds what is selected, so that a link or the back button leads to the same sweep or item.

import { element, find, write } from "../dom.js";
import { repeat, useToken } from "../net.js";
import { ItemPanel } from "./item.js";
import { hashOf, selectionOf, STATUSES } from "./model.js";
import { OutsideWorkers } from "./outside.js";
import { Overview } from "./overview.js";
import { ItemTable } from "./table.js";

const REFRESH_MS = 2_000;
const FILTERS = /** @type {const} */ (["prefix", "type", "status"]);

export class WorkView {
  #form = /** @type {HTMLFormElement} */ (find("filter"));
  #panels = [new Overview(), new OutsideWorkers(), new ItemTable(() => this.#refreshNow()), new ItemPanel(() => this.#refreshNow())];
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
    history.replaceState(null, "", hashOf({ ...selectionOf(location.hash), ...filter }));
    this.#refreshNow();
  }

  async #refresh() {
    const selection = selectionOf(location.hash);
    if (selection !== null) {
      const results = await Promise.allSettled(this.#panels.map((panel) => panel.refresh(selection)));
      /** @type {Error | undefined} */
      const problem = results.find((result) => result.status === "rejected")?.reason;
      write(find("work-problem"), problem?.message ?? "");
      find("login").hidden = problem?.cause !== 401;
    }
    return REFRESH_MS;
  }
}
