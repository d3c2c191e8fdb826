// The hourly agenda and maintenance windows.

import { get, getAll, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, go, mayOnTenant, tenant } from '../core/place.js';
import { pauseText } from '../core/reasons.js';
import { t } from '../core/texts.js';
import { HOUR, MINUTE, iso, lengthText, now, timeText, wall } from '../core/time.js';
import { byHour, floorTime, namedStretch } from '../logic/agenda.js';
import {
  button,
  card,
  empty,
  filterBox,
  heading,
  jobLink,
  jobsText,
  loaded,
  namesText,
  narrow,
  primaryLink,
  sentence,
  switcher,
  table,
  time,
  timeBox,
} from '../parts/elements.js';
import { endSilence } from '../parts/inbox.js';
import { loadStrip } from '../parts/load.js';
import { ask } from '../parts/overlays.js';
import { perform } from '../parts/steps.js';

/** Display limits for the agenda. */
const STARTS_OF_AN_HOUR = 8;
const HOURS_SHOWN = 200;
const PARTS = 96;

function stretch() {
  const from = Date.parse(choice('from'));
  const to = Date.parse(choice('to'));
  return from && to ? { from, to } : namedStretch(choice('range'), now());
}

function loadQuery() {
  const { from, to } = stretch();
  const minutes = [1, 5, 15, 30, 60, 120, 240].find(length => length * MINUTE * PARTS >= to - from) ?? 480;
  const first = floorTime(from, minutes * MINUTE);
  return {
    from: iso(first),
    minutes,
    n: Math.max(2, Math.min(2 * PARTS, Math.ceil((to - first) / (minutes * MINUTE)))),
  };
}

/** @param {API.AgendaJob & { instant: string, at: number }} start */
function startRow({ job, instant, at, usual_ms: usual, followers }) {
  const left = (at - floorTime(at)) / HOUR;
  const style = { left: `${100 * left}%`, width: `${100 * Math.min(1 - left, (usual ?? 0) / HOUR)}%` };
  return h(
    '.start',
    h('time.quiet', { datetime: instant }, wall(at).slice(11, 16)),
    h('div', jobLink(job), followers.length > 0 && h('small', t`then ${namesText(followers)}`)),
    h('.track.wide', h('i.mark.busy', { style })),
    h('small', usual !== null && lengthText(usual)),
  );
}

/**
 * @param {API.Agenda & ReturnType<typeof byHour>} agenda
 * @param {Set<number>} opened The hours that show all their starts.
 */
function hourList({ items, complete, frequent, hours }, opened) {
  const paused = items.filter(job => job.taken_out);
  /** @type {(title: string, jobs: API.AgendaJob[], count: (job: API.AgendaJob) => number) => Child} */
  const fold = (title, jobs, count) =>
    jobs.length > 0 &&
    h(
      'details',
      h('summary', title),
      table(jobs, [
        [t`Job`, ({ job }) => jobLink(job)],
        [t`Starts`, job => count(job).toLocaleString(), '.tight'],
      ]),
    );
  if (!items.length && complete) return empty(t`Nothing is due.`);
  return h(
    '.agenda',
    fold(t`Frequent: ${jobsText(frequent.length)}`, frequent, job => job.starts),
    fold(t`Skipped while paused: ${jobsText(paused.length)}`, paused, job => job.taken_out),
    hours.slice(0, HOURS_SHOWN).map(([hour, starts]) => {
      const shown = opened.has(hour) ? starts : starts.slice(0, STARTS_OF_AN_HOUR);
      return h(
        '.hour',
        { key: hour },
        h('b', timeText(hour)),
        h(
          'div',
          shown.map(startRow),
          shown.length < starts.length &&
            button(t`${starts.length - shown.length} more`, () => opened.add(hour), '.chip'),
        ),
      );
    }),
    (!complete || hours.length > HOURS_SHOWN) && h('p.banner', t`Partial results. Narrow the filter or time range.`),
  );
}

/** @param {API.Window} window */
const takeBack = ({ id, state, jobs, catch_up, silences }) =>
  ask(
    t`Remove this window?`,
    () =>
      state === 'catching-up'
        ? h('p', t`No more jobs will be caught up. Backfills in progress will continue.`)
        : [
            h('p', t`It will no longer pause these jobs: ${namesText(jobs)}`),
            silences.length > 0 && h('p', t`The silence for ${namesText(jobs)} will also end.`),
            state === 'open' && catch_up && h('p', t`Runs skipped so far will be caught up now.`),
          ],
    t`Remove`,
    () => send('DELETE', path`windows/${id}`, undefined, { query: { give_up: state === 'catching-up' } }),
  );

/** @param {API.AgendaSharedPause} pause */
const endPause = ({ from, reason, jobs }) =>
  ask(
    t`Remove this pause?`,
    () => h('p', t`It will no longer pause these jobs: ${namesText(jobs)}`),
    t`Remove`,
    async () => {
      const body = Date.parse(from) > now() ? { reason, planned: true, from } : { reason };
      const query = { tenant: tenant() };
      const steps = jobs.map(job => () => send('POST', path`jobs/${job}:resume`, body, { query }));
      await perform(steps, count => t`Ended pauses of ${count}`);
    },
  );

/** @param {API.Window} window */
function windowEffect({ state, jobs, behind = jobs, obstacle, catch_up, silences }) {
  if (state === 'catching-up')
    return [t`Still to catch up: ${namesText(behind)}`, obstacle && h('p.held', sentence(obstacle))];
  const held = silences.length ? t`Paused and silenced: ${namesText(jobs)}` : t`Paused: ${namesText(jobs)}`;
  return catch_up ? `${held} · ${t`Catch up afterwards`}` : held;
}

/** @param {{ windows: API.Window[], pauses: API.AgendaSharedPause[], silences: API.Silence[] }} plans */
function windowCard({ windows, pauses, silences }) {
  const rows = [
    ...windows.map(window => ({ ...window, effect: windowEffect(window), end: () => takeBack(window) })),
    ...pauses.map(pause => ({ ...pause, effect: t`Paused: ${namesText(pause.jobs)}`, end: () => endPause(pause) })),
    ...silences
      .filter(silence => silence.subject && !windows.some(window => window.silences.includes(silence.id)))
      .map(silence => ({ ...silence, effect: t`Silenced: ${silence.subject}`, end: () => endSilence(silence) })),
  ];
  return (
    rows.length > 0 &&
    card(
      t`Windows`,
      table(rows, [
        [t`Time`, ({ from, until }) => [from ? time(from) : t`now`, ' – ', time(until)], '.fixed'],
        [t`Reason`, ({ reason, effect }) => [h('b', pauseText(reason)), h('small', effect)]],
        mayOnTenant('operator') && ['', ({ end }) => button(t`Remove`, end), '.tight'],
      ]),
    )
  );
}

/** @type {View} */
export function schedule() {
  const agenda = new Live(async () => {
    const { from, to } = stretch();
    /** @type {[API.Agenda, API.StartLoad, API.Silence[], API.Window[]]} */
    const [found, load, silences, windows] = await Promise.all([
      get('agenda', { from: iso(from), to: iso(to), filter: choice('filter') }),
      get('load', loadQuery()),
      getAll('silences'),
      getAll('windows'),
    ]);
    // Removing a pause affects all its jobs, so it is shown unfiltered.
    /** @type {API.Agenda} */
    const { pauses } = choice('filter') ? await get('agenda', { to: iso(now() + MINUTE) }) : found;
    return { ...found, ...byHour(found.items, { from, to }), windows, pauses, load, silences };
  }, ['job', 'calendar']);
  const strip = loadStrip(mayOnTenant('operator') ? (from, until) => go('window', '', { from, until }) : undefined);
  const opened = new Set();
  const pick = (/** @type {string} */ range) => {
    const { from, to } = stretch();
    narrow(agenda, range === 'other' ? { from: iso(from), to: iso(to) } : { range, from: '', to: '' });
  };
  return () => [
    heading(t`Agenda`, mayOnTenant('operator') && primaryLink(t`Plan a window`, 'window')),
    h(
      '.row.filters',
      filterBox(agenda, 'filter', t`Filter`, 'backup  label:etl'),
      switcher(
        [
          ['', t`24 hours`],
          ['tonight', t`Tonight`],
          ['tomorrow', t`Tomorrow`],
          ['week', t`7 days`],
          ['other', t`Range`],
        ],
        choice('from') ? 'other' : choice('range'),
        pick,
      ),
      choice('from') && [timeBox(agenda, 'from', t`Start time`), timeBox(agenda, 'to', t`Until`)],
    ),
    loaded(agenda, value => [
      card(
        t`All jobs`,
        strip(value.load, [...value.windows, ...value.pauses]),
        mayOnTenant('operator') && h('small', t`Drag over a time range to plan a window`),
      ),
      windowCard(value),
      h('.card', hourList(value, opened)),
    ]),
  ];
}
