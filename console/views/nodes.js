// Member status, connectivity and draining.

import { get, getAll, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { Live } from '../core/live.js';
import { mayOnCluster } from '../core/place.js';
import { t } from '../core/texts.js';
import { timeText } from '../core/time.js';
import { ownTags } from '../logic/fleet.js';
import { button, card, heading, input, link, loaded, sentence, table } from '../parts/elements.js';
import { ask } from '../parts/overlays.js';
import { icon } from '../parts/states.js';

/**
 * Icon and label.
 * @param {string} [state]
 * @returns {[string, string]}
 */
const look = state =>
  state === 'alive'
    ? ['succeeded', t`Alive`]
    : state === 'suspect'
      ? ['timed-out', t`Suspect`]
      : state === 'failed'
        ? ['failed', t`Down`]
        : state === 'left'
          ? ['killed', t`Left`]
          : ['new', t`Unknown`];

/** @param {Member} node */
const drain = node =>
  ask(
    t`Drain ${node.name}`,
    () => [
      h('p', t`The node will stop accepting new runs. Active runs: ${node.open_runs}.`),
      input(t`Kill remaining runs after (optional)`, 'deadline', { placeholder: '30m' }),
    ],
    t`Drain`,
    ({ deadline }) => send('POST', path`nodes/${node.name}:drain`, deadline ? { deadline } : {}),
  );

/** The doctor's findings that tasks can reach another tenant's secrets, or the cluster's key. */
const SHARING = ['check-shared-user', 'check-tenants-share-secrets', 'check-tasks-read-key'];

/**
 * @param {Member} member
 * @param {API.Finding[]} findings
 */
function standing({ name, state, draining, deadline, open_runs, troubles, troubles_coded }, findings) {
  const [shape, word] = state === 'alive' && draining ? ['paused', open_runs ? t`Draining` : t`Drained`] : look(state);
  return [
    h('.line', icon(shape), word),
    deadline && open_runs > 0 && h('small', t`Remaining runs will be killed at ${timeText(deadline)}`),
    (troubles_coded ?? troubles).map(trouble => h('small.bad', sentence(trouble))),
    findings
      .flatMap(({ member, detail_coded }) => (member === name && detail_coded && SHARING.includes(detail_coded.code) ? [detail_coded] : []))
      .map(detail => h('small.line', icon('warning', t`Warning`), link(sentence(detail), 'checks'))),
  ];
}

/**
 * @param {Member[]} members
 * @param {API.Finding[]} findings
 */
const memberTable = (members, findings) =>
  table(members, [
    [
      t`Name`,
      ({ name, role, address, tags }) => [
        h('b', name),
        ' ',
        role === 'master' && h('span.chip', t`Master`),
        ownTags(tags).map(tag => h('span.chip', tag.join('='))),
        h('small', address),
      ],
    ],
    [t`State`, member => standing(member, findings)],
    [
      t`Runs`,
      ({ name, load, open_runs }) =>
        load && [
          // Runs in workers take no slot, so there can be more runs than slots.
          link(open_runs > load.slots ? String(open_runs) : t`${open_runs} of ${load.slots}`, 'runs', '', { node: name, state: 'running' }),
          h('progress', { max: load.slots, value: load.running, 'aria-label': t`Runs` }),
        ],
      '.wide',
    ],
    [t`Version`, member => member.version, '.wide'],
    [
      t`Clock`,
      ({ clock_offset_ms: offset }) => (offset === null ? '–' : [offset > 0 && '+', t`${offset} ms`]),
      '.wide',
    ],
    mayOnCluster('operator') && [
      '',
      node =>
        node.role === 'node' &&
        (node.draining
          ? button(t`Undrain`, () => send('POST', path`nodes/${node.name}:undrain`).then(refresh), '', {
              'aria-label': t`Undrain ${node.name}`,
            })
          : button(t`Drain`, () => drain(node), '', { 'aria-label': t`Drain ${node.name}` })),
      '.tight',
    ],
  ]);

/**
 * The connectivity matrix. In a large cluster, it has columns only for members that some other member cannot see.
 * @param {{ name: string, sees: Record<string, string> | null }[]} views
 */
function matrix(views) {
  const all = [...new Set(views.flatMap(view => Object.keys(view.sees ?? {})))].sort();
  const doubted = all.filter(name => views.some(view => view.sees?.[name] !== 'alive'));
  const names = all.length > 12 ? doubted.slice(0, 12) : all;
  return [
    h(
      'p.quiet',
      doubted.length ? t`Each row shows how one member sees the others.` : t`All members can see each other.`,
    ),
    names.length > 0 &&
      h(
        '.matrix',
        { tabindex: 0, role: 'group', 'aria-label': t`Member connectivity` },
        h(
          'table',
          h(
            'tr',
            h('td'),
            names.map(name => h('th', { scope: 'col' }, name)),
          ),
          views.map(view =>
            h(
              'tr',
              h('th', { scope: 'row' }, view.name),
              names.map(name => h('td', icon(...look(view.sees?.[name])))),
            ),
          ),
        ),
      ),
  ];
}

/** @type {View} */
export function nodes() {
  // Unlike `nodes`, these work while the store is unavailable. A 0.2.0 master rejects a limit for them.
  const members = new Live(() => getAll('cluster/members', { limit: '' }), ['node', 'run'], 5000);
  const views = new Live(() => getAll('cluster/views', { limit: '' }), [], 5000);
  /** @type {Live<API.FindingPage | undefined>} */
  const checks = new Live(async () => (mayOnCluster('operator') ? get('cluster/checks') : undefined), [], 120_000);
  return () => [
    heading(t`Nodes`),
    h(
      '.card',
      loaded(members, items => memberTable(items, checks.value?.items ?? [])),
    ),
    card(t`Member connectivity`, loaded(views, matrix)),
  ];
}
