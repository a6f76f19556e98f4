import assert from "node:assert/strict";
import { stat } from "node:fs/promises";
import { after, test } from "node:test";
import { assertAccessible, assertFits, assertInView, assertWholeRows, DESKTOP, LAPTOP, launch, PHONE, refresh, tabTo, visit } from "./browser.js";
import { agentStatus, operatorDocuments, serve, why } from "./served.js";

/** @typedef {import("./served.js").Served} Served */

const HOSTILE = `"><img src=x onerror=alert(1)><script>alert(2)</script>'\${alert(3)}\u202e`;

const browser = await launch();
after(() => browser.close());

/** @param {Record<string, unknown>} documents @param {(served: Served) => Promise<void>} use */
async function serving(documents, use) {
  const served = await serve(documents);
  try {
    await use(served);
  } finally {
    served.close();
  }
}

/** @param {number} count */
const names = (count) => Array.from({ length: count }, (_, i) => `demo-${i}`);

test("weighs no more than 100 KB", async () => {
  assert.ok((await stat(new URL("../dist/ui.html", import.meta.url))).size <= 100_000);
});

test("what an agent says is text, whatever it contains", async () => {
  const status = agentStatus(["demo-0", HOSTILE, `${HOSTILE}2`], { [HOSTILE]: "SUSPECTED" });
  const documents = {
    "/status": {
      ...status,
      cluster: HOSTILE,
      leader: { id: HOSTILE, epoch: 3, source: HOSTILE },
      config: { generation: 1, refused: { generation: 2, problems: [HOSTILE] } },
      swim_raft: { ...status.swim_raft, consensus_mode: "raft", raft: { enabled: true, available: true, message: HOSTILE, data_lost: true } },
    },
    [`/members/${encodeURIComponent(HOSTILE)}/why`]: why(HOSTILE, "SUSPECTED", [`${HOSTILE}2`, HOSTILE]),
    "/work/stats": { [HOSTILE]: 1 },
    "/work": { items: [{ work_id: HOSTILE, work_type: HOSTILE, status: HOSTILE, claimed_by: HOSTILE }] },
  };
  await serving(documents, ({ url, tell }) =>
    visit(browser, url, async (page) => {
      await page.locator("#accused button").first().click();
      await page.locator("#member li").first().waitFor();
      tell("fallback", { protocol: "membership", active: true, reason: HOSTILE, at: new Date().toISOString() });
      await page.locator("#events li", { hasText: "falls back" }).waitFor();
      for (const part of ["#name", "#leader", "#epoch", "#member", "#accused", "#gates", "#work", "#events"]) {
        assert.ok((await page.locator(part).textContent())?.includes(HOSTILE), part);
      }
      assert.equal(await page.locator("body img, body script:not([type=module]), [onerror]").count(), 0);
    }),
  );
});

test("what the operator says is text, and a roll-out with a fault can be followed", async () => {
  const documents = operatorDocuments(HOSTILE);
  await serving(documents, ({ url }) =>
    visit(browser, url, async (page) => {
      await page.locator("#gates li.fail", { hasText: "no fallback" }).waitFor();
      assert.match((await page.locator("#progress").textContent()) ?? "", /stage 2, step 1 of 2.*19 h of 24 h; 2 incidents/);
      assert.doesNotMatch((await page.locator("#events").textContent()) ?? "", /has soaked| is (True|False|Unknown)/);
      assert.match((await page.locator("#ladder li", { hasText: "rolling out, step 1" }).textContent()) ?? "", /^2/);
      assert.ok((await page.locator("#cluster").textContent())?.includes(HOSTILE));
      assert.match((await page.locator("#work").textContent()) ?? "", /pending3.*running2/);
      assert.match((await page.locator("#pools").textContent()) ?? "", /Pool gpu3 of 4 pods, 2 busy, 1 idleDesired size is 4 pods/);
      assert.equal(await page.locator("#ring .accusations path").count(), 2);
      await page.locator("#accused button", { hasText: "demo-4 suspected, accused by demo-0, demo-2" }).click();
      assert.ok((await page.locator("#member").textContent())?.includes(`its agent: ${HOSTILE}`));
      assert.equal(await page.locator("body img, [onerror]").count(), 0);
      await assertAccessible(page);

      await page.setViewportSize(PHONE);
      await assertFits(page);
      await assertWholeRows(page);
      await page.getByRole("link", { name: "default/calm" }).press("Enter");
      await page.locator("#name", { hasText: "default/calm" }).waitFor();
      assert.equal(await page.locator("#gates li.pass").count(), 2);

      await page.getByRole("link", { name: "default/new" }).press("Enter");
      await page.locator("#name", { hasText: "default/new" }).waitFor();
      assert.equal(await page.locator("#gates li").count(), 0);
    }),
  );
});

test("the operator's page leads with a lost state, and with a cluster that has no volumes", async () => {
  const documents = operatorDocuments("");
  const calm = documents["/status/default/calm"];
  /** @param {object} condition */
  const having = (condition) => Object.assign(calm.status, { conditions: [condition] });
  having({ type: "DataDurable", status: "False", reason: "NoVolumes", message: "The cluster has no volumes." });
  await serving(documents, ({ url }) =>
    visit(browser, `${url}#default/calm`, async (page) => {
      await page.locator("#banner", { hasText: /^Serving a leader\. .*The cluster has no volumes\.$/ }).waitFor();
      having({ type: "DataLoss", status: "True", reason: "StateIsNew", message: "No disk had a copy." });
      await page.locator("#banner:has(.bad)", { hasText: /data is lost.*No disk had a copy/ }).waitFor();
    }),
  );
});

test("a standby operator names who is down, and counts the others", async () => {
  const documents = operatorDocuments("");
  const calm = Object.assign(documents["/status/default/calm"], { notice: "This operator is a standby. Run: kubectl port-forward operator-1 8080" });
  const unavailable = [{ name: "calm-0", state: "UNREACHABLE", reason: "its pod is terminating", since: "2026-01-02T03:04:05Z" }];
  Object.assign(calm.status.membership, { unavailable });
  await serving(documents, ({ url }) =>
    visit(browser, `${url}#default/calm`, async (page) => {
      await page.locator("#banner", { hasText: /the leader calm-0 is down.*calm-0 not answering since .*: its pod is terminating.*is a standby/ }).waitFor();
      assert.match((await page.locator("#summary").textContent()) ?? "", /^2 of 3 members alive, 1 not answering, no leader/);
      await tabTo(page, page.locator("#banner .command"));
      assert.equal(await page.evaluate(() => String(getSelection())), "kubectl port-forward operator-1 8080");
    }),
  );
});

test("the list's rows name no dead leader, and the shown cluster's row is not older than the rest", async () => {
  const documents = operatorDocuments("");
  const { status } = documents["/status/default/calm"];
  documents["/status"] = structuredClone(documents["/status"]);
  const unavailable = [{ name: "calm-0", state: "UNREACHABLE", answers: false, reason: "its pod is terminating", since: "2026-01-02T03:04:05Z" }];
  Object.assign(status.membership, { unavailable });
  Object.assign(documents["/status"].clusters[1]?.membership ?? {}, { unavailable: [{ ...unavailable[0], name: "demo-3" }] });
  await serving(documents, ({ url }) =>
    visit(browser, `${url}#default/calm`, async (page) => {
      await page.locator("#summary", { hasText: "2 of 3 members alive" }).waitFor();
      assert.deepEqual(await page.locator("#clusters td:nth-child(n + 4)").allTextContents(), ["2/3", "none", "3/5", "none", "0/0", "none"]);
    }),
  );
});

test("markup that got in all the same could do nothing", async () => {
  await serving({ "/status": agentStatus(names(3)) }, async ({ url }) => {
    const context = await browser.newContext();
    const page = await context.newPage();
    await page.goto(url);
    const ran = await page.evaluate(async () => {
      const refused = new Promise((resolve) => addEventListener("securitypolicyviolation", () => resolve("refused"), { once: true }));
      document.body.insertAdjacentHTML("beforeend", `<button id="planted" onclick="document.title = 'ran'">x</button>`);
      document.getElementById("planted")?.click();
      await refused;
      return document.title === "ran";
    });
    assert.equal(ran, false);
    await context.close();
  });
});

for (const [name, viewport, colorScheme] of /** @type {const} */ ([
  ["a desktop", DESKTOP, "light"],
  ["a phone in the dark", PHONE, "dark"],
])) {
  test(`fits ${name}, and keeps nobody out`, async () => {
    const states = { "demo-1": "FAILED", "demo-3": "SUSPECTED" };
    const documents = {
      "/status": agentStatus(names(5), states),
      "/members/demo-1/why": why("demo-1", "FAILED", ["demo-0", "demo-2"]),
      "/members/demo-3/why": why("demo-3", "SUSPECTED", ["demo-4"]),
    };
    await serving(documents, ({ url }) =>
      visit(
        browser,
        url,
        async (page) => {
          await page.locator(".accusations path").nth(2).waitFor({ state: "attached" });
          assert.equal(await page.locator("#gates li:not(.pass, .unknown)").count(), 0);
          await assertFits(page);
          await assertAccessible(page);
          // By keyboard alone: to the ring, and to the second member.
          await page.locator("#to-work").focus();
          await page.keyboard.press("Tab");
          await page.keyboard.press("ArrowRight");
          await page.keyboard.press("ArrowRight");
          await page.locator("#member h3", { hasText: "demo-1" }).waitFor();
          const chosen = page.getByRole("option", { selected: true });
          assert.equal(await chosen.getAttribute("aria-label"), "demo-1, failed, accused by demo-0, demo-2");
        },
        { viewport, colorScheme },
      ),
    );
  });
}

test("an event among a thousand members costs what it changes", async () => {
  await serving({ "/status": agentStatus(names(1000)) }, ({ url, tell, documents }) =>
    visit(browser, url, async (page) => {
      await page.locator("#ring [data-member]").nth(999).waitFor({ state: "attached" });
      await page.evaluate(() => {
        const ring = /** @type {Element} */ (document.getElementById("ring"));
        new MutationObserver((changes) => {
          ring.setAttribute("data-changes", String(Number(ring.getAttribute("data-changes") ?? 0) + changes.length));
        }).observe(ring, { subtree: true, childList: true, attributes: true, attributeFilter: ["d", "class", "transform", "aria-label"] });
      });
      const event = { node_id: "demo-500", state: "SUSPECTED", previous: "ALIVE", accusers: ["demo-1"], at: new Date().toISOString() };
      documents["/status"] = agentStatus(names(1000), { "demo-500": "SUSPECTED" });
      tell("member", event);
      await page.locator("#ring .SUSPECTED").waitFor({ state: "attached" });
      const changes = Number(await page.locator("#ring").getAttribute("data-changes"));
      assert.ok(changes > 0 && changes < 10, `${changes} changes`);
      await page.getByLabel("Find a member").fill("demo-777");
      await page.locator("#member h3", { hasText: "demo-777" }).waitFor();
    }),
  );
});

for (const viewport of [LAPTOP, PHONE]) {
  test(`a tap on a name brings the member's details into view, at ${viewport.width} pixels`, async () => {
    await serving(operatorDocuments("did not answer"), ({ url }) =>
      visit(
        browser,
        url,
        async (page) => {
          await page.locator("#ring text", { hasText: "demo-0" }).tap();
          await page.locator("#member h3", { hasText: "demo-0" }).waitFor();
          await assertInView(page, "#member");
        },
        { viewport, hasTouch: true },
      ),
    );
  });
}

test("the operator's page loads at a malformed address, and marks its data as old when the operator is gone", async () => {
  await serving(operatorDocuments("did not answer"), ({ url, close }) =>
    visit(browser, `${url}#100%`, async (page) => {
      await page.getByRole("link", { name: "default/demo" }).click();
      await page.locator("#name", { hasText: "default/demo" }).waitFor();
      close();
      await refresh(page);
      await page.locator("#silence", { hasText: /^No answer since \d[^(]*$/ }).waitFor();
      assert.match(await page.locator("header").innerText(), /Last known: 4 of 5/);
      assert.ok(await page.locator("#ring").isVisible());
    }),
  );
});

test("events and steps follow a member that returns while no event arrives, and a refusal is not asked for again", async () => {
  const documents = { "/status": agentStatus(names(3), { "demo-1": "FAILED" }), "/members/demo-1/why": why("demo-1", "FAILED", ["demo-0"]) };
  await serving(documents, ({ url, tell }) =>
    visit(browser, url, async (page) => {
      tell("member", { node_id: "demo-1", state: "FAILED", previous: "SUSPECTED", accusers: ["demo-0"], at: new Date().toISOString() });
      await page.locator("#events li", { hasText: "demo-1 failed" }).waitFor();
      await page.locator("#accused button").click();
      await page.locator("#member", { hasText: /It has failed\..*suspected by demo-0/ }).waitFor();
      await page.locator("#work", { hasText: "The queue is off" }).waitFor();
      /** @type {string[]} */
      const asked = [];
      page.on("request", (request) => asked.push(request.url()));

      documents["/status"] = agentStatus(names(3));
      await Promise.all([page.waitForResponse(/why$/), refresh(page)]);
      await page.locator("#events li:first-child", { hasText: "demo-1 alive" }).waitFor();
      documents["/members/demo-1/why"] = why("demo-1", "ALIVE", ["demo-2"]);
      await page.locator("#member li", { hasText: "by demo-2" }).waitFor();
      assert.deepEqual(asked.filter((each) => each.includes("raft/suspended")), []);
    }),
  );
});

test("a phone shows whole rows with long names and whole options, and nothing under the name of what is loading", async () => {
  const name = "resnet50-imagenet-learning-rate-and-weight-decay-2026-01";
  const at = "2026-01-02T03:04:05Z";
  const counts = { pending: 0, claimed: 0, running: 0, completed: 1, failed: 0, cancelled: 0, deleted: 0, total: 1 };
  const sweep = { ...counts, name, work_type: name, size: 1, submitted: 1, submission_complete: true, forgotten: {}, held: 1, bytes: 9, pinned_bytes: 9 };
  const item = { work_id: `${name}-1`, work_type: name, config: { name }, status: "completed", attempt: 2, attempts: 2, max_attempts: 2, created_at: at, changed_at: at };
  const documents = {
    "/status": { ...agentStatus(names(1)), swim_raft: { membership_mode: "swim", consensus_mode: "raft", raft: { enabled: true, available: true } } },
    "/work-sweeps": { sweeps: [sweep] },
    [`/work-sweeps/${name}`]: sweep,
    "/work/stats": counts,
    [`/work/stats?by=type&sweep=${name}&consistency=stale`]: { ...counts, types: {} },
    "/work": { items: [item], next: null },
    [`/work/${item.work_id}`]: item,
    [`/work/${item.work_id}/output`]: { enabled: true, attempt: 2, attempts: [1, 2], parts: [{ text: "the second attempt" }], unreachable: [] },
  };
  const use = async (/** @type {import("playwright-core").Page} */ page) => {
    await page.locator("#output", { hasText: "the second attempt" }).waitFor();
    await page.locator("#items tr").waitFor();
    await assertWholeRows(page);
    const collect = page.locator("#sweep-facts .command").first();
    await collect.click();
    assert.equal(await page.evaluate(() => String(getSelection())), `ringrift work results --sweep ${name} --collect >> ${name}.jsonl`);
    assert.equal(await collect.getByText("--collect", { exact: true }).evaluate((word) => word.getClientRects().length), 1);
    await assertFits(page);

    await page.route(/\/work/, () => {});
    await page.locator("#output-attempt").selectOption("1");
    assert.equal(await page.locator("#output").innerText(), "Loading ...");
    await page.evaluate(() => (location.hash = "#work?sweep=other&id=other-1"));
    await page.locator("#item-title", { hasText: "other-1" }).waitFor();
    assert.equal(await page.locator("#sweep-name").innerText(), "other");
    for (const part of ["#selected-work", "#item-list", "#item-body"]) {
      assert.equal((await page.locator(part).innerText()).trim(), "Loading ...");
    }
  };
  await serving(documents, ({ url }) => visit(browser, `${url}#work?sweep=${name}&id=${item.work_id}`, use, { viewport: PHONE }));
});
