// Builds the job form from the generated field descriptions and the layout.

import { language, t } from '../core/texts.js';
import described from './described.js';
import * as layout from './layout.js';
import { valueText } from './typing.js';

/**
 * @typedef {[path: string, label: string, form?: string | string[], hint?: string, more?: More]} Field A list as form
 *   offers its words.
 * @typedef {Partial<Described> & import('./layout.js').Own & { inner?: Field[], isAlsoGroup?: boolean }} More `inner`:
 *   the fields of its entries.
 * @typedef {import('./layout.js').Placed} Placed
 */

/** @param {string} path */
const isOfEntry = path => path.includes('*');

/**
 * The paths that get a control. The entries of a list have none: such a list is changed in YAML.
 * @param {Record<string, Described>} fields
 */
export const editablePaths = fields =>
  Object.keys(fields).filter(
    path => fields[path].form !== 'group' && (!isOfEntry(path) || fields[path.split('.*.')[0]].form === 'entries'),
  );

/**
 * @param {Placed[]} placed
 * @param {Record<string, Described>} fields
 * @param {string} [entry] The path prefix, to select the fields of an entry.
 * @returns {Field[]}
 */
export const completed = (placed, fields, entry) =>
  placed
    .filter(([path]) => (entry ? path.startsWith(entry) : !isOfEntry(path)))
    .map(([path, label, own]) => {
      const all = { hint: undefined, ...fields[path], ...own };
      const { form, words, hint, standard, example } = all;
      const isAlsoGroup = Object.keys(fields).some(other => other.startsWith(`${path}.`) && !isOfEntry(other));
      // Named entries prompt only for a name, and a group's example does not fit its own control.
      const shown = ['texts', 'entries'].includes(form) ? Object.keys(Object(example)) : example;
      const isProse = language !== 'en' && /[a-z]{2} [a-z]{2}/.test(valueText(shown, form));
      const sample = isAlsoGroup || isProse ? '' : valueText(shown, form);
      return [
        path.slice(entry?.length),
        label,
        form === 'text' && words ? words : form,
        hint ?? (standard === undefined ? sample && t`e.g. ${sample}` : valueText(standard, form)),
        {
          ...all,
          isAlsoGroup,
          inner: ['entries', 'rows'].includes(form) ? completed(placed, fields, `${path}.*.`) : undefined,
        },
      ];
    });

/**
 * Every editable one of `fields` in its place. One that the layout does not name has its path as its label.
 * @param {Record<string, Described>} fields
 */
export function arranged(fields) {
  const [kinds, timing, sections] = [layout.tasks(), layout.timing(), layout.sections()];
  const [common, policies] = [layout.common(), layout.policies()];
  const lists = [...Object.values(kinds).map(kind => kind.fields), ...sections.map(([, list]) => list)];
  const placed = [...lists, timing, common, policies].flat();
  const named = new Set(placed.map(([path]) => path));
  const unnamed = editablePaths(fields).filter(path => !named.has(path));
  /** @type {(paths: string[]) => Placed[]} */
  const byPath = paths => paths.map(path => [path, path]);
  const ofEntries = [...placed.filter(([path]) => isOfEntry(path)), ...byPath(unnamed.filter(isOfEntry))];
  const complete = (/** @type {Placed[]} */ list) =>
    completed([...list.filter(([path]) => !isOfEntry(path)), ...ofEntries], fields);
  const kindNames = new Set([...Object.keys(kinds), ...Object.keys(fields).filter(path => fields[path].isTask)]);
  const tasks = [...kindNames].map(name => {
    const { label, main, fields: own } = kinds[name] ?? { label: name, main: 0, fields: [] };
    const others = byPath(unnamed.filter(path => path.startsWith(`${name}.`)));
    return /** @type {const} */ ([name, { label, main, fields: complete([...own, ...others]) }]);
  });
  /** @type {[string, Placed[]]} */
  const rest = [t`Other fields`, byPath(unnamed.filter(path => !kindNames.has(path.split('.')[0])))];
  return {
    /** The kinds of task; the first `main` fields are always seen. */
    tasks: Object.fromEntries(tasks),
    timing: complete(timing),
    common: complete(common),
    policies: complete(policies),
    /** @type {[title: string, fields: Field[]][]} */
    sections: [...sections, rest].map(([title, list]) => [title, complete(list)]),
  };
}

/** @type {ReturnType<typeof arranged> | undefined} */
let known;

/** The form of a job. It is made when first asked for, since the language is known by then. */
export const jobForm = () => (known ??= arranged(described));

/** @returns {Field[]} */
export const allFields = ({ tasks, timing, common, policies, sections } = jobForm()) => [
  ...Object.values(tasks).flatMap(task => task.fields),
  ...timing,
  ...common,
  ...policies,
  ...sections.flatMap(([, fields]) => fields),
];

/** The fields for which a tenant may set a default. */
export const tenantDefaults = () => allFields().filter(([path]) => described[path.split('.')[0]].isTenantDefault);
