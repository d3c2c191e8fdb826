// The job list in etcd: its commits, and its head, the newest one.
//
// A slice is the part of the store that a call has read into memory.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    /// The most jobs that a commit checks for concurrent changes to their cursors (run state).
    ///
    /// A larger commit checks only the job list's head and the jobs that it renames or recreates.
    /// It may thus miss a new pending start, so it always raises the counter that signals them.
    private static let comparedJobs = 90
    /// The fewest operations that a commit's conditions must leave for its nested writes.
    private static let smallestWidth = 16

    package func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> ChangeBatch {
        try await ready()
        var rounds = 0
        while true {
            let dedupKeys = requestKeys(id)
            var slice = slice()
            let kept = try await load(edits, dedupKeys, into: &slice)
            if let kept { return try await committed(kept, id, head: slice.head) }
            var model = slice.model
            let batch = try model.commit(edits, id: id, author: author, at: gateway.clock)
            guard !batch.records.isEmpty else { return batch }
            try await post(writes, &slice, &model)
            if try await write(slice, model, batch, dedupKeys) { return batch }
            rounds += 1
            try await backOff(rounds, "commit \(id)")
        }
    }

    /// Returns the changes that an earlier attempt of request `id` already committed.
    private func committed(
        _ kept: RequestOutcomeValue,
        _ id: RequestID,
        head: HeadValue
    ) async throws(StoreError) -> ChangeBatch {
        let gone = StoreError.compacted(
            oldest: Revision(epoch: head.epoch, sequence: head.prunedThrough)
        )
        // A move to another store does not copy the change log.
        if case .moved = kept { throw gone }
        guard case .commit(let sequence) = kept else {
            throw .reused(id)
        }
        guard let found = try await entry(keys.batch(sequence)) else { throw gone }
        return try decoding("commit \(sequence)") { try ChangeBatch(found.value) }
    }

    // MARK: What a commit reads

    /// Loads the data that `edits` affect, or returns the request's deduplication record, if any.
    private func load(
        _ edits: [ObjectEdit],
        _ dedupKeys: [EtcdKey],
        into slice: inout EtcdSlice
    ) async throws(StoreError) -> RequestOutcomeValue? {
        let names = Array(Set(edits.flatMap(\.keys))).sorted()
        let fixed: [KeyRange] = [.one(keys.head), .one(keys.counters)]
        let first = try await read(
            fixed + dedupKeys.map(KeyRange.one) + names.map { .one(keys.object($0)) }
        )
        try decoding("the job list's head") { try slice.add(head: first.responses[0]) }
        try add(counters: first.responses[1], in: &slice)
        // Responses 2 and 3 are those of the two `dedupKeys`; the objects follow.
        if let kept = try recordedResult(dedupKeys, first.responses[2..<4], in: &slice) {
            return kept
        }
        for (name, response) in zip(names, first.responses[4...]) {
            try add(object: name, response, in: &slice)
        }
        slice.revision = first.revision
        try await load(jobsOf: names, edits, into: &slice)
        return nil
    }

    private func load(
        jobsOf names: [ObjectKey],
        _ edits: [ObjectEdit],
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let jobs = names.filter { $0.kind == .job }.compactMap { slice.model.objects[$0]?.uid }
        let reading = try await read(jobs.map { .all(under: keys.job($0)) }, at: slice.revision)
        for (uid, response) in zip(jobs, reading.responses) {
            try decoding("job \(uid)") { try slice.add(job: uid, response) }
            guard slice.model.jobs[uid] != nil else {
                throw .corrupt("etcd, prefix \(settings.prefix): job \(uid) has no state record")
            }
        }
        let deleted = Set(
            edits.filter { $0.change == .delete }.compactMap { slice.model.objects[$0.key]?.uid }
        )
        try await load(firstPendingStartsOf: jobs.filter { !deleted.contains($0) }, into: &slice)
        for uid in jobs where deleted.contains(uid) && slice.hasPendingStarts(uid) {
            try await load(pendingStartsOf: uid, into: &slice)
        }
    }

    // MARK: What a commit writes

    /// Sends a commit in one transaction; returns `false` if it conflicted with another writer.
    private func write(
        _ slice: EtcdSlice,
        _ model: StoreModel,
        _ batch: ChangeBatch,
        _ dedupKeys: [EtcdKey]
    ) async throws(StoreError) -> Bool {
        var model = model
        let delta = StoreDelta(from: slice.model, to: model)
        let compared = slice.storedJobs.keys.sorted()
        let comparesAll = compared.count <= Self.comparedJobs
        if !comparesAll, model.counters.startPulse == slice.model.counters.startPulse {
            model.counters.startPulse += 1
        }
        let dedupRecord = RequestOutcomeValue.commit(batch.position.revision.sequence)
        var transaction = EtcdTransaction(
            conditions: [slice.unchanged(keys.head)] + dedupKeys.map(slice.unchanged)
                + slice.ledgerConditions
        )
        var operations: [KeyOperation] = [
            .put(keys.head, slice.headValue(of: model).bytes),
            .put(keys.batch(batch.position.revision.sequence), batch.bytes),
            .put(dedupKeys[0], dedupRecord.bytes),
        ]
        if let pulses = slice.pulseWrite(to: model) { operations.append(pulses) }
        operations += delta.objects.put.map { .put(keys.object($0.key), $0.value.bytes) }
        for uid in compared where comparesAll || slice.isRenamedOrRecreated(uid, in: delta) {
            transaction.conditions.append(slice.unchanged(cursorOf: uid))
        }
        operations += slice.policyWrites(delta) + delta.ledgerOperations(keys)
        let width = EtcdTransaction.width - transaction.conditions.count
        guard width >= Self.smallestWidth else {
            throw .tooLarge(
                """
                with etcd, one change can rename, or delete and recreate, at most 100 jobs. \
                Apply the change in smaller parts
                """
            )
        }
        transaction.success = EtcdTransaction.grouped(
            operations,
            width: width - EtcdSlice.pulseWidth
        )
        guard try await send(transaction, movingPulsesOf: slice, to: model).isSuccess else {
            return false
        }
        for entry in delta.cursors.put { cache.forget(entry.key) }
        for entry in delta.objects.put { cache.forget(calendar: keys.object(entry.key)) }
        return true
    }

    // MARK: Reading the list

    package func object(_ key: ObjectKey) async throws(StoreError) -> ObjectRecord? {
        try await ready()
        guard let entry = try await entry(keys.object(key)) else { return nil }
        return try decoding("\(key)") { try ObjectRecord(entry.value) }
    }

    package func changes(
        after revision: Revision,
        limit: Int
    ) async throws(StoreError) -> [ChangeBatch] {
        try await ready()
        let slice = try await readHead()
        // This only checks that `revision` is not too old; the model has no batches yet.
        _ = try slice.model.changes(after: revision, limit: 0)
        let limit = bounded(limit)
        var batches: [ChangeBatch] = []
        guard limit > 0 else { return [] }
        try await pages(
            under: keys.batches,
            from: keys.batch(revision.sequence + 1),
            at: slice.revision,
            size: min(limit, 100)
        ) { entries in
            for entry in entries.prefix(limit - batches.count) {
                batches.append(try decoding("a commit") { try ChangeBatch(entry.value) })
            }
            return batches.count < limit
        }
        return batches
    }

    package func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) async throws(StoreError) -> (records: [ObjectRecord], position: Position) {
        try await ready()
        let slice = try await readHead()
        let limit = bounded(limit)
        var records: [ObjectRecord] = []
        guard limit > 0 else { return ([], slice.head.head) }
        try await pages(
            under: keys.objects,
            from: key.map { keys.object($0).successor },
            at: slice.revision,
            size: min(limit, settings.pageSize)
        ) { entries in
            for entry in entries.prefix(limit - records.count) {
                records.append(try decoding("an object") { try ObjectRecord(entry.value) })
            }
            return records.count < limit
        }
        return (records, slice.head.head)
    }
}

extension EtcdSlice {
    /// Whether a commit renames a job, or deletes it and reuses its name, in which case its fencing
    /// token must be carried over.
    fileprivate func isRenamedOrRecreated(_ uid: UID, in delta: StoreDelta) -> Bool {
        guard let formerName = storedJobs[uid]?.policy?.name else { return false }
        return delta.cursors.put.contains { written in
            if written.key == uid { return written.value.name != formerName }
            return written.value.name == formerName && !written.value.isDeleted
        }
    }

    /// Returns a commit's writes for its jobs: their policies (settings that claims check), new
    /// jobs' cursors, restored jobs' skips, and the removal of deleted jobs' waiting starts.
    func policyWrites(_ delta: StoreDelta) -> [KeyOperation] {
        var operations: [KeyOperation] = []
        for entry in delta.cursors.put {
            operations.append(.put(keys.policy(entry.key), entry.value.policyValue.bytes))
            if var cursor = storedJobs[entry.key]?.cursor,
                cursor.fence < entry.value.fence || cursor.at > entry.value.at
            {
                // Only a rename or a reopening gets here, and then the commit compares the cursor.
                (cursor.fence, cursor.at) = (entry.value.fence, entry.value.at)
                operations.append(.put(keys.cursor(entry.key), cursor.bytes))
            }
            guard entry.isNew else { continue }
            let cursor = CursorValue(at: entry.value.at, fence: entry.value.fence)
            operations.append(.put(keys.cursor(entry.key), cursor.bytes))
        }
        operations += delta.removedSkips.map { gone in
            let start = keys.skip(of: gone.job, through: gone.times.after).successor
            let end = keys.skip(of: gone.job, through: gone.times.through).successor
            return .deleteAll(KeyRange(start: start, end: end.bytes))
        }
        operations += delta.skips.map {
            .put(keys.skip(of: $0.job, through: $0.skip.range.through), $0.skip.bytes)
        }
        var emptied: Set<UID> = []
        for id in delta.pendingStarts.removed {
            guard let gone = model.pending[id]?.pendingStart else { continue }
            emptied.insert(gone.key.job)
            operations.append(.delete(keys.waiting(id, of: gone.key.job)))
            operations.append(.delete(keys.due(id, at: gone.notBefore)))
        }
        for uid in emptied.sorted() {
            guard var cursor = storedJobs[uid]?.cursor else { continue }
            cursor.waiting = 0
            cursor.overlapStarts = []
            // A large commit does not compare the cursor, and must not undo the end of a run.
            let write = EtcdTransaction(
                conditions: [unchanged(cursorOf: uid)],
                success: [.put(keys.cursor(uid), cursor.bytes)]
            )
            operations.append(.nested(write))
        }
        return operations
    }
}
