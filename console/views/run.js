// A run's page: its outcome and log.

import { get, getAll, path } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { itemsUntil } from '../core/pages.js';
import { choice, may } from '../core/place.js';
import { t } from '../core/texts.js';
import { lengthText } from '../core/time.js';
import { allFields } from '../editor/fields.js';
import { lastAttempts } from '../logic/shards.js';
import { chainCard, failedStepBanner } from '../parts/chain.js';
import { comparisonCard } from '../parts/comparison.js';
import { scriptCard, settingsCard } from '../parts/definition.js';
import {
  button,
  card,
  facts,
  heading,
  jobLink,
  link,
  linkButton,
  loaded,
  sentence,
  time,
} from '../parts/elements.js';
import { Log } from '../parts/log.js';
import { messageTable } from '../parts/messages.js';
import { partsCard } from '../parts/run-cards.js';
import { causeText, icon, outcomeText, partsText, runState, runTable, tone } from '../parts/states.js';
import { answerButtons, killRun, startAgain } from '../parts/steering.js';

/**
 * What shells mean by some exit codes.
 * @param {Run} run
 */
const meaning = ({ exit }) =>
  exit?.kind === 'code' && { 126: t`The command cannot be executed.`, 127: t`The command was not found.` }[exit.value];

/**
 * Warns of a run that is recorded as finished but may still be running.
 * @param {Run} run
 */
function doubt({ unconfirmed, node }) {
  if (!unconfirmed) return undefined;
  /** @type {Record<string, string>} */
  const texts = {
    'node-silent': t`${node} has not confirmed that the processes exited. Restart the node, or kill them on its host.`,
    'handler-silent': t`The application has not confirmed that the handler stopped. Stop or restart its process.`,
    'server-silent': t`The server has not confirmed that the task stopped. Check whether it is still running there.`,
    'survived-kill': t`Some processes survived SIGKILL. Check what is blocking them on ${node}.`,
  };
  return h('p.banner', { role: 'status' }, texts[unconfirmed.cause] ?? unconfirmed.detail);
}

/** @param {Run} run */
const approval = ({ approval }) =>
  approval &&
  card(
    approval.question || t`Awaiting approval`,
    facts([
      [t`Approvers`, approval.by.join(', ') || t`Any operator`],
      [t`Until`, time(approval.deadline)],
      [t`After the deadline`, { approve: t`Approve`, refuse: t`Refuse`, skip: t`Nothing to do` }[approval.otherwise]],
    ]),
  );

/**
 * A banner for the run's scheduled time, if a shard failed or someone marked it as done.
 * @param {Run} run
 */
function wholeInstant({ id, parts, marked }) {
  if (marked && marked.run !== id) return h('p.banner', link(t`Marked as done by ${marked.by}`, 'run', marked.run));
  if (!parts?.failed_run) return undefined;
  return h('p.banner', parts.failed_run === id ? partsText(parts) : link(partsText(parts), 'run', parts.failed_run));
}

/**
 * @param {Run} run
 * @param {string} [zone]
 */
function course(run, zone) {
  const delay = lengthText(Date.parse(run.claimed) - Date.parse(run.instant));
  return h(
    'ol.course',
    h('li', h('small', t`Due`), time(run.instant, zone), h('small', causeText(run))),
    h(
      'li',
      h('small', t`Started`),
      time(run.claimed),
      h('small', link(t`On ${run.node}, ${delay} later`, 'why', run.job, { at: run.instant })),
    ),
    run.kill && h('li', h('small', t`Kill`), time(run.kill.at), h('small', run.kill.by)),
    h('li', h('small', t`Ended`), run.finished ? time(run.finished) : '…'),
  );
}

/** @param {Run} run */
function runValues({ parameters, given, results, dropped }) {
  const pairs = (/** @type {Record<string, string>} */ values = {}) =>
    Object.keys(values).length > 0 &&
    h(
      '.row',
      Object.entries(values).map(pair => h('code.value', pair.join('='))),
    );
  return facts([
    [t`Parameters`, pairs(parameters)],
    [t`Upstream results`, pairs(given)],
    [t`Results`, pairs(results)],
    [
      t`Dropped results`,
      dropped?.map(lost => h('p.held', h('code', lost.name), ' ', sentence(lost.why_coded ?? lost.why))),
    ],
  ]);
}

/** @param {Run} run */
const identifiers = ({ id, pod, trace_id }) =>
  facts([
    [t`Run ID`, h('code', id)],
    [t`Pod`, pod && h('code', pod)],
    [t`Trace ID`, trace_id && h('code', trace_id)],
  ]);

/**
 * @param {Run} run
 * @param {boolean} isOfDeleted Whether its job is gone.
 */
function runButtons(run, isOfDeleted) {
  if (run.approval) return answerButtons(run.id);
  if (run.state === 'running') return button(t`Kill`, () => killRun(run.id, run.job), '.bad');
  return !isOfDeleted && run.cause !== 'timer' && button(t`Start again`, () => startAgain(run), '.primary');
}

/**
 * @param {Run} run
 * @param {number | null | undefined} usual In milliseconds.
 * @param {boolean} isOfDeleted
 */
const runHeading = (run, usual, isOfDeleted) =>
  h(
    '.heading',
    h(
      '.verdict',
      icon(runState(run)),
      h(
        'div',
        jobLink(run.job),
        h('h1', outcomeText(run)),
        h('p', meaning(run) || (run.reason_coded?.code !== 'exited' && sentence(run.reason_coded ?? run.reason))),
        typeof usual === 'number' && !run.approval && h('small', t`Usually takes ${lengthText(usual)}.`),
      ),
    ),
    h(
      '.row.actions',
      run.cause === 'timer' && linkButton(t`View timer`, 'timers', run.job, { key: run.cause_detail }),
      may('operator') && runButtons(run, isOfDeleted),
    ),
  );

const taskFields = () =>
  allFields().filter(([name]) =>
    /^(timeout|kill_grace|retries|keep\.log|shell\.(command|argv|script|limits)|container($|\.(image|argv|limits))|pod\.(cluster|namespace)|approval|(worker|executor)\.(app|handler)|message\.channel|http\.url|sql\.statement)/.test(
      name,
    ),
  );

/**
 * Returns a renderer for everything that needs the loaded run.
 * @param {Run} first
 */
function details({ id, job, instant, claimed, state, shard, cause }) {
  const log = new Log(id, state !== 'succeeded', choice('line') ? Number(choice('line')) || 0 : undefined);
  const siblings = new Live(async () => {
    /** @type {Run[]} */
    const all = cause === 'timer' ? [] : await getAll('runs', { job, instant });
    return { attempts: all.filter(run => run.shard === shard), parts: lastAttempts(all) };
  }, ['run']);
  const isBeforeClaim = (/** @type {Mapping} */ old) => Date.parse(old.updated) <= Date.parse(claimed);
  /** @type {Live<Mapping[]>} */
  const versions = new Live(() =>
    itemsUntil(
      cursor => get(path`jobs/${job}/versions`, { cursor }),
      items => items.some(isBeforeClaim),
    ),
  );
  const unlessDeleted = async (/** @type {string} */ route) =>
    (await get(path`jobs/${job}/versions`)).items[0].deleted ? undefined : get(route);
  const tree = new Live(() => unlessDeleted(path`runs/${id}/tree`), ['run', 'skip']);
  const stats = new Live(() => unlessDeleted(path`jobs/${job}/stats`), [], 600_000);
  const messages = new Live(() => get('messages', { run: id }), [], 10_000);
  /** @type {Live<API.RunDiff> | undefined} */
  let compared;
  return (/** @type {Run} */ run) => {
    if (tone(run.state) === 'bad') compared ??= new Live(() => get(path`runs/${id}/diff`), [], 600_000);
    const spec = versions.value?.find(isBeforeClaim)?.spec;
    const { attempts, parts } = siblings.value ?? { attempts: [], parts: [] };
    return [
      runHeading(run, stats.value?.usual_ms, versions.value?.[0].deleted),
      doubt(run),
      failedStepBanner(tree.value, job),
      approval(run),
      wholeInstant(run),
      run.state === 'running' &&
        run.progress &&
        h('label.line', h('progress', { max: 100, value: run.progress.percent }), run.progress.text),
      !run.approval && log.draw(),
      comparisonCard(compared?.value),
      card(t`Details`, [course(run, spec && (spec.time_zone ?? 'UTC')), runValues(run)]),
      parts.length > 0 && partsCard(run, parts),
      chainCard(tree.value, job),
      attempts.length > 1 && card(t`Attempts`, runTable(attempts, false)),
      messages.value?.items.length > 0 && card(t`Recent messages`, messageTable(messages.value.items, false)),
      spec && !spec.approval && [scriptCard(taskFields(), spec), settingsCard(t`Task and limits`, taskFields(), spec)],
      identifiers(run),
    ];
  };
}

/** @type {View} */
export function run(id) {
  const run = new Live(() => get(path`runs/${id}`), ['run'], 2000);
  /** @type {((run: Run) => Child) | undefined} */
  let draw;
  return () => [!run.value && heading(t`Run`), loaded(run, value => (draw ??= details(value))(value))];
}
