package import CronEval
package import Vocabulary

/// Counts the starts of jobs in intervals of equal length; pure.
package struct LoadTable {
    package struct Interval: Equatable {
        package let span: Range<Instant>
        package var starts = 0
        /// The first few jobs that start in it.
        package var jobs: [String] = []
    }

    private static let namedJobs = 5

    package private(set) var intervals: [Interval]
    private let start: Instant
    private let step: Duration

    /// Creates `count` intervals of length `step`, which must be at least a millisecond.
    package init(from start: Instant, step: Duration, count: Int) {
        self.start = start
        self.step = step
        intervals = (0..<count).map {
            Interval(span: (start + step * $0)..<(start + step * ($0 + 1)))
        }
    }

    package var end: Instant { intervals.last?.span.upperBound ?? start }

    /// Counts the scheduled times of `schedule` from `first` on, except those in `pauses`.
    ///
    /// - Complexity: O(intervals with a start), regardless of the number of starts.
    package mutating func add(
        _ job: String,
        _ schedule: Schedule,
        from first: Instant,
        besides pauses: [Pause] = []
    ) {
        let tick = Duration.milliseconds(1)  // Converts between inclusive and exclusive bounds.
        var rest = max(first, start)  // The earliest time that is not counted yet.
        while let due = schedule.next(after: rest - tick), due < end {
            if let pause = Pause.inForce(nil, planned: pauses, at: due) {
                rest = min(pause.end, end) + tick
                continue
            }
            let index = Int(start.duration(to: due).milliseconds / step.milliseconds)
            let nextPause = pauses.first { due < $0.since }?.since
            rest = min(intervals[index].span.upperBound, nextPause ?? end)
            intervals[index].starts += schedule.count(in: due..<rest)
            if intervals[index].jobs.count < Self.namedJobs, intervals[index].jobs.last != job {
                intervals[index].jobs.append(job)
            }
        }
    }
}
