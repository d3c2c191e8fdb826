// When a job is and was due, across the edits of its schedule.

internal import CronEval
internal import Vocabulary

/// One nominal due time, and whether the job was paused then.
struct DueTime: Hashable, Sendable {
    let time: Instant
    let isPaused: Bool
}

/// The periods of a job's history, each with its compiled schedule.
struct Timeline: Sendable {
    struct Period: Sendable {
        /// `nil`: nothing is due in this period.
        let schedule: Schedule?
        let isPaused: Bool
        let through: Instant
    }

    /// Oldest first.
    let periods: [Period]
    /// When the job's last era ended; an era is a past period with one schedule and pause state.
    ///
    /// The job's cursor must move past it even if nothing was due. Old eras are
    /// discarded, so a cursor left in one would produce runs from the wrong schedule.
    let lastEraEnd: Instant?
    /// The time up to which computed due times may be wrong, because older eras were discarded.
    var uncertainThrough: Instant?

    /// Numbers a scheduled time statelessly: its Unix time divided by the gap to the previous one.
    ///
    /// Evenly spaced times get consecutive numbers. Where the gap changes, as from a Friday to a
    /// Monday, the number jumps.
    func ordinal(of time: Instant) -> Int64 {
        let before = newest(after: .startOfTime, through: time - .milliseconds(1))
        guard let step = before?.duration(to: time).milliseconds, step > 0 else { return 0 }
        return time.unixMilliseconds / step
    }

    /// The newest scheduled time that would be no later than `limit` without its jitter.
    ///
    /// A dependent job uses this to find the run of this job that it must wait for. Times in a
    /// pause or after the schedule's last day count, so that an older success does not satisfy the
    /// dependency. For times before the job's `creation`, the current schedule applies.
    func newest(dueBeforeJitterBy limit: Instant, createdAt creation: Instant?) -> Instant? {
        let found = newest(dueBeforeJitterBy: limit)
        guard let creation, found.isNil(orAtMost: creation), let present = periods.last?.schedule
        else {
            return found
        }
        return present.newest(through: creation, scheduledBy: limit)
    }

    private func newest(dueBeforeJitterBy limit: Instant) -> Instant? {
        for (index, period) in periods.enumerated().reversed() {
            guard let schedule = period.schedule?.withoutLastDay else { continue }
            let lowerBound = index == 0 ? .startOfTime : periods[index - 1].through
            if let due = schedule.newest(through: period.through, scheduledBy: limit),
                due > lowerBound
            {
                return due
            }
        }
        return nil
    }

    /// The newest scheduled time in `(lower, upper]` that is not paused or excluded by `passing`.
    ///
    /// To exclude a time, `passing` returns an earlier one to continue from, inclusive.
    func newest(
        after lower: Instant,
        through upper: Instant,
        passing: (Instant) -> Instant? = { _ in nil }
    ) -> Instant? {
        for (index, period) in periods.enumerated().reversed() where !period.isPaused {
            guard let schedule = period.schedule else { continue }
            let lowerBound = max(lower, index == 0 ? .startOfTime : periods[index - 1].through)
            var top = min(upper, period.through)
            while top > lowerBound,
                let due = schedule.previous(before: top + .milliseconds(1)),
                due > lowerBound
            {
                guard let earlier = passing(due) else { return due }
                top = min(earlier, due - .milliseconds(1))
            }
        }
        return nil
    }
}
