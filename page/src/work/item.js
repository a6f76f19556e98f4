// One work item: its state, attempts and documents.

import { bringIntoView, element, find, part, set, write } from "../dom.js";
import { ask, encoded } from "../net.js";
import { clock } from "../text.js";
import { facts } from "./elements.js";
import { Loading } from "./loading.js";
import { documentText, firstLine, formatDuration, hashOf, prefixOf } from "./model.js";
import { OutputPanel } from "./output.js";

/** @typedef {{attempt: number, node_id: string | null, started_at: string, ended_at: string, outcome: string, error: string | null}} Attempt */

const DOCUMENTS = { error: "Error", result: "Result", progress: "Progress", config: "Config" };

export class ItemPanel {
  #id = "";
  #isNew = false;
  #isSettling = false;
  #loading = new Loading("item-body");
  #facts = part(find("item-facts"), facts);
  #attempts = part(find("item-attempts"), attempts);
  #documents = part(find("item-documents"), documents);
  #output;

  /** @param {() => void} chosen is called when the user wants another attempt's output */
  constructor(chosen) {
    this.#output = new OutputPanel(chosen);
    // Whoever has begun to read or to move on is not taken back. That needs a visible item, so entering a token does not count.
    for (const name of ["wheel", "pointerdown", "keydown", "focusin"]) {
      addEventListener(name, () => (this.#isSettling &&= find("item").closest("[hidden]") !== null), { passive: true });
    }
  }

  /** @param {import("./model.js").Selection} selection */
  select(selection) {
    const { id } = selection;
    this.#loading.want(id);
    if (id === "") {
      this.#close();
      return;
    }
    set(find("close-item"), { href: hashOf({ ...selection, id: "" }) });
    if (id !== this.#id) {
      this.#id = id;
      this.#isNew = true;
      find("item").hidden = false;
      write(find("item-title"), id);
      this.reveal();
    }
  }

  /** @param {import("./model.js").Selection} selection */
  async refresh({ id }) {
    if (id === "") {
      return;
    }
    // An item that was deleted or forgotten is no problem of the view, so its message stands in the panel.
    const item = await ask(`work/${encoded(id)}?consistency=stale`).then(
      // An id such as ".." or "stats" leads to another route.
      (answer) => (answer.work_id === id ? answer : `There is no work ${id}.`),
      (/** @type {Error} */ problem) => (problem.cause === 404 || problem.cause === 400 ? problem.message : Promise.reject(problem)),
    );
    if (id !== this.#id) {
      return;
    }
    this.#loading.drawn(id);
    const found = typeof item === "object";
    this.#facts(found ? factsOf(item) : [{ name: "Problem", text: item }]);
    this.#attempts(item.history ?? []);
    this.#documents(
      Object.entries(DOCUMENTS).flatMap(([field, title]) => ((item[field] ?? null) === null ? [] : [{ title, text: documentText(item[field]) }])),
    );
    find("item-output").hidden = !found || item.attempt === 0;
    if (this.#isNew) {
      this.#isNew = false;
      this.#revealAgain();
    }
    if (found && item.attempt > 0) {
      await this.#output.refresh(item);
    }
  }

  /** @param {string} why */
  fail(why) {
    this.#loading.fail(why);
  }

  reveal() {
    if (this.#id !== "") {
      find("item-title").focus({ preventScroll: true });
      bringIntoView(find("item"));
      this.#isSettling = true;
    }
  }

  /** Panels above may have loaded after the item was revealed, and pushed it out of view. */
  settle() {
    if (!this.#isNew) {
      this.#revealAgain();
      this.#isSettling = false;
    }
  }

  #revealAgain() {
    if (this.#isSettling) {
      this.reveal();
    }
  }

  /** The focus returns to the item's row, if that is listed. */
  #close() {
    const hadFocus = find("item").contains(document.activeElement);
    const row = [...find("items").querySelectorAll("a")].find((link) => link.textContent === this.#id);
    const wasOpen = this.#id !== "";
    this.#id = "";
    find("item").hidden = true;
    if (wasOpen && (hadFocus || document.activeElement === document.body)) {
      (row ?? find("item-list")).focus();
    }
  }
}

/** @param {any} item @returns {import("./elements.js").Fact[]} */
function factsOf(item) {
  const prefix = prefixOf(item.work_id);
  return [
    { name: "Status", text: [item.status, item.pending_message].filter(Boolean).join(": "), draw: "prose" },
    { name: "Type", text: item.work_type, href: hashOf({ type: item.work_type }) },
    item.sweep ? { name: "Sweep", text: item.sweep, href: hashOf({ sweep: item.sweep }) } : { name: "Id prefix", text: prefix, href: hashOf({ prefix }) },
    { name: "Node", text: item.claimed_by },
    { name: "Attempts used", text: `${item.attempts} of ${item.max_attempts}` },
    { name: "Submitted", text: clock(item.created_at) },
    { name: "Submitted by", text: item.submitted_by },
    { name: "Started", text: item.started_at && clock(item.started_at) },
  ];
}

/** @param {Attempt[]} history */
function attempts(history) {
  const entries = history.map(({ attempt, node_id: node, started_at: started, ended_at: ended, outcome, error }) =>
    element(
      "li",
      { value: String(attempt) },
      element("b", {}, outcome.replaceAll("_", " ")),
      ` on ${node} at ${clock(ended)}, after ${formatDuration((Date.parse(ended) - Date.parse(started)) / 1000)}`,
      ...(error ? [element("p", {}, element("i", {}, firstLine(error)))] : []),
    ),
  );
  return history.length === 0 ? [] : [element("h3", {}, "Attempts"), element("ol", {}, ...entries)];
}

/** @param {{title: string, text: string}[]} all */
const documents = (all) =>
  all.flatMap(({ title, text }) => [
    element("h3", { "data-key": title }, title),
    element("pre", { class: "verbatim", "data-key": title, tabindex: "0", role: "group", "aria-label": title }, text),
  ]);
