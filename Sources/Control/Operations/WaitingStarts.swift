// The limit on pending starts that users can queue.

internal import LockLease
internal import Vocabulary

/// Limits on the pending starts of one job.
package enum WaitingStarts {
    /// The maximum number of pending starts, which fits the largest backfill.
    package static let limit = BackfillOptions.maximumLimit
    /// The time budget for cancelling one batch of starts, well below a client's timeout.
    package static let cancelTimeLimit = Duration.seconds(2)
}

extension RunService {
    /// Rejects manual or backfill starts that would take `job` over ``WaitingStarts/limit``.
    ///
    /// Concurrent requests are not counted against each other. If not all `requested` starts would
    /// fit, `count` is called for the number of them that would be queued.
    ///
    /// - Complexity: One read of the store, O(pending starts of the job).
    func requireQueueCapacity(
        of job: ObjectRecord,
        for requested: Int = 1,
        count: () async throws -> Int = { 1 }
    ) async throws {
        let limit = WaitingStarts.limit
        let waiting = try await store.pendingStarts(of: job.uid).count
        guard waiting + requested > limit else { return }
        let more = try await count()
        guard more > 0, waiting + more > limit else { return }
        throw Problems.starts.tooManyStartsWait(waiting, job.key.name, more, limit)
    }
}
