// Queries about how far a job's runs are claimed or skipped (its cursor), and about its next run.

package import Vocabulary

extension SchedulerMachine {
    /// The time up to which all runs of `job` are known to be decided; `nil` if unknown.
    package mutating func cursor(of job: UID) -> Instant? {
        guard let slot = jobs.slot(of: job), jobs[slot].knowsCursor else { return nil }
        let state = jobs[slot]
        guard state.isAhead else { return state.position }
        // A position taken from other nodes' reports counts only while those reports reach it.
        return settledThrough(slot) >= state.position ? state.position : nil
    }

    package func knownRevision(of job: UID) -> Revision? { jobs.slot(of: job).map(jobs.revision) }

    /// The earliest start of a run of `job` scheduled after `instant`, possibly the end of time.
    ///
    /// A run scheduled during a pause may be caught up when it ends. `nil` for an unknown job.
    package mutating func nextStart(
        of job: UID,
        after instant: Instant,
        at now: Instant
    ) -> Instant? {
        guard let slot = jobs.slot(of: job), let plan = jobs.plan(of: slot),
            plans.compileError(of: plan) == nil
        else { return nil }
        let next = plans.next(of: plan, for: jobs.seed(of: slot), after: instant)
        return max(next ?? .endOfTime, plans.pause(of: plan, at: now)?.end ?? .epoch)
    }
}
