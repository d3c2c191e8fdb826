// Global search for jobs, runs, incidents, nodes and views.

import { get, getAll } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { address, go } from '../core/place.js';
import { t } from '../core/texts.js';
import { loaded } from '../parts/elements.js';
import { ask } from '../parts/overlays.js';
import { allowedViews } from './menu.js';

/** @typedef {{ label: string, kind: string, href: string }} Hit */

const HITS_OF_A_KIND = 8;

/**
 * @param {string} text
 * @param {Promise<Member[]>} members
 * @returns {Promise<Hit[]>}
 */
async function hitsOf(text, members) {
  const fits = (/** @type {string} */ name) => text !== '' && name.toLowerCase().includes(text.toLowerCase());
  /** @type {(label: string, kind: string, ...where: Parameters<typeof address>) => Hit} */
  const hit = (label, kind, ...where) => ({ label, kind, href: address(...where) });
  /** @type {[Page<Job>, Member[]]} */
  const [jobs, hosts] = await Promise.all([
    get('jobs', { filter: text, limit: HITS_OF_A_KIND, fields: 'name' }),
    members,
  ]);
  return [
    jobs.items.map(({ name }) => hit(name, t`Job`, 'job', name)),
    /^[0-9A-Z]{26}$/i.test(text) ? [hit(text, t`Run`, 'run', text.toUpperCase())] : [],
    /^[0-9a-f]{14}$/.test(text) ? [hit(text, t`Incident`, 'incident', text)] : [],
    hosts.filter(({ name }) => fits(name)).map(({ name }) => hit(name, t`Node`, 'nodes')),
    allowedViews().flatMap(([name, { section, tab }]) =>
      [section?.() ?? '', tab?.() ?? ''].filter(fits).map(title => hit(title, t`Page`, name)),
    ),
  ].flatMap(hits => hits.slice(0, HITS_OF_A_KIND));
}

/** Opens the box. Enter follows the only hit, or the one of that very name; otherwise it lists the jobs. */
export function find() {
  let text = '';
  const members = getAll('nodes').catch(() => []);
  const found = new Live(() => hitsOf(text, members));
  const oninput = (/** @type {any} */ event) => {
    text = event.target.value.trim();
    found.reload(80);
  };
  ask(
    t`Find`,
    () => [
      h('input', {
        'aria-label': t`Find`,
        placeholder: t`Job, node, page, run ID or incident ID`,
        oninput,
      }),
      loaded(found, hits =>
        hits.length
          ? hits.map(({ label, kind, href }) => h('.heading', h('a.name', { href }, label), h('small', kind)))
          : h('p.quiet', t`No results.`),
      ),
    ],
    t`Open`,
    async () => {
      const hits = await hitsOf(text, members);
      const hit = hits.length === 1 ? hits[0] : hits.find(({ label }) => label.toLowerCase() === text.toLowerCase());
      if (hit) location.assign(hit.href);
      else go('jobs', '', { filter: text });
    },
  );
}
