// How many starts people may leave waiting.

internal import LockLease
internal import Vocabulary

/// The limit of the starts that wait for one job.
package enum WaitingStarts {
    /// The largest backfill fits.
    package static let limit = BackfillOptions.most
    /// For how long one batch of them is taken back; far less than a client waits for an answer.
    package static let cancellingTime = Duration.seconds(2)
}

extension Operations {
    /// Refuses starts by hand or of a backfill that would take `job` over ``WaitingStarts/limit``.
    ///
    /// Requests at the same moment do not see one another.
    ///
    /// - Parameters:
    ///   - job: Whose starts they are.
    ///   - most: How many are asked for.
    ///   - count: How many of these would wait; it is asked only if not all would fit.
    /// - Throws: That there is no room.
    /// - Complexity: One read of the store, O(starts that wait for the job).
    func demandRoomToWait(
        of job: ObjectRecord,
        for most: Int = 1,
        count: () async throws(Problem) -> Int = { 1 }
    ) async throws(Problem) {
        let waiting = try await ask { store async throws(StoreError) in
            try await store.waitingTriggers(of: job.uid)
        }
        guard waiting.count + most > WaitingStarts.limit else { return }
        let more = try await count()
        guard more > 0, waiting.count + more > WaitingStarts.limit else { return }
        throw Refusals.starts.tooManyStartsWait(
            waiting.count,
            job.key.name,
            more,
            WaitingStarts.limit
        )
    }
}
