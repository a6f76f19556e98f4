import { AgentSource } from "./agent.js";
import { banner, headlines } from "./banner.js";
import { heard } from "./connection.js";
import { bringIntoView, element, find, list, part, write } from "./dom.js";
import { watchFocus } from "./focus.js";
import { accusation, STATES } from "./model.js";
import { ask, encoded, onSilence } from "./net.js";
import { address, watchOperator } from "./operator.js";
import { condition, gate, happening, poolList, queue, row, rung, workPlace } from "./panels.js";
import { watchPointer } from "./pointer.js";
import { legend, mark, MOST_NAMES, Ring } from "./ring.js";
import { inWords, withoutSteps } from "./steps.js";
import { clock, prose, withLocalTimes } from "./text.js";
import { leads, summary } from "./view.js";
import { WorkView } from "./work/view.js";

/** @typedef {import("./model.js").Cluster} Cluster */
/** @typedef {import("./model.js").Member} Member */

const AGAIN_MS = 2_000;

/** The steps of a chosen member arrive within this time. */
const REVEAL_MS = 1_000;

/** As many of those in trouble as are listed; the ring shows all. */
const MOST_LISTED = 50;

/** @type {Cluster | null} */
let shown = null;
/** @type {string | null} */
let chosen = null;
let chosenAt = 0;

const ring = new Ring(find("ring"), choose);
const parts = {
  banner: part(find("banner"), banner),
  legend: part(find("legend"), legend),
  accused: list(find("accused"), (/** @type {Member} */ member) => member.id, accused),
  ladder: list(find("ladder"), ({ stage }) => String(stage), rung),
  gates: list(find("gates"), ({ name }) => name, gate),
  work: part(find("work"), queue),
  workPlace: part(find("work-place"), workPlace),
  conditions: list(find("conditions"), ({ type }) => type, condition),
  pools: part(find("pools"), poolList),
  events: list(find("events"), ({ at, text }) => `${at} ${text}`, happening),
  clusters: list(find("clusters"), address, row),
  progress: part(find("progress"), prose),
  otherEvents: part(find("other-events"), prose),
  member: part(find("member"), about),
};

/** @param {Cluster | null} cluster */
function show(cluster) {
  shown = cluster;
  find("cluster").hidden = cluster === null;
  find("banner").hidden = cluster === null;
  if (cluster === null) {
    document.title = "RingRift";
    write(find("name"), "");
    return;
  }
  document.title = `${cluster.name} · RingRift`;
  write(find("name"), cluster.name);
  write(find("summary"), summary(cluster));
  parts.banner(headlines(cluster));
  write(find("leader"), cluster.leader.id ?? "nobody");
  write(find("epoch"), `${leads(cluster)}, epoch ${cluster.leader.epoch}${cluster.leader.source ? `, elected by ${cluster.leader.source}` : ""}`);
  parts.progress(cluster.progress);
  write(find("asked"), cluster.asked);
  find("finder").hidden = !cluster.named || cluster.members.length <= MOST_NAMES;
  ring.draw(cluster, chosen);
  parts.legend({ counts: cluster.counts, voters: cluster.voters?.length ?? 0 });
  const troubled = cluster.members.filter((member) => accusation(member) !== "");
  parts.accused(troubled.slice(0, MOST_LISTED));
  write(find("more"), troubled.length > MOST_LISTED ? `and ${troubled.length - MOST_LISTED} more` : "");
  parts.ladder(cluster.ladder);
  parts.gates(cluster.gates);
  parts.work({ work: cluster.work, pieces: cluster.pieces, workNote: cluster.workNote, waits: cluster.waits ?? [] });
  parts.pools(cluster.pools ?? []);
  parts.events(cluster.events);
  write(find("events-title"), cluster.otherEvents ? "Stage changes" : "Events");
  parts.otherEvents(cluster.otherEvents ?? "");
  find("quiet").hidden = cluster.events.length > 0 || Boolean(cluster.otherEvents);
  parts.workPlace(cluster.workPlace ?? null);
  parts.conditions(cluster.conditions ?? []);
  find("attention").hidden = !cluster.conditions?.length;
  const member = cluster.named && cluster.members.find((each) => each.id === chosen);
  if (member && cluster.explains) {
    explain(member);
  }
  parts.member(member ? [{ member, steps, remark }] : []);
}

/** @type {{at: string, text: string}[]} how the chosen member came to be what it is */
let steps = [];
/** What stands in place of steps. */
let remark = "";
/** What the steps are about. */
let explained = "";
let explainAgainAt = 0;

/** Steps change without the member's state too, as when the agent restarts, so they are asked for again and again. @param {Member} member */
function explain({ id, state, accusers }) {
  const subject = JSON.stringify([id, state, accusers]);
  if (subject !== explained) {
    explained = subject;
    steps = [];
    remark = "";
  } else if (performance.now() < explainAgainAt) {
    return;
  }
  explainAgainAt = Infinity;
  void ask(`members/${encoded(id)}/why`)
    .catch(() => null) // The member or the agent has just gone, and the next status says so.
    .then((why) => {
      if (explained === subject) {
        explainAgainAt = performance.now() + AGAIN_MS / 2;
        if (why?.state === state) {
          const isMember = (/** @type {string} */ name) => shown?.members.some((each) => each.id === name) ?? false;
          steps = why.steps.map((/** @type {import("./steps.js").Step} */ step) => ({ at: step.at, text: inWords(step, isMember) }));
          remark = steps.length === 0 ? withoutSteps(why.source) : "";
          show(shown);
          reveal();
        }
      }
    });
}

/** @param {string} id */
function choose(id) {
  chosen = id;
  chosenAt = performance.now();
  show(shown);
  reveal();
}

/** Only a choice scrolls the page; later changes of the member do not. */
function reveal() {
  if (performance.now() - chosenAt < REVEAL_MS) {
    bringIntoView(find("member"));
  }
}

/** @param {Member} member */
function accused(member) {
  const button = element("button", { type: "button" }, mark(member.state), ` ${member.id} ${STATES[member.state]}, ${accusation(member)}`);
  button.addEventListener("click", () => choose(member.id));
  return element("li", {}, button);
}

/** @param {Member} member */
const sentences = (member) => [
  `It ${member.state === "LEFT" || member.state === "FAILED" ? "has" : "is"} ${STATES[member.state]}.`,
  member.since && `This was noticed at ${clock(member.since)}.`,
  member.cause && `Cause: ${member.cause.replace(/\.$/, "")}.`,
  accusation(member) && `It is ${accusation(member)}.`,
  member.voter && "It is a voter.",
  member.stage >= 0 && `It ${member.state === "ALIVE" ? "runs" : "last ran"} stage ${member.stage}.`,
  member.note,
];

/** @param {{member: Member, steps: typeof steps, remark: string}[]} one */
function about(one) {
  return one.flatMap(({ member, steps: led, remark: said }) => [
    element("h3", {}, mark(member.state), ` ${member.id}`),
    element("p", {}, withLocalTimes([...sentences(member), said].filter(Boolean).join(" "))),
    element("ol", {}, ...led.map(({ at, text }) => element("li", {}, `${clock(at)} ${text}`))),
  ]);
}

find("find").addEventListener("input", (event) => {
  const words = /** @type {HTMLInputElement} */ (event.target).value.trim().toLowerCase();
  const found = words && shown?.members.find((member) => member.id.toLowerCase().includes(words));
  if (found) {
    choose(found.id);
  }
});

/** One page for both: what answers says whose it is. */
async function start() {
  try {
    const first = await ask("status");
    if ("clusters" in first) {
      find("fleet").hidden = false;
      watchOperator(
        (clusters, total, name) => {
          parts.clusters(clusters.map((cluster) => ({ ...cluster, chosen: address(cluster) === name })));
          write(find("total"), total > clusters.length ? `the first ${clusters.length} of ${total}` : `${total}`);
        },
        (cluster) => {
          show(typeof cluster === "string" ? null : cluster);
          if (typeof cluster === "string") {
            write(find("summary"), cluster);
          }
        },
        heard,
      );
    } else {
      const work = new WorkView();
      const changed = (/** @type {Cluster} */ cluster) => {
        show(cluster);
        work.take(cluster.service);
      };
      new AgentSource(first, changed, heard);
    }
  } catch (problem) {
    heard(String(/** @type {Error} */ (problem).message));
    setTimeout(start, AGAIN_MS);
  }
}

watchPointer();
watchFocus();
onSilence(heard);
void start();
