internal import LockLease

/// Runs the idempotent `commit`, up to five times while the store cannot report its outcome.
package func repeatingUnknownOutcome<Answer, Failure>(
    if isRepeatable: Bool = true,
    _ commit: () async throws(Failure) -> Answer
) async throws(Failure) -> Answer {
    for _ in 1..<5 where isRepeatable {
        do { return try await commit() } catch {
            guard case .unknown? = error as? StoreError else { throw error }
        }
    }
    return try await commit()
}
