// Workers by their apps: draining a host, pausing an app, and what a new worker needs.

import { getAll, path, send, url } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { Live } from '../core/live.js';
import { mayOnTenant } from '../core/place.js';
import { said } from '../core/reasons.js';
import { t } from '../core/texts.js';
import { hostOf, memberURL } from '../logic/fleet.js';
import { button, card, distance, empty, heading, input, loaded, namesText, table } from '../parts/elements.js';
import { ask, notify, reveal } from '../parts/overlays.js';
import { icon } from '../parts/states.js';

/**
 * Icon and label.
 * @returns {Record<API.Worker['state'], [string, string]>}
 */
const workerLooks = () => ({
  idle: ['succeeded', t`Idle`],
  working: ['running', t`Working`],
  registered: ['succeeded', t`Registered`],
  draining: ['paused', t`Draining`],
  drained: ['paused', t`Drained`],
  leaving: ['killed', t`Leaving`],
  silent: ['lost', t`Not responding`],
});

/**
 * Drains by host, since a worker gets a new name when it restarts.
 * @param {string} host
 * @param {API.Worker[]} all
 */
function drainHost(host, all) {
  const there = all.filter(worker => worker.app && hostOf(worker.name) === host);
  ask(
    t`Drain ${host}`,
    () => [
      h('p', t`These workers, and any new ones on this host, will stop accepting runs:`),
      h('p.quiet', namesText(there.map(({ app, name }) => `${app} ${name}`))),
      h('p', t`Active runs that will continue: ${there.flatMap(worker => worker.runs ?? []).length}`),
    ],
    t`Drain`,
    () => send('POST', path`workers/${host}:drain`),
  );
}

/**
 * @param {string} app
 * @param {boolean} pauses
 */
const steerApp = (app, pauses) =>
  ask(
    pauses ? t`Pause ${app}` : t`Resume ${app}`,
    () =>
      h(
        'p',
        pauses
          ? t`All jobs of this app will be paused. Active runs will continue.`
          : t`The app will be resumed. Jobs paused for other reasons stay paused.`,
      ),
    pauses ? t`Pause` : t`Resume`,
    async () => {
      const { jobs } = await send('POST', path`apps/${app}:${pauses ? 'pause' : 'resume'}`);
      notify(
        pauses
          ? t`Paused: ${namesText(jobs)}`
          : t`App resumed. Any other pauses still apply to its jobs: ${namesText(jobs)}`,
      );
    },
  );

const addWorker = () =>
  ask(
    t`New worker`,
    () => [
      input(t`Application`, 'app', { required: true, placeholder: 'billing' }),
      h('p.quiet', t`Creates a token that lets a worker run and declare this app's jobs.`),
    ],
    t`Create token`,
    async ({ app }) => {
      /** @type {Member[]} */
      const members = await getAll('nodes');
      const urls = members
        .filter(({ role, state }) => role === 'node' && state === 'alive')
        .map(node => memberURL(node, location.protocol));
      const { token } = await send('POST', 'tokens', { name: app, role: 'worker', app });
      const lines = [`export ROTA_URL=${urls.slice(0, 3).join()}`, `export ROTA_TOKEN=${token}`];
      const note =
        urls[0]?.startsWith('https') &&
        h(
          'p',
          t`Also set ${'ROTA_AUTHORITY_FILE'} to this file:`,
          ' ',
          h('a', { href: url('cluster/authority'), download: 'authority.pem' }, 'authority.pem'),
        );
      reveal(t`Set these variables in the worker's environment`, lines.join('\n'), note);
    },
  );

/**
 * @param {string} app
 * @param {API.Worker[]} all
 */
function appCard(app, all) {
  const standing = (/** @type {API.Worker} */ { state, seen }) => {
    const [shape, word] = workerLooks()[state] ?? ['new', state];
    return [h('.line', icon(shape), word), seen && h('small', distance(seen))];
  };
  const isPaused = all.some(worker => worker.app === app && worker.app_paused);
  return card(
    app,
    table(
      all.filter(worker => worker.app === app),
      [
        [t`Host`, ({ name }) => [h('b', hostOf(name)), h('small', name)]],
        [t`Build`, ({ build }) => build ?? '–', '.wide'],
        [t`Handlers`, ({ handlers = [] }) => namesText(handlers), '.wide'],
        [
          t`Runs`,
          ({ runs, slots }) => (runs && slots ? t`${runs.length} of ${slots}` : (runs?.length ?? '–')),
          '.wide',
        ],
        [t`State`, standing, '.tight'],
        mayOnTenant('operator') && [
          '',
          ({ name, state }) => state !== 'draining' && button(t`Drain`, () => drainHost(hostOf(name), all)),
          '.tight',
        ],
      ],
    ),
    isPaused && h('.line', icon('paused'), t`Paused`),
    mayOnTenant('operator') && button(isPaused ? t`Resume` : t`Pause the app`, () => steerApp(app, !isPaused)),
  );
}

/** @param {API.Worker[]} hosts */
const drainedCard = hosts =>
  hosts.length > 0 &&
  card(
    t`Drained hosts`,
    hosts.map(({ name }) =>
      h(
        '.heading',
        name,
        mayOnTenant('operator') && button(t`Undrain`, () => send('POST', path`workers/${name}:undrain`).then(refresh)),
      ),
    ),
  );

/** @param {API.AppDeclaration} declaration */
function outcome({ state, seen }) {
  const [shape, word] = {
    applied: ['succeeded', t`Applied`],
    superseded: ['paused', t`Superseded`],
    contested: ['lost', t`Contested`],
    refused: ['failed', t`Refused`],
  }[state] ?? ['new', state];
  return [h('.line', icon(shape), word), h('small', distance(seen))];
}

/** @param {API.AppDeclaration[]} all */
const declarationsCard = all =>
  all.length > 0 &&
  card(
    t`Declarations`,
    table(all, [
      [t`Application`, ({ app, workers }) => [h('b', app), h('small', namesText(workers))]],
      [t`Build`, ({ build }) => String(build), '.wide'],
      [
        t`Jobs`,
        ({ jobs }) => [
          namesText(jobs.map(({ name }) => name)),
          jobs.map(({ name, detail_coded }) => detail_coded && h('p.quiet', `${name}: ${said(detail_coded)}`)),
        ],
      ],
      [t`State`, outcome, '.tight'],
    ]),
  );

/** @type {View} */
export function workers() {
  /** @type {Live<API.Worker[]>} */
  const list = new Live(() => getAll('workers'), ['node'], 3000);
  /** @type {Live<API.AppDeclaration[]>} */
  const declarations = new Live(() => getAll('declarations'), ['node'], 10000);
  return () => [
    heading(t`Workers`, mayOnTenant('admin') && button(t`New worker`, addWorker, '.primary')),
    loaded(list, all => [
      !all.length && h('.card', empty(t`No worker is connected. A worker runs jobs inside your application.`)),
      [...new Set(all.map(({ app }) => app))].filter(Boolean).map(app => appCard(app, all)),
      drainedCard(all.filter(({ kind }) => kind === 'drain')),
    ]),
    loaded(declarations, declarationsCard),
  ];
}
