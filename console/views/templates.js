// Message templates, with a preview from a real run.

import { get, getAll, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, may } from '../core/place.js';
import { t } from '../core/texts.js';
import { objectPage } from '../editor/object-editor.js';
import { card, distance, heading, listCard, loaded, nameLink, narrow, primaryLink, select } from '../parts/elements.js';
import { messageText } from '../parts/messages.js';
import { stateText } from '../parts/states.js';

const EXAMPLE = '{{state}} {{job}}: {{reason}}';

/** @type {View} */
export function templates() {
  /** @type {Live<API.Template[]>} */
  const list = new Live(() => getAll('templates'));
  return () => [
    heading(t`Templates`, may('editor') && primaryLink(t`New template`, 'template')),
    listCard(list, t`Use a template to customise alerts and messages.`, [
      [t`Name`, ({ name }) => nameLink('template', name), '.fixed'],
      [t`Title`, ({ spec }) => h('code.clipped', spec?.title ?? spec?.text)],
      [t`Changed`, ({ updated, updated_by }) => [distance(updated), h('small', updated_by)], '.wide.tight'],
    ]),
  ];
}

/**
 * Runs to fill a template from: of each job its newest failure, or else its newest run.
 * @returns {Promise<Run[]>}
 */
async function sampleRuns() {
  const pages = await Promise.all([get('runs', { state: 'failed,timed-out,lost' }), get('runs')]);
  /** @type {Run[]} */
  const all = pages.flatMap(page => page.items);
  return all.filter(run => all.find(other => other.job === run.job) === run);
}

/** @param {import('../editor/object-editor.js').ObjectDraft} draft */
function templatePreview(draft) {
  /** @type {Run[] | undefined} */
  let samples;
  /** @type {Live<API.Filled[]>} */
  const filled = new Live(async () => {
    samples ??= await sampleRuns();
    const { spec } = draft;
    const run = choice('run') || samples[0]?.id;
    return spec.title || spec.text
      ? Promise.all(['en', 'zh'].map(language => send('POST', 'templates:preview', { spec, run, language })))
      : [];
  });
  draft.watchers.push(filled);
  const letters = (/** @type {API.Filled[]} */ [english, chinese]) => {
    if (!english) return h('p.quiet', t`Enter a title, such as ${EXAMPLE}`);
    if (english.text === chinese.text) return [h('small', t`In both languages`), messageText(english.document)];
    return [
      h('small', t`In English`),
      messageText(english.document),
      h('small', t`In Chinese`),
      messageText(chinese.document),
    ];
  };
  return () =>
    card(
      t`Preview`,
      loaded(filled, letters),
      samples?.[0] &&
        select(
          {
            'aria-label': t`Run`,
            value: choice('run') || samples[0].id,
            onchange: event => narrow(filled, { run: event.target.value }),
          },
          samples.map(run => [run.id, `${run.job} · ${stateText(run.state)}`]),
        ),
    );
}

/** @type {View} */
export const template = name =>
  objectPage(name, { kind: 'template', plural: 'templates', newTitle: t`New template`, beside: templatePreview });
