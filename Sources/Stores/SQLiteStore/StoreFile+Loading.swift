// Loads rows into the in-memory model on which one store call is decided.

internal import LockLease
internal import SQLite
internal import Vocabulary

extension StoreFile {
    func load(session: SessionID, into model: inout StoreModel) throws {
        let sql = "SELECT \(SessionView.columns), 0 FROM session WHERE id=?"
        let found = try decodeAll("a session", sql, [.integer(session.rawValue)]) { $0.session($1) }
        for view in found { model.add(view) }
    }

    /// Loads a job's row unless `model` already has it, and returns it.
    @discardableResult
    func load(job uid: UID, into model: inout StoreModel) throws -> JobCursor? {
        if let known = model.jobs[uid]?.cursor { return known }
        guard let row = try claimStatements().cursor(of: uid) else { return nil }
        guard let job = row else {
            throw StoreError.corrupt("\(path): cannot decode the row of job \(uid)")
        }
        model.add(job)
        return job
    }

    /// Loads the object and row of the job called `name`, if it exists.
    func loadJob(named name: ObjectKey, into model: inout StoreModel) throws -> JobCursor? {
        guard name.kind == .job, let object = try object(name), !object.isDeleted else {
            return nil
        }
        model.add(object)
        return try load(job: object.uid, into: &model)
    }

    func loadRuns(where sql: String, _ values: [SQLValue], into model: inout StoreModel) throws {
        for run in try storedRuns(where: sql, values) { model.add(run) }
    }

    /// Loads a job's open runs, newest first until all are found; it may have millions of others.
    func loadOpenRuns(of job: JobCursor, into model: inout StoreModel) throws {
        guard job.open > 0 else { return }
        try loadRuns(
            where: "uid=? AND state='open' ORDER BY instant DESC LIMIT ?",
            [.text(job.uid.text), .integer(job.open)],
            into: &model
        )
    }

    func loadStarts(where sql: String, _ values: [SQLValue], into model: inout StoreModel) throws {
        for waiting in try pendingStarts(where: sql, values) { model.add(waiting) }
    }

    /// Loads runs that are about to end, their jobs, and one pending start per job, which is
    /// enough to know that any is waiting.
    func loadEnding(_ runs: [StoredRun], into model: inout StoreModel) throws {
        for run in runs {
            model.add(run)
            let uid = run.record.key.job
            guard model.jobs[uid] == nil, try load(job: uid, into: &model) != nil else { continue }
            try loadStarts(where: "uid=? LIMIT 1", [.text(uid.text)], into: &model)
        }
    }

    /// Loads the job list's head, the bounds of its history, and the store's counters.
    func loadMeta(into model: inout StoreModel) throws(StoreError) {
        let meta = try meta()
        model.epoch = meta.epoch
        model.head = meta.head
        model.compactedThrough = meta.prunedThrough.sequence
        model.counters.minimumFence = meta.fenceFloor
        model.counters.writes = meta.writes
    }
}
