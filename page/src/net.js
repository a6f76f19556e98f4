// Questions to whoever served the page. Addresses are relative, so that it also works behind a proxy that puts a path in front.

import { parseJson } from "./json.js";
import { pointerReleased } from "./pointer.js";

const PATIENCE_MS = 10_000;

/** A frozen server accepts connections, so its silence is reported before a request gives up. */
const SILENCE_MS = 4_000;

/** The message of a request that the server did not answer. */
export const NO_ANSWER = "No answer.";

let answers = 0;

/** @type {(trouble: string) => void} */
let silent = () => {};

/** @param {(trouble: string) => void} listener is called when a request has waited for a while, and no other was answered meanwhile */
export function onSilence(listener) {
  silent = listener;
}

/** It stays in memory, so it is gone when the page is closed. */
let token = "";

/** @param {string} value is sent with every later request */
export function useToken(value) {
  token = value;
}

/** @typedef {Error & {code?: string}} Refusal has the words and the code of whoever refused, and the HTTP status as its cause */

/** @param {string} path @returns {Promise<any>} the JSON there @throws {Refusal} */
export async function ask(path) {
  const before = answers;
  const watch = setTimeout(() => answers === before && silent(NO_ANSWER), SILENCE_MS);
  const answer = await get(path).catch(() => null);
  clearTimeout(watch);
  answers += answer ? 1 : 0;
  await pointerReleased();
  if (answer?.ok) {
    return parseJson(answer.text);
  }
  throw answer ? refusalOf(path, answer) : new Error(NO_ANSWER);
}

/** @param {string} path */
async function get(path) {
  const headers = token ? { authorization: `Bearer ${token}` } : undefined;
  const response = await fetch(path, { cache: "no-store", headers, signal: AbortSignal.timeout(PATIENCE_MS) });
  return { ok: response.ok, status: response.status, text: await response.text() };
}

/** @param {string} path @param {{status: number, text: string}} answer @returns {Refusal} */
function refusalOf(path, { status, text }) {
  try {
    const { error, code } = JSON.parse(text);
    if (typeof error === "string") {
      return Object.assign(new Error(error, { cause: status }), { code });
    }
  } catch {
    // A proxy answers with text of its own.
  }
  return status >= 502 ? new Error(NO_ANSWER) : new Error(`${path}: HTTP ${status}`, { cause: status });
}

/** Whether the request needs a token, or another one. @param {Error | undefined} problem */
export const needsToken = (problem) => problem?.cause === 401 || problem?.cause === 403;

/** @param {string} name */
export const encoded = (name) => encodeURIComponent(name);

/** A malformed escape, as in "100%", stays as it is. @param {string} text */
export function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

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
