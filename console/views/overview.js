// Is the cluster sound, what needs somebody, and what goes on.

import { get } from '../core/api.js';
import { h } from '../core/dom.js';
import { feed } from '../core/feed.js';
import { Live } from '../core/live.js';
import { may } from '../core/place.js';
import { t } from '../core/texts.js';
import { HOUR, iso, now, timeText, wall } from '../core/time.js';
import { jobsText, startAgain } from '../parts/actions.js';
import { button, card, distance, jobLink, link, linkButton, loaded, sentence } from '../parts/elements.js';
import { pieces } from '../parts/log-text.js';
import { icon, outcomeText } from '../parts/states.js';
import { timeline } from '../parts/timeline.js';
import { firstSteps } from './jobs.js';

/** @typedef {{ members: Member[], troubles: Page<Trouble> & { elsewhere?: Record<string, number> }, jobs: number, running: number }} Standing */

/**
 * @param {number} limit
 * @returns {Promise<Standing>}
 */
async function load(limit) {
  const count = (filter = '') => get('jobs', { filter, count: 1, limit: 1, fields: 'name' }).then(page => page.total);
  const [members, troubles, jobs, running] = await Promise.all([
    get('nodes'),
    get('attention', { limit }),
    count(),
    count('state:running'),
  ]);
  return { members: members.items, troubles, jobs, running };
}

/**
 * @param {Standing} standing
 * @param {boolean} isCurrent
 */
function verdict({ members, troubles: { total = 0, items, elsewhere = {} }, jobs, running }, isCurrent) {
  const nodes = members.filter(member => member.role === 'node' && member.state !== 'left');
  const able = nodes.filter(node => node.state === 'alive' && !node.draining).length;
  const [state, words] = !isCurrent
    ? ['new', t`Nothing is known just now`]
    : !able
      ? ['lost', t`No node takes runs`]
      : items.some(({ kind, job }) => !job && kind !== 'homeless')
        ? ['lost', t`The cluster needs you`]
        : total
          ? [
              'lost',
              total === 1
                ? t`The cluster is sound. One job needs you.`
                : t`The cluster is sound. ${total} jobs need you.`,
            ]
          : Object.keys(elsewhere).length
            ? ['lost', t`Other tenants need you`]
            : ['succeeded', t`All is well`];
  return h(
    '.verdict',
    icon(state),
    h(
      'div',
      h('h1', words),
      h(
        '.row.quiet',
        link(t`${able} of ${nodes.length} nodes take runs`, 'nodes'),
        link(jobsText(jobs), 'jobs'),
        link(t`${running} running`, 'runs', '', { state: 'running' }),
        Object.entries(elsewhere).map(([tenant, count]) => link(t`${count} in tenant ${tenant}`, '', '', { tenant })),
      ),
    ),
  );
}

/**
 * What is known of a trouble besides what it is.
 * @param {Trouble} trouble
 */
const marks = ({ unstable, paused, well_since, silence }) => [
  unstable && ` · ${t`Unstable`}`,
  paused && ` · ${t`Paused`}`,
  well_since && [` · ${t`Well again`} `, distance(well_since)],
  silence && ` · ${silence.incident ? t`${silence.by} has it` : t`Silenced by ${silence.by}`}`,
];

/** @param {Trouble} trouble */
function troubleRow(trouble) {
  const { kind, job, name, what, what_coded, hint, run, last, count = 0, said } = trouble;
  const isTyped = ['sealed', 'messages', 'worker', 'timers'].includes(kind);
  const row = count > 1 && ` · ${t`${count < 20 ? count : '20+'} times in a row`}`;
  return h(
    'li',
    { key: `${kind} ${job || name + what}` },
    icon(last?.state ?? (kind === 'approval' ? 'running' : 'lost')),
    h(
      '.grow',
      job ? jobLink(job) : h('b', name),
      ' ',
      h(
        'span.quiet',
        last ? [outcomeText(last), row, ' · ', distance(last.finished ?? last.claimed)] : sentence(what_coded ?? what),
        marks(trouble),
      ),
      said &&
        h(
          'code.clipped',
          pieces(said).map(piece => piece.text),
        ),
    ),
    h(
      '.row',
      kind === 'restore' && h('code', 'rota cluster restore FILE'),
      isTyped && h('code', hint),
      kind !== 'restore' &&
        !isTyped &&
        (run ? linkButton(kind === 'approval' ? t`Answer` : t`Log`, 'run', run) : job ? linkButton(t`Why?`, 'why', job) : linkButton(t`Nodes`, 'nodes')),
      last && may('operator') && button(t`Start again`, () => startAgain(last)),
    ),
  );
}

/** @param {{ complete: boolean, items: { from: string, starts: number, jobs: string[] }[] }} load */
function loadChart({ items, complete }) {
  const peak = items.reduce((most, item) => (item.starts > most.starts ? item : most));
  const total = items.reduce((sum, item) => sum + item.starts, 0);
  if (!total) return h('p.quiet', complete ? t`Nothing is due.` : t`Loading…`);
  return [
    h(
      '.load',
      { 'aria-hidden': true },
      items.map(({ from, starts, jobs }, index) =>
        h(
          'i',
          {
            title: `${timeText(from)} · ${starts} · ${jobs.join(', ')}`,
            style: { height: `${(100 * starts) / peak.starts}%` },
          },
          index < 86 && /(00|04|08|12|16|20):00:00/.test(wall(from)) && h('span', wall(from).slice(11, 16)),
        ),
      ),
    ),
    h(
      'p.quiet',
      t`Starts: ${total}. The busiest quarter of an hour has ${peak.starts}, from ${timeText(peak.from)}.`,
      ' ',
      !complete && t`There are more jobs than could be counted.`,
    ),
  ];
}

/** @type {View} */
export function overview() {
  let limit = 5;
  const standing = new Live(() => load(limit), ['run', 'job', 'node'], 10_000);
  const day = new Live(() => get('load', { from: iso(now() - (now() % (HOUR / 4))) }), ['job', 'calendar'], 300_000);
  const around = timeline();
  const showMore = () => {
    limit = Math.min(1000, limit + 50);
    standing.reload();
  };
  return () => [
    !standing.value && h('h1', t`Overview`),
    loaded(standing, value => {
      const { items, total = 0 } = value.troubles;
      const order = [...items].sort((one, other) => one.job.localeCompare(other.job));
      return [
        verdict(value, !feed.lostAt && !standing.problem),
        total > 0 &&
          card(
            t`Needs you`,
            h('ul.troubles', order.map(troubleRow)),
            total > items.length && button(t`${total - items.length} more`, showMore),
          ),
        value.jobs ? [around(), card(t`The coming day`, loaded(day, loadChart))] : firstSteps(),
      ];
    }),
  ];
}
