// The order of the inbox; pure.

/**
 * Sort order: approvals, cluster problems, job problems, then acknowledged or silenced ones.
 * @param {Trouble} trouble
 */
const rank = ({ troubles, job, silence }) => (troubles?.includes('approval') ? 0 : silence ? 3 : job ? 2 : 1);

/**
 * The rows of the inbox. Failures with the same last line share one, since they mostly have one cause.
 * @param {Trouble[]} troubles
 */
export function inboxRows(troubles) {
  /** @type {Map<unknown, Trouble[]>} */
  const rows = new Map();
  for (const trouble of [...troubles].sort(
    (one, other) => rank(one) - rank(other) || one.job.localeCompare(other.job),
  )) {
    const key = trouble.said && rank(trouble) > 0 ? `${rank(trouble)} ${trouble.said}` : trouble;
    rows.set(key, [...(rows.get(key) ?? []), trouble]);
  }
  return [...rows.values()];
}
