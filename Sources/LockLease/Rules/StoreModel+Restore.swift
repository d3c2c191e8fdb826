// Restoring the objects, runs and skips of a backup into another store.

package import Vocabulary

/// The saved state of a restored object, and the backup that it comes from.
struct ObjectOrigin: Equatable, Sendable {
    let saved: SavedObject
    /// The job settings that the store enforces; `nil` for a deleted job or another object.
    let policy: ClaimPolicy?
    let backup: BackupIdentity

    /// Returns the saved record with a revision of this store.
    ///
    /// - Throws: A conflict if the name exists, even as a tombstone: a repeated restore must
    ///   neither undo an edit nor move a cursor back.
    func record(
        in revision: Revision,
        replacing current: ObjectRecord?
    ) throws(StoreError) -> ObjectRecord {
        var record = saved.record
        guard current == nil else {
            throw .conflict(EditConflict(key: record.key, expected: .absent, current: current))
        }
        record.revision = revision
        return record
    }
}

extension StoreModel {
    /// Makes a restored job resume after every scheduled time that the old cluster may have run.
    mutating func restoreJob(_ record: ObjectRecord, from origin: ObjectOrigin) {
        var job = JobCursor(absent: record.uid, record.key, since: record.updatedAt)
        // This store's clock may be behind the old one's.
        job.at = max(now, origin.backup.createdAt, origin.saved.cursor)
        job.fence = max(counters.minimumFence, origin.backup.minimumFence(at: now))
        job.revision = record.revision
        job.digest = record.digest
        if let policy = origin.policy { (job.policy, job.deletedAt) = (policy, nil) }
        jobs[job.uid, default: Job(cursor: job)].cursor = job
        // The backup cannot tell what ran after its cursor, so record those times as unknown.
        guard !job.isDeleted, origin.saved.cursor < job.at else { return }
        let unknown = StoreHistory.unknown(from: origin.saved.cursor, through: job.at)
        jobs[job.uid]?.skips[job.at] = StoredSkip(range: unknown, at: now)
    }

    /// Adds a backup's runs and skipped times; runs that were still open become lost.
    package mutating func restore(past: [RunEvent], at now: Instant) {
        self.now = now
        for event in past {
            if jobs[event.job] == nil { add(JobCursor(absent: event.job, event.name, since: now)) }
            switch event {
            case .claimed(let run), .ended(let run, _): restore(run)
            case .skipped(let job, _, let range):
                jobs[job]?.skips[range.through] = StoredSkip(range: range, at: now)
            }
        }
        if !past.isEmpty { countWrite() }
    }

    private mutating func restore(_ saved: RunRecord) {
        guard runs[saved.id] == nil else { return }
        var run = saved
        if run.state.isOpen {
            run.state = .lost
            run.ending = RunEnding(Reasons.endings.openInBackup(), unconfirmedEnd: .nodeSilent)
            run.finishedAt = max(now, run.claimedAt)
        }
        add(StoredRun(record: run, lineage: Lineage()))
    }
}

extension JobCursor {
    /// Creates the row of a job that has records but is not yet, or no longer, in the job list.
    ///
    /// The job cannot be claimed. Pruning keeps its records until it removes them with the row.
    fileprivate init(absent uid: UID, _ name: ObjectKey, since: Instant) {
        self.init(
            uid: uid,
            name: name,
            revision: .zero,
            policy: .closed,
            digest: .zero,
            at: since,
            fence: FencingToken(0),
            open: 0,
            deletedAt: since
        )
    }
}

extension ClaimPolicy {
    /// Placeholder settings that start nothing and keep all runs, for a job whose own are unknown.
    static var closed: Self {
        var policy = Self(isEnabled: false)
        policy.keep.runs = Int(Int32.max)
        policy.keep.age = .seconds(3_650 * 86_400)
        return policy
    }
}

extension [RunEvent] {
    /// The jobs that the events are about, each once and in order.
    package var jobs: [UID] { Set(map(\.job)).sorted() }

    package var runIDs: [RunID] {
        compactMap { event in
            switch event {
            case .claimed(let run), .ended(let run, _): run.id
            case .skipped: nil
            }
        }
    }
}
