// The recent requests to a job's webhook, with retry and run again.

import { get, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, may } from '../core/place.js';
import { t } from '../core/texts.js';
import {
  button,
  empty,
  heading,
  jobLink,
  linkButton,
  loaded,
  narrow,
  sentence,
  switcher,
  table,
  time,
} from '../parts/elements.js';
import { ask, notify } from '../parts/overlays.js';

/** @returns {Record<string, string>} */
const resultTexts = () => ({
  accepted: t`Accepted`,
  repeated: t`Repeated`,
  ignored: t`Ignored`,
  refused: t`Refused`,
  unverified: t`Unverified`,
});

/**
 * @param {string} job
 * @param {string} key
 * @param {boolean} isRefused
 */
const startAgain = (job, key, isRefused) =>
  ask(
    t`Start the timer ${key} now?`,
    () => h('p', t`The task receives the timer's payload and parameters.`),
    t`Start now`,
    async () => {
      const timer = path`jobs/${job}/timers/${key}`;
      const { state } = await get(timer);
      // A retry of a refused request must not repeat one that has run in the meantime.
      const verb = state === 'cancelled' || (state === 'done' && !isRefused) ? 'rerun' : 'retry';
      const { result } = await send('POST', `${timer}:${verb}`);
      notify(result === 'kept' ? t`This request has already been delivered again.` : t`Retried ${1}`);
    },
  );

/**
 * @param {string} job
 * @param {API.Delivery[]} items
 */
const deliveryTable = (job, items) =>
  table(
    items.map((item, index) => ({ ...item, id: String(index) })),
    [
      [
        t`Delivery`,
        ({ result, count, reason, reason_coded }) =>
          h(
            'div',
            h('b', resultTexts()[result] ?? result, count > 1 && ` × ${count.toLocaleString()}`),
            h('small', reason_coded?.map(sentence).join('; ') ?? reason),
          ),
      ],
      [t`Time`, item => time(item.at)],
      [t`Key`, item => item.timer, '.wide'],
      [
        '',
        ({ result, timer }) =>
          timer &&
          h(
            '.row.end',
            linkButton(t`View timer`, 'timers', job, { key: timer }),
            may('operator') &&
              button(result === 'refused' ? t`Retry` : t`Run again`, () =>
                startAgain(job, timer, result === 'refused'),
              ),
          ),
        '.fixed',
      ],
    ],
  );

/** @type {View} */
export function deliveries(name) {
  /** @type {Live<API.DeliveryPageWithDeliveryCounts>} */
  const list = new Live(() => get(path`jobs/${name}/deliveries`, { result: choice('result') }), [], 3000);
  const results = () =>
    Object.entries(resultTexts()).map(([result, text]) => [
      result,
      `${text} ${(list.value?.counts[result] ?? 0).toLocaleString()}`,
    ]);
  return () => [
    heading([t`Deliveries`, ' ', jobLink(name)]),
    h(
      '.row.filters',
      switcher([['', t`All`], ...results()], choice('result'), result => narrow(list, { result })),
    ),
    loaded(list, ({ items }) => h('.card', items.length ? deliveryTable(name, items) : empty(t`Nothing to show.`))),
  ];
}
