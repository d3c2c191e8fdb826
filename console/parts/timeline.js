// Past, present and next starts of the jobs that are active around now.

import { get, path } from '../core/api.js';
import { h } from '../core/dom.js';
import { listen } from '../core/feed.js';
import { Live } from '../core/live.js';
import { choice } from '../core/place.js';
import { t } from '../core/texts.js';
import { MINUTE, iso, lengthText, now, offset, timeText, wall } from '../core/time.js';
import { card, distance, empty, jobLink, link, loaded, narrow, switcher } from './elements.js';
import { troubleIcon } from './inbox.js';
import { briefText, icon, lengthOf, partsText, runMark, runState, stateLegend, stateText } from './states.js';

/** @typedef {{ name: string, runs: Run[], starts: number[], trouble?: Trouble }} Row */

const [ROWS, RUNS, STARTS] = [12, 150, 100];
/** Each row costs two requests, so further jobs that need attention show only their failed run. */
const LOADED_TROUBLES = 24;
const LEAST_ACTIVE = 4;
const SPANS = [6, 60, 360, 1440];
/** How much of the width is the past. */
const PAST = 0.65;
const span = () => (SPANS.find(minutes => minutes === Number(choice('minutes'))) ?? 60) * MINUTE;

/**
 * @param {string[]} troubled The jobs that need attention, which come first.
 * @returns {Promise<Row[]>}
 */
async function load(troubled) {
  const lists = await Promise.all(
    [
      { filter: 'state:running', limit: 4 },
      { sort: 'next', limit: 4 },
      { sort: '-last', limit: ROWS },
    ].map(query => get('jobs', { ...query, fields: 'name' })),
  );
  const active = lists.flatMap(list => list.items).map(job => job.name);
  const first = troubled.slice(0, LOADED_TROUBLES);
  const names = [...new Set([...first, ...active])].slice(0, Math.max(ROWS, first.length + LEAST_ACTIVE)).sort();
  const rows = await Promise.allSettled(
    names.map(async name => {
      const [past, coming] = await Promise.all([
        get('runs', { job: name, limit: RUNS }),
        get(path`jobs/${name}/next`, { n: STARTS, to: iso(now() + span()) }),
      ]);
      const resumes = coming.paused ? Date.parse(coming.paused.until) : 0;
      return {
        name,
        runs: past.items,
        starts: coming.items.map(Date.parse).filter((/** @type {number} */ start) => start > resumes),
      };
    }),
  );
  return rows.flatMap(row => (row.status === 'fulfilled' ? [row.value] : []));
}

/** @param {Row} row */
const rowIcon = ({ trouble, runs: [run] }) =>
  trouble ? troubleIcon(trouble) : icon(run && (run.parts?.state ?? runState(run)));

/**
 * A row for every job that needs attention, followed by the other rows.
 * @param {Row[]} rows
 * @param {Map<string, Trouble>} troubles By job.
 * @returns {Row[]}
 */
const troubledFirst = (rows, troubles) => [
  ...[...troubles].map(([name, trouble]) => ({
    ...(rows.find(row => row.name === name) ?? { name, runs: trouble.last ? [trouble.last] : [], starts: [] }),
    trouble,
  })),
  ...rows.filter(({ name }) => !troubles.has(name)),
];

/** @param {Row[]} rows */
function chart(rows) {
  const [present, width] = [now(), span()];
  const [from, step] = [present - width * PAST, width / 6];
  const at = (/** @type {number} */ time) => `${(100 * Math.max(0, time - from)) / width}%`;
  const ticks = [1, 2, 3, 4, 5, 6].map(number => from - ((from + offset(from)) % step) + number * step);
  const track = (/** @type {Row} */ { runs, starts, trouble }) =>
    h(
      '.track',
      trouble?.last &&
        !runs.some(run => Date.parse(run.claimed) + lengthOf(run) > from) &&
        h('small', '← ', stateText(trouble.last.state), ' ', distance(trouble.last.claimed)),
      runs.map(run => {
        const [start, end] = [Date.parse(run.claimed), Date.parse(run.claimed) + lengthOf(run)];
        return end > from && runMark(run, { left: at(start), width: at(from + end - Math.max(start, from)) });
      }),
      starts.map(start => start > present && start < from + width && h('i.coming', { style: { left: at(start) } })),
      starts.length === STARTS && h('i.more', { style: { left: at(starts[STARTS - 1]) } }),
      h('span.unseen', runs[0] && (runs[0].parts ? partsText(runs[0].parts) : briefText(runs[0])), ' ', starts[0] && t`Next: ${timeText(starts[0])}`),
    );
  return h(
    '.timeline',
    h(
      '.axis',
      { 'aria-hidden': true },
      ticks.map(tick =>
        h(
          'span',
          { style: { left: at(tick) } },
          Math.abs(tick - present) > step / 2 && tick < from + 0.93 * width && wall(tick).slice(11, 16),
        ),
      ),
      h('span.busy', { style: { left: at(present) } }, t`now`),
    ),
    rows.map(row =>
      h(
        '.lane',
        { key: row.name },
        h('.line', rowIcon(row), jobLink(row.name)),
        track(row),
      ),
    ),
  );
}

/** Returns a renderer for the timeline. Events of runs go straight into it. */
export function timeline() {
  /**
   * Run events received since the rows were requested.
   * @type {Map<string, Run>}
   */
  const recent = new Map();
  /** @type {Map<string, Trouble>} */
  let troubles = new Map();
  const put = (/** @type {Row[]} */ rows, /** @type {Run} */ run) => {
    const row = rows.find(({ name }) => name === run.job);
    if (row) row.runs = [run, ...row.runs.filter(({ id }) => id !== run.id)].slice(0, RUNS);
  };
  const rows = new Live(async () => {
    recent.clear();
    const fresh = await load([...troubles.keys()]);
    for (const run of recent.values()) put(fresh, run);
    return fresh;
  }, ['job']);
  listen('run', run => {
    if (recent.size < 1000) recent.set(run.id, run);
    put(rows.value ?? [], run);
  });
  const legend = () =>
    h(
      '.row.legend',
      stateLegend(['succeeded', 'failed', 'killed', 'running']),
      h('span', h('i.coming'), t`Upcoming`),
      h('span', t`Jobs that need attention, then running, upcoming and recent ones`),
      link(t`All runs`, 'runs'),
    );
  return (/** @type {Trouble[]} */ current) => {
    const ofJobs = current
      .flatMap(trouble => trouble.jobs?.map(job => ({ ...trouble, job })) ?? trouble)
      .filter(({ job }) => job)
      .sort((one, other) => one.job.localeCompare(other.job));
    if (ofJobs.some(({ job }) => !troubles.has(job))) rows.reload();
    troubles = new Map(ofJobs.map(trouble => [trouble.job, trouble]));
    return card(
      t`Timeline`,
      loaded(rows, value =>
        value.length ? [chart(troubledFirst(value, troubles)), legend()] : empty(t`There are no jobs yet.`),
      ),
      switcher(
        SPANS.map(minutes => [String(minutes), lengthText(minutes * MINUTE)]),
        String(span() / MINUTE),
        minutes => narrow(rows, { minutes }),
      ),
    );
  };
}
