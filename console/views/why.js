// Explains what happened at one scheduled time of a job, and suggests fixes.

import { get, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, may } from '../core/place.js';
import { said } from '../core/reasons.js';
import { language, t } from '../core/texts.js';
import { fromWall, lengthText, wall } from '../core/time.js';
import { resume } from '../parts/actions.js';
import { liveComparison } from '../parts/comparison.js';
import {
  button,
  card,
  facts,
  heading,
  jobLink,
  linkButton,
  loaded,
  narrow,
  sentence,
  time,
} from '../parts/elements.js';
import { ask } from '../parts/overlays.js';
import { icon, runState, runTable, stateText, tone } from '../parts/states.js';

/** @typedef {API.Verdict} Verdict */

/**
 * Icon and labels.
 * @param {Verdict} why
 */
const headline = why =>
  ({
    ran: ['succeeded', t`Started on time`],
    late: ['paused', t`Started ${lengthText(why.late_ms ?? 0)} late`],
    lost: ['lost', t`Lost when its node went down`],
    skipped: ['paused', t`Skipped`],
    missed: ['lost', t`Missed`],
    waiting: ['paused', t`Waiting to start`],
    pending: ['lost', t`Due, but no node has started it`],
    'to-come': ['new', t`Not due yet`],
    paused: ['paused', t`The job is paused`],
    calendar: ['new', t`Excluded by a calendar`],
    'not-due': ['new', t`Nothing was scheduled at that time`],
    'before-the-job': ['new', t`The job did not exist yet`],
    deleted: ['new', t`The job was deleted`],
    pruned: ['new', t`The record is no longer retained`],
  })[why.verdict] ?? ['new', why.verdict];

/** @param {Verdict} why */
function advice({ job, at, mend_coded: remedies = [] }) {
  const backfill = (/** @type {boolean} */ again) =>
    ask(
      t`Backfill this run`,
      () => h('p', job, ' · ', time(at)),
      t`Start`,
      () => send('POST', path`jobs/${job}:backfill`, { from: at, to: at, again }, { once: true }),
    );
  /** @type {Record<string, () => Child>} */
  const offers = {
    backfill: () => may('operator') && button(t`Backfill this run`, () => backfill(false)),
    'backfill-again': () => may('operator') && button(t`Backfill this run`, () => backfill(true)),
    resume: () => may('operator') && button(t`Resume`, async () => resume([await get(path`jobs/${job}`)])),
    edit: () => may('editor') && linkButton(t`Edit`, 'edit', job),
  };
  return (
    remedies.length > 0 &&
    card(
      t`What to do`,
      remedies.map(({ action, command, effect }) =>
        h(
          '.heading',
          h('div', h('p', said(effect ?? '')), h('code.quiet', command)),
          effect?.code === 'see-chain' || action === 'retry'
            ? linkButton(t`Open the chain`, 'chain', job, { at })
            : offers[action]?.(),
        ),
      ),
    )
  );
}

/** @param {string} topic */
const topicText = topic =>
  ({
    due: t`due`,
    era: t`schedule`,
    calendar: t`calendar`,
    paused: t`paused`,
    approval: t`approval`,
    turn: t`node order`,
    skipped: t`skipped`,
    missed: t`missed`,
    'not-run': t`not run`,
    deleted: t`deleted`,
    pending: t`pending`,
    pruned: t`pruned`,
    waiting: t`waiting`,
    chain: t`chain`,
    pool: t`pool`,
    quota: t`quota`,
    refused: t`refused`,
    timers: t`timers`,
    webhook: t`webhook`,
    place: t`placement`,
    next: t`next`,
    more: '',
  })[topic] ?? topic;

/**
 * The worst state among the last attempts of all shards.
 * @param {Verdict} why
 */
function outcome({ runs }) {
  const states = [...new Map(runs.map(run => [run.shard, runState(run)])).values()];
  return ['bad', 'held', 'busy', 'good', 'quiet'].flatMap(kind => states.filter(state => tone(state) === kind))[0];
}

/** @param {Verdict} why */
function report(why) {
  let [state, words] = headline(why);
  // These verdicts are only about the start.
  const result = ['ran', 'late'].includes(why.verdict) && outcome(why);
  if (result && result !== 'succeeded') [state, words] = [result, `${words} · ${stateText(result)}`];
  // Attempts have a table of their own. A master of release 0.2.0 has its lines only as text.
  const lines = why.text_coded?.filter(({ topic }) => topic !== 'attempt' && topic !== 'ran');
  return [
    h(
      '.card',
      h('.verdict', icon(state), h('div', { role: 'status' }, h('h2.lead', words), time(why.at, why.era.time_zone))),
      lines
        ? facts(lines.map(({ topic, reason }) => [topicText(topic), sentence(reason)]))
        : h('pre', why.text.join('\n')),
    ),
    advice(why),
    why.runs.length > 0 && card(t`Attempts`, runTable(why.runs)),
  ];
}

/**
 * The last failed attempt that no successful attempt follows.
 * @param {Verdict} why
 */
function failure({ runs }) {
  const lastStates = new Map(runs.map(run => [run.shard, run.state]));
  const failed = runs.filter(run => tone(run.state) === 'bad');
  return failed.filter(run => !['succeeded', 'skipped'].includes(lastStates.get(run.shard) ?? '')).pop();
}

/** @type {View} */
export function why(name) {
  const verdict = new Live(() => get(path`jobs/${name}/why`, { at: choice('at'), language }), ['run', 'skip', 'job']);
  const comparison = liveComparison();
  const step = (/** @type {string} */ label, /** @type {string} */ at) =>
    button(label, () => narrow(verdict, { at }), '', { disabled: !at });
  return () => [
    heading(
      [t`Why not?`, ' ', jobLink(name)],
      step(t`Earlier`, verdict.value?.before),
      h('input', {
        type: 'datetime-local',
        step: 1,
        min: '1970-01-02T00:00',
        max: '2199-12-31T00:00',
        'aria-label': t`Due`,
        draft: verdict.value ? wall(verdict.value.at) : '',
        onchange: ({ target }) =>
          target.value && target.validity.valid && narrow(verdict, { at: fromWall(target.value) }),
      }),
      step(t`Later`, verdict.value?.after),
    ),
    loaded(verdict, value => [report(value), comparison(failure(value)?.id)]),
  ];
}
