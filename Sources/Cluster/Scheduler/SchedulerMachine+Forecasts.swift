// What the scheduler knows about the next run of a job.

package import Vocabulary

extension SchedulerMachine {
    /// The time up to which no more runs of `job` will be claimed; `nil` if that is not known.
    package func cursor(of job: UID, at now: Instant) -> Instant? {
        guard let slot = jobs.slot(of: job), let plan = jobs.plan(of: slot) else { return nil }
        if plans.isPaused(plan, at: now) { return now }
        return jobs[slot].knowsCursor ? jobs[slot].position : nil
    }

    /// The first time of `job` after `instant`, or the end of time; `nil` for an unknown job.
    ///
    /// Times in a pause count, because the job may be resumed.
    package mutating func nextTime(of job: UID, after instant: Instant) -> Instant? {
        guard let slot = jobs.slot(of: job), let plan = jobs.plan(of: slot),
            plans.fault(of: plan) == nil
        else { return nil }
        return plans.next(of: plan, for: jobs.seed(of: slot), after: instant, &library)
            ?? .endOfTime
    }
}
