// Why work cannot be read, in the terms of the resource that the user edits.

import { ask, needsToken } from "../net.js";

/** An agent that knows no suspended queue learns of none until the queue has run again. */
let knowsNone = false;

export function queueRuns() {
  knowsNone = false;
}

/** @returns {Promise<any>} null if it cannot be read */
const suspendedQueue = () =>
  ask("raft/suspended").catch((/** @type {Error} */ problem) => {
    knowsNone = problem.cause === 404;
    return null;
  });

/** Only a voter that has run Raft knows what a suspended queue holds. */
export async function offNote() {
  const rule = "Work needs spec.stage 3 or 4, and spec.consensus.mode must not be bully.";
  const last = knowsNone ? null : await suspendedQueue();
  if (!last || last.empty) {
    return `The queue is off, and any work in it is suspended. ${rule}`;
  }
  const held = last.nodes.reduce((/** @type {number} */ sum, /** @type {{held: number}} */ node) => sum + node.held, 0);
  return `The queue is suspended, with ${last.pending} pending and ${held} in progress. ${rule}`;
}

export const OFF = Object.assign(new Error("The queue is off."), { code: "RAFT_DISABLED" });

/** @param {import("../net.js").Refusal} problem */
export const isOff = (problem) => problem.code === OFF.code;

/** @param {import("../net.js").Refusal} problem */
export async function explain(problem) {
  if (needsToken(problem)) {
    return "Reads are protected. Enter the token under Work.";
  }
  return isOff(problem) ? offNote() : problem.message;
}
