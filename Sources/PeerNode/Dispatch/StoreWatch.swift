// Watches the store for what gossip may have missed: job edits, pending runs and kill orders.

package import LockLease
package import JobList
package import Platform
internal import Vocabulary

/// Polls the store for changes several times a second, and fetches them.
///
/// A poll reads the store's pulse, its change counters. A few members, the tailers, fetch edits
/// into their replica of the job list at once; the others first wait for gossip.
package struct StoreWatch: Sendable {
    package enum Update: Sendable {
        /// The store's pending starts, such as retries and manual starts, have changed.
        case pendingStarts
        /// The store's kill orders have changed.
        case kills
        /// The replica has been behind the store for ``staleAfter``, or has caught up again.
        case stale(Bool)
    }

    /// A store position that the replica has not reached, and when that was first seen.
    private struct ReplicationLag {
        /// The store's position at `since`.
        let head: Position
        let since: MonotonicInstant
    }

    /// How long to wait for gossip to deliver missing changes before fetching them.
    private static let gossipTimeout = Duration.seconds(1)
    /// How long the replica may lag before it counts as stale.
    private static let staleAfter = Duration.seconds(2)

    private static let longPollTimeout = Duration.seconds(1)
    private static let minPollTimeoutWhileBehind = Duration.milliseconds(200)
    /// The shorter poll timeout that a tailer uses while edits are arriving.
    private static let fastPollTimeout = Duration.milliseconds(50)
    /// How long after an edit a tailer keeps using the shorter timeout.
    private static let fastPollPeriod = Duration.seconds(5)

    private let store: any LeaseStore
    private let tailer: StoreTailer
    private let replica: Replica
    /// Whether this node is among those that fetch edits at once, rather than wait for gossip.
    private let isTailer: @Sendable () -> Bool
    private let notify: @Sendable (Update) async -> Void

    package init(
        store: any LeaseStore,
        tailer: StoreTailer,
        replica: Replica,
        isTailer: @escaping @Sendable () -> Bool,
        notify: @escaping @Sendable (Update) async -> Void
    ) {
        self.store = store
        self.tailer = tailer
        self.replica = replica
        self.isTailer = isTailer
        self.notify = notify
    }

    /// Watches until the surrounding task is cancelled.
    package func run(under monitor: ActivityMonitor) async {
        var last: StorePulse?
        var lag: ReplicationLag?
        var lastEditAt: MonotonicInstant?
        var freshness = Freshness(timeout: Self.staleAfter)
        await monitor.loop(.storeWatch, every: .zero) {
            let pulse = try await next(after: last, behindSince: lag?.since, lastEditAt: lastEditAt)
            // Report pending starts before fetching edits, which may take long.
            if pulse.pendingStarts != last?.pendingStarts { await notify(.pendingStarts) }
            if let last, last.head != pulse.head { lastEditAt = SystemClock.monotonic }
            lag = await fetchIfDue(pulse.head, lag)
            let isCaughtUp = await isCaughtUp(with: pulse.head, last: last?.head)
            if let isStale = freshness.update(isCaughtUp: isCaughtUp, at: SystemClock.monotonic) {
                await notify(.stale(isStale))
            }
            if pulse.kills != last?.kills { await notify(.kills) }
            last = pulse
        }
    }

    /// Returns the store's next pulse: at once on the first call, and sooner while the node lags.
    private func next(
        after last: StorePulse?,
        behindSince: MonotonicInstant?,
        lastEditAt: MonotonicInstant?
    ) async throws(StoreError) -> StorePulse {
        guard let last else { return try await store.pulse() }
        var limit = Self.longPollTimeout
        if let behindSince {
            // Poll soon enough to catch what gossip has not delivered in time, but not per edit.
            let left = Self.gossipTimeout - behindSince.duration(to: SystemClock.monotonic)
            limit = max(Self.minPollTimeoutWhileBehind, min(limit, left))
        }
        if let lastEditAt, lastEditAt.duration(to: SystemClock.monotonic) < Self.fastPollPeriod,
            isTailer()
        {
            limit = Self.fastPollTimeout
        }
        return try await store.pulse(after: last, within: limit)
    }

    /// Whether the replica is at the store's position or, during continuous edits, at least at its
    /// position in the previous poll.
    private func isCaughtUp(with head: Position, last: Position?) async -> Bool {
        let local = await replica.position()
        if local == head { return true }
        guard let last else { return false }
        return local.revision >= last.revision && head.revision > local.revision
    }

    /// Fetches edits if this node is a tailer, or if gossip has not delivered them within a second.
    ///
    /// During continuous edits a node is always slightly behind, so it fetches only if it still
    /// lacks a change that it lacked a second ago.
    private func fetchIfDue(_ head: Position, _ known: ReplicationLag?) async -> ReplicationLag? {
        let local = await replica.position()
        guard local != head else { return nil }
        let now = SystemClock.monotonic
        var lag = known ?? ReplicationLag(head: head, since: now)
        // The replica has reached the position it lacked, so time the newer lag from now.
        if local.revision >= lag.head.revision, head.revision > local.revision {
            lag = ReplicationLag(head: head, since: now)
        }
        if isTailer() || lag.since.duration(to: now) > Self.gossipTimeout {
            _ = await tailer.catchUp()
            return nil
        }
        return lag
    }
}

/// Tracks whether a replica is too stale to schedule from.
struct Freshness: Sendable {
    let timeout: Duration
    private(set) var behindSince: MonotonicInstant?
    private(set) var isStale = false

    /// Returns whether the replica is now stale, or `nil` if that has not changed.
    mutating func update(isCaughtUp: Bool, at now: MonotonicInstant) -> Bool? {
        behindSince = isCaughtUp ? nil : behindSince ?? now
        let isLate = behindSince.map { $0.duration(to: now) >= timeout } ?? false
        let wasStale = exchange(&isStale, with: isLate)
        return isStale == wasStale ? nil : isStale
    }
}
