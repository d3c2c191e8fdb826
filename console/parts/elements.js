// Basic UI elements shared by all views.

import { h } from '../core/dom.js';
import { address, choice, choose } from '../core/place.js';
import { hinted, said } from '../core/reasons.js';
import { t } from '../core/texts.js';
import { clock, distanceText, fromWall, isZone, timeText, wall } from '../core/time.js';

/**
 * @template Value
 * @typedef {import('../core/live.js').Live<Value>} Live
 */

const NAMES_SHOWN = 20;
/** The debounce delay for typed input. */
export const TYPING_MS = 250;

/**
 * @param {Child} label
 * @param {() => unknown} onclick
 * @param {Props} props
 */
export const button = (label, onclick, look = '', props = {}) =>
  h(`button${look}`, { type: 'button', onclick, ...props }, label);
/**
 * @param {Child} label
 * @param {Parameters<typeof address>} where
 */
export const link = (label, ...where) => h('a', { href: address(...where) }, label);
/**
 * @param {Child} label
 * @param {Parameters<typeof address>} where
 */
export const linkButton = (label, ...where) => h('a.button', { href: address(...where) }, label);
/**
 * @param {Child} label
 * @param {Parameters<typeof address>} where
 */
export const primaryLink = (label, ...where) => h('a.button.primary', { href: address(...where) }, label);
/**
 * A button that opens a list of further `actions`; nothing if there are none.
 * @param {Child[]} actions
 */
export function actionMenu(...actions) {
  const close = (/** @type {any} */ { currentTarget: menu }) => {
    // A dialog that the action opens later returns the focus to this place.
    menu.querySelector('summary').focus();
    menu.open = false;
  };
  const mounted = (/** @type {any} */ menu) => {
    menu.addEventListener('click', (/** @type {any} */ event) => event.target.closest('a, button') && close(event), true);
    menu.addEventListener('keydown', (/** @type {any} */ event) => event.key === 'Escape' && close(event));
    menu.addEventListener('focusout', (/** @type {any} */ event) => (menu.open &&= menu.contains(event.relatedTarget)));
  };
  return (
    actions.flat(2).some(Boolean) &&
    h(
      'details.menu',
      { mounted },
      h('summary.button', { 'aria-label': t`More actions`, title: t`More actions` }, '⋯'),
      // Safari does not focus a button that is clicked, so the list itself takes the focus.
      h('div', { tabindex: -1 }, actions),
    )
  );
}
/**
 * A name that leads to its page; on a narrow screen it breaks after its slashes.
 * @param {string} view
 * @param {string} name
 */
export const nameLink = (view, name) =>
  h(
    'a.name',
    { href: address(view, name), title: name },
    name.split(/(?<=\/)/).map((piece, index) => [index > 0 && h('wbr'), piece]),
  );
/** @param {string} name */
export const jobLink = name => nameLink('job', name);
/** @param {number} count */
export const jobsText = count => (count === 1 ? t`1 job` : t`${count} jobs`);

/**
 * The first of some names, and how many more there are.
 * @param {string[]} names
 */
export function namesText(names, count = names.length) {
  const shown = names.slice(0, NAMES_SHOWN);
  return count > shown.length ? t`${shown.join(', ')}, and ${count - shown.length} more` : shown.join(', ');
}

/**
 * @param {Child} title
 * @param {Child[]} actions
 */
export const heading = (title, ...actions) => h('.heading', h('h1', title), h('.row', actions));
/**
 * @param {Child} title
 * @param {Child} content
 * @param {Child[]} tools
 */
export const card = (title, content, ...tools) =>
  h('section.card', h('.heading', h('h2', title), h('.row', tools)), content);
/** @param {Child[]} content */
export const empty = (...content) => h('.empty', content);
/**
 * @param {Child} label
 * @param {Child} control
 * @param {Child} [note]
 */
export const field = (label, control, note) => h('label.field', h('span', label), control, note);
/**
 * @param {Child} label
 * @param {string} name
 * @param {Props} props
 */
export const input = (label, name, props = {}) => field(label, h('input', { name, autocomplete: 'off', ...props }));
/**
 * @param {Child} label
 * @param {Props} props
 */
export const checkbox = (label, props) => h('label.check', h('input', { type: 'checkbox', ...props }), label);
/**
 * @param {Props} props
 * @param {string[][]} options Values, perhaps with their labels.
 */
export const select = (props, options) =>
  h(
    'select',
    props,
    options.map(([value, label]) => h('option', { value }, label ?? value)),
  );
/**
 * A definition list that omits terms without a value.
 * @param {Child[][]} pairs
 */
export const facts = pairs =>
  h(
    'dl',
    pairs.map(([term, value]) => value && [h('dt', term), h('dd', value)]),
  );
/** @param {string} instant */
export const distance = instant =>
  h('time', { datetime: instant, title: `${wall(instant)} ${clock.zone}` }, distanceText(instant));

/**
 * A time in the chosen zone, and beside it in a job's own if that differs.
 * @param {string} instant
 * @param {string} [zone]
 */
export function time(instant, zone, hasSeconds = false) {
  const differs = isZone(zone) && wall(instant, zone) !== wall(instant);
  return h(
    'time',
    { datetime: instant },
    timeText(instant, clock.zone, hasSeconds),
    differs && h('span.quiet', ` · ${timeText(instant, zone, hasSeconds)} ${zone}`),
  );
}

/**
 * A reason or a sentence of the master, with its times in the chosen zone, except those in a command.
 * @param {Coded | string} reason
 */
export const sentence = reason =>
  said(reason).replace(/(?<!--[a-z]+ )\d{4}-\d\d-\d\dT[\d:.]+Z/g, instant =>
    Date.parse(instant) ? timeText(instant) : instant,
  );

/**
 * A group of toggle buttons with one selected.
 * @param {string[][]} options
 * @param {string} chosen
 * @param {(value: string) => unknown} pick
 */
export const switcher = (options, chosen, pick) =>
  h(
    '.switcher',
    options.map(([value, label]) => button(label, () => pick(value), '', { 'aria-pressed': String(value === chosen) })),
  );

/**
 * @template {Mapping} Row
 * @param {Row[]} rows
 * @param {(false | [Child, (row: Row) => Child, string?])[]} wanted Title, cell and classes; `.wide` needs a wide
 *   screen.
 * @param {(row: Row, index: number) => Child} [titleAbove] The title of the group that begins with a row, if any.
 */
export function table(rows, wanted, titleAbove) {
  const columns = wanted.flatMap(column => (column ? [column] : []));
  return h(
    'table',
    h(
      'thead',
      h(
        'tr',
        columns.map(([title, , look = '']) => h(`th${look}`, title || h('span.unseen', t`Actions`))),
      ),
    ),
    h(
      'tbody',
      rows.flatMap((row, index) => {
        const [key, title] = [row.id ?? row.name, titleAbove?.(row, index)];
        return [
          title && h('tr.group', { key }, h('th', { colspan: columns.length, scope: 'colgroup' }, title)),
          h(
            'tr',
            { key },
            columns.map(([, cell, look = '']) => h(`td${look}`, cell(row))),
          ),
        ];
      }),
    ),
  );
}

/** @param {import('../core/api.js').Problem} problem */
export const refusal = ({ reason, hint, errors }) =>
  h(
    '.refusal',
    { role: 'alert' },
    sentence(reason),
    reason.code === 'nothing-applied' && errors.map(fault => h('p', said(fault))),
    hint && h('small', hinted(reason) ?? hint),
  );

/**
 * Renders the loaded value, a loading indicator or an error.
 * @template Value
 * @param {Live<Value>} live
 * @param {(value: Value) => Child} show
 */
export function loaded({ value, problem }, show) {
  if (problem && (value === undefined || (problem.status > 0 && problem.status < 500))) return refusal(problem);
  return value === undefined
    ? h('.empty.loading', t`Loading…`)
    : [Boolean(problem?.status) && problem && refusal(problem), show(value)];
}

/**
 * Changes what a list shows, from its first page on.
 * @param {Live<any>} list
 * @param {Record<string, string>} choices
 */
export function narrow(list, choices, delayMs = 0) {
  choose({ cursor: '', ...choices });
  if (delayMs) list.reload(delayMs);
  else list.reloadAtOnce();
}

/**
 * A box whose text narrows a list.
 * @param {Live<any>} list
 * @param {string} name
 * @param {string} label
 */
export const filterBox = (list, name, label, placeholder = label, delayMs = 0) =>
  h('input', {
    type: 'search',
    'aria-label': label,
    placeholder,
    value: choice(name),
    oninput: e => narrow(list, { [name]: e.target.value }, delayMs),
  });

/**
 * A box whose time, in the chosen zone, narrows a list.
 * @param {Live<any>} list
 * @param {string} name
 * @param {string} label
 */
export const timeBox = (list, name, label) =>
  h('input', {
    type: 'datetime-local',
    'aria-label': label,
    min: '1970-01-02T00:00',
    max: '2199-12-31T00:00',
    draft: Date.parse(choice(name)) ? wall(choice(name)).slice(0, 16) : '',
    onchange: ({ target }) =>
      target.value && target.validity.valid && narrow(list, { [name]: fromWall(target.value) }, TYPING_MS),
  });

/**
 * A card with a table, or with `purpose` as its empty state.
 * @template {Mapping} Row
 * @param {Live<Row[]>} list
 * @param {string} purpose
 * @param {(false | [Child, (row: Row) => Child, string?])[]} columns
 */
export const listCard = (list, purpose, columns) =>
  h(
    '.card',
    loaded(list, rows => (rows.length ? table(rows, columns) : empty(purpose))),
  );

/**
 * Returns a renderer for the buttons that page through `list`.
 * @param {Live<Page<any>>} list
 */
export function pager(list) {
  const previous = new Map();
  return () => {
    const [cursor, next] = [choice('cursor'), list.value?.next ?? ''];
    const forward = () => {
      if (next !== cursor) previous.set(next, cursor);
      narrow(list, { cursor: next });
    };
    return (
      (cursor || next) &&
      h(
        '.row.end',
        button(t`Previous page`, () => narrow(list, { cursor: previous.get(cursor) ?? '' }), '', { disabled: !cursor }),
        button(t`Next page`, forward, '', { disabled: !next }),
      )
    );
  };
}

/**
 * What the master warns of in a spec.
 * @param {{ warnings?: string[], warnings_coded?: Coded[] }} [answer]
 */
export const warnings = answer =>
  (answer?.warnings_coded ?? answer?.warnings ?? []).map(warning => h('p.banner', { role: 'status' }, said(warning)));
