// The terms of a filter of jobs.

/** @param {string} filter */
const termsOf = filter => filter.match(/(?:[^\s"]|"[^"]*"?)+/g) ?? [];
/** @param {string} term */
const isOfState = term => term.startsWith('state:');

/**
 * The `state:` terms of `filter`, or an empty string.
 * @param {string} filter
 */
export const stateTerm = filter => termsOf(filter).filter(isOfState).join(' ');

/**
 * `filter` with its `state:` terms replaced by `term`.
 * @param {string} filter
 * @param {string} term
 */
export const withStateTerm = (filter, term) =>
  [...termsOf(filter).filter(other => !isOfState(other)), term].join(' ').trim();
