// A graph of jobs, with what became of one instant. The master says where each job stands.

import { path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { address, may } from '../core/place.js';
import { t } from '../core/texts.js';
import { button, card, sentence, time } from './elements.js';
import { ask } from './overlays.js';
import { icon, partsText, runState, stateText, tone } from './states.js';

/**
 * @typedef {{ name: string, after: Record<string, string>, column: number, row: number, state?: string, note?: string,
 *   note_coded?: Coded[], run?: Run, parts?: Mapping }} Step
 */

/** In pixels, as in the style sheet. */
const [WIDTH, HEIGHT, COLUMN, ROW] = [176, 52, 224, 68];

/**
 * @param {Step} from
 * @param {Step} to
 */
function edge(from, to) {
  const [start, end, fromY, toY] = [
    from.column * COLUMN + WIDTH,
    to.column * COLUMN,
    from.row * ROW + HEIGHT / 2,
    to.row * ROW + HEIGHT / 2,
  ];
  const bend = end - (COLUMN - WIDTH) / 2;
  return h('path', {
    d: `M${start} ${fromY}C${bend} ${fromY} ${bend} ${toY} ${end} ${toY}`,
    'stroke-dasharray': to.after[from.name] !== 'succeeded' && 4,
  });
}

/**
 * @param {Step} step
 * @param {string} instant
 * @param {string} current
 */
function box({ name, after, column, row, state, note, note_coded, run, parts }, instant, current) {
  const href = run ? address('run', run.id) : state ? address('why', name, { at: instant }) : address('job', name);
  const style = { left: `${column * COLUMN}px`, top: `${row * ROW}px` };
  const shown = run?.approval ? runState(run) : state;
  const title = note_coded?.map(sentence).join('; ') ?? sentence(note || name);
  return h(
    'a.line',
    { key: name, href, style, title, 'aria-current': name === current },
    icon(shown ?? 'new'),
    h(
      'div',
      h('b.clipped', name),
      h('small.clipped', parts ? partsText(parts) : shown && stateText(shown)),
      column > 0 && h('span.unseen', t`After`, ' ', Object.keys(after).join(', ')),
    ),
  );
}

/**
 * Nothing for a job that stands alone.
 * @param {{ instant: string, over: boolean, items: Step[] } | undefined} graph
 * @param {string} current
 */
export function chain(graph, current) {
  if (!graph || (graph.items.length < 2 && !graph.items[0].parts)) return null;
  const { instant, over, items } = graph;
  const [width, height] = [
    Math.max(...items.map(step => step.column)) * COLUMN + WIDTH,
    Math.max(...items.map(step => step.row)) * ROW + HEIGHT,
  ];
  const run = items.find(step => step.run)?.run;
  const steer = (/** @type {string} */ verb, /** @type {string} */ label) =>
    run &&
    may('operator') &&
    button(label, () =>
      ask(
        label,
        () => time(instant),
        label,
        () => send('POST', path`runs/${run.id}/tree:${verb}`),
      ),
    );
  return card(
    t`Chain`,
    h(
      '.chain',
      h(
        'svg',
        { width, height, 'aria-hidden': true },
        items.map(to => items.filter(from => Object.hasOwn(to.after, from.name)).map(from => edge(from, to))),
      ),
      items.map(step => box(step, instant, current)),
    ),
    instant && time(instant),
    !over && steer('kill', t`Kill all`),
    items.some(({ state = '' }) => ['bad', 'held'].includes(tone(state))) && steer('retry', t`Retry what failed`),
  );
}
