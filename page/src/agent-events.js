// The list of events on an agent's page. Pure but for the time of a return that no event has told.

import { isFallback } from "./agent-service.js";
import { accusation, clauses, STATES, told } from "./model.js";

/** @typedef {import("./model.js").Happening} Happening */
/** @typedef {import("./model.js").State} State */

export class EventList {
  /** @type {Happening[]} newest first */
  events = [];
  /** @type {Map<string, {state: State, at: string}>} what the list ends with for each member; without a time, it has no event of it */
  #members;
  /** @type {import("./model.js").Leader} the one that the list ends with */
  #leader;

  /** @param {any} status what was so when the page was opened, and is therefore no news */
  constructor({ node_id: self, peers, leader }) {
    this.#members = new Map([{ node_id: self, state: "ALIVE" }, ...peers].map(({ node_id: id, state }) => [id, { state, at: "" }]));
    this.#leader = leader;
  }

  /** @param {string} id @param {State} state @param {string[]} accusers @param {string} at */
  member(id, state, accusers, at) {
    const last = this.#members.get(id);
    // A stream begins with what is so, and of that only trouble is worth telling.
    if (last?.state !== state || ((state === "SUSPECTED" || state === "FAILED") && last.at !== at)) {
      this.#members.set(id, { state, at });
      this.#tell(at, state, [`${id} ${STATES[state]}`, accusation({ state, accusers })].filter(Boolean).join(", "));
    }
  }

  /** No event tells of a member that returned while the stream was closed. @param {{node_id: string, state: State}[]} peers */
  catchUp(peers) {
    for (const { node_id: id, state } of peers) {
      const last = this.#members.get(id);
      if (last?.at && (state === "ALIVE" || state === "LEFT")) {
        // The browser's clock may be behind the agent's.
        this.member(id, state, [], new Date(Math.max(Date.now(), Date.parse(last.at))).toISOString());
      }
    }
  }

  /** @param {{leader: string | null, epoch: number, source: string | null, at: string}} event */
  leader({ leader: id, epoch, source, at }) {
    const before = this.#leader;
    if (id !== before.id || (id !== null && epoch !== before.epoch)) {
      const still = id === before.id && source !== before.source ? " still" : "";
      this.#tell(at, "LEADER", id === null ? "no leader" : `${id}${still} leads under epoch ${epoch}`);
    }
    this.#leader = { id, epoch, source };
  }

  /** @param {{at: string, protocol: string, active: boolean, reason: string}} event @param {any} status */
  fallback({ at, protocol, active, reason }, status) {
    if (active && isFallback(protocol, status)) {
      this.#tell(at, "NOTE", `${protocol} falls back: ${reason}`);
    }
  }

  /** @param {{at: string, generation: number | null, refused: {generation: number | null, problems: string[]} | null}} event */
  config({ at, generation, refused }) {
    const words = refused ? `${refused.generation ?? ""} was refused: ${clauses(refused.problems)}` : `${generation ?? ""} was applied`;
    this.#tell(at, "NOTE", `configuration ${words}`);
  }

  /** @param {string} at @param {Happening["mark"]} mark @param {string} text */
  #tell(at, mark, text) {
    this.events = told(this.events, { at, mark, text });
  }
}
