// Pending starts and kill orders in SQLite.

package import LockLease
internal import SQLite
package import Vocabulary

extension SQLiteLeaseStore {
    package func addManualStart(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart {
        try transact(posting: writes) { file, model, now in
            if let kept = try file.recordedOutcome(id, unpack: { $0.pendingStart(author: author) })
            {
                model.requests[id] = .pendingStart(kept)
            } else if let job = try file.loadJob(named: job, into: &model) {
                try file.loadConflicts(of: job, at: now, into: &model)
            }
        } call: { model, now throws(StoreError) in
            try model.addManualStart(job, id: id, author: author, inputs: inputs, at: now)
        }
    }

    package func recordedStart(of id: RequestID, author: String) throws(StoreError) -> PendingStart?
    {
        try file().recordedOutcome(id) { $0.pendingStart(author: author) }
    }

    package func startOutlook(perJob limit: Int) throws(StoreError) -> PendingStartOutlook {
        let sql = PendingStartOutlook.dueQuery(StoredStart.columns, now: "?", limit: "?")
        let file = try file()
        let now = settings.clock()
        let values: [SQLValue] = [.instant(now), .integer(bounded(limit))]
        let found = try file.decodeAll("a trigger", sql, values) { $0.pending($1) }
        let next = try file.first(
            "SELECT min(not_before) FROM pending WHERE not_before>?",
            [.instant(now)]
        ) { $0.optionalInstant(0) }
        // Shards, whose stored cause is `part`, are not counted.
        let counting = "SELECT uid, count(*) FROM pending WHERE cause<>'part' GROUP BY uid"
        let counts = try file.rows(counting, []) { (UID($0.text(0)), Int($0.integer(1))) }
        return PendingStartOutlook(
            due: found.map(\.pendingStart),
            next: next ?? nil,
            clock: now,
            waiting: Dictionary(uniqueKeysWithValues: counts)
        )
    }

    package func pendingStarts(of job: UID) throws(StoreError) -> [PendingStart] {
        try file().pendingStarts(where: "uid=? ORDER BY instant, id", [.text(job.text)]).map(
            \.pendingStart
        )
    }

    package func pendingStarts(
        _ filter: PendingStartFilter,
        limit: Int
    ) throws(StoreError) -> PendingStartPage {
        let (condition, values): (String, [SQLValue]) =
            switch filter {
            case .tenant(nil): ("1", [])
            case .tenant(let tenant?): ("tenant=?", [.text(tenant)])
            case .id(let id): ("id=?", [.integer(id.rawValue)])
            // The uids are passed as one string, with a space before and after each.
            case .repetitions(let jobs):
                (
                    "\(PendingStartFilter.isRepetition) AND instr(?, ' ' || uid || ' ')>0",
                    [.text(" \(jobs.map(\.text).joined(separator: " ")) ")]
                )
            }
        // One extra row shows whether more follow the page.
        let found = try file().pendingStarts(
            where: "\(condition) ORDER BY not_before, id LIMIT ?",
            values + [.integer(bounded(limit) + 1)]
        )
        return PendingStartPage(found.map(\.pendingStart), limit: bounded(limit))
    }

    package func cancel(
        _ start: PendingStartID,
        of job: UID,
        by author: String?,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart? {
        try transact(posting: writes) { file, model, _ in
            guard let waiting = try file.pending(start) else { return }
            model.add(waiting)
            try file.load(job: waiting.pendingStart.key.job, into: &model)
        } call: { model, now in
            model.cancel(start, of: job, by: author, at: now)
        }
    }

    package func kill(
        _ order: KillOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> RunRecord? {
        try transact(posting: writes) { file, model, _ in
            guard let run = try file.storedRun(order.run) else { return }
            try file.load(job: run.record.key.job, into: &model)
            model.add(run)
            try file.loadStarts(
                where: "uid=? AND instant=? AND cause IN ('retry', 'node-loss', 'manual', 'part')",
                [.text(run.record.key.job.text), .instant(run.record.key.scheduledTime)],
                into: &model
            )
        } call: { model, _ in
            model.kill(order)
        }
    }
}

extension StoreFile {
    /// Loads what a manual start of `job` can conflict with.
    ///
    /// These are the runs and pending starts scheduled for `now` or later, whose times it must not
    /// reuse, and the open runs if the overlap policy is `forbid` or `replace`.
    fileprivate func loadConflicts(
        of job: JobCursor,
        at now: Instant,
        into model: inout StoreModel
    ) throws {
        let later: [SQLValue] = [.text(job.uid.text), .instant(now)]
        try loadRuns(where: "uid=? AND instant>=?", later, into: &model)
        try loadStarts(where: "uid=? AND instant>=?", later, into: &model)
        switch job.policy.overlap {
        case .queue, .allow: break
        case .forbid, .replace: try loadOpenRuns(of: job, into: &model)
        }
    }
}
