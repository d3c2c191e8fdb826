// The frame around the views, and the console's start.

import { get, getAll, manualURL } from '../core/api.js';
import { draw, h, mount, redraw } from '../core/dom.js';
import { connect, feed, listen } from '../core/feed.js';
import { Live } from '../core/live.js';
import { address, arrive, go, place, tenant } from '../core/place.js';
import { language, speak, t } from '../core/texts.js';
import { clock, isZone, now, offset, offsetText, timeText } from '../core/time.js';
import { button, heading, link, refusal, select } from '../parts/elements.js';
import { dismiss, overlays, undoLast } from '../parts/overlays.js';
import { preferences } from './account.js';
import { find } from './find.js';
import { VIEWS, allowedViews, manualPageOf, titleOf, trail } from './menu.js';

/** @type {() => Child} */
let content = () => null;
let visits = 0;
const section = () => trail(place.view).pop() ?? '';
const focusContent = () => document.querySelector('main')?.focus({ preventScroll: true });

/**
 * Fallback for a view whose scripts failed to load or are from another release. Browsers cache that until the page
 * is loaded again.
 * @type {View}
 */
function unloaded() {
  listen('gap', () => feed.lostAt || location.reload());
  return () => [
    heading(
      t`The master is not responding.`,
      button(t`Reload page`, () => location.reload()),
    ),
  ];
}

async function open() {
  dismiss();
  arrive();
  const visit = ++visits;
  const entry = new Map(allowedViews()).get(place.view);
  const notice = VIEWS.has(place.view) ? t`Your role does not allow this.` : t`Page not found.`;
  const title = trail(place.view).map(titleOf).find(Boolean);
  document.title = [place.name || title, 'Rota'].filter(Boolean).join(' · ');
  content = () =>
    entry
      ? [h('h1.unseen', document.title), h('.empty.loading', t`Loading…`)]
      : [heading(notice), link(t`Overview`, '')];
  draw();
  scrollTo(0, 0);
  focusContent();
  const view = await entry?.load().catch(() => unloaded);
  if (!view || visit !== visits) return;
  content = view(place.name);
  draw();
}

/** The views of this section, if it has several. */
function tabs() {
  const current = trail(place.view).find(titleOf);
  const own = allowedViews().filter(([name, { tab }]) => tab && trail(name).pop() === section());
  return (
    own.length > 1 &&
    h(
      'nav.tabs',
      { 'aria-label': VIEWS.get(section())?.section?.() },
      own.map(([name]) => h('a', { href: address(name), 'aria-current': name === current && 'page' }, titleOf(name))),
    )
  );
}

/** @param {string[]} names Of the tenants. */
const frame = names => [
  h(
    'header',
    button(t`Skip to the content`, focusContent, '.skip'),
    h('a.brand', { href: address('') }, 'Rota'),
    h(
      'nav',
      allowedViews().map(
        ([name, entry]) =>
          entry.section &&
          h('a', { href: address(name), 'aria-current': name === section() && 'page' }, entry.section()),
      ),
    ),
    h(
      '.row',
      names.length > 1 &&
        select(
          {
            'aria-label': t`Tenant`,
            draft: tenant(),
            onchange: e => go(trail(place.view).find(titleOf) ?? '', '', { tenant: e.target.value }),
          },
          names.map(name => [name]),
        ),
      button([t`Find`, h('kbd.wide', 'Ctrl K')], find),
      button(
        [
          h('span.wide', clock.zone),
          h('span.narrow', clock.zone.split('/').pop()),
          h('span.quiet.wide', offsetText(offset(now()))),
        ],
        preferences,
        '.plain',
        {
          title: t`Preferences`,
        },
      ),
      h('a', { href: manualURL(manualPageOf(place.view)), target: '_blank' }, t`Help`),
      link(place.me.name, 'account'),
    ),
  ),
  h(
    'main',
    { key: visits, tabindex: -1, 'data-stale': feed.lostAt > 0 },
    feed.lostAt > 0 &&
      h(
        'p.banner',
        { role: 'alert' },
        t`Disconnected from the master since ${timeText(feed.lostAt)}. Nodes can start jobs without it. Reconnecting…`,
      ),
    tabs(),
    content(),
  ),
  overlays(),
];

/** @param {KeyboardEvent} event */
function onKey(event) {
  const isTyping = document.activeElement?.matches('input:not([type=checkbox]), textarea');
  const command = (event.ctrlKey || event.metaKey) && { k: find, z: !isTyping && undoLast }[event.key];
  if (!command) return;
  event.preventDefault();
  command();
}

/** @param {Caller} me */
async function start(me) {
  place.me = me;
  clock.zone = [me.zone, localStorage.zone, Intl.DateTimeFormat().resolvedOptions().timeZone].find(isZone) ?? 'UTC';
  await speak(me.language ?? localStorage.language ?? navigator.language);
  document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';
  const all = new Live(() => getAll('tenants', { tenant: '' }), [], 300_000, new AbortController().signal);
  mount(() => frame(all.value?.map(({ name }) => name) ?? []));
  open();
  connect();
  addEventListener('hashchange', open);
  addEventListener('keydown', onKey);
  addEventListener('resize', redraw);
  setInterval(redraw, 1000);
}

document.documentElement.style.colorScheme = localStorage.theme ?? '';
get('whoami').then(start, problem => {
  mount(() => h('main', heading('Rota'), refusal(problem)));
  setTimeout(() => location.reload(), 5000);
});
