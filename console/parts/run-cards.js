// Cards on a run's page: its shards, and changes since the last successful run.

import { h } from '../core/dom.js';
import { address } from '../core/place.js';
import { t } from '../core/texts.js';
import { card, facts, link, table, time } from './elements.js';
import { icon, outcomeText, partsText, tone, wentWrong } from './states.js';
import { excerpt } from './tail.js';

/** More squares would make the page slow, and say no more. */
const SQUARES = 2000;
const FAILURES_LISTED = 20;

/**
 * @param {Run} run
 * @param {Run[]} parts The last attempt of each.
 */
export function partsCard(run, parts) {
  const failed = parts.filter(part => wentWrong(part.state));
  const square = (/** @type {Run} */ part) => {
    const title = `${t`Shard ${part.shard}`} · ${outcomeText(part)}`;
    return h(`a.mark.${tone(part.state)}`, {
      href: address('run', part.id),
      title,
      tabindex: -1,
      'data-current': part.id === run.id,
    });
  };
  return card(
    t`Shards`,
    [
      failed.length > 0 &&
        table(failed.slice(0, FAILURES_LISTED), [
          [t`Shard`, part => part.shard, '.tight'],
          [t`Outcome`, part => h('.line', icon(part.state), link(outcomeText(part), 'run', part.id))],
          [t`Node`, part => part.node, '.wide'],
        ]),
      h('.squares', { 'aria-hidden': true }, parts.slice(0, SQUARES).map(square)),
    ],
    link(run.parts ? partsText(run.parts) : t`All runs`, 'runs', '', { job: run.job, instant: run.instant }),
  );
}

/** @param {API.RunDiffChange} change */
const changeLabel = ({ kind, name }) =>
  ({
    version: t`Version`,
    node: t`Node`,
    parameter: t`Parameter ${name}`,
    given: t`Upstream result ${name}`,
    result: t`Result ${name}`,
  })[kind] ?? kind;

/**
 * Nothing for a job that has never succeeded.
 * @param {Run} run
 * @param {API.RunDiff} difference
 */
export const differenceCard = (run, { other, changes, edits, lines, lines_complete }) =>
  other &&
  card(
    t`Changes since the last successful run`,
    [
      !changes.length && h('p.quiet', t`No difference was found in version, node or values.`),
      facts([
        ...changes.map(change => [changeLabel(change), h('code', `${change.before ?? '–'} → ${change.after ?? '–'}`)]),
        [t`Edits`, edits.length > 0 && h('code', edits.join('\n'))],
      ]),
      lines.length > 0 &&
        h(
          'div',
          h('small', lines_complete ? t`New lines in the log` : t`Some of the new lines in the log`),
          excerpt(run.id, lines),
        ),
    ],
    link(time(other.claimed), 'run', other.id),
  );
