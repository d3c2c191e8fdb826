// Generic save and delete for channels, policies, templates, pools and secrets.

import { path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { go } from '../core/place.js';
import { t } from '../core/texts.js';
import { ask } from './overlays.js';

/**
 * Saves an object, unless somebody has changed it since `base`, or has taken the name of a new one.
 * @param {string} kind
 * @param {string} name
 * @param {Mapping} spec
 * @param {{ version: number }} [base]
 * @param {Mapping} [query]
 * @returns {Promise<API.Applied>}
 */
export const applyObject = (kind, name, spec, base, query) =>
  send('POST', 'apply', { items: [{ kind, name, spec, version: base?.version ?? 0 }] }, { query });

/**
 * @param {string} plural The route of its kind, which is also the view of their list.
 * @param {string} name
 */
export const deleteObject = (plural, name) =>
  ask(
    t`Delete ${name}`,
    () => h('p', t`This cannot be undone.`),
    t`Delete`,
    () => send('DELETE', path`${plural}/${name}`).then(() => go(plural)),
  );
