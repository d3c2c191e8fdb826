// Puts a backup into a new cluster, a page at a time, while its members run.

internal import Documents
internal import JobList
package import LockLease
internal import Manifests
package import Vocabulary

/// Writes the store's part of a restore; every step can be repeated, through any master.
///
/// Add the ledger, runs and skipped times first, and then the objects in the order of the backup,
/// since a job starts as soon as it exists. Timers come last.
package struct Restore: OperationService {
    /// The key of the marker object that exists during a restore.
    ///
    /// It borrows the kind `keyring`, because every release can read that and backups leave it out.
    static let key = ObjectKey(tenant: "system", kind: .keyring, name: "restore")

    package let editor: Editor
    let caller: Caller

    /// Begins or resumes the restore of `backup`.
    ///
    /// The store moves to a new epoch, so that its revisions are higher than any in the cluster
    /// that was backed up. `release` is the one that made the backup.
    ///
    /// - Throws: If the cluster is not empty, or holds part of another backup.
    package func begin(_ backup: BackupIdentity, release: String? = nil) async throws {
        if let unfinished = try await editor.unfinishedRestore() {
            guard unfinished.mark == backup else { throw Problem.unfinished(unfinished.mark) }
        } else {
            try await requireEmptyCluster()
            let edit = Editor.put(JSON.bytes(backup.value), as: Self.key, expecting: .absent)
            try await commit(edit, auditing: "restore.begin", backup.id)
        }
        try await payloadForms.adoptDefault(ofBackupFrom: release)
        // Starting a new history twice would lose the runs of jobs that are already restored.
        if try await store.identify().head.revision.epoch <= backup.lastEpoch {
            _ = try await store.acceptHistory(beyond: backup.lastEpoch)
        }
        _ = await editor.tailer.catchUp()
    }

    func requireEmptyCluster() async throws {
        let used = try await store.firstObject { $0.key.kind.manifestKind != nil }
        guard let used else { return }
        let (key, kind) = (used.key, used.key.kind.rawValue)
        throw Problems.restores.clusterNotEmpty(used.isDeleted, kind, key.name, key.tenant)
    }

    /// The backup with `id` that is being restored.
    ///
    /// - Throws: If its restore has not begun, or is over.
    package func backup(_ id: String) async throws -> BackupIdentity {
        guard let marker = try await editor.unfinishedRestore()?.mark, marker.id == id
        else {
            throw Problems.restores.noRestoreInProgress()
        }
        return marker
    }

    /// Records runs and skips; see ``LeaseStore/restore(past:)``.
    package func add(_ past: [RunEvent]) async throws {
        try await store.restore(past: past)
    }

    /// Adds timers to their jobs, which must be restored first; ignores those of deleted jobs.
    package func add(_ timers: [TimerRecord]) async throws {
        for (job, own) in Dictionary(grouping: timers, by: \.id.job) {
            let order = TimerOrder(.restore(own), of: job)
            _ = try await store.timers(order, posting: [])
        }
    }

    /// Writes ledger entries, such as tenants, users and the audit log, replacing existing ones.
    package func add(_ entries: [LedgerEntry]) async throws {
        do {
            try await ledger.post(entries.map { .put($0.key, $0.value) })
        } catch {
            throw error.problem.naming(largestOf: entries.map { Piece($0) })
        }
    }

    private func commit(_ edit: ObjectEdit, auditing action: String, _ id: String) async throws {
        let entry = AuditEntry(action, id, by: caller.source, at: clock.now)
        _ = try await editor.commit([edit], as: caller, posting: [.audit(entry)])
    }

    /// Commits the `objects` that the cluster does not have yet, in one revision.
    ///
    /// - Returns: The keys that other objects already use in this cluster; those objects stay.
    package func add(
        _ objects: [SavedObject],
        from backup: BackupIdentity
    ) async throws -> [ObjectKey] {
        var edits: [ObjectEdit] = []
        var taken: [ObjectKey] = []
        let present = try await uids(of: objects.map(\.record.key))
        for object in try await withoutRemovedTenants(objects) {
            let record = object.record
            if let uid = present[record.key] {
                if uid != record.uid, !record.isDeleted { taken.append(record.key) }
                continue
            }
            let policy = record.salvagedJob.map { ClaimPolicy($0) }
            edits.append(object.edit(from: backup, policy: policy))
        }
        // If a previous call has restored a job, the missed times end at the time of that call.
        let restoredJob = objects.first {
            $0.record.key.kind == .job && !$0.record.isDeleted
                && present[$0.record.key] == $0.record.uid
        }
        var until = clock.now
        if let restoredJob { until = try await restoreTime(of: restoredJob) ?? backup.createdAt }
        // Skip validation: a job that was unreadable in the old cluster must not block the others.
        do {
            if !edits.isEmpty {
                _ = try await editor.commit(edits, as: caller)
            }
        } catch {
            throw error.problem.naming(largestOf: objects.map { Piece($0) })
        }
        try await recordMissedTimes(of: objects, during: (backup.createdAt, until))
        return taken
    }

    /// When `job` was restored; `nil` if that is not recorded.
    ///
    /// Restoring a job marks the time between the backup and the restore as skipped, so this is the
    /// end of that skipped range.
    private func restoreTime(of job: SavedObject) async throws -> Instant? {
        let first = job.cursor + .milliseconds(1)
        let uid = job.record.uid
        let skips = try await store.skips(of: uid, from: first, through: first, limit: 10)
        return skips.first { $0.reason == .history && $0.from == job.cursor }?.through
    }

    /// Records the jobs that came due since the backup; their calendars must be restored first.
    private func recordMissedTimes(
        of objects: [SavedObject],
        during gap: (since: Instant, until: Instant)
    ) async throws {
        guard objects.contains(where: { $0.record.key.kind == .job }) else { return }
        _ = await editor.tailer.catchUp()
        var missed: [ObjectKey] = []
        for saved in objects where saved.record.key.kind == .job && !saved.record.isDeleted {
            guard let job = saved.record.salvagedJob, !job.isPing else { continue }
            let schedule = try await editor.schedules.schedule(of: saved.record, job)
            // The job has missed a time if its first one after the backup is already past.
            let next = job.next(after: max(saved.cursor, saved.record.updatedAt), by: schedule)
            if (next ?? .endOfTime) <= clock.now { missed.append(saved.record.key) }
        }
        guard !missed.isEmpty else { return }
        try await add(
            DroppedWork.entries(.scheduledTimes, of: missed, during: gap, addedTo: ledger)
        )
    }

    /// `objects` without the tombstones of removed tenants.
    ///
    /// If restored, those would be newer than the removal, and seem to belong to the next tenant.
    private func withoutRemovedTenants(_ objects: [SavedObject]) async throws -> [SavedObject] {
        var removals: [String: TenantRemoval] = [:]
        for tenant in Set(objects.map(\.record).filter(\.isDeleted).map(\.key.tenant)) {
            removals[tenant] = try await editor.tenancy.removal(of: tenant)
        }
        return objects.filter { removals[$0.record.key.tenant]?.hides($0.record) != true }
    }

    /// The stored uids for `keys`; a page's keys are adjacent, so a few reads find them all.
    private func uids(of keys: [ObjectKey]) async throws -> [ObjectKey: UID] {
        var found: [ObjectKey: UID] = [:]
        var rest = keys.sorted()[...]
        while let first = rest.first {
            found[first] = try await store.object(first)?.uid
            let following = try await store.snapshot(after: first, limit: rest.count).records
            for record in following { found[record.key] = record.uid }
            guard let last = following.last?.key else { break }
            rest = rest.drop { $0 <= last }
        }
        return found
    }

    /// Ends the restore of backup `id` if it is in progress, and returns the job list's revision.
    package func finish(_ id: String) async throws -> Revision {
        if let (marker, record) = try await editor.unfinishedRestore() {
            guard marker.id == id else { throw Problem.unfinished(marker) }
            try await commit(Editor.delete(record), auditing: "restore.finish", id)
        }
        _ = await editor.tailer.catchUp()
        return try await editor.storeRevision()
    }
}

extension Problem {
    /// The error for a request that must wait until a restore has finished.
    static func unfinished(_ backup: BackupIdentity) -> Self {
        Problems.restores.restoreUnfinished(backup.id, backup.createdAt)
    }
}

extension Editor {
    /// The backup whose restore is unfinished, and the marker object that records this.
    func unfinishedRestore() async throws -> (mark: BackupIdentity, record: ObjectRecord)? {
        guard let record = try await recordOrTombstone(Restore.key) else { return nil }
        return JSON.parseIfValid(record.body).flatMap { BackupIdentity($0) }.map { ($0, record) }
    }

    /// The error caused by an unfinished restore, according to this member's replica.
    package func restoreProblem() async throws -> Problem? {
        guard let record = try await replica.object(Restore.key), !record.isDeleted,
            let body = JSON.parseIfValid(record.body)
        else { return nil }
        return BackupIdentity(body).map { .unfinished($0) }
    }
}
