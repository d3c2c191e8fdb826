// Message tables, previews and delivery attempts.

import { get, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { address, may } from '../core/place.js';
import { language, t } from '../core/texts.js';
import { CHATS, addressText, chatType } from '../logic/alerting.js';
import { facts, field, input, jobLink, link, select, table, time } from './elements.js';
import { applyObject } from './objects.js';
import { ask } from './overlays.js';
import { deliveryLook, icon } from './states.js';

/**
 * A message's state, with the channel's last error until it is sent.
 * @param {API.Message} message
 */
export function deliveryLine({ state, attempts }) {
  const last = state === 'sent' ? undefined : attempts.at(-1);
  const [shape, word] = deliveryLook(state);
  return [
    h('.line', icon(last && state === 'waiting' ? 'warning' : shape), word),
    last?.answer && h('small.bad.said.brief', last.answer),
  ];
}

/** @param {API.Message[]} messages */
export const messageTable = (messages, namesJob = true) =>
  table(messages, [
    [
      t`Message`,
      ({ id, title, channel, to }) => [
        h('a.name.said', { href: address('message', id) }, title || t`Message text not stored`),
        h('small', addressText(channel, to)),
      ],
    ],
    namesJob && [t`Job`, ({ job }) => job && jobLink(job), '.wide.fixed'],
    [t`State`, message => [deliveryLine(message), h('small', time(message.created))]],
  ]);

/**
 * A message as its reader sees it. Its links stay text, since anybody who sends may have written them.
 * @param {API.MessageDocument} document
 */
export const messageText = ({ title, text, fields = [], code, links = [], people = [], table: rows = [] }) =>
  h(
    '.letter.said',
    title && h('b', title),
    text && h('p', text),
    facts([...fields, ...links].map(({ name, value }) => [name, value])),
    code && h('pre', code),
    rows.length > 0 && h('pre', rows.map(row => row.join('  ')).join('\n')),
    people.length > 0 && h('p.quiet', people.map(name => `@${name}`).join(' ')),
  );

/** @param {API.MessageTry} attempt */
export function tryReport({ at, node, outcome, answer, request }) {
  const [shape, word] = deliveryLook(outcome);
  return h(
    '.found',
    h('.row', icon(shape), h('b', word), time(at), h('span.quiet', node)),
    facts([
      [t`Request`, request && h('code', request)],
      [t`Response`, answer && h('code', answer)],
    ]),
  );
}

/**
 * Sends a test, and shows the request and response.
 * @param {string} name
 * @param {string[]} [to]
 * @param {Child} [note] For a test that has arrived.
 */
export async function testChannel(name, to, note) {
  /** @type {API.Sending} */
  const { items } = await send('POST', path`channels/${name}:test`, { to });
  const hasArrived = items.every(({ state }) => state === 'sent');
  refresh();
  ask(hasArrived ? t`${name} accepted the test message` : t`${name} did not accept the test message`, () => [
    hasArrived && note,
    items.map(item => (item.attempts.length ? item.attempts.map(tryReport) : deliveryLine(item))),
    !hasArrived && may('editor') && link(t`Edit ${name}`, 'channel', name),
  ]);
}

/**
 * Adds a channel with the policy that the master offers for it, and tests it.
 * @param {string} type
 * @param {string} url
 */
async function addFirstChannel(type, url) {
  await applyObject('channel', type, { type, url, language });
  /** @type {API.ChannelUse} */
  const { offer } = await get(path`channels/${type}/use`);
  if (offer) await applyObject('policy', type, offer);
  await testChannel(type, undefined, offer && h('p', t`This channel is now notified when a job fails or does not run.`));
}

/** Returns a renderer for the setup form of a tenant without channels. */
export function firstChannel() {
  let url = '';
  let type = 'slack';
  const oninput = (/** @type {any} */ event) => {
    url = event.target.value.trim();
    type = chatType(url) ?? type;
  };
  return () =>
    h(
      'form.card.first',
      { onsubmit: () => addFirstChannel(type, url) },
      h('h2', t`No one is notified when a job fails.`),
      may('editor') && [
        input(t`Paste a chat webhook URL`, 'url', {
          type: 'url',
          required: true,
          placeholder: 'https://hooks.slack.com/services/…',
          oninput,
        }),
        url &&
          field(
            t`Type`,
            select(
              { value: type, onchange: event => (type = event.target.value) },
              [...Object.keys(CHATS), 'webhook'].map(word => [word]),
            ),
          ),
        h('p.quiet', t`Rota sends a test message now, and an alert when a job fails or does not run.`),
        h('.row', h('button.primary', t`Add and test`), link(t`Set up email, pager or phone`, 'channel')),
      ],
    );
}
