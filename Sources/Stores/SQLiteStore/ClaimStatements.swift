internal import LockLease
internal import SQLite
internal import Vocabulary

/// The statements that every claim runs, held directly because looking one up by its text would
/// cost as much as running it.
struct ClaimStatements {
    private let selectJob: Statement
    private let updateJob: Statement
    private let insertRun: Statement

    init(_ connection: Connection) throws(SQLiteError) {
        selectJob = try connection.prepare("SELECT \(JobCursor.columns) FROM cursor WHERE uid=?")
        updateJob = try connection.prepare("UPDATE cursor SET at=?, fence=?, open=? WHERE uid=?")
        insertRun = try connection.prepare(
            """
            INSERT INTO run(id, uid, instant, shard, shards, attempt, tenant, name, cause, detail,
            by_hand, retries, losses, fence, epoch, sequence, node, session, state, claimed_at)
            VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)
            """
        )
    }

    /// Reads the job's row.
    ///
    /// The outer `nil` means that there is no such job, and the inner one that its row is invalid.
    func cursor(of job: UID) throws(SQLiteError) -> JobCursor?? {
        try selectJob.first({ $0.put(job.text) }, row: { row in row.decoded { $0.job($1) } })
    }

    /// Saves the job's position in its schedule, its fencing token and its number of open runs.
    func move(_ job: JobCursor) throws(SQLiteError) {
        try updateJob.run { values in
            values.put(job.at.unixMilliseconds)
            values.put(job.fence.rawValue)
            values.put(job.open)
            values.put(job.uid.text)
        }
    }

    /// Inserts the record of a newly claimed run.
    func open(_ run: StoredRun) throws(SQLiteError) {
        let (record, lineage) = (run.record, run.lineage)
        try insertRun.run { values in
            values.put(record.id.text)
            values.put(record.key.job.text)
            values.put(record.key.scheduledTime.unixMilliseconds)
            values.put(record.key.shard.index)
            values.put(record.key.shard.count)
            values.put(record.key.attempt)
            values.put(record.name.tenant)
            values.put(record.name.name)
            values.put(record.cause.word)
            values.put(record.cause.detail)
            values.put(lineage.isManual ? 1 : 0)
            values.put(lineage.retries)
            values.put(lineage.losses)
            values.put(record.fence.rawValue)
            values.put(.epoch(record.revision))
            values.put(.sequence(record.revision))
            values.put(record.node.text)
            values.put(record.session.rawValue)
            values.put(record.state.rawValue)
            values.put(record.claimedAt.unixMilliseconds)
        }
    }
}
