// Timers in SQLite; the column `mark` is the hash of a timer's key.

package import LockLease
internal import SQLite
internal import Vocabulary

extension SQLiteLeaseStore {
    /// Executes a command that changes a job's timers, in one transaction with `writes`.
    package func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome {
        try await order.inParts(posting: writes) { part, writes throws(StoreError) in
            try execute(part, posting: writes)
        }
    }

    private func execute(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> TimerOutcome {
        try transact(posting: writes) { file, model, now in
            try file.load(for: order, at: now, into: &model)
        } call: { model, now throws(StoreError) in
            try model.execute(order, at: now)
        }
    }

    package func timerPage(_ query: TimerQuery, bytes: Int) throws(StoreError) -> TimerPage {
        var remaining = bytes
        let timers = try file().timers(query, &remaining)
        return TimerPage(timers, isCut: remaining <= 0)
    }

    package func timerSummary() throws(StoreError) -> TimerSummary {
        var summary = TimerSummary(at: settings.clock())
        // Columns 5 to 7 are the earliest times of the state, of grouped timers and of group turns.
        let sql = """
            SELECT job, state, count, tenant, name, (SELECT min(at) FROM timer
                WHERE timer.job=timer_count.job AND timer.state=timer_count.state),
                (SELECT min(at) FROM timer WHERE timer.job=timer_count.job
                    AND timer.state=\(TimerState.groupedCode) AND timer_count.state=0),
                (SELECT min(at) FROM group_turn WHERE group_turn.job=timer_count.job)
            FROM timer_count LEFT JOIN cursor ON uid=job AND deleted_at IS NULL
            """
        _ = try file().rows(sql, []) { row in
            guard let state = TimerState(code: row.integer(1)) else { return }
            let name = ObjectKey(tenant: row.text(3), kind: .job, name: row.text(4))
            summary.add(
                Int(row.integer(2)),
                state,
                since: row.optionalInstant(5),
                of: UID(row.text(0)),
                named: name.name.isEmpty ? nil : name
            )
            let (grouped, turn) = (row.optionalInstant(6), row.optionalInstant(7))
            summary.addGroups(since: grouped, turn: turn, of: UID(row.text(0)))
        }
        summary.hasNewerLayout = try file().integer("SELECT 1 FROM large_timer LIMIT 1") != nil
        return summary
    }
}

extension StoreFile {
    /// SQL that selects a job's timers in one state, through the index that orders them by time.
    private static let inOrder = "INDEXED BY timer_place WHERE job=? AND state=?"
    /// SQL for whether a timer is in the hash buckets in which the node claims first.
    private static let isInBuckets = "(? >> (mark % \(TimerBuckets.count))) & 1"
    /// SQL for the first rows that a claim may have; it takes ``TimerClaim/values(at:)``.
    static let firstClaimable = """
        at BETWEEN ? AND ? AND (at<=? OR \(isInBuckets))
        ORDER BY at, mark LIMIT ?
        """

    fileprivate func load(
        for order: TimerOrder,
        at now: Instant,
        into model: inout StoreModel
    ) throws {
        try load(job: order.job, into: &model)
        model.ledger[HistoryAcceptance.key] = try ledger(HistoryAcceptance.key)
        var found: [TimerRecord] = []
        var remaining = order.readBytes
        for id in order.ids where remaining > 0 {
            let before = remaining
            let named = try timers(id, &remaining)
            // A timer that does not count against the byte budget has its size refunded.
            if order.countsOnlyLargeTimers, !named.contains(where: \.isLarge) { remaining = before }
            found += named
        }
        if case .purge(let state, _, let limit) = order.action {
            found = try timers(.page(order.job, state, after: nil, limit: limit), &remaining)
        }
        if let claim = order.claim {
            try load(session: claim.session, into: &model)
            try loadQuotas(into: &model)
            found = try due(for: claim, of: order.job, at: now, &remaining)
            let source = "timer \(Self.inOrder)"
            let waiting: [SQLValue] = [.text(order.job.text), .integer(TimerState.waiting.code)]
            model.timerFacts.ahead[order.job] = try upcoming(in: source, waiting, claim, at: now)
            if claim.groupLimit != nil {
                try loadGroups(for: claim, of: order.job, at: now, into: &model)
                for id in model.groupedTimers(for: claim, of: order.job, at: now)
                where remaining > 0 { found += try timers(id, &remaining) }
            }
        }
        if order.claim != nil || !order.namedGroups.isEmpty {
            model.timerFacts.number = try meta().writes
        }
        try model.add(TimerPage(found, isCut: remaining <= 0), for: order)
    }

    fileprivate func timers(
        _ query: TimerQuery,
        _ remaining: inout Int
    ) throws(StoreError) -> [TimerRecord] {
        switch query {
        case .withHash(let hash):
            remaining = .max  // This query ignores the byte budget, so its page is never cut.
            let clause = "WHERE mark=? ORDER BY job, key"
            return try timers(clause, [.integer(hash.rawValue)], &remaining)
        case .all(let after, let limit):
            return try timers(
                "WHERE (mark, job, key)>(?, ?, ?) ORDER BY mark, job, key LIMIT ?",
                (after?.values ?? [.integer(-1), .text(""), .text("")]) + [.integer(max(0, limit))],
                &remaining
            )
        case .group(let group, let limit):
            var found: [TimerRecord] = []
            for entry in try entries(of: group, from: GroupEntry.runningRank, limit: limit)
            where remaining > 0 { found += try timers(entry.timer, &remaining) }
            return found
        case .page(let job, let state, let after, let limit):
            return try page(of: job, state, after: after, limit: max(0, limit), &remaining)
        }
    }

    private func page(
        of job: UID,
        _ state: TimerState,
        after: TimerPosition?,
        limit: Int,
        _ remaining: inout Int
    ) throws(StoreError) -> [TimerRecord] {
        // SQLite merges the parts as it reads them, because each is in the order of the index.
        let parts = state.indexCodes.map { code in
            """
            SELECT \(StoreSchema.timerColumns), at, mark FROM timer INDEXED BY timer_place
            WHERE job=?1 AND state=\(code) AND (at, mark)>(?2, ?3)
            """
        }
        let values: [SQLValue] = [
            .text(job.text), .instant(after?.at ?? .startOfTime),
            .integer(after?.keyHash.rawValue ?? -1), .integer(limit),
        ]
        let sql = parts.joined(separator: " UNION ALL ") + " ORDER BY at, mark LIMIT ?4"
        return try timers(selectedBy: sql, values, &remaining)
    }

    /// The due timers in the claiming node's buckets, and any others overdue by the takeover delay.
    private func due(
        for claim: TimerClaim,
        of job: UID,
        at now: Instant,
        _ remaining: inout Int
    ) throws -> [TimerRecord] {
        try timers(
            "\(Self.inOrder) AND \(Self.firstClaimable)",
            [.text(job.text), .integer(TimerState.waiting.code)] + claim.values(at: now),
            &remaining
        )
    }

    /// The next rows of `source` that the node may claim, which determine when it asks again.
    func upcoming(
        in source: String,
        _ values: [SQLValue],
        _ claim: TimerClaim,
        at now: Instant
    ) throws -> [TimerPosition] {
        let sql = """
            SELECT at, mark FROM \(source) AND at>? AND at<=? AND \(Self.isInBuckets)
            ORDER BY at, mark LIMIT 1
            """
        var positions: [TimerPosition] = []
        for probe in claim.probes(at: now) {
            let range: [SQLValue] = [
                .instant(probe.after),
                .instant(now + TimerClaim.horizon),
                .integer(Int64(probe.buckets.rawValue)),
            ]
            positions += try rows(sql, values + range) {
                TimerPosition(at: $0.instant(0), keyHash: TimerHash($0.integer(1)))
            }
        }
        return positions
    }

    private func timers(_ id: TimerID, _ remaining: inout Int) throws(StoreError) -> [TimerRecord] {
        try timers("WHERE mark=? AND job=? AND key=?", id.values, &remaining)
    }

    /// Reads timers, and subtracts their sizes from `remaining`, until that is used up.
    private func timers(
        _ clause: String,
        _ values: [SQLValue],
        _ remaining: inout Int
    ) throws(StoreError) -> [TimerRecord] {
        let sql = "SELECT \(StoreSchema.timerColumns) FROM timer \(clause)"
        return try timers(selectedBy: sql, values, &remaining)
    }

    private func timers(
        selectedBy sql: String,
        _ values: [SQLValue],
        _ remaining: inout Int
    ) throws(StoreError) -> [TimerRecord] {
        var timers: [TimerRecord] = []
        var isValid = true
        try withStoreErrors {
            try connection.scan(sql, values) { row in
                let timer = row.decoded { $0.timer($1) }
                if let timer { timers.append(timer) } else { isValid = false }
                remaining -= Int(row.integer(3))  // The size of the timer's body.
                return remaining > 0
            }
        }
        guard isValid else { throw .corrupt("\(path): cannot decode the row of a timer") }
        return timers
    }

    func putTimers(_ delta: StoreDelta, from before: StoreModel) throws {
        try putGroups(delta, from: before)
        guard let job = (delta.timers.put.first?.key ?? delta.timers.removed.first)?.job else {
            return
        }
        for id in delta.timers.removed + delta.timers.put.map(\.key)
        where before.timers[id]?.isLarge == true {
            try run("DELETE FROM large_timer WHERE mark=? AND job=? AND key=?", id.values)
        }
        for id in delta.timers.removed {
            try run("DELETE FROM timer WHERE mark=? AND job=? AND key=?", id.values)
        }
        for timer in delta.timers.put.map(\.value) {
            let rest: [SQLValue] = [
                .integer(timer.indexCode), .instant(timer.at),
                .blob(timer.isLarge ? [] : timer.bytes),
            ]
            try run("REPLACE INTO timer VALUES(?, ?, ?, ?, ?, ?)", timer.id.values + rest)
            guard timer.isLarge else { continue }  // The body of a large timer is stored apart.
            try run(
                "REPLACE INTO large_timer VALUES(?, ?, ?, ?)",
                timer.id.values + [.blob(timer.bytes)]
            )
        }
        for (job, state, change) in delta.timerCounts(from: before) {
            try run(
                "INSERT INTO timer_count VALUES(?, ?, ?) ON CONFLICT DO UPDATE SET "
                    + "count=count+excluded.count",
                [.text(job.text), .integer(state.code), .integer(change)]
            )
        }
        try run("DELETE FROM timer_count WHERE job=? AND count=0", [.text(job.text)])
        guard !delta.timers.removed.isEmpty else { return }
        let isEmpty = "NOT EXISTS(SELECT 1 FROM timer_count WHERE job=?1)"
        try run("DELETE FROM group_turn WHERE job=?1 AND \(isEmpty)", [.text(job.text)])
    }
}

extension TimerClaim {
    /// The parameters of ``StoreFile/firstClaimable``, in order.
    func values(at now: Instant) -> [SQLValue] {
        [
            .instant(earliest), .instant(now), .instant(now - takeoverDelay),
            .integer(Int64(buckets.rawValue)), .integer(max(0, limit)),
        ]
    }
}

extension TimerID {
    var values: [SQLValue] {
        [.integer(keyHash.rawValue), .text(job.text), .text(key.text)]
    }
}
