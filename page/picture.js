// Takes the README's picture: the operator's page while a local cluster goes from stage 3 to stage 4.

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { launch, visit } from "./test/browser.js";
import { withLocal } from "./test/local.js";

const PICTURE = fileURLToPath(new URL("../docs/start/rollout.png", import.meta.url));

/** The local mode verifies a step for one second, which the page could miss. */
const CLUSTER = "{kind: RingRiftCluster, metadata: {name: demo}, spec: {stage: 3, replicas: 5, rollout: {verify: 8s}}}";

/** @param {import("./test/local.js").Local} local */
async function photograph(local) {
  local.type("stage 4");
  const browser = await launch();
  try {
    const shoot = async (/** @type {import("playwright-core").Page} */ page) => {
      const verifying = page.locator("#clusters tr", { hasText: "Verifying" });
      await page.locator("body", { has: verifying }).locator("#progress", { hasText: "all gates pass" }).waitFor();
      await page.screenshot({ path: PICTURE, fullPage: true });
    };
    await visit(browser, local.url, shoot, { viewport: { width: 1280, height: 800 } });
  } finally {
    await browser.close();
  }
}

const directory = await mkdtemp(join(tmpdir(), "ringrift-picture-"));
try {
  const manifest = join(directory, "demo.yaml");
  await writeFile(manifest, CLUSTER);
  await withLocal(3, 5, photograph, manifest);
  console.log(PICTURE);
} finally {
  await rm(directory, { recursive: true });
}
