// How often a view asks the master, under a clock that the test moves.

import { deepEqual, equal } from 'node:assert/strict';
import { test } from 'node:test';

Object.assign(globalThis, {
  document: { documentElement: { dataset: { prefix: '' } } },
  BroadcastChannel: class {},
  requestAnimationFrame: () => 0,
});
const { Live } = await import('../core/live.js');

/** @type {Map<number, () => void>} */
const timers = new Map();
function passTime() {
  const due = [...timers.values()];
  timers.clear();
  for (const act of due) act();
}

test('a burst of changes asks for the first and the last, and shows only the last', async context => {
  let lastTimer = 0;
  context.mock.method(
    globalThis,
    'setTimeout',
    (/** @type {() => void} */ act) => timers.set(++lastTimer, act) && lastTimer,
  );
  context.mock.method(globalThis, 'clearTimeout', (/** @type {number} */ timer) => timers.delete(timer));
  let filter = '';
  /** @type {Map<string, (answer: string) => void>} */
  const asked = new Map();
  const live = new Live(() => new Promise(answer => asked.set(filter, answer)));
  for (filter of ['b', 'ba', 'bac', 'back']) live.reloadAtOnce();
  deepEqual([...asked.keys()], ['b']);
  passTime();
  deepEqual([...asked.keys()], ['b', 'back']);
  for (const [question, answer] of [...asked].reverse()) answer(question);
  await new Promise(setImmediate);
  equal(live.value, 'back');
  filter = 'backup';
  live.reloadAtOnce();
  deepEqual([...asked.keys()], ['b', 'back', 'backup']);
});
