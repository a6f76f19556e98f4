// Real operators. PackagedOperatorIT prepares each case, and starts its test by `hack/page operator`.

import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, visit } from "./browser.js";

test("a roll-out with a fault can be followed", async () => {
  const browser = await launch();
  try {
    await visit(browser, `${process.env.RINGRIFT_OPERATOR}/ui`, async (page) => {
      await page.getByRole("link", { name: /\/demo$/ }).click();
      await page.locator("#gates li.fail", { hasText: "no fallback" }).waitFor();
      assert.match((await page.locator("#progress").textContent()) ?? "", /UDP 7947 is <b>blocked<\/b>/);
      await page.locator("#ladder li", { hasText: "rolling out, step 1" }).waitFor();
      assert.equal(await page.locator("#ring .ALIVE").count(), 3);
      assert.match((await page.locator("#clusters tr").first().textContent()) ?? "", /demo.*0, target 1.*3\/3/);

      await page.getByRole("link", { name: /\/diskless$/ }).click();
      await page.locator("#banner", { hasText: /Voters: diskless-0.*The cluster has no volumes/ }).waitFor();
      assert.match((await page.locator("#work-place code").textContent()) ?? "", /^RINGRIFT_URL=kube:\/\/[\w-]+\/diskless ringrift ui$/);
    });
  } finally {
    await browser.close();
  }
});

test("a standby shows the status, and the way to the active operator", async () => {
  const browser = await launch();
  try {
    await visit(browser, `${process.env.RINGRIFT_OPERATOR}/ui`, async (page) => {
      await page.locator("#banner", { hasText: /Serving a leader only.*is a standby.*kubectl port-forward/ }).waitFor();
      assert.match((await page.locator("#summary").textContent()) ?? "", /^3 of 3 members alive/);
    });
  } finally {
    await browser.close();
  }
});
