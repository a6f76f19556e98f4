// Keeps what was read for one selection from standing under the name of another.

import { element, find, write } from "../dom.js";
import { LOADING } from "../model.js";

export class Loading {
  /** @type {string | null} */
  #wanted = null;
  #note = element("p", { class: "loading", hidden: "" }, LOADING);

  /** @param {string} id of the element whose content depends on the selection */
  constructor(id) {
    find(id).prepend(this.#note);
  }

  /** Hides the content if it is about something else. @param {string} subject */
  want(subject) {
    if (subject !== this.#wanted) {
      this.#wanted = subject;
      this.#note.hidden = false;
      write(this.#note, LOADING);
    }
  }

  /** Replaces "Loading", if that is shown. @param {string} why */
  fail(why) {
    write(this.#note, why);
  }

  /** A late answer about an earlier subject stays hidden. @param {string} subject of what was just drawn */
  drawn(subject) {
    this.#note.hidden = subject === this.#wanted;
  }
}
