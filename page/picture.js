// Takes the README's picture: the operator's page while a local cluster goes from stage 0 to stage 4.

import { fileURLToPath } from "node:url";
import { launch, visit } from "./test/browser.js";
import { withLocal } from "./test/local.js";

const PICTURE = fileURLToPath(new URL("../docs/start/rollout.png", import.meta.url));

const browser = await launch();
try {
  await withLocal(0, 5, (local) =>
    visit(
      browser,
      local.url,
      async (page) => {
        local.type("stage 4");
        const step = page.locator("#ladder li").first().filter({ hasText: "rolling out" });
        const verifying = page.locator("#clusters tr", { hasText: /Verifying/ });
        await page.locator("body", { has: step }).filter({ has: verifying }).waitFor({ timeout: 180_000 });
        await page.screenshot({ path: PICTURE, fullPage: true });
      },
      { viewport: { width: 1200, height: 800 } },
    ),
  );
  console.log(PICTURE);
} finally {
  await browser.close();
}
