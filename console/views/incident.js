// The incident page that alerts link to, designed for phones too.

import { get, path } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice } from '../core/place.js';
import { t } from '../core/texts.js';
import { liveComparison } from '../parts/comparison.js';
import { card, heading, link, linkButton, loaded } from '../parts/elements.js';
import { historyList } from '../parts/history.js';
import { troubleActions, troubleIcon, troubleStory } from '../parts/inbox.js';
import { icon } from '../parts/states.js';
import { excerpt, lastLines } from '../parts/tail.js';

/** @param {string} job */
const jobAtTime = job => link(job, 'job', job, { at: choice('at') });

/** Shown for a closed incident. The URL names its job and run, so links to them still work. */
const over = () => [
  h(
    '.verdict',
    icon('skipped'),
    h('div', choice('job') && jobAtTime(choice('job')), h('h1', t`This incident is not open`)),
  ),
  h(
    '.row.actions',
    choice('run') && linkButton(t`Log`, 'run', choice('run')),
    choice('job') && choice('at') && linkButton(t`Why?`, 'why', choice('job'), { at: choice('at') }),
    linkButton(t`Overview`, ''),
  ),
];

/**
 * Returns a renderer for the scheduled time that the alert was about; the incident may have moved on since.
 * @param {string} job
 * @param {string} at
 */
function scheduledTimeCard(job, at) {
  if (!job || !at) return () => undefined;
  /** @type {Live<API.JobHistory>} */
  const history = new Live(() => get(path`jobs/${job}/history`, { to: at, limit: 1 }));
  const list = historyList(job);
  const rows = (/** @type {API.JobHistory} */ { items }) =>
    list(items.filter(entry => Date.parse(entry.at) === Date.parse(at)));
  return () =>
    card(
      t`The scheduled time of this alert`,
      loaded(history, page => (rows(page).length ? h('ol.history', rows(page)) : t`The record is no longer retained`)),
    );
}

/** @type {View} */
export function incident(id) {
  let run = '';
  const alertedTime = scheduledTimeCard(choice('job'), choice('at'));
  const comparison = liveComparison();
  const tail = new Live(async () => (run ? lastLines(run) : undefined));
  const found = new Live(
    async () => {
      /** @type {API.AttentionList} */
      const { items } = await get('attention', { incident: id });
      const newest = (items[0]?.kind !== 'approval' && items[0]?.run) || '';
      if (newest !== run) tail.reload();
      run = newest;
      return items;
    },
    ['run', 'job', 'node'],
    5000,
  );
  return () => [
    !found.value && heading(t`Incident`),
    loaded(found, ([trouble]) =>
      trouble
        ? [
            h(
              '.verdict',
              troubleIcon(trouble),
              h('h1', trouble.job ? jobAtTime(trouble.job) : trouble.name || t`Incident`),
            ),
            h('.card', troubleStory(trouble), troubleActions({ ...trouble, instant: choice('at') || trouble.instant })),
            alertedTime(),
            choice('run') && choice('run') !== run && link(t`Open the run that this alert was about`, 'run', choice('run')),
            comparison(['failing', 'timers'].includes(trouble.kind) ? run : '', { isNewest: true }),
            run &&
              card(
                t`Last log lines`,
                loaded(tail, lines => excerpt(run, lines ?? [])),
              ),
          ]
        : [over(), alertedTime(), comparison(choice('run'))],
    ),
  ];
}
