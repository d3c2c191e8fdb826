// Notification channels, with their delivery status and usage.

import { get, path } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { address, choice, may } from '../core/place.js';
import { t } from '../core/texts.js';
import { objectPage } from '../editor/object-editor.js';
import { listOf } from '../editor/typing.js';
import { asList } from '../logic/alerting.js';
import {
  button,
  card,
  distance,
  facts,
  heading,
  input,
  jobLink,
  link,
  linkButton,
  loaded,
  nameLink,
  pager,
  primaryLink,
  table,
} from '../parts/elements.js';
import { deliveryLine, firstChannel, testChannel } from '../parts/messages.js';
import { ask } from '../parts/overlays.js';

/** @param {{ name: string, spec?: Mapping }} channel */
const testButton = ({ name, spec }) =>
  may('operator') &&
  button(t`Test`, () =>
    ask(
      t`Test ${name}`,
      () => [
        h('p', t`This sends a real message using the channel's saved settings.`),
        input(t`Recipients`, 'to', { placeholder: asList(spec?.to).join(', ') || t`Channel default` }),
      ],
      t`Send`,
      ({ to }) => testChannel(name, to ? listOf(to) : undefined),
    ),
  );

/** @param {API.ChannelUse} use */
const lastDelivery = ({ last }) =>
  last
    ? h(
        'a.name',
        { href: address('message', last.id) },
        deliveryLine(last),
        h('small', distance(last.attempts.at(-1)?.at ?? last.created)),
      )
    : h('span.quiet', t`No recent messages`);

/** @param {API.ChannelUse & { name: string }} use */
const usersOf = ({ name: channel, policies, jobs }) =>
  h(
    '.row',
    policies.map(name => link(t`Policy ${name}`, 'policy', name)),
    jobs.map(jobLink),
    !policies.length && [
      h('span.held', t`No policy uses this channel.`),
      may('editor') && linkButton(t`New policy`, 'policy', '', { channel }),
    ],
  );

/** @type {View} */
export function channels() {
  /** @type {Live<Page<API.Channel & API.ChannelUse>>} */
  const list = new Live(async () => {
    /** @type {API.ChannelPage} */
    const { items, next } = await get('channels', { limit: 20, cursor: choice('cursor') });
    return {
      next,
      items: await Promise.all(items.map(async item => ({ ...item, ...(await get(path`channels/${item.name}/use`)) }))),
    };
  });
  const pages = pager(list);
  const first = firstChannel();
  const lacks = (/** @type {string[]} */ fields = []) =>
    fields.length > 0 && h('small.bad', t`This channel cannot send until you re-enter: ${fields.join(', ')}`);
  return () => [
    heading(t`Channels`, may('editor') && primaryLink(t`New channel`, 'channel')),
    loaded(list, ({ items }) =>
      items.length
        ? h(
            '.card',
            table(items, [
              [
                t`Name`,
                ({ name, spec, status }) => [
                  nameLink('channel', name),
                  h('small', [spec?.type, spec?.description].filter(Boolean).join(' · ')),
                  lacks(status?.missing_secrets),
                ],
              ],
              [t`Used by`, usersOf, '.wide'],
              [t`Last message`, lastDelivery],
              may('operator') && ['', item => testButton(item), '.tight'],
            ]),
            pages(),
          )
        : first(),
    ),
  ];
}

/** @type {View} */
export const channel = name =>
  objectPage(name, {
    kind: 'channel',
    plural: 'channels',
    newTitle: t`New channel`,
    beside({ base }) {
      if (!base) return () => h('p.quiet', t`Add this channel to a policy to receive alerts.`);
      /** @type {Live<API.ChannelUse>} */
      const use = new Live(() => get(path`channels/${name}/use`));
      return () =>
        card(
          t`Delivery`,
          loaded(use, found =>
            facts([
              [t`Last message`, lastDelivery(found)],
              [t`Used by`, usersOf({ ...found, name })],
            ]),
          ),
          linkButton(t`Messages`, 'alerts', '', { channel: name }),
          testButton(base),
        );
    },
  });
