// A live preview of a spec's next scheduled times, computed by the master.

import { get, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { language, t } from '../core/texts.js';
import { MINUTE, iso, now } from '../core/time.js';
import { isPausedAt } from '../logic/agenda.js';
import { sentence, time } from '../parts/elements.js';

/** @typedef {API.Schedule & { others: string[], paused: string[] }} Preview */

/**
 * @param {Mapping} spec
 * @param {Job} [job]
 * @returns {Promise<Preview | null>}
 */
export async function loadPreview({ schedule, time_zone, jitter, dst, calendar, first_day, last_day, anchor }, job) {
  if (!schedule) return null;
  const preview = await send(
    'POST',
    'schedules:preview',
    { schedule, time_zone, jitter, dst, calendar, first_day, last_day, anchor, n: 6, seed: job?.uid },
    { query: { language } },
  );
  const first = Date.parse(preview.items[0]) || now();
  const { items } = await get('load', { from: iso(first - (first % MINUTE)), minutes: 1, n: 1 });
  return {
    ...preview,
    paused: preview.items.filter((/** @type {string} */ instant) => job?.status && isPausedAt(job.status, instant)),
    others: preview.never ? [] : items[0].jobs.filter((/** @type {string} */ name) => name !== job?.name),
  };
}

/**
 * @param {API.Schedule} schedule
 * @param {string[]} paused The starts that a pause skips.
 */
export const startList = ({ items, time_zone }, paused = []) =>
  h(
    'ol.starts',
    items.map(instant =>
      h('li', time(instant, time_zone), paused.includes(instant) && [' ', h('span.chip', t`Paused`)]),
    ),
  );

/**
 * The notes begin with the warnings, which have codes to translate.
 * @param {API.Schedule} schedule
 */
export const scheduleNotes = ({ notes, warnings_coded }) =>
  notes.map((note, place) => h('p.held', sentence(warnings_coded?.[place] ?? note)));

/** @param {Preview | null} preview */
export const showPreview = preview =>
  preview
    ? [
        h('p.lead', { role: 'status' }, sentence(preview.sentence)),
        startList(preview, preview.paused),
        scheduleNotes(preview),
        preview.others.length > 0 &&
          h('p.quiet', t`Starts in the same minute as ${preview.others.join(', ')}. Add jitter to spread the load.`),
      ]
    : h('p.quiet', t`No schedule.`);
