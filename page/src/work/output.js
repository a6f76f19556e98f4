// What one attempt of a work item has printed.

import { element, find, part } from "../dom.js";
import { LOADING } from "../model.js";
import { ask, encoded, NO_ANSWER } from "../net.js";
import { hasSelection } from "../patch.js";
import { formatCount, queryOf, terminalText } from "./model.js";
import { isOff } from "./refusals.js";

/** @typedef {{text: string} | {note: string}} Section the job's own text, or a remark of the page */

/** Within this distance from the end, the panel keeps following new lines. */
const FOLLOW_PIXELS = 20;

export class OutputPanel {
  #item = "";
  /** @type {Section[]} */
  #shown = [];
  #choice = /** @type {HTMLSelectElement} */ (find("output-attempt"));
  #box = find("output");
  #options = part(this.#choice, (/** @type {number[]} */ attempts) => [
    element("option", { value: "" }, "latest"),
    ...attempts.map((attempt) => element("option", {}, String(attempt))),
  ]);
  #sections = part(this.#box, (/** @type {Section[]} */ sections) =>
    sections.map((section) => ("note" in section ? element("i", {}, section.note) : section.text)),
  );

  /** @param {() => void} chosen is called when the user wants another attempt */
  constructor(chosen) {
    this.#choice.addEventListener("change", () => {
      this.#clear();
      chosen();
    });
  }

  #clear() {
    this.#shown = [];
    this.#sections([{ note: LOADING }]);
  }

  /** @param {{work_id: string, created_at: string}} item */
  async refresh({ work_id: id, created_at: created }) {
    const opened = this.#item !== `${id} ${created}`;
    if (opened) {
      this.#item = `${id} ${created}`;
      this.#choice.value = "";
      find("output-choice").hidden = true;
      this.#clear();
    }
    const attempt = this.#choice.value;
    const output = await ask(`work/${encoded(id)}/output${queryOf({ attempt })}`).catch((/** @type {Error} */ problem) => problem);
    if (attempt !== this.#choice.value) {
      return;
    }
    if (output instanceof Error) {
      const kept = this.#shown;
      const why = output.message === NO_ANSWER ? "the agent does not answer" : isOff(output) ? "the queue is off" : output.message;
      this.#sections([...kept, { note: `[${kept.length > 0 ? "Newer output" : "The output"} cannot be read: ${why}]` }]);
      return;
    }
    this.#options(output.attempts);
    if (this.#choice.value !== attempt) {
      this.#choice.value = attempt;
    }
    find("output-choice").hidden = attempt === "" && output.attempts.every((/** @type {number} */ each) => each === output.attempt);
    const follows = this.#box.scrollHeight - this.#box.scrollTop - this.#box.clientHeight < FOLLOW_PIXELS;
    this.#shown = sectionsOf(output);
    this.#sections(this.#shown);
    if (follows && !hasSelection(this.#box)) {
      this.#box.scrollTop = this.#box.scrollHeight;
    }
  }
}

/** @param {any} output @returns {Section[]} */
function sectionsOf({ enabled, parts, ended, cut_off: cutOff, unreachable }) {
  if (!enabled) {
    return [{ note: "This cluster does not store job output (spec.work.output)." }];
  }
  /** @type {Section[]} */
  const sections = parts.map((/** @type {{text: string, missing?: number}} */ { text, missing }) =>
    missing === undefined ? { text: terminalText(text) } : { note: `[${formatCount(missing)} bytes are missing]` },
  );
  const notes = [
    parts.length === 0 && (ended ? "No output is kept for this attempt." : "No output yet."),
    parts.length > 0 && cutOff && "[The worker ended abruptly, so the last lines may be missing.]",
    unreachable.length > 0 && `[Output on ${unreachable.join(", ")} cannot be read now.]`,
  ];
  return [...sections, ...notes.flatMap((note) => (note ? [{ note }] : []))];
}
