// Renders spec fields as form controls or read-only values.

import { h, redraw } from '../core/dom.js';
import { said } from '../core/reasons.js';
import { language, t } from '../core/texts.js';
import { button, checkbox, facts, field, input, select } from '../parts/elements.js';
import { ask } from '../parts/overlays.js';
import { loadNames, namesOf } from './names.js';
import { changedLines, expanded, isMapping, valueAt, withValue } from './spec.js';
import { completions, factText, needsYAML, typedValue, valueText } from './typing.js';

/** @typedef {import('./fields.js').Field} Field */

/**
 * What `spec` has for a field, unless that is a mapping whose fields have controls of their own.
 * @param {Field} field
 * @param {Mapping} spec
 */
export function valueOf([name, , , , more], spec) {
  const value = valueAt(spec, name.split('.'));
  return more?.isAlsoGroup && isMapping(value) ? undefined : value;
}

const yamlNote = () => h('small', t`Change this in YAML.`);

/** @type {Record<string, string> | undefined} */
const chineseHelp = language === 'zh' ? (await import('../chinese/help.js')).default : undefined;

/** @param {string} [help] With backticks around names and values. */
function helpNote(help) {
  const text = help && (chineseHelp?.[help.replaceAll('`', '')] ?? help);
  return (
    text &&
    h(
      'small',
      text.split('`').map((piece, index) => (index % 2 ? h('code', piece) : piece)),
    )
  );
}

/**
 * Buttons that add one of the tenant's secrets to those of a job.
 * @param {unknown} value
 * @param {(value: unknown) => unknown} change
 */
function secretOffers(value, change) {
  const own = isMapping(value) ? value : {};
  const variable = (/** @type {string} */ name) => name.toUpperCase().replace(/\W|^(?=\d)/g, '_');
  const unused = namesOf('secrets').filter(name => !(variable(name) in own));
  return h(
    '.row.offers',
    { mounted: () => loadNames('secrets').then(redraw) },
    unused.map(name => button(`+ ${name}`, () => change({ ...own, [variable(name)]: `secret:${name}` }), '.chip')),
  );
}

/**
 * What is typed in the control that has the focus, which may be more than its value.
 * @param {string} name
 */
function typedIn(name) {
  const { activeElement: box } = document;
  return box instanceof HTMLInputElement && box.name === name ? box.value : '';
}

/**
 * @param {Field} described
 * @param {unknown} value
 * @param {(value: unknown) => unknown} change
 * @param {Child} fault
 * @param {string} prefix Keeps the controls of different entries apart.
 */
function control([path, label, form = 'text', hint, more = {}], value, change, fault, prefix) {
  const name = prefix + path;
  const kind = Array.isArray(form) ? 'text' : form;
  const readonly = needsYAML(value, kind);
  const draft = valueText(value, form);
  const offer = () => more.names && loadNames(more.names, typedIn(name).split(',').pop());
  const words = more.names ? completions(typedIn(name), namesOf(more.names)) : Array.isArray(form) ? form : [];
  /** @type {Props} */
  const props = {
    key: name,
    name,
    draft,
    placeholder: hint ?? words[0],
    readonly,
    'aria-invalid': Boolean(fault),
    spellcheck: 'false',
    oninput: ({ target }) => Promise.all([change(typedValue(target.value, kind)), offer()]),
    ...(more.names && { onfocus: offer }),
  };
  const labelled = (/** @type {Child} */ element) =>
    field(label, element, fault || (readonly ? yamlNote() : helpNote(more.help)));
  const wordText = more.wordText ?? (word => ({ true: t`Yes`, false: t`No` })[word] ?? word);
  if (kind === 'flag' || more.isChoice) {
    const unset = more.standard === undefined ? '–' : t`Default: ${wordText(String(more.standard))}`;
    const options = new Set(['', ...(kind === 'flag' ? ['true', 'false'] : words), draft]);
    return labelled(
      select(
        props,
        [...options].map(word => [word, word ? wordText(word) : unset]),
      ),
    );
  }
  if (['code', 'map', 'lines'].includes(kind) || draft.includes('\n'))
    return [labelled(h('textarea', props)), more.names && secretOffers(value, change)];
  const list = (more.names || words.length > 0) && `words-${name}`;
  return [
    labelled(h('input', { ...props, autocomplete: 'off', list })),
    list &&
      h(
        'datalist',
        { id: list },
        words.map(word => h('option', word)),
      ),
  ];
}

/**
 * A checkbox for each of a field's allowed values.
 * @param {Field} described
 * @param {any} value
 * @param {(words: string[]) => unknown} change
 * @param {Child} fault
 */
function ticks([, label, , , more = {}], value, change, fault) {
  const { words = [], wordText = String } = more;
  /** @type {string[]} */
  const ticked = [value ?? []].flat();
  const tick = (/** @type {string} */ word) =>
    checkbox(wordText(word), {
      checked: ticked.includes(word),
      onchange: ({ target }) => change(target.checked ? [...ticked, word] : ticked.filter(other => other !== word)),
    });
  return h('fieldset.ticks', h('legend', label), words.map(tick), fault);
}

/**
 * A list of mappings, each with the controls of its fields.
 * @param {Field} described
 * @param {Mapping[]} items
 * @param {(items: Mapping[] | undefined) => unknown} change
 * @param {Child} fault
 */
function listedEntries([path, label, , , more], items, change, fault) {
  /** @type {(index: number, ...others: Mapping[]) => unknown} */
  const replace = (index, ...others) => {
    const next = [...items.slice(0, index), ...others, ...items.slice(index + 1)];
    return change(next.length ? next : undefined);
  };
  return h(
    '.entries',
    { key: path, role: 'group', 'aria-label': label },
    h(
      '.row',
      h('span', label, helpNote(more?.help)),
      button(t`Add`, () => replace(items.length, {})),
    ),
    items.map((item, index) =>
      h(
        '.entry',
        controls(more?.inner ?? [], item, next => replace(index, next), undefined, `${path}.${index}.`),
        h(
          '.row',
          button(t`Remove`, () => replace(index)),
        ),
      ),
    ),
    fault,
  );
}

/**
 * A mapping with user-defined keys. Each entry gets a text area, or controls for its fields.
 * @param {Field} described
 * @param {Mapping} entries
 * @param {(entries: Mapping | undefined) => unknown} change
 * @param {Child} fault
 */
function namedEntries([path, label, , hint, more], entries, change, fault) {
  const inner = more?.inner;
  const set = (/** @type {string} */ name, /** @type {unknown} */ value) => {
    const changed = withValue(entries, [name], value);
    return change(Object.keys(changed).length ? changed : undefined);
  };
  const add = () =>
    ask(
      label,
      () => input(t`Name`, 'name', { required: true, placeholder: hint }),
      t`Add`,
      ({ name }) => Object.hasOwn(entries, name) || set(name, inner ? {} : ''),
    );
  /** @type {(name: string, text: unknown) => Child} */
  const box = (name, text) => {
    const readonly = needsYAML(text, 'code');
    return [
      h('textarea', {
        name: `${path}.${name}`,
        'aria-label': name,
        draft: valueText(text),
        readonly,
        spellcheck: 'false',
        oninput: ({ target }) => set(name, target.value),
      }),
      readonly && yamlNote(),
    ];
  };
  return h(
    '.entries',
    { key: path, role: 'group', 'aria-label': label },
    h('.row', h('span', label), button(t`Add`, add)),
    Object.entries(entries).map(([name, value]) =>
      h(
        '.entry',
        { key: name, role: 'group', 'aria-label': name },
        h(
          '.row',
          h('code', name),
          button(t`Remove`, () => set(name, undefined), '.plain'),
        ),
        inner ? controls(inner, value ?? {}, next => set(name, next), undefined, `${path}.${name}.`) : box(name, value),
      ),
    ),
    fault,
  );
}

/**
 * The first error of `problem` that is about what `spec` has for a field.
 * @param {Field} described
 * @param {Mapping} spec
 * @param {import('../core/api.js').Problem} [problem]
 */
export function errorOf(described, spec, problem) {
  const place = `/spec/${described[0].replaceAll('.', '/')}/`;
  return valueOf(described, spec) === undefined
    ? undefined
    : problem?.errors.find(({ pointer }) => `${pointer}/`.includes(place));
}

/**
 * An error below its control. It opens the section that hides it.
 * @param {API.ProblemFault} [error]
 */
export const faultNote = error =>
  error &&
  h(
    'small.bad.fault',
    { key: 'fault', mounted: (/** @type {Element} */ node) => node.closest('details')?.setAttribute('open', '') },
    said(error),
  );

/**
 * A control changes its own field of the spec, and only when somebody types in it.
 * @param {Field[]} fields
 * @param {Mapping} spec
 * @param {(spec: Mapping) => unknown} change
 * @param {import('../core/api.js').Problem} [problem] Its errors are shown at their fields.
 * @returns {Tree}
 */
export const controls = (fields, spec, change, problem, prefix = '') =>
  h(
    '.fields',
    fields.map(described => {
      const [name, , form] = described;
      const path = name.split('.');
      const value = valueOf(described, spec);
      // Typing here would erase the whole mapping. A hidden placeholder lets the other controls keep their focus.
      if (value === undefined && Object.keys(valueAt(spec, path) ?? {}).length) return h('span', { hidden: true });
      // Likewise, typing in an inline template's field would erase the reference to a named template.
      if (path.some((_, depth) => typeof valueAt(spec, path.slice(0, depth)) === 'string'))
        return h('span', { hidden: true });
      const set = (/** @type {unknown} */ next) => change(withValue(spec, path, next));
      const fault = faultNote(errorOf(described, spec, problem));
      if (form === 'ticks') return ticks(described, value, set, fault);
      if (form === 'rows') return listedEntries(described, value ?? [], set, fault);
      return form === 'texts' || form === 'entries'
        ? namedEntries(described, isMapping(value) ? value : {}, set, fault)
        : control(described, value, set, fault, prefix);
    }),
  );

/**
 * A collapsible section, with a count of the fields that are set.
 * @param {string} title
 * @param {Field[]} fields
 * @param {Mapping} spec
 * @param {(fields: Field[]) => Child} show
 */
export function folded(title, fields, spec, show) {
  const count = fields.filter(field => valueOf(field, spec) !== undefined).length;
  return fields.length > 0 && h('details', h('summary', title, count > 0 && h('span.chip', count)), show(fields));
}

/** @param {API.ProblemFault[]} faults Of one manifest that was applied as a dry run. */
export const faultLines = faults =>
  faults.map(({ pointer, ...fault }) =>
    h('.refusal', `${pointer.replace(/^#\/items\/0\/(spec\/)?/, '').replaceAll('/', '.')}: ${said(fault)}`),
  );

/**
 * Those of `fields` that the spec has.
 * @param {Field[]} fields
 * @param {Mapping} spec
 */
export const specFacts = (fields, spec) =>
  facts(
    fields.map(described => {
      const [, label, form] = described;
      const value = valueOf(described, expanded(spec));
      if (form === 'texts' && isMapping(value))
        return [label, Object.entries(value).map(([name, text]) => h('details', h('summary', name), h('code', text)))];
      const text = factText(value, form);
      return [label, text && h('code', text)];
    }),
  );

/** @param {import('./spec.js').Change[]} changes */
export const difference = changes =>
  facts(
    changes.map(({ path, before, after }) => [
      path.join('.'),
      typeof before === 'string' && typeof after === 'string'
        ? changedLines(before, after).map(([tag, line]) => h(tag, line))
        : Object.entries({ del: before, ins: after }).map(
            ([tag, value]) => value !== undefined && h(tag, valueText(value, path[0] === 'schedule' ? 'schedule' : '')),
          ),
    ]),
  );
