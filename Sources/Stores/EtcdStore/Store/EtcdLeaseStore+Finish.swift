// Closes runs in etcd when their node reports a result, is found dead, or ends its session.
//
// Each call reads a slice (a partial copy of the store), decides on it in memory, and writes the
// difference. It retries after a conflict, and its turn is its place among the competing writers.
// Pulses are the change counters that nodes watch; a flow is a chain, shards or a pool.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    /// The maximum number of completions per transaction; each affects at most one job.
    private static let completionsPerWrite = 90

    package func finish(
        _ session: SessionID,
        completions: [Completion]
    ) async throws(StoreError) -> [FinishOutcome] {
        try await ready()
        var outcomes: [FinishOutcome] = []
        for batch in completions.slices(ofAtMost: Self.completionsPerWrite) {
            do throws(StoreError) {
                outcomes += try await finish(session, batch: Array(batch))
            } catch {
                guard case .tooLarge = error, completions.count > 1 else {
                    throw batch.startIndex == 0 ? error : error.partlyApplied
                }
                // The writes for one completion are bounded, but those for ninety may be too large.
                for completion in batch {
                    outcomes += try await finish(session, batch: [completion])
                }
            }
        }
        return outcomes
    }

    /// Records one batch of results, trying cached state first and retrying jobs that conflict.
    private func finish(
        _ session: SessionID,
        batch completions: [Completion]
    ) async throws(StoreError) -> [FinishOutcome] {
        var outcomes = [FinishOutcome?](repeating: nil, count: completions.count)
        var mayUseCache = true
        return try await withTurn("recording the results of runs") { turn throws(StoreError) in
            while true {
                let unsettled = outcomes.indices.filter { outcomes[$0] == nil }
                let reports = unsettled.map { completions[$0] }
                guard !reports.isEmpty else { return outcomes.compactMap { $0 } }
                let cached = mayUseCache ? cachedSlice(for: reports) : nil
                var slice: EtcdSlice
                if let cached { slice = cached } else { slice = try await load(for: reports) }
                let (model, decided) = try await decide(on: &slice) { model throws(StoreError) in
                    model.finish(session, completions: reports, at: gateway.clock)
                }
                let areAllRecorded = decided.allSatisfy { outcome in
                    if case .recorded = outcome { true } else { false }
                }
                mayUseCache = false
                // Cached data may be stale, so use it only for outcomes that the write verifies.
                // For any others, read etcd and decide again.
                if cached != nil, !areAllRecorded || slice.movesPulses(model) { continue }
                if let conflictingJobs = try await write(slice, model, .eachJob, in: &turn) {
                    for (index, outcome) in zip(unsettled, decided) {
                        let job = slice.model.runs[completions[index].run]?.record.key.job
                        if let job, conflictingJobs.contains(job) { continue }
                        outcomes[index] = outcome
                    }
                }
                if outcomes.contains(where: { $0 == nil }) { try await wait(for: &turn) }
            }
        }
    }

    /// Writes how `model` differs from `slice`, the data read from etcd, if `conditions` hold.
    ///
    /// - Returns: The jobs that conflicted with another writer; `nil` if nothing was written.
    func write(
        _ slice: EtcdSlice,
        _ model: StoreModel,
        _ scope: WriteScope,
        if conditions: [KeyCondition] = [],
        with operations: [KeyOperation] = [],
        in turn: inout Turn
    ) async throws(StoreError) -> Set<UID>? {
        let delta = StoreDelta(from: slice.model, to: model)
        if slice.isInFlow, delta.isEmpty, operations.isEmpty { return [] }
        let jobs = slice.jobWrites(delta, to: model)
        var transaction = EtcdTransaction(
            conditions: conditions + slice.ledgerConditions,
            success: operations + [slice.pulseWrite(to: model)].compactMap(\.self)
        )
        if slice.isInFlow {
            return try await send(transaction, jobs, delta, slice, model, scope, in: &turn)
        }
        // Put the jobs' conditions on the outer transaction too, so that it is all or nothing.
        if scope == .whole { transaction.conditions += jobs.flatMap(\.conditions) }
        transaction.success += EtcdTransaction.grouped(delta.ledgerOperations(keys), width: 64)
        let firstJob = transaction.success.count
        // A nested transaction gets what the outer one leaves of etcd's limit.
        let width = EtcdTransaction.width - max(transaction.conditions.count, firstJob + jobs.count)
        transaction.success += jobs.map { $0.nested(width: width) }
        guard !transaction.success.isEmpty else { return [] }
        let response = try await send(transaction, movingPulsesOf: slice, to: model)
        guard response.isSuccess else {
            cache.forget(jobs.map(\.job), session: nil)
            return nil
        }
        let revision = response.header.revision ?? 0
        return cache.remember(jobs, response.responses[firstJob...], at: revision)
    }

    /// Returns the reported runs and their jobs from the cache, or `nil` if etcd must be read.
    private func cachedSlice(for reports: [Completion]) -> EtcdSlice? {
        var slice = slice()
        for report in reports {
            guard let (run, stored) = cache[report.run], stored.cursor?.waiting == 0,
                stored.policy?.policy.flow == nil, !run.record.cause.isShard
            else {
                return nil
            }
            let uid = run.record.key.job
            if slice.storedJobs[uid] == nil { slice.add(stored, of: uid) }
            slice.model.add(run)
        }
        return slice
    }

    private func load(for reports: [Completion]) async throws(StoreError) -> EtcdSlice {
        let fixed: [KeyRange] = [.one(keys.counters)]
        let first = try await read(fixed + reports.map { .one(keys.run($0.run)) })
        var slice = try slice(counters: first.responses[0], at: first.revision)
        try await loadJobs(ofRuns: reports.map(\.run), first.responses[1...], into: &slice)
        return slice
    }

    /// Adds runs that were already read to `slice`, and loads their jobs.
    private func loadJobs(
        ofRuns ids: [RunID],
        _ responses: ArraySlice<RangeResponse>,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        var runs: [StoredRun] = []
        for (id, response) in zip(ids, responses) {
            if let entry = response.entries.first { runs.append(try decode(run: id, entry)) }
        }
        let jobs = Set(runs.map(\.record.key.job)).sorted()
        try await load(jobs: jobs, into: &slice)
        for run in runs { slice.model.add(run) }
        try await load(firstPendingStartsOf: jobs, into: &slice)
    }

    // MARK: Runs of sessions that ended

    package func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID>
    ) async throws(StoreError) -> [RunRecord] {
        try await ready()
        var lost: [RunRecord] = []
        var batch = Self.completionsPerWrite
        return try await withTurn("takeover of \(dead)") { turn throws(StoreError) in
            while true {
                let wanted = min(batch, limit - lost.count)
                var slice = try await load(openRunsOf: dead, limit: wanted + spared.count)
                let living = try await read([
                    .one(keys.liveSession(session)), .one(keys.deadSession(dead)),
                ])
                try decoding("session \(session)") {
                    try slice.add(session: session, living.responses[0].entries.first)
                    // A live session that names itself as `dead` keeps its live entry.
                    if session != dead || slice.sessions[dead] == nil {
                        try slice.add(session: dead, living.responses[1].entries.first)
                    }
                }
                let (model, taken) = try await decide(on: &slice) { model throws(StoreError) in
                    try model.takeOver(
                        dead,
                        by: session,
                        limit: wanted,
                        sparing: spared,
                        at: gateway.clock
                    )
                }
                guard !taken.isEmpty else { return lost.sorted { $0.id < $1.id } }
                let failed: Set<UID>?
                do throws(StoreError) {
                    let isLive = KeyCondition.exists(keys.liveSession(session))
                    failed = try await write(slice, model, .eachJob, if: [isLive], in: &turn)
                } catch {
                    batch = try Self.smaller(than: batch, after: error)
                    continue
                }
                let unwrittenJobs = failed ?? Set(taken.map(\.key.job))
                let closed = taken.filter { !unwrittenJobs.contains($0.key.job) }
                lost += closed
                if lost.count >= limit { return lost.sorted { $0.id < $1.id } }
                if closed.count < taken.count { try await wait(for: &turn) }
            }
        }
    }

    /// Returns a reduced batch size after `failure`, or rethrows it if that would not help.
    private static func smaller(
        than batch: Int,
        after failure: StoreError
    ) throws(StoreError) -> Int {
        guard case .tooLarge = failure, batch > 1 else { throw failure }
        return max(1, batch / 4)
    }

    /// Loads the oldest open runs of `session`, at most `limit`, their jobs and the counters.
    private func load(
        openRunsOf session: SessionID,
        limit: Int
    ) async throws(StoreError) -> EtcdSlice {
        var index = KeyRange.all(under: keys.open(by: session), limit: max(1, limit), .keysOnly)
        if limit <= 0 { index.content = .countOnly }
        let first = try await read([.one(keys.counters), index])
        var slice = try slice(counters: first.responses[0], at: first.revision)
        let ids = first.responses[1].entries.map { RunID(keys.lastPart($0.key)) }
        guard !ids.isEmpty else { return slice }
        let runs = try await read(ids.map { .one(keys.run($0)) }, at: first.revision)
        try await loadJobs(ofRuns: ids, runs.responses[...], into: &slice)
        return slice
    }

    package func closeSession(_ session: SessionID) async throws(StoreError) {
        try await ready()
        let nonce = random.next()  // Identifies this call's write if its response is lost.
        var wasEndedByThisCall = false
        var batch = Self.completionsPerWrite
        return try await withTurn("closing session \(session)") { turn throws(StoreError) in
            while true {
                var slice = try await load(openRunsOf: session, limit: batch)
                let states = try await read([
                    .one(keys.liveSession(session)), .one(keys.deadSession(session)),
                ])
                guard let entry = (states.responses[0].entries + states.responses[1].entries).first
                else {
                    throw .sessionLost
                }
                let value = try decoding("session \(session)") { try SessionValue(entry.value) }
                if let end = value.end {
                    // An expired session's open runs are left to the node that takes them over.
                    if end.nonce == nonce { wasEndedByThisCall = true }
                    guard wasEndedByThisCall, !slice.model.openRuns.isEmpty else { return }
                }
                // The model closes runs only for a live session, so every batch shows it as live.
                slice.add(session: session, modified(value) { $0.end = nil }, beat: entry.beat)
                let (model, _) = try await decide(on: &slice) { model throws(StoreError) in
                    try model.closeSession(session, at: gateway.clock)
                }
                let isLive = value.end == nil
                let conditions: [KeyCondition] = isLive ? [.exists(keys.liveSession(session))] : []
                let ending =
                    isLive
                    ? end(session, value, beat: entry.beat, at: gateway.clock, nonce: nonce) : []
                let failed: Set<UID>?
                do throws(StoreError) {
                    failed = try await write(
                        slice,
                        model,
                        .eachJob,
                        if: conditions,
                        with: ending,
                        in: &turn
                    )
                } catch {
                    batch = try Self.smaller(than: batch, after: error)
                    continue
                }
                // `failed` is `nil` if nothing was written, and empty if everything was.
                if failed != nil { wasEndedByThisCall = true }
                if failed != [] { try await wait(for: &turn) }
            }
        }
    }
}
