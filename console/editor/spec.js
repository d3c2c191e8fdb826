// Specs as values: reading and changing them by path, comparing and merging them; pure.

import described from './described.js';

/** @typedef {{ path: string[], before: unknown, after: unknown }} Change */

/**
 * @param {unknown} value
 * @returns {value is Mapping}
 */
export const isMapping = value => typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * The spec with its short forms written out, so that each field has one path.
 * @param {Mapping} spec
 * @returns {Mapping}
 */
export function expanded(spec, prefix = '') {
  const long = Object.entries(spec).map(([name, value]) => {
    const { short, form } = described[prefix + name] ?? {};
    if (isMapping(value)) return [name, form === 'group' ? expanded(value, `${prefix}${name}.`) : value];
    return [name, short ? { [short]: value } : value];
  });
  return Object.fromEntries(long);
}

/**
 * @param {any} spec
 * @param {string[]} path
 */
export const valueAt = (spec, path) => path.reduce((value, name) => value?.[name], spec);

/**
 * A copy with `value` at `path`; `undefined` removes it, and what is empty then.
 * @param {any} spec
 * @param {string[]} path
 * @param {unknown} value
 * @returns {any}
 */
export function withValue(spec, [name, ...rest], value) {
  const copy = { ...(isMapping(spec) && spec), [name]: rest.length ? withValue(spec?.[name], rest, value) : value };
  const mayBeEmpty = ['approval', 'ping'].includes(name);
  if (copy[name] === undefined || (rest.length && !mayBeEmpty && !Object.keys(copy[name]).length)) delete copy[name];
  return copy;
}

/**
 * The fields that differ; a list counts as one value.
 * @param {any} before
 * @param {any} after
 * @param {string[]} path
 * @returns {Change[]}
 */
export function changes(before, after, path = []) {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const names = isMapping(before ?? {}) && isMapping(after ?? {}) ? Object.keys({ ...before, ...after }) : [];
  return names.length
    ? names.flatMap(name => changes(before?.[name], after?.[name], [...path, name]))
    : [{ path, before, after }];
}

/** The most line comparisons for a diff. Above it, everything from the first change to the last counts as changed. */
const comparisonLimit = 4e6;

/**
 * The lines that only one of two texts has, in their order.
 * @param {string} before
 * @param {string} after
 * @returns {['del' | 'ins', string][]}
 */
export function changedLines(before, after) {
  const old = before.split('\n');
  const now = after.split('\n');
  while (old.length && now.length && old.at(-1) === now.at(-1)) {
    old.pop();
    now.pop();
  }
  let start = 0;
  while (start < old.length && old[start] === now[start]) start++;
  const gone = old.slice(start);
  const come = now.slice(start);
  // How many lines the two have in common from each pair of places on.
  const common = gone.length * come.length > comparisonLimit ? [] : gone.map(() => new Uint16Array(come.length));
  const shared = (/** @type {number} */ i, /** @type {number} */ j) => common[i]?.[j] ?? 0;
  for (let i = common.length - 1; i >= 0; i--)
    for (let j = come.length - 1; j >= 0; j--)
      common[i][j] = gone[i] === come[j] ? shared(i + 1, j + 1) + 1 : Math.max(shared(i + 1, j), shared(i, j + 1));
  /** @type {['del' | 'ins', string][]} */
  const lines = [];
  for (let i = 0, j = 0; i < gone.length || j < come.length; ) {
    if (gone[i] === come[j]) {
      i++;
      j++;
    } else if (i < gone.length && shared(i + 1, j) >= shared(i, j + 1)) lines.push(['del', gone[i++]]);
    else lines.push(['ins', come[j++]]);
  }
  return lines;
}

/**
 * Three-way merge. Where both sides changed a field, `mine` wins, and the reported clash has their value as
 * `before`.
 * @param {Mapping} base
 * @param {Mapping} mine
 * @param {Mapping} theirs
 */
export function merge(base, mine, theirs) {
  const own = changes(base, mine);
  const clashes = own.filter(({ path, before, after }) =>
    [before, after].every(value => changes(value, valueAt(theirs, path)).length),
  );
  return {
    merged: own.reduce((spec, { path, after }) => withValue(spec, path, after), theirs),
    clashes: clashes.map(change => ({ ...change, before: valueAt(theirs, change.path) })),
  };
}

/** A UUID of version 4. `crypto.randomUUID` is missing on pages that came without TLS. */
export function randomUUID() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const digits = [...bytes].map(byte => byte.toString(16).padStart(2, '0')).join('');
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/**
 * Gives a new ping job a `uuid` if it has none, since any reader could otherwise ping it. A job that was a ping job
 * before keeps the address that its callers use.
 * @param {Mapping} spec
 * @param {Mapping | undefined} before
 * @param {string} uuid
 * @returns {Mapping}
 */
export const withPingUUID = (spec, before, uuid) =>
  isMapping(spec.ping) && !spec.ping.uuid && !before?.ping ? withValue(spec, ['ping', 'uuid'], uuid) : spec;

/**
 * The spec for a copy of a job, which must not share the original's ping URL.
 * @param {Mapping} spec
 * @returns {Mapping}
 */
export const copyOf = spec => (spec.ping?.uuid ? withValue(spec, ['ping', 'uuid'], undefined) : spec);

/**
 * The first number in a JSON text that would lose digits by being parsed and written again.
 * @param {string} json
 */
export function inexactNumber(json) {
  const digits = (/** @type {string} */ text) => text.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
  const numbers = json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, '').match(/-?\d[\d.e+-]*/gi);
  return numbers?.find(text => digits(text) !== digits(String(Number(text))));
}
