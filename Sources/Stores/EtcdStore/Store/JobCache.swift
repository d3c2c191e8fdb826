internal import LockLease
internal import Vocabulary

/// Jobs, sessions and calendars as this process last read or wrote them, to save a claim its read.
///
/// Reads are never served from the cache. Decisions based on it are written on the condition that
/// it is still current, so a stale entry only costs a second attempt.
struct JobCache {
    /// A calendar's state, without its body.
    struct Calendar {
        let record: ObjectRecord
        let revision: Int64
    }

    private struct CachedJob {
        var stored: EtcdSlice.StoredJob
        /// A generation number that changes when another process has written the job.
        var generation: Int
    }

    private struct CachedRun {
        let run: StoredRun
        /// The job's `generation` at the time this run was cached.
        let generation: Int
    }

    /// The maximum number of cached jobs, and of cached runs.
    private static let limit = 50_000
    private static let calendarLimit = 1_000

    private var jobs: [UID: CachedJob] = [:]
    private var runs: [RunID: CachedRun] = [:]
    private var lastGeneration = 0
    private(set) var calendars: [EtcdKey: Calendar] = [:]
    var sessions: [SessionID: SessionValue] = [:]
    /// The quota keys that existed at the last read.
    var quotas: Set<String> = []

    subscript(uid: UID) -> EtcdSlice.StoredJob? { jobs[uid]?.stored }

    /// An open run that this process wrote, with its job, unless another has written the job since.
    subscript(run: RunID) -> (run: StoredRun, job: EtcdSlice.StoredJob)? {
        guard let known = runs[run], let job = jobs[known.run.record.key.job],
            job.generation == known.generation
        else { return nil }
        return (known.run, job.stored)
    }

    mutating func remember(_ stored: EtcdSlice.StoredJob, of uid: UID) {
        guard stored.policy != nil, stored.cursor != nil else {
            jobs[uid] = nil
            return
        }
        if jobs[uid]?.stored.cursorRevision == stored.cursorRevision {
            jobs[uid]?.stored = stored
        } else {
            startGeneration(stored, of: uid)
        }
    }

    private mutating func startGeneration(_ stored: EtcdSlice.StoredJob, of uid: UID) {
        if jobs.count >= Self.limit { jobs = [:] }
        lastGeneration += 1
        jobs[uid] = CachedJob(stored: stored, generation: lastGeneration)
    }

    /// Caches the successful writes among `jobs`, and returns the jobs that had a conflict.
    mutating func remember(
        _ jobs: [JobWrite],
        _ steps: ArraySlice<OperationResponse>,
        at revision: Int64
    ) -> Set<UID> {
        var lost: Set<UID> = []
        for (job, step) in zip(jobs, steps) {
            if case .nested(isSuccess: true, _) = step {
                remember(job, at: revision)
            } else {
                forget(job.job)
                lost.insert(job.job)
            }
        }
        return lost
    }

    /// Caches a job that was written at `revision` with no other write in between.
    private mutating func remember(_ write: JobWrite, at revision: Int64) {
        var stored = write.after
        stored.cursorRevision = revision
        if jobs[write.job] == nil {
            startGeneration(stored, of: write.job)
        } else {
            jobs[write.job]?.stored = stored
        }
        guard let generation = jobs[write.job]?.generation else { return }
        if runs.count >= Self.limit { runs = [:] }
        for run in write.opened {
            runs[run.record.id] = CachedRun(run: run, generation: generation)
        }
        for run in write.closed { runs[run] = nil }
    }

    mutating func remember(_ calendar: ObjectRecord, at key: EtcdKey, revision: Int64) {
        if calendars.count >= Self.calendarLimit { calendars = [:] }
        var record = calendar
        record.body = []
        calendars[key] = Calendar(record: record, revision: revision)
    }

    mutating func forget(_ uid: UID) {
        jobs[uid] = nil
    }

    mutating func forget(calendar key: EtcdKey) {
        calendars[key] = nil
    }

    /// Evicts the jobs, `session` and all calendars, any of which may be stale after a conflict.
    mutating func forget(_ uids: [UID], session: SessionID?) {
        for uid in uids { jobs[uid] = nil }
        calendars = [:]
        if let session { sessions[session] = nil }
    }

    mutating func forgetAll() {
        jobs = [:]
        runs = [:]
        calendars = [:]
        sessions = [:]
    }
}
