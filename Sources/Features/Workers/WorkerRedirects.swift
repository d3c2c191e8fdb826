// How long a node refuses the polls of a worker whose jobs run only at other nodes.

internal import Vocabulary

/// The workers that are being sent to another node.
///
/// One that still comes back after ten seconds knows no better node. It gets one poll, which keeps
/// it healthy and listed, and is then sent on again.
struct WorkerRedirects: Sendable {
    private static let searchTime = Duration.seconds(10)
    private static let lifetime = Duration.seconds(60)
    /// The most workers that are remembered; others are always refused.
    private static let limit = 10_000

    private var firstRefusals: [WorkerID: MonotonicInstant] = [:]

    /// Records a poll of `worker`, and returns whether to refuse it.
    mutating func refuses(_ worker: WorkerID, at now: MonotonicInstant) -> Bool {
        guard let first = firstRefusals[worker] else {
            if firstRefusals.count < Self.limit { firstRefusals[worker] = now }
            return true
        }
        guard first.duration(to: now) >= Self.searchTime else { return true }
        firstRefusals[worker] = nil
        return false
    }

    mutating func expire(at now: MonotonicInstant) {
        firstRefusals = firstRefusals.filter { $1.duration(to: now) < Self.lifetime }
    }
}
