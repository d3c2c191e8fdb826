// A chain's history grid and Gantt chart.

import { h } from '../core/dom.js';
import { t } from '../core/texts.js';
import { lengthText, now, timeText } from '../core/time.js';
import { commonPrefix, stepSpans } from '../logic/graph.js';
import { stepState } from './chain.js';
import { button, empty } from './elements.js';
import { stateLegend, stateText, tone } from './states.js';

/**
 * A grid of jobs by scheduled time. Cells are mouse-only; keyboard users have the menu of times.
 * @param {API.Grid} grid
 * @param {string | null} current
 * @param {(at: string, step: string) => unknown} pick
 */
export function chainGrid({ instants, items }, current, pick) {
  if (!instants.length) return empty(t`Not run yet`);
  const prefix = commonPrefix(items.map(({ name }) => name));
  const row = (/** @type {API.GridRow} */ { name, states }) =>
    h(
      '.lane',
      h(
        'span',
        name.slice(prefix.length),
        h(
          'span.unseen',
          t`${states.filter(state => tone(state ?? '') === 'bad').length} of ${states.length} runs failed`,
        ),
      ),
      h(
        '.cells',
        { 'aria-hidden': true },
        states.map((state, index) =>
          h(`i.mark.${tone(state ?? 'new')}`, {
            title: `${timeText(instants[index])} · ${state ? stateText(state) : '?'}`,
            'data-current': instants[index] === current,
            onclick: () => pick(instants[index], name),
          }),
        ),
      ),
    );
  return [
    items.some(({ states }) => states.includes(null)) &&
      h('p.banner', t`The store is slow, so some squares are left empty.`),
    h('.lanes', items.map(row)),
    h(
      '.row.legend',
      stateLegend(['succeeded', 'failed', 'killed', 'running', 'not-run']),
      h('span', `${timeText(instants[0])} – ${timeText(instants[instants.length - 1])}`),
    ),
  ];
}

/**
 * Each step as a bar, after a hatched one for the time that it waited: for a pool, a node, or a retry.
 * @param {API.GraphStep[]} steps
 * @param {Map<string, Run[]>} parts The runs of the steps that have shards.
 * @param {(step: string) => unknown} pick
 */
export function chainBars(steps, parts, pick) {
  const spans = stepSpans(steps, ({ name, run }) => parts.get(name) ?? (run ? [run] : []), now());
  if (!spans.size) return empty(t`Not run yet`);
  const from = Math.min(...[...spans.values()].map(span => span.ready));
  const length = Math.max(from + 1, ...[...spans.values()].map(span => span.end)) - from;
  const prefix = commonPrefix(steps.map(({ name }) => name));
  /** @type {(look: string, start: number, end: number) => Child} */
  const bar = (look, start, end) =>
    h(`i${look}`, {
      title: lengthText(end - start),
      style: { left: `${(99 * (start - from)) / length}%`, width: `${(99 * (end - start)) / length}%` },
    });
  const row = (/** @type {API.GraphStep} */ step) => {
    const span = spans.get(step.name);
    return h(
      '.lane.timed',
      button(step.name.slice(prefix.length), () => pick(step.name), '.plain'),
      h(
        '.track',
        span && [bar('.wait', span.ready, span.start), bar(`.mark.${tone(stepState(step))}`, span.start, span.end)],
      ),
      h('small', span ? lengthText(span.end - span.start) : stateText(stepState(step))),
    );
  };
  return [
    h('.lanes', steps.map(row)),
    h(
      '.row.legend',
      stateLegend(['succeeded', 'failed', 'running']),
      h('span', h('i.wait'), t`Waiting`),
      h('span', t`${lengthText(length)} from ${timeText(from)}`),
    ),
  ];
}
