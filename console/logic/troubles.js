// The order of the inbox; pure.

/**
 * Sort order: approvals, cluster problems, job problems, then acknowledged or silenced ones.
 * @param {Trouble} trouble
 */
const rank = ({ troubles, job, silence }) => (troubles?.includes('approval') ? 0 : silence ? 3 : job ? 2 : 1);

/**
 * The rows of the inbox. Problems with the same cause share one, unless only some of them are acknowledged.
 * @param {Trouble[]} troubles
 */
export function inboxRows(troubles) {
  /** @type {Map<unknown, Trouble[]>} */
  const rows = new Map();
  for (const trouble of [...troubles].sort(
    (one, other) => rank(one) - rank(other) || one.job.localeCompare(other.job),
  )) {
    const cause = trouble.cause_key ?? trouble.said;
    const key = cause && rank(trouble) > 0 ? `${Boolean(trouble.silence)} ${cause}` : trouble;
    rows.set(key, [...(rows.get(key) ?? []), trouble]);
  }
  return [...rows.values()];
}
