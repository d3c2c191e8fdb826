// All runs, the newest first: filtered, searched by their logs, and retried or killed together.

import { Problem, get, path, problemOf, send } from '../core/api.js';
import { h, redraw } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, may, place, tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { DAY, iso, now, timeText } from '../core/time.js';
import { foldedParts, oneForEachInstant, retriedID } from '../logic/shards.js';
import {
  TYPING_MS,
  button,
  empty,
  filterBox,
  heading,
  jobLink,
  link,
  loaded,
  namesText,
  narrow,
  pager,
  refusal,
  select,
  sentence,
  switcher,
  table,
  time,
  timeBox,
} from '../parts/elements.js';
import { lastLine } from '../parts/inbox.js';
import { ask } from '../parts/overlays.js';
import { causeText, icon, lengthOf, outcomeLink, stateText, wentWrong } from '../parts/states.js';
import { planLines } from '../parts/steering.js';
import { perform } from '../parts/steps.js';
import { excerpt } from '../parts/tail.js';

/** A search pauses after this many more matching or scanned runs. */
const FINDS = 20;
const LOOKS = 2000;
/** Sorting by duration covers only this many recent runs, since no store indexes it. */
const COMPARED = 1000;
const LONGEST = 50;

/** The URL's filters as API query parameters. */
function runQuery() {
  const days = Number(choice('days'));
  const plain = ['job', 'filter', 'node', 'state', 'instant', 'to'].map(name => [name, choice(name)]);
  return { ...Object.fromEntries(plain), from: days > 0 && days < 1000 ? iso(now() - days * DAY) : choice('from') };
}

/** The master bounds its work, so a page may be empty and yet not the last. */
async function loadRuns() {
  const query = { ...runQuery(), said: 1, limit: choice('order') && COMPARED };
  /** @type {Page<Run>} */
  let page = await get('runs', { ...query, cursor: choice('cursor') });
  for (let tries = 0; !page.items.length && page.next && tries < 10; tries++)
    page = await get('runs', { ...query, cursor: page.next });
  if (!choice('order')) return page;
  const items = page.items.sort((one, other) => lengthOf(other) - lengthOf(one)).slice(0, LONGEST);
  return { items, next: null, compared: page.next ? page.items.length : 0 };
}

/**
 * Starts a log search, and returns its renderer. It is too expensive to poll.
 * @param {Mapping} query
 * @param {() => boolean} isWanted
 */
function logSearch(query, isWanted) {
  /** @type {API.RunSearch} */
  let found = { items: [], next: '', searched: 0, reached: null, unread: 0, partial: 0 };
  /** @type {Problem | undefined} */
  let problem;
  let isBusy = false;
  const goOn = async () => {
    const before = found;
    isBusy = true;
    problem = undefined;
    try {
      do {
        /** @type {API.RunSearch} */
        const page = await get('runs:search', { ...query, letters: 'any', cursor: found.next });
        found = {
          items: [...found.items, ...page.items],
          next: page.next,
          searched: found.searched + page.searched,
          reached: page.reached ?? found.reached,
          unread: found.unread + page.unread,
          partial: found.partial + page.partial,
        };
        redraw();
      } while (
        found.next &&
        isWanted() &&
        found.items.length < before.items.length + FINDS &&
        found.searched < before.searched + LOOKS
      );
    } catch (error) {
      problem = problemOf(error);
    }
    isBusy = false;
    redraw();
  };
  goOn();
  const hit = (/** @type {API.RunSearchItem} */ { run, hits, count }) =>
    h(
      '.found',
      h(
        '.row',
        icon(run.state, stateText(run.state)),
        jobLink(run.job),
        link(time(run.claimed), 'run', run.id),
        count > hits.length && h('small', t`${count} lines`),
      ),
      excerpt(run.id, hits),
    );
  return () =>
    h(
      '.card',
      h(
        '.heading',
        h(
          'p',
          { role: 'status' },
          t`Found in ${found.items.length} of ${found.searched} runs.`,
          ' ',
          found.next === null
            ? t`Searched all runs except timer runs.`
            : found.reached && t`Searched back to ${timeText(found.reached)}.`,
        ),
        isBusy ? h('span.quiet.loading', t`Searching…`) : found.next !== null && button(t`Continue search`, goOn),
      ),
      found.unread > 0 && h('p.banner', t`Logs that could not be read: ${found.unread}`),
      found.partial > 0 && h('p.banner', t`Truncated logs: ${found.partial}`),
      problem && refusal(problem),
      found.items.map(hit),
    );
}

/** @param {number} count */
const runsText = count => (count === 1 ? t`1 run` : t`${count} runs`);

/**
 * The combined effect of retrying `runs`, and which retries will be rejected.
 * @param {Run[]} runs
 */
async function retryEffect(runs) {
  /** @type {(API.RetryPlan | Problem)[]} */
  const answers = await Promise.all(runs.map(run => get(path`runs/${run.id}/retry-plan`).catch(problemOf)));
  const all = (/** @type {'jobs' | 'following' | 'paused'} */ list) => [
    ...new Set(answers.flatMap(plan => (plan instanceof Problem ? [] : plan[list]))),
  ];
  const lines = [
    h('p', t`Each run is retried with its original scheduled time.`),
    planLines({ jobs: all('jobs'), following: all('following'), paused: all('paused') }),
    answers.map(answer => answer instanceof Problem && refusal(answer)),
  ];
  return { lines, able: runs.filter((_, index) => !(answers[index] instanceof Problem)) };
}

/** @param {Map<string, Run>} chosen */
function selectionBar(chosen) {
  const all = [...chosen.values()];
  const failed = oneForEachInstant(all.filter(run => wentWrong(run.parts?.state ?? run.state))).map(run => ({
    ...run,
    id: retriedID(run),
  }));
  const open = all.filter(run => run.state === 'running');
  const query = { tenant: tenant() };
  /** @type {(label: string, verb: string, runs: Run[], effect: (runs: Run[]) => Promise<{ lines: Child, able: Run[] }>, done: (runs: string) => string) => Child} */
  const action = (label, verb, runs, effect, done) => {
    const confirm = async () => {
      const { lines, able } = await effect(runs);
      const steps = able.map(run => () => send('POST', path`runs/${run.id}:${verb}`, {}, { query, once: true }));
      const names = namesText(able.map(run => `${run.job} ${timeText(run.instant)}`));
      const act = () => perform(steps, done, runsText).then(() => chosen.clear());
      ask(label, () => [h('p.quiet', names), lines], able.length ? label : undefined, act);
    };
    return runs.length > 0 && button(label, confirm);
  };
  return h(
    '.row.selection',
    h('b', t`${chosen.size} selected`),
    action(t`Retry ${runsText(failed.length)}`, 'retry', failed, retryEffect, runs => t`Retried ${runs}`),
    action(
      t`Kill ${runsText(open.length)}`,
      'kill',
      open,
      async able => ({
        able,
        lines: h('p', t`Their processes will receive SIGTERM, then SIGKILL after the grace period.`),
      }),
      runs => t`Killing ${runs}`,
    ),
    button(t`Select none`, () => chosen.clear(), '.plain'),
  );
}

/**
 * @param {Run[]} items
 * @param {Map<string, Run>} chosen
 */
function selectableRuns(items, chosen) {
  const isFolded = !choice('instant') && !choice('order');
  const runsOf = (/** @type {Run} */ row) =>
    isFolded && row.parts ? items.filter(run => run.job === row.job && run.instant === row.instant) : [row];
  const box = (/** @type {string} */ label, /** @type {Run[]} */ some) =>
    h('input', {
      type: 'checkbox',
      'aria-label': label,
      checked: some.every(run => chosen.has(run.id)),
      onchange: ({ target }) => some.forEach(run => (target.checked ? chosen.set(run.id, run) : chosen.delete(run.id))),
    });
  return table(isFolded ? foldedParts(items) : items, [
    may('operator') && [
      [box(t`Select this page`, items), h('span.unseen', t`Selection`)],
      run => box(t`Select ${run.job}`, runsOf(run)),
      '.tight',
    ],
    [t`Job`, run => [jobLink(run.job), h('.narrow', outcomeLink(run, isFolded))]],
    [
      t`Outcome`,
      run => [outcomeLink(run, isFolded), h('small', lastLine(runsOf(run).find(part => part.said)?.said))],
      '.wide',
    ],
    [t`Started`, run => time(run.claimed, undefined, true)],
    [t`Node`, run => link(run.node, 'runs', '', { node: run.node }), '.wide.tight'],
    [t`Started by`, run => causeText(run, isFolded), '.wide'],
  ]);
}

/** @param {Live<unknown>} list */
function runFilters(list) {
  const hasRange = Boolean(choice('from') || choice('to'));
  const pickTime = (/** @type {string} */ days) =>
    narrow(list, days === 'range' ? { days: '', from: iso(now() - DAY) } : { days, from: '', to: '' });
  const chip = (/** @type {string} */ name) =>
    choice(name) &&
    button(`${sentence(choice(name))} ×`, () => narrow(list, { [name]: '' }), '.chip', { title: t`Show all` });
  return h(
    '.row.filters',
    ['job', 'node', 'instant'].map(chip),
    filterBox(list, 'filter', t`Filter`, t`Jobs: ${'backup  label:etl'}`, TYPING_MS),
    filterBox(list, 'q', t`Find in the logs`, t`Find in the logs`, 2 * TYPING_MS),
    switcher(
      [
        ['', t`All`],
        ['failed,timed-out,lost', t`Failed`],
        ['running', t`Running`],
      ],
      choice('state'),
      state => narrow(list, { state }),
    ),
    select(
      {
        'aria-label': t`Due`,
        value: hasRange ? 'range' : choice('days'),
        onchange: event => pickTime(event.target.value),
      },
      [
        ['', t`Any time`],
        ['1', t`24 hours`],
        ['7', t`7 days`],
        ['30', t`30 days`],
        ['range', t`Range`],
      ],
    ),
    !choice('q') &&
      select(
        {
          'aria-label': t`Order`,
          value: choice('order'),
          onchange: event => narrow(list, { order: event.target.value }),
        },
        [
          ['', t`Newest first`],
          ['longest', t`Longest first`],
        ],
      ),
    hasRange && [timeBox(list, 'from', t`Start time`), timeBox(list, 'to', t`Until`)],
  );
}

/** @type {View} */
export function runs() {
  const { signal } = place.visit;
  /** @type {Map<string, Run>} */
  const chosen = new Map();
  /** @type {(() => Child) | undefined} */
  let search;
  let shown = '';
  /** @type {Live<Page<Run> & { compared?: number }>} */
  const list = new Live(async () => {
    const asked = String(place.query);
    if (asked !== shown) {
      shown = asked;
      chosen.clear();
      search = choice('q')
        ? logSearch({ ...runQuery(), q: choice('q') }, () => shown === asked && !signal.aborted)
        : undefined;
    }
    if (search) return { items: [], next: null };
    // Freezes the list while rows are selected.
    return chosen.size && list.value ? list.value : loadRuns();
  }, ['run']);
  const pages = pager(list);
  return () => [
    heading(t`Runs`),
    runFilters(list),
    search?.() ??
      loaded(list, ({ items, next, compared = 0 }) =>
        h(
          '.card',
          compared > 0 && h('p.quiet', t`Among the newest ${compared} runs.`),
          items.length
            ? selectableRuns(items, chosen)
            : empty(next ? t`No matches yet. Older entries are on the next page.` : t`No matching runs.`),
          pages(),
        ),
      ),
    chosen.size > 0 && selectionBar(chosen),
  ];
}
