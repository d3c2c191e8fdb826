// Plans a maintenance window, with a preview of the affected runs.

import { get, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, choose, go } from '../core/place.js';
import { said } from '../core/reasons.js';
import { t } from '../core/texts.js';
import { HOUR, iso, now, timeText } from '../core/time.js';
import { listOf } from '../editor/typing.js';
import { filterOfNames, floorTime } from '../logic/agenda.js';
import {
  TYPING_MS,
  button,
  card,
  checkbox,
  field,
  heading,
  input,
  jobLink,
  loaded,
  namesText,
  narrow,
  switcher,
  table,
  timeBox,
} from '../parts/elements.js';

const INSTANTS_SHOWN = 4;
const JOBS_SHOWN = 100;

/** The form's values as a request body. */
const wish = () => ({
  jobs: listOf(choice('jobs')),
  from: choice('from'),
  until: choice('until'),
  catch_up: choice('starts') === 'catch-up',
});

async function loadPlan() {
  const asked = wish();
  if (!asked.jobs.length || !asked.from || !asked.until) return null;
  /** @type {API.Window} */
  const {
    from,
    until: to,
    starts,
    paused: jobs = [],
    warnings = [],
  } = await send('POST', 'windows', asked, { query: { dry_run: true } });
  /** @type {API.Agenda} */
  const agenda = await get('agenda', { from, to, filter: filterOfNames(jobs) });
  const own = new Set(jobs);
  const items = agenda.items.filter(item => item.starts && own.has(item.job));
  return { asked, starts, jobs, items, warnings, complete: agenda.complete };
}

/** @typedef {NonNullable<Awaited<ReturnType<typeof loadPlan>>>} Plan */

/** @param {Plan} plan */
const planView = ({ asked, starts, jobs, items, warnings, complete }) => [
  h('p.lead', { role: 'status' }, t`Affected runs: ${starts}`),
  items.length > 0 &&
    table(items.slice(0, JOBS_SHOWN), [
      [
        t`Job`,
        ({ job, followers }) => [jobLink(job), followers.length > 0 && h('small', t`then ${namesText(followers)}`)],
      ],
      [
        t`Due`,
        ({ instants, starts }) =>
          namesText(
            instants.slice(0, INSTANTS_SHOWN).map(at => timeText(at)),
            starts,
          ),
      ],
    ]),
  warnings.map(warning => h('p.banner', said(warning))),
  (!complete || items.length > JOBS_SHOWN) && h('p.banner', t`Partial results. Narrow the filter or time range.`),
  h('p.quiet', t`Paused: ${namesText(jobs)}`),
  h(
    'p.quiet',
    asked.catch_up
      ? t`After the window, each skipped run is caught up with its original scheduled time, and stopped chains continue. A regular run that overlaps a catch-up run may be skipped.`
      : t`These runs will be skipped.`,
    ' ',
    t`Active runs continue, chains stop at paused jobs, and timers are deferred.`,
  ),
];

/**
 * @param {Plan} plan
 * @param {FormData} form
 */
async function save({ asked }, form) {
  await send('POST', 'windows', { ...asked, reason: form.get('reason'), silence: form.has('silence') }, { once: true });
  go('schedule');
}

/** @type {View} */
export function planWindow() {
  const hour = floorTime(now() + HOUR);
  if (!choice('from')) choose({ from: iso(hour), until: iso(hour + 2 * HOUR) });
  const plan = new Live(loadPlan, ['job']);
  // A preview is valid only while the form is unchanged.
  const shown = () => !plan.problem && JSON.stringify(plan.value?.asked) === JSON.stringify(wish()) && plan.value;
  const onsubmit = (/** @type {any} */ event) => {
    const seen = shown();
    return seen && save(seen, new FormData(event.target));
  };
  return () => [
    heading(t`Plan a window`),
    h(
      '.columns.even',
      h(
        'form.card',
        { onsubmit },
        input(t`Jobs`, 'jobs', {
          draft: choice('jobs'),
          required: true,
          placeholder: 'db/*, billing/report',
          oninput: event => narrow(plan, { jobs: event.target.value }, TYPING_MS),
        }),
        h(
          '.fields',
          field(t`Start time`, timeBox(plan, 'from', t`Start time`)),
          field(t`Until`, timeBox(plan, 'until', t`Until`)),
        ),
        input(t`Reason`, 'reason', { required: true }),
        switcher(
          [
            ['', t`Skip runs`],
            ['catch-up', t`Catch up afterwards`],
          ],
          choice('starts'),
          starts => narrow(plan, { starts }),
        ),
        checkbox(t`Also silence their alerts (patterns with * also match node names)`, { name: 'silence' }),
        h(
          '.row',
          h('button.primary', { disabled: !shown() }, t`Save`),
          button(t`Cancel`, () => go('schedule'), '.plain'),
        ),
      ),
      card(
        t`Impact`,
        loaded(plan, value => (value ? planView(value) : h('p.quiet', t`Enter job names, or * for all jobs.`))),
      ),
    ),
  ];
}
