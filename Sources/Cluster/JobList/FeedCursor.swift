// A watcher's position in the history of the job list.
//
// A bookmark is an item that carries only a revision from which to resume. The horizon is the
// oldest such revision still kept.

internal import Manifests
internal import Platform
internal import Synchronization
package import Vocabulary

/// A watcher's position in the feed, whose size does not grow however slow the watcher is.
///
/// Every change after the start is delivered exactly once and in order, and all changes of one
/// revision arrive together. A gap is always reported as an error. A cursor has one reader: do not
/// call ``next(timeout:)`` again before the previous call has returned.
package final class FeedCursor: Sendable {
    private enum Phase {
        /// Nothing has been read yet; holds the requested start revision.
        case starting(Revision?)
        /// Delivering the job list as of `base`, continuing after the key `after`.
        case listing(base: Revision, after: ObjectKey?)
        /// Delivering the changes made during the listing, up to the revision `goal`.
        case catchingUp(at: Revision, goal: Revision)
        case live(Revision)
        case ended(FeedError)
    }

    private struct State {
        var phase: Phase
        var waiter: UInt64?  // The number of the current wait, by which `cancel` wakes it.
        var isCancelled = false
        /// Whether the watcher was notified that it is lagging and has not caught up yet.
        var isLagging = false
        /// How often damaged rows of the replica had been repaired when this cursor started.
        var fixCountAtStart: Int?
    }

    /// The records from one read, and the revision that it reached.
    private struct Page {
        var records: [ObjectRecord]
        var reached: Revision
    }

    private let feed: ChangeFeed
    private let filter: FeedFilter
    private let mode: FeedMode
    private let state: Mutex<State>

    init(_ feed: ChangeFeed, since revision: Revision?, filter: FeedFilter, mode: FeedMode) {
        self.feed = feed
        self.filter = filter
        self.mode = mode
        state = Mutex(State(phase: .starting(revision)))
    }

    /// The revision from which a new cursor can resume without a gap; `nil` during the initial
    /// listing, because a partial listing corresponds to no revision.
    package var resumable: Revision? {
        switch state.withLock({ $0.phase }) {
        case .starting(let revision): revision
        case .live(let revision): revision
        case .listing, .catchingUp, .ended: nil
        }
    }

    /// Ends the watch from any thread; a pending `next` throws ``FeedError/cancelled``.
    package func cancel() {
        let waiter = state.withLock { state in
            state.isCancelled = true
            state.phase = .ended(.cancelled)
            return state.waiter
        }
        if let waiter { feed.wake(waiter) }
    }

    /// Returns the next items, waiting for at most `timeout`.
    ///
    /// - Returns: At least one item: puts and deletes, or a bookmark when a listing completes or
    ///   nothing arrives within `timeout`.
    /// - Throws: ``FeedError``, which ends the cursor; later calls throw the same error.
    /// - Complexity: One page of the replica's log or objects.
    package func next(timeout: Duration) async throws(FeedError) -> [FeedItem] {
        let deadline = SystemClock.monotonic + timeout
        do throws(FeedError) {
            while true {
                if let items = try await step(until: deadline) { return items }
            }
        } catch {
            _ = move(to: .ended(error))
            throw error
        }
    }

    /// Validates the start revision, waiting if this replica has not reached it yet, so that any
    /// error is thrown before data is sent.
    ///
    /// - Throws: ``FeedError/compacted(horizon:head:)``, ``FeedError/reset(head:)``,
    ///   ``FeedError/future(head:)``.
    package func prepare() async throws(FeedError) {
        guard case .starting(let revision) = state.withLock({ $0.phase }) else { return }
        do throws(FeedError) {
            try await start(revision)
        } catch {
            _ = move(to: .ended(error))
            throw error
        }
    }

    /// Advances by one page; returns `nil` if it has no items for this watcher.
    func step(until deadline: MonotonicInstant) async throws(FeedError) -> [FeedItem]? {
        try await checkForRepairs()
        switch state.withLock({ $0.phase }) {
        case .starting(let revision):
            try await start(revision)
            return nil
        case .listing(let base, let key): return try await list(base: base, after: key)
        case .catchingUp(let revision, let goal): return try await catchUp(at: revision, goal: goal)
        case .live(let revision): return try await follow(after: revision, until: deadline)
        case .ended(let error): throw error
        }
    }

    /// Forces a new listing if damaged rows were repaired, since repairs are not in the change log.
    private func checkForRepairs() async throws(FeedError) {
        let fixes = feed.replica.fixCount.withLock(\.self)
        let before = state.withLock { state in
            if state.fixCountAtStart == nil { state.fixCountAtStart = fixes }
            return state.fixCountAtStart
        }
        guard before != fixes else { return }
        let head = await feed.replica.position().revision
        throw .compacted(horizon: head, head: head)
    }

    private func start(_ revision: Revision?) async throws(FeedError) {
        guard let revision else {
            let head = await feed.replica.position().revision
            return try advance(to: .listing(base: head, after: nil))
        }
        let deadline = SystemClock.monotonic + feed.settings.futureTimeout
        var bounds = try await bounds(of: revision)
        while bounds.meta.position.revision < revision {
            let head = bounds.meta.position.revision
            guard SystemClock.monotonic < deadline else { throw .future(head: head) }
            try await wait(whileAt: head, until: deadline)
            bounds = try await self.bounds(of: revision)
        }
        if let error = mode.startError(of: revision, bounds) { throw error }
        try advance(to: .live(revision))
    }

    /// Returns the range of the retained history, and whether it includes `revision`.
    private func bounds(of revision: Revision) async throws(FeedError) -> HistoryBounds {
        try await reading(at: revision) { try await $0.bounds(of: revision) }
    }

    /// Returns one page of the job list as of `base`.
    ///
    /// Records changed since then are omitted; each change is delivered once, after the listing.
    private func list(
        base: Revision,
        after key: ObjectKey?
    ) async throws(FeedError) -> [FeedItem]? {
        let (records, position) = try await reading(at: base) {
            try await $0.snapshot(after: key, limit: feed.settings.pageLimit)
        }
        // The replica was reset in the meantime, so the listing cannot continue.
        guard position.revision >= base else {
            throw .compacted(horizon: position.revision, head: position.revision)
        }
        guard let last = records.last else {
            try advance(to: .catchingUp(at: base, goal: position.revision))
            return nil
        }
        // Skip unwatched kinds, so a key or calendar watcher reads at most one job page per tenant.
        let reached = filter.matches(last.key) ? last.key : last.key.endOfKind
        try advance(to: .listing(base: base, after: reached))
        return items(of: records.filter { $0.revision <= base && !$0.isDeleted }).nonEmpty
    }

    /// Returns a page of the changes made during the listing, or a bookmark once at `goal`.
    private func catchUp(
        at revision: Revision,
        goal: Revision
    ) async throws(FeedError) -> [FeedItem]? {
        guard revision < goal else {
            try advance(to: .live(revision))
            return [.bookmark(revision)]
        }
        let page = try await page(after: revision)
        try advance(to: .catchingUp(at: page?.reached ?? goal, goal: goal))
        return items(of: page?.records ?? []).nonEmpty
    }

    /// Returns the changes after `revision`, or a bookmark if there are none by `deadline`.
    ///
    /// Returns `nil` if the caller should try again, as it should after a wait.
    private func follow(
        after revision: Revision,
        until deadline: MonotonicInstant
    ) async throws(FeedError) -> [FeedItem]? {
        // Skip the read if the replica is known to have no new changes.
        if feed.isKnown(toBeAt: revision), SystemClock.monotonic < deadline {
            state.withLock { $0.isLagging = false }
            try await wait(whileAt: revision, until: deadline)
            return nil
        }
        guard let page = try await page(after: revision) else {
            state.withLock { $0.isLagging = false }
            let head = await feed.replica.position().revision
            // The replica went backwards: a damaged file was replaced by an empty one.
            guard head >= revision else {
                throw .compacted(horizon: await feed.replica.horizon, head: head)
            }
            guard head == revision else { return nil }  // A change has arrived since the read.
            guard SystemClock.monotonic < deadline else { return [.bookmark(revision)] }
            try await wait(whileAt: revision, until: deadline)
            return nil
        }
        let notice = await lag(at: revision, before: page)
        try advance(to: .live(page.reached))
        let items = notice + items(of: page.records)
        guard items.isEmpty else { return items }
        // Filtered-out changes may never stop, so still send a bookmark by the deadline.
        return SystemClock.monotonic < deadline ? nil : [.bookmark(page.reached)]
    }

    /// Returns a `lagging` item if the watcher is far behind and has not been notified yet.
    private func lag(at revision: Revision, before page: Page) async -> [FeedItem] {
        guard !state.withLock({ $0.isLagging }) else { return [] }
        let head = await feed.replica.position().revision
        let isSameEpoch = head.epoch == revision.epoch && head.sequence >= revision.sequence
        // Sequences of different epochs cannot be compared, so all of the head's epoch counts.
        let behind = isSameEpoch ? head.sequence - revision.sequence : head.sequence
        let age = page.records.first?.updatedAt.duration(to: SystemClock.wall)
        let isOld = age.map { $0 > feed.settings.lagAge } ?? false
        guard behind > feed.settings.lagRevisions || isOld else { return [] }
        state.withLock { $0.isLagging = true }
        return [.lagging(behind: behind, head: head)]
    }

    private func items(of records: [ObjectRecord]) -> [FeedItem] {
        records.compactMap { record in
            guard filter.matches(record.key), filter.names.admits(record.key.name) else {
                return nil
            }
            return record.isDeleted ? .delete(record) : .put(record)
        }
    }

    /// The next changes; `nil` if there are none.
    private func page(after revision: Revision) async throws(FeedError) -> Page? {
        let limit = feed.settings.pageLimit
        return try await reading(at: revision) { replica -> Page? in
            switch mode {
            case .every:
                let batches = try await replica.changes(after: revision, limit: limit)
                return batches.last.map {
                    Page(records: batches.flatMap(\.records), reached: $0.position.revision)
                }
            case .latest:
                let (records, position) = try await replica.latest(after: revision, limit: limit)
                let reached = records.last?.revision ?? position.revision
                return reached > revision ? Page(records: records, reached: reached) : nil
            }
        }
    }

    /// Runs `work`, converting replica errors to feed errors.
    private func reading<Result>(
        at revision: Revision,
        _ work: (Replica) async throws -> Result
    ) async throws(FeedError) -> Result {
        do { return try await work(feed.replica) } catch {
            guard case .compacted(let horizon) = ReplicaError(error) else {
                throw .unavailable("\(error)")
            }
            let head = await feed.replica.position().revision
            guard revision.isOfOtherEpoch(than: head) else {
                throw .compacted(horizon: horizon, head: head)
            }
            throw .reset(head: head)
        }
    }

    /// Waits until the replica moves from `seen`, the deadline passes, or the watch is cancelled.
    private func wait(
        whileAt seen: Revision,
        until deadline: MonotonicInstant
    ) async throws(FeedError) {
        await feed.wait(whileAt: seen, until: deadline) { number in
            state.withLock { state in
                state.waiter = number
                return !state.isCancelled
            }
        }
        let isCancelled = state.withLock { state in
            state.waiter = nil
            return state.isCancelled
        }
        if isCancelled { throw .cancelled }
    }

    private func advance(to phase: Phase) throws(FeedError) {
        if !move(to: phase) { throw .cancelled }
    }

    /// Enters `phase`, or returns `false` if the watch was cancelled.
    private func move(to phase: Phase) -> Bool {
        state.withLock { state in
            guard !state.isCancelled else { return false }
            state.phase = phase
            return true
        }
    }
}

extension FeedMode {
    /// Returns an error if a watch cannot start after `revision`.
    fileprivate func startError(of revision: Revision, _ bounds: HistoryBounds) -> FeedError? {
        let (meta, isKnown) = bounds
        let head = meta.position.revision
        // Once the change log has dropped a revision, it cannot be continued across a restore.
        if !isKnown, revision.isOfOtherEpoch(than: head) { return .reset(head: head) }
        switch self {
        case .every: return isKnown ? nil : .compacted(horizon: meta.horizon.revision, head: head)
        case .latest:
            guard revision < meta.tombstoneHorizon else { return nil }
            return .compacted(horizon: meta.tombstoneHorizon, head: head)
        }
    }
}

extension ObjectKey {
    /// A key that sorts after all valid names of this tenant and kind, and never before this key.
    fileprivate var endOfKind: ObjectKey {
        ObjectKey(tenant: tenant, kind: kind, name: max(name, "\u{10FFFF}"))
    }
}

extension Revision {
    /// Whether a store restore lies between this revision and `head`; epoch 0 matches any epoch.
    fileprivate func isOfOtherEpoch(than head: Revision) -> Bool {
        epoch != head.epoch && epoch > 0 && head.epoch > 0
    }
}
