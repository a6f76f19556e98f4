import { element, list, set, shape, write } from "./dom.js";
import { accusation, STATES } from "./model.js";
import { HALF, places } from "./places.js";
import { leads } from "./view.js";

/** @typedef {import("./model.js").Cluster} Cluster */
/** @typedef {import("./model.js").Member} Member */
/** @typedef {import("./model.js").State} State */

/**
 * @typedef {object} Drawn
 * @property {SVGPathElement} mark
 * @property {SVGTextElement | null} name
 * @property {import("./places.js").Place} at
 */

/** Up to so many members have their names beside them. */
export const MOST_NAMES = 16;

/** More lines than these are no picture any more; the list beside the ring has the others. */
const MOST_LINES = 300;

const LONGEST_LABEL = 14;

/** How wide a letter of a name is, roughly. */
const LETTER = 6;

/** Each state has a shape of its own, for whom colours look alike. @type {Record<State, (r: number) => string>} */
const MARKS = {
  ALIVE: (r) => `M${-r} 0a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0z`,
  SUSPECTED: (r) => `M0 ${-1.3 * r}L${1.25 * r} ${0.9 * r}H${-1.25 * r}z`,
  FAILED: (r) => {
    const [a, b] = [1.1 * r, 0.42 * r];
    return `M${-a} ${b - a}L${b - a} ${-a}L0 ${-b}L${a - b} ${-a}L${a} ${b - a}L${b} 0L${a} ${a - b}L${a - b} ${a}L0 ${b}L${b - a} ${a}L${-a} ${a - b}L${-b} 0z`;
  },
  UNREACHABLE: (r) => `M0 ${-1.3 * r}L${1.3 * r} 0L0 ${1.3 * r}L${-1.3 * r} 0z`,
  LEFT: (r) => `M${-r} ${-0.25 * r}H${r}V${0.25 * r}H${-r}z`,
};

/** The end of a long name tells more than its beginning. @param {string} id */
const label = (id) => (id.length > LONGEST_LABEL ? `…${id.slice(1 - LONGEST_LABEL)}` : id);

/** A mark as it stands in the ring, for legends and lists. @param {State} state */
export function mark(state) {
  const svg = shape("svg", { viewBox: "-9 -9 18 18", class: "mark", "aria-hidden": "true" });
  svg.append(shape("path", { d: MARKS[state](6), class: state }));
  return svg;
}

/** The members of one cluster, who leads and who accuses whom. One of them can be chosen: by pointer, or by the arrow keys. */
export class Ring {
  #svg;
  #lines = shape("g", { class: "accusations" });
  #marks = shape("g");
  #halo = shape("circle", { class: "leader", cx: "0", cy: "0" });
  #chosen = shape("circle", { class: "chosen", cx: "0", cy: "0" });
  #choose;
  /** @type {Map<string, Drawn>} */
  #drawn = new Map();
  /** @type {Member[]} */
  #members = [];
  #order = "";
  #named = true;
  #size = 0;

  #accusations = list(
    this.#lines,
    ({ from, to }) => `${from} ${to}`,
    (/** @type {{from: string, to: string, d: string}} */ { d }) => shape("path", { d, "marker-end": "url(#arrow)" }),
  );
  /** @type {string | null} */
  #leader = null;
  #leads = "";

  /** @param {Element} svg @param {(id: string) => void} choose hears who was chosen */
  constructor(svg, choose) {
    this.#svg = svg;
    this.#choose = choose;
    svg.append(this.#chosen, this.#halo, this.#marks, this.#lines);
    svg.addEventListener("click", (event) => {
      const id = event.target instanceof Element && (event.target.getAttribute("data-member") ?? event.target.getAttribute("data-name"));
      if (id) {
        choose(id);
      }
    });
    svg.addEventListener("keydown", (event) => this.#key(/** @type {KeyboardEvent} */ (event)));
  }

  /** @param {Cluster} cluster @param {string | null} chosen */
  draw(cluster, chosen) {
    this.#members = cluster.members;
    const order = JSON.stringify([cluster.named, ...cluster.members.map((member) => member.id)]);
    if (order !== this.#order) {
      this.#order = order;
      this.#place(cluster);
    }
    this.#leader = cluster.leader.id;
    this.#leads = leads(cluster);
    for (const member of cluster.members) {
      const drawn = this.#drawn.get(member.id);
      if (drawn) {
        this.#show(drawn, member);
      }
    }
    this.#surround(this.#halo, cluster.leader.id, 1.75);
    this.#surround(this.#chosen, chosen, 2.3);
    this.#accuse(cluster.members);
    const active = chosen === null ? null : this.#drawn.get(chosen);
    if (active) {
      set(this.#svg, { "aria-activedescendant": active.mark.id });
    } else {
      this.#svg.removeAttribute("aria-activedescendant");
    }
    if (this.#named) {
      this.#drawn.forEach((drawn, id) => set(drawn.mark, { "aria-selected": String(id === chosen) }));
    }
  }

  /** @param {Cluster} cluster */
  #place({ members, named }) {
    const { places: found, size } = places(members.length);
    const names = named && members.length <= MOST_NAMES;
    this.#size = size;
    this.#named = named;
    this.#drawn.clear();
    this.#marks.replaceChildren();
    const longest = Math.max(0, ...members.map((member) => label(member.id).length));
    const width = names ? HALF + longest * LETTER + 2 : HALF;
    const height = names ? HALF + 3 * LETTER : HALF;
    set(this.#svg, { viewBox: `${-width} ${-height} ${2 * width} ${2 * height}` });
    // Without names there is nobody to choose: a picture, and the legend says the same.
    set(this.#svg, named ? { role: "listbox", tabindex: "0" } : { role: "img", tabindex: "-1" });
    set(this.#svg, { "aria-label": named ? "Members; the arrow keys go from one to the next" : "Members by state" });
    set(this.#lines, { "stroke-width": Math.min(1, size * 0.2).toFixed(2) });
    members.forEach((member, i) => {
      const at = found[i] ?? { x: 0, y: 0 };
      const made = shape("path", {
        id: `member-${i}`,
        transform: `translate(${at.x.toFixed(2)} ${at.y.toFixed(2)})`,
      });
      if (named) {
        set(made, { role: "option", "data-member": member.id });
      }
      this.#marks.append(made);
      this.#drawn.set(member.id, { mark: made, name: names ? this.#name(member.id, at) : null, at });
    });
  }

  /** @param {string} id @param {{x: number, y: number}} at */
  #name(id, at) {
    const side = Math.abs(at.x) < 8 ? "middle" : at.x > 0 ? "start" : "end";
    const x = side === "middle" ? at.x : at.x + Math.sign(at.x) * 20;
    const y = side === "middle" ? at.y + Math.sign(at.y) * 20 + 3 : at.y + 3.5;
    const made = shape("text", { x: x.toFixed(1), y: y.toFixed(1), "text-anchor": side, "aria-hidden": "true", "data-name": id });
    // The word "voter" goes on the side of the name that is away from the mark.
    made.append(label(id), shape("tspan", { x: x.toFixed(1), dy: side === "middle" && at.y < 0 ? "-10" : "9", "data-name": id }));
    this.#marks.append(made);
    return made;
  }

  /** @param {Drawn} drawn @param {Member} member */
  #show({ mark: drawn, name }, member) {
    const isLeader = member.id === this.#leader;
    set(drawn, { d: MARKS[member.state](this.#size), class: member.state });
    drawn.toggleAttribute("data-voter", Boolean(member.voter));
    if (this.#named) {
      const words = [member.id, STATES[member.state], isLeader ? this.#leads : "", member.voter ? "votes" : "", accusation(member)];
      set(drawn, { "aria-label": words.filter(Boolean).join(", ") });
    }
    if (name) {
      set(name, { class: isLeader ? "leads" : "" });
      write(name.lastElementChild ?? name, member.voter ? "voter" : "");
    }
  }

  /** @param {SVGCircleElement} circle @param {string | null} id @param {number} wide */
  #surround(circle, id, wide) {
    const around = id === null ? undefined : this.#drawn.get(id);
    set(circle, {
      r: around ? (this.#size * wide).toFixed(2) : "0",
      transform: around ? `translate(${around.at.x.toFixed(2)} ${around.at.y.toFixed(2)})` : "",
    });
  }

  /** @param {readonly Member[]} members */
  #accuse(members) {
    /** @type {{from: string, to: string, d: string}[]} */
    const lines = [];
    for (const member of members) {
      const to = this.#drawn.get(member.id);
      if (!accusation(member) || !to) {
        continue;
      }
      for (const accuser of member.accusers) {
        const from = this.#drawn.get(accuser);
        if (from && from !== to && lines.length < MOST_LINES) {
          lines.push({ from: accuser, to: member.id, d: this.#arrow(from.at, to.at) });
        }
      }
    }
    this.#accusations(lines);
  }

  /** Bent towards the middle, so that no line hides behind the members between the two. */
  #arrow(/** @type {{x: number, y: number}} */ from, /** @type {{x: number, y: number}} */ to) {
    const [bentX, bentY] = [(from.x + to.x) * 0.3, (from.y + to.y) * 0.3];
    /** @param {{x: number, y: number}} end @param {number} gap to the middle of the mark there */
    const near = (end, gap) => {
      const part = gap / (Math.hypot(end.x - bentX, end.y - bentY) || 1);
      return `${(end.x + (bentX - end.x) * part).toFixed(1)} ${(end.y + (bentY - end.y) * part).toFixed(1)}`;
    };
    return `M${near(from, this.#size)}Q${bentX.toFixed(1)} ${bentY.toFixed(1)} ${near(to, this.#size * 1.7)}`;
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    const last = this.#members.length - 1;
    const active = this.#svg.getAttribute("aria-activedescendant");
    const at = this.#members.findIndex((member) => this.#drawn.get(member.id)?.mark.id === active);
    /** @type {Record<string, number>} */
    const steps = {
      ArrowRight: at === last ? 0 : at + 1,
      ArrowDown: at === last ? 0 : at + 1,
      ArrowLeft: at <= 0 ? last : at - 1,
      ArrowUp: at <= 0 ? last : at - 1,
      Home: 0,
      End: last,
    };
    const next = this.#members[steps[event.key] ?? -1];
    if (next) {
      event.preventDefault();
      this.#choose(next.id);
    }
  }
}

/** What the marks mean, with how many there are of each. @param {{counts: Record<State, number>, voters: number}} members */
export function legend({ counts, voters }) {
  const states = /** @type {State[]} */ (Object.keys(STATES)).filter((state) => counts[state] > 0 || !["LEFT", "UNREACHABLE"].includes(state));
  const outline = mark("ALIVE");
  outline.classList.add("voter");
  return [
    ...states.map((state) => element("li", {}, mark(state), ` ${counts[state]} ${STATES[state]}`)),
    ...(voters > 0 ? [element("li", {}, outline, ` ${voters} ${voters === 1 ? "voter" : "voters"}`)] : []),
  ];
}
