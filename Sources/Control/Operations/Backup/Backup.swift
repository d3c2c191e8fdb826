package import LockLease
internal import Manifests
internal import Messages
package import Vocabulary

/// Reads a running cluster's store for a backup; it is stateless, so any master can serve a page.
///
/// Read the objects first, then the skips, then the runs. The backup then has a run or a skip for
/// every scheduled time up to a job's saved cursor, even as jobs run.
package struct Backup: OperationService {
    /// Where a page of skips begins.
    package struct SkipCursor: Equatable, Sendable {
        /// The last object examined; `nil` at the start.
        package let job: ObjectKey?
        /// The time from which that job has more skips to read.
        package let from: Instant?

        package init(job: ObjectKey?, from: Instant? = nil) {
            self.job = job
            self.from = from
        }
    }

    private static let objectLimit = 200
    private static let entryLimit = 500
    private static let skipLimit = 1_000
    /// The page size; restoring a page commits each body twice, and etcd allows 1.5 MiB.
    static let pageBytes = 256 << 10
    /// The time limit for a page of skipped times, which takes one store call per job.
    private static let timeLimit = Duration.seconds(3)
    private static let endOfTime = Instant(unixSeconds: 253_402_300_799)  // The end of 9999.

    package let editor: Editor

    /// Starts a backup and returns its identity.
    ///
    /// - Throws: If a restore is unfinished, since the backup would be partial but look complete.
    package func begin() async throws -> BackupIdentity {
        if let unfinished = try await editor.unfinishedRestore() {
            throw Problem.unfinished(unfinished.mark)
        }
        let revision = try await editor.storeRevision()
        return BackupIdentity(id: RequestID.random.text, createdAt: clock.now, revision: revision)
    }

    /// The objects after `key`, and the key to continue after, which is `nil` at the end.
    ///
    /// `start` is the job list's revision when the backup began.
    package func objects(
        after key: ObjectKey?,
        since start: Revision
    ) async throws -> (objects: [SavedObject], next: ObjectKey?) {
        let all = try await store.snapshot(after: key, limit: Self.objectLimit)
        var budget = ByteBudget(Self.pageBytes)
        let fitting = all.records.prefix { budget.spend($0.body.count) }
        let page = all.records.prefix(max(1, fitting.count))
        // A deleted job still has its runs.
        let records = page.filter { $0.isDeleted ? $0.key.kind == .job : $0.key.kind.isBackedUp }
        let jobs = records.filter { $0.key.kind == .job }
        let cursors = try await store.cursors(of: jobs.map(\.uid))
        let keys = Set(records.map(\.key))
        let named = try await newReferents(of: records, since: start)
        let objects = (named.filter { !keys.contains($0.key) } + records).map {
            SavedObject($0, cursor: cursors[$0.uid] ?? $0.updatedAt)
        }
        if page.isEmpty { try await requireNoRename(since: start) }  // All objects were read.
        return (objects, page.last?.key)
    }

    /// Throws if a job was renamed since `start`, as paging by name could repeat or miss it.
    private func requireNoRename(since start: Revision) async throws {
        let head = try await editor.storeRevision()
        var last: Revision? = start
        while let revision = last, revision < head {
            let batches = try await store.changes(after: revision, limit: 20)
            if let left = batches.flatMap(\.records).first(where: \.isLeftByRename) {
                throw Problems.renames.duringBackup(left.key.name)
            }
            last = batches.last?.position.revision
        }
    }

    /// The objects newer than `start` that `records` refer to, and that earlier pages may lack.
    private func newReferents(
        of records: [ObjectRecord],
        since start: Revision
    ) async throws -> [ObjectRecord] {
        var keys: Set<ObjectKey> = []
        for record in records where record.revision > start {
            // Leave out jobs, which would need their cursors and their own references too.
            let named = Reference.all(in: record.body, of: record.key).filter { $0.kind != .job }
            // Pages are in key order, so an object with a greater key is still to come.
            keys.formUnion(named.map { $0.key(in: record.key.tenant) }.filter { $0 < record.key })
        }
        var referents: [ObjectRecord] = []
        for key in keys.sorted() {
            guard let record = try await editor.current(key) else { continue }
            if record.revision > start { referents.append(record) }
        }
        return referents
    }

    /// The skips from `cursor` on, and the place to continue at, which is `nil` at the end.
    ///
    /// A scheduled run that still waits to start counts as skipped.
    package func skips(
        at cursor: SkipCursor
    ) async throws -> (skips: [RunEvent], next: SkipCursor?) {
        // The previous page ended within this job, so return only its further skips.
        if let key = cursor.job, let from = cursor.from, let job = try await store.object(key) {
            let rest = try await skips(of: job, from: from)
            return (rest.skips, rest.next)
        }
        let page = try await store.snapshot(after: cursor.job, limit: Self.objectLimit).records
        var found: [RunEvent] = []
        let deadline = clock.now + Self.timeLimit
        let waiting = try await store.startOutlook(perJob: 1).waitingJobs
        for job in page where job.key.kind == .job {
            if waiting.contains(job.uid) {
                found += try await store.pendingStarts(of: job.uid).compactMap(\.savedSkip)
            }
            let first = try await skips(of: job, from: .epoch)
            found += first.skips
            guard found.count < Self.skipLimit, clock.now < deadline else {
                return (found, first.next)
            }
        }
        return (found, page.last.map { SkipCursor(job: $0.key) })
    }

    private func skips(
        of job: ObjectRecord,
        from: Instant
    ) async throws(StoreError) -> (skips: [RunEvent], next: SkipCursor) {
        let ranges =
            try await store
            .skips(of: job.uid, from: from, through: Self.endOfTime, limit: Self.skipLimit)
        let last = ranges.count == Self.skipLimit ? ranges.last?.through : nil  // `nil`: no more.
        let next = SkipCursor(job: job.key, from: last?.advanced(by: .milliseconds(1)))
        return (ranges.map { .skipped(job.uid, job.key, $0) }, next)
    }

    /// The entries that the restored cluster needs besides those of this cluster's ledger.
    package func additionalEntries() async throws -> [LedgerEntry] {
        try await droppedWorkEntries() + payloadForms.unrecordedDefault()
    }

    /// Entries for the restored cluster that name jobs with waiting starts or failure incidents.
    ///
    /// A backup contains neither, so these entries tell the operator what the restore has lost.
    private func droppedWorkEntries() async throws -> [LedgerEntry] {
        var waiting: [ObjectKey] = []
        for job in try await store.startOutlook(perJob: 1).waitingJobs {
            if let record = try await editor.replica.object(uid: job) { waiting.append(record.key) }
        }
        waiting.sort()
        // Incidents of other kinds need no entry: the new cluster detects them again.
        let failing = try await messageLog.incidents(in: nil)
            .filter {
                $0.isListed && $0.healthySince == nil
                    && [.failed, .lost, .notStarted, .refused].contains($0.topic.kind)
            }
            .compactMap(\.topic.job)
        return try await DroppedWork.entries(.waitingStarts, of: waiting, addedTo: ledger)
            + DroppedWork.entries(.incidents, of: failing, addedTo: ledger)
    }

    /// At most `limit` runs of all tenants that are older than `run`, newest first.
    package func runs(before run: RunID?, limit: Int) async throws -> [RunRecord] {
        try await store.runs(.matching(before: run, limit: limit))
    }

    /// A page of timers after `last`, in any state; an empty page is the end.
    ///
    /// Finished timers are included because they keep a retried request from starting anything.
    package func timers(after last: TimerID?) async throws -> [TimerRecord] {
        var page: [TimerRecord] = []
        var budget = ByteBudget(Self.pageBytes)
        let first = TimerQuery.all(after: last, limit: TimerPage.countLimit)
        try await store.scanTimers(from: first, bytes: Self.pageBytes) { timer in
            let fits = budget.spend(timer.bytes.count + TimerKey.byteLimit)
            if fits || page.isEmpty { page.append(timer) }
            return fits
        }
        return page
    }

    /// A page of the ledger (tenants, users, audit log and so on) after `key`; empty at the end.
    package func ledger(after key: String) async throws -> [LedgerEntry] {
        var page: [LedgerEntry] = []
        var budget = ByteBudget(Self.pageBytes)
        for (after, before, count) in Self.ledgerRanges {
            var range = LedgerRange(under: max(key, after))
            range.before = before
            while range.after < range.before, page.count < Self.entryLimit {
                let entries = try await ledger.entries(in: range, limit: count)
                for entry in entries {
                    guard page.count < Self.entryLimit,
                        budget.spend(entry.value.count) || page.isEmpty
                    else { return page }
                    page.append(entry)
                }
                guard entries.count == count, let last = entries.last else { break }
                range.after = last.key
            }
        }
        return page
    }

    /// The ledger ranges that a backup includes, each with the number of entries to read at once.
    ///
    /// They cover all keys but those under `local/`, such as messages. The last has the old job
    /// versions, which may have megabytes each; a store limits a read only by its entry count.
    private static let ledgerRanges: [(after: String, before: String, count: Int)] = [
        ("", "local/", entryLimit),
        (LedgerRange(under: "local/").before, EditTrail.versionsPrefix, entryLimit),
        (EditTrail.versionsPrefix, LedgerRange(under: "").before, EditTrail.versionsAtOnce),
    ]
}
