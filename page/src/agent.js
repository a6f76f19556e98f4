// The page of one agent: its view of its cluster, from GET /status and, as things happen, GET /events.

import { gatesOf, hasQueue, isFallback, livingLeader, NO_RAFT, serviceOf, votersOf } from "./agent-service.js";
import { accusation, accusersOf, clauses, inOrder, ladderOf, stageOf, STATES, told } from "./model.js";
import { ask, encoded, NO_ANSWER, repeat } from "./net.js";
import { pointerReleased } from "./pointer.js";
import { explain, offNote, queueRuns } from "./work/refusals.js";

/** @typedef {import("./model.js").Cluster} Cluster */
/** @typedef {import("./model.js").Happening} Happening */
/** @typedef {import("./model.js").Leader} Leader */
/** @typedef {import("./model.js").Member} Member */
/**
 * @typedef {Member & {heard: number, told: string}} Known heard: when an event last spoke of it, on the clock of the page; told: the time of the
 *     event that the list of events has of it
 */

const OFTEN_MS = 2_000;

/** A status names every member: with many of them it is asked for more rarely, and events tell what happens meanwhile. */
const MS_A_MEMBER = 10;

/** So many of those that were accused before the page was opened are asked after at a time. */
const MOST_ASKED_AFTER = 16;

const MOST_PIECES = 10;

/** Follows the agent that served the page. */
export class AgentSource {
  /** @type {Cluster} */
  #cluster = {
    name: "",
    leader: { id: null, epoch: 0, source: null },
    members: [],
    named: true,
    explains: true,
    ladder: [],
    progress: "",
    gates: [],
    asked: "",
    work: null,
    pieces: [],
    workNote: "",
    events: [],
  };
  /** @type {Map<string, Known>} */
  #members = new Map();
  /** @type {string[]} */
  #order = [];
  /** @type {any} the latest one */
  #status = null;
  #self = "";
  /** @type {Record<string, string>} by protocol */
  #modes = {};
  /** @type {Leader} the one that the agent names */
  #leader = this.#cluster.leader;
  /** @type {Leader | null} the one that the list of events ends with; a status may bring a change before its event does */
  #toldLeader = null;
  #leaderHeard = 0;
  /** @type {EventSource | null} */
  #stream = null;
  #willPublish = false;
  #isAskingWork = false;
  #changed;
  #heard;

  /**
   * @param {(cluster: Cluster) => void} changed
   * @param {(trouble: string | null) => void} heard whether the agent answers; null: it does
   */
  constructor(changed, heard) {
    this.#changed = changed;
    this.#heard = heard;
    // An agent has few places for streams: who does not look needs none.
    document.addEventListener("visibilitychange", () => {
      if (document.hidden) {
        this.#stream?.close();
        this.#stream = null;
      }
    });
    repeat(() => this.#look());
  }

  async #look() {
    const asked = performance.now();
    try {
      const status = await ask("status");
      this.#takeStatus(status, asked);
      this.#heard(null);
      this.#publish();
      void this.#askWork();
      await this.#askWhy();
    } catch (problem) {
      this.#heard(String(/** @type {Error} */ (problem).message));
    }
    this.#publish();
    this.#listen();
    return Math.max(OFTEN_MS, this.#members.size * MS_A_MEMBER);
  }

  #publish() {
    if (this.#status === null) {
      return;
    }
    if (this.#order.length !== this.#members.size || !this.#order.every((id) => this.#members.has(id))) {
      this.#order = [...this.#members.keys()].sort(inOrder);
    }
    this.#cluster.members = this.#order.flatMap((id) => this.#members.get(id) ?? []);
    this.#cluster.ladder = ladderOf(this.#cluster.members);
    this.#cluster.leader = livingLeader(this.#leader, this.#cluster.members);
    this.#cluster.gates = gatesOf(this.#status, this.#cluster);
    Object.assign(this.#cluster, serviceOf(this.#status, this.#cluster));
    this.#changed(this.#cluster);
  }

  /** A stream begins with every member: one picture of all of them, not one of each. */
  #publishSoon() {
    if (!this.#willPublish) {
      this.#willPublish = true;
      requestAnimationFrame(async () => {
        await pointerReleased();
        this.#willPublish = false;
        this.#publish();
      });
    }
  }

  /** What an event said since the question was asked is newer than the answer. @param {any} status @param {number} asked */
  #takeStatus(status, asked) {
    this.#status = status;
    this.#self = status.node_id;
    this.#modes = { membership: status.swim_raft.membership_mode, consensus: status.swim_raft.consensus_mode };
    this.#cluster.name = status.cluster;
    this.#cluster.asked = `as seen by ${this.#self}; the operator checks every agent`;
    if (this.#leaderHeard < asked) {
      this.#leader = status.leader;
    }
    this.#toldLeader ??= status.leader;
    const own = { node_id: this.#self, state: "ALIVE", membership_mode: this.#modes.membership, consensus_mode: this.#modes.consensus };
    const there = new Set();
    const voters = votersOf(status);
    for (const peer of [own, ...status.peers]) {
      there.add(peer.node_id);
      const known = this.#members.get(peer.node_id);
      const isNewer = known !== undefined && known.heard >= asked;
      const same = known !== undefined && (isNewer || known.state === peer.state);
      this.#members.set(peer.node_id, {
        id: peer.node_id,
        state: isNewer ? known.state : peer.state,
        since: same ? known.since : "",
        stage: stageOf(peer.membership_mode, peer.consensus_mode),
        accusers: same ? known.accusers : [],
        cause: same ? known.cause : "",
        voter: voters.includes(peer.node_id),
        heard: known?.heard ?? 0,
        told: known?.told ?? "",
      });
    }
    this.#members.forEach((member, id) => {
      if (!there.has(id) && member.heard < asked) {
        this.#members.delete(id);
      }
    });
    this.#tellReturns();
  }

  /** No event tells of a member that returned while the stream was closed. */
  #tellReturns() {
    const latest = new Map(this.#cluster.events.toReversed().map((event) => [event.member, event]));
    for (const { id, state } of this.#members.values()) {
      const last = latest.get(id);
      if (last && last.mark !== state && (state === "ALIVE" || state === "LEFT")) {
        // The browser's clock may be behind the agent's.
        this.#tell(new Date(Math.max(Date.now(), Date.parse(last.at))).toISOString(), state, `${id} ${STATES[state]}`, id);
      }
    }
  }

  /** Events name the accusers when a state changes; who confirms a suspicion later, and who was accused before, is told on request. */
  async #askWhy() {
    const accused = [...this.#members.values()].filter(
      (member) => member.state === "SUSPECTED" || (member.state === "FAILED" && !member.cause),
    );
    await Promise.all(
      accused.slice(0, MOST_ASKED_AFTER).map(async ({ id }) => {
        // One that has gone meanwhile is told of by the next look.
        const why = await ask(`members/${encoded(id)}/why`).catch(() => null);
        const now = this.#members.get(id);
        if (now && now.state === why?.state) {
          const accusers = why.source === "http" ? [this.#self] : accusersOf(why.steps);
          this.#members.set(id, { ...now, since: why.since ?? "", accusers, cause: causeOf(why, this.#self) });
        }
      }),
    );
  }

  /** Work may wait for a leader, and must not delay the next status. */
  async #askWork() {
    if (!this.#isAskingWork) {
      this.#isAskingWork = true;
      await this.#readWork();
      this.#isAskingWork = false;
      this.#publish();
    }
  }

  async #readWork() {
    const { available, message = NO_RAFT } = this.#status.swim_raft.raft;
    if (!hasQueue(this.#status) || !available) {
      this.#cluster.workNote = hasQueue(this.#status) ? message : await offNote();
      this.#cluster.work = null;
      return;
    }
    queueRuns();
    try {
      const [counts, running, claimed] = await Promise.all([
        ask("work/stats?consistency=stale"),
        ask(`work?consistency=stale&status=running&limit=${MOST_PIECES}`),
        ask(`work?consistency=stale&status=claimed&limit=${MOST_PIECES}`),
      ]);
      this.#cluster.work = counts;
      this.#cluster.workNote = "";
      this.#cluster.pieces = [...running.items, ...claimed.items].slice(0, MOST_PIECES).map((item) => ({
        id: item.work_id,
        type: item.work_type,
        status: item.status,
        node: item.claimed_by,
      }));
    } catch (problem) {
      if (/** @type {Error} */ (problem).message !== NO_ANSWER) {
        this.#cluster.workNote = await explain(/** @type {Error} */ (problem));
        this.#cluster.work = null;
      }
    }
  }

  #listen() {
    // It connects again by itself, unless the agent had no place for it.
    if ((this.#stream && this.#stream.readyState !== EventSource.CLOSED) || document.hidden) {
      return;
    }
    this.#stream = new EventSource("events");
    this.#on("member", (event) => this.#takeMember(event));
    this.#on("leader", (event) => this.#takeLeader(event));
    this.#on("fallback", ({ at, protocol, active, reason }) => {
      if (active && isFallback(protocol, this.#modes[protocol])) {
        this.#tell(at, "NOTE", `${protocol} falls back: ${reason}`);
      }
    });
    this.#on("config", ({ at, generation, refused }) => {
      const words = refused
        ? `configuration ${refused.generation ?? ""} was refused: ${clauses(refused.problems)}`
        : `configuration ${generation ?? ""} was applied`;
      this.#tell(at, "NOTE", words);
    });
  }

  /** @param {string} name @param {(event: any) => void} take */
  #on(name, take) {
    this.#stream?.addEventListener(name, (event) => {
      take(JSON.parse(event.data));
      this.#publishSoon();
    });
  }

  /** @param {{node_id: string, state: Member["state"], previous: string | null, accusers: string[], at: string}} event */
  #takeMember({ node_id: id, state, previous, accusers: said, at }) {
    const before = this.#members.get(id);
    const same = before?.state === state ? before : null;
    // A stream begins with what is so, and leaves out who said it.
    const accusers = previous === null && same ? same.accusers : said;
    const isTrouble = state === "SUSPECTED" || state === "FAILED";
    const isNews = !same || (isTrouble && same.told !== at);
    if (isNews) {
      this.#tell(at, state, [`${id} ${STATES[state]}`, accusation({ state, accusers })].filter(Boolean).join(", "), id);
    }
    this.#members.set(id, {
      id,
      state,
      since: at,
      stage: before?.stage ?? -1,
      accusers,
      cause: same?.cause ?? "",
      voter: before?.voter ?? false,
      heard: performance.now(),
      told: isNews ? at : (before?.told ?? ""),
    });
  }

  /** @param {{leader: string | null, epoch: number, source: string | null, at: string}} event */
  #takeLeader({ leader: id, epoch, source, at }) {
    const before = this.#toldLeader ?? this.#leader;
    if (id !== before.id || (id !== null && epoch !== before.epoch)) {
      const still = id === before.id && source !== before.source ? " still" : "";
      this.#tell(at, "LEADER", id === null ? "no leader" : `${id}${still} leads under epoch ${epoch}`);
    }
    this.#leader = { id, epoch, source };
    this.#toldLeader = this.#leader;
    this.#leaderHeard = performance.now();
  }

  /** @param {string} at @param {Happening["mark"]} mark @param {string} text @param {string} [member] whose state it tells */
  #tell(at, mark, text, member) {
    this.#cluster.events = told(this.#cluster.events, { at, mark, text, member });
  }
}

/** @param {{source: string, steps: {step: string, by: string, detail: string}[]}} why @param {string} self the agent that says so */
function causeOf({ source, steps }, self) {
  if (source === "http") {
    return `it does not answer the HTTP polls of ${self}`;
  }
  const accusers = accusersOf(steps);
  return accusers.length > 0 ? `it does not answer the probes of ${accusers.join(", ")}` : "other members report that it does not answer";
}
