// The geometry of a chain; pure. A cell of the graph is 100 units wide and high.

/** How much of a cell's width is its box, as in the style sheet. */
const BOX = 84;

/**
 * The longest common prefix that ends in `/`, `-`, `_` or `.` and leaves no name empty.
 * @param {string[]} names
 */
export function commonPrefix(names) {
  if (names.length < 2) return '';
  const prefixes = [...names[0].matchAll(/[/._-]/g)].map(({ index = 0 }) => names[0].slice(0, index + 1));
  return prefixes.reverse().find(prefix => names.every(name => name.startsWith(prefix) && name !== prefix)) ?? '';
}

/**
 * An edge as an SVG path. One that skips columns runs between two rows, and so behind no box.
 * @param {{ column: number, row: number }} from
 * @param {{ column: number, row: number }} to
 */
export function edgePath(from, to) {
  /** @type {(column: number, fromY: number, toY: number) => string} */
  const into = (column, fromY, toY) => {
    const bend = column * 100 - (100 - BOX) / 2;
    return `C${bend} ${fromY} ${bend} ${toY} ${column * 100} ${toY}`;
  };
  const fromY = from.row * 100 + 50;
  const toY = to.row * 100 + 50;
  const start = `M${from.column * 100 + BOX} ${fromY}`;
  if (to.column === from.column + 1) return start + into(to.column, fromY, toY);
  const lane = fromY + (to.row < from.row ? -50 : 50);
  return `${start}${into(from.column + 1, fromY, lane)}H${(to.column - 1) * 100 + BOX}${into(to.column, lane, toY)}`;
}

/**
 * When the last attempt of each step could have begun, began and ended, in milliseconds. Steps without one are left out.
 * @param {API.GraphStep[]} steps In dependency order.
 * @param {(step: API.GraphStep) => Run[]} runsOf
 * @param {number} present The end of what still runs.
 */
export function stepSpans(steps, runsOf, present) {
  /** @type {Map<string, { ready: number, start: number, end: number }>} */
  const spans = new Map();
  for (const step of steps) {
    const attempt = Math.max(...runsOf(step).map(run => run.attempt));
    const runs = runsOf(step).filter(run => run.attempt === attempt);
    if (!runs.length) continue;
    const start = Math.min(...runs.map(run => Date.parse(run.claimed)));
    const end = Math.max(start, ...runs.map(run => (run.finished ? Date.parse(run.finished) : present)));
    const before = Object.keys(step.after).flatMap(name => spans.get(name)?.end ?? []);
    spans.set(step.name, { ready: before.length ? Math.min(start, Math.max(...before)) : start, start, end });
  }
  return spans;
}

/**
 * The downstream jobs that `name` may trigger, excluding those with their own schedule.
 * @param {API.GraphStep[]} steps In dependency order.
 * @param {string} name
 */
export function followersOf(steps, name) {
  const reached = new Set([name]);
  for (const step of steps)
    if (!step.schedule && Object.keys(step.after ?? {}).some(before => reached.has(before))) reached.add(step.name);
  return [...reached].slice(1);
}
