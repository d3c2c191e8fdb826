// Timers in PostgreSQL, which lock their own rows and never a job's cursor.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package nonisolated func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome {
        let kind =
            switch order.action {
            case .claim: "claims"
            case .finish: "ends"
            case .change, .kill, .purge, .restore: "changes"
            }
        return try await inTimerLane(for: kind) { lane throws(StoreError) in
            try await lane.execute(order, posting: writes)
        }
    }

    package func timers(_ query: TimerQuery) throws(StoreError) -> [TimerRecord] {
        try client.read([TimerStatements.step(for: query)])[0].timers()
    }

    package func timerSummary() throws(StoreError) -> TimerSummary {
        let rows = try client.read(TimerStatements.summary, [clock])
        var summary = TimerSummary(at: Instant(unixMilliseconds: rows.first?.integer(0) ?? 0))
        _ = rows.map { row in
            guard let job = row.text(1), let state = row.integer(2).flatMap(TimerState.init) else {
                return
            }
            summary.add(
                Int(row.integer(3) ?? 0),
                state,
                since: row.integer(4).map(Instant.init(unixMilliseconds:)),
                of: UID(job),
                named: row.text(6).map {
                    ObjectKey(tenant: row.text(5) ?? "", kind: .job, name: $0)
                }
            )
        }
        return summary
    }

    private func execute(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> TimerOutcome {
        let deadline = client.deadline()
        let counter = order.claim.map { WriteCounter.liveSession($0.session) } ?? .nobody
        var call = WriteCall(counter: counter, writes: writes) { model, now throws(StoreError) in
            try model.execute(order, at: now)
        }
        switch order.action {
        // Only an optimization: it saves the attempt that would discover that the lock is needed.
        case .claim, .finish: call.tenants = limitedTimers[order.job].map { [$0] } ?? []
        case .change, .kill, .purge, .restore: break
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            try load(for: order, deadline)
        }
    }

    /// Loads the slice for `order` in one round trip, plus one for a claim under a quota.
    private func load(
        for order: TimerOrder,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Slice {
        let jobs = Parameter.texts([order.job])
        var steps = [
            Step.begin,
            Step(SliceQuery.lockListShared, [lockSpace]),
            Step(SliceQuery.cursors(where: "uid=ANY($1)", .optimistic), [jobs]),
            Step(Self.ledgerQuery, [.texts([HistoryAcceptance.key])]),
            Step(Self.limitedTenants, [jobs]),
            TimerStatements.lock(for: order, clock: clock),
            Step("SELECT \(SliceQuery.clock(1))", [clock]),
        ]
        if let claim = order.claim {
            steps += [
                Step(SliceQuery.sessions(where: "id=$1"), [.integer(claim.session)]),
                Step("SELECT nextval('timer_fence')"),
            ]
            steps += TimerStatements.probes(of: claim, order.job, clock: clock)
        }
        let results = try client.roundTrip(steps, until: deadline)
        var slice = Slice(settings: settings)
        let limited = try client.decoding { () throws(StoreError) in
            try slice.addJobs(results[2])
            slice.model.ledger = try results[3].ledger()
            for timer in try results[5].timers() { slice.model.add(timer) }
            slice.setClock(results[6])
            if order.claim != nil {
                try slice.addSessions(results[7])
                slice.model.timerFacts.number = results[8].first?.integer(0)
                for rows in results[9...] {
                    slice.model.timerFacts.ahead += try rows.timerPositions()
                }
            }
            return try results[4].all("a tenant") { $0.text() }
        }
        let job = slice.model.jobs[order.job]?.cursor
        limitedTimers[order.job] =
            limited.isEmpty && job?.isInPool != true ? nil : job?.name.tenant
        if order.claim != nil, !limited.isEmpty { try lockQuotas(of: limited, &slice, deadline) }
        return slice
    }
}

extension Rows {
    fileprivate func timers() throws(StoreError) -> [TimerRecord] {
        try all("a timer") { columns in
            let job = UID(columns.text())
            let id = TimerID(TimerKey(columns.text()), of: job)
            return ifValid { try TimerRecord(id, columns.bytes()) }
        }
    }

    fileprivate func timerPositions() throws(StoreError) -> [TimerPosition] {
        try all("a timer") { TimerPosition(at: $0.instant(), keyHash: TimerHash($0.integer())) }
    }
}
