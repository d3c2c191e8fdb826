// What waits because its tenant is at its quota, and when the store is asked again.

internal import LockLease
internal import Vocabulary

/// The tenants whose claims the store refuses, each with all that it has due.
///
/// Nobody tells a node when another node's run ends. So it tries a handful of the oldest items:
/// at once while they win, and ever more seldom while they do not.
struct QuotaWaits: Sendable {
    private struct Lane: Sendable {
        let since: Instant
        var retryAt: MonotonicInstant
        var pause = shortestPause
        var items = BinaryHeap<ReadyItem>()
    }

    private static let handful = 32
    private static let shortestPause = Duration.milliseconds(20)
    private static let longestPause = Duration.seconds(1)

    private var lanes: [String: Lane] = [:]

    var isEmpty: Bool { lanes.isEmpty }
    var count: Int { lanes.values.reduce(0) { $0 + $1.items.count } }
    var nextRetry: MonotonicInstant? { lanes.values.lazy.map(\.retryAt).min() }

    /// Since when `tenant` has had something waiting; `nil` if it has not.
    func since(_ tenant: String) -> Instant? { lanes[tenant]?.since }

    /// Keeps `item` back if its tenant waits; answers whether it did.
    mutating func hold(_ item: ReadyItem) -> Bool {
        guard !item.isReleased, lanes.keys.contains(item.tenant) else { return false }
        var item = item
        (item.isLate, item.isReleased) = (false, true)
        lanes[item.tenant]?.items.insert(item)
        return true
    }

    /// Learns what one claim has made of the items of `tenant`.
    mutating func learn(_ outcomes: [ClaimOutcome], of tenant: String, at now: Moment) {
        guard outcomes.contains(.overQuota) else {
            lanes[tenant]?.pause = Self.shortestPause
            lanes[tenant]?.retryAt = now.monotonic
            return
        }
        var lane =
            lanes.removeValue(forKey: tenant) ?? Lane(since: now.wall, retryAt: now.monotonic)
        let isStuck = outcomes.allSatisfy { $0 == .overQuota }
        lane.pause = isStuck ? min(lane.pause * 2, Self.longestPause) : Self.shortestPause
        lane.retryAt = now.monotonic.advanced(by: lane.pause)
        lanes[tenant] = lane
    }

    /// The items to try now; a tenant that has none left waits no more.
    mutating func release(
        at now: MonotonicInstant,
        where isWanted: (ReadyItem) -> Bool
    ) -> [ReadyItem] {
        var released: [ReadyItem] = []
        for tenant in lanes.compactMap({ $1.retryAt <= now ? $0 : nil }).sorted() {
            let before = released.count
            while released.count < before + Self.handful, let item = lanes[tenant]?.items.popFirst()
            {
                if isWanted(item) { released.append(item) }
            }
            // The store's answer brings this forward.
            lanes[tenant]?.retryAt = now.advanced(by: Self.longestPause)
            if released.count == before { lanes[tenant] = nil }
        }
        return released
    }
}
