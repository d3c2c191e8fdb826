// Turns the errors of the store and the replica into the API's problems.

internal import JobList
internal import LockLease
internal import Manifests
package import Vocabulary

extension Error {
    /// This error as the API reports it; one of an unknown type is a 503.
    ///
    /// Services and routes throw whatever they meet, and the router converts it. Code that handles
    /// one kind of refusal uses this too, so that it sees what the caller would have seen.
    package var problem: Problem {
        switch self {
        case let problem as Problem: problem
        case let error as StoreError: Problem(error)
        case let error as ReplicaError: Problems.edits.listUnavailable(error.description)
        default: Problem(StoreError.unknown("\(self)"))
        }
    }
}
