// All runs, the newest first.

import { get } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice } from '../core/place.js';
import { t } from '../core/texts.js';
import { button, empty, heading, loaded, narrow, pager, switcher } from '../parts/elements.js';
import { runTable } from '../parts/states.js';

/** @type {View} */
export function runs() {
  const list = new Live(
    () => get('runs', { job: choice('job'), node: choice('node'), state: choice('state'), cursor: choice('cursor') }),
    ['run'],
  );
  const pages = pager(list);
  return () => [
    heading(
      t`Runs`,
      ['job', 'node'].map(
        name =>
          choice(name) &&
          button(`${choice(name)} ×`, () => narrow(list, { [name]: '' }), '.chip', { title: t`Show all` }),
      ),
      switcher(
        [
          ['', t`All`],
          ['failed,timed-out,lost', t`Failed`],
          ['running', t`Running`],
        ],
        choice('state'),
        state => narrow(list, { state }),
      ),
    ),
    loaded(list, ({ items }) =>
      h('.card', items.length ? runTable(items, true) : empty(t`There are no such runs.`), pages()),
    ),
  ];
}
