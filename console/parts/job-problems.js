// What is wrong on a job's page: the job's own problems, and what holds up its chain.

import { get, path } from '../core/api.js';
import { h } from '../core/dom.js';
import { t } from '../core/texts.js';
import { timeText } from '../core/time.js';
import { onlyFailingNode, skipAt } from '../logic/history.js';
import { card, linkButton, sentence } from './elements.js';
import { troubleRow } from './inbox.js';

/**
 * @typedef {object} Chain
 * @property {API.Graph} newest
 * @property {API.Graph} shown At the scheduled time that holds up the others, or else the newest.
 * @property {API.HistoryEntry['waits_for']} [obstacle]
 * @property {Trouble[]} problems Of the other job that the chain is waiting for.
 */

/**
 * @param {string} job
 * @returns {Promise<Chain>}
 */
export async function loadChain(job) {
  const route = path`jobs/${job}`;
  /** @type {API.Graph} */
  const newest = await get(`${route}/graph`);
  /** @type {API.HistoryEntry[]} */
  const entries = newest.items.length > 1 ? (await get(`${route}/history`, { limit: 10 })).items : [];
  const obstacle = entries.find(entry => entry.waits_for)?.waits_for;
  if (!obstacle) return { newest, shown: newest, problems: [] };
  const [shown, problems] = await Promise.all([
    get(`${route}/graph`, { at: obstacle.at }),
    obstacle.job === job ? { items: [] } : get('attention', { job: obstacle.job }),
  ]);
  return { newest, shown, obstacle, problems: problems.items };
}

/**
 * Says what holds up the chain. The cause is left to the awaited job's problems, if it has any.
 * @param {string} job
 * @param {Chain} [chain]
 */
export function obstacleBanner(job, chain) {
  if (!chain?.obstacle) return null;
  const { job: awaited, at, reason, reason_coded } = chain.obstacle;
  return h(
    '.heading.banner',
    h('span', chain.problems.length ? t`This job's chain is waiting for ${awaited}.` : sentence(reason_coded ?? reason)),
    h('.row', awaited !== job && linkButton(awaited, 'job', awaited), linkButton(t`Open the chain`, 'chain', job, { at })),
  );
}

/** @param {API.HistoryEntry[]} entries */
export function failingNodeBanner(entries) {
  const node = onlyFailingNode(entries.flatMap(({ runs }) => runs));
  return node && h('p.banner', t`In this period, runs failed only on ${node}, and succeeded only on other nodes.`);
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
  const what = skip.waits_for
    ? t`The run for ${timeText(instant)} did not start, because the chain is held up.`
    : t`The run for ${timeText(instant)} did not start: ${sentence(skip.reason_coded ?? skip.reason)}`;
  return { ...trouble, what, what_coded: undefined };
}

/**
 * @param {Trouble[]} own
 * @param {API.HistoryEntry[]} entries
 * @param {Chain} [chain]
 */
export function problemCard(own, entries, chain) {
  const ids = new Set(own.map(({ incident }) => incident));
  const rows = [
    ...(chain?.problems ?? []).filter(({ incident }) => !ids.has(incident)).map(trouble => troubleRow(trouble)),
    // The job's own approval has a banner.
    ...own
      .filter(({ kind }) => kind !== 'approval')
      .map(trouble => troubleRow(explained(trouble, entries), { isOnJobPage: true })),
  ];
  return rows.length > 0 && card(t`Needs attention`, h('ul.troubles.own', rows));
}
