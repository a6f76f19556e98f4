// Both pages in front of the real operator's JSON and real agents.

import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { LONG } from "./agents.js";
import { assertAccessible, assertFits, launch, PHONE, visit } from "./browser.js";
import { withLocal } from "./local.js";

/** @typedef {import("playwright-core").Page} Page */

const LAPTOP = { width: 1280, height: 800 };

const browser = await launch();
after(() => browser.close());

/** @param {Page} page @param {string} selector @param {string | RegExp} hasText */
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

/** @param {Page} page @param {string} verdict */
const gates = async (page, verdict) => (await page.locator(`#gates li.${verdict}`).allTextContents()).join("\n");

/** The summary is whole without scrolling, on a phone and on a laptop. @param {Page} page */
async function assertOnFirstScreen(page) {
  for (const viewport of [PHONE, LAPTOP]) {
    await page.setViewportSize(viewport);
    await assertFits(page);
    const bottom = await page.locator("#banner").evaluate((banner) => banner.getBoundingClientRect().bottom + scrollY);
    assert.ok(bottom > 0 && bottom <= viewport.height, `the summary ends at ${bottom} of ${viewport.height} pixels`);
  }
}

// Both clusters mostly wait for timers.
describe("the local mode", { concurrency: true }, () => {
  if (LONG) {
    test("a healthy stage 0, a rollback, and a member that fails", () =>
      withLocal(0, 3, (local) =>
        visit(browser, local.url, async (page) => {
          await page.locator("#gates li.pass").nth(5).waitFor();
          assert.doesNotMatch(await gates(page, "pass"), /Raft|voters|data/);
          await shows(page, "#service", "Serving a leader only. There are no voters");
          await page.locator("#attention").waitFor({ state: "hidden" });
          assert.equal(await page.locator("#ring [data-voter], #banner .down").count(), 0);
          await page.locator('#ring [data-member="demo-1"]').click();
          assert.equal(await page.locator("#member p").first().textContent(), "It is alive.");
          await assertOnFirstScreen(page);
          const history = await page.locator("#events li").allTextContents();
          assert.equal(history.length, 1);

          local.type("block demo-2");
          local.type("stage 1");
          await shows(page, "#banner", /The roll-out failed at the gate.*"no fallback".*, and was rolled back to stage 0\./);
          await shows(page, "#progress", /^rolled back to stage 0: .*demo-2.*\(gate NoFallback\)/);
          assert.match(await gates(page, "fail"), /no fallback/);
          assert.equal(await gates(page, "pass"), "");
          await assertOnFirstScreen(page);

          await local.signal("SIGKILL", "demo-1");
          await shows(page, "#banner .down", /demo-1 .* since .*\d.*: not running/);
          await shows(page, "#member", /noticed at .*Cause: not running\./);
          const later = await page.locator("#events li").allTextContents();
          assert.deepEqual(later.slice(1), history);
          assert.match(later[0] ?? "", /rolled back from stage 1 to 0/);

          await visit(browser, `${local.agents[0]}/ui`, async (agentPage) => {
            await shows(agentPage, "#banner .down", /demo-1 (suspected|failed) since .*: it does not answer the HTTP polls of demo-0/);
            await agentPage.locator('#ring [data-member="demo-1"]').click();
            await shows(agentPage, "#member", /noticed at .*by HTTP polling, from how long the member has been silent/);
            await assertOnFirstScreen(agentPage);
          });
        }),
      ));
  }

  test("stage 4 with its voters, without a majority, and with no agent left", () =>
    withLocal(4, 5, (local) =>
      visit(browser, local.url, async (page) => {
        const voters = (/** @type {Page} */ of) => of.locator("#ring [data-voter]").evaluateAll((marks) => marks.map((mark) => mark.getAttribute("data-member")));
        await page.locator("#gates li.pass").nth(8).waitFor();
        await shows(page, "#service", "Serving a leader, keys, work and locks. Voters: demo-0, demo-1, demo-2 (3 alive, 2 needed).");
        assert.deepEqual(await voters(page), ["demo-0", "demo-1", "demo-2"]);
        assert.equal(await page.locator("#work-place a").getAttribute("href"), `${local.agents[0]}/ui#work`);
        await assertOnFirstScreen(page);
        await visit(browser, `${local.agents[4]}/ui`, async (agentPage) => {
          await shows(agentPage, "#legend", "3 voters");
          assert.deepEqual(await voters(agentPage), ["demo-0", "demo-1", "demo-2"]);
        });

        await local.signal("SIGKILL", "demo-1", "demo-2");
        await shows(page, "#service", /^Not serving: a majority of the voters is down\. .*\(1 alive, 2 needed\)/);
        await shows(page, "#banner .down", /demo-1, a voter, failed since .*: not running/);
        await shows(page, "#banner .down", /demo-2, a voter, failed since .*: not running/);
        await shows(page, "#gates li.fail", "Raft available");
        assert.doesNotMatch(await gates(page, "pass"), /Raft|voters|data/);
        assert.equal(await gates(page, "wait"), "");
        assert.doesNotMatch(await gates(page, "pass"), /acknowledged|modes/);
        assert.doesNotMatch(await page.locator("#cluster").innerText(), /\bpods?\b|\.;|\dT\d/);
        await assertOnFirstScreen(page);
        await assertAccessible(page);

        const earlier = local.printed().length;
        await local.signal("SIGKILL", "demo-0", "demo-3", "demo-4");
        await shows(page, "#service", "Not serving: no agent answers.");
        await shows(page, "#summary", "0 of 5 members alive, 5 not answering");
        assert.equal(await page.locator("#banner .down", { hasText: "not running" }).count(), 5);
        assert.equal(await gates(page, "pass"), "");
        assert.doesNotMatch((await page.locator("#cluster").textContent()) ?? "", /no processes yet/);
        assert.doesNotMatch(local.printed().slice(earlier), /MembersRecovered/);
        await assertOnFirstScreen(page);

        await page.goto(`${local.url}#local/other`);
        await shows(page, "#summary", "This operator has no cluster local/other.");
        assert.ok(await page.locator("#cluster").isHidden());
        await page.getByRole("link", { name: "local/demo" }).click();
        await page.locator("#cluster").waitFor();
      }),
    ));
});
