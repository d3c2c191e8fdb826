// A job's page: its problems, what happened at each scheduled time, and its definition.

import { get, getAll, path, problemOf, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { Live } from '../core/live.js';
import { itemsUntil } from '../core/pages.js';
import { address, choice, go, may, ownApp, place } from '../core/place.js';
import { pauseText } from '../core/reasons.js';
import { language, t } from '../core/texts.js';
import { needsSeconds, now, timeText } from '../core/time.js';
import { allFields } from '../editor/fields.js';
import { difference } from '../editor/form.js';
import { changes, expanded } from '../editor/spec.js';
import { pauseReasons } from '../logic/agenda.js';
import { memberURL } from '../logic/fleet.js';
import { currentFailure } from '../logic/history.js';
import { pauseButtons, remove, rename, start } from '../parts/actions.js';
import { backfill, backfillCard } from '../parts/backfills.js';
import { chainCard, failedStepBanner } from '../parts/chain.js';
import { audienceLine } from '../parts/audience.js';
import { channelErrors } from '../parts/channel-errors.js';
import { liveComparison } from '../parts/comparison.js';
import { scriptCard, settingsCard } from '../parts/definition.js';
import { durationChart } from '../parts/durations.js';
import {
  actionMenu,
  button,
  card,
  distance,
  heading,
  link,
  linkButton,
  loaded,
  narrow,
  pager,
  refusal,
  sentence,
  switcher,
  table,
  time,
  warnings,
} from '../parts/elements.js';
import { historyList, historyStrip } from '../parts/history.js';
import { failingNodeBanner, loadChain, obstacleBanner, problemCard } from '../parts/job-problems.js';
import { ask, notify } from '../parts/overlays.js';
import { icon, jobState, scheduleText, stateText, wentWrong } from '../parts/states.js';
import { answerButtons } from '../parts/steering.js';
import { retryTimers, timerTable } from './timers.js';

const shownVersions = 10;
const shownRows = 8;

/** @param {Job} job */
const hasTimers = job => job.spec?.timers || job.spec?.hook;

/**
 * Translates the `hidden` marker that replaces a ping UUID which the user may not see.
 * @param {Mapping} spec
 */
const shown = spec => (spec.ping?.uuid === 'hidden' ? { ...spec, ping: { ...spec.ping, uuid: t`hidden` } } : spec);

/**
 * @param {Job} job
 * @param {Mapping[]} versions
 */
function versionTable(job, versions) {
  const since = (/** @type {Mapping} */ old) => changes(expanded(job.spec ?? {}), expanded(old.spec ?? job.spec ?? {}));
  const restore = (/** @type {Mapping} */ old) =>
    ask(
      t`Save these changes?`,
      () => difference(since(old)),
      t`Restore`,
      () => send('POST', path`jobs/${job.name}/versions/${old.version}:restore`, {}, { version: job.version }),
    );
  return table(
    versions.slice(0, shownVersions).map(old => ({ id: old.version, old })),
    [
      [t`Version`, ({ id }) => id, '.tight'],
      [
        t`Change`,
        ({ old }) => [
          old.updated_by,
          ' · ',
          distance(old.updated),
          old.diff.length
            ? h('small', h('code', old.diff.join('\n')))
            : h('small', old.version === 1 ? t`First version` : t`No settings changed`),
        ],
      ],
      may('editor') && ['', ({ old }) => since(old).length > 0 && button(t`Restore`, () => restore(old)), '.tight'],
    ],
  );
}

/** @param {Mapping} trigger */
async function cancelStart({ id, instant }) {
  await send('DELETE', path`triggers/${id}`);
  notify(t`The start for ${timeText(instant)} was cancelled.`);
  refresh();
}

/** @param {string} name */
const cancelStarts = name =>
  ask(
    t`Cancel all waiting starts of ${name}?`,
    () => h('p', t`Their scheduled times will not run. Runs in progress continue.`),
    t`Cancel starts`,
    async () => {
      let left;
      do ({ left } = await send('DELETE', path`jobs/${name}/triggers`, undefined, { query: { limit: 500 } }));
      while (left);
    },
  );

/**
 * @param {string} name
 * @param {Mapping[]} triggers
 */
const waitingStarts = (name, triggers) =>
  triggers.length > 0 &&
  card(
    t`Waiting`,
    table(triggers, [
      [t`Due`, trigger => time(trigger.instant)],
      [t`Reason`, trigger => sentence(trigger.waits_coded ?? trigger.waits)],
      may('operator') && [
        '',
        trigger => button(t`Cancel`, () => cancelStart(trigger)),
        '.tight',
      ],
    ]),
    may('operator') && triggers.length > 1 && button(t`Cancel all`, () => cancelStarts(name)),
  );

/**
 * @param {string} name
 * @param {API.Timer[]} timers
 */
const failedTimersCard = (name, timers) =>
  timers.length > 0 &&
  card(
    t`Failed timers`,
    timerTable(timers),
    link(t`All`, 'timers', name, { state: 'failed' }),
    may('operator') && timers.length > 1 && button(t`Retry these ${timers.length}`, () => retryTimers(timers)),
  );

/** @param {Job} job */
const actions = job => [
  linkButton(t`Why not?`, 'why', job.name),
  hasTimers(job) && linkButton(t`Timers`, 'timers', job.name),
  job.spec?.hook && linkButton(t`Deliveries`, 'deliveries', job.name),
  may('editor') && linkButton(t`Edit`, 'edit', job.name),
  may('operator') && [pauseButtons([job]), !job.spec?.ping && button(t`Start now`, () => start(job), '.primary')],
  actionMenu(
    may('operator') && job.spec?.schedule && button(t`Backfill`, () => backfill(job.name)),
    may('editor') && [
      linkButton(t`Copy`, 'edit', '', { copy: job.name }),
      button(t`Rename`, () => rename(job)),
      button(t`Delete`, () => remove([job], () => go('jobs')), '.destructive'),
    ],
  ),
];

/**
 * @param {Job} job
 * @param {Trouble[]} troubles
 * @param {API.Audience} [audience]
 */
function introduction(job, [trouble], audience) {
  const { paused, planned_pauses: planned = [] } = job.status;
  const state = jobState(job);
  const mark = trouble && !wentWrong(state) ? icon('lost', t`Needs attention`) : icon(state, stateText(state));
  return [
    job.spec?.description && h('p', job.spec.description),
    h(
      '.row.summary',
      h('span.line', mark, scheduleText(job)),
      job.spec?.owner && h('span', t`Owned by ${job.spec.owner}`),
      audience && h('span', t`If it fails:`, ' ', audienceLine(audience)),
    ),
    channelErrors(audience?.items.map(({ channel }) => channel) ?? []),
    job.unreadable && h('.refusal', job.unreadable),
    warnings(job.status),
    job.set && h('p.quiet', t`Applied from files in set ${job.set}`),
    paused &&
      h(
        'p.banner',
        h('b', paused.until ? t`Paused until ${timeText(paused.until)}` : t`Paused`),
        ' ',
        pauseText(pauseReasons(paused, now())),
      ),
    planned.map(({ since, until, reason }) =>
      h(
        'p.banner',
        link(t`A pause is planned from ${timeText(since)} to ${until && timeText(until)}`, 'schedule'),
        reason && [' · ', pauseText(reason)],
      ),
    ),
  ];
}

/**
 * @param {Job} job
 * @param {Member[]} members
 */
function pingCard({ spec, uid }, members) {
  const watcher = members.find(({ state, tags }) => state === 'alive' && 'rota.pings' in tags);
  if (!watcher)
    return h('p.banner', t`No member accepts pings, so this job is not monitored. Run a node with ${'--compat ping'}.`);
  const line = `curl -m 10 --retry 5 ${memberURL(watcher, location.protocol)}/ping/${spec.ping.uuid ?? uid}/$?`;
  return (
    spec.ping.uuid !== 'hidden' &&
    card(
      t`Run this when your task finishes`,
      h('pre', line),
      button(t`Copy command`, () => navigator.clipboard.writeText(line)),
    )
  );
}

/** @param {Run} run */
const approvalBanner = ({ id, approval }) =>
  approval &&
  h(
    '.heading.banner',
    link(approval.question || t`Awaiting approval`, 'run', id),
    may('operator') && h('.row', answerButtons(id)),
  );

/**
 * Goes to the job's new address if it is missing because of a rename, which only its verdicts know of.
 * @param {string} name
 * @param {unknown} error
 * @returns {Promise<never>}
 */
async function followRename(name, error) {
  if (problemOf(error).status !== 404) throw error;
  const { reason } = await get(path`jobs/${name}/why`).catch(problemOf);
  const isStillHere = place.view === 'job' && place.name === name;
  if (isStillHere && ['job-renamed', 'renamed-by-code'].includes(reason?.code))
    location.replace(address('job', reason.values.new, { at: choice('at') }));
  throw error;
}

/** @param {string} name */
async function loadJob(name) {
  /** @type {[Job, Page<Run>, Page<Mapping>]} */
  const [job, runs, triggers] = await Promise.all([
    get(path`jobs/${name}`, { language }),
    get(path`jobs/${name}/runs`, { state: 'running', limit: 10 }),
    get('triggers', { job: name, limit: 10 }),
  ]);
  /** @type {Member[] | undefined} */
  const members = job.spec?.ping && (await getAll('nodes'));
  /** @type {API.Timer[]} */
  const failedTimers = hasTimers(job) ? (await get(path`jobs/${name}/timers`, { state: 'failed', limit: 5 })).items : [];
  return { job, members, failedTimers, running: runs.items, triggers: triggers.items };
}

/**
 * Returns a renderer for the card of a job's durations.
 * @param {string} name
 */
function durations(name) {
  const days = () => (choice('days') === '90' ? '90' : '30');
  const stats = new Live(() => get(path`jobs/${name}/stats`, { days: days() }), ['job'], 10_000);
  return () =>
    card(
      t`Durations`,
      loaded(stats, value => durationChart(name, value)),
      switcher(
        [
          ['30', t`30 days`],
          ['90', t`90 days`],
        ],
        days(),
        days => narrow(stats, { days }),
      ),
    );
}

/**
 * Returns a renderer for the card of a job's scheduled times.
 * @param {string} name
 * @param {Live<API.JobHistory>} history
 */
function historyCard(name, history) {
  const pages = pager(history);
  const list = historyList(name);
  let isExpanded = false;
  /** @type {(job: Job, page: API.JobHistory) => Child} */
  const content = (job, { items }) => {
    const rows = list(items);
    const isCut = !isExpanded && rows.length > shownRows;
    return [
      historyStrip(name, items),
      hasTimers(job)
        ? link(t`See Timers for this job's runs`, 'timers', name)
        : !job.status.last && !items.some(({ kind }) => kind === 'time') && h('p.quiet', t`Not run yet`),
      h('ol.history', isCut ? rows.slice(0, shownRows) : rows),
      h(
        '.heading',
        rows.length > shownRows && button(isCut ? t`Show earlier` : t`Show fewer`, () => (isExpanded = isCut)),
        !isCut && pages(),
      ),
    ];
  };
  return (/** @type {Job} */ job) =>
    card(
      t`History`,
      loaded(history, page => content(job, page)),
      choice('at') && link(t`Show the newest`, 'job', name),
      (job.status.last || !hasTimers(job)) && link(t`All runs`, 'runs', '', { job: name }),
    );
}

/** @type {View} */
export function job(name) {
  const route = path`jobs/${name}`;
  const state = new Live(() => loadJob(name).catch(error => followRename(name, error)), ['job', 'run']);
  /** @type {Live<API.Instants>} */
  const next = new Live(() => get(`${route}/next`, { n: 5 }), ['job', 'run', 'skip']);
  const chain = new Live(() => loadChain(name), ['job', 'run', 'skip'], 10_000);
  const audience = new Live(async () => (ownApp() ? undefined : get(`${route}/audience`)), ['job']);
  const backfills = new Live(() => get('backfills', { job: name, limit: 3 }), [], 5000);
  /** @type {Live<Mapping[]>} */
  const versions = new Live(
    () =>
      itemsUntil(
        cursor => get(`${route}/versions`, { cursor }),
        items => items.length >= shownVersions,
      ),
    ['job'],
  );
  /** @type {Live<API.AttentionList>} */
  const attention = new Live(() => get('attention', { job: name }), ['job', 'run', 'skip'], 10_000);
  /** @type {Live<API.JobHistory>} */
  const history = new Live(
    () => get(`${route}/history`, { to: choice('at'), cursor: choice('cursor') }),
    ['job', 'run', 'skip'],
    10_000,
  );
  const [chart, times, compared] = [durations(name), historyCard(name, history), liveComparison()];
  const troubles = () => attention.value?.items ?? [];
  const entries = () => history.value?.items ?? [];
  const recentFailure = () => currentFailure(entries()) ?? troubles()[0]?.last?.id;
  const starts = (/** @type {API.Instants} */ { items, time_zone }) =>
    h(
      'ol.starts',
      items.map(due => h('li', time(due, time_zone, needsSeconds(items)))),
    );
  return () => [
    heading(name, state.value && actions(state.value.job)),
    loaded(state, ({ job, members, failedTimers, running, triggers }) => [
      introduction(job, troubles(), audience.value),
      running.map(approvalBanner),
      attention.problem && refusal(attention.problem),
      obstacleBanner(name, chain.value),
      problemCard(troubles(), entries(), chain.value),
      failingNodeBanner(entries()),
      failedStepBanner(chain.value?.newest, name),
      failedTimersCard(name, failedTimers),
      members && pingCard(job, members),
      h(
        '.columns',
        h('.stack', times(job), waitingStarts(name, triggers), backfillCard(backfills.value?.items ?? [])),
        h(
          '.stack',
          compared(recentFailure(), { isNewest: true }),
          job.status.next && card(t`Next starts`, loaded(next, starts)),
          job.status.last && chart(),
        ),
      ),
      chainCard(chain.value?.shown, name),
      job.spec && scriptCard(allFields(), job.spec),
      h(
        '.columns.even',
        job.spec && settingsCard(t`Definition`, allFields(), shown(job.spec)),
        card(
          t`Versions`,
          loaded(versions, items => versionTable(job, items)),
        ),
      ),
    ]),
  ];
}
