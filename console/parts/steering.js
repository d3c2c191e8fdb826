// Run actions. Each shows its downstream effects first.

import { get, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { go } from '../core/place.js';
import { t } from '../core/texts.js';
import { timeText } from '../core/time.js';
import { retriedID } from '../logic/shards.js';
import { button, facts, input, link, time, warnings } from './elements.js';
import { ask, notify } from './overlays.js';

/**
 * Requests a run, and opens its page.
 * @param {string} route
 */
export async function begin(route, body = {}, query = {}) {
  const start = await send('POST', route, body, { query: { wait: '3s', ...query }, once: true });
  const { run, instant, job: name } = start;
  if (run) go('run', run);
  else notify([t`The run is waiting to start.`, ' ', link(t`Why?`, 'why', name, { at: instant })]);
  if (start.warnings) notify(warnings({ warnings_coded: start.warnings }));
}

/**
 * @param {string} run
 * @param {string} job
 */
export const killRun = (run, job) =>
  ask(
    t`Kill this run of ${job}?`,
    () => [
      h('p', t`Its processes will receive SIGTERM, then SIGKILL after the grace period.`),
      input(t`Grace period before SIGKILL`, 'grace', { placeholder: t`Job's setting` }),
    ],
    t`Kill`,
    ({ grace }) => send('POST', path`runs/${run}:kill`, grace ? { grace } : {}),
  );

/** @param {Pick<API.RetryPlan, 'jobs' | 'parts' | 'following' | 'paused'>} plan */
export const planLines = ({ jobs, parts, following, paused }) => [
  h('p', jobs.length ? t`Will run again: ${jobs.join(', ')}` : t`There is nothing to retry.`),
  parts !== undefined && h('p', t`Failed shards only: ${parts}`),
  following.length > 0 && h('p', t`Followed by: ${following.join(', ')}`),
  paused.length > 0 && h('p', t`Paused jobs that will be skipped: ${paused.join(', ')}`),
];

/**
 * Retries the run's scheduled time. Asks first if it already succeeded, or has downstream jobs.
 * @param {Run} run
 */
export async function startAgain(run) {
  const route = path`runs/${retriedID(run)}:retry`;
  const again = (run.parts?.state ?? run.state) === 'succeeded' || undefined;
  /** @type {API.RetryPlan} */
  const plan = await get(path`runs/${run.id}/retry-plan`, { again });
  if (!again && !plan.following.length && !plan.paused.length) return begin(route);
  ask(
    t`Run ${run.job} again for the same scheduled time?`,
    () => [h('p', time(run.instant)), planLines(plan)],
    t`Start`,
    () => begin(route, {}, { again }),
  );
}

/**
 * Confirms an approval or refusal. Shows the scheduled time, since a backfill repeats the question for each day.
 * @param {string} id
 * @param {string} verb
 * @param {string} label
 */
async function answer(id, verb, label) {
  /** @type {Run} */
  const { job, instant, approval, start_parameters, parameters, given } = await get(path`runs/${id}`);
  const values = Object.entries({ ...start_parameters, ...parameters, ...given });
  ask(
    `${label}: ${job}`,
    () => [
      approval?.question && h('p', approval.question),
      facts([[t`Due`, time(instant)], ...values, [t`Approvers`, approval?.by.join(', ')]]),
      input(t`Reason`, 'reason'),
    ],
    label,
    async body => {
      await send('POST', path`runs/${id}:${verb}`, body);
      const due = timeText(instant);
      notify(verb === 'approve' ? t`Approved ${job}, due ${due}` : t`Refused ${job}, due ${due}`);
    },
  );
}

/** @param {string} id Of an approval's run. */
export const answerButtons = id => [
  button(t`Refuse`, () => answer(id, 'refuse', t`Refuse`)),
  button(t`Approve`, () => answer(id, 'approve', t`Approve`), '.primary'),
];
