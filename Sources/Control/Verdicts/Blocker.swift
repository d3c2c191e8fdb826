// What keeps every node from a start that is due.

package import Manifests
package import Vocabulary

/// Why no node can take a start of a job now, whichever start it is.
package enum Blocker: Equatable, Sendable {
    /// With what keeps each node out; `nil` if there is no node at all.
    case noNode(Reason?)
    case noWorker(app: String)
    /// Its chain has one instant at a time, and has this one now.
    case busyChain(Instant)
    case cooldown(until: Instant)
    case fullPool(String, limit: Int)
    /// Nothing else is in its way, and its pool has a rate.
    case pacedPool(String, rate: String)
    case usedUp(Quota, limit: Int)

    /// The quotas for which starts wait.
    package static let quotas = [Quota.running, .starts]

    /// As a start's reason for waiting.
    package var wait: Reason {
        switch self {
        case .noNode(let nodes): Reasons.waits.awaitsAbleNode(nodes)
        case .noWorker(let app): Reasons.waits.awaitsWorker(app)
        case .busyChain(let instant): Reasons.waits.awaitsChain(instant)
        case .cooldown(let end): Reasons.waits.awaitsCooldown(end)
        case .fullPool(let name, let limit): Reasons.waits.awaitsPool(name, limit)
        case .pacedPool(let name, let rate): Reasons.waits.awaitsRate(name, rate)
        case .usedUp(let quota, let limit): Reasons.waits.awaitsQuota(quota.rawValue, limit)
        }
    }
}
