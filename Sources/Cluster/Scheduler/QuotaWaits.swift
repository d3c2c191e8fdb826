internal import LockLease
internal import Vocabulary

/// The tenants that are over quota, each with its due items.
///
/// A node is not notified when another node's run ends. So it retries a few of the oldest items:
/// immediately while the claims succeed, and with a growing backoff while they fail.
struct QuotaWaits: Sendable {
    private struct TenantQueue: Sendable {
        let since: Instant
        var retryAt: MonotonicInstant
        var pause = shortestPause
        var items = BinaryHeap<ReadyItem>()
    }

    private static let batchSize = 32
    private static let shortestPause = Duration.milliseconds(20)
    private static let longestPause = Duration.seconds(1)

    private var queues: [String: TenantQueue] = [:]

    var isEmpty: Bool { queues.isEmpty }
    var count: Int { queues.values.reduce(0) { $0 + $1.items.count } }
    var nextRetry: MonotonicInstant? { queues.values.lazy.map(\.retryAt).min() }

    /// The time since which `tenant` has had items waiting; `nil` if it has none.
    func since(_ tenant: String) -> Instant? { queues[tenant]?.since }

    /// Holds `item` back if its tenant is waiting for quota, and returns whether it did.
    mutating func hold(_ item: ReadyItem) -> Bool {
        guard !item.isReleased, queues.keys.contains(item.tenant) else { return false }
        var item = item
        (item.isLate, item.isReleased) = (false, true)
        queues[item.tenant]?.items.insert(item)
        return true
    }

    /// Updates the backoff of `tenant` from the outcomes of its items in one claim.
    mutating func updateBackoff(_ outcomes: [ClaimOutcome], of tenant: String, at now: Moment) {
        guard outcomes.contains(.overQuota) else {
            queues[tenant]?.pause = Self.shortestPause
            queues[tenant]?.retryAt = now.monotonic
            return
        }
        var queue =
            queues.removeValue(forKey: tenant)
            ?? TenantQueue(since: now.wall, retryAt: now.monotonic)
        let isStuck = outcomes.allSatisfy { $0 == .overQuota }
        queue.pause = isStuck ? min(queue.pause * 2, Self.longestPause) : Self.shortestPause
        queue.retryAt = now.monotonic + queue.pause
        queues[tenant] = queue
    }

    /// Returns the items to retry now, and removes tenants that have none left.
    mutating func release(
        at now: MonotonicInstant,
        where isWanted: (ReadyItem) -> Bool
    ) -> [ReadyItem] {
        var released: [ReadyItem] = []
        for tenant in queues.compactMap({ $1.retryAt <= now ? $0 : nil }).sorted() {
            let before = released.count
            while released.count < before + Self.batchSize,
                let item = queues[tenant]?.items.popFirst()
            {
                if isWanted(item) { released.append(item) }
            }
            // Only a fallback: `updateBackoff` sets the real time when the store responds.
            queues[tenant]?.retryAt = now + Self.longestPause
            if released.count == before { queues[tenant] = nil }
        }
        return released
    }
}
