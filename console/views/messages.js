// The message log, and one message with every attempt.

import { get, getAll, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, go, may } from '../core/place.js';
import { t } from '../core/texts.js';
import { addressText } from '../logic/alerting.js';
import { channelErrors } from '../parts/channel-errors.js';
import {
  TYPING_MS,
  button,
  card,
  empty,
  facts,
  filterBox,
  heading,
  jobLink,
  link,
  loaded,
  narrow,
  pager,
  select,
  time,
} from '../parts/elements.js';
import { deliveryLine, firstChannel, messageTable, messageText, tryReport } from '../parts/messages.js';
import { ask } from '../parts/overlays.js';
import { deliveryLooks } from '../parts/states.js';

/** @type {View} */
export function messageLog() {
  /** @type {Live<API.Channel[]>} */
  const channels = new Live(() => getAll('channels'));
  const query = () => Object.fromEntries(['q', 'state', 'channel', 'job', 'cursor'].map(name => [name, choice(name)]));
  /** @type {Live<Page<API.Message>>} */
  const list = new Live(() => get('messages', query()), [], 3000);
  const pages = pager(list);
  const first = firstChannel();
  /** @type {(name: string, label: string, options: string[][]) => Child} */
  const menu = (name, label, options) =>
    select(
      { 'aria-label': label, draft: choice(name), onchange: event => narrow(list, { [name]: event.target.value }) },
      options,
    );
  const log = (/** @type {API.Channel[]} */ all) => [
    h(
      '.row.filters',
      filterBox(list, 'q', t`Find in messages`, t`Find in messages`, TYPING_MS),
      menu('channel', t`Channel`, [['', t`All channels`], ...all.map(({ name }) => [name])]),
      menu('state', t`State`, [
        ['', t`All states`],
        ...Object.entries(deliveryLooks()).map(([state, [, word]]) => [state, word]),
      ]),
    ),
    loaded(list, ({ items, next }) =>
      h(
        '.card',
        items.length
          ? messageTable(items)
          : empty(next ? t`No matches yet. Older entries are on the next page.` : t`Nothing to show.`),
        pages(),
      ),
    ),
  ];
  return () => [
    heading(t`Messages`),
    loaded(channels, all => [
      !all.length && first(),
      Boolean(all.length || list.value?.items.length || Object.values(query()).some(Boolean)) && log(all),
    ]),
  ];
}

/** @param {API.Message} message */
const sendAgain = ({ id, channel, to }) =>
  ask(
    t`Send again`,
    () =>
      h(
        'p',
        t`This sends a new copy to ${addressText(channel, to)}. An alert may include the last log lines.`,
      ),
    t`Send`,
    async () => go('message', (await send('POST', path`messages/${id}:resend`, undefined, { once: true })).id),
  );

/** @param {API.Message} found */
function delivery(found) {
  const { channel, to, created, job, run, alert, receipt, due, state, attempts, answer } = found;
  return [
    facts([
      [t`State`, deliveryLine(found)],
      [t`Next attempt`, state === 'waiting' && due && time(due)],
      [t`Channel`, [link(channel, 'channel', channel), channelErrors([channel])]],
      [t`Recipients`, to],
      [t`Created`, time(created)],
      [t`Job`, job && jobLink(job)],
      [t`Run`, run && link(run, 'run', run)],
      [t`Incident`, alert && link(alert.incident, 'incident', alert.incident, { job, run })],
      [t`Receipt`, receipt && [h('code', receipt.status), ' ', time(receipt.at)]],
      [t`Response`, !attempts.length && answer && h('code', answer)],
    ]),
    attempts.map(tryReport),
  ];
}

/** @type {View} */
export function message(id) {
  /** @type {Live<API.Message>} */
  const live = new Live(() => get(path`messages/${id}`), [], 3000);
  const mayResend = (/** @type {API.Message} */ found) =>
    may('operator') && !found.private && found.state !== 'waiting' && found.state !== 'sending';
  return () => {
    const { value } = live;
    return [
      heading(t`Message`, value && mayResend(value) && button(t`Send again`, () => sendAgain(value))),
      loaded(live, found =>
        h(
          '.columns.even',
          card(t`Text`, found.private ? h('p.quiet', t`Message text not stored`) : messageText(found.document)),
          card(t`Delivery`, delivery(found)),
        ),
      ),
    ];
  };
}
