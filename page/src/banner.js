// What somebody who was paged reads first: whether the cluster serves, who votes, and who is down.

import { element } from "./dom.js";
import { accusation, STATES } from "./model.js";
import { mark } from "./ring.js";
import { clock, prose } from "./text.js";

/** @typedef {import("./model.js").Member} Member */

const MOST_DOWN = 5;

/** @param {Member} member */
const isDown = ({ state, cause, voter }) => state === "FAILED" || state === "SUSPECTED" || (state === "LEFT" && voter) || Boolean(cause);

/** @param {import("./model.js").Cluster} cluster */
export function headlines({ service, alerts = [], members, named }) {
  const down = members.filter((member) => (named ? isDown(member) : member.cause)).sort((a, b) => Number(b.voter ?? false) - Number(a.voter ?? false));
  return { service, alerts, down: down.slice(0, MOST_DOWN), more: down.length - MOST_DOWN };
}

/** @param {ReturnType<typeof headlines>} headlines */
export const banner = ({ service, alerts, down, more }) => [
  element("p", { id: "service", "data-key": "service", class: service.ok ? "" : "bad" }, ...prose(service.text)),
  ...down.map(downLine),
  ...(more > 0 ? [element("p", {}, `and ${more} more`)] : []),
  // These come last, because one of them can fill a phone's screen.
  ...alerts.map((text) => element("p", { class: "alert", "data-key": "alert" }, ...prose(text))),
];

/** @param {Member} member */
function downLine(member) {
  const { id, state, since, voter, cause } = member;
  const why = cause || accusation(member);
  const text = `${voter ? ", a voter," : ""} ${STATES[state]}${since ? ` since ${clock(since)}` : ""}${why ? `: ${why}` : ""}`;
  return element("p", { class: "down", "data-key": `member ${id}` }, mark(state), " ", element("b", {}, id), ...prose(text));
}
