// Takes the README's picture: the operator's page while the cluster of `make demo` goes from stage 0 to stage 4.

import { execFileSync, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { launch, visit } from "./test/browser.js";

const PICTURE = fileURLToPath(new URL("../docs/start/rollout.png", import.meta.url));
const ROLLOUT_TIMEOUT_MS = 300_000;

/** @param {import("node:stream").Readable} output of kubectl port-forward @returns {Promise<string>} */
function forwardedAddress(output) {
  return new Promise((resolve, reject) => {
    let text = "";
    // The listener stays, because kubectl logs every connection and must not block on a full pipe.
    output.on("data", (chunk) => {
      text += chunk;
      const address = /Forwarding from (127\.0\.0\.1:\d+) /.exec(text)?.[1];
      if (address) {
        resolve(address);
      }
    });
    output.on("end", () => reject(new Error("kubectl cannot forward a port to the operator. Run `make demo` first.")));
  });
}

/** @param {import("playwright-core").Page} page */
async function photograph(page) {
  const step = page.locator("#ladder li").nth(2).filter({ hasText: "rolling out" });
  const verifying = page.locator("#clusters tr", { hasText: /demo.*Verifying/ });
  await page.locator("body", { has: step }).filter({ has: verifying }).waitFor({ timeout: ROLLOUT_TIMEOUT_MS });
  await page.screenshot({ path: PICTURE, fullPage: true });
}

const stage = execFileSync("kubectl", ["get", "rrc", "demo", "-o", "jsonpath={.status.stage}"], { encoding: "utf8" });
if (stage !== "0") {
  throw new Error(`The cluster demo is at stage ${stage}, not 0. Run \`kubectl ringrift stage demo 0 --wait\` first.`);
}
const forward = spawn("kubectl", ["port-forward", "-n", "ringrift-system", "deployment/ringrift-operator", ":8080"], {
  stdio: ["ignore", "pipe", "inherit"],
});
try {
  const url = `http://${await forwardedAddress(forward.stdout)}/ui#default/demo`;
  const browser = await launch();
  try {
    execFileSync("kubectl", ["patch", "rrc", "demo", "--type=merge", "-p", '{"spec":{"stage":4}}']);
    await visit(browser, url, photograph, { viewport: { width: 1200, height: 700 } });
    console.log(PICTURE);
  } finally {
    await browser.close();
  }
} finally {
  forward.kill();
}
