// Decides which requests to change one job's timers share a commit, and when it is sent.

internal import LockLease
internal import Vocabulary

/// Forms batches in the order of arrival, and never has one key in two commits at once.
struct TimerCommitQueue<Waiter: Sendable>: Sendable {
    typealias Request = (changes: [TimerChange], waiter: Waiter)

    struct Batch: Sendable {
        fileprivate(set) var requests: [Request] = []
        fileprivate var keys: [TimerKey] = []
    }

    private let batchLimit = 1_000
    private let batchBytes = 4 << 20
    private var waiting: [Request] = []
    private var sentCommits = 0
    private var sentRequests = 0
    private var sentKeys: Set<TimerKey> = []

    var isIdle: Bool { waiting.isEmpty && sentCommits == 0 }

    mutating func add(_ changes: [TimerChange], for waiter: Waiter) {
        waiting.append((changes, waiter))
    }

    /// Returns a batch to send now, if fewer than `commitLimit` are in flight.
    ///
    /// A further commit waits for as many requests as are in flight, so that batches stay large.
    mutating func next(commitLimit: Int) -> Batch? {
        guard sentCommits < commitLimit, waiting.count >= sentRequests else { return nil }
        var (count, bytes) = (0, 0)
        var batch = Batch()
        for request in waiting {
            let keys = request.changes.flatMap(\.keys)
            let fits = count + request.changes.count <= batchLimit && bytes < batchBytes
            guard count == 0 || fits, sentKeys.isDisjoint(with: keys) else { break }
            batch.requests.append(request)
            batch.keys += keys
            count += request.changes.count
            bytes += request.changes.reduce(0) { $0 + ($1.data?.byteCount ?? 0) }
        }
        guard !batch.requests.isEmpty else { return nil }
        waiting.removeFirst(batch.requests.count)
        sentCommits += 1
        sentRequests += batch.requests.count
        sentKeys.formUnion(batch.keys)
        return batch
    }

    /// Records that `batch` is no longer in flight; the caller must then ask for the next one.
    mutating func finish(_ batch: Batch) {
        sentCommits -= 1
        sentRequests -= batch.requests.count
        sentKeys.subtract(batch.keys)
    }
}
