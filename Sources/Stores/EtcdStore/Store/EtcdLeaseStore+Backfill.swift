// Backfills in etcd.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    /// Queues the runs of `order`, and returns the decision for each scheduled time.
    ///
    /// It reads and decides again after each write conflict. A repeated `id` queues nothing twice.
    package func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> [BackfillVerdict] {
        order.check()
        try await ready()
        return try await withTurn("backfill of \(order.job.name)") { turn throws(StoreError) in
            while true {
                let dedupKeys = requestKeys(id)
                var slice = slice()
                switch try await loadRequest(dedupKeys, for: order.job, into: &slice) {
                case .backfill(let kept): return kept
                case .moved(let packed):
                    var reader = PackedReader(packed)
                    if let kept = reader.backfill(of: order) { return kept }
                    fallthrough
                case .claim, .commit, .pendingStart:
                    throw .reused(id)
                case nil: break
                }
                if let record = slice.model.objects[order.job], !record.isDeleted {
                    try await load(order, of: record.uid, into: &slice)
                }

                let now = gateway.clock
                let (model, verdicts) = try await decide(on: &slice) { model throws(StoreError) in
                    try model.backfill(order, id: id, author: author, at: now)
                }
                // Every change advances a counter, so equal counters leave nothing to write.
                guard model.counters != slice.model.counters else { return verdicts }
                let request = (dedupKeys, RequestOutcomeValue.backfill(verdicts))
                if try await writeOrWait(slice, model, writes, recording: request, in: &turn) {
                    return verdicts
                }
            }
        }
    }

    /// Loads the runs, pending runs and skips of the order's times into the in-memory `slice`.
    private func load(
        _ order: BackfillOrder,
        of uid: UID,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        try await load(jobs: [uid], into: &slice)
        guard let first = order.scheduledTimes.first, let last = order.scheduledTimes.last else {
            return
        }
        var wanted = try await openRuns(of: uid, in: slice)
        try await allPages(under: keys.closed(of: uid), at: slice.revision, size: 1_000) {
            entries in
            for (id, summary) in try entries.map(closedRun)
            where (first...last).contains(summary.scheduledTime) { wanted.append(id) }
        }
        try await load(runs: wanted, into: &slice)
        try await load(pendingStartsOf: uid, into: &slice)
        let start = keys.skip(of: uid, through: first)
        try await pages(under: keys.skips(of: uid), from: start, at: slice.revision) { entries in
            for entry in entries {
                let skip = try skip(entry)
                guard skip.range.from < last else { return false }
                slice.model.jobs[uid]?.skips[skip.range.through] = skip
            }
            return true
        }
    }
}
