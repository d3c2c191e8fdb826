// Turns the errors of the store and the replica into the API's problems.

internal import JobList
internal import LockLease
internal import Manifests
package import Vocabulary

/// Runs `body`, which calls the store or the replica, and converts their errors to `Problem`.
package func convertingErrors<Answer>(
    _ body: () async throws -> Answer
) async throws(Problem) -> Answer {
    do { return try await body() } catch {
        switch error {
        case let problem as Problem: throw problem
        case let error as StoreError: throw Problem(error)
        case let error as ReplicaError: throw Problems.edits.listUnavailable(error.description)
        default: throw Problem(StoreError.unknown("\(error)"))
        }
    }
}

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

/// Like ``repeatingUnknownOutcome(if:_:)``, and converts the errors to `Problem`.
func retryingUnknownOutcome<Answer>(
    _ commit: () async throws -> Answer
) async throws(Problem) -> Answer {
    try await convertingErrors { try await repeatingUnknownOutcome(commit) }
}
