// The size limit on every read of timers, and the loops that work within it.

package import Vocabulary

/// The timers that one read of the store has returned.
package struct TimerPage: Sendable {
    /// The stored bytes at which a read ends; the last timer may exceed them.
    package static let byteLimit = 4 << 20
    /// The most timers that a scan asks for in one read.
    package static let countLimit = 200

    package let timers: [TimerRecord]
    /// Whether the read ended at its size limit, so that more timers may match.
    package let isCut: Bool

    package init(_ timers: [TimerRecord], isCut: Bool) {
        self.timers = timers
        self.isCut = isCut
    }
}

extension TimerData {
    private static let largeBytes = 65_536

    /// Whether this is more than releases before 0.4.0 store; the stores' layouts depend on it.
    package var isLarge: Bool { byteCount > Self.largeBytes }
}

extension TimerRecord {
    /// Whether the data of the timer, or of its replacement, is large.
    package var isLarge: Bool { plan.data.isLarge || next?.data.isLarge == true }
}

extension TimerQuery {
    /// Returns the query for the timers after `page`, or `nil` if there are none.
    fileprivate func following(_ page: TimerPage) -> Self? {
        guard let last = page.timers.last else { return nil }
        func hasMore(_ limit: Int) -> Bool { page.isCut || page.timers.count >= limit }
        return switch self {
        case .withHash, .group: nil
        case .all(_, let limit): hasMore(limit) ? .all(after: last.id, limit: limit) : nil
        case .page(let job, let state, _, let limit):
            hasMore(limit) ? .page(job, state, after: last.position, limit: limit) : nil
        }
    }
}

extension LeaseStore {
    /// Reads the first timers that match `query`; a short result need not be the end.
    package func timers(_ query: TimerQuery) async throws(StoreError) -> [TimerRecord] {
        try await timerPage(query, bytes: TimerPage.byteLimit).timers
    }

    /// Passes timers to `accept` in order, from the page `first` on, until it returns `false`.
    ///
    /// The query's limit and `bytes` bound each read, and only one page is in memory at a time.
    package func scanTimers(
        from first: TimerQuery,
        bytes: Int = TimerPage.byteLimit,
        while accept: (TimerRecord) -> Bool
    ) async throws(StoreError) {
        var next: TimerQuery? = first
        while let query = next {
            let page = try await timerPage(query, bytes: bytes)
            next = page.timers.allSatisfy(accept) ? query.following(page) : nil
        }
    }

    /// Passes at most `limit` timers of `job` to `accept`, oldest first, until it returns `false`.
    package func scanTimers(
        of job: UID,
        _ state: TimerState,
        limit: Int = .max,
        while accept: (TimerRecord) -> Bool
    ) async throws(StoreError) {
        var count = 0
        let first = TimerQuery.page(job, state, after: nil, limit: min(limit, TimerPage.countLimit))
        try await scanTimers(from: first) { timer in
            count += 1
            return accept(timer) && count < limit
        }
    }
}

extension TimerOrder {
    /// The error with which a back end refuses an order whose halves may still fit.
    package static let needsSplitting = StoreError.tooLarge(
        "the timers do not fit one commit; send fewer in each batch"
    )
    /// The limit on the total stored size of the large timers that one batch changes.
    private static let changeBytes = 8 << 20

    /// Whether only large timers count toward ``readBytes``, so that every batch that release 0.3.0
    /// applied in one commit still fits.
    package var countsOnlyLargeTimers: Bool { if case .change = action { true } else { false } }

    /// The stored bytes at which a back end stops loading timers for this order.
    package var readBytes: Int {
        switch action {
        case .claim: TimerClaim.byteLimit
        case .purge: TimerPage.byteLimit
        case .change: Self.changeBytes
        // An order with one item cannot be split, so it has no limit.
        case .finish, .kill, .restore: isDivisible ? TimerPage.byteLimit : .max
        }
    }

    /// Passes the order to `commit`, and then its halves in turn if it was too large.
    ///
    /// An order that was split is not atomic, so users' changes are refused instead unless
    /// `splitsChanges` is set.
    package func inParts(
        posting writes: [LedgerWrite],
        splitsChanges: Bool = false,
        commit: (TimerOrder, [LedgerWrite]) async throws(StoreError) -> TimerOutcome
    ) async throws(StoreError) -> TimerOutcome {
        do throws(StoreError) {
            return try await commit(self, writes)
        } catch {
            guard case .tooLarge = error, isDivisible else { throw error }
            if case .change = action, !splitsChanges { throw error }
        }
        guard let (first, second) = halves else { preconditionFailure("one item is never split") }
        var outcome = try await first.inParts(
            posting: writes,
            splitsChanges: splitsChanges,
            commit: commit
        )
        guard outcome.obstacle == nil else { return outcome }
        // Apply the accompanying key-value writes only once, with the first change.
        let unposted = outcome.hasChanged ? [] : writes
        let rest = second.following(outcome)  // Deducts the added timers from its capacity.
        do throws(StoreError) {
            outcome.append(
                try await rest.inParts(
                    posting: unposted,
                    splitsChanges: splitsChanges,
                    commit: commit
                )
            )
        } catch {
            // A restore is resumed after any error, so it needs to know the real one.
            if case .restore = action { throw error }
            throw error.partlyApplied
        }
        return outcome
    }
}

extension StoreModel {
    /// Adds the timers that a back end has read for `order`.
    ///
    /// - Throws: ``TimerOrder/needsSplitting`` if timers that the order names may be missing.
    package mutating func add(_ page: TimerPage, for order: TimerOrder) throws(StoreError) {
        if page.isCut, order.isDivisible { throw TimerOrder.needsSplitting }
        if page.isCut { timerFacts.cutJobs.insert(order.job) }
        timers.reserveCapacity(timers.count + page.timers.count)
        for timer in page.timers { add(timer) }
    }
}
