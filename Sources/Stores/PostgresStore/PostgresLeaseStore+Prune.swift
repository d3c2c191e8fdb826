// Deleting data that is past its retention period.
//
// A sweep is a maintenance transaction that never queues for a lock. The table `cursor` has one row
// per job, with its retention settings and its latest fencing token.

package import LockLease
internal import Postgres
internal import Vocabulary

extension PostgresLeaseStore {
    /// Deletes expired data, and returns the approximate number of items removed.
    ///
    /// It counts runs, skips, sessions, deleted objects and job list commits, but not events or
    /// request records.
    package func prune(_ retention: StoreRetention) throws(StoreError) -> Int {
        let now = try client.read([clockRead.step])[0].clock
        func ago(_ age: Duration) -> Instant { now - age }
        var failure: (any Error)?
        // A step that keeps failing must not stop the others from pruning.
        @discardableResult func attempt(_ step: @autoclosure () throws -> Int) -> Int {
            do { return try step() } catch {
                failure = failure ?? error
                return 0
            }
        }
        // If the run history is still partitioned, continue merging it into one table.
        do { try HistoryTables(client: client).merge() } catch { failure = error }
        var count = attempt(try pruneRuns(at: now))
        let oldSkips = "(uid, through) IN (SELECT uid, through FROM skip WHERE at<$1 LIMIT $2)"
        count += attempt(try sweepAll(oldSkips, from: "skip", before: ago(retention.skips)))
        count += attempt(try pruneSessions(ago(deadSessionRetention)))
        count += attempt(try pruneTombstones(ago(retention.tombstones)))
        count += attempt(try pruneBatches(keeping: retention.batches))
        attempt(try sweep([Step(Self.deleteEvents, [.instant(ago(retention.events))])]))
        attempt(
            try sweep([Self.deleteRequests(before: ago(settings.requestRetention), limit: 100_000)])
        )
        if count > 0 { attempt(try sweep([Step("UPDATE meta SET writes=writes+1")])) }
        try prunePastFailures()
        if let failure { throw StoreError(converting: failure) }
        return count
    }

    /// A statement that deletes up to `limit` old request records, skipping locked ones.
    static func deleteRequests(before oldest: Instant, limit: Int) -> Step {
        Step(
            """
            DELETE FROM request WHERE id IN (SELECT id FROM request WHERE at<$1
            ORDER BY at LIMIT $2 FOR UPDATE SKIP LOCKED)
            """,
            [.instant(oldest), .integer(limit)]
        )
    }

    /// SQL that deletes the events before a time, but keeps the newest as a point to resume from.
    private static let deleteEvents = """
        DELETE FROM event WHERE number<(SELECT max(number) FROM event WHERE number<(
            SELECT number FROM event WHERE at>=$1 ORDER BY number LIMIT 1))
        """

    /// Runs `steps` in one transaction, and returns how many rows the last one changed.
    private func sweep(_ steps: [Step]) throws(StoreError) -> Int {
        try client.sweep(steps)[steps.count - 1].changed
    }

    /// Deletes rows in batches; `condition` gets `before` as `$1` and the size of a batch as `$2`.
    private func sweepAll(_ condition: String, from table: String, before: Instant) throws -> Int {
        let step = Step.once(
            "DELETE FROM \(table) WHERE \(condition)",
            [.instant(before), .integer(RunPruneSchedule.pageSize)]
        )
        var count = 0
        while case let removed = try sweep([.planByValues, step]), removed > 0 { count += removed }
        return count
    }

    /// Deletes closed runs past their job's retention, a batch of jobs at a time.
    ///
    /// A run goes if it is older than `keep_ms`, or if its `place` (1 is the newest) is beyond
    /// `keep_runs`. The second rule spares the latest failures, which `own_place` counts.
    private func pruneRuns(at now: Instant) throws -> Int {
        let since = pruneSchedule.begin(at: now)
        let recent = "SELECT DISTINCT uid FROM closed_run WHERE id>=$1"
        let step = Step(recent, [.text(RunID.first(at: since))])
        let active = try client.sweep([.planByValues, step])[1].all("a job") { $0.text() }
        let jobPage = try client.read(
            "SELECT uid FROM cursor WHERE uid>$1 ORDER BY uid LIMIT \(RunPruneSchedule.slice)",
            [.text(pruneSchedule.last ?? "")]
        ).all("a job") { $0.text() }
        let sql = """
            SELECT id FROM cursor CROSS JOIN LATERAL (
                SELECT id, finished_at, state IN ('succeeded', 'skipped') AS is_good,
                    row_number() OVER (ORDER BY id DESC) AS place, row_number() OVER (
                        PARTITION BY state IN ('succeeded', 'skipped')
                        ORDER BY id DESC) AS own_place
                FROM closed_run WHERE closed_run.uid=cursor.uid AND finished_at<=$3) AS run
            WHERE cursor.uid=ANY($2) AND (finished_at<$1-keep_ms OR place>keep_runs
                AND (is_good OR own_place>least(keep_runs, \(RunPruner.keptFailures))))
            """
        var count = 0
        // Visit the jobs that ran recently, and one page of all jobs. `advance` splits them into
        // batches, and remembers where the next call's page starts.
        for jobs in pruneSchedule.advance(over: jobPage, active: active) {
            let horizon = now + Instant.aheadTolerance  // Runs that ended later are ignored.
            let step = Step(sql, [.instant(now), .texts(Array(jobs)), .instant(horizon)])
            let ids = try client.sweep([step])[0].all("a run") { $0.text() }
            for page in ids.slices(ofAtMost: RunPruneSchedule.pageSize) {
                let delete = Step("DELETE FROM closed_run WHERE id=ANY($1)", [.texts(Array(page))])
                count += try sweep([delete])
            }
            // An older failure may now be a job's newest run, which the table `failure` must list.
            if !ids.isEmpty { try recordFailures(of: Array(jobs)) }
        }
        return count
    }

    /// Deletes dead sessions, and adds their counters to the store's own row.
    private func pruneSessions(_ oldest: Instant) throws -> Int {
        let sum = { (counter: String) in
            "\(counter)=\(counter)+(SELECT coalesce(sum(\(counter)), 0)::int8 FROM counted)"
        }
        let sql = """
            WITH gone AS (DELETE FROM session WHERE NOT live AND ended_at<$1
                AND NOT EXISTS (SELECT FROM open_run WHERE open_run.session=session.id)
                RETURNING id, writes),
            counted AS (DELETE FROM tally USING gone WHERE session=id
                RETURNING tally.writes + gone.writes AS writes, triggers, kills)
            UPDATE meta SET \(sum("writes")), \(sum("triggers")), \(sum("kills"))
            WHERE EXISTS (SELECT FROM gone) RETURNING (SELECT count(*) FROM gone)
            """
        return Int(try client.sweep([Step(sql, [.instant(oldest)])])[0].first?.integer(0) ?? 0)
    }

    /// Removes what is left of jobs and objects that were deleted long ago.
    ///
    /// Holds the job list lock in shared mode to keep edits out: a new job that reuses a name must
    /// not start below its predecessor's fencing tokens.
    private func pruneTombstones(_ oldest: Instant) throws -> Int {
        let old = "(SELECT uid FROM cursor WHERE deleted_at<$1 AND open=0)"
        let values: [Parameter] = [.instant(oldest)]
        let isDue =
            "SELECT EXISTS \(old) OR EXISTS (SELECT FROM object WHERE deleted AND updated_at<$1)"
        guard try client.read(isDue, values).first?.flag(0) == true else { return 0 }
        // Delete the runs first, so that the locks below are held only briefly.
        _ = try sweepAll(
            "id=ANY(ARRAY(SELECT id FROM closed_run WHERE uid IN \(old) LIMIT $2))",
            from: "closed_run",
            before: oldest
        )
        return try sweep([
            sharedListLock,
            Step(SliceQuery.cursors(where: "deleted_at<$1 AND open=0", .locking), values),
            Step(
                """
                UPDATE meta SET fence_floor=greatest(fence_floor,
                (SELECT max(fence) FROM cursor WHERE uid IN \(old)))
                """,
                values
            ),
            Step("DELETE FROM closed_run WHERE uid IN \(old)", values),
            Step("DELETE FROM skip WHERE uid IN \(old)", values),
            Step("DELETE FROM cursor WHERE uid IN \(old)", values),
            Step(
                """
                DELETE FROM object WHERE deleted AND updated_at<$1
                AND NOT EXISTS (SELECT FROM cursor WHERE cursor.uid=object.uid)
                """,
                values
            ),
        ])
    }

    /// Deletes all but the newest `kept` commits from the job list's change log.
    private func pruneBatches(keeping kept: Int) throws(StoreError) -> Int {
        let least: [Parameter] = [.integer(max(1, kept))]
        // `floor` is the last pruned commit; it is raised first, and the rows up to it are deleted.
        let gone = "sequence<=(SELECT floor FROM meta WHERE sequence>$1)"
        return try sweep([
            Step("UPDATE meta SET floor=greatest(floor, sequence-$1) WHERE sequence>$1", least),
            Step("DELETE FROM change WHERE \(gone)", least),
            Step("DELETE FROM batch WHERE \(gone)", least),
        ])
    }
}
