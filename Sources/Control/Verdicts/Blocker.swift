// Conditions that prevent every node from taking a due start.

package import Manifests
package import Vocabulary

/// The reason why no node can currently take any start of a job.
package enum Blocker: Equatable, Sendable {
    /// No node is eligible; the value gives each node's reason, or is `nil` if there are no nodes.
    case noNode(Reason?)
    case noWorker(app: String)
    /// The job and its downstream jobs handle scheduled times one by one, and are busy with this.
    case busyChain(Instant)
    /// The job's minimum gap after its last run has not passed.
    case cooldown(until: Instant)
    /// The job's pool, a limit on concurrent runs that several jobs share, has no free slot.
    case fullPool(String, limit: Int)
    /// The job's pool is rate-limited, and nothing else blocks the job.
    case rateLimitedPool(String, rate: String)
    case quotaExhausted(Quota, limit: Int)

    /// The quotas that can delay a start.
    package static let quotas = [Quota.running, .starts]

    /// The blocker, phrased as a start's reason for waiting.
    package var waitReason: Reason {
        switch self {
        case .noNode(let nodes): Reasons.waits.awaitsEligibleNode(nodes)
        case .noWorker(let app): Reasons.waits.awaitsWorker(app)
        case .busyChain(let instant): Reasons.waits.awaitsChain(instant)
        case .cooldown(let end): Reasons.waits.awaitsCooldown(end)
        case .fullPool(let name, let limit): Reasons.waits.awaitsPool(name, limit)
        case .rateLimitedPool(let name, let rate): Reasons.waits.awaitsRate(name, rate)
        case .quotaExhausted(let quota, let limit): Reasons.waits.awaitsQuota(quota.rawValue, limit)
        }
    }
}
