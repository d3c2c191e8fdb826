// The store's events for all who follow them at this member: one reader, however many they are.

internal import LockLease
internal import Vocabulary
internal import Platform

/// Reads the store's feed of events while anybody waits for them, and keeps the newest at hand.
///
/// Whoever comes back after a while is served from the store itself.
actor RunEventFeed {
    /// How long an event may lie in the store before those who wait hear of it.
    private static let interval = Duration.milliseconds(50)
    private static let keptCommits = 1_000

    private let store: any LeaseStore
    /// What came behind `start`, as far as `head`.
    private var recent: [RunEventBatch] = []
    private var start: EventPosition?
    private var head: EventPosition? { recent.last?.position ?? start }
    private var reading: Task<Void, Never>?

    init(_ store: any LeaseStore) {
        self.store = store
    }

    /// Where the feed is now.
    func now() async throws(StoreError) -> EventPosition {
        try await store.eventHead()
    }

    /// Whether all that came behind `position` is still known.
    func isKept(_ position: EventPosition) async throws(StoreError) -> Bool {
        try await store.events(after: position, limit: 1) != nil
    }

    /// What came behind `position`, in order; waits for it a little, and then answers nothing.
    ///
    /// `nil`: a part of it is no longer known; list the runs, and go on from ``now()``.
    func next(
        after position: EventPosition,
        limit: Int = 200
    ) async throws(StoreError) -> [RunEventBatch]? {
        if let kept = kept(after: position, limit), !kept.isEmpty { return kept }
        if position != head {
            let missed = try await store.events(after: position, limit: limit)
            guard missed?.isEmpty == true else { return missed }
            // It has caught up with the store: what comes next is read for all.
            if head.map({ $0 < position }) ?? true { (start, recent) = (position, []) }
        }
        await read()
        return kept(after: position, limit) ?? []
    }

    /// What is at hand of what came behind `position`; `nil`: that is further back.
    private func kept(after position: EventPosition, _ limit: Int) -> [RunEventBatch]? {
        guard let start, start <= position else { return nil }
        return Array(recent.drop { $0.position <= position }.prefix(limit))
    }

    /// Reads once more, together with all who want the same.
    private func read() async {
        if let reading { return await reading.value }
        let task = Task {
            await Task.pause(for: Self.interval)
            await self.readOn()
        }
        reading = task
        await task.value
        reading = nil
    }

    private func readOn() async {
        guard let head else { return }
        // A store that is away: those who wait ask again.
        guard
            let found = await ifSuccessful({
                try await store.events(after: head, limit: Self.keptCommits)
            })
        else {
            (start, recent) = (nil, [])
            return
        }
        recent += found
        let surplus = recent.count - Self.keptCommits
        if surplus > 0 {
            start = recent[surplus - 1].position
            recent.removeFirst(surplus)
        }
    }
}
