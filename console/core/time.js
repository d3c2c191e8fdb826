// Formats times in the user's chosen zone. Only the master evaluates schedules.

import { language, t } from './texts.js';

export const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
/** `skew`: How many milliseconds the master's clock is ahead of this one. */
export const clock = { zone: 'UTC', skew: 0 };
/** @type {Record<string, Intl.DateTimeFormat>} */
const formats = {};
/** @type {Map<string, any>} */
const answers = new Map();
const ANSWERS_KEPT = 2000;

export const now = () => Date.now() + clock.skew;
/** @param {number} time */
export const iso = time => new Date(time).toISOString();

/**
 * Caches `Intl` results: a job list has a thousand times, and is rendered at every key press.
 * @template Answer
 * @param {string} key
 * @param {() => Answer} ask
 * @returns {Answer}
 */
function remembered(key, ask) {
  if (answers.size > ANSWERS_KEPT) answers.clear();
  if (!answers.has(key)) answers.set(key, ask());
  return answers.get(key);
}

/**
 * What clocks in `zone` show, as `2026-12-01 06:00:00`.
 * @param {string | number} instant
 * @throws {RangeError} For an unknown zone.
 */
export function wall(instant, zone = clock.zone) {
  const time = new Date(instant).getTime();
  return iso(time + offset(time, zone))
    .slice(0, 19)
    .replace('T', ' ');
}

/** @param {string | null | undefined} zone */
export function isZone(zone) {
  try {
    return Boolean(zone && wall(0, zone));
  } catch {
    return false;
  }
}

/**
 * Milliseconds ahead of UTC.
 * @param {number} time
 */
export function offset(time, zone = clock.zone) {
  const day = Math.floor(time / DAY) * DAY;
  const [first, last] = remembered(`${zone} ${day}`, () => [day, day + DAY].map(edge => exactOffset(edge, zone)));
  return first === last ? first : exactOffset(time, zone);
}

/**
 * @param {number} time
 * @param {string} zone
 */
function exactOffset(time, zone) {
  formats[zone] ??= new Intl.DateTimeFormat('sv', { timeZone: zone, dateStyle: 'short', timeStyle: 'medium' });
  // A partly typed year has fewer than four digits.
  const shown = formats[zone].format(time).padStart(19, '0').replace(' ', 'T');
  return Date.parse(`${shown}Z`) - Math.floor(time / 1000) * 1000 || 0;
}

/** @param {number} shift */
export const offsetText = shift => (shift < 0 ? '−' : '+') + iso(Math.abs(shift)).slice(11, 16);

/**
 * Converts a local time such as `2026-12-01T06:00` to UTC. A repeated time gives its first occurrence, and a skipped
 * one moves forward.
 * @param {string} text
 */
export function fromWall(text) {
  const asUTC = Date.parse(`${text}Z`);
  const guesses = [-DAY, DAY].map(shift => asUTC - offset(asUTC + shift));
  return iso(guesses.find(guess => guess + offset(guess) === asUTC) ?? guesses[0]);
}

/**
 * A time with its day unless that is today, and with its offset unless that is the present one.
 * @param {string | number} instant
 */
export function timeText(instant, zone = clock.zone, hasSeconds = false) {
  const time = new Date(instant).getTime();
  const [[day, hours], today] = [wall(time, zone).split(' '), wall(now(), zone)];
  const hasYear = Math.abs(time - now()) > 180 * DAY;
  const format = (formats[`${language} ${hasYear}`] ??= new Intl.DateTimeFormat(
    language === 'en' ? 'en-GB' : language,
    {
      timeZone: 'UTC',
      weekday: 'short',
      day: 'numeric',
      month: 'short',
      year: hasYear ? 'numeric' : undefined,
    },
  ));
  const shift = offset(time, zone);
  return [
    !today.startsWith(day) && remembered(`${language} ${hasYear} ${day}`, () => format.format(new Date(day))),
    hasSeconds ? hours : hours.replace(/:00$/, ''),
    shift !== offset(now(), zone) && offsetText(shift),
  ]
    .filter(Boolean)
    .join(' ');
}

/**
 * Whether a column of times has to show seconds.
 * @param {string[]} instants
 */
export const needsSeconds = instants => instants.some(instant => Date.parse(instant) % MINUTE >= 1000);

/**
 * A length of time in its largest units.
 * @param {number} milliseconds
 */
export function lengthText(milliseconds, units = 2) {
  if (milliseconds < 1000) return t`${Math.max(0, Math.round(milliseconds))} ms`;
  const counts = [
    milliseconds / DAY,
    (milliseconds / HOUR) % 24,
    (milliseconds / MINUTE) % 60,
    (milliseconds / 1000) % 60,
  ].map(Math.floor);
  const first = counts.findIndex(Boolean);
  return [t`${counts[0]} d`, t`${counts[1]} h`, t`${counts[2]} min`, t`${counts[3]} s`]
    .filter((_, index) => counts[index] && index < first + units)
    .join(' ');
}

/**
 * `in 5 min`, `2 h ago`; if `isExact`, `in 1 h 59 min`.
 * @param {string} instant
 */
export function distanceText(instant, isExact = false) {
  const ahead = Date.parse(instant) - now();
  const length = lengthText(Math.abs(ahead), isExact && Math.abs(ahead) >= HOUR ? 2 : 1);
  return Math.abs(ahead) < 1000 ? t`now` : ahead > 0 ? t`in ${length}` : t`${length} ago`;
}

export const zoneNames = () => ['UTC', ...Intl.supportedValuesOf('timeZone')];
