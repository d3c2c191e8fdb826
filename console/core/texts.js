// UI strings are written in English; `chinese/` has their translations.

export let language = 'en';
/** @type {Record<string, string>} */
let texts = {};
/** The master's reasons by their codes, and the words that they name. */
export const masters = {
  /** @type {Record<string, string | string[]>} */ reasons: {},
  /** @type {Record<string, string>} */ words: {},
};

/** @param {string} wanted A language tag; whatever is not Chinese gets English. */
export async function speak(wanted) {
  if (!wanted.startsWith('zh')) return;
  const [own, theirs] = await Promise.all([import('../chinese/texts.js'), import('../chinese/reasons.js')]);
  [language, texts] = ['zh', own.default];
  Object.assign(masters, { reasons: theirs.default, words: theirs.words });
}

// `toLocaleString` makes one of these at each call, and a list of jobs has a thousand numbers.
const numbers = new Intl.NumberFormat();
const shown = (/** @type {{}} */ value) => (typeof value === 'number' ? numbers.format(value) : value.toLocaleString());

/**
 * @param {string} pattern
 * @param {unknown[]} values
 */
const fill = (pattern, values) => pattern.replace(/\{(\d)\}/g, (_, place) => shown(values[place] ?? ''));

/**
 * Translates a text of the console.
 * @param {TemplateStringsArray} parts
 * @param {unknown[]} values
 */
export function t(parts, ...values) {
  const english = parts.reduce((text, part, index) => `${text}{${index - 1}}${part}`);
  return fill(texts[english] ?? english, values);
}
