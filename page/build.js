// Makes dist/ui.html of src/: one file without anything from outside. With --check it only says whether that is what stands there.

import { createHash } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const MADE = new URL("dist/ui.html", import.meta.url);

/** @param {string} entry @returns {Promise<string>} */
async function bundled(entry) {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL(`src/${entry}`, import.meta.url))],
    bundle: true,
    minify: true,
    charset: "utf8",
    format: "esm",
    target: ["chrome120", "firefox121", "safari17"],
    write: false,
  });
  // What ends the element would end it inside a string, too.
  return (outputFiles[0]?.text ?? "").trim().replaceAll("</script", "<\\/script");
}

/** @param {string} text */
const digest = (text) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`;

const [template, style, script] = await Promise.all([
  readFile(new URL("src/page.html", import.meta.url), "utf8"),
  bundled("style.css"),
  bundled("main.js"),
]);
// Nothing runs but this very script, and it talks to nobody but whoever served it.
const policy = [
  "default-src 'none'",
  `script-src ${digest(script)}`,
  `style-src ${digest(style)}`,
  "connect-src 'self'",
  "img-src data:",
  "base-uri 'none'",
  "form-action 'none'",
].join("; ");
const page = template
  .replace("POLICY", () => policy)
  .replace("STYLE", () => style)
  .replace("SCRIPT", () => script);

if (!process.argv.includes("--check")) {
  await writeFile(MADE, page);
} else if ((await readFile(MADE, "utf8").catch(() => "")) !== page) {
  console.error("page/dist/ui.html is not what page/src makes: run hack/page build, and commit it too");
  process.exit(1);
}
