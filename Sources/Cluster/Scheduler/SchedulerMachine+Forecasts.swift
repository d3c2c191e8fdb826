// What the scheduler knows about the next run of a job.

package import Vocabulary

extension SchedulerMachine {
    /// The time up to which `job` surely has its verdicts; `nil` if that is not known.
    package mutating func cursor(of job: UID) -> Instant? {
        guard let slot = jobs.slot(of: job), jobs[slot].knowsCursor else { return nil }
        let state = jobs[slot]
        guard state.isAhead else { return state.position }
        return settledThrough(slot) >= state.position ? state.position : nil
    }

    package func knownRevision(of job: UID) -> Revision? { jobs.slot(of: job).map(jobs.revision) }

    /// When a time of `job` after `instant` could first start, which may be the end of time.
    ///
    /// A time in a pause may be caught up when the pause ends. `nil` for an unknown job.
    package mutating func nextStart(
        of job: UID,
        after instant: Instant,
        at now: Instant
    ) -> Instant? {
        guard let slot = jobs.slot(of: job), let plan = jobs.plan(of: slot),
            plans.fault(of: plan) == nil
        else { return nil }
        let next = plans.next(of: plan, for: jobs.seed(of: slot), after: instant, &library)
        return max(next ?? .endOfTime, plans.pause(of: plan, at: now)?.end ?? .epoch)
    }
}
