// The audit log.

import { get } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, mayOnCluster, tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { empty, filterBox, heading, loaded, pager, table, time } from '../parts/elements.js';

/** @type {View} */
export function audit() {
  const list = new Live(
    () =>
      get('audit', {
        by: choice('by'),
        action: choice('action'),
        subject: choice('subject'),
        cursor: choice('cursor'),
        tenant: mayOnCluster('admin') ? '*' : tenant(),
      }),
    ['job', 'calendar'],
    5000,
  );
  const pages = pager(list);
  return () => [
    heading(t`Audit`),
    h(
      '.row.filters',
      filterBox(list, 'by', t`Who`),
      filterBox(list, 'action', t`Action`),
      filterBox(list, 'subject', t`Subject`),
    ),
    loaded(list, ({ items }) =>
      h(
        '.card',
        !items.length
          ? empty(t`Nothing to show.`)
          : table(items, [
              [t`Who`, entry => [h('b', entry.by), h('small', time(entry.at))], '.fixed'],
              [
                t`Action`,
                entry => [h('span.chip', entry.action), entry.subject, h('small', h('code', entry.diff.join('\n')))],
              ],
              [t`Tenant`, entry => entry.tenant, '.wide.tight'],
              [t`From`, entry => [entry.address, h('small', entry.via)], '.wide.fixed'],
            ]),
        pages(),
      ),
    ),
  ];
}
