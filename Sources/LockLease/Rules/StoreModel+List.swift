// Commits edits to the job list, and reads its change log.

package import Vocabulary

/// How long a dead session without open runs is kept for inspection.
package let deadSessionRetention = Duration.seconds(3_600)

extension StoreModel {
    /// Applies `edits` atomically as the next revision; a repeated `id` gets the first result.
    package mutating func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String,
        at now: Instant
    ) throws(StoreError) -> ChangeBatch {
        self.now = now
        if case .commit(let sequence) = requests[id] {
            guard let kept = batches.first(where: { $0.position.revision.sequence == sequence })
            else { throw .compacted(oldest: compactedRevision) }
            return kept
        }
        guard !edits.isEmpty else {
            return ChangeBatch(previous: head, position: head, records: [])
        }
        let revision = Revision(epoch: epoch, sequence: head.revision.sequence + 1)
        let commitInfo = CommitInfo(revision: revision, at: now, author: author)
        // Each edit sees the earlier ones, and either all are applied or none.
        var staged: [ObjectKey: ObjectRecord] = [:]
        var records: [ObjectRecord] = []
        var previous: [ObjectRecord?] = []  // What each edit's key held before it.
        var tombstones: [Int: ObjectRecord] = [:]  // The old names of renames, by edit index.
        for edit in edits {
            let current = staged[edit.key] ?? objects[edit.key]
            let source = edit.formerKey.flatMap { staged[$0] ?? objects[$0] }
            let record = try commitInfo.apply(edit, to: current, renaming: source)
            if let tombstone = source.map(commitInfo.tombstone) {
                staged[tombstone.key] = tombstone
                tombstones[records.count] = tombstone
            }
            previous.append(current)
            staged[edit.key] = record
            records.append(record)
        }
        // A pool may have more capacity now.
        var affectsStarts = edits.contains { $0.key.kind == .pool }
        for (index, edit) in edits.enumerated() where edit.key.kind == .job {
            if let origin = edit.origin {
                restoreJob(records[index], from: origin)
            } else if let tombstone = tombstones[index] {
                let record = records[index]
                handOverFences(of: record.uid, to: tombstone, from: previous[index])
                affectsStarts = putJob(edit, record, replacing: record) || affectsStarts
                records.append(tombstone)
            } else {
                affectsStarts =
                    putJob(edit, records[index], replacing: previous[index]) || affectsStarts
                if let plan = edit.reopening { reopen(records[index].uid, as: plan) }
            }
        }
        objects.merge(staged) { $1 }
        let digest = ChainDigest.next(after: head.digest, revision: revision, records: records)
        let position = Position(revision: revision, digest: digest)
        let batch = ChangeBatch(previous: head, position: position, records: records)
        batches.append(batch)
        head = batch.position
        remember(id, .commit(revision.sequence))
        countWrite(pendingStarts: affectsStarts)
        return batch
    }

    /// Updates the job's scheduling state; returns whether pending starts may be affected.
    private mutating func putJob(
        _ edit: ObjectEdit,
        _ record: ObjectRecord,
        replacing current: ObjectRecord?
    ) -> Bool {
        let before = current.flatMap { jobs[$0.uid]?.cursor }
        guard let after = cursor(after: edit, record, replacing: before) else {
            preconditionFailure("job \(edit.key) is in the job list, but has no scheduling state")
        }
        // Other jobs may have been waiting for the slots that this job held in its old pool.
        let pool = before?.policy.flow?.pool
        let leavesPool = pool != nil && pool != after.policy.flow?.pool
        let affectsStarts = leavesPool || hasPending(after.uid)
        if after.isDeleted { pending = pending.filter { $1.pendingStart.key.job != after.uid } }
        jobs[after.uid, default: Job(cursor: after)].cursor = after
        return affectsStarts
    }

    private var compactedRevision: Revision { Revision(epoch: epoch, sequence: compactedThrough) }

    /// Returns up to `limit` commits after `revision`, or throws if they are no longer kept.
    package func changes(after revision: Revision, limit: Int) throws(StoreError) -> [ChangeBatch] {
        guard revision == .zero || revision.epoch == epoch, revision.sequence >= compactedThrough
        else {
            throw .compacted(oldest: compactedRevision)
        }
        let later = batches.drop { $0.position.revision.sequence <= revision.sequence }
        return Array(later.prefix(max(0, limit)))
    }
}
