import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, launch, visit } from "./browser.js";
import { agentStatus, operatorDocuments, serve } from "./served.js";

/** @param {Record<string, unknown>} documents @param {(page: import("playwright-core").Page) => Promise<void>} use */
async function looking(documents, use) {
  const browser = await launch();
  const served = await serve(documents);
  try {
    await visit(browser, served.url, use);
  } finally {
    served.close();
    await browser.close();
  }
}

test("the operator's page shows a suspension, the modes that run, and a held drain", async () => {
  const busy = { pod: "demo-1", work: "a", held: 2 };
  const status = {
    stage: 4,
    membership: { mode: "swim", alive: 3 },
    consensus: { mode: "bully" },
    suspension: { since: "2026-01-02T03:04:05Z", pending: 40, busy: [busy], copies: [{ pod: "demo-0" }] },
    work: { draining: [{ ...busy, reason: "NodeDrain", deadline: "2026-01-02T15:00:00Z" }] },
    conditions: [{ type: "QueueSuspended", status: "True", message: "Remove the mode.", lastTransitionTime: "2026-01-02T03:04:05Z" }],
  };
  await looking({ ...operatorDocuments(""), "/status/default/demo": { namespace: "default", name: "demo", stage: 4, status } }, async (page) => {
    await page.locator("#work", { hasText: "Waiting items: 40" }).waitFor();
    assert.match(
      (await page.locator("#work").textContent()) ?? "",
      /Remove the mode.*demo-1 \(a and 1 more\).*log is on demo-0.*node drain of demo-1 .* until Jan \d, 2026, [^Z]* at the latest/,
    );
    assert.match((await page.locator("#ladder .current").textContent()) ?? "", /consensus bully/);
    await assertAccessible(page);
  });
});

test("a voter's page shows a suspension", async () => {
  const last = { empty: false, pending: 40, nodes: [{ held: 2 }, { held: 1 }] };
  await looking({ "/status": agentStatus(["demo-0", "demo-1"]), "/raft/suspended": last }, (page) =>
    page.locator("#work", { hasText: "The queue is suspended, with 40 pending and 3 in progress." }).waitFor(),
  );
});
