// A real operator in the middle of a roll-out whose first step meets a fault. PackagedOperatorIT has it so and starts this by `hack/page operator`.

import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, visit } from "./browser.js";

test("a roll-out with a fault can be followed", async () => {
  const browser = await launch();
  try {
    await visit(browser, `${process.env.RINGRIFT_OPERATOR}/ui`, async (page) => {
      await page.locator("#gates li.fail", { hasText: "no fallback" }).waitFor();
      assert.match((await page.locator("#progress").textContent()) ?? "", /UDP 7947 is <b>blocked<\/b>/);
      await page.locator("#ladder li", { hasText: "rolling out, step 1" }).waitFor();
      assert.equal(await page.locator("#ring .ALIVE").count(), 3);
      assert.match((await page.locator("#clusters tr").first().textContent()) ?? "", /demo.*0->1.*3\/3/);
    });
  } finally {
    await browser.close();
  }
});
