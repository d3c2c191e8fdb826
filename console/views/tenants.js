// Tenants with their quotas and defaults.

import { getAll, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { mayOnCluster, place } from '../core/place.js';
import { t } from '../core/texts.js';
import { tenantDefaults } from '../editor/fields.js';
import { controls, specFacts } from '../editor/form.js';
import { expanded } from '../editor/spec.js';
import { button, card, heading, input, link, loaded } from '../parts/elements.js';
import { ask } from '../parts/overlays.js';

const quotas = () =>
  Object.entries({
    jobs: t`Jobs`,
    running: t`Concurrent runs`,
    starts: t`Starts per hour`,
    log_bytes: t`Log storage (bytes)`,
    tokens: t`Tokens`,
    users: t`Users`,
    calendars: t`Calendars`,
    channels: t`Channels`,
    templates: t`Templates`,
    policies: t`Alert policies`,
    pools: t`Pools`,
    secrets: t`Secrets`,
    messages: t`Messages per hour`,
    timers: t`Timers`,
  });

/**
 * @param {string} name
 * @param {Mapping} spec
 */
function edit(name, spec) {
  const change = (/** @type {Mapping} */ next) => (spec = next);
  ask(
    t`Edit ${name}`,
    () => [
      controls([['description', t`Description`]], spec, change),
      mayOnCluster('admin') &&
        controls(
          quotas().map(([quota, label]) => [`quotas.${quota}`, label, 'number', t`No limit`]),
          spec,
          change,
        ),
      h(
        'details',
        h('summary', t`Defaults for new jobs`),
        controls(tenantDefaults(), expanded(spec.defaults), defaults => change({ ...spec, defaults })),
      ),
    ],
    t`Save`,
    () => send('PUT', path`tenants/${name}`, { spec }),
  );
}

/** @param {string} name */
const removalText = name =>
  name === 'default'
    ? t`The default tenant cannot be removed. Only its description, defaults and quotas will be cleared.`
    : t`This also deletes everything in the tenant, including channels, messages and runs.`;

/** @param {Mapping} tenant */
const tenantCard = ({ name, spec, status: { used } }) =>
  card(
    link(name, '', '', { tenant: name }),
    [
      spec.description && h('p', spec.description),
      h(
        '.fields',
        quotas().map(
          ([quota, label]) =>
            quota in used &&
            h(
              'div',
              h('small', label),
              quota in spec.quotas
                ? [
                    t`${used[quota]} of ${spec.quotas[quota]}`,
                    h('progress', { max: spec.quotas[quota], value: used[quota], 'aria-label': label }),
                  ]
                : used[quota].toLocaleString(),
            ),
        ),
      ),
      specFacts(tenantDefaults(), spec.defaults),
    ],
    (mayOnCluster('admin') || place.me.roles[name] === 'admin') && button(t`Edit`, () => edit(name, spec)),
    mayOnCluster('admin') &&
      !used.jobs &&
      button(
        t`Delete`,
        () =>
          ask(
            t`Delete ${name}`,
            () => [h('p', removalText(name)), h('p', t`This cannot be undone.`)],
            t`Delete`,
            () => send('DELETE', path`tenants/${name}`),
          ),
        '.destructive',
      ),
  );

/** @type {View} */
export function tenants() {
  const list = new Live(() => getAll('tenants'));
  const add = () =>
    ask(
      t`New tenant`,
      () => input(t`Name`, 'name', { required: true }),
      t`Save`,
      ({ name }) => send('PATCH', path`tenants/${name}`, { spec: {} }),
    );
  return () => [
    heading(t`Tenants`, mayOnCluster('admin') && button(t`New tenant`, add, '.primary')),
    loaded(list, items => items.map(tenantCard)),
  ];
}
