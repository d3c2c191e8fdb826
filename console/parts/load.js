// A histogram of scheduled runs, on which a time range can be selected.

import { h } from '../core/dom.js';
import { t } from '../core/texts.js';
import { DAY, HOUR, iso, lengthText, timeText, wall } from '../core/time.js';
import { floorTime } from '../logic/agenda.js';

const LABELS = 6;

/**
 * Returns a renderer for the strip. `pick` gets the range that was clicked, or dragged over.
 * @param {(from: string, to: string) => unknown} [pick]
 */
export function loadStrip(pick) {
  /** @type {{ first: number, last: number } | undefined} */
  let drag;
  const isDragged = (/** @type {number} */ index) => Boolean(drag && (index - drag.first) * (index - drag.last) <= 0);
  /**
   * @param {API.StartLoadPart[]} items
   * @param {number} step
   * @returns {Props}
   */
  const dragging = (items, step) => {
    const indexAt = (/** @type {any} */ { currentTarget, clientX }) => {
      const { left, width } = currentTarget.getBoundingClientRect();
      return Math.max(0, Math.min(items.length - 1, Math.floor(((clientX - left) / width) * items.length)));
    };
    return {
      'data-picks': true,
      onpointerdown: event => {
        if (event.button) return;
        event.currentTarget.setPointerCapture(event.pointerId);
        drag = { first: indexAt(event), last: indexAt(event) };
      },
      onpointermove: event => drag && (drag.last = indexAt(event)),
      onpointercancel: () => (drag = undefined),
      onpointerup: () => {
        const chosen = items.filter((_, index) => isDragged(index));
        drag = undefined;
        if (chosen.length) pick?.(chosen[0].from, iso(Date.parse(chosen[0].from) + chosen.length * step));
      },
    };
  };
  /** @type {(load: API.StartLoad, windows?: { from?: string, until: string }[]) => Child} */
  return ({ items, complete }, windows = []) => {
    const step = Date.parse(items[1].from) - Date.parse(items[0].from);
    const peak = items.reduce((most, item) => (item.starts > most.starts ? item : most));
    const total = items.reduce((sum, item) => sum + item.starts, 0);
    const labelStep =
      [HOUR / 4, HOUR, 2 * HOUR, 4 * HOUR, 12 * HOUR, DAY, 2 * DAY].find(
        length => length * LABELS >= step * (items.length - 1),
      ) ?? 7 * DAY;
    const bar = (/** @type {API.StartLoadPart} */ { from, starts, jobs }, /** @type {number} */ index) => {
      const at = Date.parse(from);
      // A single start stays visible beside thousands.
      const height = starts && Math.max(2, (100 * starts) / peak.starts);
      const isInWindow = windows.some(
        window => Date.parse(window.from ?? '') < at + step && at < Date.parse(window.until),
      );
      const hasLabel = at - floorTime(at, labelStep) < step && index < 0.9 * items.length;
      return h(
        'i',
        {
          title: `${timeText(from)} · ${starts} · ${jobs.join(', ')}`,
          'data-window': isInWindow || isDragged(index),
          style: { '--height': `${height}%` },
        },
        hasLabel && h('span', labelStep < DAY ? wall(from).slice(11, 16) : wall(from).slice(5, 10)),
      );
    };
    return [
      h(
        '.load',
        { 'aria-hidden': true, 'data-peak': String(peak.starts || ''), ...(pick && dragging(items, step)) },
        items.map(bar),
      ),
      h(
        'p.quiet',
        total
          ? t`Scheduled runs: ${total}. Peak: ${peak.starts} in ${lengthText(step)}, starting ${timeText(peak.from)}.`
          : complete && t`Nothing is due.`,
        ' ',
        !complete && t`Counts are incomplete because there are too many jobs.`,
      ),
    ];
  };
}
