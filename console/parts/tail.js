// A wrapped log excerpt whose lines link to the full log.

import { path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { address } from '../core/place.js';
import { t } from '../core/texts.js';
import { groupTitle, pieces, unfolded } from './log-text.js';

const TAIL_BYTES = 4096;
const TAIL_LINES = 12;

/**
 * @param {string} run
 * @returns {Promise<LogLine[]>}
 */
export async function lastLines(run) {
  const options = { query: { offset: -TAIL_BYTES }, accept: 'application/x-ndjson' };
  /** @type {string} */
  const text = await send('GET', path`runs/${run}/log`, undefined, options);
  const lines = text.trimEnd().split('\n').slice(0, -1);
  return unfolded(
    lines.map(line => JSON.parse(line)),
    new Set(),
  ).slice(-TAIL_LINES);
}

/**
 * @param {string} run
 * @param {LogLine[]} lines
 */
export function excerpt(run, lines) {
  const shown = lines.filter(line => pieces(line.l).some(({ text }) => text.trim()));
  if (!shown.length) return h('p.quiet', t`No output.`);
  return h(
    '.excerpt',
    shown.map(line =>
      h(
        `a.${line.s}`,
        { href: address('run', run, { line: line.o }) },
        groupTitle(line) || pieces(line.l).map(({ text, look }) => h(`span${look}`, text)),
      ),
    ),
  );
}
