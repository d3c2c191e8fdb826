// Upcoming time ranges and the runs scheduled in them; pure, in the chosen zone.

import { DAY, HOUR, fromWall, iso, offset, wall } from '../core/time.js';
import { commonPrefix } from './graph.js';

/** @typedef {{ from: number, to: number }} Stretch */

/**
 * A named time range. `tonight` is from 18:00 to 08:00, or what is left of that.
 * @param {string} name `tonight`, `tomorrow` or `week`; anything else is the next 24 hours.
 * @param {number} present
 * @returns {Stretch}
 */
export function namedStretch(name, present) {
  const today = Date.parse(wall(present).slice(0, 10));
  /** @type {(days: number, hours: string) => number} */
  const at = (days, hours) => Date.parse(fromWall(`${iso(today + days * DAY).slice(0, 10)}T${hours}`));
  if (name === 'tomorrow') return { from: at(1, '00:00'), to: at(2, '00:00') };
  if (name !== 'tonight') return { from: present, to: present + (name === 'week' ? 7 : 1) * DAY };
  const evening = present < at(0, '08:00') ? -1 : 0;
  return { from: Math.max(present, at(evening, '18:00')), to: at(evening + 1, '08:00') };
}

/**
 * The beginning of the hour, or of another `step`, by the clocks of the chosen zone.
 * @param {number} time
 */
export const floorTime = (time, step = HOUR) => time - ((time + offset(time)) % step);

/**
 * Groups starts by hour. Jobs that start more than six times a day are listed apart, so as not to hide the others.
 * @param {API.AgendaJob[]} jobs
 * @param {Stretch} stretch
 */
export function byHour(jobs, { from, to }) {
  const most = 6 * Math.max(1, Math.round((to - from) / DAY));
  const isFrequent = (/** @type {API.AgendaJob} */ job) => job.starts > Math.min(most, job.instants.length);
  const starts = jobs
    .filter(job => !isFrequent(job))
    .flatMap(job => job.instants.map(instant => ({ ...job, instant, at: Date.parse(instant) })))
    .sort((one, other) => one.at - other.at || one.job.localeCompare(other.job));
  /** @type {Map<number, typeof starts>} */
  const hours = new Map();
  for (const start of starts) {
    const hour = floorTime(start.at);
    if (!hours.has(hour)) hours.set(hour, []);
    hours.get(hour)?.push(start);
  }
  return { frequent: jobs.filter(isFrequent), hours: [...hours] };
}

/**
 * A filter, within the master's limit on its length, that finds at least the jobs called `names`.
 * @param {string[]} names
 */
export const filterOfNames = names => `name:${names.join().length <= 400 ? names.join() : commonPrefix(names)}`;

/**
 * Whether the job is paused at the scheduled time `instant`.
 * @param {Pick<Job['status'], 'paused' | 'planned_pauses'>} status
 * @param {string} instant
 */
export function isPausedAt({ paused, planned_pauses: planned = [] }, instant) {
  const at = Date.parse(instant);
  if (paused && (!paused.until || at <= Date.parse(paused.until))) return true;
  return planned.some(({ since, until }) => Date.parse(since) <= at && at < Date.parse(until ?? ''));
}

/**
 * The reasons of the pauses that still hold; a job keeps the others until its next edit.
 * @param {API.Pause} pause
 * @param {number} present
 */
export const pauseReasons = ({ parts, reason }, present) =>
  parts
    ?.filter(part => part.reason && (!part.until || Date.parse(part.until) >= present))
    .map(part => part.reason)
    .join('; ') ?? reason;
