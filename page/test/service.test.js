import assert from "node:assert/strict";
import { test } from "node:test";
import { gatesOf, livingLeader, serviceOf } from "../src/agent-service.js";
import { clauses, stageInWords } from "../src/model.js";
import { clock, withLocalTimes } from "../src/text.js";
import { withAgents } from "./agents.js";
import { assertAccessible, assertInView, launch, PHONE, refresh, visit } from "./browser.js";
import { agentStatus } from "./served.js";

const STAGE_2 = { RINGRIFT_MEMBERSHIP_MODE: "swim", RINGRIFT_RAFT_PROFILE: "throttled", RAFT_VOTERS: "n-0" };
const RAFT = { RINGRIFT_CONSENSUS_MODE: "raft" };
const LOST_GROUP = "1-0a1b2c3d";

test("an agent's page says why there is no work: the stage, no volumes, a lost state", async () => {
  const browser = await launch();
  try {
    await withAgents(1, STAGE_2, async ([agent]) => {
      assert.ok(agent);
      const use = async (/** @type {import("playwright-core").Page} */ page) => {
        const shows = async (/** @type {string} */ selector, /** @type {string} */ hasText) => {
          await refresh(page);
          await page.locator(selector, { hasText }).waitFor();
          await assertInView(page, selector);
        };
        await shows("#service", "Serving a leader only. There are no voters");
        await shows("#work-problem", "Work needs spec.stage 3 or 4");
        assert.doesNotMatch(await page.locator("body").innerText(), /RINGRIFT_/);

        await agent.configure({ ...RAFT, RINGRIFT_STATE_STORAGE: "refused" });
        await shows("#service", "Serving a leader only. Voters: n-0");
        await shows("#banner .alert", "has no volumes, so it stores no keys, work or locks. Set spec.storage");

        await agent.configure({ ...RAFT, RINGRIFT_RAFT_STATE_REQUIRED: LOST_GROUP, RINGRIFT_RAFT_STATE_LOST: `${LOST_GROUP}@2026-01-02T03:04:05Z` });
        await shows("#service.bad", "lost");
        await page.locator("#work-panels.old").waitFor({ state: "attached" });
        await page.reload();
        await page.locator("#work-problem", { hasText: "lost" }).waitFor();
        assert.ok(await page.locator("#work-panels").isHidden(), "an empty queue stands in for the lost one");
        await assertAccessible(page);
      };
      await visit(browser, `${agent.url}/ui#work`, use, { viewport: PHONE });
    });
  } finally {
    await browser.close();
  }
});

test("a member that does not vote claims no service that it cannot know of", () => {
  const voters = ["a", "b", "c"];
  const seen = (/** @type {string[]} */ failed, more = {}) => {
    const status = { ...agentStatus(["d"]), swim_raft: { consensus_mode: "raft", raft: { enabled: true, available: true, voters, ...more } } };
    /** @type {import("../src/model.js").Member[]} */
    const members = voters.map((id) => ({ id, state: failed.includes(id) ? "FAILED" : "ALIVE", since: "", stage: 4, accusers: [] }));
    return serviceOf(status, { members, leader: { id: "a", epoch: 2, source: "raft" }, work: null }).service.ok;
  };
  assert.deepEqual([seen(["b"]), seen(["a", "b"]), seen([], { lost_state: { group: LOST_GROUP } })], [true, false, false]);
});

test("a voter whose Raft has noticed nothing yet agrees with the members that it shows", () => {
  const voters = ["a", "b", "c"];
  const raft = { enabled: true, available: true, voters, leader: "b" };
  const status = { ...agentStatus(["a"]), replicated_state: {}, swim_raft: { membership_mode: "swim", consensus_mode: "raft", raft } };
  const seen = (/** @type {Record<string, import("../src/model.js").State>} */ states) => {
    const members = voters.map((id) => ({ id, state: states[id] ?? "ALIVE", since: "", stage: 4, accusers: [], voter: true }));
    const cluster = { members, leader: livingLeader({ id: "b", epoch: 2, source: "raft" }, members), work: null };
    const ticks = gatesOf(status, cluster).filter(({ verdict }) => verdict === "pass");
    return [serviceOf(status, cluster).service.text.split(",")[0], ...ticks.map(({ name }) => name)];
  };
  assert.deepEqual(seen({}), ["Serving a leader", "acknowledged", "one leader", "Raft available", "data intact"]);
  assert.deepEqual(seen({ c: "FAILED" }), ["Serving a leader", "one leader", "Raft available", "data intact"]);
  assert.deepEqual(seen({ b: "SUSPECTED" }), ["The cluster may not serve"]);
  assert.deepEqual(seen({ b: "FAILED" }), ["Not serving"]);
  assert.deepEqual(seen({ a: "SUSPECTED", c: "FAILED" }), ["The cluster may not serve", "one leader"]);
  assert.deepEqual(seen({ b: "LEFT", c: "FAILED" }), ["Not serving"]);
});

test("texts are plain, and times are local except in commands", () => {
  const at = "2026-01-02T03:04:05Z";
  assert.equal(withLocalTimes(`Lost at ${at}. Run: kubectl annotate a=${at}`), `Lost at ${clock(at)}. Run: kubectl annotate a=${at}`);
  assert.equal(clauses(["An election is in progress.", "No leader."]), "An election is in progress; No leader.");
  assert.deepEqual(["4", "0->1", "->0"].map(stageInWords), ["4", "0, target 1", "target 0"]);
});
