// What a user of the Work view meets while things change. These steps share the agent of work.test.js.

import assert from "node:assert/strict";
import { TOKEN } from "./agents.js";
import { assertAccessible, assertFits, assertInView, assertWholeRows, focused, LAPTOP, OTHER_HOST, PHONE, refresh, tabTo, visit } from "./browser.js";

/** @typedef {import("./agents.js").Agent} Agent */
/** @typedef {import("playwright-core").Page} Page */

const SWEEP = "resnet50-imagenet-learning-rate-and-weight-decay-2026-01";
const SIZE = 500;

/** @param {Agent} agent @param {number} first @param {number} count */
const submit = (agent, first, count) =>
  agent.change("POST", `/work-sweeps/${SWEEP}`, {
    work_type: "live",
    size: SIZE,
    max_attempts: 1,
    items: Array.from({ length: count }, (_, i) => ({ number: first + i, config: { seed: null } })),
  });

/** @param {Agent} agent */
async function claim(agent) {
  const [{ work_id: id, attempt }] = (await agent.change("POST", "/work/claim", { node_id: "gpu-2", work_types: ["live"] })).items;
  /** @type {(step: string, body?: object) => Promise<unknown>} */
  const report = (step, body) => agent.change("POST", `/work/${id}/${step}`, { node_id: "gpu-2", attempt, ...body });
  return { id, report };
}

/** @param {Agent} agent */
async function fail(agent) {
  const { report } = await claim(agent);
  await report("start");
  await report("fail", { error: "diverged" });
}

/** @param {Page} page @param {string} selector @param {string | RegExp} hasText */
async function shows(page, selector, hasText) {
  await refresh(page);
  await page.locator(selector, { hasText }).first().waitFor();
}

/** @param {Page} page @param {Agent} agent */
async function keepsFocusAndClicks(page, agent) {
  await submit(agent, 1, 20);
  await fail(agent);
  await page.goto(`${agent.url}/ui#work?sweep=${SWEEP}`);
  await page.getByRole("link", { name: `1 failed in ${SWEEP}` }).focus();
  await fail(agent);
  await shows(page, "#sweep", "(2 failed)");
  await page.keyboard.press("Enter");
  await page.waitForURL(/status=failed/);
  // The shorter list makes the page scroll, which would move the next link away before it is pressed.
  await page.locator("#items tr", { hasText: "pending" }).first().waitFor({ state: "detached" });
  await assertInView(page, "#items-title");

  await page.getByRole("link", { name: "18 pending of live" }).hover();
  await page.mouse.down();
  await fail(agent);
  await Promise.all([page.waitForResponse(/work-sweeps\//), refresh(page)]);
  await page.mouse.up();
  await page.waitForURL(/status=pending/);

  // Newer items push the focused one off the page.
  await page.getByRole("link", { name: `${SWEEP}-20`, exact: true }).focus();
  await submit(agent, 21, SIZE - 20);
  await shows(page, "#items tr", `${SWEEP}-${SIZE}`);
  await page.keyboard.press("Enter");
  await page.locator("#item-title:focus", { hasText: `${SWEEP}-20` }).waitFor();
  await assertInView(page, "#item-facts");
}

/** An item's data arrives after the user has moved on to its link "Close". @param {Page} page */
async function keepsFocusWhileItemLoads(page) {
  const close = page.getByRole("link", { name: "Close" });
  // A screen reader moves the focus without a key.
  const moves = { [`${SWEEP}-499`]: () => page.keyboard.press("Tab"), [`${SWEEP}-498`]: () => close.focus() };
  for (const [id, move] of Object.entries(moves)) {
    const moved = Promise.withResolvers();
    await page.route(`**/work/${id}?*`, (route) => moved.promise.then(() => route.continue()));
    await page.locator("#items").getByRole("link", { name: id }).click();
    await page.locator("#item-title:focus", { hasText: id }).waitFor();
    await move();
    moved.resolve(null);
    await page.locator("#item-facts").waitFor();
    // The next refresh begins only after the first has ended.
    await Promise.all([page.waitForResponse(`**/work/${id}?*`), refresh(page)]);
    assert.equal(await focused(page), "Close");
    await page.keyboard.press("Enter");
    await page.locator("#item").waitFor({ state: "hidden" });
    assert.equal(await focused(page), id);
  }
  await page.unrouteAll({ behavior: "wait" });
}

/** @param {Page} page */
async function showsWholeIds(page) {
  for (const viewport of [LAPTOP, PHONE]) {
    await page.setViewportSize(viewport);
    const cut = await page.locator("#items th, #sweep-rows th").evaluateAll((cells) => cells.filter((cell) => cell.scrollWidth > cell.clientWidth).length);
    assert.equal(cut, 0);
    const id = await page.locator("#items th a").first().boundingBox();
    assert.ok(id && id.x + id.width < viewport.width);
    await assertFits(page);
  }
}

/** @param {Page} page @param {Agent} agent */
async function keepsOutput(page, agent) {
  const { id, report } = await claim(agent);
  await shows(page, "#sweep-rows tr", "1 in progress");
  await report("start");
  const lines = `the first line\n${"another line\n".repeat(80)}`;
  await report("output", { offset: 0, text: lines });
  await page.goto("about:blank");
  await page.goto(`${agent.url}/ui#work?sweep=${SWEEP}&id=${id}`);
  await page.locator("#output", { hasText: "another line" }).waitFor();
  await page.locator("#types tr").waitFor();
  await assertInView(page, "#item-facts");

  const output = page.locator("#output");
  await output.evaluate((box) => {
    box.scrollTop = 30;
    getSelection()?.setBaseAndExtent(/** @type {Node} */ (box.firstChild), 4, /** @type {Node} */ (box.firstChild), 9);
  });
  await report("output", { offset: lines.length, text: "the last line\n" });
  await shows(page, "#output", "the last line");
  assert.deepEqual(await output.evaluate((box) => [String(getSelection()), box.scrollTop]), ["first", 30]);
}

/** @param {Page} page @param {Agent} agent */
async function estimatesOnlyWhatMoves(page, agent) {
  const estimates = async () => {
    await fail(agent);
    await shows(page, "#sweep", "left at");
  };
  await estimates();
  await agent.change("POST", "/work-types/live/pause", {});
  await shows(page, "#sweep", /failed\)\. Paused: live\.$/);
  await shows(page, "#sweep-rows tr", "paused, 1 still in progress");
  await agent.change("DELETE", "/work-types/live/pause", undefined);
  await shows(page, "#sweep", /failed\)\.$/);
  await Promise.all([page.waitForResponse(/work-ended/), refresh(page)]);
  await estimates();
}

/** @param {Page} page @param {Agent} agent */
async function marksOldData(page, agent) {
  agent.kill("SIGSTOP");
  await shows(page, "#silence", /^No answer since \d/);
  assert.match(await page.locator("header").innerText(), /Last known: 1 of 1/);
  await assertInView(page, "#silence");
  await assertAccessible(page);
  agent.kill("SIGCONT");
  await page.locator("#silence").waitFor({ state: "hidden" });

  await agent.configure({ RINGRIFT_CONSENSUS_MODE: "bully", RINGRIFT_RAFT_ENABLED: "true" });
  await shows(page, "#work-problem", /The queue is suspended.* \d in progress.*spec\.stage 3 or 4.*The data below is from \d/);
  assert.match(await page.locator("#sweep").innerText(), /failed\)\. Suspended\.$/);
  assert.doesNotMatch(await page.locator("body").innerText(), /RINGRIFT_/);

  agent.kill();
  await shows(page, "#silence", /^No answer since \d/);
  await shows(page, "#work-problem", "No answer.");
  assert.match(await page.locator("#output").innerText(), /the last line/);
  assert.match(await page.locator("#item-facts").innerText(), /running/);
}

/** @param {Page} page @param {Agent} agent */
async function worksByKeyboard(page, agent) {
  await page.goto(`${agent.url}/ui#work?sweep=grid`);
  await page.context().grantPermissions(["clipboard-read"]);
  const commands = ["ringrift work results --sweep grid --collect >> grid.jsonl", "ringrift work release --sweep grid"];
  for (const text of commands) {
    await tabTo(page, page.locator(".command", { hasText: text }));
    await page.keyboard.press("ControlOrMeta+C");
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), text);
  }
  // Each of these links is hidden by what it selects.
  for (const link of [page.locator("#types th a"), page.getByRole("link", { name: "Show all work" })]) {
    await tabTo(page, link);
    await page.keyboard.press("Enter");
    await page.locator("#overview-title:focus").waitFor();
  }
  await page.locator("#items tr").nth(49).waitFor();
  await tabTo(page, page.locator("#older"));
  await page.keyboard.press("Enter");
  await page.locator("#newer[aria-disabled=false]").waitFor();
  await page.keyboard.press("Shift+Tab");
  await page.keyboard.press("Enter");
  await page.locator("#newer[aria-disabled=true]:focus").waitFor();
}

/** @param {Page} page @param {Agent} agent */
async function worksOnPhone(page, agent) {
  await page.setViewportSize(PHONE);
  await page.goto(`${agent.url}/ui#work?prefix=lr-`);
  await page.locator("#items").getByRole("link", { name: "lr-0" }).click();
  await page.locator("#output", { hasText: "100%" }).waitFor();
  await assertInView(page, "#item-title");
  await page.getByRole("link", { name: "Close" }).click();
  await page.getByLabel("Id prefix").fill("");
  await page.locator("#sweep-rows tr").first().waitFor();
  await page.locator("#types tr", { hasText: "grid" }).waitFor();
  await assertWholeRows(page);
}

/** @param {Page} page @param {Agent} agent */
async function explainsBadAddresses(page, agent) {
  await page.goto(`${agent.url}/ui#work?status=bogus`);
  await page.locator("#filter-problem", { hasText: /"bogus".*Allowed: pending, claimed/ }).waitFor();
  await page.locator("#items tr").first().waitFor();
  for (const name of ["prefix", "type", "sweep"]) {
    await page.goto("about:blank");
    await page.goto(`${agent.url}/ui#work?${name}=${"x".repeat(600)}`);
    await page.locator("#work-problem", { hasText: /\w/ }).waitFor();
    await page.locator("#item-list", { hasText: "cannot be shown" }).waitFor();
    assert.doesNotMatch(await page.locator("#work-view").innerText(), /Loading/);
  }
}

/** The agent is dead afterwards. @param {Page} page @param {Agent} agent */
export async function useWhileItChanges(page, agent) {
  await page.setViewportSize(LAPTOP);
  await worksByKeyboard(page, agent);
  await explainsBadAddresses(page, agent);
  await worksOnPhone(page, agent);
  await page.setViewportSize(LAPTOP);
  await keepsFocusAndClicks(page, agent);
  await keepsFocusWhileItemLoads(page);
  await showsWholeIds(page);
  await keepsOutput(page, agent);
  await estimatesOnlyWhatMoves(page, agent);
  await marksOldData(page, agent);
}

/** Under a public name, the agent asks for the token. @param {import("playwright-core").Browser} browser @param {Agent} agent */
export const logIn = (browser, agent) =>
  visit(browser, `${agent.url.replace("127.0.0.1", OTHER_HOST)}/ui`, async (page) => {
    await page.locator("#service", { hasText: "Serving" }).waitFor();
    await page.locator("#work", { hasText: "Enter the token under Work" }).waitFor();
    await page.getByRole("link", { name: "Work", exact: true }).click();
    await page.locator("#token:focus").waitFor();
    assert.ok(await page.locator("#work-panels").isHidden());
    await page.keyboard.type("not-the-token-of-this-cluster\n");
    await page.locator("#login-problem", { hasText: "refused this token" }).waitFor();
    await assertAccessible(page);

    await page.getByLabel("Token").fill(` ${TOKEN} `);
    await page.keyboard.press("Enter");
    await page.locator("#items tr").first().waitFor();
    await page.locator("#login").waitFor({ state: "hidden" });
    assert.equal(await focused(page), "Work");
    await page.getByRole("link", { name: "Cluster", exact: true }).click();
    await shows(page, "#work dl", "pending");

    assert.ok(!JSON.stringify([page.url(), await page.context().storageState()]).includes(TOKEN));
    await page.reload();
    await page.locator("#work", { hasText: "Enter the token under Work" }).waitFor();

    // Typing the token does not count as moving on from the item of a link.
    await page.goto(`${page.url().split("#")[0]}#work?id=lr-0`);
    await page.locator("#token:focus").waitFor();
    await page.keyboard.type(`${TOKEN}\n`);
    await page.locator("#item-title:focus", { hasText: "lr-0" }).waitFor();
    await assertInView(page, "#item-facts");
  });
