// Finishing runs: what is locked and read before the decision.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package nonisolated func finish(
        _ session: SessionID,
        completions: [Completion]
    ) async throws(StoreError) -> [FinishOutcome] {
        let tenants = Set(completions.lazy.compactMap(\.lane.tenant))
        return try await inLane(of: tenants) { lane throws(StoreError) in
            try await lane.finish(session, completions, inFlowsOf: tenants)
        }
    }

    private func finish(
        _ session: SessionID,
        _ completions: [Completion],
        inFlowsOf tenants: Set<String>
    ) throws(StoreError) -> [FinishOutcome] {
        let deadline = client.deadline()
        let call = WriteCall(counter: .session(session), initial: .optimistic, tenants: tenants) {
            model,
            now throws(StoreError) in
            model.finish(session, completions: completions, at: now)
        }
        return try write(call, until: deadline) { lockMode throws(QueryFailure) in
            try loadFinish(completions.map(\.run), lockMode, deadline)
        }
    }

    private func loadFinish(
        _ runs: [RunID],
        _ lockMode: SliceLockMode,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Slice {
        let ids = Parameter.texts(runs)
        let jobCondition = "uid IN (SELECT uid FROM open_run WHERE id=ANY($1))"
        let begin = lockMode == .locking ? [Step.begin] : []
        let results = try client.roundTrip(
            begin + [
                Step(SliceQuery.cursors(where: jobCondition, lockMode), [ids]),
                Step(SliceQuery.openRuns(where: "id=ANY($1)"), [ids]),
                Step(SliceQuery.anyTriggers(where: jobCondition), [ids]),
                Step("SELECT \(SliceQuery.clock(1))", [clock]),
            ],
            until: deadline
        ).dropFirst(begin.count)
        var slice = Slice(settings: settings)
        try add(Array(results), to: &slice)
        let others = runs.filter { slice.model.runs[$0] == nil }
        guard !others.isEmpty else { return slice }
        let closed = try client.roundTrip(
            [Step(SliceQuery.closedRuns, [.texts(others)])],
            until: deadline
        )
        try client.decoding { () throws(StoreError) in try slice.addRuns(closed[0]) }
        // The result for these runs depends on the earlier commit that closed them.
        slice.isRepeated = closed[0].count > 0
        return slice
    }

    /// Adds jobs, their open runs, their waiting triggers, and the clock to `slice`.
    private func add(_ results: [Rows], to slice: inout Slice) throws(QueryFailure) {
        try client.decoding { () throws(StoreError) in
            try slice.addJobs(results[0])
            try slice.addRuns(results[1])
            try slice.addTriggers(results[2])
            slice.setClock(results[3])
        }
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
        var isOurs = false
        while try close(session, isOurs: isOurs) == Self.closeBatchSize { isOurs = true }
    }

    private static let closeBatchSize = 500

    /// Ends the session, closes one batch of its runs, and returns how many it closed.
    private func close(_ session: SessionID, isOurs: Bool) throws(StoreError) -> Int {
        let deadline = client.deadline()
        let call = WriteCall(counter: .session(session)) { model, now throws(StoreError) in
            let before = model.openRuns.count
            try model.closeSession(session, at: now)
            return before - model.openRuns.count
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            let some: [Parameter] = [.integer(session), .integer(Self.closeBatchSize)]
            let jobs = try jobs(ofOpenRuns: Self.oldestRuns, some, deadline)
            let lock = SliceQuery.sessions(where: "id=$1") + " FOR NO KEY UPDATE"
            let results = try client.roundTrip(
                [
                    Step(SliceQuery.cursors(where: "uid=ANY($1)", .locking), [jobs]),
                    Step(lock, [.integer(session)]),
                    Step(SliceQuery.openRuns(where: Self.oldestRuns), some),
                    Step(SliceQuery.anyTriggers(where: "uid=ANY($1)"), [jobs]),
                    Step("SELECT \(SliceQuery.clock(1))", [clock]),
                ],
                until: deadline
            )
            var slice = Slice(settings: settings)
            try client.decoding { () throws(StoreError) in try slice.addSessions(results[1]) }
            // An expired session's open runs are left to the node that takes over.
            guard slice.model.isLive(session) == true || isOurs else {
                slice.isRepeated = slice.model.sessions[session] != nil
                return slice
            }
            if let view = slice.model.sessions[session]?.view {
                slice.model.sessions[session]?.view = view.revived
            }
            try add([results[0], results[2], results[3], results[4]], to: &slice)
            return slice
        }
    }

    private static let oldestRuns = """
        id IN (SELECT id FROM open_run WHERE session=$1 ORDER BY id LIMIT $2)
        """

    package func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID>
    ) throws(StoreError) -> [RunRecord] {
        let deadline = client.deadline()
        let call = WriteCall(counter: .liveSession(session)) { model, now throws(StoreError) in
            try model.takeOver(dead, by: session, limit: limit, sparing: spared, at: now)
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            let some: [Parameter] = [.integer(dead), .integer(Int64(max(0, limit) + spared.count))]
            let jobs = try jobs(ofOpenRuns: Self.oldestRuns, some, deadline)
            let isOldest = "uid=ANY($3) AND \(Self.oldestRuns)"
            let both = [dead, session].map(\.rawValue)
            let results = try client.roundTrip(
                [
                    Step(SliceQuery.cursors(where: "uid=ANY($1)", .locking), [jobs]),
                    Step(SliceQuery.openRuns(where: isOldest), some + [jobs]),
                    Step(SliceQuery.anyTriggers(where: "uid=ANY($1)"), [jobs]),
                    Step("SELECT \(SliceQuery.clock(1))", [clock]),
                    Step(SliceQuery.sessions(where: "id=ANY($1)"), [.integers(both)]),
                ],
                until: deadline
            )
            var slice = Slice(settings: settings)
            try add(results, to: &slice)
            try client.decoding { () throws(StoreError) in try slice.addSessions(results[4]) }
            return slice
        }
    }

    /// Begins a transaction, and finds the jobs of some open runs before anything is locked.
    private func jobs(
        ofOpenRuns condition: String,
        _ values: [Parameter],
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Parameter {
        let sql = "SELECT DISTINCT uid FROM open_run WHERE \(condition)"
        let results = try client.roundTrip([Step.begin, Step(sql, values)], until: deadline)
        let uids = try client.decoding { () throws(StoreError) in
            try results[1].all("a run") { $0.text() }
        }
        return .texts(uids)
    }
}

extension SessionView {
    /// A copy marked as live, so that later batches can keep closing the session's runs.
    fileprivate var revived: Self {
        Self(
            id: id,
            node: node,
            beat: beat,
            term: term,
            isLive: true,
            isGone: isGone,
            openRuns: openRuns
        )
    }
}

extension PostgresError {
    /// Another transaction committed between two statements that had to see the same data.
    static let concurrentCommit = Self(
        kind: .refused,
        code: .serializationFailure,
        message: "a claim was committed concurrently",
        work: "updating runs"
    )
}
