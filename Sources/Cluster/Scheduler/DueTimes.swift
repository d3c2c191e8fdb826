// Iterates over a job's scheduled times within a range.

internal import CronEval
package import Vocabulary

/// Every scheduled time of a timeline in `(after, through]`, oldest first, including paused ones.
package struct DueTimes: Sequence, Sendable {
    private let timeline: Timeline
    private let after: Instant
    private let through: Instant

    package init(of timeline: Timeline, after: Instant, through: Instant) {
        self.timeline = timeline
        self.after = after
        self.through = through
    }

    package func makeIterator() -> Iterator {
        Iterator(periods: timeline.periods[...], position: after, through: through)
    }

    package struct Iterator: IteratorProtocol {
        fileprivate var periods: ArraySlice<Timeline.Period>
        fileprivate var position: Instant
        fileprivate let through: Instant

        package mutating func next() -> DueTime? {
            while let period = periods.first, position < through {
                if period.through > position,
                    let due = period.schedule?.next(after: position), due <= period.through
                {
                    guard due <= through else { return nil }
                    position = due
                    return DueTime(due, isPaused: period.isPaused)
                }
                position = Swift.max(position, period.through)
                periods = periods.dropFirst()
            }
            return nil
        }
    }
}
