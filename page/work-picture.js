// Takes the manual's picture of work: the page at the given address, which names a work item that has printed something.

import { fileURLToPath } from "node:url";
import { launch, visit } from "./test/browser.js";

const PICTURE = fileURLToPath(new URL("../docs/start/work.png", import.meta.url));

/** @param {import("playwright-core").Page} page */
async function photograph(page) {
  await page.locator("#sweep", { hasText: "left at" }).waitFor();
  await page.locator("#output", { hasText: /./ }).waitFor();
  await page.locator("#item-title").blur();
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path: PICTURE });
}

const browser = await launch();
try {
  await visit(browser, process.argv[2] ?? "", photograph, { viewport: { width: 1280, height: 1300 } });
  console.log(PICTURE);
} finally {
  await browser.close();
}
