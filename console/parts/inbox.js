// Renders a problem with its impact, notifications and actions.

import { path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { address, may, mayOnTenant, tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { distanceText, timeText } from '../core/time.js';
import { inboxRows } from '../logic/troubles.js';
import { channelErrors } from './channel-errors.js';
import {
  actionMenu,
  button,
  distance,
  input,
  jobLink,
  jobsText,
  linkButton,
  namesText,
  primaryLink,
  sentence,
} from './elements.js';
import { pieces } from './log-text.js';
import { ask } from './overlays.js';
import { deliveryLook, icon, outcomeText } from './states.js';
import { answerButtons, killRun, startAgain } from './steering.js';
import { perform } from './steps.js';

/** @param {Trouble[]} troubles */
const acknowledge = troubles =>
  ask(
    t`Acknowledge`,
    () => [
      h('p', namesText(troubles.map(({ job, name, what, what_coded }) => job || name || sentence(what_coded ?? what)))),
      h('p.quiet', t`Reminders and escalation stop for a day. Others will see that you acknowledged it.`),
      input(t`Reason`, 'reason'),
    ],
    t`Acknowledge`,
    values => {
      const query = { tenant: tenant() };
      const steps = troubles.map(
        ({ incident = '' }) =>
          () =>
            send('POST', path`incidents/${incident}:acknowledge`, values, { query }),
      );
      return perform(steps, count => t`Acknowledged: ${count}`, String);
    },
  );

/** @param {string} subject */
const silence = subject =>
  ask(
    t`Silence ${subject}`,
    () => [
      h('p', t`No new alerts are sent during the silence. Runs are not affected.`),
      input(t`Duration`, 'for', { value: '2h', required: true }),
      input(t`Reason`, 'reason'),
    ],
    t`Silence`,
    values => send('POST', 'silences', { subject, ...values }),
  );

/**
 * Removes an acknowledgement immediately. Ending a silence needs confirmation, since it may cover other jobs.
 * @param {API.Silence} quiet
 */
export function endSilence({ id, subject, reason }) {
  const end = () => send('DELETE', path`silences/${id}`).then(refresh);
  if (subject) return ask(t`End the silence for ${subject}?`, () => reason && h('p', reason), t`End silence`, end);
  return end();
}

/** @param {API.AttentionNotice} notice */
function noticeText({ channel, to, at, state, message }) {
  const who = to ? `${channel} (${to})` : channel;
  if (state === 'planned') return h('span', `${who} ${distanceText(at, true)}`);
  const [shape, word] = deliveryLook(state);
  const content = [icon(shape, state === 'sent' ? word : ''), `${who} ${state === 'sent' ? timeText(at) : word}`];
  return message ? h('a.line', { href: address('message', message) }, content) : h('span.line', content);
}

/** @param {Trouble} trouble */
function summary({ approval, last, count = 0, since, what, what_coded, unstable, paused, well_since, not_run }) {
  const parts = [
    approval ? t`Awaiting approval` : last ? outcomeText(last) : sentence(what_coded ?? what),
    approval && t`the deadline is ${distanceText(approval.deadline, true)}`,
    last && distance(last.finished ?? last.claimed),
    // Not necessarily in a row: the incident stays open if a job soon fails again.
    count > 1 && since && t`${count} times since ${timeText(since)}`,
    not_run && t`${jobsText(not_run)} downstream did not run`,
    unstable && t`Unstable`,
    paused && t`Paused`,
    well_since && [t`Recovered`, ' ', distance(well_since)],
  ];
  return parts.filter(Boolean).map((part, index) => [index > 0 && ' · ', part]);
}

/**
 * A problem's details, without its name and log.
 * @param {Trouble} trouble
 */
export function troubleStory(trouble) {
  const { approval, silence: quiet, notices, job } = trouble;
  return [
    approval?.question && h('p', approval.question),
    h('p.quiet', summary(trouble)),
    h(
      '.row.told',
      quiet &&
        h(
          'b',
          quiet.incident ? t`Acknowledged by ${quiet.by}` : t`Silenced by ${quiet.by}`,
          quiet.reason && `: ${quiet.reason}`,
        ),
      notices?.length ? notices.map(noticeText) : notices && job && !quiet && t`No one has been notified`,
    ),
    channelErrors(notices?.map(({ channel }) => channel) ?? []),
  ];
}

/**
 * A link or command for investigating or fixing the problem.
 * @param {Trouble} trouble
 */
function lead({ kind, job, run, hint, instant, troubles }) {
  if (['restore', 'sealed', 'hold'].includes(kind) || troubles?.[0] === 'decided-ahead') return h('code', hint);
  if (kind === 'messages') return linkButton(t`Channels`, 'channels');
  if (kind === 'worker') return linkButton(t`Workers`, 'workers');
  if (kind === 'timers') return linkButton(t`Timers`, 'timers', job);
  if (run) return linkButton(kind === 'approval' ? t`Details` : t`Log`, 'run', run);
  return job ? linkButton(t`Why?`, 'why', job, { at: instant }) : linkButton(t`Nodes`, 'nodes');
}

/**
 * The buttons for a problem. With `isCompact`, all but the main action are in a menu.
 * @param {Trouble} trouble
 */
export function troubleActions(trouble, isCompact = false) {
  const { kind, job, name, run, last, incident, silence: quiet } = trouble;
  const subject = job || name;
  // A job is listed as failed even while its next run awaits approval; a retry would only queue behind that run.
  const isAsking = kind !== 'approval' && trouble.troubles?.includes('approval');
  const answers = kind === 'approval' && run && may('operator') && answerButtons(run);
  const isHanging = kind === 'blocking' && trouble.troubles?.[0] === 'not-started';
  const kill = isHanging && run && may('operator') && button(t`Kill`, () => killRun(run, job), '.bad');
  const decision = answers || kill || (isAsking && primaryLink(t`Awaiting approval`, 'job', job));
  const others = [
    decision && lead(trouble),
    may('operator') &&
      !answers && [
        last && !isAsking && button(t`Retry`, () => startAgain(last)),
        mayOnTenant('operator') && [
          quiet && button(quiet.incident ? t`Unacknowledge` : t`End silence`, () => endSilence(quiet)),
          !quiet && incident && button(t`Acknowledge`, () => acknowledge([trouble])),
          !quiet && subject && button(t`Silence`, () => silence(subject)),
        ],
      ],
  ];
  return h('.row.actions', decision || lead(trouble), isCompact ? actionMenu(others) : others);
}

/** @param {Trouble} trouble */
export const troubleIcon = ({ kind, last }) => icon(last?.state ?? (kind === 'approval' ? 'needs-approval' : 'lost'));

/** @param {string | null} [said] */
export const lastLine = said =>
  said &&
  h(
    'code.clipped',
    pieces(said).map(piece => piece.text),
  );

/**
 * A problem as a row. On its job's own page, it omits the job's name and shows all buttons.
 * @param {Trouble} trouble
 */
export const troubleRow = (trouble, { hasLine = true, isOnJobPage = false } = {}) =>
  h(
    'li',
    { key: trouble.incident ?? trouble.what, 'data-taken': Boolean(trouble.silence) },
    troubleIcon(trouble),
    h(
      '.grow',
      trouble.job ? !isOnJobPage && jobLink(trouble.job) : h('b', trouble.name),
      hasLine && lastLine(trouble.said),
      troubleStory(trouble),
    ),
    troubleActions(trouble, !isOnJobPage),
  );

/** @param {Trouble[]} troubles All with the same cause. */
function foldedRow(troubles) {
  const [first] = troubles;
  const hasOneLine = troubles.every(({ said }) => said && said === first.said);
  return h(
    'li.folded',
    { key: `${Boolean(first.silence)} ${first.cause_key ?? first.said}`, 'data-taken': Boolean(first.silence) },
    troubleIcon(first),
    h(
      '.grow',
      h(
        'b',
        hasOneLine
          ? t`${troubles.length} jobs failed with the same last log line`
          : t`${troubles.length} problems have the same cause`,
      ),
      lastLine(first.said) || h('p.quiet', first.name && `${first.name}: `, summary(first)),
    ),
    mayOnTenant('operator') &&
      !first.silence &&
      h(
        '.row.actions',
        button(t`Acknowledge all`, () => acknowledge(troubles)),
      ),
    h(
      'details',
      h('summary', namesText(troubles.map(({ job, name = '' }) => job || name).filter(Boolean))),
      h(
        'ul',
        troubles.map(trouble => troubleRow(trouble, { hasLine: !hasOneLine })),
      ),
    ),
  );
}

/** @param {Trouble[]} troubles */
export const inbox = troubles => inboxRows(troubles).map(row => (row.length > 1 ? foldedRow(row) : troubleRow(row[0])));
