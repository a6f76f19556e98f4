import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { describeProgress, formatRate, hashOf, selectionOf, terminalText } from "../src/work/model.js";
import { collectCommand, describeSweep, formatBytes, largestHolder, listed, stateOf } from "../src/work/sweep-model.js";
import { until, withAgents } from "./agents.js";
import { assertAccessible, assertFits, launch, PHONE, visit } from "./browser.js";
import { logIn, useWhileItChanges } from "./work-changes.js";

/** @typedef {import("./agents.js").Agent} Agent */
/** @typedef {import("playwright-core").Page} Page */

const HOSTILE = `"><img src=x onerror=alert(1)><script>alert(2)</script>`;
const WORKER_TOKEN = `rrt_rented_${"0".repeat(64)}`;
const ONE_VOTER = {
  RINGRIFT_LIMITED_TOKENS: `rented role=worker&sha256=${createHash("sha256").update(WORKER_TOKEN).digest("hex")}`,
  RINGRIFT_MEMBERSHIP_MODE: "swim",
  RINGRIFT_CONSENSUS_MODE: "raft",
  RINGRIFT_RAFT_PROFILE: "throttled",
  RAFT_VOTERS: "n-0",
};
const MANY = 40_000;

test("a selection survives its address", () => {
  const selection = { sweep: "", prefix: "a&b=c#", type: "<b> +", status: "failed", id: "x/1" };
  assert.deepEqual(selectionOf(hashOf(selection)), selection);
  assert.deepEqual(selectionOf("#work?sweep=lr&prefix=x"), { sweep: "lr", prefix: "", type: "", status: "", id: "" });
  assert.equal(selectionOf("#default%2Fwork"), null);
});

test("output looks as it would in a terminal", () => {
  assert.equal(terminalText("\x1b[31mred\x1b[0m\r\n 10%\r 50%\r100%\r\ndone"), "red\n100%\ndone");
});

test("progress names failures and the time that is left", () => {
  assert.equal(describeProgress({ total: 1200, completed: 590, failed: 10 }, 0.5), "600 of 1,200 ended (10 failed). About 20 min left at 30/min.");
  assert.equal(formatRate(1 / 1800), "2.0/h");
});

/** @param {Partial<import("../src/work/sweep-model.js").Sweep>} fields */
const sweep = (fields) => ({
  ...{ name: "lr", work_type: "train", size: 5000, submitted: 1400, submission_complete: false, reading: true, behind: false },
  ...{ pending: 990, running: 10, completed: 395, failed: 5, cancelled: 0, deleted: 0, forgotten: { completed: 343 } },
  ...{ held: 0, bytes: 0, pinned_bytes: 0, failed_attempts: 0, last_error: null },
  ...fields,
});

test("a sweep's progress counts forgotten and unsubmitted items", () => {
  assert.equal(describeSweep(sweep({}), 1), "400 of 5,000 ended (5 failed). About 77 min left at 1.0/s.");
  assert.equal(describeSweep(sweep({ reading: false, deleted: 2 }), 1), "400 of 5,000 ended (5 failed), 2 deleted.");
  assert.equal(describeSweep(sweep({ size: null }), 1), "400 ended (5 failed). The size is unknown; 1,400 are submitted.");
});

test("a sweep says what it waits for", () => {
  assert.deepEqual(stateOf(sweep({ behind: true })), { text: "waiting for its collector", bad: false });
  assert.deepEqual(stateOf(sweep({ behind: true, reading: false })), { text: "blocked: results are not being collected", bad: true });
  assert.deepEqual(stateOf(sweep({ pending: 0, running: 0, reading: false })), { text: "3,600 not submitted", bad: true });
});

test("the command that collects a sweep appends to a file", () => {
  assert.equal(collectCommand("lr"), "ringrift work results --sweep lr --collect >> lr.jsonl");
  assert.equal(collectCommand("a/b c"), "ringrift work results --sweep 'a/b c' --collect >> 'a_b c.jsonl'");
});

test("an old sweep that holds the room stays in the list", () => {
  const holder = sweep({ name: "old", pinned_bytes: 6_000_000 });
  const all = [...Array.from({ length: 100 }, (_, i) => sweep({ name: `new-${i}` })), holder];
  assert.deepEqual([listed(all).length, listed(all).at(0)?.name, listed(all).at(-1)?.name], [20, "new-0", "old"]);
  assert.equal(largestHolder(all), holder);
  assert.equal(formatBytes(holder.pinned_bytes), "5.7 MiB");
});

/** Runs one attempt of the next item of a type. @param {Agent} agent @param {string} type @param {string} output @param {string} step @param {object} report */
async function attempt(agent, type, output, step, report) {
  const [item] = (await agent.change("POST", "/work/claim", { node_id: "gpu-1", work_types: [type] })).items;
  const holder = { node_id: "gpu-1", attempt: item.attempt };
  await agent.change("POST", `/work/${item.work_id}/start`, holder);
  await agent.change("POST", `/work/${item.work_id}/output`, { ...holder, offset: 0, text: output });
  await agent.change("POST", `/work/${item.work_id}/${step}`, { ...holder, ...report });
}

/** @param {Agent} agent */
async function submit(agent) {
  await until("a queue", () => agent.change("POST", "/work", { work_id: "first", work_type: HOSTILE }));
  for (let first = 0; first < MANY; first += 1000) {
    await agent.change("POST", "/work", Array.from({ length: 1000 }, (_, i) => ({ work_id: `many-${first + i}`, work_type: "many" })));
  }
  const config = { note: HOSTILE, seed: 2 ** 60 + 2048 };
  await agent.change("POST", "/work", [0, 1, 2].map((i) => ({ work_id: `lr-${i}`, work_type: "train", config, max_attempts: 2 })));
  await attempt(agent, "train", "the first cause\n", "fail", { error: "out of memory", retry_seconds: 0 });
  await attempt(agent, "train", ` 10%\r100%\n${HOSTILE}\n`, "fail", { error: `ValueError: ${HOSTILE}` });
}

/** @param {Page} page @param {Agent} agent */
async function findFailure(page, agent) {
  await page.getByRole("link", { name: "Work", exact: true }).click();
  await page.locator("#sweep", { hasText: "1 of 40,004 ended (1 failed)." }).waitFor();
  await page.locator("#types tr", { hasText: HOSTILE }).waitFor();
  await page.locator("#items tr").nth(49).waitFor();
  assert.equal(await page.locator("#items tr").count(), 50);
  await page.getByRole("button", { name: "Older" }).click();
  await page.locator("#items tr", { hasText: "many-39950" }).waitFor();

  await page.getByLabel("Id prefix").fill("lr-");
  await page.locator("#sweep", { hasText: "1 of 3 ended (1 failed)." }).waitFor();
  await attempt(agent, "train", "step 1\n", "complete", { result: { loss: 0.25 } });
  await page.locator("#sweep", { hasText: /2 of 3 ended.*left at/ }).waitFor();

  await page.getByRole("link", { name: "1 failed of train" }).click();
  await page.locator("#items tr", { hasText: "ValueError" }).getByRole("link", { name: "lr-0" }).click();
  await page.locator("#output", { hasText: HOSTILE }).waitFor();
  assert.doesNotMatch((await page.locator("#output").textContent()) ?? "", / 10%/);
  assert.match((await page.locator("#item-attempts").textContent()) ?? "", /failed on gpu-1.*out of memory.*ValueError/);
  assert.match((await page.getByRole("group", { name: "Config" }).textContent()) ?? "", /"seed": 1152921504606849000/);
  await page.locator("#output-attempt").selectOption("1");
  await page.locator("#output", { hasText: "the first cause" }).waitFor();
  assert.equal(await page.locator("body img, body script:not([type=module]), [onerror]").count(), 0);
  await assertAccessible(page);
  await page.setViewportSize(PHONE);
  await assertFits(page);

  await page.goto(`${agent.url}/ui#work?id=gone`);
  await page.locator("#item-facts", { hasText: "There is no work gone" }).waitFor();
  await page.goto(`${agent.url}/ui#work?sweep=..&id=stats&100%`);
  await page.locator("#item-facts", { hasText: "There is no work stats" }).waitFor();
  await page.locator("#sweep", { hasText: "There is no sweep of this name" }).waitFor();
}

/** @param {Page} page @param {Agent} agent */
async function findOutsideWorker(page, agent) {
  assert.ok(await page.locator("#outside").isHidden());
  await agent.change("POST", "/work/claim", { node_id: "rented--box", work_types: ["train"] }, WORKER_TOKEN);
  await page.locator("#outside-workers tr", { hasText: /rented--box.*s ago/ }).getByRole("link", { name: "lr-2" }).waitFor();
  await assertAccessible(page);
  await assertFits(page);
}

/** @param {Page} page @param {Agent} agent */
async function followSweep(page, agent) {
  const items = (/** @type {number} */ count) => Array.from({ length: count }, (_, i) => ({ number: i + 1, config: { rate: i } }));
  await agent.change("POST", "/work-sweeps/grid", { work_type: "grid", size: 5000, max_attempts: 1, hold_seconds: 600, items: items(3) });
  await agent.change("POST", "/work-sweeps/grid-large", { work_type: "large", items: [1, 2].map((number) => ({ number, config: { text: "x".repeat(30_000) } })) });
  await attempt(agent, "grid", "", "complete", { result: { loss: 0.5 } });
  await attempt(agent, "grid", "", "fail", { error: `KeyError: ${HOSTILE}` });

  await page.goto(`${agent.url}/ui#work?prefix=grid-`);
  await page.locator("#sweep", { hasText: "In the queue now: 2 of 5 ended" }).waitFor();
  await page.locator("#sweep-rows tr", { hasText: /grid-large0, size unknown/ }).waitFor();
  await page.locator("#sweep-rows tr", { hasText: /2 of 5,000.*KeyError/ }).getByRole("link", { name: "grid", exact: true }).click();
  await page.locator("#sweep", { hasText: "2 of 5,000 ended (1 failed)." }).waitFor();
  await page.locator("#items tr", { hasText: /grid-1{"rate":0}completed.*{"loss":0.5}/ }).waitFor();
  assert.deepEqual(await page.locator("#items th").allTextContents(), ["grid-3", "grid-2", "grid-1"]);
  assert.equal(await page.locator("body img, [onerror]").count(), 0);
  await assertAccessible(page);
  await assertFits(page);
}

test("leads from 40,000 work items to why one of them failed, can be used while it changes, and only reads", async () => {
  const browser = await launch();
  try {
    await withAgents(1, ONE_VOTER, async ([agent]) => {
      assert.ok(agent);
      await submit(agent);
      await visit(browser, `${agent.url}/ui`, async (page) => {
        const methods = new Set();
        page.on("request", (request) => methods.add(request.method()));
        await findFailure(page, agent);
        await findOutsideWorker(page, agent);
        await followSweep(page, agent);
        await logIn(browser, agent);
        await useWhileItChanges(page, agent);
        assert.deepEqual([...methods], ["GET"]);
      });
    });
  } finally {
    await browser.close();
  }
});
