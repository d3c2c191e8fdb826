// Counters for a node's claims and their outcomes.

internal import LockLease

/// Counts since the node's start.
package struct ClaimCounts: Equatable, Sendable {
    /// The number of claim requests to the store, including retries.
    package var sent = 0
    /// The number of jobs and triggers in those requests.
    package var items = 0
    package private(set) var won = 0
    /// The number of items that other nodes had already decided.
    package private(set) var lost = 0

    package init() {}

    mutating func record(_ outcomes: [ClaimOutcome]) {
        for outcome in outcomes {
            switch outcome {
            case .won: won += 1
            case .taken: lost += 1
            case .stale, .disabled, .gone, .early, .overQuota: break
            }
        }
    }
}
