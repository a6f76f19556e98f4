import assert from "node:assert/strict";
import { test } from "node:test";
import { until, withAgents } from "./agents.js";
import { assertInView, launch, PHONE, visit } from "./browser.js";

/** No leader is taken away because it had to wait for a processor. */
const STAGE_4 = {
  RINGRIFT_MEMBERSHIP_MODE: "swim",
  RINGRIFT_CONSENSUS_MODE: "raft",
  RINGRIFT_RAFT_PROFILE: "throttled",
  RAFT_VOTERS: "n-0,n-1,n-2",
};

test("shows a ring as it works, goes to another stage and loses its leader", async () => {
  const browser = await launch();
  try {
    await withAgents(3, STAGE_4, async (agents) => {
      const { leader, epoch } = await /** @type {import("./agents.js").Agent} */ (agents[0]).get("/leader");
      const [dying] = agents.filter((agent) => agent.node === leader);
      const [seen, switched] = agents.filter((agent) => agent.node !== leader);
      assert.ok(dying && seen && switched);
      await visit(browser, `${seen.url}/ui`, async (page) => {
        await page.locator("#leader", { hasText: leader }).waitFor();
        await page.locator("#ladder .current", { hasText: "3 of 3 members" }).waitFor();
        assert.equal(await page.locator("#gates li:not(.pass)").count(), 0);

        await until("work is taken", () => seen.change("POST", "/work", { work_type: "<b>train</b>" }));
        await seen.change("POST", "/work/claim", { node_id: switched.node });
        await page.locator("#work li", { hasText: `<b>train</b>` }).waitFor();

        await switched.configure({ RINGRIFT_CONSENSUS_MODE: "hybrid" });
        await page.locator("#ladder .current", { hasText: "SWIM, Raft with Bully as fallback" }).waitFor();

        dying.kill();
        await page.locator("#accused button", { hasText: `${leader} failed, accused by` }).waitFor();
        await page.locator(".accusations path").first().waitFor({ state: "attached" });
        await page.locator("#events li", { hasText: /leads under epoch/ }).waitFor();
        const next = await until("the next leader", async () => {
          const now = await seen.get("/leader");
          return now.epoch > epoch && now.leader;
        });
        await page.locator("#leader", { hasText: next }).waitFor();
        await page.locator("#service", { hasText: "Serving a leader, keys, work and locks. Voters: n-0, n-1, n-2 (2 alive, 2 needed)." }).waitFor();

        switched.kill();
        await page.locator("#service.bad", { hasText: /^Not serving.*majority.*\(1 alive, 2 needed\)/ }).waitFor();
        for (const { node } of [dying, switched]) {
          await page.locator("#banner .down", { hasText: new RegExp(`${node}.* (failed|suspected) since \\d.*: \\w`) }).waitFor();
        }
        await page.setViewportSize(PHONE);
        await assertInView(page, "#banner");
      });
    });
  } finally {
    await browser.close();
  }
});
