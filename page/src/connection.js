// Says whether the page is live, and from when its data is otherwise.

import { find, write } from "./dom.js";
import { NO_ANSWER } from "./net.js";
import { clock } from "./text.js";

let answeredAt = "";

/** @param {string | null} trouble why the status could not be read; null: it was read */
export function heard(trouble) {
  if (trouble === null) {
    answeredAt = new Date().toISOString();
  }
  document.body.classList.toggle("stale", trouble !== null && answeredAt !== "");
  write(find("connection"), trouble === null ? "live" : "");
  write(find("age"), trouble !== null && answeredAt ? "Last known: " : "");
  write(find("silence"), trouble === null ? "" : describe(trouble));
}

/** @param {string} trouble */
function describe(trouble) {
  const cause = trouble === NO_ANSWER ? "" : ` (${trouble})`;
  return answeredAt
    ? `No answer since ${clock(answeredAt)}${cause}. The data is old. Retrying.`
    : `No answer yet${cause}. Retrying.`;
}
