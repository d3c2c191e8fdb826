// What differs between a failed run and the last successful one.

import { get, path } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { t } from '../core/texts.js';
import { card, facts, link, time } from './elements.js';
import { excerpt } from './tail.js';

/** A job may fail every second, and each comparison reads two logs. */
const RENEWAL_MS = 10_000;

/** @param {API.RunDiffChange} change */
const changeLabel = ({ kind, name }) =>
  ({
    version: t`Version`,
    shard: t`Shard`,
    node: t`Node`,
    parameter: t`Parameter ${name}`,
    given: t`Upstream result ${name}`,
    result: t`Result ${name}`,
    build: t`Build`,
    duration: t`Duration`,
  })[kind] ?? kind;

/**
 * Nothing while the comparison is loading, or for a job that has never succeeded.
 * @param {API.RunDiff | undefined} diff
 */
export function comparisonCard(diff) {
  if (!diff?.other) return undefined;
  // A master before 0.4.0 sends none of the last three fields.
  const { other, changes, edits, edited = [], secrets = [], first_lines: lines = [] } = diff;
  const authors = edited.map(({ author, at }) => h('div', h('code', author), ' · ', time(at)));
  return card(
    t`Changes since the last successful run`,
    [
      changes.length + secrets.length > 0
        ? facts([
            [t`Edits`, edits.length > 0 && h('code', edits.join('\n'))],
            [t`Edited by`, authors.length > 0 && authors],
            ...changes.map(change => [
              changeLabel(change),
              h('code', `${change.before ?? '–'} → ${change.after ?? '–'}`),
            ]),
            ...secrets.map(({ name, version, at, after_both }) => [
              t`Secret ${name}`,
              [
                after_both
                  ? t`May have changed between the runs. Changed afterwards, now version ${version}`
                  : t`Changed, now version ${version}`,
                ' · ',
                time(at),
              ],
            ]),
          ])
        : !lines.length && h('p.quiet', t`No difference was found in version, node or values.`),
      lines.length > 0 && h('div', h('small', t`First new lines in the log`), excerpt(diff.run, lines)),
    ],
    link([t`Succeeded`, ' ', time(other.claimed)], 'run', other.id),
  );
}

/** Returns a function that draws the card for a run's id. It loads separately, so the view never waits for it. */
export function liveComparison() {
  let [wanted, requestedAt] = ['', -Infinity];
  const load = async () => {
    if (!wanted) return undefined;
    requestedAt = performance.now();
    return get(path`runs/${wanted}/diff`);
  };
  /** @type {Live<API.RunDiff | undefined>} */
  const diff = new Live(load, [], 60_000);
  // With `isNewest`, the previous failure stays on the page, and is replaced only now and then.
  return (id = '', { isNewest = false } = {}) => {
    if (id !== wanted && (!isNewest || performance.now() - requestedAt > RENEWAL_MS)) {
      wanted = id;
      diff.reload();
    }
    return id && (isNewest || diff.value?.run === id) && comparisonCard(diff.value);
  };
}
