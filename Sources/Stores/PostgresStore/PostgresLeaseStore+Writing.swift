// One write transaction: read, decide, write, and retry on a conflict.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// A call that may change something.
struct WriteCall<Answer> {
    /// The row in which the write is counted.
    var counter: WriteCounter
    /// Whether the first attempt locks the rows it reads; later attempts always do.
    var first = Holding.locking
    /// The claim's items, if the call is a claim.
    var items: [ClaimItem] = []
    /// The tenants whose flows the call involves, as far as the caller knows.
    var tenants: Set<String> = []
    /// The ledger writes to apply if the call changes anything.
    var writes: [LedgerWrite] = []
    /// Applies the call to a slice's model.
    let decide: (inout StoreModel, Instant) throws(StoreError) -> Answer
}

/// The result of applying a call to a slice.
private struct Decision<Answer> {
    let answer: Answer
    let delta: StoreDelta
    let after: StoreModel

    var lacking: Set<StoreFact> { after.facts?.missing ?? [] }
    var isInFlow: Bool { !lacking.isEmpty || after.facts?.loaded.isEmpty == false }
}

extension PostgresLeaseStore {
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
        load: (Holding) throws(LinkFailure) -> Slice
    ) throws(StoreError) -> Answer {
        var locked = call.tenants
        var holding = locked.isEmpty ? call.first : .locking
        var attempt = 0
        while true {
            do throws(LinkFailure) {
                try link.prepare(until: deadline)
                link.opening = flowLocks(of: locked)
                var slice = try load(holding)
                if !call.writes.isEmpty { try lockLedger(for: call.writes, &slice, deadline) }
                var decision = try Self.decide(call, slice)
                while !decision.lacking.isEmpty, slice.model.tenants.isSubset(of: locked) {
                    try self.load(decision.lacking, into: &slice, deadline)
                    decision = try Self.decide(call, slice)
                }
                if !decision.isInFlow || slice.model.tenants.isSubset(of: locked) {
                    return try settle(decision, call, slice, holding, deadline)
                }
                // Retry, taking these tenants' flow locks before any other lock.
                link.rollBack()
                locked.formUnion(slice.model.tenants)
                holding = .locking
            } catch {
                if !error.isBeforeAnything { link.rollBack() }
                guard case .collision = error, attempt < Self.attemptLimit,
                    ContinuousClock.now < deadline
                else { throw link.inStoreWords(error) }
                if holding == .locking { link.pause(Int64.random(in: 1...(2 << attempt))) }
                attempt += 1
                holding = .locking
            }
        }
    }

    private static let attemptLimit = 6

    /// Runs a call on cached job state in one round trip, or returns `nil` with nothing changed.
    ///
    /// Only a result that satisfies `isWon` is accepted, since no other result is verified by the
    /// server.
    func write<Answer>(
        _ call: WriteCall<Answer>,
        until deadline: Connection.Deadline,
        remembered slice: Slice,
        isWon: (Answer) -> Bool
    ) throws(StoreError) -> Answer? {
        do throws(LinkFailure) {
            let decision = try Self.decide(call, slice)
            guard isWon(decision.answer), decision.delta.needsNoIDs else { return nil }
            try commit(decision, call, slice, deadline)
            return decision.answer
        } catch {
            link.rollBack()
            memory.forget(slice)
            guard case .collision = error else { throw link.inStoreWords(error) }
            return nil
        }
    }

    private func settle<Answer>(
        _ first: Decision<Answer>,
        _ call: WriteCall<Answer>,
        _ loaded: Slice,
        _ holding: Holding,
        _ deadline: Connection.Deadline
    ) throws(LinkFailure) -> Answer {
        var (slice, decision) = (loaded, first)
        if !decision.delta.needsNoIDs {
            // Deciding again gives the same result, but with ids allocated by the store.
            try number(decision.delta.newIDs, &slice, deadline)
            decision = try Self.decide(call, slice)
        }
        if !decision.delta.isEmpty {
            try commit(decision, call, slice, deadline)
        } else if slice.isRepeated || link.line.isUnconfirmed {
            _ = try link.commit([Self.touch], until: deadline)
        } else if holding == .locking {
            link.rollBack()
        }
        return decision.answer
    }

    private static let touch = Step("UPDATE meta SET touched=touched+1")

    private static func decide<Answer>(
        _ call: WriteCall<Answer>,
        _ slice: Slice
    ) throws(LinkFailure) -> Decision<Answer> {
        var after = slice.model
        do throws(StoreError) {
            let answer = try after.posting(call.writes, at: slice.now) { model throws(StoreError) in
                try call.decide(&model, slice.now)
            }
            let delta = StoreDelta(from: slice.model, to: after)
            return Decision(answer: answer, delta: delta, after: after)
        } catch {
            throw .store(error)
        }
    }

    private func commit<Answer>(
        _ decision: Decision<Answer>,
        _ call: WriteCall<Answer>,
        _ slice: Slice,
        _ deadline: Connection.Deadline
    ) throws(LinkFailure) {
        var steps = DeltaWriter.steps(
            for: decision.delta,
            from: slice,
            counter: call.counter,
            items: call.items,
            types: link.types
        )
        if memory.isSweepDue(requests: decision.delta.requests.count) {
            let oldest = slice.now.advanced(by: .zero - settings.requestMemory)
            steps.insert(Self.forgetRequests(before: oldest, limit: 1_000), at: 0)
        }
        memory.forget(slice)
        let answers = try link.commit(steps, until: deadline)
        if decision.delta.batches.isEmpty {
            memory.remember(decision.delta.cursors.put.map(\.value), slice)
        }
        // The last statement, which updates the session's or the store's row, may return the clock.
        if let reading = answers.last?.first?.integer(0) {
            memory.read(Instant(unixMilliseconds: reading))
        }
        if decision.delta.movesPulse { pulses.hint() }
    }

    /// Allocates consecutive ids for `new` triggers, or an id for a session.
    ///
    /// A sequence is used because a row would stay locked until the commit. The advisory lock keeps
    /// the ids consecutive, and the rollback releases it without undoing the sequence.
    private func number(
        _ new: (triggers: Int64, sessions: Int64),
        _ slice: inout Slice,
        _ deadline: Connection.Deadline
    ) throws(LinkFailure) {
        if new.triggers > 0 {
            let take = [
                Step("SELECT pg_advisory_xact_lock($1::int4, -1)", [lockSpace]),
                Step(
                    "SELECT setval('trigger_id', nextval('trigger_id') + $1 - 1)",
                    [.integer(new.triggers)]
                ),
            ]
            let steps: [Step] =
                link.isInTransaction
                ? [Step("SAVEPOINT ids")] + take + [Step("ROLLBACK TO ids"), Step("RELEASE ids")]
                : [.begin] + take + [.rollback]
            let rows = try link.round(steps, until: deadline)
            slice.model.counters.triggers = (rows[2].first?.integer(0) ?? 0) - new.triggers
        }
        if new.sessions > 0 {
            let next = Step("SELECT nextval('session_id')")
            let rows = try link.round([next], until: deadline)
            slice.model.counters.sessions = (rows[0].first?.integer(0) ?? 0) - new.sessions
        }
    }
}

extension StoreDelta {
    fileprivate var newIDs: (triggers: Int64, sessions: Int64) {
        let (before, after) = (counters.before, counters.after)
        return (after.triggers - before.triggers, after.sessions - before.sessions)
    }

    fileprivate var needsNoIDs: Bool { newIDs == (0, 0) }

    fileprivate var movesPulse: Bool {
        head.isChanged || counters.before.triggerPulse != counters.after.triggerPulse
            || counters.before.killPulse != counters.after.killPulse
    }
}
