// Timers in PostgreSQL, which lock their own rows but never the job's.
//
// Writes run on separate threads, so that they do not delay scheduled runs. Each is decided on a
// slice, an in-memory copy of the rows that it has read.

package import LockLease
internal import Postgres
internal import Synchronization
internal import Vocabulary

extension PostgresLeaseStore {
    typealias TimerResult = Result<TimerOutcome, StoreError>

    /// The number of timers that fill a shared commit; with that many, its fixed costs are small.
    private static let timersPerCommit = 250.0

    package nonisolated func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome {
        try await order.inParts(posting: writes) { part, writes throws(StoreError) in
            guard writes.isEmpty, let count = part.sharedTimerCount else {
                return try await onTimerThread(for: "changes", width: concurrentTimerChanges) {
                    thread throws(StoreError) in try await thread.execute(part, posting: writes)
                }
            }
            let share = CommitShare(Double(max(1, count)) / Self.timersPerCommit)
            let session = part.claim?.session
            return try await timerCommits.submit(part, taking: share, for: session) { orders in
                await self.onTimerThread(for: session == nil ? "ends" : "claims", width: 1) {
                    await $0.execute(sharing: orders)
                }
            }.get()
        }
    }

    package func timerPage(_ query: TimerQuery, bytes: Int) throws(StoreError) -> TimerPage {
        let rows = try client.read([TimerStatements.step(for: query, bytes: bytes)])[0]
        let isCut = rows.map { $0.integer(3) == 1 }.contains(true)  // 1 marks the size limit.
        return TimerPage(try rows.all("a timer") { $0.timer() }, isCut: isCut)
    }

    package func timerSummary() throws(StoreError) -> TimerSummary {
        let rows = try client.read(TimerStatements.summary, [clock])
        var summary = TimerSummary(at: rows.clock)
        _ = rows.map { row in
            // The columns are: clock, job, state, count, first time, tenant, name, two group times.
            guard let job = row.text(1), let state = row.integer(2).flatMap(TimerState.init) else {
                return
            }
            summary.add(
                Int(row.integer(3) ?? 0),
                state,
                since: row.instant(4),
                of: UID(job),
                named: row.text(6).map {
                    ObjectKey(tenant: row.text(5) ?? "", kind: .job, name: $0)
                }
            )
            summary.addGroups(since: row.instant(7), turn: row.instant(8), of: UID(job))
        }
        return summary
    }

    /// Executes the first of `orders` with those that can join it, one per job; the rest get `nil`.
    ///
    /// They keep the order of their arrival, by which jobs take turns in a pool. A transaction that
    /// is refused is split, so that one job's trouble fails no other.
    func execute(sharing orders: [TimerOrder]) -> [TimerResult?] {
        var jobs: Set<UID> = []
        var batch: [Int] = []
        for index in orders.indices {
            let canJoin = batch.isEmpty || canShareTransaction(orders[0], orders[index])
            if canJoin, jobs.insert(orders[index].job).inserted { batch.append(index) }
        }
        var split = BatchSplit<TimerOrder, TimerOutcome>(batch.map { orders[$0] })
        while let part = split.next {
            split.record(
                Result { () throws(StoreError) in try execute(part, until: client.deadline()) }
            )
        }
        var results = [TimerResult?](repeating: nil, count: orders.count)
        for (index, outcome) in zip(batch, split.outcomes) { results[index] = outcome }
        return results
    }

    private func canShareTransaction(_ one: TimerOrder, _ other: TimerOrder) -> Bool {
        one.claim?.session == other.claim?.session
            && tenantToLock[one.job] == tenantToLock[other.job]
            && !jobsWithLargeTimers.contains(one.job) && !jobsWithLargeTimers.contains(other.job)
    }

    private func execute(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> TimerOutcome {
        let deadline = client.deadline()
        if writes.isEmpty, let outcome = try createTimers(order, until: deadline) { return outcome }
        return try execute([order], posting: writes, until: deadline)[0]
    }

    /// Executes one order, or the claims or ends of several jobs, in one transaction.
    private func execute(
        _ orders: [TimerOrder],
        posting writes: [LedgerWrite] = [],
        until deadline: Connection.Deadline
    ) throws(StoreError) -> [TimerOutcome] {
        let first = orders[0]
        let counter = first.claim.map { WriteCounter.liveSession($0.session) } ?? .nobody
        var call = WriteCall(counter: counter, writes: writes) { model, now throws(StoreError) in
            try orders.map { order throws(StoreError) in try model.execute(order, at: now) }
        }
        call.isBatch = orders.count > 1
        call.isSplitIfRefused = writes.isEmpty
        switch first.action {
        // Take the tenant's lock up front if the job needed it last time, which saves a retry.
        case .claim, .finish: call.tenants = tenantToLock[first.job].map { [$0] } ?? []
        case .change, .kill, .purge, .restore: break
        }
        return try write(call, until: deadline) { _ in try load(for: orders) }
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

    /// Loads the fronts of the groups that have their turn, and then the timers that may start.
    ///
    /// The turns are locked by now, so these statements see all that has happened in their groups.
    private func loadGroups(for orders: [TimerOrder], into slice: inout Slice) throws {
        let claims = orders.compactMap { order in order.claim.map { (job: order.job, claim: $0) } }
        let depths = claims.flatMap { job, claim in
            let groups = slice.model.groupsWithTurn(in: claim, of: job, at: slice.now)
            return groups.map { ($0, claim.depth(amongGroups: groups.count)) }
        }
        try extend(&slice, with: [GroupStatements.fronts(of: depths)])
        let due = claims.map { slice.model.groupedTimers(for: $0.claim, of: $0.job, at: slice.now) }
        guard due.contains(where: { !$0.isEmpty }) else { return }
        try extend(&slice, with: [.timers(TimerStatements.lockIfFree(due), for: orders)])
    }

    /// Loads the data for `orders` in one round trip, and more for claims with a quota or groups.
    private func load(for orders: [TimerOrder]) throws -> Slice {
        let jobs = Parameter.texts(orders.map(\.job))
        var reads: [SliceRead] = [
            .begin,
            .plain(sharedListLock),
            .jobs(where: "uid=ANY($1)", [jobs], .optimistic),
            .ledger([HistoryAcceptance.key]),
            .plain(Step(Self.limitedTenants, [jobs])),
        ]
        // Until a table is analyzed, a claim's plan would read and sort all rows that are due.
        if orders[0].claim != nil {
            reads.append(.plain(.setLocal("enable_bitmapscan", to: "off")))
        }
        reads += orders.compactMap(aliasLocks).map(SliceRead.plain)
        reads.append(.timers(TimerStatements.lock(for: orders, clock: clock), for: orders))
        let grouped = orders.filter { $0.claim?.groupLimit != nil }
        if !grouped.isEmpty { reads += GroupStatements.turns(for: grouped, clock: clock) }
        reads.append(clockRead)
        let session = orders[0].claim?.session
        if session != nil || !orders[0].namedGroups.isEmpty {
            let number = SliceRead(step: Step("SELECT nextval('timer_fence')")) {
                $0.model.timerFacts.number = $1.first?.integer(0)
            }
            reads.append(number)
        }
        if let session {
            reads.append(.sessions(where: "id=$1", [.integer(session)]))
            reads.append(.upcoming(TimerStatements.probe(for: orders, clock: clock)))
        }
        var slice = Slice(settings: settings)
        let requestedAt = ContinuousClock.now
        // Result 4 is that of `limitedTenants`, the fifth of `reads`.
        let limited = try extend(&slice, with: reads)[4].all("a tenant") { $0.text() }
        let chains = orders.filter {
            $0.claim != nil && slice.model.jobs[$0.job]?.cursor.hasFollowers == true
        }
        if !chains.isEmpty { try extend(&slice, with: chains.map { .deliveryOrder(of: $0.job) }) }
        if !slice.model.groupTurns.isEmpty { try loadGroups(for: grouped, into: &slice) }
        keepAsBasis(slice, for: orders[0], requestedAt: requestedAt)
        let large = Set(slice.model.timers.values.lazy.filter(\.isLarge).map(\.id.job))
        // Note for the next call which jobs need their tenant's lock, and which have large timers.
        for uid in orders.map(\.job) {
            tenantToLock[uid] = slice.model.jobs[uid].flatMap { job in
                let tenant = job.cursor.name.tenant
                let isInFlow = job.cursor.isInPool || job.cursor.hasFollowers
                return isInFlow || limited.contains(tenant) ? tenant : nil
            }
            jobsWithLargeTimers.remove(uid)
        }
        jobsWithLargeTimers.formUnion(large)
        if orders.count > 1, !large.isEmpty { throw TimerOrder.needsSplitting }
        if session != nil, !limited.isEmpty { try loadQuotas(of: limited, &slice) }
        return slice
    }
}

extension SliceRead {
    /// Adds the timers that `step` has locked for `orders`.
    static func timers(_ step: Step, for orders: [TimerOrder]) -> Self {
        Self(step: step) { slice, rows in
            let timers = try rows.all("a timer") { $0.timer() }
            var cut: Set<UID> = []
            slice.timerRows.reserveCapacity(slice.timerRows.count + timers.count)
            let extras = rows.map { (isCut: $0.integer(3) == 1, location: $0.text(4)) }
            for (timer, row) in zip(timers, extras) {
                slice.timerRows[timer.id] = row.location
                if row.isCut { cut.insert(timer.id.job) }
            }
            let isShared = orders.count != 1
            let byJob = isShared ? Dictionary(grouping: timers, by: \.id.job) : [:]
            for order in orders {
                let own = isShared ? byJob[order.job, default: []] : timers
                try slice.model.add(TimerPage(own, isCut: cut.contains(order.job)), for: order)
            }
        }
    }

    /// Drops the timers of `job` from a claim that has skipped the oldest one because of a lock.
    ///
    /// Otherwise a later delivery would start the job's chain before an earlier one.
    static func deliveryOrder(of job: UID) -> Self {
        Self(step: TimerStatements.oldestWaitingKey(of: job)) { slice, rows in
            let oldest = try rows.all("a timer") { TimerID(TimerKey($0.text()), of: job) }.first
            guard let oldest, slice.model.timers[oldest] == nil else { return }
            slice.model.timers = slice.model.timers.filter { $0.key.job != job }
        }
    }

    /// Adds the times at which the claiming node should ask again.
    static func upcoming(_ step: Step) -> Self {
        Self(step: step) { slice, rows in
            let found = try rows.all("a timer") {
                (UID($0.text()), TimerPosition(at: $0.instant(), keyHash: TimerHash($0.integer())))
            }
            for (job, position) in found {
                slice.model.timerFacts.ahead[job, default: []].append(position)
            }
        }
    }
}

extension TimerOrder {
    /// The most timers that a claim or a report of ends changes; `nil` for other orders.
    var sharedTimerCount: Int? {
        if case .finish(let ends) = action { ends.count } else { claim?.limit }
    }
}
