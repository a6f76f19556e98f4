/**
 * Like JSON.parse, but a whole number that JavaScript would round, such as a 64-bit seed, keeps its digits for JSON.stringify.
 * Browsers without JSON.rawJSON round it.
 * @param {string} text
 * @returns {any}
 */
export function parseJson(text) {
  const { rawJSON } = /** @type {{rawJSON?: (source: string) => unknown}} */ (JSON);
  if (!rawJSON || !/\d{16}/.test(text)) {
    return JSON.parse(text);
  }
  /** @type {(key: string, value: unknown, context?: {source?: string}) => unknown} */
  const keepDigits = (_, value, { source = "" } = {}) => (/^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? rawJSON(source) : value);
  return JSON.parse(text, keepDigits);
}
