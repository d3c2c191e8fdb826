// Deleting data that is past its retention period.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Deletes expired data page by page, which is safe because no concurrent call can need it.
    package func prune(_ retention: StoreRetention) async throws(StoreError) -> Int {
        try await ready()
        let now = gateway.clock
        let jobs = try await allJobs()
        var count = try await pruneRuns(jobs, at: now)
        count += try await pruneSkips(before: now - retention.skips)
        count += try await pruneSessions(at: now)
        count += try await pruneTombstones(jobs, before: now - retention.tombstones)
        count += try await pruneBatches(keeping: retention.batches)
        try await pruneRequests()
        try await deleteReservations()
        do throws(StoreError) { try await updateRunIndex() } catch {
            // A full etcd accepts deletions but no index writes. Claims already report that state.
            guard case .full = error else { throw error }
        }
        return count
    }

    /// Reads the two keys of every job: its run state (cursor) and its settings (policy).
    func allJobs() async throws(StoreError) -> [UID: EtcdSlice.StoredJob] {
        var storedJobs: [UID: EtcdSlice.StoredJob] = [:]
        try await allPages(under: keys.jobs) { entries in
            for entry in entries {
                try decoding("the key \(entry.key)") {
                    let (uid, rest) = try keys.jobAndRest(entry.key, under: keys.jobs)
                    if rest == [StoreKeys.cursorSuffix] {
                        storedJobs[uid, default: .init()].cursor = try CursorValue(entry.value)
                        storedJobs[uid, default: .init()].cursorRevision = entry.modified
                    } else {
                        storedJobs[uid, default: .init()].policy = try JobHeaderValue(entry.value)
                        storedJobs[uid, default: .init()].policyRevision = entry.modified
                    }
                }
            }
        }
        return storedJobs
    }

    /// Sends the deletions in transactions of up to 100 operations.
    private func remove(_ operations: [KeyOperation]) async throws(StoreError) {
        for batch in operations.slices(ofAtMost: 100) {
            _ = try await send(EtcdTransaction(success: Array(batch)))
        }
    }

    /// Deletes closed runs past their job's retention, using the newest-first index by job.
    private func pruneRuns(
        _ jobs: [UID: EtcdSlice.StoredJob],
        at now: Instant
    ) async throws(StoreError) -> Int {
        var removed = 0
        var current: (job: UID, pruner: RunPruner)?
        try await allPages(under: keys.closed, size: 1_000) { entries in
            var operations: [KeyOperation] = []
            for entry in entries {
                let (uid, id) = try decoding("a closed run") {
                    let (uid, encodedID) = try keys.jobAndRest(entry.key, under: keys.closed)
                    return (uid, try keys.runID(encodedID))
                }
                let summary = try closedRun(entry).summary
                guard let keep = jobs[uid]?.policy?.policy.keep else { continue }
                if current?.job != uid {
                    current = (uid, RunPruner(keeping: keep.runs, for: keep.age, at: now))
                }
                let isExpired = current?.pruner.shouldPrune(
                    finishedAt: summary.finishedAt,
                    isFailure: summary.isFailure
                )
                guard isExpired == true else { continue }
                operations += [.delete(entry.key), .delete(keys.run(id))]
                removed += 1
            }
            try await remove(operations)
        }
        return removed
    }

    private func pruneSkips(before oldest: Instant) async throws(StoreError) -> Int {
        var removed = 0
        try await allPages(under: keys.skips, size: 1_000) { entries in
            let old = try entries.filter { try skip($0).at < oldest }
            removed += old.count
            try await remove(old.map { .delete($0.key) })
        }
        return removed
    }

    /// Deletes sessions that ended long ago and have no open runs, a state that cannot change.
    private func pruneSessions(at now: Instant) async throws(StoreError) -> Int {
        let oldest = now - deadSessionRetention
        var old: [KeyEntry] = []
        let revision = try await allPages(under: keys.deadSession) { entries in
            for entry in entries {
                let end = try decoding("a session") { try SessionValue(entry.value).end }
                if let end, end.at < oldest { old.append(entry) }
            }
        }
        let ids = try decoding("a session") { try old.map { try keys.lastNumber($0.key) } }
        let ranges = ids.map { KeyRange.all(under: keys.open(by: SessionID($0)), .countOnly) }
        let openRuns = try await read(ranges, at: revision).responses.map(\.count)
        let gone = zip(old, openRuns).filter { _, count in count == 0 }
        try await remove(gone.map { session, _ in .delete(session.key) })
        return gone.count
    }

    // MARK: Tombstones

    /// Removes the remains of jobs and other objects deleted before `oldest`; returns how many.
    private func pruneTombstones(
        _ jobs: [UID: EtcdSlice.StoredJob],
        before oldest: Instant
    ) async throws(StoreError) -> Int {
        var kept = Set(jobs.keys)  // A job's tombstone stays until its data is purged.
        for (uid, stored) in jobs.sorted(by: { $0.key < $1.key }) {
            guard let deletedAt = stored.policy?.deletedAt, deletedAt < oldest,
                stored.cursor?.open.count == 0
            else { continue }
            if try await purge(uid, stored) { kept.remove(uid) }
        }
        var gone: [KeyEntry] = []
        try await allPages(under: keys.objects) { entries in
            for entry in entries {
                let record = try decoding("an object") { try ObjectRecord(entry.value) }
                guard record.isDeleted, record.updatedAt < oldest, !kept.contains(record.uid)
                else { continue }
                gone.append(entry)
            }
        }
        var removed = 0
        for entry in gone {
            // Delete only if the name has not been reused: a commit would have rewritten the key.
            let steps: [KeyOperation] = [.delete(entry.key), .touch(keys.head)]
            if try await send(steps, if: [.modified(entry.key, at: entry.modified)]) {
                removed += 1
            }
        }
        return removed
    }

    /// Removes a deleted job's data, and saves its fencing token for any job that reuses the name.
    private func purge(_ uid: UID, _ stored: EtcdSlice.StoredJob) async throws(StoreError) -> Bool {
        // Delete the records first: they cannot be found once the job's keys are gone.
        try await removeAll(under: keys.closed(of: uid)) { [keys.run(try closedRun($0).id)] }
        try await removeAll(under: keys.skips(of: uid)) { _ in [] }
        try await removeAll(under: keys.waiting(of: uid)) { entry in
            let waiting = try decode(waiting: entry).pendingStart
            return [keys.due(waiting.id, at: waiting.notBefore)]
        }
        let slice = try await readHead()
        var head = slice.head
        head.fenceFloor = max(head.fenceFloor, stored.cursor?.fence ?? head.fenceFloor)
        let transaction = EtcdTransaction(
            conditions: [
                slice.unchanged(keys.head), .modified(keys.policy(uid), at: stored.policyRevision),
                .modified(keys.cursor(uid), at: stored.cursorRevision),
            ],
            success: [
                .put(keys.head, head.bytes), .delete(keys.policy(uid)), .delete(keys.cursor(uid)),
            ]
        )
        cache.forget(uid)
        return try await send(transaction).isSuccess
    }

    /// Deletes the entries of `index`, each with the keys that it refers to.
    private func removeAll(
        under index: EtcdKey,
        and referred: (KeyEntry) throws -> [EtcdKey]
    ) async throws(StoreError) {
        try await allPages(under: index, size: 500) { entries in
            try await remove(entries.flatMap { try [$0.key] + referred($0) }.map { .delete($0) })
        }
    }

    // MARK: Commits

    /// Deletes all but the newest `kept` commits from the job list's change log.
    private func pruneBatches(keeping kept: Int) async throws(StoreError) -> Int {
        var rounds = 0
        while true {
            let slice = try await readHead()
            var head = slice.head
            let lastToDelete = Int64(clamping: head.head.revision.sequence) - Int64(max(1, kept))
            guard lastToDelete > 0 else { return 0 }
            // Record the new bound in the head first, and only then delete the commits up to it.
            if UInt64(lastToDelete) > head.prunedThrough {
                head.prunedThrough = UInt64(lastToDelete)
                let isUnchanged = slice.unchanged(keys.head)
                guard try await send([.put(keys.head, head.bytes)], if: [isUnchanged]) else {
                    rounds += 1
                    try await backOff(rounds, "deleting old changes to the job list")
                    continue
                }
            }
            return try await remove(under: keys.batches, before: keys.batch(head.prunedThrough + 1))
        }
    }

    /// Deletes the keys under `prefix` that sort before `end`, and returns their number.
    func remove(under prefix: EtcdKey, before end: EtcdKey) async throws(StoreError) -> Int {
        var removed = 0
        try await pages(under: prefix, size: 500, .keysOnly) { entries in
            let old = entries.filter { $0.key < end }
            removed += old.count
            try await remove(old.map { .delete($0.key) })
            return old.count == entries.count
        }
        return removed
    }
}
