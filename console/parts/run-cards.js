// The card of a run's shards.

import { h } from '../core/dom.js';
import { address } from '../core/place.js';
import { t } from '../core/texts.js';
import { card, link, table } from './elements.js';
import { icon, outcomeText, partsText, tone, wentWrong } from './states.js';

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
