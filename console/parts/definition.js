// The cards that show a job's definition: its script, and its other settings.

import { h } from '../core/dom.js';
import { specFacts } from '../editor/form.js';
import { expanded } from '../editor/spec.js';
import { languageOf, tokens } from '../logic/highlight.js';
import { card } from './elements.js';

/** @typedef {Parameters<typeof specFacts>[0]} Fields */

const isScript = (/** @type {Fields[number]} */ [name]) => /^(shell\.(command|script)|sql\.statement)$/.test(name);

/**
 * The job's command, script or SQL statement, highlighted; nothing for other tasks.
 * @param {Fields} fields
 * @param {Mapping} spec
 */
export const scriptCard = (fields, spec) =>
  fields.filter(isScript).map(([name, label]) => {
    const [task, key] = name.split('.');
    const script = expanded(spec)[task]?.[key];
    if (typeof script !== 'string') return undefined;
    const found = tokens(script, task === 'sql' ? 'sql' : languageOf(script));
    return card(
      label,
      h(
        'pre.script',
        { tabindex: 0 },
        found.map(({ text, kind }) => (kind ? h(`span.${kind}`, text) : text)),
      ),
    );
  });

/**
 * The settings that `scriptCard` does not show; nothing if there are none.
 * @param {string} title
 * @param {Fields} fields
 * @param {Mapping} spec
 */
export function settingsCard(title, fields, spec) {
  const list = specFacts(
    fields.filter(field => !isScript(field)),
    spec,
  );
  return list.children.flat().some(Boolean) && card(title, list);
}
