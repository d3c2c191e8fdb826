// One run: why it ended so, and what it printed.

import { get, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { itemsUntil } from '../core/pages.js';
import { choice, may } from '../core/place.js';
import { t } from '../core/texts.js';
import { lengthText } from '../core/time.js';
import { allFields } from '../editor/fields.js';
import { specFacts } from '../editor/form.js';
import { startAgain } from '../parts/actions.js';
import { chain } from '../parts/chain.js';
import { button, card, facts, heading, input, jobLink, link, loaded, sentence, time } from '../parts/elements.js';
import { Log } from '../parts/log.js';
import { ask } from '../parts/overlays.js';
import { causeText, icon, outcomeText, partsText, runState, runTable } from '../parts/states.js';

/** @param {Run} run */
const kill = run =>
  ask(
    t`Kill this run of ${run.job}?`,
    () => [
      h('p', t`Its processes get TERM, and after the grace KILL.`),
      input(t`Grace before KILL`, 'grace', { placeholder: t`As the job says` }),
    ],
    t`Kill`,
    ({ grace }) => send('POST', path`runs/${run.id}:kill`, grace ? { grace } : {}),
  );

/**
 * What shells mean by some exit codes.
 * @param {Run} run
 */
const meaning = ({ exit }) =>
  exit?.kind === 'code' && { 126: t`The command cannot be executed.`, 127: t`The command was not found.` }[exit.value];

/**
 * Warns of a run that counts as over and may still be at work.
 * @param {Run} run
 */
function doubt({ unconfirmed, node }) {
  if (!unconfirmed) return undefined;
  /** @type {Record<string, string>} */
  const texts = {
    'node-silent': t`${node} has not confirmed that the processes are gone. Start its node again, or end them there.`,
    'handler-silent': t`The application has not confirmed that the handler has ended. End or restart its process.`,
    'server-silent': t`The server has not confirmed that the work has ended. Look there whether it goes on.`,
    'survived-kill': t`Processes were still there after KILL. Look on ${node} for what they wait for.`,
  };
  return h('p.banner', { role: 'status' }, texts[unconfirmed.cause] ?? unconfirmed.detail);
}

/** @param {Run} run */
const approval = ({ approval }) =>
  approval &&
  card(
    approval.question || t`Waits for approval`,
    facts([
      [t`Who may answer`, approval.by.join(', ') || t`Every operator`],
      [t`Until`, time(approval.deadline)],
      [t`Then`, { approve: t`Approve`, refuse: t`Refuse`, skip: t`Nothing to do` }[approval.otherwise]],
    ]),
  );

/**
 * What else has become of the run's instant: a part has failed, or somebody has done it by hand.
 * @param {Run} run
 */
function wholeInstant({ id, parts, marked }) {
  if (marked && marked.run !== id) return h('p.banner', link(t`Done by hand by ${marked.by}`, 'run', marked.run));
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

/**
 * Returns what draws all that needs the run to be known.
 * @param {Run} first
 */
function details({ id, job, instant, claimed, state }) {
  const log = new Log(id, state !== 'succeeded', choice('line') ? Number(choice('line')) || 0 : undefined);
  const attempts = new Live(() => get('runs', { job, instant }), ['run']);
  const isBeforeClaim = (/** @type {Mapping} */ old) => Date.parse(old.updated) <= Date.parse(claimed);
  /** @type {Live<Mapping[]>} */
  const versions = new Live(() =>
    itemsUntil(
      cursor => get(path`jobs/${job}/versions`, { cursor }),
      items => items.some(isBeforeClaim),
    ),
  );
  const tree = new Live(
    async () => ((await get(path`jobs/${job}/versions`)).items[0].deleted ? undefined : get(path`runs/${id}/tree`)),
    ['run', 'skip'],
  );
  const limits = allFields().filter(([name]) =>
    /^(timeout|kill_grace|retries|keep\.log|shell\.(command|argv|script|limits)|approval|(worker|executor)\.(app|handler)|message\.channel|http\.url|sql\.statement)/.test(
      name,
    ),
  );
  return (/** @type {Run} */ run) => {
    const spec = versions.value?.find(isBeforeClaim)?.spec;
    const action =
      run.state === 'running'
        ? button(t`Kill`, () => kill(run), '.bad')
        : !versions.value?.[0].deleted && button(t`Start again`, () => startAgain(run), '.primary');
    return [
      h(
        '.heading',
        h(
          '.verdict',
          icon(runState(run)),
          h(
            'div',
            jobLink(job),
            h('h1', outcomeText(run)),
            h('p', meaning(run) || (run.reason_coded?.code !== 'exited' && sentence(run.reason_coded ?? run.reason))),
          ),
        ),
        may('operator') &&
          (spec?.approval && run.state === 'running'
            ? h('.row', answer(run, 'refuse', t`Refuse`), answer(run, 'approve', t`Approve`))
            : action),
      ),
      doubt(run),
      approval(run),
      wholeInstant(run),
      run.state === 'running' &&
        run.progress &&
        h('label.line', h('progress', { max: 100, value: run.progress.percent }), run.progress.text),
      course(run, spec && (spec.time_zone ?? 'UTC')),
      chain(tree.value, job),
      log.draw(),
      attempts.value?.items.length > 1 && card(t`Attempts`, runTable(attempts.value.items)),
      run.parameters && card(t`Parameters`, facts(Object.entries(run.parameters))),
      run.given && card(t`Results of the jobs before it`, facts(Object.entries(run.given))),
      run.results && card(t`Results`, facts(Object.entries(run.results))),
      run.dropped &&
        card(t`Dropped results`, facts(run.dropped.map(lost => [lost.name, sentence(lost.why_coded ?? lost.why)]))),
      spec &&
        !(spec.approval && !Object.keys(spec.approval).length) &&
        card(t`Task and limits`, specFacts(limits, spec)),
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

/**
 * @param {Run} run
 * @param {string} verb
 * @param {string} label
 */
function answer(run, verb, label) {
  return button(label, () =>
    ask(
      `${label}: ${run.job}`,
      () => input(t`Reason`, 'reason'),
      label,
      values => send('POST', path`runs/${run.id}:${verb}`, values),
    ),
  );
}
