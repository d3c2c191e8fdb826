// Due runs that wait because their tenant is at its quota, and when to retry them.

internal import LockLease
internal import Vocabulary

/// The tenants that are over quota, each with its due items.
///
/// A node is not notified when another node's run ends. So it retries a few of the oldest items:
/// immediately while the claims succeed, and with a growing backoff while they fail.
struct QuotaWaits: Sendable {
    private struct Lane: Sendable {
        let since: Instant
        var retryAt: MonotonicInstant
        var pause = shortestPause
        var items = BinaryHeap<ReadyItem>()
    }

    private static let batchSize = 32
    private static let shortestPause = Duration.milliseconds(20)
    private static let longestPause = Duration.seconds(1)

    private var lanes: [String: Lane] = [:]

    var isEmpty: Bool { lanes.isEmpty }
    var count: Int { lanes.values.reduce(0) { $0 + $1.items.count } }
    var nextRetry: MonotonicInstant? { lanes.values.lazy.map(\.retryAt).min() }

    /// The time since which `tenant` has had items waiting; `nil` if it has none.
    func since(_ tenant: String) -> Instant? { lanes[tenant]?.since }

    /// Holds `item` back if its tenant is waiting for quota, and returns whether it did.
    mutating func hold(_ item: ReadyItem) -> Bool {
        guard !item.isReleased, lanes.keys.contains(item.tenant) else { return false }
        var item = item
        (item.isLate, item.isReleased) = (false, true)
        lanes[item.tenant]?.items.insert(item)
        return true
    }

    /// Updates the backoff of `tenant` from the outcomes of its items in one claim.
    mutating func updateBackoff(_ outcomes: [ClaimOutcome], of tenant: String, at now: Moment) {
        guard outcomes.contains(.overQuota) else {
            lanes[tenant]?.pause = Self.shortestPause
            lanes[tenant]?.retryAt = now.monotonic
            return
        }
        var lane =
            lanes.removeValue(forKey: tenant) ?? Lane(since: now.wall, retryAt: now.monotonic)
        let isStuck = outcomes.allSatisfy { $0 == .overQuota }
        lane.pause = isStuck ? min(lane.pause * 2, Self.longestPause) : Self.shortestPause
        lane.retryAt = now.monotonic + lane.pause
        lanes[tenant] = lane
    }

    /// Returns the items to retry now, and removes tenants that have none left.
    mutating func release(
        at now: MonotonicInstant,
        where isWanted: (ReadyItem) -> Bool
    ) -> [ReadyItem] {
        var released: [ReadyItem] = []
        for tenant in lanes.compactMap({ $1.retryAt <= now ? $0 : nil }).sorted() {
            let before = released.count
            while released.count < before + Self.batchSize,
                let item = lanes[tenant]?.items.popFirst()
            {
                if isWanted(item) { released.append(item) }
            }
            // The store's response moves this retry earlier.
            lanes[tenant]?.retryAt = now + Self.longestPause
            if released.count == before { lanes[tenant] = nil }
        }
        return released
    }
}
