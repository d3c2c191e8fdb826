internal import CronEval
internal import Vocabulary

/// Every scheduled time of a timeline in `(after, through]`, oldest first, including paused ones.
struct DueTimes: Sequence, IteratorProtocol {
    /// The remaining periods of the job's history, each with the schedule that applied then.
    var periods: ArraySlice<Timeline.Period>
    var after: Instant
    let through: Instant

    mutating func next() -> DueTime? {
        while let period = periods.first, after < through {
            if period.through > after,
                let due = period.schedule?.next(after: after), due <= period.through
            {
                guard due <= through else { return nil }
                after = due
                return DueTime(time: due, isPaused: period.isPaused)
            }
            after = Swift.max(after, period.through)
            periods = periods.dropFirst()
        }
        return nil
    }
}
