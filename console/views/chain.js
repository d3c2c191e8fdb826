// One scheduled time of a chain as a graph, grid or Gantt chart, with retry actions.

import { Problem, get, getAll, path, problemOf, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { Live } from '../core/live.js';
import { choice, choose, may, place } from '../core/place.js';
import { t } from '../core/texts.js';
import { timeText } from '../core/time.js';
import { followersOf } from '../logic/graph.js';
import { lastAttempts } from '../logic/shards.js';
import { chainBars, chainGrid } from '../parts/chain-charts.js';
import { chainButtons, failedSteps, fitsIn, graphPicture, stepNote, stepState, stepText } from '../parts/chain.js';
import {
  button,
  card,
  heading,
  input,
  jobLink,
  linkButton,
  loaded,
  narrow,
  refusal,
  select,
  switcher,
  time,
} from '../parts/elements.js';
import { ask } from '../parts/overlays.js';
import { icon, outcomeText, wentWrong } from '../parts/states.js';
import { answerButtons, planLines } from '../parts/steering.js';
import { excerpt, lastLines } from '../parts/tail.js';

/** @typedef {{ plan: API.RetryPlan, run: Run, again?: boolean }} Repair A retry that is shown, and not yet confirmed. */

/** The share of the width that the picture has beside a step, as in the style sheet. */
const BESIDE = 0.6;

/** @param {string} name */
async function loadChain(name) {
  /** @type {API.Graph} */
  const graph = await get(path`jobs/${name}/graph`, { at: choice('at') });
  /** @type {API.Grid | false} */
  const grid = choice('as') === 'grid' && (await get(path`jobs/${name}/grid`));
  /** @type {Map<string, Run[]>} */
  const parts = new Map();
  for (const step of graph.items.filter(step => choice('as') === 'bars' && step.parts))
    parts.set(step.name, lastAttempts(await getAll('runs', { job: step.name, instant: graph.instant })));
  return { graph, grid, parts };
}

/** @param {Run} run */
const markDone = run =>
  ask(
    t`Mark ${run.job} as done?`,
    () => [
      time(run.instant),
      h('p', t`The run will count as succeeded, with no results, and downstream jobs will start.`),
      input(t`Reason`, 'reason'),
    ],
    t`Mark as done`,
    ({ reason }) => send('POST', path`runs/${run.id}:mark`, { state: 'succeeded', reason }),
  );

/**
 * @param {string} name
 * @param {string} at
 * @param {string[]} following
 */
async function goOn(name, at, following) {
  /** @type {Job} */
  const { status } = await get(path`jobs/${name}`);
  if (status.paused) return ask(t`Continue from here`, () => h('p', t`${name} is still paused. Resume it first.`));
  ask(
    t`Continue from here`,
    () => [
      time(at),
      h('p', t`${name} will start.`),
      following.length > 0 && h('p', t`Followed by: ${following.join(', ')}`),
    ],
    t`Start`,
    () => send('POST', path`jobs/${name}/graph:retry`, undefined, { query: { at } }),
  );
}

/**
 * @param {API.GraphStep} step
 * @param {string} at
 * @param {API.GraphStep[]} steps
 * @param {(repair: Repair) => void} offer
 */
function stepButtons({ name, run, state = 'not-run', cut_at }, at, steps, offer) {
  if (!run) return cut_at && button(t`Continue from here`, () => goOn(name, at, followersOf(steps, name)), '.primary');
  if (run.approval) return answerButtons(run.id);
  if (state === 'running' || state === 'waiting') return null;
  const again = state === 'succeeded' || undefined;
  const plan = async () => offer({ run, again, plan: await get(path`runs/${run.id}/retry-plan`, { again }) });
  return [
    wentWrong(state) && button(t`Mark as done`, () => markDone(run)),
    button(t`Retry from here`, plan, '.primary'),
  ];
}

/**
 * @param {Repair} repair
 * @param {() => void} close
 */
function repairQuestion({ plan, run, again }, close) {
  const order = async () => {
    await send('POST', path`runs/${run.id}:retry`, {}, { query: { again }, once: true });
    close();
    refresh();
  };
  return h(
    '.stack.banner',
    { role: 'status' },
    time(plan.instant),
    planLines(plan),
    h(
      '.row',
      button(t`Start`, order, '.primary', { mounted: (/** @type {HTMLElement} */ node) => node.focus() }),
      button(t`Cancel`, close),
    ),
  );
}

/** @type {View} */
export function chain(name) {
  /** @type {Repair | undefined} */
  let repair;
  const { signal } = place.visit;
  let firstFailed = '';
  /** @type {API.Graph['instant'] | undefined} */
  let shownTime;
  const chosen = () => choice('step') || firstFailed || name;
  const state = new Live(
    async () => {
      const value = await loadChain(name);
      if (value.graph.instant !== shownTime) firstFailed = '';
      shownTime = value.graph.instant;
      firstFailed ||= failedSteps(value.graph)[0]?.name ?? '';
      const run = value.graph.items.find(step => step.name === chosen())?.run;
      // An unavailable log must not hide the chain.
      const lines = run && !run.approval && (await lastLines(run.id).catch(problemOf));
      return { ...value, tail: { of: run?.id, lines } };
    },
    ['job', 'run', 'skip'],
    5000,
  );
  // Pins the scheduled time once the user interacts, so that a newer one does not replace it.
  const pick = (/** @type {Record<string, string>} */ choices) => {
    repair = undefined;
    narrow(state, { at: choice('at') || (state.value?.graph.instant ?? ''), ...choices });
  };
  const offer = (/** @type {Repair} */ planned) => {
    const { job, instant } = planned.run;
    if (signal.aborted || job !== chosen() || Date.parse(choice('at') || instant) !== Date.parse(instant)) return;
    choose({ at: instant });
    repair = planned;
  };
  const boxProps = (/** @type {API.GraphStep} */ step) => ({
    onclick: () => pick({ step: step.name }),
    'aria-current': step.name === chosen(),
    'data-planned': repair && [...repair.plan.jobs, ...repair.plan.following].includes(step.name),
  });
  /** @param {NonNullable<typeof state.value>} value */
  const panel = ({ graph: { items, instant: at }, tail: { of, lines } }) => {
    const step = items.find(step => step.name === chosen());
    if (!step) return null;
    const { run } = step;
    return card(jobLink(step.name), [
      h('p.line', icon(stepState(step)), run && !step.parts ? outcomeText(run) : (stepText(step) ?? t`Not run yet`)),
      !step.parts && stepNote(step) && h('p.quiet', stepNote(step)),
      run && run.id === of && lines && (lines instanceof Problem ? refusal(lines) : excerpt(run.id, lines)),
      repair
        ? repairQuestion(repair, () => (repair = undefined))
        : h(
            '.row.actions',
            run ? linkButton(t`Details`, 'run', run.id) : linkButton(t`Why?`, 'why', step.name, { at }),
            at && may('operator') && stepButtons(step, at, items, offer),
          ),
    ]);
  };
  /** @param {NonNullable<typeof state.value>} value */
  const picture = ({ graph, grid, parts }) => {
    if (choice('as') === 'bars') return chainBars(graph.items, parts, step => pick({ step }));
    return grid
      ? chainGrid(grid, graph.instant, (at, step) => pick({ at, step }))
      : graphPicture(graph.items, boxProps);
  };
  /** @param {API.Graph} graph */
  const instantMenu = ({ instant, instants }) =>
    instant &&
    select(
      { 'aria-label': t`Due`, draft: instant, onchange: event => pick({ at: event.target.value }) },
      [...new Set([...instants, instant])].reverse().map(at => [at, timeText(at)]),
    );
  const forms = () =>
    switcher(
      [
        ['', t`Graph`],
        ['grid', t`Grid`],
        ['bars', t`Gantt`],
      ],
      choice('as'),
      as => pick({ as }),
    );
  return () => [
    heading([t`Chain`, ' ', jobLink(name)], state.value && chainButtons(state.value.graph)),
    loaded(state, value =>
      h(
        fitsIn(value.graph.items, BESIDE) || !fitsIn(value.graph.items) ? '.columns' : '.stack',
        h('.card', h('.heading', forms(), instantMenu(value.graph)), picture(value)),
        panel(value),
      ),
    ),
  ];
}
