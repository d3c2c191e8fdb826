// The master's reasons in the reader's language: translated by their codes, and filled with their values.

import { masters, t } from './texts.js';
import { DAY, HOUR, MINUTE, lengthText } from './time.js';

/**
 * A reason, or an API or field error, whose message is in `detail`.
 * @typedef {{ code?: string, values?: Mapping, text?: string, detail?: string }} Coded
 */

/** A placeholder: a name, then a format (`:length`, `:word`, `:pause`) or `/` and a list separator. */
export const PLACE = /\{([a-z_]+)(?::(length|word|pause))?(?:\/([^}]*))?\}/g;
/** @type {Record<string, number>} */
const UNITS = { d: DAY, h: HOUR, m: MINUTE, s: 1000, ms: 1 };

/** @param {string} duration As in `1h30m`. */
export const milliseconds = duration =>
  [...duration.matchAll(/(\d+)([a-z]+)/g)].reduce((sum, [, count, unit]) => sum + Number(count) * UNITS[unit], 0);

/**
 * A pause's reason. Only the suffix that a maintenance window appends is translated.
 * @param {string} [reason]
 */
export const pauseText = reason =>
  (reason ?? '').replace(/\(window (\w+)(, catches up)?\)/g, (_, id, catchesUp) =>
    catchesUp ? t`(window ${id}, catches up)` : t`(window ${id})`,
  );

/**
 * @param {any} value
 * @param {string} [form]
 * @returns {string}
 */
function shown(value, form, separator = '、') {
  if (value === undefined || typeof value === 'boolean') return '';
  if (Array.isArray(value)) return value.map(entry => shown(entry, form)).join(separator);
  if (typeof value === 'object') return said(value);
  if (form === 'length') return lengthText(milliseconds(value), 4);
  if (form === 'pause') return pauseText(value);
  return form === 'word' && Object.hasOwn(masters.words, value) ? masters.words[value] : String(value);
}

/**
 * Fills placeholders. A `[[…]]` group becomes its first alternative whose values are all present, or nothing.
 * @param {string} wording
 * @param {Mapping} values
 */
function fill(wording, values) {
  const isThere = (/** @type {any} */ value) => value !== undefined && value !== false && value.length !== 0;
  const fits = (/** @type {string} */ choice) => [...choice.matchAll(PLACE)].every(([, name]) => isThere(values[name]));
  return wording
    .replace(/\[\[(.*?)\]\]/g, (_, choices) => choices.split('||').find(fits) ?? '')
    .replace(PLACE, (_, name, form, separator) => shown(values[name], form, separator));
}

/**
 * The sentence and the hint; neither for a code that is not known.
 * @param {Coded} reason
 */
const translation = ({ code = '' }) => [masters.reasons[code] ?? []].flat();

/**
 * Translates a reason. One whose code is not known stays English, as does a bare sentence of release 0.2.0.
 * @param {Coded | string} reason
 * @returns {string}
 */
export function said(reason) {
  if (typeof reason === 'string') return reason;
  const [wording] = translation(reason);
  return wording ? fill(wording, reason.values ?? {}) : (reason.text ?? reason.detail ?? '');
}

/**
 * The translated hint of an error, or of the field error that it wraps. Undefined if the hint is only a command.
 * @param {Coded} reason
 * @returns {string | undefined}
 */
export function hinted(reason) {
  const [, wording] = translation(reason);
  const values = reason.values ?? {};
  return wording ? fill(wording, values) : values.fault && hinted(values.fault);
}
