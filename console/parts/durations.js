// How long a job has taken, day by day, with its failures and its edits.

import { h } from '../core/dom.js';
import { address } from '../core/place.js';
import { t } from '../core/texts.js';
import { lengthText } from '../core/time.js';
import { daysWithData } from '../logic/history.js';

/** @param {NonNullable<API.JobStats['trend']>} trend */
function trendText({ version, percent }) {
  const size = Math.abs(percent);
  if (version === null)
    return percent > 0
      ? t`Duration is up ${size}% in the last week.`
      : t`Duration is down ${size}% in the last week.`;
  return percent > 0
    ? t`Duration is up ${size}% since version ${version}.`
    : t`Duration is down ${size}% since version ${version}.`;
}

/**
 * @param {string} job
 * @param {API.JobStats} stats
 */
export function durationChart(job, { days: period, edits, usual_ms: usual, trend, omits_timers }) {
  const days = daysWithData(period);
  const runs = period.reduce((sum, day) => sum + day.runs, 0);
  const omission = omits_timers && h('p.quiet', t`Timer runs are not included.`);
  if (!runs) return omission || h('p.quiet', t`No finished runs in this period.`);
  const top = Math.max(1, ...days.map(day => day.duration_ms.max));
  const column = (/** @type {API.Totals} */ { day, runs, failures, duration_ms: { mean, max } }) => {
    const versions = edits.filter(edit => edit.at.startsWith(day)).map(edit => edit.version);
    const title = [
      day,
      runs && t`mean ${lengthText(mean)}, longest ${lengthText(max)}`,
      runs && t`${failures} of ${runs} runs failed`,
      versions.length && t`version ${versions.join(', ')}`,
    ];
    return h('a', {
      href: address('runs', '', { job, from: `${day}T00:00:00Z`, to: `${day}T23:59:59.999Z` }),
      tabindex: -1,
      title: title.filter(Boolean).join(' · '),
      'data-failed': failures > 0,
      'data-edited': versions.length > 0,
      style: { '--mean': `${(100 * mean) / top}%`, '--longest': `${(100 * max) / top}%` },
    });
  };
  const summary = h(
    'p',
    usual !== null && t`Usually takes ${lengthText(usual)}.`,
    ' ',
    trend && h('b', trendText(trend)),
    ' ',
    h('span.quiet', t`${period.reduce((sum, day) => sum + day.failures, 0)} of ${runs} runs failed`),
  );
  if (!days.length) return [summary, omission];
  return [
    summary,
    h(
      '.durations',
      { 'aria-hidden': true },
      h('.scale', h('span', lengthText(top)), h('span', 0)),
      h('.days', days.map(column)),
      h('.heading', h('span', days[0].day), h('span', `${days[days.length - 1].day} UTC`)),
    ),
    h(
      '.row.legend',
      h('span', h('i.mean'), t`Mean`),
      h('span', h('i.longest'), t`Longest`),
      h('span', h('i.failure'), t`Failed`),
      h('span', h('i.edit'), t`Edited`),
    ),
    omission,
  ];
}
