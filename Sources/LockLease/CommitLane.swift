// Splits a node's store calls that start (claim) and finish runs into independent queues.

/// A queue of store calls that are batched in order; no lane blocks another.
///
/// A call in the wrong lane is slower but still correct: the store uses its own copy of the job.
package enum CommitLane: Hashable, Sendable {
    /// All tenants' jobs that use no dependencies, shards, pools or other ``JobFlow`` features.
    case plain
    /// One tenant's jobs that use such features.
    case flows(tenant: String)

    /// The tenant that this lane belongs to, or `nil` for the plain lane.
    package var tenant: String? { if case .flows(let tenant) = self { tenant } else { nil } }
}

extension ClaimItem {
    /// The queue for this item; only a job with a ``JobFlow`` has a `snapshot`.
    package var lane: CommitLane { snapshot.map { .flows(tenant: $0.tenant) } ?? .plain }
}
