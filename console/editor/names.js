// Autocomplete suggestions, fetched when a control gets the focus.

import { Problem, get, problemOf } from '../core/api.js';
import { place } from '../core/place.js';

/**
 * Cached per visit to a view, so that another tenant's names are never suggested.
 * @type {WeakMap<AbortController, Map<string, string[]>>}
 */
const known = new WeakMap();

/** @param {string} plural */
export const namesOf = plural => known.get(place.visit)?.get(plural) ?? [];

/**
 * Fetches the names of one kind of object. Jobs can be numerous, so they are filtered by `word`.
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
  // Without suggestions, the field still accepts any name.
  if (page instanceof Problem) return;
  names.set(
    plural,
    page.items.filter(({ role }) => role !== 'master').map(({ name }) => name),
  );
}
