// Groups the entries of a job's history, and chooses the days of its chart; pure.

/** Fewer equal entries than this are not worth a click to unfold. */
const LEAST_FOLDED = 3;
const LEAST_DAYS = 2;
const RECENT = 12;

/**
 * Divides entries into rows. Consecutive entries with the same outcome and cause share a row.
 * @template {{ continues?: boolean, run?: string }} Entry
 * @param {Entry[]} entries Newest first. The first has its own row if it has a run.
 * @returns {Entry[][]}
 */
export function historyRows(entries) {
  /** @type {Entry[][]} */
  const groups = [];
  entries.forEach((entry, index) => {
    if (entry.continues && index > (entries[0].run ? 1 : 0)) groups[groups.length - 1].push(entry);
    else groups.push([entry]);
  });
  return groups.flatMap(group => (group.length < LEAST_FOLDED ? group.map(entry => [entry]) : [group]));
}

/**
 * The days from the first one with a run onwards; none if they are too few for a chart.
 * @template {{ runs: number }} Day
 * @param {Day[]} days
 */
export function daysWithData(days) {
  const first = days.findIndex(day => day.runs > 0);
  return first < 0 || days.length - first < LEAST_DAYS ? [] : days.slice(first);
}

/**
 * The newest failed run, if the job is still failing or fails now and then.
 * @param {Pick<API.HistoryEntry, 'kind' | 'outcome' | 'run'>[]} entries Newest first.
 */
export function currentFailure(entries) {
  const recent = entries.filter(({ kind, outcome }) => kind === 'edit' || outcome === 'failed' || outcome === 'succeeded');
  const failures = recent.slice(0, RECENT).filter(({ outcome }) => outcome === 'failed');
  if (!failures.length) return undefined;
  const [newest, oldest] = [failures[0], failures[failures.length - 1]].map(entry => recent.indexOf(entry));
  const hasSuccess = (/** @type {typeof entries} */ some) => some.some(({ outcome }) => outcome === 'succeeded');
  const since = recent.slice(0, newest);
  const isIntermittent = hasSuccess(recent.slice(newest, oldest)) && !since.some(({ kind }) => kind === 'edit');
  return !hasSuccess(since) || isIntermittent ? failures[0].run : undefined;
}

/**
 * The entry that says why a scheduled time did not run.
 * @template {Pick<API.HistoryEntry, 'at' | 'first' | 'outcome'>} Entry
 * @param {Entry[]} entries
 * @param {string} instant
 */
export function skipAt(entries, instant) {
  const time = Date.parse(instant);
  return entries.find(
    ({ at, first = at, outcome }) =>
      (outcome === 'skipped' || outcome === 'missed') && Date.parse(first) <= time && time <= Date.parse(at),
  );
}

/**
 * The node on which every run has failed, if there are several such runs and all failures were there.
 * Shards are left out, since each of them does different work.
 * @param {Pick<Run, 'node' | 'state' | 'shard'>[]} all
 */
export function onlyFailingNode(all) {
  const runs = all.filter(({ shard = '1/1' }) => shard === '1/1');
  const failed = runs.filter(({ state }) => state === 'failed' || state === 'timed-out').map(({ node }) => node);
  const succeeded = runs.filter(({ state }) => state === 'succeeded').map(({ node }) => node);
  const isAlone = new Set(failed).size === 1 && !succeeded.includes(failed[0]);
  return isAlone && failed.length > 1 && succeeded.length > 0 ? failed[0] : undefined;
}
