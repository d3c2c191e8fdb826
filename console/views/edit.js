// The editor of a job.

import { Problem, get, path, send } from '../core/api.js';
import { draw, h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, go, tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { clock } from '../core/time.js';
import { audienceOf } from '../editor/audience.js';
import { demandExactPayload, Draft } from '../editor/draft.js';
import { jobForm } from '../editor/fields.js';
import { controls, errorOf, faultLines, faultNote, folded } from '../editor/form.js';
import { loadPreview, showPreview } from '../editor/preview.js';
import { review } from '../editor/saving.js';
import { copyOf, withValue } from '../editor/spec.js';
import { TYPING_MS, button, card, field, heading, link, loaded, select, switcher, warnings } from '../parts/elements.js';
import { Log } from '../parts/log.js';
import { icon, outcomeText } from '../parts/states.js';

/** @typedef {import('../editor/fields.js').Field} Field */

/**
 * Runs the unsaved draft, and returns a renderer for that run.
 * @param {Draft} draft
 */
async function tryOut(draft) {
  await draft.read();
  const { run: id } = await send('POST', 'runs', { spec: draft.spec });
  if (!id)
    throw new Problem({
      detail: t`No node picked up the run. Check which nodes the job can run on, and whether its pool is full.`,
    });
  const [run, log] = [new Live(() => get(path`runs/${id}`), ['run']), new Log(id, true)];
  return () =>
    h(
      '.stack',
      { key: id, mounted: (/** @type {Element} */ node) => node.scrollIntoView() },
      h(
        '.line.lead',
        { role: 'status' },
        run.value && [icon(run.value.state), link(outcomeText(run.value), 'run', id)],
      ),
      log.draw(),
    );
}

/** The fields that can hold what a shell task runs. Only one may be filled, so each is offered as a task of its own. */
const shellForms = () => ({ command: t`Command`, script: t`Script`, argv: t`Program without a shell` });

/**
 * Returns a renderer for the choice of the task, and the fields of the chosen one.
 * @param {Draft} draft
 * @param {(fields: Partial<Draft>) => void} change
 */
function taskChoice(draft, change) {
  /**
   * What was typed for the other kinds of task.
   * @type {Mapping}
   */
  const aside = { approval: {}, ping: { uuid: draft.uuid } };
  const { tasks } = jobForm();
  const forms = Object.keys(shellForms());
  let [kind, shellForm, hasRows] = ['shell', 'command', false];
  const pick = (/** @type {string} */ choice) => {
    const other = forms.includes(choice) ? 'shell' : choice;
    let { spec } = draft;
    // A message may take its rows from `sql`, which is a kind of task too.
    if (kind === 'message') hasRows = 'sql' in spec;
    if (kind === 'shell') aside[shellForm] = spec.shell?.[shellForm];
    spec = withValue(spec, ['shell', shellForm], undefined);
    for (const name of Object.keys(tasks).filter(name => name === kind || name in spec)) {
      aside[name] = spec[name];
      spec = withValue(spec, [name], undefined);
    }
    for (const name of other === 'message' && hasRows ? [other, 'sql'] : [other])
      spec = withValue(spec, [name], aside[name]);
    if (other === 'shell') spec = withValue(spec, ['shell', choice], aside[choice]);
    change({ spec });
    [kind, shellForm] = [other, other === 'shell' ? choice : shellForm];
  };
  const others = Object.entries(tasks).flatMap(([name, { label }]) => (name === 'shell' ? [] : [[name, label]]));
  return () => {
    const written = Object.keys(tasks).find(name => name in draft.spec) ?? kind;
    // The query of a message may be typed before the message.
    if (kind !== 'message' || written !== 'sql') kind = written;
    shellForm = forms.find(name => draft.spec.shell?.[name] !== undefined) ?? shellForm;
    const { fields, main } = tasks[kind];
    /** @type {Props} */
    const props = { name: 'task', draft: kind === 'shell' ? shellForm : kind, oninput: e => pick(e.target.value) };
    return {
      choice: field(t`Task`, select(props, [...Object.entries(shellForms()), ...others])),
      main: fields.slice(0, main).filter(([name]) => kind !== 'shell' || name === `shell.${shellForm}`),
      /** @type {[string, Field[]][]} */
      folds: [
        [t`Rows from SQL`, kind === 'message' ? tasks.sql.fields : []],
        [t`More task options`, fields.slice(main)],
      ],
    };
  };
}

/**
 * Returns a renderer for the form. It ends with the errors that belong to none of its fields.
 * @param {Draft} draft
 * @param {(fields: Partial<Draft>) => void} change
 * @param {Live<unknown>} check
 * @param {() => Child} audience
 */
function form(draft, change, check, audience) {
  const { timing, common, policies, sections } = jobForm();
  const task = taskChoice(draft, change);
  /** @param {Field[]} fields */
  const show = fields => controls(fields, draft.spec, spec => change({ spec }), check.problem);
  const useOwnZone = () => {
    change({ spec: { ...draft.spec, time_zone: clock.zone } });
    // The button disappears, so the field takes the focus. It is drawn first, since a focused field keeps its text.
    draw();
    document.getElementsByName('time_zone')[0].focus();
  };
  return () => {
    const { choice, main, folds } = task();
    const closed = [...folds, ...sections];
    const errors = check.problem?.errors ?? [];
    const nameError = draft.base ? undefined : errors.find(({ pointer }) => pointer === '#/items/0/name');
    const shown = [main, timing, common, policies, ...closed.map(([, fields]) => fields)].flat();
    const placed = [nameError, ...shown.map(described => errorOf(described, draft.spec, check.problem))];
    /** @type {Props} */
    const name = { name: 'name', draft: draft.name, required: true, placeholder: 'billing/report', autocomplete: 'off' };
    name.oninput = e => change({ name: e.target.value });
    return [
      h('.fields', !draft.base && field(t`Name`, h('input', name), faultNote(nameError)), choice),
      show(main),
      show(timing),
      !draft.base &&
        (draft.spec.time_zone ?? 'UTC') !== clock.zone &&
        h('.row', button(t`Use my time zone, ${clock.zone}`, useOwnZone)),
      show(common),
      audience(),
      show(policies),
      h(
        'div',
        closed.map(([title, fields]) => folded(title, fields, draft.spec, show)),
      ),
      faultLines(errors.filter(error => !placed.includes(error))),
    ];
  };
}

/**
 * A draft's warnings. A dry run returns none for an unchanged job, so the stored ones are used.
 * @param {Draft} draft
 * @param {Mapping} [planned]
 */
const warningsOf = (draft, planned) => (planned?.action === 'unchanged' ? draft.base?.status : planned);

/** @param {Draft} draft */
function editor(draft) {
  const preview = new Live(() => draft.read().then(() => loadPreview(draft.spec, draft.base)));
  const check = new Live(async () => {
    await draft.read();
    const isBegun = draft.yaml !== undefined || Object.keys(jobForm().tasks).some(kind => kind in draft.spec);
    const items = [{ name: draft.name || 'unnamed', spec: draft.complete }];
    return isBegun && send('POST', 'apply', { items }, { query: { dry_run: 1 } });
  });
  const change = (/** @type {Partial<Draft>} */ fields) => {
    Object.assign(draft, fields).keep();
    for (const live of [preview, check, alerted.audience]) live.reload(TYPING_MS);
  };
  const cancel = () => {
    draft.discard();
    go(draft.base ? 'job' : 'jobs', draft.base?.name);
  };
  const alerted = audienceOf(draft, change);
  const fields = form(draft, change, check, alerted.draw);
  /** @type {() => Child} */
  let trial = () => null;
  return () => [
    h(
      '.columns',
      h(
        'form.card',
        { onsubmit: () => review(draft) },
        h(
          '.row.end',
          switcher(
            [
              ['form', t`Form`],
              ['yaml', 'YAML'],
            ],
            draft.yaml === undefined ? 'form' : 'yaml',
            view => draft.show(view),
          ),
        ),
        draft.yaml === undefined
          ? fields()
          : h('textarea.tall', {
              'aria-label': 'YAML',
              spellcheck: 'false',
              draft: draft.yaml,
              oninput: e => change({ yaml: e.target.value }),
            }),
        h(
          '.row',
          h('button.primary', t`Save`),
          button(t`Try it once`, async () => (trial = await tryOut(draft))),
          button(t`Cancel`, cancel, '.plain'),
        ),
        draft.yaml !== undefined &&
          faultLines(check.problem?.errors.filter(({ pointer }) => !pointer.endsWith('/schedule')) ?? []),
        !check.problem && warnings(warningsOf(draft, check.value?.results?.[0])),
      ),
      h('.stack.beside', card(t`Next starts`, loaded(preview, showPreview))),
    ),
    trial(),
  ];
}

/** @type {View} */
export function edit(name) {
  /** @type {(() => Child) | undefined} */
  let draw;
  const original = name || choice('copy');
  const source = new Live(async () => {
    const found = await get(original ? path`jobs/${original}` : path`tenants/${tenant()}`);
    if (original) await demandExactPayload(found);
    return found;
  });
  const begin = (/** @type {Job} */ found) => {
    if (name) return editor(new Draft(found, found.spec));
    if (original) return editor(new Draft(undefined, copyOf(found.spec), `copy of ${original}`));
    return editor(new Draft(undefined, { ...found.spec.defaults }));
  };
  return () => [
    heading(name ? t`Edit ${name}` : t`New job`),
    loaded(source, found => [
      name &&
        found.set &&
        h('p.banner', t`This job belongs to set ${found.set}. The next apply may overwrite your changes.`),
      (draw ??= begin(found))(),
    ]),
  ];
}
