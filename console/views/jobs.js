// All jobs, filtered, sorted and paged by the master.

import { get, getAll } from '../core/api.js';
import { h } from '../core/dom.js';
import { listen } from '../core/feed.js';
import { stateTerm, withStateTerm } from '../core/filter.js';
import { Live } from '../core/live.js';
import { choice, may } from '../core/place.js';
import { pauseText } from '../core/reasons.js';
import { language, t } from '../core/texts.js';
import { now } from '../core/time.js';
import { pauseReasons } from '../logic/agenda.js';
import { foldedBriefs } from '../logic/shards.js';
import { bulkButtons } from '../parts/actions.js';
import {
  button,
  distance,
  empty,
  filterBox,
  heading,
  jobLink,
  jobsText,
  link,
  loaded,
  narrow,
  pager,
  refusal,
  select,
  switcher,
  table,
  time,
} from '../parts/elements.js';
import { adders, firstSteps } from '../parts/first-job.js';
import { bars, icon, jobState, scheduleText, stateText, wentWrong } from '../parts/states.js';

/** Failed jobs are the last of the problems, and their own state already marks them. */
const PROBLEM_LIMIT = 200;

/**
 * The job's state, unless that would hide an open problem.
 * @param {Job} job
 * @param {Trouble[]} troubles
 */
function jobIcon(job, troubles) {
  const state = jobState(job);
  const hasProblem = troubles.some(trouble => trouble.job === job.name || trouble.jobs?.includes(job.name));
  return hasProblem && !wentWrong(state) ? icon('lost', t`Needs attention`) : icon(state, stateText(state));
}

/**
 * @param {Job[]} jobs
 * @param {Trouble[]} troubles
 * @param {Map<string, Job>} chosen
 * @param {(filter: string) => void} filterBy
 */
function jobTable(jobs, troubles, chosen, filterBy) {
  const box = (/** @type {string} */ label, /** @type {Job[]} */ some) =>
    h('input', {
      type: 'checkbox',
      'aria-label': label,
      checked: some.every(job => chosen.has(job.name)),
      onchange: ({ target }) =>
        some.forEach(job => (target.checked ? chosen.set(job.name, job) : chosen.delete(job.name))),
    });
  const chip = (/** @type {string} */ label) =>
    button(label, () => filterBy(`label:${label.includes(' ') ? `"${label}"` : label}`), '.chip');
  const groupOf = (/** @type {Job | undefined} */ job) => (job?.name.includes('/') ? job.name.split('/')[0] : '');
  // Only in the order of names do the jobs of a group stand together.
  const isGrouped = !choice('sort') && jobs.some(groupOf);
  const rows = isGrouped ? [...jobs.filter(job => !groupOf(job)), ...jobs.filter(groupOf)] : jobs;
  const groupTitle = (/** @type {Job} */ job, /** @type {number} */ index) => {
    const group = groupOf(job);
    if (!isGrouped || group === groupOf(rows[index - 1])) return undefined;
    const members = rows.filter(other => groupOf(other) === group);
    return h('.line', may('operator') && box(t`Select group ${group}`, members), `${group}/`);
  };
  /** @type {(false | [Child, (job: Job) => Child, string?])[]} */
  const columns = [
    may('operator') && [
      [box(t`Select this page`, jobs), h('span.unseen', t`Selection`)],
      job => box(t`Select ${job.name}`, [job]),
      '.tight',
    ],
    [
      t`Job`,
      job =>
        h(
          '.line',
          jobIcon(job, troubles),
          h(
            'div',
            jobLink(job.name),
            h('small', scheduleText(job)),
            job.status.last && h('small.narrow', t`Last run`, ' ', distance(job.status.last.claimed)),
          ),
        ),
    ],
    [t`Labels`, job => job.spec?.labels?.map(chip), '.wide'],
    [t`Recent runs`, job => bars(foldedBriefs(job.status)), '.wide'],
    [t`Last run`, ({ status: { last } }) => (last ? link(distance(last.claimed), 'run', last.id) : '–'), '.wide'],
    [
      t`Next start`,
      ({ status: { next, paused } }) =>
        paused
          ? [t`Paused`, h('small.clipped', pauseText(pauseReasons(paused, now())))]
          : next
            ? [distance(next), h('small', time(next))]
            : '–',
      '.fixed',
    ],
  ];
  return table(rows, columns, groupTitle);
}

/** @type {View} */
export function jobs() {
  /** @type {Map<string, Job>} */
  const chosen = new Map();
  const list = new Live(async () => {
    /** @type {Page<Job>} */
    const page = await get('jobs', {
      filter: choice('filter'),
      sort: choice('sort'),
      cursor: choice('cursor'),
      count: 1,
      runs: 20,
      language,
    });
    for (const job of page.items) if (chosen.has(job.name)) chosen.set(job.name, job);
    return page;
  }, ['job', 'run', 'skip']);
  /** @type {Live<API.AttentionList>} */
  const attention = new Live(() => get('attention', { limit: PROBLEM_LIMIT }), ['job'], 10_000);
  // Deselects off-page jobs that change, so that actions never use stale data.
  listen(
    'job',
    ({ name, deleted }) => (deleted || !list.value?.items.some(job => job.name === name)) && chosen.delete(name),
  );
  const pages = pager(list);
  const filterBy = (/** @type {string} */ filter) => narrow(list, { filter });
  const chooseAll = async () => {
    for (const job of await getAll('jobs', { filter: choice('filter') })) chosen.set(job.name, job);
  };
  const unseen = (/** @type {Job[]} */ shown) => {
    const count = chosen.size - shown.filter(job => chosen.has(job.name)).length;
    if (count === 1) return h('span', t`1 of them is not on this page`);
    return count > 0 && h('span', t`${count} of them are not on this page`);
  };
  const selection = (/** @type {Job[]} */ shown, /** @type {number} */ total) =>
    h(
      '.row.selection',
      h('b', t`${chosen.size} selected`),
      unseen(shown),
      bulkButtons([...chosen.values()], () => chosen.clear()),
      chosen.size < total && button(t`Select all ${total}`, chooseAll, '.plain'),
      button(t`Select none`, () => chosen.clear(), '.plain'),
    );
  return () => [
    heading(t`Jobs`, adders()),
    h(
      '.row.filters',
      filterBox(list, 'filter', t`Filter`, 'backup  state:failed  label:etl  node:n2  next<1h'),
      switcher(
        [
          ['', t`All`],
          ['state:failed,timed-out,lost', t`Failed`],
          ['state:running', t`Running`],
          ['state:paused', t`Paused`],
        ],
        stateTerm(choice('filter')),
        term => filterBy(withStateTerm(choice('filter'), term)),
      ),
      select(
        {
          'aria-label': t`Order`,
          value: choice('sort'),
          onchange: event => narrow(list, { sort: event.target.value }),
        },
        [
          ['', t`By name`],
          ['next', t`By next start`],
          ['-last', t`By last run`],
          ['-updated', t`By last edit`],
        ],
      ),
    ),
    loaded(list, ({ items, total = 0 }) => [
      !list.problem && attention.problem && refusal(attention.problem),
      total
        ? h(
            '.card',
            jobTable(items, attention.value?.items ?? [], chosen, filterBy),
            h('.heading', h('span.quiet', { role: 'status' }, jobsText(total)), pages()),
          )
        : choice('filter')
          ? h(
              '.card',
              empty(
                t`No job matches this filter.`,
                button(t`Show all`, () => filterBy('')),
              ),
            )
          : firstSteps(),
      chosen.size > 0 && selection(items, total),
    ]),
  ];
}
