// Runs many requests as one action, with progress, errors and undo.

import { problemOf } from '../core/api.js';
import { h } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { t } from '../core/texts.js';
import { jobsText, sentence } from './elements.js';
import { notify } from './overlays.js';

/** @typedef {() => Promise<any>} Step It may return the step that undoes it. */

/**
 * Runs steps three at a time, continuing after errors. Returns whether all succeeded.
 * @param {Step[]} steps
 * @param {(jobs: string) => string} done
 */
export async function perform(steps, done, counted = jobsText) {
  /** @type {import('../core/api.js').Problem[]} */
  const problems = [];
  const [outcomes, rest] = [/** @type {any[]} */ ([]), steps.values()];
  await Promise.all(
    [1, 2, 3].map(async () => {
      for (const step of rest) {
        await step().then(
          outcome => outcomes.push(outcome),
          error => problems.push(problemOf(error)),
        );
        if (outcomes.length % 50 === 49) notify(t`${outcomes.length} of ${steps.length}`);
      }
    }),
  );
  if (!outcomes.length) throw problems[0];
  const back = outcomes.filter(outcome => outcome instanceof Function);
  const refused =
    problems.length > 0 && h('small.bad', t`${problems.length} rejected: ${sentence(problems[0].reason)}`);
  notify(
    [done(counted(outcomes.length)), refused],
    back.length ? () => perform(back, jobs => t`Undone for ${jobs}`) : undefined,
  );
  refresh();
  return !refused;
}
