// Every view by its address, and where the menu has it. A view's scripts load when it is first opened.

import { may, mayOnCluster, mayOnTenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { overview } from './overview.js';

/**
 * @typedef {object} Entry
 * @property {() => Promise<View>} load
 * @property {() => string} [section] Its name in the menu.
 * @property {() => string} [tab] Its name among the tabs of its section.
 * @property {string} [under] The view that leads to it.
 * @property {() => boolean} [needs] Whether the reader's role allows it.
 */

const seesTenant = () => mayOnTenant('reader');
const isOperator = () => mayOnTenant('operator');
const isEditor = () => may('editor');
const isAdmin = () => mayOnTenant('admin');

/** @type {Record<string, Entry>} */
const entries = {
  '': { load: async () => overview, section: () => t`Overview` },
  incident: { load: async () => (await import('./incident.js')).incident, under: '' },

  jobs: { load: async () => (await import('./jobs.js')).jobs, section: () => t`Jobs` },
  job: { load: async () => (await import('./job.js')).job, under: 'jobs' },
  why: { load: async () => (await import('./why.js')).why, under: 'jobs' },
  chain: { load: async () => (await import('./chain.js')).chain, under: 'jobs' },
  deliveries: { load: async () => (await import('./deliveries.js')).deliveries, under: 'jobs' },
  timers: { load: async () => (await import('./timers.js')).timers, under: 'jobs' },
  edit: { load: async () => (await import('./edit.js')).edit, under: 'jobs', needs: isEditor },
  import: { load: async () => (await import('./import.js')).importCrontab, under: 'jobs', needs: isEditor },

  runs: { load: async () => (await import('./runs.js')).runs, section: () => t`Runs` },
  run: { load: async () => (await import('./run.js')).run, under: 'runs' },

  schedule: {
    load: async () => (await import('./schedule.js')).schedule,
    section: () => t`Schedule`,
    tab: () => t`Agenda`,
  },
  window: { load: async () => (await import('./window.js')).planWindow, under: 'schedule', needs: isOperator },
  calendars: {
    load: async () => (await import('./calendars.js')).calendars,
    under: 'schedule',
    tab: () => t`Calendars`,
  },
  calendar: { load: async () => (await import('./calendars.js')).calendar, under: 'calendars' },

  alerts: {
    load: async () => (await import('./messages.js')).messageLog,
    section: () => t`Alerts`,
    tab: () => t`Messages`,
    needs: seesTenant,
  },
  message: { load: async () => (await import('./messages.js')).message, under: 'alerts' },
  policies: { load: async () => (await import('./policies.js')).policies, under: 'alerts', tab: () => t`Policies` },
  policy: { load: async () => (await import('./policies.js')).policy, under: 'policies' },
  channels: { load: async () => (await import('./channels.js')).channels, under: 'alerts', tab: () => t`Channels` },
  channel: { load: async () => (await import('./channels.js')).channel, under: 'channels' },
  templates: { load: async () => (await import('./templates.js')).templates, under: 'alerts', tab: () => t`Templates` },
  template: { load: async () => (await import('./templates.js')).template, under: 'templates' },

  nodes: { load: async () => (await import('./nodes.js')).nodes, section: () => t`Fleet`, tab: () => t`Nodes` },
  workers: { load: async () => (await import('./workers.js')).workers, under: 'nodes', tab: () => t`Workers` },
  pools: { load: async () => (await import('./pools.js')).pools, under: 'nodes', tab: () => t`Pools` },
  pool: { load: async () => (await import('./pools.js')).pool, under: 'pools' },
  checks: {
    load: async () => (await import('./checks.js')).checks,
    under: 'nodes',
    tab: () => t`Checks`,
    needs: () => mayOnCluster('operator'),
  },

  tenants: {
    load: async () => (await import('./tenants.js')).tenants,
    section: () => t`Settings`,
    tab: () => t`Tenants`,
  },
  secrets: { load: async () => (await import('./secrets.js')).secrets, under: 'tenants', tab: () => t`Secrets` },
  access: {
    load: async () => (await import('./access.js')).access,
    under: 'tenants',
    tab: () => t`Access`,
    needs: isAdmin,
  },
  audit: {
    load: async () => (await import('./audit.js')).audit,
    under: 'tenants',
    tab: () => t`Audit`,
    needs: isAdmin,
  },

  account: { load: async () => (await import('./account.js')).account },
};

export const VIEWS = new Map(Object.entries(entries));

/** Those that the reader's role allows, along with the views that lead to them. */
export const allowedViews = () =>
  [...VIEWS].filter(([name]) => trail(name).every(step => VIEWS.get(step)?.needs?.() ?? true));

/**
 * The views that lead to `name`, from itself up to its section.
 * @param {string} name
 * @returns {string[]}
 */
export function trail(name) {
  const under = VIEWS.get(name)?.under;
  return under === undefined ? [name] : [name, ...trail(under)];
}

/**
 * A view's title in the menu or tabs, or `undefined` if it is in neither.
 * @param {string} name
 */
export const titleOf = name => (VIEWS.get(name)?.tab ?? VIEWS.get(name)?.section)?.();

/** The manual's page for each view. A view that is not listed has the page of the one that leads to it. */
const MANUAL_PAGES = new Map([
  ['incident', 'jobs/alerts'],
  ['jobs', 'jobs/manifests'],
  ['job', 'reference/job'],
  ['why', 'jobs/missed-runs'],
  ['chain', 'jobs/chains'],
  ['timers', 'jobs/timers'],
  ['deliveries', 'jobs/webhooks'],
  ['edit', 'reference/job'],
  ['runs', 'jobs/logs'],
  ['schedule', 'jobs/schedules'],
  ['window', 'jobs/pausing'],
  ['calendars', 'jobs/calendars'],
  ['alerts', 'jobs/alerts'],
  ['channels', 'jobs/channels'],
  ['templates', 'jobs/messages'],
  ['nodes', 'operate/hosts'],
  ['workers', 'jobs/workers'],
  ['pools', 'jobs/pools'],
  ['checks', 'operate/troubleshooting'],
  ['tenants', 'operate/tenants'],
  ['secrets', 'jobs/secrets'],
  ['access', 'operate/users'],
  ['audit', 'operate/audit-log'],
  ['account', 'operate/users'],
  ['import', 'start/crontab'],
]);

/** @param {string} name */
export const manualPageOf = name =>
  trail(name)
    .map(view => MANUAL_PAGES.get(view))
    .find(Boolean) ?? 'start/console';
