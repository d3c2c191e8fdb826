// Saves a draft, after merging concurrent edits and confirming the diff.

import { get, path, problemOf } from '../core/api.js';
import { h } from '../core/dom.js';
import { go } from '../core/place.js';
import { t } from '../core/texts.js';
import { checkbox, warnings } from '../parts/elements.js';
import { ask, notify } from '../parts/overlays.js';
import { saveAudience } from './audience.js';
import { difference } from './form.js';
import { changes, expanded, merge, withValue } from './spec.js';
import { valueText } from './typing.js';

/** @typedef {import('./draft.js').Draft} Draft */

/**
 * @param {Draft} draft
 * @returns {Promise<void>}
 */
export async function review(draft) {
  await draft.read();
  const { base } = draft;
  if (!base) return save(draft);
  const current = await get(path`jobs/${base.name}`);
  if (current.version !== base.version) return reconcile(draft, base, current);
  const found = changes(expanded(base.spec), expanded((await draft.save({ dry_run: 1 })).spec));
  if (!found.length && draft.channel) return finish(draft);
  if (found.length)
    ask(
      t`Save these changes?`,
      () => difference(found),
      t`Save`,
      () => save(draft),
    );
  else notify(t`Nothing has changed.`);
}

/** @param {Draft} draft */
async function save(draft) {
  try {
    const { status } = await draft.save();
    // Some warnings appear only in this response, and not on the job's page.
    if (status.warnings?.length) notify(warnings(status));
  } catch (error) {
    if (problemOf(error).status === 412) return review(draft);
    throw error;
  }
  return finish(draft);
}

/** @param {Draft} draft */
async function finish(draft) {
  await saveAudience(draft);
  draft.discard();
  go('job', draft.name);
}

/**
 * @param {Draft} draft
 * @param {Job} base
 * @param {Job & { updated_by: string }} current
 */
function reconcile(draft, base, current) {
  const [old, theirs] = [expanded(base.spec), expanded(current.spec)];
  const { merged, clashes } = merge(old, draft.spec, theirs);
  const option = (/** @type {number} */ name, /** @type {string} */ value, /** @type {string} */ label) =>
    checkbox(label, { type: 'radio', name, value, required: true });
  ask(
    t`${current.updated_by} changed this job while you were editing`,
    () => [
      difference(changes(old, theirs)),
      clashes.map(({ path, before, after }, index) =>
        h(
          'fieldset',
          h('legend', t`You both changed ${path.join('.')}`),
          option(index, 'mine', t`Mine: ${valueText(after)}`),
          option(index, 'theirs', t`Theirs: ${valueText(before)}`),
        ),
      ),
    ],
    t`Merge`,
    picks => {
      const spec = clashes.reduce(
        (spec, { path, before }, index) => (picks[index] === 'theirs' ? withValue(spec, path, before) : spec),
        merged,
      );
      Object.assign(draft, { base: current, spec, yaml: undefined }).keep();
      return review(draft);
    },
  );
}
