// Backfills in etcd.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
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
                let object = keys.object(order.job)
                let first = try await read(
                    [.one(object), .one(keys.counters)] + dedupKeys.map(KeyRange.one)
                )
                var slice = slice()
                switch try recordedResult(dedupKeys, first.responses[2..<4], in: &slice) {
                case .backfill(let kept): return kept
                case .moved(let packed):
                    var reader = PackedReader(packed)
                    if let kept = reader.backfill(of: order) { return kept }
                    fallthrough
                case .claim, .commit, .trigger:
                    throw .incompatible("request ID \(id) was already used for a different request")
                case nil: break
                }
                try add(counters: first.responses[1], in: &slice)
                slice.revision = first.revision
                try decoding("\(order.job)") { () throws(UnreadableValue) in
                    try slice.add(object: order.job, at: object, first.responses[0])
                }
                if let record = slice.model.objects[order.job], !record.isDeleted {
                    try await load(order, of: record.uid, at: first.revision, into: &slice)
                }

                let now = gateway.clock
                var (model, verdicts) = try await decide(on: &slice) { model throws(StoreError) in
                    try model.backfill(order, id: id, author: author, at: now)
                }
                guard model.counters != slice.model.counters else { return verdicts }
                try await post(writes, &slice, &model)
                let failed = try await write(
                    slice,
                    model,
                    .whole,
                    if: dedupKeys.map(slice.unchanged),
                    with: [.put(dedupKeys[0], RequestOutcomeValue.backfill(verdicts).bytes)],
                    in: &turn
                )
                if failed == [] { return verdicts }
                try await wait(for: &turn)
            }
        }
    }

    /// Loads the runs, triggers and skips recorded for the order's scheduled times.
    private func load(
        _ order: BackfillOrder,
        of uid: UID,
        at revision: Int64,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let reading = try await read([.all(under: keys.job(uid))], at: revision)
        try add([uid], reading.responses, in: &slice)
        guard let first = order.scheduledTimes.first, let last = order.scheduledTimes.last else {
            return
        }
        var wanted = try await openRuns(of: uid, in: slice, at: revision)
        try await pages(under: keys.closed(of: uid), at: revision, size: 1_000) {
            entries throws(StoreError) in
            for entry in entries {
                let (id, summary) = try closedRun(entry)
                if first <= summary.scheduledTime, summary.scheduledTime <= last {
                    wanted.append(id)
                }
            }
            return true
        }
        try await load(runs: wanted, at: revision, into: &slice)
        try await load(allWaitingFor: uid, at: revision, into: &slice)
        try await pages(
            under: keys.skips(of: uid),
            from: keys.skip(of: uid, through: first),
            at: revision
        ) { entries throws(StoreError) in
            for entry in entries {
                let skip = try skip(entry)
                guard skip.range.from < last else { return false }
                slice.model.jobs[uid]?.skips[skip.range.through] = skip
            }
            return true
        }
    }
}
