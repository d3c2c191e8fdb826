// The names that a field may refer to. They are asked for when its control gets the focus.

import { Problem, get, problemOf } from '../core/api.js';
import { place } from '../core/place.js';

/**
 * By visit, so that another tenant's are never offered.
 * @type {WeakMap<AbortController, Map<string, string[]>>}
 */
const known = new WeakMap();

/** @param {string} plural */
export const namesOf = plural => known.get(place.visit)?.get(plural) ?? [];

/**
 * Asks for the names of a kind; of jobs, which may be very many, for those that have `word` in them.
 * @param {string} plural Their route.
 */
export async function loadNames(plural, word = '') {
  const names = known.get(place.visit) ?? new Map();
  known.set(place.visit, names);
  const isOfJobs = plural === 'jobs';
  if (names.has(plural) && !isOfJobs) return;
  const query = isOfJobs ? { filter: /\w[\w./-]*/.exec(word)?.[0], limit: 30, fields: 'name' } : { limit: 1000 };
  /** @type {Page<{ name: string, role?: string }> | Problem} */
  const page = await get(plural, query).catch(problemOf);
  // Without offers the field still takes any name.
  if (page instanceof Problem) return;
  names.set(
    plural,
    page.items.filter(({ role }) => role !== 'master').map(({ name }) => name),
  );
}
