// A chain's graph for one scheduled time. The master computes the layout.

import { get, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { address, may } from '../core/place.js';
import { t } from '../core/texts.js';
import { lengthText } from '../core/time.js';
import { commonPrefix, edgePath } from '../logic/graph.js';
import { button, card, link, linkButton, namesText, sentence, time } from './elements.js';
import { ask } from './overlays.js';
import { icon, lengthOf, outcomeText, partsText, runState, stateText, tone, wentWrong } from './states.js';
import { planLines } from './steering.js';

/** @typedef {API.GraphStep} Step */

/** Narrower columns would wrap names too often. */
const LEAST_COLUMN_PX = 140;
/** The widest content of a card, and what the page and the card take of the window, as in the style sheet. */
const CARD_PX = 1184;
const MARGINS_PX = 84;

/** @param {Step[]} steps */
const columnCount = steps => Math.max(...steps.map(step => step.column)) + 1;

/**
 * Whether the graph fits in the given share of the page's width.
 * @param {Step[]} steps
 */
export const fitsIn = (steps, share = 1) =>
  columnCount(steps) * LEAST_COLUMN_PX <= share * Math.min(CARD_PX, innerWidth - MARGINS_PX);

/** @param {Step} step */
export const stepState = ({ run, state }) => (run?.approval ? runState(run) : (state ?? 'new'));
/**
 * The steps that have failed, the earliest first.
 * @param {API.Graph} [graph]
 */
export const failedSteps = graph =>
  (graph?.items ?? []).filter(step => tone(stepState(step)) === 'bad').sort((one, other) => one.column - other.column);
/** @param {Step} step */
export const stepNote = ({ note, note_coded }) => note_coded?.map(sentence).join('; ') ?? sentence(note ?? '');

/** @param {Step} step */
export function stepText(step) {
  const { run, parts, state } = step;
  if (parts) return partsText(parts);
  if (run && state === 'succeeded') return [h('span.unseen', stateText(state), ' '), lengthText(lengthOf(run))];
  return (
    state && [
      stateText(stepState(step)),
      run && !run.approval && state !== 'waiting' && ` · ${lengthText(lengthOf(run))}`,
    ]
  );
}

/**
 * The graph, or an indented list where that does not fit.
 * @param {Step[]} steps
 * @param {(step: Step) => Props} propsOf With `href` a box is a link, otherwise a button.
 */
export function graphPicture(steps, propsOf) {
  const prefix = commonPrefix(steps.map(step => step.name));
  const columns = columnCount(steps);
  const rows = Math.max(...steps.map(step => step.row)) + 1;
  const isList = !fitsIn(steps);
  const box = (/** @type {Step} */ step) => {
    const props = propsOf(step);
    const before = Object.keys(step.after).map(name => name.slice(name.startsWith(prefix) ? prefix.length : 0));
    return h(
      props.href ? 'a.line.box' : 'button.line.box',
      {
        key: step.name,
        title: stepNote(step) || step.name,
        'data-failed': tone(stepState(step)) === 'bad',
        style: { '--column': step.column, '--row': step.row },
        ...props,
      },
      icon(stepState(step)),
      h(
        'span',
        h('b', step.name.slice(prefix.length)),
        h('small', stepText(step)),
        before.length > 0 && h(isList ? 'small' : 'small.unseen', t`after ${before.join(', ')}`),
      ),
    );
  };
  const edges = (/** @type {Step} */ to) =>
    steps
      .filter(from => Object.hasOwn(to.after, from.name))
      .map(from => h('path', { d: edgePath(from, to), 'stroke-dasharray': to.after[from.name] !== 'succeeded' && 4 }));
  return [
    prefix && h('small', `${prefix}…`),
    h(
      isList ? '.chain.indented' : '.chain.drawn',
      { style: { '--columns': columns } },
      !isList &&
        h(
          'svg',
          { viewBox: `0 0 ${columns * 100} ${rows * 100}`, preserveAspectRatio: 'none', 'aria-hidden': true },
          steps.map(edges),
        ),
      steps.map(box),
    ),
  ];
}

/**
 * The buttons that act on a whole scheduled time.
 * @param {API.Graph} graph
 */
export function chainButtons({ over, items }) {
  const run = items.find(step => step.run)?.run;
  if (!run || !may('operator')) return null;
  const going = items.filter(({ state }) => state === 'running' || state === 'waiting').map(({ name }) => name);
  /** @type {(label: string, verb: string, content: Child) => void} */
  const steer = (label, verb, content) =>
    ask(
      label,
      () => [time(run.instant), content],
      label,
      () => send('POST', path`runs/${run.id}/tree:${verb}`),
    );
  const retry = async () =>
    steer(t`Retry failed jobs`, 'retry', planLines(await get(path`runs/${run.id}/retry-plan`, { graph: true })));
  return [
    !over &&
      button(t`Kill all`, () =>
        steer(t`Kill all`, 'kill', h('p', t`These jobs will be killed or will not start: ${namesText(going)}`)),
      ),
    items.some(({ state = '' }) => wentWrong(state)) && button(t`Retry failed jobs`, retry),
  ];
}

/**
 * The chain on the page of one of its jobs or runs; nothing for a job that stands alone.
 * @param {API.Graph | undefined} graph
 * @param {string} current
 */
export function chainCard(graph, current) {
  if (!graph || graph.items.length < 2) return null;
  const at = graph.instant;
  return card(
    t`Chain`,
    graphPicture(graph.items, ({ name, run, state }) => ({
      href: run ? address('run', run.id) : state ? address('why', name, { at }) : address('job', name),
      'aria-current': name === current,
    })),
    at && time(at),
    chainButtons(graph),
    linkButton(t`Open the chain`, 'chain', current, { at }),
  );
}

/**
 * A banner that names the first failed step of the chain, unless that is the job `current`.
 * @param {API.Graph | undefined} graph
 * @param {string} current
 */
export function failedStepBanner(graph, current) {
  const [step] = failedSteps(graph);
  if (!step?.run || step.name === current) return null;
  const { name, run, parts } = step;
  const outcome = parts ? partsText(parts) : outcomeText(run);
  return h('p.banner.line', icon('failed'), link(t`This chain failed at ${name}: ${outcome}`, 'run', run.id));
}
