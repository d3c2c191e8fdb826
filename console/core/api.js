// Requests to the master that has served this page.

import { queryText, tenant } from './place.js';
import { RequestKeys } from './repeats.js';
import { t } from './texts.js';
import { clock } from './time.js';

const prefix = document.documentElement.dataset.prefix;
/** The revision of our last edit. Any master that responds must have reached it. */
let edited = '';
const keys = new RequestKeys();

/** An error response (RFC 9457). Status 0 means that no master responded. */
export class Problem extends Error {
  /** @param {Mapping} answer */
  constructor(answer = {}) {
    super(answer.detail ?? t`The master is not responding.`);
    /** @type {number} */ this.status = answer.status ?? 0;
    /** @type {Coded} */ this.reason = { code: answer.code, values: answer.values, text: this.message };
    /** @type {string} */ this.hint = answer.hint ?? '';
    /** @type {API.ProblemFault[]} */ this.errors = answer.errors ?? [];
  }
}

/**
 * Returns an API error, and rethrows anything else so that bugs are not swallowed.
 * @param {unknown} error
 */
export function problemOf(error) {
  if (error instanceof Problem) return error;
  throw error;
}

/**
 * Template tag that encodes each value as one path segment.
 * @param {TemplateStringsArray} parts
 * @param {(string | number)[]} values
 */
export const path = (parts, ...values) => String.raw(parts, ...values.map(encodeURIComponent));
/**
 * @param {string} route
 * @param {Mapping} query
 */
export const url = (route, query = {}) => `${prefix}/v1/${route}${queryText({ tenant: tenant(), ...query })}`;
/** @param {string} page */
export const manualURL = page => `${prefix}/manual/${page}.html`;
export const toSignIn = () => location.assign(`${prefix}/sign-in${location.hash}`);

/**
 * Sends one request. A string `body` is YAML. With `accept`, the response is returned as a string.
 * @param {string} method
 * @param {string} route
 * @param {Mapping | string} [body]
 * @param {{ query?: Mapping, version?: number, accept?: string, once?: boolean }} options `version`: what a change is
 *   based on, or 0 if the object must not exist. `once`: send an idempotency key, so that retrying is safe.
 * @returns {Promise<any>}
 * @throws {Problem}
 */
export async function send(method, route, body, { query, version, accept, once } = {}) {
  const askedIn = tenant();
  const isText = typeof body === 'string';
  const headers = new Headers({
    Accept: accept ?? 'application/json',
    'Content-Type': isText ? 'application/yaml' : 'application/json',
  });
  if (version) headers.set('If-Match', `"${version}"`);
  if (version === 0) headers.set('If-None-Match', '*');
  if (edited) headers.set('Rota-Min-Revision', edited);
  const request = JSON.stringify([method, url(route, query), body]);
  if (once)
    headers.set(
      'Idempotency-Key',
      keys.take(request, Date.now(), crypto.getRandomValues(new Uint32Array(4)).join('-')),
    );
  const patience = new AbortController();
  const timer = setTimeout(() => patience.abort(), 70_000);
  let answer, text;
  try {
    answer = await fetch(url(route, query), {
      method,
      headers,
      body: isText ? body : JSON.stringify(body),
      signal: patience.signal,
    });
    text = await answer.text();
  } catch {
    throw new Problem();
  } finally {
    clearTimeout(timer);
  }
  keys.answered(request, answer.status);
  if (answer.status === 401) toSignIn();
  if (!answer.ok) throw new Problem(answer.headers.get('Content-Type')?.includes('json') ? JSON.parse(text) : {});
  if (method !== 'GET' && !query?.dry_run) edited = answer.headers.get('Rota-Revision') ?? edited;
  const skew = Date.parse(answer.headers.get('Date') ?? '') - Date.now();
  if (Math.abs(skew - clock.skew) > 3000) clock.skew = skew;
  // The tenant changed during the request, so the caller would continue in the wrong one.
  if (query?.tenant === undefined && tenant() !== askedIn)
    throw new Problem({ detail: t`You switched away from tenant ${askedIn}, so any remaining steps were cancelled.` });
  return accept || !text ? text : JSON.parse(text);
}

/**
 * @param {string} route
 * @param {Mapping} [query]
 */
export const get = (route, query) => send('GET', route, undefined, { query });

/**
 * The items of every page.
 * @param {string} route
 * @param {Mapping} [query]
 * @returns {Promise<any[]>}
 */
export async function getAll(route, query) {
  const items = [];
  for (let cursor = ''; cursor !== null; ) {
    const page = await get(route, { limit: 1000, ...query, cursor });
    items.push(...page.items);
    cursor = page.next ?? null;
  }
  return items;
}
