// Debian's Chromium, without a window, and what the tests ask of every page.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { chromium } from "playwright-core";

/** @typedef {import("playwright-core").Page} Page */

/** For what happens in a cluster, on a machine that does other work too. */
const PATIENCE_MS = 60_000;

const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");

const LEAKED = "leaked value: ";

export const PHONE = { width: 360, height: 740 };
export const LAPTOP = { width: 1280, height: 800 };
export const DESKTOP = { width: 1280, height: 900 };

/** The browser resolves this name to loopback, but agents do not take it for their own pod. */
export const OTHER_HOST = "agent.test";

/** Root may not have the sandbox, and CI is root. What runs here is ours. */
export const launch = () =>
  chromium.launch({
    executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
    args: [`--host-resolver-rules=MAP ${OTHER_HOST} 127.0.0.1`, "--no-proxy-server", ...(process.getuid?.() === 0 ? ["--no-sandbox"] : [])],
  });

/**
 * Runs in the page, and logs each text or attribute into which a missing value has leaked, however briefly it is shown.
 * Elements of the class `verbatim` hold users' JSON and output, where these words are at home.
 * @param {string} prefix of the lines in the console
 */
function watchForLeakedValues(prefix) {
  const leaked = /\b(undefined|null|NaN|Infinity|Invalid Date)\b|\[object \w+\]/;
  /** @param {Node} node @param {boolean} deep */
  const check = (node, deep) => {
    const owner = node instanceof Element ? node : node.parentElement;
    if (owner?.closest("script, style, .verbatim")) {
      return;
    }
    const texts = node instanceof Element ? [...node.attributes].map(({ value }) => value) : [node.nodeValue ?? ""];
    texts.filter((text) => leaked.test(text)).forEach((text) => console.log(`${prefix}"${text}" in #${owner?.closest("[id]")?.id ?? ""}`));
    if (deep) {
      node.childNodes.forEach((child) => check(child, true));
    }
  };
  new MutationObserver((changes) => {
    for (const { target, addedNodes } of changes) {
      check(target, false);
      addedNodes.forEach((node) => check(node, true));
    }
  }).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
}

/**
 * Opens a page and has its user at work there. Fails if the page throws, shows "undefined" or the like, breaks its own policy,
 * or asks anybody but whoever served it.
 * @param {import("playwright-core").Browser} browser
 * @param {string} url
 * @param {(page: Page) => Promise<void>} use
 * @param {import("playwright-core").BrowserContextOptions} [options]
 */
export async function visit(browser, url, use, options = { viewport: DESKTOP }) {
  const context = await browser.newContext(options);
  const page = await context.newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  /** @type {string[]} */
  const wrong = [];
  page.on("pageerror", (error) => wrong.push(`error: ${error.message}`));
  page.on("console", (line) => (line.text().includes("Content Security Policy") || line.text().startsWith(LEAKED)) && wrong.push(line.text()));
  page.on("dialog", (dialog) => {
    wrong.push(`dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on("request", (request) => {
    if (!request.url().startsWith("data:") && new URL(request.url()).origin !== new URL(url).origin) {
      wrong.push(`asked ${request.url()}`);
    }
  });
  try {
    await page.addInitScript(watchForLeakedValues, LEAKED);
    await page.goto(url);
    await use(page);
    // The console's last lines arrive before this answer.
    await page.evaluate(() => {});
    assert.deepEqual([...new Set(wrong)], []);
  } finally {
    await context.close();
  }
}

/** Contrast, names, roles: what a machine can find of what keeps people out. @param {Page} page */
export async function assertAccessible(page) {
  await page.evaluate(await readFile(AXE, "utf8"));
  const found = await page.evaluate(async () => {
    // @ts-expect-error: the line above has defined it
    const { violations } = await globalThis.axe.run();
    return violations.map((/** @type {any} */ { id, nodes }) => `${id}: ${nodes.map((/** @type {any} */ node) => node.html).join(" ")}`);
  });
  assert.deepEqual(found, []);
}

/** @param {Page} page */
export async function assertFits(page) {
  const [wide, room] = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth]);
  assert.ok(/** @type {number} */ (wide) <= /** @type {number} */ (room), `${wide} pixels wide where there are ${room}`);
}

/** No cell of a table that is shown lies beyond the edge of its panel. @param {Page} page */
export async function assertWholeRows(page) {
  const cut = await page
    .locator("tbody :is(th, td)")
    .evaluateAll((cells) => cells.filter((cell) => cell.getBoundingClientRect().right > Number(cell.closest(".scroll")?.getBoundingClientRect().right) + 1).map((cell) => cell.textContent));
  assert.deepEqual(cut, []);
}

/** Presses Tab until an element has the focus. @param {Page} page @param {import("playwright-core").Locator} target */
export async function tabTo(page, target) {
  for (let presses = 0; !(await target.evaluate((element) => element === document.activeElement)); presses++) {
    assert.ok(presses < 200, `Tab does not reach ${target}`);
    await page.keyboard.press("Tab");
  }
}

/** Panels that load later may move it, so this waits until it is there. @param {Page} page @param {string} selector */
export async function assertInView(page, selector) {
  const end = Date.now() + PATIENCE_MS;
  const room = page.viewportSize()?.height ?? 0;
  for (;;) {
    const box = await page.locator(selector).boundingBox();
    if (box && box.height > 0 && box.y > -1 && box.y + box.height < room + 1) {
      return;
    }
    assert.ok(Date.now() < end, `${selector} is at ${JSON.stringify(box)}, out of ${room} pixels`);
    await page.waitForTimeout(50);
  }
}

/** Saves the wait for the next refresh: a page asks at once when its tab is shown again. @param {Page} page */
export const refresh = (page) => page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));

/** The text of the element that has the focus. @param {Page} page */
export const focused = (page) => page.evaluate(() => document.activeElement?.textContent);
