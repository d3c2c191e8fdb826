// Reading and pruning run records and skips.
//
// The table `cursor` has one row per job, with its retention settings and its latest fencing token.

package import LockLease
internal import SQLite
package import Vocabulary

extension SQLiteLeaseStore {
    package func run(_ id: RunID) throws(StoreError) -> RunRecord? {
        try file().storedRun(id)?.record
    }

    package func runs(_ filter: RunFilter) throws(StoreError) -> [RunRecord] {
        var conditions: [String] = []
        var values: [SQLValue] = []
        func require(_ condition: String, _ value: SQLValue?) {
            guard let value else { return }
            conditions.append(condition)
            values.append(value)
        }
        require("tenant=?", filter.tenant.map { .text($0) })
        require("uid=?", filter.job.map { .text($0.text) })
        require("node=?", filter.node.map { .text($0.text) })
        require("session=?", filter.session.map { .integer($0.rawValue) })
        require("instant>=?", filter.from.map { .instant($0) })
        require("instant<=?", filter.through.map { .instant($0) })
        require("id>=?", filter.lowestID.map { .text($0) })
        require("id<?", filter.before.map { .text($0.text) })
        if !filter.states.isEmpty {
            let placeholders = filter.states.map { _ in "?" }.joined(separator: ",")
            conditions.append("state IN (\(placeholders))")
            values += filter.states.map { .text($0.rawValue) }
        }
        let order = filter.isByScheduledTime ? "instant" : "id"
        let (file, limit) = (try file(), bounded(filter.limit))
        let found = try file.read {
            try Self.indexes(for: filter).map { index, part in
                try file.storedRuns(
                    by: index,
                    where: (conditions + [part]).joined(separator: " AND ")
                        + " ORDER BY \(order) DESC LIMIT ?",
                    values + [.integer(limit)]
                )
            }
        }
        return Array(found.joined().map(\.record).sorted(by: filter.orders).prefix(limit))
    }

    /// The indexes that hold all runs of `filter` and few others, with a condition (`1`: none).
    private static func indexes(for filter: RunFilter) -> [(name: String?, condition: String)] {
        if filter.isByScheduledTime { return [("run_key", "1")] }
        let open = (name: Optional("run_open"), condition: "state='open'")
        if filter.states == [.open] { return [open] }
        if !filter.states.isEmpty, filter.states.isSubset(of: RunState.failures) {
            return [(filter.job == nil ? "run_trouble" : "run_job_trouble", StoreSchema.isFailure)]
        }
        if filter.job == nil, filter.node != nil || filter.tenant != nil {
            return [open, (filter.node == nil ? "run_tenant" : "run_node", "state<>'open'")]
        }
        // Without a hint SQLite would sort all of a job's runs, but it plans a time range well.
        guard filter.job != nil, filter.from == nil else { return [(nil, "1")] }
        return [open, ("run_closed", "state<>'open'")]
    }

    package func recentRuns(of jobs: [UID], count: Int) throws(StoreError) -> RecentRuns {
        let found = try read { file in
            // `data_version` changes with other connections' commits, `total_changes()` with ours.
            let changes = try file.first(
                "SELECT data_version, total_changes() FROM pragma_data_version"
            ) { [$0.integer(0), $0.integer(1)] }
            if let recent, recent.changes == changes, recent.count == count, recent.jobs == jobs {
                return recent.runs
            }
            var found: [StoredRun] = []
            let open = try file.rows(
                "SELECT uid, id FROM run INDEXED BY run_open WHERE state='open'"
            ) { (UID($0.text(0)), RunID($0.text(1))) }
            let wanted = open.isEmpty ? [] : Set(jobs)  // The set is built only if it is used.
            for (job, id) in open where wanted.contains(job) {
                if let run = try file.storedRun(id) { found.append(run) }
            }
            for job in jobs {
                found += try file.storedRuns(
                    where: "uid=? AND state<>'open' ORDER BY id DESC LIMIT ?",
                    [.text(job.text), .integer(count)]
                )
            }
            let runs = found.map(\.record)
            recent = (jobs, count, changes, runs)
            return runs
        }
        let hasOpenRuns = found.contains(where: \.state.isOpen)
        return RecentRuns(found, sessions: hasOpenRuns ? try sessions() : [])
    }

    package func newestSkips(
        of job: UID,
        through end: Instant,
        limit: Int
    ) throws(StoreError) -> [SkipRange] {
        let sql = """
            SELECT since, through, count, reason FROM skip
            WHERE uid=? AND through<=? ORDER BY through DESC LIMIT ?
            """
        let values: [SQLValue] = [.text(job.text), .instant(end), .integer(bounded(limit))]
        return try file().decodeAll("a skip", sql, values) { $0.skip($1) }
    }

    package func skips(
        of job: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) throws(StoreError) -> [SkipRange] {
        try file().skips(of: job, (from, through), limit: bounded(limit))
    }

    package func prune(_ retention: StoreRetention) async throws(StoreError) -> Int {
        let now = settings.clock()
        var count = try await pruneRuns(at: now)
        let file = try file()
        let prunable = try file.prunableSessions(at: now)
        count += try file.write {
            try file.pruneAllButRuns(retention, prunable, at: now)
        }
        for session in prunable { locks.clear(session) }
        return count
    }

    /// SQL for the jobs with recent runs; without the `+`, SQLite scans all runs in job order.
    static let activeJobs = "SELECT DISTINCT +uid FROM run WHERE id>=?"

    /// Deletes closed runs past their job's retention, yielding to claims between pages.
    private func pruneRuns(at now: Instant) async throws(StoreError) -> Int {
        // A pass checks the jobs that have run since the last one, and the next slice of all jobs.
        let since = pruneSchedule.begin(at: now)
        let active = try file().rows(
            Self.activeJobs,
            [.text(RunID.first(at: since))]
        ) { $0.text(0) }
        let slice = try file().rows(
            "SELECT uid FROM cursor WHERE uid>? ORDER BY uid LIMIT \(RunPruneSchedule.slice)",
            [.text(pruneSchedule.last ?? "")]
        ) { $0.text(0) }
        var (removedCount, readSinceYield) = (0, 0)
        var surplus: [String] = []
        for job in pruneSchedule.advance(over: slice, active: active).joined() {
            guard var pruner = try file().pruner(of: job, at: now) else { continue }
            var pageEnd: String?
            repeat {
                let page = try file().closedRuns(of: job, before: pageEnd)
                for run in page
                where pruner.shouldPrune(finishedAt: run.end, isFailure: run.isFailure) {
                    surplus.append(run.id)
                }
                pageEnd = page.count < RunPruneSchedule.pageSize ? nil : page.last?.id
                readSinceYield += page.count + 1  // An empty page counts too.
                guard readSinceYield >= RunPruneSchedule.pageSize else { continue }
                readSinceYield = 0
                if surplus.count >= RunPruneSchedule.pageSize {
                    removedCount += try file().remove(runs: exchange(&surplus, with: []))
                }
                await Task.yield()
            } while pageEnd != nil
        }
        return try removedCount + file().remove(runs: surplus)
    }
}

extension StoreFile {
    /// The skips of `job` that touch the period between two times, oldest first.
    func skips(
        of job: UID,
        _ times: (from: Instant, end: Instant),
        limit: Int
    ) throws(StoreError) -> [SkipRange] {
        let sql = """
            SELECT since, through, count, reason FROM skip
            WHERE uid=? AND through>=? AND since<? ORDER BY through LIMIT ?
            """
        let values: [SQLValue] = [
            .text(job.text), .instant(times.from), .instant(times.end), .integer(limit),
        ]
        return try decodeAll("a skip", sql, values) { $0.skip($1) }
    }

    fileprivate func pruner(of job: String, at now: Instant) throws(StoreError) -> RunPruner? {
        try first("SELECT keep_runs, keep_ms FROM cursor WHERE uid=?", [.text(job)]) {
            RunPruner(keeping: Int($0.integer(0)), for: .milliseconds($0.integer(1)), at: now)
        }
    }

    /// Returns one page of a job's closed runs, newest first; U+10FFFF sorts after every id.
    fileprivate func closedRuns(
        of job: String,
        before id: String?
    ) throws(StoreError) -> [(id: String, end: Instant, isFailure: Bool)] {
        try rows(
            """
            SELECT id, finished_at, state<>'succeeded' AND state<>'skipped' FROM run
            INDEXED BY run_closed WHERE uid=? AND id<? AND state<>'open' ORDER BY id DESC LIMIT ?
            """,
            [.text(job), .text(id ?? "\u{10FFFF}"), .integer(RunPruneSchedule.pageSize)]
        ) { ($0.text(0), $0.instant(1), $0.integer(2) != 0) }
    }

    fileprivate func remove(runs ids: [String]) throws(StoreError) -> Int {
        guard !ids.isEmpty else { return 0 }
        return try write {
            var count = 0
            for id in ids {
                count += try run("DELETE FROM run WHERE id=? AND state<>'open'", [.text(id)])
            }
            return count
        }
    }

    /// The sessions that ended long ago and have no open runs, a state that cannot change.
    fileprivate func prunableSessions(at now: Instant) throws(StoreError) -> [SessionID] {
        try rows(
            """
            SELECT id FROM session WHERE live=0 AND ended_at<? AND NOT EXISTS(
                SELECT 1 FROM run WHERE run.session=session.id AND state='open')
            """,
            [.instant(now - deadSessionRetention)]
        ) { SessionID($0.integer(0)) }
    }

    /// Removes old skips, dead sessions, tombstones and commits; called inside a transaction.
    fileprivate func pruneAllButRuns(
        _ retention: StoreRetention,
        _ sessions: [SessionID],
        at now: Instant
    ) throws -> Int {
        var count = try run("DELETE FROM skip WHERE at<?", [.instant(now - retention.skips)])
        for session in sessions {
            let id: [SQLValue] = [.integer(session.rawValue)]
            // Renewals (`beat`) count as writes, so carry them over to the store's total.
            try run(
                "UPDATE meta SET writes=writes+coalesce((SELECT beat FROM session WHERE id=?), 0)",
                id
            )
            count += try run("DELETE FROM session WHERE id=?", id)
        }
        try pruneEvents(before: now - retention.events)
        count += try pruneTombstones(now - retention.tombstones)
        count += try pruneBatches(keeping: retention.batches)
        return count
    }

    private func pruneTombstones(_ oldest: Instant) throws(StoreError) -> Int {
        // A new job that reuses a name must not start below its predecessor's fencing tokens.
        let old = "deleted_at<? AND open=0"
        let values: [SQLValue] = [.instant(oldest)]
        try run(
            """
            UPDATE meta SET fence_floor=max(fence_floor,
            coalesce((SELECT max(fence) FROM cursor WHERE \(old)), 0))
            """,
            values
        )
        for table in ["run", "skip"] {
            let gone = "uid IN (SELECT uid FROM cursor WHERE \(old))"
            try run("DELETE FROM \(table) WHERE \(gone)", values)
        }
        try run("DELETE FROM cursor WHERE \(old)", values)
        return try run(
            """
            DELETE FROM object WHERE deleted=1 AND updated_at<?
            AND NOT EXISTS(SELECT 1 FROM cursor WHERE cursor.uid=object.uid)
            """,
            values
        )
    }

    private func pruneBatches(keeping kept: Int) throws(StoreError) -> Int {
        let sequence = try meta().head.revision.sequence
        let floor = Int64(clamping: sequence) - Int64(max(1, kept))
        guard floor > 0 else { return 0 }
        try run("UPDATE meta SET floor=max(floor, ?)", [.integer(floor)])
        let gone = "sequence<=(SELECT floor FROM meta)"
        try run("DELETE FROM change WHERE \(gone)")
        return try run("DELETE FROM batch WHERE \(gone)")
    }
}
