// Real members are frozen, killed and restarted, and every screen that both pages show meanwhile must agree with itself.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { LONG, until } from "./agents.js";
import { contradictions, recordScreens } from "./agreement.js";
import { launch, refresh, visit } from "./browser.js";
import { withLocal } from "./local.js";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./local.js").Local} Local */
/** @typedef {(text: RegExp) => Promise<unknown>} Sees waits until the first box and the summary of both pages match */

const VOTERS = ["demo-0", "demo-1", "demo-2"];
const WELL = /^Serving [^.]*(only|locks)\..*5 of 5 members alive/s;

const browser = await launch();
after(() => browser.close());

/** @param {Local} local @param {number} watched the member whose page is open @param {(sees: Sees) => Promise<void>} steps */
const comparing = (local, watched, steps) =>
  visit(browser, local.url, (operator) =>
    visit(browser, `${local.agents[watched]}/ui`, async (agent) => {
      const pages = [operator, agent];
      const screens = await Promise.all(pages.map(recordScreens));
      // Asking again at each try shows more moments than the page's own pace does.
      const matches = async (/** @type {Page} */ page, /** @type {RegExp} */ text) => {
        await refresh(page);
        return text.test(await page.evaluate(() => ["service", "summary", "connection"].map((id) => document.getElementById(id)?.textContent).join("\n")));
      };
      const sees = (/** @type {RegExp} */ text) => until(String(text), async () => (await Promise.all(pages.map((page) => matches(page, text)))).every(Boolean));
      await sees(WELL);
      await steps(sees);
      assert.deepEqual(screens.map(contradictions), [{}, {}]);
      screens.forEach((shown) => assert.ok(new Set(shown.map(({ summary }) => summary)).size > 2, "the screens were recorded"));
    }),
  );

/** @param {string | undefined} agent @returns {Promise<string>} */
const leaderAt = (agent) => until("a leader", async () => (await (await fetch(`${agent}/leader`)).json()).leader);

/** The leader and another voter. @param {Local} local */
async function majorityOf(local) {
  const leader = await leaderAt(local.agents[4]);
  return [leader, ...VOTERS.filter((voter) => voter !== leader).slice(0, 1)];
}

test("no screen contradicts itself while voters freeze and die, and the page's agent restarts", () =>
  withLocal(4, 5, (local) =>
    comparing(local, 4, async (sees) => {
      const frozen = await majorityOf(local);
      await local.signal("SIGSTOP", ...frozen);
      await sees(/^Not serving.*\(1 alive.*3 of 5 members alive/s);
      await local.signal("SIGCONT", ...frozen);
      await sees(WELL);

      await local.signal("SIGKILL", ...(await majorityOf(local)));
      await sees(/^Not serving.*\(1 alive.*3 of 5 members alive/s);
      await local.signal("SIGKILL", "demo-4");
      await until("the end of demo-4", async () => local.printed().includes("demo-4 exited"));
      local.type("start all");
      await sees(WELL);
    }),
  ));

if (LONG) {
  test("no screen contradicts itself while Bully replaces a leader", () =>
    withLocal(0, 5, async (local) => {
      const leader = await leaderAt(local.agents[0]);
      await comparing(local, leader === "demo-0" ? 1 : 0, async (sees) => {
        await local.signal("SIGKILL", leader);
        await sees(/^Serving.*4 of 5 members alive/s);
        local.type("start all");
        await sees(WELL);
      });
    }));
}
