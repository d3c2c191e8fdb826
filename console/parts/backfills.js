// Backfill planning and progress.

import { path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { may } from '../core/place.js';
import { t } from '../core/texts.js';
import { DAY, fromWall, now, wall } from '../core/time.js';
import { button, card, checkbox, input, link, namesText, table, time, warnings } from './elements.js';
import { ask } from './overlays.js';
import { icon, stateText } from './states.js';

/** @param {API.Backfill} plan */
function backfillLines(plan) {
  const { starts, items, serial, paused, paused_followers = [], preconditions = [] } = plan;
  const instants = items.filter(({ outcome }) => outcome === 'start' || outcome === 'start-again');
  return [
    h('p.lead', t`${starts} of ${items.length} scheduled times will run`),
    h(
      'p.quiet',
      namesText(
        instants.slice(0, 8).map(({ instant }) => wall(instant).slice(0, 16)),
        starts,
      ),
    ),
    serial !== undefined && h('p', t`Downstream jobs will also run for each scheduled time.`),
    preconditions.length > 0 &&
      h('p', t`Each run starts only if these jobs finished with the required outcome: ${preconditions.join(', ')}`),
    paused_followers.length > 0 &&
      h('p.banner', t`Paused jobs that will be skipped: ${paused_followers.join(', ')}`),
    paused && h('p.banner', t`The job is paused`),
    ...warnings({ warnings_coded: plan.warnings }),
  ];
}

/**
 * Asks for a time range, and previews the backfill before starting it.
 * @param {string} name
 */
export function backfill(name) {
  const route = path`jobs/${name}:backfill`;
  const props = (/** @type {number} */ at) => ({
    type: 'datetime-local',
    required: true,
    value: wall(at).slice(0, 16),
  });
  const present = now();
  ask(
    t`Backfill ${name}`,
    () => [
      input(t`Start time`, 'from', props(present - DAY)),
      input(t`Until`, 'to', props(present)),
      checkbox(t`Include times that already ran`, { name: 'again' }),
    ],
    t`Show what will run`,
    async ({ from, to, again }) => {
      const body = { from: fromWall(from), to: fromWall(to), again: Boolean(again) };
      /** @type {API.Backfill} */
      const plan = await send('POST', route, body, { query: { dry_run: 1 } });
      ask(
        t`Backfill ${name}`,
        () => backfillLines(plan),
        plan.starts ? t`Start` : undefined,
        () => send('POST', route, body, { once: true }),
      );
    },
  );
}

/** @param {API.BackfillStatus} backfill */
const cancelBackfill = ({ id }) =>
  ask(
    t`Cancel this backfill?`,
    () => h('p', t`Pending runs will not start. Active runs will continue.`),
    t`Cancel backfill`,
    () => send('POST', path`backfills/${id}:cancel`),
  );

/** @param {API.BackfillStatus[]} backfills */
export const backfillCard = backfills =>
  backfills.length > 0 &&
  card(
    t`Backfills`,
    table(backfills, [
      [
        t`Due`,
        ({ job, from, to, by }) => [link([time(from), ' – ', time(to)], 'runs', '', { job, from, to }), h('small', by)],
      ],
      [
        t`State`,
        ({ state, counts, instants }) =>
          h('.line', icon(state, stateText(state)), t`${counts.succeeded ?? 0} of ${instants} succeeded`),
      ],
      may('operator') && [
        '',
        item => item.state === 'running' && button(t`Cancel backfill`, () => cancelBackfill(item)),
        '.tight',
      ],
    ]),
  );
