// One work item: its state, attempts and documents.

import { element, find, part, set, write } from "../dom.js";
import { ask, encoded } from "../net.js";
import { clock } from "../panels.js";
import { facts } from "./elements.js";
import { documentText, firstLine, formatDuration, hashOf, prefixOf } from "./model.js";
import { OutputPanel } from "./output.js";

/** @typedef {{attempt: number, node_id: string | null, started_at: string, ended_at: string, outcome: string, error: string | null}} Attempt */

const DOCUMENTS = { error: "Error", result: "Result", progress: "Progress", config: "Config" };

export class ItemPanel {
  #id = "";
  #facts = part(find("item-facts"), facts);
  #attempts = part(find("item-attempts"), attempts);
  #documents = part(find("item-documents"), documents);
  #output;

  /** @param {() => void} chosen is called when the user wants another attempt's output */
  constructor(chosen) {
    this.#output = new OutputPanel(chosen);
  }

  /** @param {import("./model.js").Selection} selection */
  async refresh(selection) {
    const { id } = selection;
    const opened = id !== this.#id;
    this.#id = id;
    find("item").hidden = id === "";
    if (id === "") {
      return;
    }
    write(find("item-title"), id);
    set(find("close-item"), { href: hashOf({ ...selection, id: "" }) });
    // An item that was deleted or forgotten is no problem of the view, so its message stands in the panel.
    const item = await ask(`work/${encoded(id)}?consistency=stale`).catch((/** @type {Error} */ problem) => problem.message);
    const found = typeof item === "object";
    this.#facts(found ? factsOf(item) : [{ name: "Problem", text: item }]);
    this.#attempts(item.history ?? []);
    this.#documents(
      Object.entries(DOCUMENTS).flatMap(([field, title]) => ((item[field] ?? null) === null ? [] : [{ title, text: documentText(item[field]) }])),
    );
    find("item-output").hidden = !found || item.attempt === 0;
    if (opened) {
      find("item-title").scrollIntoView({ block: "nearest" });
    }
    if (found && item.attempt > 0) {
      await this.#output.refresh(item);
    }
  }
}

/** @param {any} item @returns {import("./elements.js").Fact[]} */
function factsOf(item) {
  const prefix = prefixOf(item.work_id);
  return [
    { name: "Status", text: [item.status, item.pending_message].filter(Boolean).join(": ") },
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
  all.flatMap(({ title, text }) => [element("h3", {}, title), element("pre", { tabindex: "0", role: "group", "aria-label": title }, text)]);
