// Plans a time in which some jobs do not start, and lists beforehand what that takes out.

import { Problem, get, getAll, path, problemOf, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, choose, go, tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { HOUR, iso, now, timeText } from '../core/time.js';
import { listOf } from '../editor/typing.js';
import { filterOfPatterns, floorTime, isNamedBy } from '../logic/agenda.js';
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
  refusal,
  table,
  timeBox,
} from '../parts/elements.js';
import { notify } from '../parts/overlays.js';
import { perform } from '../parts/steps.js';

const INSTANTS_SHOWN = 4;
const JOBS_SHOWN = 100;

/** What the form asks for, as one text: a plan counts only for the form that it was made of. */
const wish = () => JSON.stringify(['jobs', 'from', 'until'].map(choice));

async function loadPlan() {
  const asked = wish();
  const patterns = listOf(choice('jobs'));
  const from = Math.max(now(), Date.parse(choice('from')));
  const until = Date.parse(choice('until'));
  if (!patterns.length || !from || !until) return null;
  if (until <= from)
    throw new Problem({ status: 422, detail: t`The window has to end after it begins, and after now.` });
  const filter = filterOfPatterns(patterns);
  /** @type {[API.Agenda, API.Agenda, Job[]]} */
  const [agenda, all, found] = await Promise.all([
    get('agenda', { from: iso(from), to: iso(until), filter }),
    get('agenda', { from: iso(from), to: iso(until) }),
    getAll('jobs', { filter, fields: 'name,status.paused' }),
  ]);
  const jobs = found.map(({ name }) => name).filter(name => isNamedBy(patterns, name));
  const idle = patterns.find(pattern => !jobs.some(name => isNamedBy([pattern], name)));
  if (idle)
    throw new Problem({ status: 422, detail: t`No job is called ${idle}. A last * stands for any rest of a name.` });
  const items = agenda.items.filter(({ job, starts }) => starts && isNamedBy(patterns, job));
  const cut = all.items.filter(
    ({ job, starts, followers }) =>
      starts && !isNamedBy(patterns, job) && followers.some(name => isNamedBy(patterns, name)),
  );
  const reasons = found
    .filter(({ name }) => isNamedBy(patterns, name))
    .flatMap(job => job.status.paused?.parts ?? [])
    .map(part => part.reason);
  return { asked, patterns, from, until, jobs, items, cut, reasons, complete: agenda.complete && all.complete };
}

/** @typedef {NonNullable<Awaited<ReturnType<typeof loadPlan>>>} Plan */

/** @param {Plan} plan */
const planView = ({ jobs, items, cut, complete }) => [
  h('p.lead', { role: 'status' }, t`Starts taken out: ${items.reduce((sum, item) => sum + item.starts, 0)}`),
  items.length > 0 &&
    table(items.slice(0, JOBS_SHOWN), [
      [
        t`Job`,
        ({ job, followers }) => [jobLink(job), followers.length > 0 && h('small', t`then ${namesText(followers)}`)],
      ],
      [
        t`Starts`,
        ({ instants, starts }) =>
          namesText(
            instants.slice(0, INSTANTS_SHOWN).map(at => timeText(at)),
            starts,
          ),
      ],
    ]),
  cut.length > 0 &&
    h('p.banner', t`These start, and their chains stop at a paused job: ${namesText(cut.map(item => item.job))}`),
  (!complete || items.length > JOBS_SHOWN) && h('p.banner', t`This is not all. Narrow the filter, or the time.`),
  h('p.quiet', t`Paused: ${namesText(jobs)}`),
  h(
    'p.quiet',
    t`The starts are skipped; Backfill on a job's page catches them up. Runs under way go on, and a chain stops at a paused job. Timers wait.`,
  ),
];

/**
 * @param {Plan} plan
 * @param {FormData} form
 */
async function save({ patterns, from, until, jobs, reasons }, form) {
  // Pauses with one reason are one pause, which the window's end must not take with it.
  if (reasons.includes(String(form.get('reason'))))
    throw new Problem({ detail: t`One of these jobs is paused for that reason already. Give another.` });
  const query = { tenant: tenant() };
  const shared = { reason: form.get('reason'), from: from > now() ? iso(from) : undefined };
  const steps = jobs.map(
    job => () => send('POST', path`jobs/${job}:pause`, { ...shared, until: iso(until) }, { query }),
  );
  const isWhole = await perform(steps, count => t`Planned a window for ${count}`);
  const length = `${Math.ceil((until - Math.max(from, now())) / 1000)}s`;
  try {
    // A job whose pause was refused goes on running, and must not do so unheard.
    for (const subject of isWhole && form.has('silence') ? patterns : [])
      await send('POST', 'silences', { ...shared, subject, for: length }, { query });
  } catch (error) {
    notify([t`The window is planned, but not all its alerts are silenced.`, refusal(problemOf(error))]);
  }
  go('schedule');
}

/** @type {View} */
export function planWindow() {
  const hour = floorTime(now() + HOUR);
  if (!choice('from')) choose({ from: iso(hour), until: iso(hour + 2 * HOUR) });
  const plan = new Live(loadPlan, ['job']);
  const shown = () => !plan.problem && plan.value?.asked === wish() && plan.value;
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
          field(t`Begins`, timeBox(plan, 'from', t`Begins`)),
          field(t`Until`, timeBox(plan, 'until', t`Until`)),
        ),
        input(t`Reason`, 'reason', { required: true }),
        checkbox(t`Also silence their alerts; a * also covers nodes whose names fit`, { name: 'silence' }),
        h(
          '.row',
          h('button.primary', { disabled: !shown() }, t`Save`),
          button(t`Cancel`, () => go('schedule'), '.plain'),
        ),
      ),
      card(
        t`What it takes out`,
        loaded(plan, value => (value ? planView(value) : h('p.quiet', t`Name the jobs, or write * for all.`))),
      ),
    ),
  ];
}
