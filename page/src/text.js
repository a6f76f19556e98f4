// How times, commands and the cluster's sentences are shown.

import { element } from "./dom.js";

const TIME = new Intl.DateTimeFormat(undefined, { timeStyle: "medium" });
const DAY_AND_TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });

/** Today's times without the day. @param {string} at RFC 3339 */
export function clock(at) {
  const time = new Date(at);
  return (time.toDateString() === new Date().toDateString() ? TIME : DAY_AND_TIME).format(time);
}

/** A time in a sentence. One that is a name, or an argument of a command, follows no such word. */
const UTC = /(?<=\b(?:after|at|before|from|of|since|until) )\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z(?=[.,;:)]?(?:\s|$))/g;

/** @param {string} sentence of an agent or the operator */
export const withLocalTimes = (sentence) => sentence.replace(UTC, (at) => (Number.isNaN(Date.parse(at)) ? at : clock(at)));

/** Browsers break lines after dashes, which makes two words of an option. @param {string} text */
const unbroken = (text) =>
  text.split(/(?<!\S)([^\s-]*-\S*)/).map((piece, i) => (i % 2 === 1 ? element("span", { class: "word" }, piece) : piece));

/** One tap or the Tab key selects all of it. @param {string} text */
export const command = (text) =>
  element("code", { class: "command", tabindex: "0", role: "textbox", "aria-readonly": "true", "aria-label": "Command", "data-key": text }, ...unbroken(text));

/** A command is in backquotes, or ends the text after a colon. Elsewhere its end is not certain, and it stays plain text. */
const COMMAND = /`(kubectl [^`]+)`|(?<=: )(kubectl(?: (?![A-Z])\S*[^\s.,:;])+)(?=\.?$)/;

/** @param {string} sentence @returns {{text: string, isCommand: boolean}[]} */
export const piecesOf = (sentence) =>
  sentence.split(COMMAND).flatMap((text, i) => (text ? [{ text, isCommand: i % 3 !== 0 }] : []));

/** @param {string} sentence of an agent or the operator; it may contain a command */
export const prose = (sentence) => piecesOf(sentence).flatMap(({ text, isCommand }) => (isCommand ? [command(text)] : unbroken(withLocalTimes(text))));
