// Groups the runs of a sharded job; pure.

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
 * A list in which the shards of one scheduled time have one row.
 * @param {Run[]} runs
 */
export const foldedParts = runs => firstOfEach(runs, run => (run.parts ? instantKey(run) : run.id));

/**
 * One run per job and scheduled time, since a retry applies to the whole scheduled time.
 * @param {Run[]} runs
 */
export const oneForEachInstant = runs => firstOfEach(runs, instantKey);

/**
 * The last attempt of each shard, in the order of the shards.
 * @param {Run[]} runs Of one scheduled time.
 */
export const lastAttempts = runs =>
  firstOfEach(
    runs.filter(run => run.shard !== '1/1').sort((one, other) => other.fence - one.fence),
    run => run.shard,
  ).sort((one, other) => one.shard.localeCompare(other.shard, 'en', { numeric: true }));

/**
 * The run to retry, preferring a failed shard. Naming a successful shard would repeat all shards if someone else had
 * already fixed the failed ones.
 * @param {Run} run
 */
export const retriedID = run => run.parts?.failed_run ?? run.id;

/**
 * A job's recent runs, with the shards of each scheduled time merged into one that links to a failed shard. An older
 * scheduled time with shards missing from the list is omitted, since those may have failed.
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
