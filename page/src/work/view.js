// The view of work. The address holds what is selected, so that a link or the back button leads to the same sweep or item.

import { element, find, write } from "../dom.js";
import { ask, needsToken, NO_ANSWER, repeat } from "../net.js";
import { clock, withLocalTimes } from "../text.js";
import { ItemPanel } from "./item.js";
import { Login } from "./login.js";
import { hashOf, mistakeIn, selectionOf, STATUSES } from "./model.js";
import { OutsideWorkers } from "./outside.js";
import { Overview } from "./overview.js";
import { explain, isOff, OFF } from "./refusals.js";
import { SweepList } from "./sweep-list.js";
import { SweepRecords } from "./sweep-records.js";
import { ItemTable } from "./table.js";

const REFRESH_MS = 2_000;
const FILTERS = /** @type {const} */ (["prefix", "type", "status"]);

export class WorkView {
  #form = /** @type {HTMLFormElement} */ (find("filter"));
  #records = new SweepRecords();
  #login = new Login(() => this.#refreshNow());
  #overview = new Overview();
  #item = new ItemPanel(() => this.#refreshNow());
  #table = new ItemTable(() => this.#refreshNow());
  #panels = [new SweepList(), this.#overview, new OutsideWorkers(), this.#table, this.#item];
  #selecting = [this.#overview, this.#table, this.#item];
  #readAt = "";
  /** @type {{ok: boolean, off?: boolean}} */
  #service = { ok: true };
  #isRead = false;
  #refreshNow;

  constructor() {
    this.#refreshNow = repeat(() => this.#refresh());
    this.#field("status").append(...STATUSES.map((status) => element("option", {}, status)));
    this.#form.addEventListener("input", () => this.#takeFilter());
    this.#form.addEventListener("submit", (event) => event.preventDefault());
    find("work-panels").addEventListener("click", ({ target }) => target instanceof HTMLAnchorElement && this.#follow(target));
    addEventListener("hashchange", () => this.#takeAddress());
    find("views").hidden = false;
    this.#takeAddress();
  }

  /** Work follows the box above it at once. @param {import("../model.js").Service} service */
  take({ ok, off }) {
    if (ok !== this.#service.ok || Boolean(off) !== Boolean(this.#service.off)) {
      this.#service = { ok, off };
      this.#noteService();
      this.#refreshNow();
    }
  }

  #noteService() {
    if (this.#isRead) {
      write(find("work-problem"), this.#service.ok ? "" : "Work may not start or end now. This is the last state that a voter knows.");
    }
  }

  /** @param {string} name */
  #field(name) {
    return /** @type {HTMLInputElement} */ (this.#form.elements.namedItem(name));
  }

  /** What the address selects, without a status that does not exist. */
  #selection() {
    const selection = selectionOf(location.hash);
    return selection && mistakeIn(selection) ? { ...selection, status: "" } : selection;
  }

  /** Brings into view what a link selects. @param {HTMLAnchorElement} link */
  #follow(link) {
    const wanted = selectionOf(link.hash);
    if (wanted?.id && wanted.id === selectionOf(location.hash)?.id) {
      // The item is open already, and the address may not even change.
      this.#item.reveal();
    } else if (wanted?.status && !wanted.id && link.id !== "close-item") {
      find("item-list").focus({ preventScroll: true });
      find("items-title").scrollIntoView({ block: "center" });
    }
  }

  #takeAddress() {
    const selection = this.#selection();
    document.body.classList.toggle("shows-work", selection !== null);
    find("work-view").hidden = selection === null;
    find(selection ? "to-work" : "to-cluster").setAttribute("aria-current", "page");
    find(selection ? "to-cluster" : "to-work").removeAttribute("aria-current");
    for (const name of FILTERS) {
      this.#field(name).value = selection?.[name] ?? "";
    }
    this.#select();
  }

  /** Typing replaces the address, because each letter would otherwise be a step in the browser's history. */
  #takeFilter() {
    const filter = Object.fromEntries(FILTERS.map((name) => [name, this.#field(name).value.trim()]));
    const sweep = filter.prefix ? "" : selectionOf(location.hash)?.sweep;
    history.replaceState(null, "", hashOf({ ...selectionOf(location.hash), ...filter, sweep: sweep ?? "" }));
    this.#select();
  }

  /** The panels learn of a selection at once, because its data may take long. */
  #select() {
    const selection = this.#selection();
    if (selection !== null) {
      write(find("filter-problem"), mistakeIn(selectionOf(location.hash) ?? selection));
      this.#selecting.forEach((panel) => panel.select(selection));
    }
    this.#refreshNow();
  }

  async #refresh() {
    const selection = this.#selection();
    if (selection !== null) {
      const loggedIn = this.#login.begin();
      const problem = await this.#show(selection).catch((/** @type {Error} */ failure) => failure);
      await this.#report(problem);
      if (problem && problem.message !== NO_ANSWER && !needsToken(problem) && hashOf(selection) === hashOf(this.#selection() ?? {})) {
        this.#selecting.forEach((panel) => panel.fail("This cannot be shown. The reason is at the top."));
      }
      if (problem?.message !== NO_ANSWER) {
        loggedIn(problem && needsToken(problem) ? problem : null);
      }
      this.#item.settle();
    }
    return REFRESH_MS;
  }

  /** @param {import("./model.js").Selection} selection @returns {Promise<Error | undefined>} what kept a panel from being refreshed */
  async #show(selection) {
    if (this.#service.off) {
      // A voter in shadow mode would still answer from its copy, so this asks only whether the agent is there.
      await ask("status");
      return OFF;
    }
    const sweeps = await this.#records.read(selection).catch((/** @type {Error} */ problem) => {
      // A filter that the agent refuses must be within reach, so that it can be corrected.
      find("work-panels").hidden &&= problem.cause !== 400;
      throw problem;
    });
    find("work-panels").hidden = false;
    const results = await Promise.allSettled(this.#panels.map((panel) => panel.refresh(selection, sweeps, this.#service.ok)));
    return results.find((result) => result.status === "rejected")?.reason;
  }

  /** What was read before stays, marked as old. @param {Error | undefined} problem */
  async #report(problem) {
    find("work-panels").classList.toggle("old", problem !== undefined);
    this.#isRead = problem === undefined;
    if (problem === undefined) {
      this.#readAt = new Date().toISOString();
      this.#noteService();
    } else if (needsToken(problem)) {
      find("work-panels").hidden = true;
      write(find("work-problem"), "");
    } else {
      this.#overview.halt(isOff(problem) ? "Suspended." : "");
      const age = this.#readAt ? ` The data below is from ${clock(this.#readAt)}.` : "";
      write(find("work-problem"), withLocalTimes(await explain(problem)) + age);
    }
  }
}
