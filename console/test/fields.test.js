// The form of a job against the tables of its fields.

import { deepEqual, equal, ok } from 'node:assert/strict';
import { test } from 'node:test';
import help from '../chinese/help.js';
import { speak } from '../core/texts.js';
import objects from '../editor/described-objects.js';
import described from '../editor/described.js';
import { allFields, arranged, editablePaths, tenantDefaults } from '../editor/fields.js';
import * as layout from '../editor/layout.js';
import { objectForm, objectLayouts } from '../editor/object-layout.js';
import { needsYAML, typedValue, valueText } from '../editor/typing.js';

const placed = () =>
  [
    ...Object.values(layout.tasks()).map(task => task.fields),
    layout.timing(),
    layout.common(),
    layout.policies(),
    ...layout.sections().map(([, fields]) => fields),
  ].flat();

test('the layout names every field once, and nothing else', () => {
  const paths = placed().map(([path]) => path);
  deepEqual(paths.sort(), editablePaths(described).sort());
  const kinds = Object.keys(described).filter(path => described[path].isTask);
  deepEqual(Object.keys(layout.tasks()).sort(), kinds.sort());
});

test('a field that the layout does not name is shown under its own name', () => {
  const text = { form: 'text', help: '' };
  const form = arranged({
    ...described,
    colour: text,
    'http.proxy': text,
    'parameters.*.unit': text,
    print: { form: 'group', isTask: true, help: '' },
    'print.page': text,
  });
  const last = fields => fields.at(-1).slice(0, 3);
  deepEqual(last(form.sections.at(-1)[1]), ['colour', 'colour', 'text']);
  deepEqual(last(form.tasks.http.fields), ['http.proxy', 'http.proxy', 'text']);
  deepEqual(last(form.tasks.print.fields), ['print.page', 'print.page', 'text']);
  const [, , , , { inner }] = allFields(form).find(([path]) => path === 'parameters');
  deepEqual(last(inner), ['unit', 'parameters.*.unit', 'text']);
});

test('words, defaults and what a tenant may give come from the tables', () => {
  const [, , words, hint] = allFields().find(([path]) => path === 'http.method');
  ok(words.includes('OPTIONS'));
  equal(hint, 'GET');
  const defaults = tenantDefaults().map(([path]) => path);
  ok(defaults.includes('keep.runs') && !defaults.includes('pool'));
});

test('every example comes back from its control as it was', () => {
  for (const [path, , form, , { isAlsoGroup }] of allFields()) {
    if (isAlsoGroup) continue;
    const { example } = described[path];
    if (example === undefined || Array.isArray(form) || ['yaml', 'texts', 'entries', 'after'].includes(form)) continue;
    equal(needsYAML(example, form), false, path);
    deepEqual([typedValue(valueText(example, form), form)].flat(), [example].flat(), path);
  }
});

test('what a control would change by itself is left to YAML', () => {
  const values = [
    ['one\r\ntwo', 'code'],
    [['a,b'], 'list'],
    [['/bin/echo', ''], 'lines'],
    [[null], 'lines'],
    [{ KEY: 'one\ntwo' }, 'map'],
    [{ 'a=b': 'c' }, 'map'],
    [['0 9 * * *', { cron: '0 18 * * *', parameters: { full: true } }], 'schedule'],
  ];
  for (const [value, form] of values) ok(needsYAML(value, form), JSON.stringify(value));
  equal(needsYAML('\n\tone \n\ntwo\n', 'code'), false);
});

test('a list of schedules without parameters is edited as one text', () => {
  const list = ['0 9 * * MON-FRI', { cron: '0 11 * * SAT,SUN' }];
  equal(needsYAML(list, 'schedule'), false);
  equal(valueText(list, 'schedule'), '0 9 * * MON-FRI | 0 11 * * SAT,SUN');
});

test('the layouts of the other objects name every field once', () => {
  for (const [kind, fields] of Object.entries(objects)) {
    const { main, folds } = objectLayouts[kind]();
    const paths = [...main, ...folds.flatMap(([, list]) => list)].map(([path]) => path);
    deepEqual(
      paths.sort(),
      Object.keys(fields)
        .filter(path => fields[path].form !== 'group')
        .sort(),
    );
  }
});

test('a channel shows what its type needs, and hides only what it neither takes nor has', () => {
  const paths = fields => fields.map(([path]) => path);
  const folded = spec => objectForm('channel', spec).folds.flatMap(({ fields }) => paths(fields));
  ok(paths(objectForm('channel', { type: 'mail' }).main).includes('from'));
  ok(!folded({ type: 'mail' }).includes('from') && folded({ type: 'slack' }).includes('from'));
  ok(!folded({ type: 'slack' }).includes('body') && folded({ type: 'slack', body: '' }).includes('body'));
});

test('a policy that names its template has no fields for one of its own', () => {
  const paths = spec => objectForm('policy', spec).folds.flatMap(({ fields }) => fields.map(([path]) => path));
  ok(paths({}).includes('template.title'));
  deepEqual(
    paths({ template: 'brief' }).filter(path => path.startsWith('template')),
    ['template'],
  );
});

test('the help of every field has its translation', () => {
  const fields = [described, ...Object.values(objects)].flatMap(Object.values).filter(({ form }) => form !== 'group');
  const english = new Set(fields.map(field => field.help.replaceAll('`', '')));
  deepEqual(
    [...english].filter(text => !help[text]),
    [],
  );
  deepEqual(
    Object.keys(help).filter(text => !english.has(text)),
    [],
  );
});

// The language cannot be set back, so this one comes last.
test('every label is Chinese for those who read that', async () => {
  const english = placed();
  await speak('zh');
  deepEqual(
    placed().filter(([, label], index) => !label || label === english[index][1]),
    [],
  );
});
