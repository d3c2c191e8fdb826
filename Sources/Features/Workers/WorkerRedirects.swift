internal import Vocabulary

/// Keeps workers moving from node to node, until they find one that may run all of their jobs.
///
/// A worker tries another node if refused. One with some jobs at this node stays for ``visitTime``,
/// and is then refused once. One with none is refused at once. If it still comes back after ten
/// seconds, it knows no better node, and gets one poll, which keeps it healthy and listed.
struct WorkerRedirects: Sendable {
    static let visitTime = Duration.seconds(3)
    private static let searchTime = Duration.seconds(10)
    private static let lifetime = Duration.seconds(60)
    /// The most workers that are remembered; for others, each poll counts as the first.
    private static let limit = 10_000

    private var firstPolls: [WorkerID: MonotonicInstant] = [:]

    /// Records a poll of `worker`, and returns whether to refuse it.
    mutating func refuses(
        _ worker: WorkerID,
        _ coverage: WorkerPlacement.Coverage,
        at now: MonotonicInstant
    ) -> Bool {
        switch coverage {
        case .complete: false
        case .partial: hasElapsed(Self.visitTime, for: worker, at: now)
        case .empty: !hasElapsed(Self.searchTime, for: worker, at: now)
        }
    }

    /// Whether `period` has passed since the worker's first poll; if so, that poll is forgotten.
    private mutating func hasElapsed(
        _ period: Duration,
        for worker: WorkerID,
        at now: MonotonicInstant
    ) -> Bool {
        guard let first = firstPolls[worker] else {
            if firstPolls.count < Self.limit { firstPolls[worker] = now }
            return false
        }
        guard first.duration(to: now) >= period else { return false }
        firstPolls[worker] = nil
        return true
    }

    /// Forgets workers that have gone; one that `isPresent` may be busy for long between polls.
    mutating func expire(at now: MonotonicInstant, unless isPresent: (WorkerID) -> Bool) {
        firstPolls = firstPolls.filter { $1.duration(to: now) < Self.lifetime || isPresent($0) }
    }
}
