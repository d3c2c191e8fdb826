// Timers (one-off starts of a job) in PostgreSQL, which lock their own rows but never the job's.
//
// Writes run on separate threads (lanes), so that they do not delay scheduled runs. Each is decided
// on a slice, an in-memory copy of the rows that it has read.

package import LockLease
internal import Postgres
internal import Vocabulary

extension PostgresLeaseStore {
    /// Carries out `order` on a job's timers, and stores the key-value records `writes` with it.
    package nonisolated func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome {
        let (kind, width): (String, Int) =
            switch order.action {
            case .claim: ("claims", 1)
            case .finish: ("ends", 1)
            case .change, .kill, .purge, .restore: ("changes", concurrentTimerChanges)
            }
        return try await order.inParts(posting: writes) { part, writes throws(StoreError) in
            try await inTimerLane(for: kind, width: width) { lane throws(StoreError) in
                try await lane.execute(part, posting: writes)
            }
        }
    }

    package func timerPage(_ query: TimerQuery, bytes: Int) throws(StoreError) -> TimerPage {
        try client.read([TimerStatements.step(for: query, bytes: bytes)])[0].timerPage()
    }

    package func timerSummary() throws(StoreError) -> TimerSummary {
        let rows = try client.read(TimerStatements.summary, [clock])
        var summary = TimerSummary(at: rows.clock)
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
        if writes.isEmpty, let outcome = try createTimers(order, until: deadline) { return outcome }
        let counter = order.claim.map { WriteCounter.liveSession($0.session) } ?? .nobody
        var call = WriteCall(counter: counter, writes: writes) { model, now throws(StoreError) in
            try model.execute(order, at: now)
        }
        switch order.action {
        // Take the tenant's lock up front if the job needed it last time, which saves a retry.
        case .claim, .finish: call.tenants = limitedTimers[order.job].map { [$0] } ?? []
        case .change, .kill, .purge, .restore: break
        }
        return try write(call, until: deadline) { _ in try load(for: order) }
    }

    /// Returns the statement that keeps two members from storing a request under both its keys.
    ///
    /// `FOR UPDATE` cannot lock a row that does not exist yet. A job has only 32 of these locks,
    /// because the server's lock table is small. Their numbers are below all others of the store.
    func aliasLocks(for order: TimerOrder) -> Step? {
        let stripes = order.aliasTokens.map { Int64($0 % 32) }
        guard !stripes.isEmpty else { return nil }
        let sql = """
            SELECT pg_advisory_xact_lock($1::int4, number) FROM (
                SELECT DISTINCT (-32 - (hashtext($2::text) & 16777215) * 32 - stripe)::int4
                    AS number
                FROM unnest($3::int8[]) AS stripe ORDER BY number) AS ordered
            """
        return Step(sql, [lockSpace, .text(order.job), .integers(stripes)])
    }

    /// Loads the data for `order` in one round trip, plus one for a claim under a quota.
    private func load(for order: TimerOrder) throws -> Slice {
        let jobs = Parameter.texts([order.job])
        var reads: [SliceRead] = [
            .begin,
            .plain(sharedListLock),
            .jobs(where: "uid=ANY($1)", [jobs], .optimistic),
            .ledger([HistoryAcceptance.key]),
            .plain(Step(Self.limitedTenants, [jobs])),
        ]
        if let locks = aliasLocks(for: order) { reads.append(.plain(locks)) }
        reads += [
            SliceRead(step: TimerStatements.lock(for: order, clock: clock)) { slice, rows in
                let page = try rows.timerPage()
                try slice.model.add(page, for: order)
                let locations = rows.map { $0.text(4) }
                slice.timerRows.reserveCapacity(locations.count)
                for (timer, location) in zip(page.timers, locations) {
                    slice.timerRows[timer.id] = location
                }
            },
            clockRead,
        ]
        if let claim = order.claim {
            let fence = SliceRead(step: Step("SELECT nextval('timer_fence')")) {
                $0.model.timerFacts.number = $1.first?.integer(0)
            }
            reads += [.sessions(where: "id=$1", [.integer(claim.session)]), fence]
            reads += TimerStatements.probes(of: claim, order.job, clock: clock).map { probe in
                SliceRead(step: probe) { $0.model.timerFacts.ahead += try $1.timerPositions() }
            }
        }
        var slice = Slice(settings: settings)
        let requestedAt = ContinuousClock.now
        let limited = try extend(&slice, with: reads)[4].all("a tenant") { $0.text() }
        keepAsBasis(slice, for: order, requestedAt: requestedAt)
        let job = slice.model.jobs[order.job]?.cursor
        limitedTimers[order.job] =
            limited.isEmpty && job?.isInPool != true ? nil : job?.name.tenant
        if order.claim != nil, !limited.isEmpty { try lockQuotas(of: limited, &slice) }
        return slice
    }
}

extension Rows {
    fileprivate func timerPage() throws(StoreError) -> TimerPage {
        let isCut = map { $0.integer(3) == 1 }.contains(true)
        return TimerPage(try all("a timer") { $0.timer() }, isCut: isCut)
    }

    fileprivate func timerPositions() throws(StoreError) -> [TimerPosition] {
        try all("a timer") { TimerPosition(at: $0.instant(), keyHash: TimerHash($0.integer())) }
    }
}
