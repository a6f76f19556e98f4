import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, visit } from "./browser.js";
import { agentStatus, serve } from "./served.js";

test("a missing value that leaks into a page fails its test, even if it is gone again", async () => {
  const [browser, served] = await Promise.all([launch(), serve({ "/status": agentStatus(["demo-0"]) })]);
  try {
    const visited = visit(browser, served.url, (page) =>
      page.evaluate(() => {
        document.body.title = `by ${undefined}`;
        for (const value of [undefined, null, 0 / 0, {}]) {
          const line = document.createElement("p");
          line.textContent = `its agent ${value}`;
          document.body.appendChild(line).remove();
        }
      }),
    );
    await assert.rejects(visited, /by undefined.*agent undefined.*agent null.*agent NaN.*agent \[object Object]/s);
  } finally {
    served.close();
    await browser.close();
  }
});
