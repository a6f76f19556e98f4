// Questions to whoever served the page. Addresses are relative, so that it also works behind a proxy that puts a path in front.

import { parseJson } from "./json.js";

const PATIENCE_MS = 10_000;

/** It stays in memory, so it is gone when the page is closed. */
let token = "";

/** @param {string} value is sent with every later request */
export function useToken(value) {
  token = value;
}

/** @typedef {Error & {code?: string}} Refusal has the words and the code of whoever refused, and the HTTP status as its cause */

/** @param {string} path @returns {Promise<any>} the JSON there @throws {Refusal} */
export async function ask(path) {
  const headers = token ? { authorization: `Bearer ${token}` } : undefined;
  const response = await fetch(path, { cache: "no-store", headers, signal: AbortSignal.timeout(PATIENCE_MS) });
  if (response.ok) {
    return parseJson(await response.text());
  }
  const refusal = await response.json().catch(() => ({}));
  const message = typeof refusal.error === "string" ? refusal.error : `${path}: HTTP ${response.status}`;
  throw Object.assign(new Error(message, { cause: response.status }), { code: refusal.code });
}

/** @param {string} name */
export const encoded = (name) => encodeURIComponent(name);

/**
 * Does something again and again while somebody looks, and at once when somebody looks again. Never twice at the same time.
 * @param {() => Promise<number>} task answers after how many milliseconds to go on
 * @returns {() => void} does it now
 */
export function repeat(task) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let running = false;
  let again = false;
  const run = async () => {
    clearTimeout(timer);
    if (running) {
      again = true;
      return;
    }
    if (document.hidden) {
      return;
    }
    running = true;
    again = false;
    const pause = await task();
    running = false;
    timer = setTimeout(run, again ? 0 : pause);
  };
  document.addEventListener("visibilitychange", run);
  void run();
  return run;
}
