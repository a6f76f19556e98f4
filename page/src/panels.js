// The parts of the page beside the ring. Each draws what it is given.

import { columnsOf, element, tableRow } from "./dom.js";
import { stageInWords, STATES } from "./model.js";
import { address } from "./operator.js";
import { mark } from "./ring.js";
import { clock, command, prose } from "./text.js";
import { STATUSES } from "./work/model.js";

/** @typedef {import("./model.js").Cluster} Cluster */
/** @typedef {import("./operator.js").Row} Row */

/** Signs and words both: no colour is needed to read them. */
const VERDICTS = {
  pass: { sign: "✓", words: "passes" },
  wait: { sign: "…", words: "is pending" },
  fail: { sign: "✗", words: "fails" },
  unknown: { sign: "?", words: "is unknown" },
};

const SIGNS = { LEADER: "★", NOTE: "·" };

/** @param {Cluster["ladder"][number]} rung */
export const rung = ({ stage, words, note, current }) =>
  element(
    "li",
    current ? { class: "current", "aria-current": "step" } : {},
    element("b", {}, String(stage)),
    element("span", {}, words),
    element("i", {}, note),
  );

/** @param {Cluster["gates"][number]} gate */
export const gate = ({ name, verdict, evidence }) =>
  element(
    "li",
    { class: verdict },
    element("span", { class: "sign", "aria-hidden": "true" }, VERDICTS[verdict].sign),
    element("span", {}, name, element("span", { class: "unseen" }, ` ${VERDICTS[verdict].words}`)),
    element("i", {}, ...prose(evidence)),
  );

/** @param {Pick<Cluster, "work" | "pieces" | "workNote" | "waits">} cluster */
export function queue({ work, pieces, workNote, waits = [] }) {
  const notes = waits.map((sentence) => element("p", {}, ...prose(sentence)));
  if (work === null) {
    return [element("p", {}, ...prose(workNote)), ...notes];
  }
  const counts = Object.entries(work)
    .filter(([status]) => status !== "total")
    .sort(([a], [b]) => STATUSES.indexOf(a) - STATUSES.indexOf(b));
  return [
    element("dl", {}, ...counts.map(([status, n]) => element("div", {}, element("dt", {}, status), element("dd", {}, String(n))))),
    element(
      "ul",
      {},
      ...pieces.map(({ id, type, status, node }) => element("li", {}, element("b", {}, type), ` ${id}, ${status} by ${node ?? "nobody"}`)),
    ),
    ...notes,
  ];
}

/** @param {Cluster["workPlace"] | null} place */
export function workPlace(place) {
  if (!place) {
    return [];
  }
  return "link" in place
    ? ["Sweeps and items are in ", element("a", { href: place.link }, "Work on an agent's page"), "."]
    : ["Sweeps and items are in Work on an agent's page. To open it, run ", command(place.command)];
}

/** @param {{type: string, text: string}} condition */
export const condition = ({ type, text }) => element("li", {}, element("b", {}, `${type}: `), ...prose(text));

/** @param {import("./model.js").Pool[]} pools */
export const poolList = (pools) =>
  pools.flatMap(({ name, desired, pods, busy, idle, decision, trouble }) => [
    element("h3", {}, `Pool ${name}`),
    element("p", {}, `${pods ?? 0} of ${desired ?? 0} pods, ${busy ?? 0} busy, ${idle ?? 0} idle`),
    ...[decision, trouble].flatMap((sentence) => (sentence ? [element("p", {}, ...prose(sentence))] : [])),
  ]);

/** @param {Cluster["events"][number]} event */
export const happening = ({ at, mark: sign, text }) =>
  element(
    "li",
    {},
    element("time", { datetime: at }, clock(at)),
    sign in STATES
      ? mark(/** @type {import("./model.js").State} */ (sign))
      : element("span", { class: "sign", "aria-hidden": "true" }, SIGNS[/** @type {"LEADER" | "NOTE"} */ (sign)]),
    element("span", {}, ...prose(text)),
  );

/** @param {Row & {chosen: boolean}} cluster */
export function row({ chosen, ...cluster }) {
  const name = address(cluster);
  const link = element("a", { href: `#${encodeURIComponent(name)}`, ...(chosen ? { "aria-current": "true" } : {}) }, name);
  const cells = [cluster.phase ?? "not reconciled yet", stageInWords(cluster.stage ?? ""), cluster.alive, cluster.leader];
  return tableRow(columnsOf("cluster-columns"), [element("th", { scope: "row" }, link), ...cells.map((text) => element("td", {}, text))]);
}
