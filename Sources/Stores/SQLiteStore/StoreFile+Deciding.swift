// Applying the store's rules to one call: load their inputs, decide, and write the difference.
//
// A session's beat counts its renewals.

internal import LockLease
internal import SQLite
internal import Vocabulary

extension StoreFile {
    /// Decides one call by the store's rules; called inside ``write(_:)``.
    ///
    /// - Parameters:
    ///   - now: The store's clock.
    ///   - items: A claim's items, relative to which its recorded outcome is encoded.
    ///   - writes: The ledger writes to apply if the call changes anything.
    ///   - load: Loads all the data that the rules need.
    ///   - call: Applies the call to the model; it may run several times.
    /// - Returns: The result of `call`.
    /// - Throws: Any error from `load`, `call` or the file.
    func decide<Answer>(
        at now: Instant,
        items: [ClaimItem] = [],
        posting writes: [LedgerWrite] = [],
        load: (inout StoreModel) throws -> Void,
        call: (inout StoreModel) throws(StoreError) -> Answer
    ) throws -> Answer {
        var before = StoreModel.slice(
            tolerance: settings.tolerance,
            requestMemory: settings.requestRetention
        )
        try load(&before)
        for key in writes.loadedKeys { before.ledger[key] = try ledger(key) }
        var after = before
        var result = try after.posting(writes, at: now, with: call)
        // The rules report the data that they lacked; load it and decide again.
        while let missing = after.facts?.missing, !missing.isEmpty {
            try self.load(missing, into: &before)
            after = before
            result = try after.posting(writes, at: now, with: call)
        }
        if after.counters.pendingStarts != before.counters.pendingStarts {
            // The call added pending starts. Decide again, numbering them after the stored ones.
            before.counters.pendingStarts = try highestID(in: "pending")
            after = before
            result = try after.posting(writes, at: now, with: call)
        }
        let delta = StoreDelta(from: before, to: after)
        if !delta.isEmpty { try put(delta, from: before, items: items, at: now) }
        return result
    }

    /// The highest id that `table` has allocated.
    ///
    /// AUTOINCREMENT keeps its count in `sqlite_sequence`. <https://www.sqlite.org/autoinc.html>
    func highestID(in table: String) throws(StoreError) -> Int64 {
        try integer("SELECT seq FROM sqlite_sequence WHERE name=?", [.text(table)]) ?? 0
    }

    // MARK: Writing the difference

    private func put(
        _ delta: StoreDelta,
        from before: StoreModel,
        items: [ClaimItem],
        at now: Instant
    ) throws {
        try putList(delta)
        try put(delta.ledger)
        for entry in delta.cursors.put {
            // Only edits and new jobs need the whole row written.
            let isRunStateOnly = delta.batches.isEmpty && !entry.isNew
            if isRunStateOnly { try putRunState(entry.value) } else { try put(entry.value) }
        }
        for entry in delta.runs.put {
            switch (entry.isNew, entry.value.record.state.isOpen) {
            case (true, true):
                try insertOpen(entry.value)
                if entry.value.record.kill != nil { try update(entry.value) }
            case (true, false): try restore(entry.value)
            case (false, _): try update(entry.value)
            }
            let record = entry.value.record
            // `update` does not write the session, which a Pod's run loses until it is taken over.
            if record.isUnwatched {
                let values: [SQLValue] = [.integer(record.session.rawValue), .text(record.id.text)]
                try run("UPDATE run SET session=? WHERE id=?", values)
            }
            let details = record.details
            if details != (before.runs[record.id]?.record.details ?? []) {
                let values: [SQLValue] = [.blob(details), .text(record.id.text)]
                try run("UPDATE run SET given=? WHERE id=?", values)
            }
        }
        for id in delta.pendingStarts.removed {
            try run("DELETE FROM pending WHERE id=?", [.integer(id.rawValue)])
        }
        for entry in delta.pendingStarts.put { try put(entry.value) }
        for gone in delta.removedSkips {
            try run(
                "DELETE FROM skip WHERE uid=? AND through>? AND through<=?",
                [.text(gone.job.text), .instant(gone.times.after), .instant(gone.times.through)]
            )
        }
        for entry in delta.skips { try put(entry.skip, of: entry.job) }
        try putTimers(delta, from: before)
        try put(delta.events, at: now)
        for request in delta.requests where !request.outcome.isRecoverableFromRuns {
            try recordOutcome(request.id, PackedBytes(request.outcome, of: items), at: now)
        }
        for entry in delta.sessions.put { try put(entry.value, before: before.sessions[entry.key]) }
        let (old, new) = (delta.counters.before, delta.counters.after)
        if new.startPulse != old.startPulse { hasMovedStarts = true }
        if new.killPulse != old.killPulse { hasMovedKills = true }
    }

    private func putList(_ delta: StoreDelta) throws {
        let columns = StoreSchema.objectColumns
        for object in delta.objects.put {
            try insert(object.value.values, into: "object(\(columns))", replacing: true)
        }
        for batch in delta.batches {
            for (ordinal, record) in batch.records.enumerated() {
                try insert(record.values + [.integer(ordinal)], into: "change(\(columns), ordinal)")
            }
            try put(batch)
        }
    }

    private func put(_ batch: ChangeBatch) throws {
        let head = batch.position.values
        let columns = "epoch, sequence, digest, previous_epoch, previous_sequence, previous_digest"
        try insert(head + batch.previous.values, into: "batch(\(columns))")
        try run("UPDATE meta SET head_epoch=?, sequence=?, digest=?", head)
    }

    /// Inserts one row; `table` is the table's name, followed by its columns in parentheses.
    func insert(_ values: [SQLValue], into table: String, replacing: Bool = false) throws {
        let placeholders = "?" + String(repeating: ",?", count: values.count - 1)
        try run("\(replacing ? "REPLACE" : "INSERT") INTO \(table) VALUES(\(placeholders))", values)
    }

    private func put(_ job: JobCursor) throws {
        try insert(job.values, into: "cursor(\(JobCursor.columns))", replacing: true)
    }

    /// Writes the job's cursor position, fencing token and number of open runs.
    private func putRunState(_ job: JobCursor) throws {
        try claimStatements().move(job)
        recordChange()
    }

    private func insertOpen(_ run: StoredRun) throws {
        try claimStatements().open(run)
        recordChange()
    }

    /// Inserts an ended run that is imported from a backup.
    private func restore(_ saved: StoredRun) throws {
        // Backups omit the manual flag, so set it where the unique index would otherwise clash.
        let sameKey =
            "SELECT 1 FROM run WHERE uid=? AND instant=? AND shard=? AND shards=? AND attempt=?"
        let isKeyTaken = try integer(sameKey, saved.record.key.values) != nil
        try insertOpen(modified(saved) { $0.lineage = isKeyTaken ? .manual : .scheduled })
        try update(saved)
    }

    /// Writes a run's mutable fields: its kill order and its outcome.
    private func update(_ run: StoredRun) throws {
        let (record, exit) = (run.record, run.record.exit?.columns)
        try self.run(
            """
            UPDATE run SET state=?, finished_at=?, reason=?, retry=?, kill_author=?,
            kill_grace_ms=?, kill_at=?, exit_kind=?, exit=? WHERE id=?
            """,
            [
                .text(record.state.rawValue), .optional(record.finishedAt?.unixMilliseconds),
                .text(record.reason), .optional(run.retry?.rawValue),
                .optional(record.kill?.author), .optional(record.kill?.grace?.milliseconds),
                .optional(record.kill?.requestedAt.unixMilliseconds),
                .optional(exit?.kind), .optional(exit?.number), .text(record.id.text),
            ]
        )
    }

    private func put(_ waiting: StoredStart) throws {
        let (start, lineage) = (waiting.pendingStart, waiting.lineage)
        let rest: [SQLValue] = [
            .text(start.name.tenant), .text(start.name.name), .text(start.cause.word),
            .text(start.cause.detail), .flag(lineage.isManual), .integer(lineage.retries),
            .integer(lineage.losses), .instant(start.notBefore),
        ]
        let values = [.integer(start.id.rawValue)] + start.key.values + rest
        try insert(values, into: "pending(\(StoredStart.columns))")
    }

    func put(_ skip: StoredSkip, of job: UID) throws {
        let range = skip.range
        let values: [SQLValue] = [
            .text(job.text), .instant(range.through), .instant(range.from),
            .integer(range.count), .text(range.storedReason), .instant(skip.at),
        ]
        try insert(values, into: "skip(uid, through, since, count, reason, at)", replacing: true)
    }

    private func put(_ session: StoreModel.Session, before: StoreModel.Session?) throws {
        let (id, view) = (SQLValue.integer(session.view.id.rawValue), session.view)
        guard let before else {
            let values: [SQLValue] = [
                id, .text(view.node.name.text), .text(view.node.bootID),
                .integer(Int64(view.node.processID)), .text(view.node.address),
                .integer(view.beat.rawValue), .integer(view.term.milliseconds), .flag(true),
            ]
            return try insert(values, into: "session(\(SessionView.columns))")
        }
        if !view.isLive {
            try run(
                "UPDATE session SET live=0, ended_at=? WHERE id=?",
                [.optional(session.endedAt?.unixMilliseconds), id]
            )
        }
        if view.beat != before.view.beat {
            try run("UPDATE session SET beat=? WHERE id=?", [.integer(view.beat.rawValue), id])
            hasRaisedBeat = true
        }
    }
}
