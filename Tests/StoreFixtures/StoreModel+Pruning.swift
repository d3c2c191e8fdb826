// Retention in the model, against which the pruning of the real back ends is compared.

internal import LockLease
internal import Vocabulary

extension StoreModel {
    mutating func prune(_ retention: StoreRetention, at now: Instant) -> Int {
        var removed = pruneRuns(at: now)
        for uid in jobs.keys {
            let oldest = now - retention.skips
            let kept = jobs[uid]?.skips.filter { $1.at >= oldest } ?? [:]
            removed += (jobs[uid]?.skips.count ?? 0) - kept.count
            jobs[uid]?.skips = kept
        }
        let oldestSession = now - deadSessionRetention
        for view in views() where !view.isLive && view.openRuns == 0 {
            guard let ended = sessions[view.id]?.endedAt, ended < oldestSession else { continue }
            sessions[view.id] = nil
            removed += 1
        }
        pruneEvents(before: now - retention.events)
        removed += pruneTombstones(now - retention.tombstones)
        // The newest `retention.batches` change batches are kept, and always at least one.
        let lastDropped = Int64(clamping: head.revision.sequence) - Int64(max(1, retention.batches))
        if lastDropped > 0 {
            compactedThrough = max(compactedThrough, UInt64(lastDropped))
            let kept = batches.drop { $0.position.revision.sequence <= compactedThrough }
            removed += batches.count - kept.count
            batches = Array(kept)
        }
        return removed
    }

    private mutating func pruneRuns(at now: Instant) -> Int {
        let closed = runs.values.map(\.record).filter { !$0.state.isOpen }
        var removed = 0
        for (uid, records) in Dictionary(grouping: closed, by: \.key.job) {
            guard let keep = jobs[uid]?.cursor.policy.keep else { continue }
            var pruner = RunPruner(keeping: keep.runs, for: keep.age, at: now)
            for run in records.sorted(by: { $0.id > $1.id })
            where pruner.shouldPrune(
                finishedAt: run.finishedAt ?? now,
                isFailure: !run.state.isSuccessful
            ) {
                runs[run.id] = nil
                removed += 1
            }
        }
        return removed
    }

    /// Removes the events older than `oldest`.
    private mutating func pruneEvents(before oldest: Instant) {
        let old = events.prefix { $0.at < oldest }
        if let last = old.last { eventsPrunedThrough = last.position }
        events.removeFirst(old.count)
    }

    private mutating func pruneTombstones(_ oldest: Instant) -> Int {
        for job in jobs.values.map(\.cursor) where job.open == 0 {
            guard let deletedAt = job.deletedAt, deletedAt < oldest else { continue }
            // The job's fence is remembered, so that a later job with its name gets higher ones.
            counters.minimumFence = max(counters.minimumFence, job.fence)
            jobs[job.uid] = nil
            runs = runs.filter { $1.record.key.job != job.uid }
        }
        // A tombstone stays while it is recent, or while its job's state still exists.
        let kept = objects.filter { _, record in
            !record.isDeleted || record.updatedAt >= oldest || jobs[record.uid] != nil
        }
        defer { objects = kept }
        return objects.count - kept.count
    }
}
