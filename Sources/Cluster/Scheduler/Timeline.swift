// When a job is and was due, across the edits of its schedule.

package import CronEval
package import Vocabulary

/// One nominal due time, and whether the job was paused then.
package struct DueInstant: Hashable, Sendable {
    package let instant: Instant
    package let isPaused: Bool

    package init(_ instant: Instant, isPaused: Bool = false) {
        self.instant = instant
        self.isPaused = isPaused
    }
}

/// The periods of a job's history, each with its compiled schedule.
package struct Timeline: Sendable {
    package struct Stretch: Sendable {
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
    package let stretches: [Stretch]
    /// The end of the last era, which the cursor must pass even if nothing was due.
    ///
    /// A job keeps only its latest eras. A cursor left before a discarded era would produce runs
    /// from a schedule that was not in force then.
    package let lastEraEnd: Instant?
    /// The time up to which the oldest era may be standing in for discarded ones.
    let uncertainThrough: Instant?

    package init(stretches: [Stretch], lastEraEnd: Instant?, uncertainThrough: Instant? = nil) {
        self.uncertainThrough = uncertainThrough
        self.stretches = stretches
        self.lastEraEnd = lastEraEnd
    }

    /// The first scheduled time after `instant`, paused or not; `nil` if there is none.
    package func next(after instant: Instant) -> DueInstant? {
        var start = instant
        for stretch in stretches where stretch.through > start {
            if let due = stretch.schedule?.next(after: start), due <= stretch.through {
                return DueInstant(due, isPaused: stretch.isPaused)
            }
            start = stretch.through
        }
        return nil
    }

    /// The next time a cursor at `instant` must decide: a scheduled time or the last era's end.
    package func attention(after instant: Instant) -> Instant? {
        let due = next(after: instant)?.instant
        guard let lastEraEnd, lastEraEnd > instant else { return due }
        return min(due ?? lastEraEnd, lastEraEnd)
    }

    /// Numbers a scheduled time statelessly: its Unix time divided by the gap to the previous one.
    ///
    /// Evenly spaced times get consecutive numbers. Where the gap changes, as from a Friday to a
    /// Monday, the number jumps.
    package func ordinal(of instant: Instant) -> Int64 {
        let before = newest(
            after: .startOfTime,
            through: instant.advanced(by: .milliseconds(-1)),
            passing: { _ in nil }
        )
        guard let step = before?.duration(to: instant).milliseconds, step > 0 else { return 0 }
        return instant.unixMilliseconds / step
    }

    /// The newest scheduled time that would be no later than `limit` without its jitter.
    ///
    /// Times in a pause or after the schedule's last day count, so that no older success can stand
    /// in for them. Up to `birth`, the current schedule applies, as in a backfill.
    package func newest(dueBeforeJitterBy limit: Instant, bornAt birth: Instant?) -> Instant? {
        let found = newest(dueBeforeJitterBy: limit)
        guard let birth, found ?? birth <= birth, let present = stretches.last?.schedule else {
            return found
        }
        return present.newest(through: birth, scheduledBy: limit)
    }

    private func newest(dueBeforeJitterBy limit: Instant) -> Instant? {
        for (index, stretch) in stretches.enumerated().reversed() {
            guard let schedule = stretch.schedule?.withoutLastDay else { continue }
            let floor = index == 0 ? .startOfTime : stretches[index - 1].through
            if let due = schedule.newest(through: stretch.through, scheduledBy: limit), due > floor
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
        for (index, stretch) in stretches.enumerated().reversed() where !stretch.isPaused {
            guard let schedule = stretch.schedule else { continue }
            let floor = max(lower, index == 0 ? .startOfTime : stretches[index - 1].through)
            var top = min(upper, stretch.through)
            while top > floor,
                let due = schedule.previous(before: top.advanced(by: .milliseconds(1))),
                due > floor
            {
                guard let earlier = passing(due) else { return due }
                top = min(earlier, due.advanced(by: .milliseconds(-1)))
            }
        }
        return nil
    }
}
