// The terms of a filter of jobs.

/** @param {string} filter */
const termsOf = filter => filter.match(/(?:[^\s"]|"[^"]*"?)+/g) ?? [];
/** @param {string} term */
const isOfState = term => term.startsWith('state:');

/**
 * What `filter` asks of a job's state; empty for nothing.
 * @param {string} filter
 */
export const stateTerm = filter => termsOf(filter).filter(isOfState).join(' ');

/**
 * `filter` with `term` in place of what it asks of a job's state.
 * @param {string} filter
 * @param {string} term
 */
export const withStateTerm = (filter, term) =>
  [...termsOf(filter).filter(other => !isOfState(other)), term].join(' ').trim();
