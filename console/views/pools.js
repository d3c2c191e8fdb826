// Pools, with their usage, active runs and queues.

import { get, getAll, path } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { mayOnTenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { timeText } from '../core/time.js';
import { objectPage } from '../editor/object-editor.js';
import {
  card,
  heading,
  jobLink,
  link,
  listCard,
  loaded,
  nameLink,
  primaryLink,
  sentence,
  table,
  time,
} from '../parts/elements.js';
import { outcomeLink } from '../parts/states.js';

/** @param {API.Pool} pool */
const fullness = ({ spec, status }) => [
  t`${status?.running} of ${spec?.limit}`,
  h('progress', { max: spec?.limit || 1, value: status?.running, 'aria-label': t`Runs` }),
];

/** @type {View} */
export function pools() {
  /** @type {Live<API.Pool[]>} */
  const list = new Live(() => getAll('pools'), ['run'], 5000);
  return () => [
    heading(t`Pools`, mayOnTenant('editor') && primaryLink(t`New pool`, 'pool')),
    listCard(list, t`A pool limits concurrent runs across several jobs.`, [
      [t`Name`, ({ name, spec }) => [nameLink('pool', name), h('small', spec?.description)]],
      [t`Runs`, fullness],
      [
        t`Waiting`,
        ({ status }) => [
          status?.waiting,
          status?.timers_due_since && h('small', t`plus timers waiting since ${timeText(status.timers_due_since)}`),
        ],
      ],
      [t`Start rate limit`, ({ spec }) => spec?.rate ?? '–', '.wide'],
    ]),
  ];
}

/** @param {API.PoolUse} use */
const queueCards = ({ running, waiting }) => [
  card(
    t`Active runs`,
    running.length
      ? table(running, [
          [t`Job`, run => jobLink(run.job)],
          [t`State`, run => outcomeLink(run, false)],
        ])
      : h('p.quiet', t`None`),
  ),
  card(
    t`Queued runs`,
    waiting.length
      ? table(waiting, [
          [t`Job`, start => [jobLink(start.job), h('small', sentence(start.waits_coded ?? start.waits))]],
          [t`Due`, start => time(start.instant)],
        ])
      : h('p.quiet', t`None`),
  ),
];

/** @type {View} */
export const pool = name =>
  objectPage(name, {
    kind: 'pool',
    plural: 'pools',
    newTitle: t`New pool`,
    beside() {
      if (!name) return () => null;
      const use = new Live(() => get(path`pools/${name}/use`), ['run'], 5000);
      return () => [loaded(use, queueCards), link(t`Jobs in this pool`, 'jobs', '', { filter: `pool:${name}` })];
    },
  });
