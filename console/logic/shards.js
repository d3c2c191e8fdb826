// The runs of a job in parts, as one thing; pure.

/** @param {Run} run */
const instantKey = run => `${run.job} ${run.instant}`;

/**
 * The first of the runs with each key.
 * @template Item
 * @param {Item[]} runs
 * @param {(run: Item) => string} keyOf
 */
function firstOfEach(runs, keyOf) {
  const seen = new Set();
  return runs.filter(run => !seen.has(keyOf(run)) && seen.add(keyOf(run)));
}

/**
 * A list in which the parts of one instant have one row.
 * @param {Run[]} runs
 */
export const foldedParts = runs => firstOfEach(runs, run => (run.parts ? instantKey(run) : run.id));

/**
 * One run for each instant of each job: a retry is of the instant, whichever of its runs is named.
 * @param {Run[]} runs
 */
export const oneForEachInstant = runs => firstOfEach(runs, instantKey);

/**
 * The last attempt of each part, in the order of the parts.
 * @param {Run[]} runs Of one instant.
 */
export const lastAttempts = runs =>
  firstOfEach(
    runs.filter(run => run.shard !== '1/1').sort((one, other) => other.fence - one.fence),
    run => run.shard,
  ).sort((one, other) => one.shard.localeCompare(other.shard, 'en', { numeric: true }));

/**
 * The run to name in a retry. The name of a part that went well would repeat all parts, once somebody else has
 * mended them.
 * @param {Run} run
 */
export const retriedID = run => run.parts?.failed_run ?? run.id;

/**
 * A job's last runs with the parts of each instant as one, which leads to a part that has gone wrong. An older
 * instant of which some parts are not among them is left out, since those may have failed.
 * @param {Pick<Job['status'], 'runs' | 'last'>} status
 * @returns {BriefRun[]}
 */
export const foldedBriefs = ({ runs, last }) =>
  firstOfEach(runs, run => run.instant ?? run.id).flatMap(run => {
    if (!run.shard) return [run];
    const parts = firstOfEach(
      runs.filter(other => other.instant === run.instant),
      part => part.shard ?? '',
    );
    if (last?.parts && last.instant === run.instant)
      return [{ ...run, id: retriedID(last), state: /** @type {BriefRun['state']} */ (last.parts.state) }];
    const odd = parts.find(part => !['succeeded', 'skipped'].includes(part.state));
    return odd ?? (run.shard.endsWith(`/${parts.length}`) ? run : []);
  });
