// Which of a node's claims and ends may wait for each other.

/// Calls of one lane go in order and in batches; no lane waits for another.
///
/// A call in the wrong lane is slower, never wrong: the store decides by its own copy of the job.
package enum CommitLane: Hashable, Sendable {
    /// Jobs without a ``JobFlow``, of all tenants.
    case plain
    /// One tenant's chains, parts and pools.
    case flows(tenant: String)

    /// The tenant whose flows it has.
    package var tenant: String? {
        switch self {
        case .plain: nil
        case .flows(let tenant): tenant
        }
    }
}

extension ClaimItem {
    package var lane: CommitLane { snapshot.map { .flows(tenant: $0.tenant) } ?? .plain }
}
