// Elements that several panels of the view of work use.

import { element, shape } from "../dom.js";
import { command, prose } from "../text.js";

/** @typedef {{name: string, text: string, href?: string, draw?: "prose" | "command"}} Fact without `draw`, the text is shown as it is */

const BAR = ["completed", "failed", "cancelled", "deleted", "running", "claimed"];

/** @param {import("./model.js").Counts} counts */
export function bar(counts) {
  const drawn = shape("svg", { class: "bar", viewBox: `0 0 ${counts.total || 1} 1`, preserveAspectRatio: "none", "aria-hidden": "true" });
  let x = 0;
  for (const status of BAR) {
    const width = counts[status] ?? 0;
    drawn.append(shape("rect", { class: status, x: String(x), width: String(width), height: "1" }));
    x += width;
  }
  return drawn;
}

/** Leaves out those without a text. @param {Fact[]} all */
export function facts(all) {
  const rows = all
    .filter(({ text }) => text)
    .flatMap(({ name, text, href, draw }) => [
      element("dt", { "data-key": name }, name),
      element("dd", { "data-key": name }, ...(draw === "prose" ? prose(text) : [draw ? command(text) : href ? element("a", { href }, text) : text])),
    ]);
  return rows.length === 0 ? [] : [element("dl", {}, ...rows)];
}
