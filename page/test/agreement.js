// Compares the parts of a screen with each other. It reads only what a user sees, and knows nothing of how the page comes by it.

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {ReturnType<typeof readScreen>} Screen */

/** Runs in the page. */
function readScreen() {
  const text = (/** @type {string} */ selector) => document.querySelector(selector)?.textContent ?? "";
  const all = (/** @type {string} */ selector) => [...document.querySelectorAll(selector)];
  const texts = (/** @type {string} */ selector) => all(selector).map((each) => each.textContent);
  return {
    shown: document.querySelector("#cluster:not([hidden])") !== null,
    summary: text("#summary"),
    service: text("#service"),
    down: texts("#banner .down"),
    row: texts("#clusters tr:has([aria-current]) td"),
    lead: text(".lead"),
    legend: texts("#legend li"),
    ring: all("#ring [data-member]").map((mark) => mark.getAttribute("aria-label") ?? ""),
    ladder: texts("#ladder i"),
    progress: text("#progress"),
    gates: texts("#gates li"),
    conditions: texts("#conditions li"),
    countsWork: document.querySelector("#work dl") !== null,
  };
}

/** @param {Page} page @returns {Promise<Screen[]>} grows by each screen that the page shows from now on, however briefly */
export async function recordScreens(page) {
  /** @type {Screen[]} */
  const screens = [];
  await page.exposeFunction("recordScreen", (/** @type {Screen} */ screen) => screen.shown && screens.push(screen));
  await page.evaluate(`{
    const record = () => recordScreen((${readScreen})());
    new MutationObserver(record).observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });
    record();
  }`);
  return screens;
}

/** @param {Screen} screen @returns {string[]} the rules that it breaks */
function brokenRules({ summary, service, down, row, lead, legend, ring, ladder, progress, gates, conditions, countsWork }) {
  const [alive, size] = (/(\d+) of (\d+) members alive/.exec(summary) ?? []).slice(1).map(Number);
  const leader = /(\S+) (?:leads|may still lead) under/.exec(summary)?.[1];
  const members = ring.map((label) => label.split(", ")).map(([id = "", state, ...more]) => ({ id, isAlive: state === "alive", more }));
  const missing = members.filter(({ isAlive }) => !isAlive).map(({ id }) => id);
  const voters = members.filter(({ more }) => more.includes("votes"));
  const [, names = "", votersAlive = "0"] = /Voters: (.*) \((\d+) alive/.exec(service) ?? [];
  const hasMajority = voters.length === 0 || 2 * Number(votersAlive) > voters.length;
  const isLed = leader !== undefined && !missing.includes(leader);
  const gate = (/** @type {string} */ name) => gates.find((each) => each.slice(1).startsWith(name))?.[0] ?? "none";
  const said = [progress, ...down].join("\n");
  const rules = {
    "the ring has as many alive as the summary": members.length - missing.length === alive,
    "the legend has as many alive as the summary": legend.includes(` ${alive} alive`),
    "the stages have no more members than are alive": ladder.reduce((sum, note) => sum + (parseInt(note) || 0), 0) <= Number(alive),
    "the row has as many alive as the summary": row.length === 0 || row[2] === `${alive}/${size}`,
    "the row has the summary's leader": row.length === 0 || row[3]?.split(" ")[0] === (leader ?? "none"),
    "the ring has the summary's leader": lead.startsWith(`★ ${leader ?? "nobody"} `),
    "only a member that is alive is said to lead": isLed === / leads under/.test(summary),
    "the box names the ring's voters": names === voters.map(({ id }) => id).join(", "),
    "the box has as many voters alive as the ring": Number(votersAlive) === voters.filter(({ isAlive }) => isAlive).length,
    "the box names who is missing": missing.every((id) => down.some((line) => line.startsWith(` ${id}`))),
    "serving needs a leader and a majority": !service.startsWith("Serving") || (isLed && hasMajority),
    "serving is qualified beside a failing gate": !/^Serving [^.]*(locks|only)\./.test(service) || ![gate("one leader"), names && gate("Raft available")].includes("✗"),
    "the leader's gate follows the leader": isLed || "✗…".includes(gate("one leader")),
    "Raft's gate follows the majority": hasMajority || "✗…".includes(gate("Raft available")),
    "no gate about all agents passes while one is missing": missing.length === 0 || ![gate("acknowledged"), gate("modes")].includes("✓"),
    "nobody who is missing is said to answer": missing.every((id) => !new RegExp(`${id}\\b[^;\\n]*\\b(it|agent) answers`).test(said)),
    "no condition misses a leader that is named": !leader || !conditions.some((each) => each.includes("is False: No leader")),
    "work is not counted without a majority": !countsWork || !service.includes("majority of the voters is down"),
  };
  return Object.entries(rules).flatMap(([rule, holds]) => (holds ? [] : [rule]));
}

/** @param {Screen[]} screens @returns {Record<string, Screen>} for each rule that was broken, a screen that broke it */
export const contradictions = (screens) => Object.fromEntries(screens.flatMap((screen) => brokenRules(screen).map((rule) => [rule, screen])));
