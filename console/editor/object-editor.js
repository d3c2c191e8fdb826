// The page of one channel, policy, template or pool: its form, and beside it what it would do.

import { get, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { go, may, tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { TYPING_MS, button, card, heading, input, jobsText, loaded, namesText, warnings } from '../parts/elements.js';
import { applyObject, deleteObject } from '../parts/objects.js';
import { ask, notify } from '../parts/overlays.js';
import { controls, difference, faultLines, folded, specFacts } from './form.js';
import { objectForm } from './object-layout.js';
import { changes, merge } from './spec.js';

/** @typedef {{ name: string, version: number, spec?: Mapping, set?: string }} Stored */
/**
 * @typedef {object} ObjectDraft
 * @property {string} name
 * @property {Mapping} spec
 * @property {Stored} [base] The version that is edited.
 * @property {Live<any>[]} watchers They are reloaded when it changes.
 */
/**
 * @typedef {object} Editing
 * @property {string} kind
 * @property {string} plural
 * @property {string} newTitle
 * @property {Mapping} [firstSpec] What a new one begins with.
 * @property {(draft: ObjectDraft) => () => Child} beside Returns a renderer for the other column.
 */

/**
 * Unsaved drafts by tenant, kind and name. Kept only in memory, since a channel's draft contains its password.
 * @type {Map<string, ObjectDraft>}
 */
const unsaved = new Map();
/** @type {(kind: string, base?: Stored) => string} */
const draftKey = (kind, base) => `${tenant()} ${kind} ${base?.name ?? ''}`;

/**
 * Saves a new object immediately. For an existing one, merges concurrent edits and confirms the diff first.
 * @param {Editing} editing
 * @param {ObjectDraft} draft
 */
async function reviewObject({ kind, plural }, { name, spec, base }) {
  /** @type {(spec: Mapping, base?: Stored) => Promise<void>} */
  const save = async (spec, base) => {
    await applyObject(kind, name, spec, base);
    unsaved.delete(draftKey(kind, base));
    notify(t`Saved ${name}`);
    go(plural);
  };
  if (!base) return save(spec);
  const current = await get(path`${plural}/${name}`);
  const { merged } = merge(base.spec ?? {}, spec, current.spec);
  const found = changes(current.spec, merged);
  if (!found.length) return notify(t`Nothing has changed.`);
  ask(
    t`Save these changes?`,
    () => [
      current.version !== base.version &&
        h(
          'p.banner',
          t`${current.updated_by} saved a newer version while you were editing. Your changes are shown against that version.`,
        ),
      difference(found),
    ],
    t`Save`,
    () => save(merged, current),
  );
}

/**
 * @param {Editing} editing
 * @param {Stored} [base]
 */
function objectEditor(editing, base) {
  const { kind, plural } = editing;
  const key = draftKey(kind, base);
  /** @type {ObjectDraft} */
  const draft = {
    name: base?.name ?? '',
    spec: base?.spec ?? editing.firstSpec ?? {},
    base,
    ...unsaved.get(key),
    watchers: [],
  };
  const check = new Live(async () => {
    const items = [{ kind, name: draft.name || 'unnamed', spec: draft.spec }];
    return unsaved.has(key) && send('POST', 'apply', { items }, { query: { dry_run: 1 } });
  });
  const change = (/** @type {Mapping} */ spec) => {
    draft.spec = spec;
    unsaved.set(key, draft);
    for (const live of [check, ...draft.watchers]) live.reload(TYPING_MS);
  };
  const rename = (/** @type {string} */ name) => unsaved.set(key, Object.assign(draft, { name }));
  const cancel = () => {
    unsaved.delete(key);
    go(plural);
  };
  const beside = editing.beside(draft);
  const show = (/** @type {import('./fields.js').Field[]} */ fields) =>
    controls(fields, draft.spec, change, check.problem);
  return () => {
    const { main, folds } = objectForm(kind, draft.spec);
    const selected = !check.problem && check.value?.results?.[0].jobs;
    const form = () =>
      h(
        'form.card',
        { onsubmit: () => reviewObject(editing, draft) },
        base?.set && h('p.banner', t`This belongs to set ${base.set}. The next apply may overwrite your changes.`),
        !base &&
          input(t`Name`, 'name', { required: true, draft: draft.name, oninput: event => rename(event.target.value) }),
        show(main),
        folds.length > 0 &&
          h(
            'div',
            folds.map(({ title, fields }) => folded(title, fields, draft.spec, show)),
          ),
        h('.row', h('button.primary', t`Save`), button(t`Cancel`, cancel, '.plain')),
        base && unsaved.has(key) && h('small', t`Not saved yet`),
        faultLines(check.problem?.errors ?? []),
        selected?.count > 0 &&
          h('small', t`It selects ${jobsText(selected.count)}:`, ' ', namesText(selected.names, selected.count)),
        !check.problem && warnings(check.value?.results?.[0]),
      );
    const definition = () =>
      card(t`Definition`, specFacts([...main, ...folds.flatMap(fold => fold.fields)], draft.spec));
    return h('.columns.even', may('editor') ? form() : definition(), h('.stack.beside', beside()));
  };
}

/**
 * Sets the page up; without a name it makes a new object. Those who may not edit read the same page.
 * @param {string} name
 * @param {Editing} editing
 */
export function objectPage(name, editing) {
  /** @type {(() => Child) | undefined} */
  let drawEditor;
  /** @type {Live<Stored | null>} */
  const source = new Live(async () => (name ? get(path`${editing.plural}/${name}`) : null));
  return () => [
    heading(
      name || editing.newTitle,
      source.value && may('editor') && button(t`Delete`, () => deleteObject(editing.plural, name), '.destructive'),
    ),
    loaded(source, found => (drawEditor ??= objectEditor(editing, found ?? undefined))()),
  ];
}
