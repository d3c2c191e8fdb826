// One write transaction: read, decide, write, and retry on a conflict.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// A call that may change something.
struct WriteCall<Output> {
    /// The row in which the write is counted.
    var counter: WriteCounter
    /// Whether the first attempt locks the rows it reads; later attempts always do.
    var initial = SliceLockMode.locking
    /// The claim's items, if the call is a claim.
    var items: [ClaimItem] = []
    /// The tenants whose flows (chains, shards and pools) the call is known to need locked.
    var tenants: Set<String> = []
    /// Whether the call combines several callers' orders, and so must not lock several tenants.
    var isBatch = false
    /// Whether a lock timeout throws `refused`, so that the caller retries without the locked row.
    var isSplitIfRefused = false
    /// The ledger writes to apply if the call changes anything.
    var writes: [LedgerWrite] = []
    /// Applies the call to the model of a slice, the in-memory copy of the rows that it read.
    let decide: (inout StoreModel, Instant) throws(StoreError) -> Output
}

private struct Decision<Output> {
    let result: Output
    let delta: StoreDelta
    let after: StoreModel

    init(_ call: WriteCall<Output>, _ slice: Slice) throws(StoreError) {
        var model = slice.model
        result = try model.posting(call.writes, at: slice.now) { model throws(StoreError) in
            try call.decide(&model, slice.now)
        }
        delta = StoreDelta(from: slice.model, to: model)
        after = model
    }

    /// The data that the call needed but the slice lacked; if any, it must be decided again.
    var missing: Set<FlowDataKey> { after.facts?.missing ?? [] }
    /// Whether the call involves a chain, shards or a pool, and so needs its tenants' locks.
    var isInFlow: Bool { !missing.isEmpty || after.facts?.loaded.isEmpty == false }
}

extension PostgresLeaseStore {
    /// Runs a call that locks what it reads; `load` starts with BEGIN.
    func transact<Answer>(
        counter: WriteCounter = .store,
        isSplitIfRefused: Bool = false,
        posting writes: [LedgerWrite] = [],
        load: () throws -> Slice,
        decide: @escaping (inout StoreModel, Instant) throws(StoreError) -> Answer
    ) throws(StoreError) -> Answer {
        let call = WriteCall(
            counter: counter,
            isSplitIfRefused: isSplitIfRefused,
            writes: writes,
            decide: decide
        )
        return try write(call, until: client.deadline()) { _ in try load() }
    }

    /// Runs a call that may change the store.
    ///
    /// A transaction that conflicts with another is retried after a short random delay. A call that
    /// changes nothing does not wait for the disk. But if its result depends on a commit with an
    /// unknown outcome, it makes a dummy write. That commit waits for the standbys, which ensures
    /// that the earlier one has reached them too.
    ///
    /// `load` reads the data for the decision, and starts with BEGIN if it is to lock.
    func write<Answer>(
        _ call: WriteCall<Answer>,
        until deadline: Connection.Deadline,
        load: (SliceLockMode) throws -> Slice
    ) throws(StoreError) -> Answer {
        var locked = call.tenants
        var lockMode = locked.isEmpty ? call.initial : .locking
        var attempt = 0
        while true {
            do {
                try client.prepare(until: deadline)
                client.afterBegin =
                    flowLocks(of: locked) + (lockMode == .locking ? lockTimeout(for: call) : [])
                var slice = try load(lockMode)
                if !call.writes.isEmpty { try lockLedger(for: call.writes, &slice) }
                var decision = try Decision(call, slice)
                // Missing flow data may be loaded only while all of the tenants are locked.
                while !decision.missing.isEmpty, slice.model.tenants.isSubset(of: locked) {
                    try self.load(decision.missing, into: &slice)
                    decision = try Decision(call, slice)
                }
                if !decision.isInFlow || slice.model.tenants.isSubset(of: locked) {
                    return try commitIfNeeded(decision, call, slice, lockMode)
                }
                if call.isBatch, slice.model.tenants.count > 1 { throw TimerOrder.needsSplitting }
                // Retry, taking these tenants' flow locks before any other lock.
                client.rollBack()
                locked.formUnion(slice.model.tenants)
                lockMode = .locking
            } catch {
                let failure = QueryFailure(error)
                if failure.needsRollback { client.rollBack() }
                guard case .conflict = failure, attempt < Self.attemptLimit,
                    ContinuousClock.now < deadline
                else { throw client.storeError(failure, isSplitIfRefused: call.isSplitIfRefused) }
                if lockMode == .locking { client.pause(Int64.random(in: 1...(2 << attempt))) }
                attempt += 1
                lockMode = .locking
            }
        }
    }

    private static let attemptLimit = 6

    /// Shortens the lock timeout of a call that can be split, if a lock was recently found stuck.
    private func lockTimeout<Answer>(for call: WriteCall<Answer>) -> [Step] {
        guard call.isSplitIfRefused, client.shared.stuckLock.isLikely else { return [] }
        return [.setLocal("lock_timeout", to: StuckLock.timeout)]
    }

    /// Runs a call on cached job state in one round trip, or returns `nil` with nothing changed.
    ///
    /// Only a result that satisfies `isWon` is accepted, since no other result is verified by the
    /// server. The caller must have called ``ThreadClient/prepare(until:)``.
    func write<Answer>(
        _ call: WriteCall<Answer>,
        cached slice: Slice,
        isWon: (Answer) -> Bool
    ) throws(StoreError) -> Answer? {
        do {
            let decision = try Decision(call, slice)
            guard isWon(decision.result), !decision.delta.needsIDs else { return nil }
            try commit(decision, call, slice)
            return decision.result
        } catch {
            client.rollBack()
            cache.forget(slice)
            let failure = QueryFailure(error)
            guard case .conflict = failure else {
                throw client.storeError(failure, isSplitIfRefused: call.isSplitIfRefused)
            }
            return nil
        }
    }

    /// Ends the transaction: writes the decision's changes, makes a dummy write, or rolls back.
    private func commitIfNeeded<Answer>(
        _ initial: Decision<Answer>,
        _ call: WriteCall<Answer>,
        _ loaded: Slice,
        _ lockMode: SliceLockMode
    ) throws -> Answer {
        var (slice, decision) = (loaded, initial)
        if decision.delta.needsIDs {
            // Deciding again gives the same result, but with ids allocated by the store.
            try allocateIDs(decision.delta.newIDs, &slice)
            decision = try Decision(call, slice)
        }
        if !decision.delta.isEmpty {
            try commit(decision, call, slice)
        } else if slice.dependsOnEarlierCommit || client.shared.isUnconfirmed {
            _ = try client.commit([Self.dummyWrite])
        } else if lockMode == .locking {
            client.rollBack()
        }
        return decision.result
    }

    private static let dummyWrite = Step("UPDATE meta SET touched=touched+1")

    private func commit<Answer>(
        _ decision: Decision<Answer>,
        _ call: WriteCall<Answer>,
        _ slice: Slice
    ) throws {
        var steps = DeltaWriter(
            decision.delta,
            from: slice,
            counter: call.counter,
            items: call.items,
            types: client.types
        ).steps
        if cache.isSweepDue(requests: decision.delta.requests.count) {
            let oldest = slice.now - settings.requestRetention
            steps.insert(Self.deleteRequests(before: oldest, limit: 1_000), at: 0)
        }
        cache.forget(slice)
        let results = try client.commit(lockTimeout(for: call) + steps)
        if decision.delta.batches.isEmpty {
            cache.remember(decision.delta.cursors.put.map(\.value), slice)
        }
        // The last statement, which updates the session's or the store's row, may return the clock.
        if let reading = results.last?.first?.instant(0) { cache.recordClock(reading) }
        if decision.delta.shouldNotifyMembers { pulses.hint() }
    }

    /// Allocates consecutive ids for `new` pending starts, or an id for a session.
    ///
    /// A sequence is used because a row would stay locked until the commit. The advisory lock keeps
    /// the ids consecutive, and the rollback releases it without undoing the sequence.
    private func allocateIDs(
        _ new: (pendingStarts: Int64, sessions: Int64),
        _ slice: inout Slice
    ) throws {
        if new.pendingStarts > 0 {
            let allocate = [
                Step("SELECT pg_advisory_xact_lock($1::int4, -1)", [lockSpace]),
                Step(
                    "SELECT setval('trigger_id', nextval('trigger_id') + $1 - 1)",
                    [.integer(new.pendingStarts)]
                ),
            ]
            let steps: [Step] =
                client.isInTransaction
                ? [Step("SAVEPOINT ids")] + allocate + [
                    Step("ROLLBACK TO ids"), Step("RELEASE ids"),
                ]
                : [.begin] + allocate + [.rollback]
            let rows = try client.roundTrip(steps)  // `rows[2]` has the last allocated id.
            // Set the counter just below the first allocated id, so that the model counts from it.
            slice.model.counters.pendingStarts =
                (rows[2].first?.integer(0) ?? 0) - new.pendingStarts
        }
        if new.sessions > 0 {
            let next = Step("SELECT nextval('session_id')")
            let rows = try client.roundTrip([next])
            slice.model.counters.sessions = (rows[0].first?.integer(0) ?? 0) - new.sessions
        }
    }
}

extension StoreDelta {
    /// How many pending start IDs and session IDs the change uses up.
    fileprivate var newIDs: (pendingStarts: Int64, sessions: Int64) {
        let (before, after) = (counters.before, counters.after)
        return (after.pendingStarts - before.pendingStarts, after.sessions - before.sessions)
    }

    fileprivate var needsIDs: Bool { newIDs != (0, 0) }

    fileprivate var shouldNotifyMembers: Bool {
        head.isChanged || counters.before.startPulse != counters.after.startPulse
            || counters.before.killPulse != counters.after.killPulse
    }
}
