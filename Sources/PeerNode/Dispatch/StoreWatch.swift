// Watches the store for what gossip may have missed: edits, triggers, kills.

package import LockLease
package import JobList
package import Platform
package import Vocabulary

/// Asks the store several times a second what has moved, and fetches it.
package struct StoreWatch: Sendable {
    /// What the watch has found.
    package enum Update: Sendable {
        case triggers
        case kills
        /// The list here has been behind the store's for ``patienceWithList``, or is so no more.
        case stale(Bool)
    }

    /// What this node lacks, and since when.
    private struct ReplicationLag {
        /// Where the store stood then.
        let head: Position
        let since: MonotonicInstant
    }

    /// How long gossip has to bring what this node lacks.
    private static let gossipPatience = Duration.seconds(1)
    /// How long the list may be behind before it is too old to decide by.
    private static let patienceWithList = Duration.seconds(2)

    /// How long the store is asked to wait for something new.
    private static let patience = Duration.seconds(1)
    /// The pause while something is outstanding.
    private static let interval = Duration.milliseconds(200)
    /// How long a tailer asks the store to wait while edits come: it looks more often then.
    private static let briskPatience = Duration.milliseconds(50)
    /// How long edits are taken to be coming after one has.
    private static let briskness = Duration.seconds(5)

    private let store: any LeaseStore
    private let tailer: StoreTailer
    private let replica: Replica
    /// Whether this node is among those that fetch edits at once, rather than wait for gossip.
    private let isTailer: @Sendable () -> Bool
    private let tell: @Sendable (Update) async -> Void

    package init(
        store: any LeaseStore,
        tailer: StoreTailer,
        replica: Replica,
        isTailer: @escaping @Sendable () -> Bool,
        tell: @escaping @Sendable (Update) async -> Void
    ) {
        self.store = store
        self.tailer = tailer
        self.replica = replica
        self.isTailer = isTailer
        self.tell = tell
    }

    /// Watches until the surrounding task is cancelled.
    package func run(under monitor: ActivityMonitor) async {
        var last: StorePulse?
        var replicationLag: ReplicationLag?
        var movedAt: MonotonicInstant?
        var freshness = Freshness(patience: Self.patienceWithList)
        await monitor.loop("store-watch", every: .zero) {
            let pulse = try await next(
                after: last,
                behindSince: replicationLag?.since,
                movedAt: movedAt
            )
            // Before the list is followed, which may take long.
            if pulse.triggers != last?.triggers { await tell(.triggers) }
            if let last, last.head != pulse.head { movedAt = SystemClock.monotonic }
            replicationLag = await follow(pulse.head, replicationLag)
            let isLevel = await isLevel(with: pulse.head, last: last?.head)
            if let isStale = freshness.news(isLevel: isLevel, at: SystemClock.monotonic) {
                await tell(.stale(isStale))
            }
            if pulse.kills != last?.kills { await tell(.kills) }
            last = pulse
        }
    }

    /// The next pulse: at once at the start, soon while this node is behind.
    private func next(
        after last: StorePulse?,
        behindSince: MonotonicInstant?,
        movedAt: MonotonicInstant?
    ) async throws(StoreError) -> StorePulse {
        guard let last else { return try await store.pulse() }
        var limit = Self.patience
        if let behindSince {
            // Soon enough to see what gossip has not brought in time, and not with every edit.
            let left = Self.gossipPatience - behindSince.duration(to: SystemClock.monotonic)
            limit = max(Self.interval, min(limit, left))
        }
        if let movedAt, movedAt.duration(to: SystemClock.monotonic) < Self.briskness, isTailer() {
            limit = Self.briskPatience
        }
        return try await store.pulse(after: last, within: limit)
    }

    /// Whether the list here is where the store is, or, while edits come all the time, where the
    /// store was at the last look.
    private func isLevel(with head: Position, last: Position?) async -> Bool {
        let have = await replica.position()
        if have == head { return true }
        guard let last else { return false }
        return have.revision >= last.revision && head.revision > have.revision
    }

    /// Fetches edits if this node is a tailer, or if gossip has not brought them within a second.
    ///
    /// While edits come all the time this node is always a little behind, which is no reason to
    /// fetch: what it lacked a second ago has to be what it still lacks.
    private func follow(_ head: Position, _ known: ReplicationLag?) async -> ReplicationLag? {
        let have = await replica.position()
        guard have != head else { return nil }
        let now = SystemClock.monotonic
        var replicationLag = known ?? ReplicationLag(head: head, since: now)
        if have.revision >= replicationLag.head.revision, head.revision > have.revision {
            replicationLag = ReplicationLag(head: head, since: now)
        }
        if isTailer() || replicationLag.since.duration(to: now) > Self.gossipPatience {
            _ = await tailer.catchUp()
            return nil
        }
        return replicationLag
    }
}

/// Whether a copy of the list is too old to decide by.
package struct Freshness: Sendable {
    private let patience: Duration
    private var behindSince: MonotonicInstant?
    private var isStale = false

    package init(patience: Duration) {
        self.patience = patience
    }

    /// Whether it is stale now, if that has changed.
    package mutating func news(isLevel: Bool, at now: MonotonicInstant) -> Bool? {
        behindSince = isLevel ? nil : behindSince ?? now
        let wasStale = isStale
        isStale = behindSince.map { $0.duration(to: now) >= patience } ?? false
        return isStale == wasStale ? nil : isStale
    }
}
