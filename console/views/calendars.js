// Calendars, and one of them as a year of squares.

import { get, getAll, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, go, mayOnTenant } from '../core/place.js';
import { language, t } from '../core/texts.js';
import { DAY, iso, now, wall } from '../core/time.js';
import { controls, specFacts } from '../editor/form.js';
import {
  button,
  card,
  empty,
  field,
  heading,
  input,
  jobLink,
  jobsText,
  link,
  loaded,
  narrow,
  select,
  table,
} from '../parts/elements.js';
import { ask, notify } from '../parts/overlays.js';

/** @returns {import('../editor/fields.js').Field[]} */
const fields = () => [
  ['description', t`Description`],
  ['weekdays', t`Weekdays`, 'list', 'mon, tue, wed, thu, fri'],
  ['include', t`Include dates`, 'lines', '2027-02-06'],
  ['exclude', t`Exclude dates`, 'lines', '12-24..12-26'],
  ['periods', t`Periods`, 'lines', '2026-12-20T18:00..2027-01-03T06:00'],
];

const add = () =>
  ask(
    t`New calendar`,
    () => input(t`Name`, 'name', { required: true, placeholder: 'workdays' }),
    t`Save`,
    async ({ name }) => {
      await send(
        'PUT',
        path`calendars/${name}`,
        { spec: { weekdays: ['mon', 'tue', 'wed', 'thu', 'fri'] } },
        { version: 0 },
      );
      go('calendar', name);
    },
  );

/** @type {View} */
export function calendars() {
  const list = new Live(() => getAll('calendars'), ['calendar']);
  return () => [
    heading(t`Calendars`, mayOnTenant('editor') && button(t`New calendar`, add, '.primary')),
    h(
      '.card',
      loaded(list, items =>
        items.length
          ? table(items, [
              [t`Name`, ({ name }) => link(name, 'calendar', name)],
              [t`Description`, ({ spec }) => spec.description],
            ])
          : empty(t`Use a calendar to limit jobs to workdays or skip holidays.`),
      ),
    ),
  ];
}

/** @param {{ year: number, items: string[] }} days */
const squares = ({ year, items }) =>
  h(
    '.year',
    Array.from({ length: 12 }, (_, month) => {
      const first = new Date(Date.UTC(year, month));
      const dates = Array.from({ length: (Date.UTC(year, month + 1) - +first) / DAY }, (_, day) =>
        iso(+first + day * DAY).slice(0, 10),
      );
      const [title, today] = [first.toLocaleString(language, { month: 'long', timeZone: 'UTC' }), wall(now())];
      const label = `${title}: ${dates
        .filter(date => items.includes(date))
        .map(date => Number(date.slice(8)))
        .join(', ')}`;
      return h(
        '.month',
        { role: 'img', 'aria-label': label, style: { '--first': first.getUTCDay() || 7 } },
        h('b', title),
        dates.map((date, day) =>
          h(items.includes(date) ? 'i.in' : 'i', { 'data-today': today.startsWith(date) }, day + 1),
        ),
      );
    }),
  );

/**
 * @param {Mapping} spec
 * @param {(spec: Mapping) => void} change
 */
const addHolidays = (spec, change) =>
  ask(
    t`Add holidays`,
    () => [
      input(t`iCalendar file`, 'file', { type: 'file', accept: '.ics,text/calendar' }),
      input(t`Or iCalendar URL`, 'url', { type: 'url', placeholder: 'https://' }),
      field(
        t`Event dates`,
        select({ name: 'days_off' }, [
          ['1', t`Exclude from calendar`],
          ['0', t`Include in calendar`],
        ]),
      ),
    ],
    t`Import`,
    async ({ file, url, days_off }) => {
      const found = await send('POST', 'calendars:read', url ? { url } : { text: await new Blob([file]).text() }, {
        query: { days_off },
      });
      const both = (/** @type {string} */ name) =>
        [...new Set([...(spec[name] ?? []), ...(found.spec[name] ?? [])])].sort();
      change({ ...spec, include: both('include'), exclude: both('exclude') });
      if (found.notes.length) notify(found.notes.slice(0, 3).join(' · '));
    },
  );

/** @type {View} */
export function calendar(name) {
  const route = path`calendars/${name}`;
  /**
   * What is not saved yet, with the version that it is based on.
   * @type {Mapping | undefined}
   */
  let draft;
  const saved = new Live(() => get(route), ['calendar', 'job']);
  const shownYear = () => Number(choice('year') || wall(now()).slice(0, 4));
  const days = new Live(async () => {
    const [year, { spec }] = [shownYear(), draft ?? (await get(route))];
    return { year, ...(await send('POST', 'calendars:preview', { spec }, { query: { year } })) };
  }, ['calendar']);
  const change = (/** @type {Mapping | undefined} */ spec) => {
    draft = spec && { version: saved.value.version, ...draft, spec };
    days.reload(250);
  };
  const save = async () => {
    saved.value = await send('PUT', route, draft);
    change(undefined);
  };
  const remove = () =>
    ask(
      t`Delete ${name}`,
      () => h('p', t`This cannot be undone.`),
      t`Delete`,
      () => send('DELETE', route, undefined, { version: saved.value.version }).then(() => go('calendars')),
    );
  const turn = (/** @type {number} */ step) =>
    button(shownYear() + step, () => narrow(days, { year: String(shownYear() + step) }));
  return () => [
    heading(
      name,
      mayOnTenant('editor') &&
        saved.value && [
          button(t`Add holidays`, () => addHolidays((draft ?? saved.value).spec, change)),
          draft
            ? [button(t`Cancel`, () => change(undefined)), button(t`Save`, save, '.primary')]
            : !saved.value.status.job_count && button(t`Delete`, remove, '.destructive'),
        ],
    ),
    loaded(saved, ({ spec, status }) =>
      h(
        '.columns',
        card(
          shownYear(),
          loaded(days, value => [
            squares(value),
            h('p.quiet', t`Days in this calendar (highlighted): ${value.items.length}`),
          ]),
          turn(-1),
          turn(1),
        ),
        h(
          '.stack',
          card(
            t`Used by`,
            status.jobs.map(jobLink),
            link(jobsText(status.job_count), 'jobs', '', { filter: `calendar:${name}` }),
          ),
          card(
            t`Definition`,
            mayOnTenant('editor') ? controls(fields(), draft?.spec ?? spec, change, days.problem) : specFacts(fields(), spec),
          ),
        ),
      ),
    ),
  ];
}
