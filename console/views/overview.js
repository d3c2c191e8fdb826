// The overview: cluster health, open problems and current activity.

import { get } from '../core/api.js';
import { h } from '../core/dom.js';
import { feed } from '../core/feed.js';
import { Live } from '../core/live.js';
import { go } from '../core/place.js';
import { t } from '../core/texts.js';
import { HOUR, iso, now } from '../core/time.js';
import { button, card, jobsText, link, loaded } from '../parts/elements.js';
import { firstSteps } from '../parts/first-job.js';
import { inbox } from '../parts/inbox.js';
import { loadStrip } from '../parts/load.js';
import { icon } from '../parts/states.js';
import { timeline } from '../parts/timeline.js';

/** @typedef {{ members: Member[], troubles: Page<Trouble> & { elsewhere?: Record<string, number> }, jobs: number, running: number }} Standing */

/** With more rows of problems, the timeline would be pushed off the screen. */
const ROWS = 4;
const PAGE_SIZE = 100;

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
  const isHeld = items.some(({ kind }) => kind === 'hold');
  const [state, words] = !isCurrent
    ? ['new', t`Cluster status unknown`]
    : !able || isHeld
      ? ['lost', isHeld ? t`The cluster is on hold` : t`No nodes available`]
      : items.some(({ kind, job }) => !job && kind !== 'homeless')
        ? ['lost', t`The cluster needs attention`]
        : total
          ? [
              'lost',
              total === 1
                ? t`The cluster is healthy. 1 job needs attention.`
                : t`The cluster is healthy. ${total} jobs need attention.`,
            ]
          : Object.keys(elsewhere).length
            ? ['lost', t`Other tenants need attention`]
            : ['succeeded', t`Everything is healthy`];
  return h(
    '.verdict',
    icon(state),
    h(
      'div',
      h('h1', words),
      h(
        '.row.quiet',
        link(t`${able} of ${nodes.length} nodes available`, 'nodes'),
        link(jobsText(jobs), 'jobs'),
        link(t`${running} running`, 'runs', '', { state: 'running' }),
      ),
    ),
  );
}

/** @param {[string, number]} other A tenant, and how many problems it has. */
const tenantRow = ([name, count]) =>
  h('li', { key: `tenant ${name}` }, icon('lost'), link(t`${count} in tenant ${name}`, '', '', { tenant: name }));

/** @type {View} */
export function overview() {
  let limit = PAGE_SIZE;
  let isExpanded = false;
  const standing = new Live(() => load(limit), ['run', 'job', 'node'], 10_000);
  const day = new Live(() => get('load', { from: iso(now() - (now() % (HOUR / 4))) }), ['job', 'calendar'], 300_000);
  const around = timeline();
  const strip = loadStrip((from, to) => go('schedule', '', { from, to }));
  const showMore = () => {
    limit = Math.min(1000, limit + PAGE_SIZE);
    standing.reload();
  };
  return () => [
    !standing.value && h('h1', t`Overview`),
    loaded(standing, value => {
      const { items, total = 0, elsewhere = {} } = value.troubles;
      const others = Object.entries(elsewhere);
      const rows = inbox(items);
      const toggle = () => (isExpanded = !isExpanded);
      return [
        verdict(value, !feed.lostAt && !standing.problem),
        total + others.length > 0 &&
          card(
            t`Needs attention`,
            h('ul.troubles', isExpanded ? rows : rows.slice(0, ROWS), others.map(tenantRow)),
            rows.length > ROWS && button(isExpanded ? t`Show fewer` : t`Show all ${total}`, toggle),
            total > items.length &&
              (isExpanded || rows.length <= ROWS) &&
              button(t`${total - items.length} more`, showMore),
          ),
        value.jobs
          ? [around(items), card(t`Next 24 hours`, loaded(day, strip), link(t`Agenda`, 'schedule'))]
          : firstSteps(),
      ];
    }),
  ];
}
