// Elements. What comes from a cluster gets in as text and as nothing else.

import { arrange, patch, patchChildren } from "./patch.js";

const SVG = "http://www.w3.org/2000/svg";

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} name
 * @param {Record<string, string>} attributes
 * @param {(Node | string)[]} children strings become text, whatever they contain
 * @returns {HTMLElementTagNameMap[K]}
 */
export function element(name, attributes = {}, ...children) {
  const made = document.createElement(name);
  set(made, attributes);
  made.append(...children);
  return made;
}

/**
 * @template {keyof SVGElementTagNameMap} K
 * @param {K} name
 * @param {Record<string, string>} attributes
 * @returns {SVGElementTagNameMap[K]}
 */
export function shape(name, attributes = {}) {
  const made = document.createElementNS(SVG, name);
  set(made, attributes);
  return made;
}

/** Touches what differs alone. @param {Element} target @param {Record<string, string>} attributes */
export function set(target, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (target.getAttribute(name) !== value) {
      target.setAttribute(name, value);
    }
  }
}

/** @param {Element} target @param {string} text */
export function write(target, text) {
  if (target.textContent !== text) {
    patchChildren(target, text ? [text] : []);
  }
}

/** @param {string} id */
export function find(id) {
  const found = document.getElementById(id);
  if (!found) {
    throw new Error(`the page has no element ${id}`);
  }
  return found;
}

/** Scrolls as little as needed. Of a panel that is taller than the screen, it shows the top. @param {Element} panel */
export function bringIntoView(panel) {
  panel.scrollIntoView({ block: "nearest" });
  panel.firstElementChild?.scrollIntoView({ block: "nearest" });
}

/**
 * A row of a table. A narrow screen has no room for columns, so there each cell shows the name of its own.
 * @param {readonly string[]} columns
 * @param {HTMLElement[]} cells
 * @param {Record<string, string>} attributes
 */
export function tableRow(columns, cells, attributes = {}) {
  cells.forEach((cell, i) => set(cell, { "data-column": columns[i] ?? "" }));
  return element("tr", attributes, ...cells);
}

/** @param {string} id of a table's head, whose columns do not change */
export const columnsOf = (id) => [...find(id).querySelectorAll("th")].map((cell) => cell.textContent);

/**
 * Keeps a part of the page up to date. Its nodes are reused, so listeners belong on the target.
 * @template T
 * @param {HTMLElement} target
 * @param {(value: T) => (Node | string)[]} draw
 * @returns {(value: T) => void}
 */
export function part(target, draw) {
  let shown = "";
  return (value) => {
    const next = JSON.stringify(value);
    if (next !== shown) {
      shown = next;
      patchChildren(target, draw(value));
    }
  };
}

/**
 * Keeps a list up to date. An item keeps its nodes, and their first listeners, for as long as it is listed.
 * @template T
 * @param {Element} target
 * @param {(item: T) => string} nameOf tells items apart
 * @param {(item: T) => Element} draw
 * @returns {(items: readonly T[]) => void}
 */
export function list(target, nameOf, draw) {
  /** @type {Map<string, {shown: string, node: Element}>} */
  let drawn = new Map();
  return (items) => {
    const next = new Map();
    for (const item of items) {
      const name = nameOf(item);
      const shown = JSON.stringify(item);
      const before = drawn.get(name);
      if (before && before.shown !== shown) {
        patch(before.node, draw(item));
      }
      next.set(name, { shown, node: before?.node ?? draw(item) });
    }
    drawn = next;
    arrange(target, [...next.values()].map(({ node }) => node));
  };
}
