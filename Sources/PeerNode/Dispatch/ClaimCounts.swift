// Counters for a node's claims and their outcomes.

internal import LockLease

/// Counts since the node's start.
struct ClaimCounts: Equatable, Sendable {
    /// The number of claim requests to the store, including retries.
    var sent = 0
    /// The number of jobs and triggers in those requests.
    var items = 0
    /// The number of items that other nodes had already decided.
    private(set) var lost = 0

    mutating func record(_ outcomes: [ClaimOutcome]) {
        for case .taken in outcomes { lost += 1 }
    }
}
