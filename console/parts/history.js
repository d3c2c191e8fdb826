// A job's scheduled times, with its edits and pauses between them, as a strip and a list.

import { h } from '../core/dom.js';
import { address, choice } from '../core/place.js';
import { pauseText } from '../core/reasons.js';
import { t } from '../core/texts.js';
import { lengthText, timeText } from '../core/time.js';
import { historyRows } from '../logic/history.js';
import { link, sentence, time } from './elements.js';
import { lastLine } from './inbox.js';
import { causeText, icon, outcomeText, partsText, runTable, tone } from './states.js';

/** @typedef {API.HistoryEntry} Entry */

/** The most marks in the strip for one entry, which may stand for thousands of skipped times. */
const MARKS_PER_ENTRY = 10;
const MARKS = 60;
const EDIT_LINES = 6;
/** The codes of the reasons that a row's title already gives. */
const IN_TITLE = ['exited', 'node-lost', 'parts-ended'];
let stretchCount = 0;

/**
 * The icon and the label of a scheduled time.
 * @param {Entry} entry
 */
const lookOf = ({ outcome = 'waiting', late_ms }) =>
  ({
    succeeded: late_ms ? ['late', t`Late`] : ['succeeded', t`Succeeded`],
    failed: ['failed', t`Failed`],
    running: ['running', t`Running`],
    killed: ['killed', t`Killed`],
    skipped: ['not-started', t`Skipped`],
    missed: ['lost', t`Missed`],
    waiting: ['waiting', t`Waiting`],
  })[outcome] ?? ['new', outcome];

/**
 * The run that has decided the outcome of a scheduled time.
 * @param {Entry} entry
 */
const decidingRun = ({ runs, run }) => runs.find(({ id }) => id === run);

/**
 * @param {string} job
 * @param {Entry} entry
 */
const addressOf = (job, { run, at }) => (run ? address('run', run) : address('why', job, { at }));

/** @param {Entry} entry */
const reasonText = ({ reason = '', reason_coded }) =>
  IN_TITLE.includes(reason_coded?.code ?? '') ? '' : sentence(reason_coded ?? reason);

/** @param {Entry[]} entries */
function countText(entries) {
  const count = entries.reduce((sum, entry) => sum + entry.count, 0);
  const oldest = entries[entries.length - 1];
  const since = timeText(oldest.first ?? oldest.at);
  if (entries.some(entry => entry.count_capped)) return t`at least ${count} times since ${since}`;
  return count > 1 && t`${count} times since ${since}`;
}

/** @param {string} instant */
const exactTime = instant => time(instant, undefined, true);

/** @param {Child[]} parts */
const notes = parts =>
  h(
    'span.quiet',
    parts.filter(Boolean).map(part => [' · ', part]),
  );

/**
 * @param {Entry} entry
 * @param {string} state The icon.
 * @param {Child[]} content
 */
const row = ({ kind, at, version }, state, ...content) =>
  h(
    `li.${kind === 'time' ? 'scheduled' : 'change'}`,
    { key: `${kind} ${at} ${version}`, 'aria-current': Date.parse(choice('at')) === Date.parse(at) },
    exactTime(at),
    icon(state),
    h('div', content),
  );

/** @param {Entry} entry */
function changeRow(entry) {
  const { kind, by, version, edits = [], reason } = entry;
  if (kind === 'pause') return row(entry, 'paused', t`Paused`, notes([by, reason && pauseText(reason)]));
  if (kind === 'resume') return row(entry, 'resumed', t`Resumed`, notes([by]));
  const title = version === 1 ? t`Job created` : t`Edited`;
  const lines = edits.length > 0 && h('p', h('code', edits.join('\n')));
  const shown = edits.length > EDIT_LINES ? h('details', h('summary', t`Edits`), lines) : lines;
  return row(entry, 'edited', title, notes([by, t`version ${version}`]), shown);
}

/**
 * @param {string} job
 * @param {Entry} entry
 */
function entryRow(job, entry) {
  if (entry.kind !== 'time') return changeRow(entry);
  const { runs, run_count: count, late_ms: delay, outcome, at } = entry;
  const [state, label] = lookOf(entry);
  const run = decidingRun(entry);
  const title = !run || outcome === 'waiting' ? label : run.parts ? partsText(run.parts) : outcomeText(run);
  return row(
    entry,
    state,
    h('a.name', { href: addressOf(job, entry) }, title),
    notes([
      countText([entry]),
      delay && t`started ${lengthText(delay)} late`,
      run?.parts && outcome === 'failed' && t`Shard ${run.shard}`,
      run && (!run.parts || outcome === 'failed') && run.state !== 'lost' && t`on ${run.node}`,
      runs[0] && !['schedule', 'after', 'part'].includes(runs[0].cause) && causeText(runs[0]),
    ]),
    h('p', reasonText(entry)),
    lastLine(run?.said),
    count > 1 &&
      h(
        'details',
        h('summary', runs.some(({ cause }) => cause === 'part') ? t`${count} shard runs` : t`${count} attempts`),
        runTable(runs, false),
        count > runs.length && link(t`All runs`, 'runs', '', { job, instant: at }),
      ),
  );
}

/**
 * @param {string} job
 * @param {Entry[]} entries With the same outcome and cause.
 * @param {string} key
 */
function foldedRow(job, entries, key) {
  const [newest] = entries;
  const [state, label] = lookOf(newest);
  const nodes = [...new Set(entries.flatMap(({ runs }) => runs.map(({ node }) => node)))].sort();
  const where = nodes.length > 0 && nodes.length < 4 && t`on ${nodes.join(', ')}`;
  return h(
    'li.stretch',
    { key },
    h(
      'details',
      h(
        'summary',
        exactTime(newest.at),
        icon(state),
        h(
          'div',
          h('b', label),
          notes([countText(entries), where, newest.runs.some(({ cause }) => cause === 'retry') && t`after retries`]),
          h('p', sentence(newest.reason_coded ?? '')),
          decidingRun(newest)?.said && h('p.quiet', t`The last of these runs printed:`),
          lastLine(decidingRun(newest)?.said),
        ),
      ),
      h(
        'ol',
        entries.map(entry => entryRow(job, entry)),
      ),
    ),
  );
}

/**
 * One mark for each scheduled time, the newest on the right. Keyboards and screen readers use the list.
 * @param {string} job
 * @param {Entry[]} entries
 */
export function historyStrip(job, entries) {
  const shown = entries.flatMap(entry => Array(Math.min(entry.count || 1, MARKS_PER_ENTRY)).fill(entry)).slice(0, MARKS);
  const times = [...new Set(shown)].filter(({ kind }) => kind === 'time');
  /** @type {Map<string, { label: string, count: number }>} */
  const totals = new Map();
  for (const entry of times) {
    const [state, label] = lookOf(entry);
    totals.set(state, { label, count: (totals.get(state)?.count ?? 0) + entry.count });
  }
  const classes = (/** @type {string} */ state) => `.mark.${tone(state)}.is-${state}`;
  const mark = (/** @type {Entry} */ entry) => {
    if (entry.kind !== 'time') return h('i.edit', { title: timeText(entry.at) });
    const [state, label] = lookOf(entry);
    const title = [timeText(entry.at), label, countText([entry])].filter(Boolean).join(' · ');
    return h(`a${classes(state)}`, { href: addressOf(job, entry), title, tabindex: -1 });
  };
  return (
    times.length > 0 && [
      h('.strip', { 'aria-hidden': true }, shown.map(mark).reverse()),
      h(
        '.row.legend',
        [...totals].map(([state, { label, count }]) => h('span', h(`i${classes(state)}`), `${label} ${count}`)),
      ),
    ]
  );
}

/**
 * Returns a renderer for the rows of the list, newest first.
 * @param {string} job
 */
export function historyList(job) {
  /**
   * The key of each time's folded row. Both ends of a stretch move, and an unfolded one has to stay open.
   * @type {Map<string, string>}
   */
  let keys = new Map();
  return (/** @type {Entry[]} */ entries) => {
    const former = keys;
    keys = new Map();
    const used = new Set();
    return historyRows(entries).map(group => {
      if (group.length === 1) return entryRow(job, group[0]);
      const key = group.map(({ at }) => former.get(at)).find(old => old && !used.has(old)) ?? String(++stretchCount);
      used.add(key);
      for (const { at } of group) keys.set(at, key);
      return foldedRow(job, group, key);
    });
  };
}
