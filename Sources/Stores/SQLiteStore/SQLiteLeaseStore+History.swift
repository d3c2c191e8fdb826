// Identifying the store, and putting it back into service after a restore from a backup.

package import LockLease
internal import SQLite
internal import Vocabulary

extension SQLiteLeaseStore {
    package func identify() throws(StoreError) -> StoreIdentity {
        let meta = try file().meta()
        return StoreIdentity(
            id: meta.storeID,
            schema: Int(StoreSchema.version),
            head: meta.head,
            writes: meta.writes,
            clock: settings.clock()
        )
    }

    package func acceptHistory(beyond past: UInt32) throws(StoreError) -> StoreIdentity {
        let file = try file()
        let now = settings.clock()
        try file.write {
            let epoch = try file.beginEpoch(beyond: past)
            let first = StoreHistory.firstNumber(ofEpoch: epoch)
            try file.raiseCounters(to: first)
            try file.run("UPDATE session SET live=0, ended_at=? WHERE live=1", [.instant(now)])
            // This forces readers of the event feed to list the runs again. The empty row only
            // marks where the events now begin.
            try file.run("DELETE FROM event")
            try file.run("INSERT INTO event(number, at, body) VALUES(?, 0, x'')", [.integer(first)])
            try file.run(
                "UPDATE run SET state=?, reason=?, finished_at=? WHERE state='open'",
                [.text(RunState.lost.rawValue), .text(StoreHistory.reason.text), .instant(now)]
            )
            let acceptance = HistoryAcceptance(ofEpoch: epoch, at: now)
            try file.putLedger(HistoryAcceptance.key, acceptance.bytes)
            try file.dropStarts(at: now)
            try file.advanceSchedules(to: now)
            file.hasMovedStarts = true
            file.hasMovedKills = true
        }
        return try identify()
    }

    package func restore(past: [RunEvent]) throws(StoreError) {
        try transact { file, model, _ in
            for job in past.jobs { try file.load(job: job, into: &model) }
            for run in try past.runIDs.compactMap(file.storedRun) { model.add(run) }
        } call: { model, now in
            model.restore(past: past, at: now)
        }
    }
}

extension StoreFile {
    fileprivate func beginEpoch(beyond past: UInt32) throws -> UInt32 {
        try run(
            // Moving `floor` up to the head makes all earlier commits count as pruned.
            "UPDATE meta SET epoch=max(epoch, head_epoch, ?)+1, floor=sequence",
            [.integer(Int64(past))]
        )
        try run("UPDATE meta SET head_epoch=epoch")
        return try meta().epoch
    }

    /// Raises the counters of fencing tokens, sessions and pending starts to at least `number`.
    fileprivate func raiseCounters(to number: Int64) throws {
        try run("UPDATE cursor SET fence=max(fence, ?)", [.integer(number)])
        try run("UPDATE meta SET fence_floor=max(fence_floor, ?)", [.integer(number)])
        // Where AUTOINCREMENT keeps its count. <https://www.sqlite.org/autoinc.html>
        for table in ["session", "pending"] {
            let values: [SQLValue] = [.integer(number), .text(table)]
            let update = "UPDATE sqlite_sequence SET seq=max(seq, ?) WHERE name=?"
            if try run(update, values) == 0 {
                try run("INSERT INTO sqlite_sequence(seq, name) VALUES(?, ?)", values)
            }
        }
    }

    /// Deletes all pending runs, and records those that came from a schedule as skipped.
    fileprivate func dropStarts(at now: Instant) throws {
        for waiting in try pendingStarts(where: "1", [])
        where waiting.pendingStart.cause.isOfSchedule {
            let skip = SkipRange.single(waiting.pendingStart.key.scheduledTime, because: .history)
            try put(StoredSkip(range: skip, at: now), of: waiting.pendingStart.key.job)
        }
        try run("DELETE FROM pending")
    }

    /// Resets each job's count of open runs, and records its scheduled times up to `now` as
    /// skipped, since they may have run after the backup was taken.
    fileprivate func advanceSchedules(to now: Instant) throws {
        try run("UPDATE cursor SET open=0 WHERE open>0")
        let behind = try rows(
            "SELECT uid, at FROM cursor WHERE deleted_at IS NULL AND at<?",
            [.instant(now)]
        ) { (UID($0.text(0)), $0.instant(1)) }
        for (uid, at) in behind {
            let skip = StoreHistory.unknown(from: at, through: now)
            try put(StoredSkip(range: skip, at: now), of: uid)
        }
        try run("UPDATE cursor SET at=?1 WHERE deleted_at IS NULL AND at<?1", [.instant(now)])
    }
}
