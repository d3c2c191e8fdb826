// The multi-host store on etcd, accessed through its JSON gateway.

package import LockLease
internal import Platform
internal import Sealing
internal import Synchronization
package import Vocabulary

/// The store in an etcd cluster, under one prefix.
///
/// This type makes no decisions. A call reads the slice of the store that it needs, lets
/// ``StoreModel`` decide, and writes the difference on the condition that the data read is
/// unchanged (`design/etcd-layout.md`). On a conflict it reads and decides again. Each
/// write is one etcd transaction, with a nested one per job or group of dependent jobs, so that
/// they fail independently.
///
/// Nothing here blocks, so the actor has no dedicated thread, which would cost a single claim a
/// sixth of its speed. Renewals have their own thread and connections. Nothing is sent before the
/// first call. After a call fails to reach etcd, only ``identify()`` is sent.
package actor EtcdLeaseStore: LeaseStore {
    let settings: EtcdSettings
    let keys: StoreKeys
    let gateway: EtcdGateway
    let reachability = StoreReachability()
    var cache = JobCache()
    var identity: IdentityValue?
    var random = SeededGenerator(seed: SecureRandom.seed())
    var housekeeping = Housekeeping()
    /// The run changes found by the last read, kept so that the next one fetches only newer ones.
    var knownRunChanges: RunChanges?
    /// The cached pending starts of the jobs that have many waiting.
    var backlogs = Backlogs()
    /// The IDs that this process has reserved for new pending starts.
    var startIDs = PendingStartIDBlock()
    /// The last estimate of the space for large timers, and until when it is used.
    var largeTimerSpace: (space: LargeTimerSpace, until: MonotonicInstant)?
    private let renewals: EtcdRenewals

    package init(_ settings: EtcdSettings) {
        self.settings = settings
        keys = StoreKeys(prefix: settings.prefix)
        gateway = EtcdGateway(settings, callTimeout: settings.callTimeout)
        renewals = EtcdRenewals(settings, keys, reachability)
    }

    package nonisolated func renew(_ session: SessionID) async throws(StoreError) -> Renewal {
        try await renewals.renew(session)
    }

    /// Discards all cached state, so that the store is read afresh after an outage.
    func resetCaches() {
        gateway.resetRevision()
        renewals.resetRevision()
        cache.forgetAll()
        backlogs = Backlogs()
        startIDs = PendingStartIDBlock()
        identity = nil
        knownRunChanges = nil
    }

    // MARK: Reading

    /// The results of several range reads, all from one etcd revision.
    struct ReadResult {
        var responses: [RangeResponse]
        let revision: Int64
    }

    /// Reads `ranges` at a single revision: `revision`, or the latest if that is 0.
    func read(_ ranges: [KeyRange], at revision: Int64 = 0) async throws(StoreError) -> ReadResult {
        var responses: [RangeResponse] = []
        var revision = revision
        for chunk in ranges.slices(ofAtMost: Self.rangesPerRead) {
            try ReadRequest.check()
            let steps = chunk.map { range in
                KeyOperation.read(modified(range) { $0.revision = revision })
            }
            let response = try await send(EtcdTransaction(success: steps))
            guard response.ranges.count == steps.count else {
                throw .unavailable(
                    """
                    etcd returned results for only \(response.ranges.count) of \(steps.count) reads
                    """
                )
            }
            responses += response.ranges
            if revision == 0 { revision = response.header.revision ?? 0 }
        }
        return ReadResult(responses: responses, revision: revision)
    }

    private static let rangesPerRead = 120  // This stays below `EtcdTransaction.width`.

    /// Iterates over all keys under `prefix` in order, page by page, at a single revision.
    ///
    /// `page` returns whether to continue. With `maxSize`, pages double in size up to that.
    @discardableResult
    func pages(
        under prefix: EtcdKey,
        from first: EtcdKey? = nil,
        at revision: Int64 = 0,
        size: Int? = nil,
        growingTo maxSize: Int? = nil,
        _ what: KeyRange.Content = .values,
        _ page: ([KeyEntry]) async throws -> Bool
    ) async throws(StoreError) -> Int64 {
        var range = KeyRange.all(under: prefix, from: first, limit: size ?? settings.pageSize, what)
        range.revision = revision
        while true {
            try ReadRequest.check()
            let response: RangeResponse
            let found: Int64
            do throws(GatewayError) {
                (response, found) = try await gateway.read(range)
            } catch {
                if case .responseTooLarge = error, range.limit > 1 {
                    range.limit = max(1, range.limit / 4)
                    continue
                }
                throw reachability.recordFailure(error)
            }
            if range.revision == 0 { range.revision = found }
            let wantsMore: Bool
            do { wantsMore = try await page(response.entries) } catch {
                throw StoreError(converting: error)
            }
            guard wantsMore, response.hasMore, let last = response.entries.last else {
                return range.revision
            }
            range.start = last.key.successor
            if let maxSize { range.limit = min(maxSize, 2 * range.limit) }
        }
    }

    /// Passes every page of the keys under `prefix` to `page`, and returns their revision.
    @discardableResult
    func allPages(
        under prefix: EtcdKey,
        at revision: Int64 = 0,
        size: Int? = nil,
        _ what: KeyRange.Content = .values,
        _ page: ([KeyEntry]) async throws -> Void
    ) async throws(StoreError) -> Int64 {
        try await pages(under: prefix, at: revision, size: size, what) { entries in
            try await page(entries)
            return true
        }
    }

    func entry(_ key: EtcdKey) async throws(StoreError) -> KeyEntry? {
        try await read([.one(key)]).responses[0].entries.first
    }

    // MARK: Writing

    /// Carries out `transaction`; only ``StoreError/unknown(_:)`` leaves its outcome uncertain.
    func send(_ transaction: EtcdTransaction) async throws(StoreError) -> TransactionResponse {
        do throws(GatewayError) {
            return try await gateway.transact(transaction)
        } catch .noSuchKey {
            // `EtcdTransaction.assertions` provokes this error to say that a condition failed.
            return TransactionResponse()
        } catch .full(let why) {
            let wasApplied = await wasApplied(transaction)
            throw reachability.recordFailure(wasApplied ? .lost(why) : .full(why))
        } catch {
            throw reachability.recordFailure(error)
        }
    }

    /// Carries out `steps` atomically if all `checks` hold, and returns whether they did.
    func send(_ steps: [KeyOperation], if checks: [KeyCondition]) async throws(StoreError) -> Bool {
        try await send(EtcdTransaction(conditions: checks, success: steps)).isSuccess
    }

    /// Executes `steps` that precede a call's real write, such as reserving IDs.
    ///
    /// A lost response is reported as a definite failure, since the call itself was not yet sent.
    ///
    /// - Returns: The results of the reads among `steps`.
    func sendPreparation(_ steps: [KeyOperation]) async throws(StoreError) -> [RangeResponse] {
        do throws(GatewayError) {
            return try await gateway.transact(EtcdTransaction(success: steps)).ranges
        } catch {
            throw reachability.recordFailure(error.asReadError)
        }
    }

    /// Whether a write that failed for lack of space was applied anyway, or may have been.
    ///
    /// etcd checks its quota, applies the transaction regardless, and then reports that it is out
    /// of space (`quotaApplierV3.Txn`, 3.4 to 3.6). Only later transactions are actually rejected.
    private func wasApplied(_ transaction: EtcdTransaction) async -> Bool {
        let puts = transaction.puts.prefix(Self.rangesPerRead)
        guard !puts.isEmpty else { return false }
        let reads = EtcdTransaction(success: puts.map { .read(.one($0.key)) })
        guard let response = await ifSuccessful({ try await gateway.transact(reads) }) else {
            return true
        }
        // It counts as applied if any key has the value that it would have written.
        return zip(puts, response.ranges).contains { put, range in
            range.entries.first?.value == put.value
        }
    }

    /// Waits before retrying after a conflict, with randomized exponential backoff.
    func backOff(_ attempt: Int, _ what: String) async throws(StoreError) {
        try checkAttempts(attempt, what)
        let longestMilliseconds = 200
        let bound = Int64(min(longestMilliseconds, 2 << min(attempt, 7)))
        await Task.pause(for: .milliseconds(Int64.random(in: 0...bound, using: &random)))
    }

    /// Throws once the number of conflicts reaches the attempt limit.
    func checkAttempts(_ attempt: Int, _ what: String) throws(StoreError) {
        guard attempt < settings.attemptLimit else {
            throw .unavailable(
                "\(what): gave up after \(attempt) conflicts with other etcd writers; retry later"
            )
        }
    }

    /// Runs `read` to decode stored bytes, and reports a failure as store corruption.
    func decoding<Value>(
        _ what: @autoclosure () -> String,
        _ read: () throws -> Value
    ) throws(StoreError) -> Value {
        do {
            return try read()
        } catch {
            throw .corrupt("etcd, prefix \(settings.prefix): cannot decode \(what())")
        }
    }

    /// Clamps `limit` between 0 and ``EtcdSettings/rowLimit``.
    func bounded(_ limit: Int) -> Int {
        min(max(0, limit), settings.rowLimit)
    }

    /// Returns an empty slice, into which a call loads the data that it needs.
    func slice() -> EtcdSlice { EtcdSlice(settings: settings, keys: keys) }
}

/// Blocks calls after an outage until the store's identity is reread, as it may have been replaced.
final class StoreReachability: Sendable {
    private let outageReason = Mutex<String?>(nil)

    var isReachable: Bool { outageReason.withLock { $0 == nil } }

    /// Throws if the store must be identified again before it is used.
    func check() throws(StoreError) {
        if let why = outageReason.withLock({ $0 }) {
            throw .unavailable(
                """
                etcd was unavailable, and is not used while the store's identity has not been \
                verified again. The original error: \(why)
                """
            )
        }
    }

    /// Converts `error`, and makes ``check()`` throw from now on if the store was unreachable.
    func recordFailure(_ error: GatewayError) -> StoreError {
        let error = StoreError(error)
        if let why = error.outageReason { outageReason.withLock { $0 = why } }
        return error
    }

    func markReachable() {
        outageReason.withLock { $0 = nil }
    }
}
