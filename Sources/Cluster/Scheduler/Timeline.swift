// When a job is and was due, across the edits of its schedule.

package import CronEval
package import Vocabulary

/// One nominal due time, and whether the job was paused then.
package struct DueTime: Hashable, Sendable {
    package let time: Instant
    package let isPaused: Bool

    package init(_ time: Instant, isPaused: Bool = false) {
        self.time = time
        self.isPaused = isPaused
    }
}

/// The periods of a job's history, each with its compiled schedule.
package struct Timeline: Sendable {
    package struct Period: Sendable {
        /// `nil`: nothing is due in this stretch.
        package let schedule: Schedule?
        package let isPaused: Bool
        package let through: Instant

        package init(schedule: Schedule?, isPaused: Bool, through: Instant) {
            self.schedule = schedule
            self.isPaused = isPaused
            self.through = through
        }
    }

    /// Oldest first.
    package let periods: [Period]
    /// The end of the last era, which the cursor must pass even if nothing was due.
    ///
    /// A job keeps only its latest eras. A cursor left before a discarded era would produce runs
    /// from a schedule that was not in force then.
    package let lastEraEnd: Instant?
    /// The time up to which the oldest era may be standing in for discarded ones.
    let uncertainThrough: Instant?

    package init(periods: [Period], lastEraEnd: Instant?, uncertainThrough: Instant? = nil) {
        self.uncertainThrough = uncertainThrough
        self.periods = periods
        self.lastEraEnd = lastEraEnd
    }

    /// The first scheduled time after `time`, paused or not; `nil` if there is none.
    package func next(after time: Instant) -> DueTime? {
        var start = time
        for period in periods where period.through > start {
            if let due = period.schedule?.next(after: start), due <= period.through {
                return DueTime(due, isPaused: period.isPaused)
            }
            start = period.through
        }
        return nil
    }

    /// The next time a cursor at `time` must decide: a scheduled time or the last era's end.
    package func nextDueTime(after time: Instant) -> Instant? {
        let due = next(after: time)?.time
        guard let lastEraEnd, lastEraEnd > time else { return due }
        return min(due ?? lastEraEnd, lastEraEnd)
    }

    /// Numbers a scheduled time statelessly: its Unix time divided by the gap to the previous one.
    ///
    /// Evenly spaced times get consecutive numbers. Where the gap changes, as from a Friday to a
    /// Monday, the number jumps.
    package func ordinal(of time: Instant) -> Int64 {
        let before = newest(
            after: .startOfTime,
            through: time - .milliseconds(1),
            passing: { _ in nil }
        )
        guard let step = before?.duration(to: time).milliseconds, step > 0 else { return 0 }
        return time.unixMilliseconds / step
    }

    /// The newest scheduled time that would be no later than `limit` without its jitter.
    ///
    /// Times in a pause or after the schedule's last day count, so that no older success can stand
    /// in for them. Up to `creation`, the current schedule applies, as in a backfill.
    package func newest(dueBeforeJitterBy limit: Instant, createdAt creation: Instant?) -> Instant?
    {
        let found = newest(dueBeforeJitterBy: limit)
        guard let creation, found ?? creation <= creation, let present = periods.last?.schedule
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
    package func newest(
        after lower: Instant,
        through upper: Instant,
        passing: (Instant) -> Instant?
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
