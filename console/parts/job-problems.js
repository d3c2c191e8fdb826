// What needs attention on a job's page: the job's own problems, and what holds up its chain.

import { get } from '../core/api.js';
import { h } from '../core/dom.js';
import { t } from '../core/texts.js';
import { timeText } from '../core/time.js';
import { chainObstacle, skipAt } from '../logic/history.js';
import { card, linkButton, sentence } from './elements.js';
import { troubleRow } from './inbox.js';
import { icon } from './states.js';

/**
 * The problems of the job for which `job`'s chain is waiting, if it is another one.
 * @param {string} job
 * @param {API.HistoryEntry[]} entries
 * @returns {Promise<Trouble[]>}
 */
export async function loadAwaitedProblems(job, entries) {
  const awaited = chainObstacle(entries)?.job;
  return awaited && awaited !== job ? (await get('attention', { job: awaited })).items : [];
}

/**
 * Replaces the short text of an alert about a skipped time with the history's explanation.
 * @param {Trouble} trouble
 * @param {API.HistoryEntry[]} entries
 * @returns {Trouble}
 */
function explained(trouble, entries) {
  const { instant, run, troubles } = trouble;
  const skip = instant && !run && troubles?.[0] === 'not-started' && skipAt(entries, instant);
  if (!skip || !skip.reason) return trouble;
  const what = t`The run for ${timeText(instant)} did not start: ${sentence(skip.reason_coded ?? skip.reason)}`;
  return { ...trouble, what, what_coded: undefined };
}

/**
 * @param {string} job
 * @param {NonNullable<API.HistoryEntry['waits_for']>} obstacle
 */
const obstacleRow = (job, { job: awaited, at, reason, reason_coded }) =>
  h(
    'li',
    { key: 'chain' },
    icon('waiting'),
    h('.grow', h('b', t`The chain is held up`), h('p.quiet', sentence(reason_coded ?? reason))),
    h('.row.actions', linkButton(t`Open the chain`, 'chain', job, { at }), awaited !== job && linkButton(awaited, 'job', awaited)),
  );

/**
 * @param {string} job
 * @param {Trouble[]} own
 * @param {{ items: API.HistoryEntry[], awaitedProblems: Trouble[] }} [history]
 */
export function problemCard(job, own, { items, awaitedProblems } = { items: [], awaitedProblems: [] }) {
  const obstacle = chainObstacle(items);
  const ids = new Set(own.map(({ incident }) => incident));
  const rows = [
    ...(obstacle ? [obstacleRow(job, obstacle)] : []),
    ...awaitedProblems.filter(({ incident }) => !ids.has(incident)).map(trouble => troubleRow(trouble)),
    // An approval has a banner of its own.
    ...own
      .filter(({ kind }) => kind !== 'approval')
      .map(trouble => troubleRow(obstacle ? trouble : explained(trouble, items), { isOnJobPage: true })),
  ];
  return rows.length > 0 && card(t`Needs attention`, h('ul.troubles.own', rows));
}
