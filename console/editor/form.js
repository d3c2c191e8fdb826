// Fields of a spec as controls, and as facts to read.

import { h } from '../core/dom.js';
import { said, t } from '../core/texts.js';
import { facts, field, listOf, select } from '../parts/elements.js';
import { cronOf } from './sentence.js';
import { expanded, isMapping, valueAt, withValue } from './spec.js';

/** @typedef {import('./fields.js').Field} Field */

/** @param {string} text */
const numberOf = text => (/^ *-?\d+ *$/.test(text) ? Number(text) : text);
/** @param {string} text */
const linesOf = text => text.trimEnd().split('\n');
/**
 * What is typed, as a value. What makes none goes to the master, which says why.
 * @type {Record<string, (text: string) => unknown>}
 */
const READERS = {
  number: numberOf,
  schedule: cronOf,
  list: listOf,
  after: text =>
    Object.fromEntries(
      listOf(text)
        .map(word => word.split('='))
        .map(([job, end = 'succeeded']) => [job, end]),
    ),
  lines: linesOf,
  flag: text => text === 'true',
  numbers: text => listOf(text).map(numberOf),
  map: text =>
    Object.fromEntries(
      linesOf(text)
        .filter(Boolean)
        .map(line => line.split(/=(.*)/))
        .map(([name, value = '']) => [name.trim(), value]),
    ),
};

/**
 * @param {unknown} value
 * @param {Field[2]} [form]
 */
export function valueText(value, form) {
  const text = (/** @type {unknown} */ item) => (typeof item === 'string' ? item : (JSON.stringify(item) ?? ''));
  if (Array.isArray(value)) return value.map(text).join(form === 'lines' ? '\n' : ', ');
  return isMapping(value)
    ? Object.entries(value)
        .map(([name, item]) => `${name}=${text(item)}`)
        .join(form === 'after' ? ', ' : '\n')
    : text(value);
}

/**
 * Whether a control could not give the value back as it is.
 * @param {unknown} value
 */
const needsYAML = value =>
  typeof value === 'object' &&
  Object.values(value ?? {}).some(item => typeof item === 'object' || String(item).includes('\n'));

/**
 * @param {Field[]} fields
 * @param {Mapping} spec
 * @param {(spec: Mapping) => unknown} change
 * @param {import('../core/api.js').Problem} [problem] Its faults are shown at their fields.
 */
export const controls = (fields, spec, change, problem) =>
  h(
    '.fields',
    fields.map(([name, label, form = 'text', example]) => {
      const [path, words] = [name.split('.'), Array.isArray(form) ? form : []];
      const value = valueAt(spec, path);
      const fault =
        value !== undefined &&
        problem?.errors.find(({ pointer }) => `${pointer}/`.includes(`/spec/${path.join('/')}/`));
      const [kind, readonly] = [words.length ? 'text' : String(form), form === 'yaml' || needsYAML(value)];
      /** @type {Props} */
      const props = {
        key: name,
        name,
        draft: valueText(value, form),
        placeholder: example ?? words[0],
        readonly,
        'aria-invalid': Boolean(fault),
        spellcheck: 'false',
        oninput: ({ target }) =>
          change(withValue(spec, path, target.value.trim() ? (READERS[kind] ?? String)(target.value) : undefined)),
      };
      const control =
        kind === 'flag'
          ? select(props, [
              ['', t`Default`],
              ['true', t`Yes`],
              ['false', t`No`],
            ])
          : ['code', 'map', 'lines'].includes(kind)
            ? h('textarea', props)
            : h('input', { ...props, autocomplete: 'off', list: words.length > 0 && `words-${name}` });
      return [
        field(
          label,
          control,
          fault ? h('small.bad.fault', said(fault.detail)) : readonly && h('small', t`Change this in YAML.`),
        ),
        words.length > 0 &&
          h(
            'datalist',
            { id: `words-${name}` },
            words.map(word => h('option', word)),
          ),
      ];
    }),
  );

/**
 * Those of `fields` that the spec has.
 * @param {Field[]} fields
 * @param {Mapping} spec
 */
export const specFacts = (fields, spec) =>
  facts(
    fields.map(([name, label, form]) => {
      const text = valueText(valueAt(expanded(spec), name.split('.')), form);
      return [label, text && h('code', text)];
    }),
  );

/** @param {import('./spec.js').Change[]} changes */
export const difference = changes =>
  facts(
    changes.map(({ path, before, after }) => [
      path.join('.'),
      [before !== undefined && h('del', valueText(before)), after !== undefined && h('ins', valueText(after))],
    ]),
  );
