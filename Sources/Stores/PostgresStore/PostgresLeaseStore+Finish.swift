// Closes runs when they finish, when their session closes, or when a dead node is taken over.
//
// A slice is the in-memory copy of the rows that a call has read. Results of jobs with a flow (a
// chain, shards or a pool) need their tenant's lock, so they are recorded on a separate thread.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package nonisolated func finish(
        _ session: SessionID,
        completions: [Completion]
    ) async throws(StoreError) -> [FinishOutcome] {
        let tenants = Set(completions.lazy.compactMap(\.lane.tenant))
        return try await onThread(of: tenants) { thread throws(StoreError) in
            try await thread.finish(session, completions, inFlowsOf: tenants)
        }
    }

    private func finish(
        _ session: SessionID,
        _ completions: [Completion],
        inFlowsOf tenants: Set<String>
    ) throws(StoreError) -> [FinishOutcome] {
        let call = WriteCall(
            counter: .session(session),
            initial: .optimistic,
            tenants: tenants,
            isSplitIfRefused: true
        ) {
            $0.finish(session, completions: completions, at: $1)
        }
        return try write(call, until: client.deadline()) {
            try loadFinish(completions.map(\.run), $0)
        }
    }

    private func loadFinish(_ runs: [RunID], _ lockMode: SliceLockMode) throws -> Slice {
        let ids = Parameter.texts(runs)
        let jobCondition = "uid IN (SELECT uid FROM open_run WHERE id=ANY($1))"
        let reads: [SliceRead] = [
            .jobs(where: jobCondition, [ids], lockMode),
            .openRuns(where: "id=ANY($1)", [ids]),
            .anyStarts(where: jobCondition, [ids]),
            clockRead,
        ]
        var slice = try loadSlice(lockMode == .locking ? [.begin] + reads : reads)
        try requireJobsOfOpenRuns(in: slice)
        let others = runs.filter { slice.model.runs[$0] == nil }
        guard !others.isEmpty else { return slice }
        let closed = try extend(&slice, with: [.closedRuns(where: "id=ANY($1)", [.texts(others)])])
        // The result for these runs depends on the earlier commit that closed them.
        slice.dependsOnEarlierCommit = closed[0].count > 0
        return slice
    }

    private func requireJobsOfOpenRuns(in slice: Slice) throws(QueryFailure) {
        // A missing job means that a claim committed between the statements. A retry will load it.
        for id in slice.model.openRuns {
            guard let job = slice.model.runs[id]?.record.key.job else { continue }
            if slice.model.jobs[job] == nil { throw .conflict(.concurrentCommit) }
        }
    }

    package func closeSession(_ session: SessionID) throws(StoreError) {
        // Work in batches, since a session may have more open runs than one call has time for. The
        // first batch ends the session, so after an interruption the node that takes over closes
        // the rest.
        var isLaterBatch = false
        while try close(session, isLaterBatch: isLaterBatch) == Self.closeBatchSize {
            isLaterBatch = true
        }
    }

    private static let closeBatchSize = 500

    /// Ends the session, closes one batch of its runs, and returns how many it closed.
    private func close(_ session: SessionID, isLaterBatch: Bool) throws(StoreError) -> Int {
        try transact(counter: .session(session)) {
            let selection = Self.oldest(Self.closeBatchSize, of: session)
            let jobs = try jobsOfOldestRuns(selection)
            let reads: [SliceRead] = [
                .jobs(where: "uid=ANY($1)", [jobs], .locking),
                .lockedSession(session),
                .openRuns(where: Self.oldestRuns, selection),
                .anyStarts(where: "uid=ANY($1)", [jobs]),
                clockRead,
            ]
            let results = try client.roundTrip(reads.map(\.step))
            var slice = Slice(settings: settings)
            // Add the session first; the other rows matter only if its runs are ours to close.
            let sessionIndex = 1
            try reads[sessionIndex].add(&slice, results[sessionIndex])
            // If the session ended before this call, its runs are left to the node that takes over.
            guard slice.model.isLive(session) == true || isLaterBatch else {
                slice.dependsOnEarlierCommit = slice.model.sessions[session] != nil
                return slice
            }
            // Treat it as live, so that later batches can close its runs. Then add the other reads.
            slice.model.sessions[session]?.view.isLive = true
            for index in reads.indices where index != sessionIndex {
                try reads[index].add(&slice, results[index])
            }
            try requireJobsOfOpenRuns(in: slice)
            return slice
        } decide: { model, now throws(StoreError) in
            let before = model.openRuns.count
            try model.closeSession(session, at: now)
            return before - model.openRuns.count
        }
    }

    private static let oldestRuns = """
        id IN (SELECT id FROM open_run WHERE session=$1 AND id<>ALL($3) ORDER BY id LIMIT $2)
        """

    /// The parameters of ``oldestRuns``.
    private static func oldest(
        _ count: Int,
        of session: SessionID,
        besides spared: Set<RunID> = []
    ) -> [Parameter] {
        [.integer(session), .integer(max(0, count)), .texts(spared)]
    }

    package func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID>
    ) throws(StoreError) -> [RunRecord] {
        try transact(counter: .liveSession(session), isSplitIfRefused: true) {
            let selection = Self.oldest(limit, of: dead, besides: spared)
            let jobs = try jobsOfOldestRuns(selection)
            let slice = try loadSlice([
                .jobs(where: "uid=ANY($1)", [jobs], .locking),
                .openRuns(where: "uid=ANY($4) AND \(Self.oldestRuns)", selection + [jobs]),
                .anyStarts(where: "uid=ANY($1)", [jobs]),
                clockRead,
                .sessions(where: "id=ANY($1)", [.integers([dead.rawValue, session.rawValue])]),
            ])
            try requireJobsOfOpenRuns(in: slice)
            return slice
        } decide: { model, now throws(StoreError) in
            try model.takeOver(dead, by: session, limit: limit, sparing: spared, at: now)
        }
    }

    /// Begins a transaction, and returns the jobs of a session's oldest open runs, without locking.
    private func jobsOfOldestRuns(_ values: [Parameter]) throws -> Parameter {
        let sql = "SELECT DISTINCT uid FROM open_run WHERE \(Self.oldestRuns)"
        let uids = try client.roundTrip([.begin, Step(sql, values)])[1].all("a run") { $0.text() }
        return .texts(uids)
    }
}

extension PostgresError {
    /// Another transaction committed between two statements that had to see the same data.
    static let concurrentCommit = Self(
        kind: .refused,
        code: .serializationFailure,
        message: "another transaction claimed a run at the same time",
        work: "updating runs"
    )
}
