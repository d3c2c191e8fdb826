// The user's preferences, password and sessions.

import { get, path, send, toSignIn } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { Live } from '../core/live.js';
import { place } from '../core/place.js';
import { language, t } from '../core/texts.js';
import { clock, zoneNames } from '../core/time.js';
import { button, card, distance, field, heading, input, loaded, select, table } from '../parts/elements.js';
import { ask } from '../parts/overlays.js';

/** Asks for zone, language and theme. A user's account keeps the first two for every browser. */
export const preferences = () =>
  ask(
    t`Preferences`,
    () => [
      field(
        t`Time zone`,
        select(
          { name: 'zone', value: clock.zone },
          [...new Set([clock.zone, ...zoneNames()])].map(zone => [zone]),
        ),
      ),
      field(
        'Language · 语言',
        select({ name: 'language', value: language }, [
          ['en', 'English'],
          ['zh', '中文'],
        ]),
      ),
      field(
        t`Theme`,
        select({ name: 'theme', value: localStorage.theme }, [
          ['', t`System default`],
          ['light', t`Light`],
          ['dark', t`Dark`],
        ]),
      ),
    ],
    t`Save`,
    async ({ theme, ...profile }) => {
      if (place.me.kind === 'user') await send('PATCH', 'whoami', profile);
      Object.assign(localStorage, { theme, ...profile });
      location.reload();
    },
  );

const changePassword = () =>
  ask(
    t`Change password`,
    () => [
      input(t`Password`, 'old_password', { type: 'password', required: true, autocomplete: 'current-password' }),
      input(t`New password`, 'password', {
        type: 'password',
        required: true,
        minlength: 10,
        autocomplete: 'new-password',
      }),
    ],
    t`Save`,
    values => send('PUT', 'whoami/password', values),
  );

/** @type {View} */
export function account() {
  const sessions = new Live(() => get('sessions'));
  return () => [
    heading(
      place.me.name,
      button(t`Preferences`, preferences),
      place.me.kind === 'user' && button(t`Change password`, changePassword),
      button(t`Sign out`, () => send('DELETE', 'sessions').then(toSignIn), '.primary'),
    ),
    card(
      t`Sessions`,
      loaded(sessions, ({ items }) =>
        table(items, [
          [t`From`, session => [session.address, h('small', session.personal_token && `${t`Token`} · `, session.browser)]],
          [t`Started`, session => distance(session.created), '.wide'],
          [
            '',
            ({ id }) =>
              id === place.me.session
                ? t`Current session`
                : button(t`Sign out`, () => send('DELETE', path`sessions/${id}`).then(refresh)),
            '.tight',
          ],
        ]),
      ),
    ),
  ];
}
