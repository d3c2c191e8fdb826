// The frame around the views, and the console's start.

import { get, getAll } from '../core/api.js';
import { draw, h, mount, redraw } from '../core/dom.js';
import { connect, feed } from '../core/feed.js';
import { Live } from '../core/live.js';
import { address, arrive, go, may, place, tenant } from '../core/place.js';
import { language, speak, t } from '../core/texts.js';
import { clock, isZone, now, offset, offsetText, timeText } from '../core/time.js';
import { button, heading, jobLink, link, loaded, refusal, select } from '../parts/elements.js';
import { ask, dismiss, overlays, undoLast } from '../parts/overlays.js';
import { access } from './access.js';
import { account, preferences } from './account.js';
import { audit } from './audit.js';
import { calendar, calendars } from './calendars.js';
import { edit } from './edit.js';
import { importCrontab } from './import.js';
import { job } from './job.js';
import { jobs } from './jobs.js';
import { nodes } from './nodes.js';
import { overview } from './overview.js';
import { run } from './run.js';
import { runs } from './runs.js';
import { tenants } from './tenants.js';
import { why } from './why.js';

/**
 * By address. A view with a `title` is in the menu; the others are `under` one.
 * @type {Map<string, { view: View, title?: () => string, under?: string, role?: Role }>}
 */
const VIEWS = new Map([
  ['', { view: overview, title: () => t`Overview` }],
  ['jobs', { view: jobs, title: () => t`Jobs` }],
  ['job', { view: job, under: 'jobs' }],
  ['why', { view: why, under: 'jobs' }],
  ['edit', { view: edit, under: 'jobs', role: 'editor' }],
  ['import', { view: importCrontab, under: 'jobs', role: 'editor' }],
  ['runs', { view: runs, title: () => t`Runs` }],
  ['run', { view: run, under: 'runs' }],
  ['calendars', { view: calendars, title: () => t`Calendars` }],
  ['calendar', { view: calendar, under: 'calendars' }],
  ['nodes', { view: nodes, title: () => t`Nodes` }],
  ['tenants', { view: tenants, title: () => t`Tenants` }],
  ['access', { view: access, title: () => t`Access`, role: 'admin' }],
  ['audit', { view: audit, title: () => t`Audit`, role: 'admin' }],
  ['account', { view: account }],
]);

/** @type {() => Child} */
let content = () => null;
let visits = 0;
const section = () => VIEWS.get(place.view)?.under ?? place.view;
const focusContent = () => document.querySelector('main')?.focus({ preventScroll: true });

function open() {
  dismiss();
  arrive();
  visits++;
  const { view, role } = VIEWS.get(place.view) ?? {};
  const notice = view ? t`Your role does not allow this.` : t`There is no such page.`;
  content = view && (!role || may(role)) ? view(place.name) : () => [heading(notice), link(t`Overview`, '')];
  document.title = [place.name || VIEWS.get(section())?.title?.(), 'Rota'].filter(Boolean).join(' · ');
  draw();
  scrollTo(0, 0);
  focusContent();
}

function find() {
  let filter = '';
  /** @returns {Promise<Page<Job>>} */
  const search = () => get('jobs', { filter, limit: 8, fields: 'name' });
  const found = new Live(search);
  const oninput = (/** @type {any} */ event) => {
    filter = event.target.value;
    found.reload(80);
  };
  ask(
    t`Find a job`,
    () => [
      h('input', { 'aria-label': t`Find a job`, oninput }),
      loaded(found, ({ items }) => items.map(({ name }) => jobLink(name))),
    ],
    t`Open`,
    () => search().then(({ items }) => (items.length === 1 ? go('job', items[0].name) : go('jobs', '', { filter }))),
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
      [...VIEWS].map(
        ([name, { title, role }]) =>
          title &&
          (!role || may(role)) &&
          h('a', { href: address(name), 'aria-current': name === section() && 'page' }, title()),
      ),
    ),
    h(
      '.row',
      names.length > 1 &&
        select(
          { 'aria-label': t`Tenant`, draft: tenant(), onchange: e => go(section(), '', { tenant: e.target.value }) },
          names.map(name => [name]),
        ),
      button([t`Find a job`, h('kbd', 'Ctrl K')], find, '.wide'),
      button([clock.zone, h('span.quiet.wide', offsetText(offset(now())))], preferences, '.plain', {
        title: t`Preferences`,
      }),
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
        t`No news from the master since ${timeText(feed.lostAt)}. Nodes do not need it to start jobs. Trying again…`,
      ),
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
  setInterval(redraw, 1000);
}

document.documentElement.style.colorScheme = localStorage.theme ?? '';
get('whoami').then(start, problem => {
  mount(() => h('main', heading('Rota'), refusal(problem)));
  setTimeout(() => location.reload(), 5000);
});
