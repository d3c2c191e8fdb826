internal import LockLease
internal import Vocabulary
internal import Platform

/// Polls the store once for all waiting watchers of run events, and caches the newest.
///
/// A watcher that is further behind than the cache is served directly from the store.
actor RunEventFeed {
    /// The polling interval: how long an event may be in the store before watchers receive it.
    private static let interval = Duration.milliseconds(50)
    private static let keptCommits = 1_000

    private let store: any LeaseStore
    /// The cached batches after `start`, up to `head`.
    private var recent: [RunEventBatch] = []
    private var start: EventPosition?
    private var head: EventPosition? { recent.last?.position ?? start }
    private var reading: Task<Void, Never>?

    init(_ store: any LeaseStore) {
        self.store = store
    }

    /// Returns the batches after `position` in order, or none if a short wait yields nothing.
    ///
    /// `nil` means that some are no longer kept: list the runs, and resume from the store's head.
    func next(
        after position: EventPosition,
        limit: Int = 200
    ) async throws(StoreError) -> [RunEventBatch]? {
        if let kept = kept(after: position, limit), !kept.isEmpty { return kept }
        if position != head {
            let missed = try await store.events(after: position, limit: limit)
            guard missed?.isEmpty == true else { return missed }  // There are batches, or a gap.
            // This watcher has caught up with the store, so the shared reader takes over.
            if head.map({ $0 < position }) ?? true { (start, recent) = (position, []) }
        }
        await read()
        return kept(after: position, limit) ?? []
    }

    /// The cached batches after `position`; `nil` if it is older than the cache.
    private func kept(after position: EventPosition, _ limit: Int) -> [RunEventBatch]? {
        guard let start, start <= position else { return nil }
        return Array(recent.drop { $0.position <= position }.prefix(limit))
    }

    /// Polls the store once, sharing the read with concurrent callers.
    private func read() async {
        if let reading { return await reading.value }
        let task = Task {
            await Task.pause(for: Self.interval)
            await self.fetchNewEvents()
        }
        reading = task
        await task.value
        reading = nil
    }

    private func fetchNewEvents() async {
        guard let head else { return }
        // If the store is unavailable, drop the cache; the watchers will retry.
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
