// Texts stand in the code in English; `chinese/` has their translations.

export let language = 'en';
/** @type {Record<string, string>} */
let texts = {};
/** @type {[RegExp, string][]} */
let sentences = [];

/** @param {string} wanted A language tag; whatever is not Chinese gets English. */
export async function speak(wanted) {
  if (!wanted.startsWith('zh')) return;
  const [own, masters] = await Promise.all([import('../chinese/texts.js'), import('../chinese/sentences.js')]);
  [language, texts] = ['zh', own.default];
  sentences = Object.entries(masters.default).map(([english, chinese]) => {
    const parts = english.split(/\{\d\}/).map(part => part.replace(/[^\w ]/g, '\\$&'));
    return [new RegExp(`^${parts.join('(.*?)')}$`), chinese];
  });
}

/**
 * @param {string} pattern
 * @param {unknown[]} values
 */
const fill = (pattern, values) => pattern.replace(/\{(\d)\}/g, (_, place) => (values[place] ?? '').toLocaleString());

/**
 * Translates a text of the console.
 * @param {TemplateStringsArray} parts
 * @param {unknown[]} values
 */
export function t(parts, ...values) {
  const english = parts.reduce((text, part, index) => `${text}{${index - 1}}${part}`);
  return fill(texts[english] ?? english, values);
}

/**
 * Translates a sentence of the master, and the clauses in it; what is not known stays English.
 * @param {string} english
 * @returns {string}
 */
export function said(english) {
  for (const [pattern, translation] of english.length < 500 ? sentences : []) {
    const found = pattern.exec(english);
    if (found)
      return fill(
        translation,
        found.slice(1).map(part => (part.includes(' ') ? said(part) : part)),
      );
  }
  return english;
}
