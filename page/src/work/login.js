// The form for the token, which takes the place of the panels while the agent refuses reads.

import { find, write } from "../dom.js";
import { useToken } from "../net.js";

export class Login {
  #input = /** @type {HTMLInputElement} */ (find("token"));
  #tokens = 0;

  /** @param {() => void} entered is called when there is a new token */
  constructor(entered) {
    find("login-form").addEventListener("submit", (event) => {
      event.preventDefault();
      useToken(this.#input.value.trim());
      this.#tokens++;
      write(find("login-problem"), "");
      entered();
    });
  }

  /** @returns {(refusal: Error | null) => void} takes the outcome of the reads that begin now, unless a newer token has been entered */
  begin() {
    const tokens = this.#tokens;
    return (refusal) => {
      if (tokens === this.#tokens) {
        this.#show(refusal);
      }
    };
  }

  /** @param {Error | null} refusal */
  #show(refusal) {
    const [wasShown, hadFocus] = [!find("login").hidden, find("login").contains(document.activeElement)];
    find("login").hidden = refusal === null;
    write(find("login-problem"), refusal && this.#tokens > 0 ? `The agent refused this token. ${refusal.message}` : "");
    if (refusal && !wasShown) {
      this.#input.focus();
    } else if (!refusal && wasShown) {
      this.#input.value = "";
      if (hadFocus) {
        find("to-work").focus();
      }
    }
  }
}
