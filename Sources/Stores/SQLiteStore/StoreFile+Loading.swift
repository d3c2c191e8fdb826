// What the rules look at, read into the slice that a call is decided by.

internal import LockLease
internal import SQLite
internal import Vocabulary

extension StoreFile {
    func load(session: SessionID, into model: inout StoreModel) throws(StoreError) {
        let found = try first(
            "SELECT \(SessionView.columns) FROM session WHERE id=?",
            [.integer(session.rawValue)]
        ) { SessionView(row: $0) }
        if let found { model.add(found) }
    }

    /// A job's row, unless it is there already; answers it.
    @discardableResult
    func load(job uid: UID, into model: inout StoreModel) throws(StoreError) -> JobCursor? {
        if let known = model.jobs[uid]?.cursor { return known }
        guard let job = try cursor(of: uid) else { return nil }
        model.add(job)
        return job
    }

    func load(object key: ObjectKey, into model: inout StoreModel) throws(StoreError) {
        if let found = try object(key) { model.add(found) }
    }

    /// The job of this name, if it is there, with its object and its row.
    func loadJob(
        named name: ObjectKey,
        into model: inout StoreModel
    ) throws(StoreError) -> JobCursor? {
        guard name.kind == .job, let object = try object(name), !object.isDeleted else {
            return nil
        }
        model.add(object)
        return try load(job: object.uid, into: &model)
    }

    func loadRuns(
        where condition: String,
        _ values: [SQLValue],
        into model: inout StoreModel
    ) throws(StoreError) {
        for run in try storedRuns(where: condition, values) { model.add(run) }
    }

    /// Looks from the newest back until it has them all: a job may keep millions of closed ones.
    func loadOpenRuns(of job: JobCursor, into model: inout StoreModel) throws(StoreError) {
        guard job.open > 0 else { return }
        try loadRuns(
            where: "uid=? AND state='open' ORDER BY instant DESC LIMIT ?",
            [.text(job.uid.text), .integer(job.open)],
            into: &model
        )
    }

    func loadTriggers(
        where condition: String,
        _ values: [SQLValue],
        into model: inout StoreModel
    ) throws(StoreError) {
        for waiting in try triggers(where: condition, values) { model.add(waiting) }
    }

    /// Open runs that are about to end, with their jobs, and of each job one trigger that waits:
    /// enough to know that something does.
    func loadEnding(_ runs: [StoredRun], into model: inout StoreModel) throws(StoreError) {
        for run in runs {
            model.add(run)
            let uid = run.record.key.job
            guard model.jobs[uid] == nil, try load(job: uid, into: &model) != nil else { continue }
            try loadTriggers(where: "uid=? LIMIT 1", [.text(uid.text)], into: &model)
        }
    }

    /// The list's head, its history's bounds, and what is counted.
    func loadMeta(into model: inout StoreModel) throws(StoreError) {
        let meta = try meta()
        model.epoch = meta.epoch
        model.head = meta.head
        model.floor = meta.floor.sequence
        model.counters.fenceFloor = meta.fenceFloor
        model.counters.writes = meta.writes
    }
}
