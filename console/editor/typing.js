// Converts between a field's value and the text in its control; pure.

import { isMapping } from './spec.js';

/**
 * Splits a comma-separated list.
 * @param {string} text
 */
export const listOf = text =>
  text
    .split(/[,，]/)
    .map(word => word.trim())
    .filter(Boolean);
/** @param {string} text */
const numberOf = text => (/^ *-?\d+ *$/.test(text) ? Number(text) : text);
/** @param {string} text */
const linesOf = text => text.trimEnd().split('\n');
/**
 * Parsers for typed input. Invalid input is passed on for the master to report.
 * @type {Record<string, (text: string) => unknown>}
 */
const READERS = {
  number: numberOf,
  list: listOf,
  after: text =>
    Object.fromEntries(
      listOf(text)
        .map(word => word.split('='))
        .map(([job, end = 'succeeded']) => [job, end]),
    ),
  lines: linesOf,
  flag: text => text === 'true',
  numbers: text => listOf(text).map(numberOf),
  map: text =>
    Object.fromEntries(
      linesOf(text)
        .filter(Boolean)
        .map(line => line.split(/=(.*)/))
        .map(([name, value = '']) => [name.trim(), value]),
    ),
};

/**
 * A list of schedules as one text, which the master reads as that list. One with parameters has no such text.
 * @param {unknown} value
 * @param {string | string[]} [form]
 */
function joinedSchedules(value, form) {
  if (form !== 'schedule' || !Array.isArray(value)) return undefined;
  const texts = value.map(entry => (isMapping(entry) && Object.keys(entry).length === 1 ? entry.cron : entry));
  return texts.every(text => typeof text === 'string') ? texts.join(' | ') : undefined;
}

/**
 * @param {unknown} value
 * @param {string | string[]} [form]
 */
export function valueText(value, form) {
  const text = (/** @type {unknown} */ item) => (typeof item === 'string' ? item : (JSON.stringify(item) ?? ''));
  if (Array.isArray(value)) return joinedSchedules(value, form) ?? value.map(text).join(form === 'lines' ? '\n' : ', ');
  return isMapping(value)
    ? Object.entries(value)
        .map(([name, item]) => `${name}=${text(item)}`)
        .join(form === 'after' ? ', ' : '\n')
    : text(value);
}

/**
 * Parses typed input. Blank input gives `undefined`.
 * @param {string} text
 * @param {string} form
 */
export const typedValue = (text, form) => (text.trim() ? (READERS[form] ?? String)(text) : undefined);

/**
 * Whether the value would not survive a round trip through its control, and so must be edited in YAML.
 * @param {unknown} value
 * @param {string} form
 * @returns {boolean}
 */
export function needsYAML(value, form) {
  if (form === 'yaml') return true;
  // Browsers normalise line endings in a text area.
  if (typeof value === 'string') return value.includes('\r');
  if (typeof value !== 'object' || value === null || joinedSchedules(value, form)) return false;
  const items = Object.values(value);
  if (items.some(item => typeof item === 'object' || /[\r\n]/.test(item))) return true;
  if (form === 'after' || !items.length) return false;
  const plain = (/** @type {any} */ whole) =>
    JSON.stringify(
      Object.entries(whole ?? {})
        .flat()
        .map(String),
    );
  return plain(typedValue(valueText(value, form), form)) !== plain(value);
}

/**
 * Formats a value for display: one line per mapping, without braces.
 * @param {unknown} value
 * @param {string | string[]} [form]
 */
export function factText(value, form) {
  if (typeof value !== 'object' || !Object.values(value ?? {}).some(isMapping)) return valueText(value, form);
  /** @type {(item: unknown) => string} */
  const line = item =>
    isMapping(item)
      ? Object.entries(item)
          .map(([name, inner]) => `${name} ${line(inner)}`)
          .join(' · ')
      : valueText(item);
  return Object.entries(value ?? {})
    .map(([name, item]) => (Array.isArray(value) ? line(item) : `${name}: ${line(item)}`))
    .join('\n');
}

/**
 * Completes the last item of a partly typed list with the `names` that it does not contain yet.
 * @param {string} typed
 * @param {string[]} names
 */
export function completions(typed, names) {
  const [before = ''] = /^.*, */.exec(typed) ?? [];
  return names.filter(name => !listOf(before).includes(name)).map(name => before + name);
}
