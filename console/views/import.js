// Imports a pasted crontab, with a line-by-line preview.

import { send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { go } from '../core/place.js';
import { t } from '../core/texts.js';
import { clock } from '../core/time.js';
import { controls } from '../editor/form.js';
import { scheduleNotes, startList } from '../editor/preview.js';
import { whereOf } from '../parts/actions.js';
import { button, card, heading, jobsText, loaded, table } from '../parts/elements.js';
import { notify } from '../parts/overlays.js';

/** @returns {import('../editor/fields.js').Field[]} */
const fields = () => [
  ['text', t`Paste the output of crontab -l`, 'code', '30 2 * * * /opt/backup.sh'],
  ['prefix', t`Name prefix`, 'text', 'web1/'],
  ['time_zone', t`Time zone`, ['UTC', ...Intl.supportedValuesOf('timeZone')]],
  ['where', t`Nodes or tags; empty for any node`],
  ['user', t`User`],
  ['user_field', t`Lines include a user field`, 'flag'],
  ['keep_output', t`Log output that lines redirect`, 'flag'],
];

/** @param {string} action */
const actionText = action => ({ create: t`create`, update: t`update`, unchanged: t`unchanged` })[action] ?? action;

/** @type {View} */
export function importCrontab() {
  /** @type {Mapping} */
  let wishes = { time_zone: clock.zone };
  const plan = new Live(async () => {
    const body = { ...wishes, where: wishes.where && whereOf(wishes.where) };
    return wishes.text ? { body, ...(await send('POST', 'import:crontab', body, { query: { dry_run: 1 } })) } : null;
  });
  const change = (/** @type {Mapping} */ next) => {
    [wishes, plan.value] = [next, undefined];
    plan.reload(250);
  };
  const apply = async () => {
    const { items } = await send('POST', 'import:crontab', plan.value.body);
    notify(t`Imported ${jobsText(items.length)}. Remove the lines from your crontab, or they will run twice.`);
    go('jobs', '', { sort: '-updated' });
  };
  /** @param {Mapping} line */
  const outcome = ({ job, words, action, notes, preview }) => [
    job && [h('b', job), ' ', h('span.chip', actionText(action)), h('small', words)],
    preview && [startList(preview), scheduleNotes(preview)],
    notes.map((/** @type {string} */ note) => h(action === 'refuse' ? 'small.bad' : 'small', note)),
  ];
  return () => [
    heading(t`Import a crontab`),
    h('.card', controls(fields(), wishes, change)),
    loaded(
      plan,
      value =>
        value &&
        card(
          t`What will happen`,
          table(value.lines, [
            [t`Line`, line => h('code', line.text)],
            [t`Job`, outcome],
          ]),
          value.refused > 0 && h('span.bad', t`Lines skipped: ${value.refused}`),
          value.items.length > 0 && button(t`Import ${jobsText(value.items.length)}`, apply, '.primary'),
        ),
    ),
  ];
}
