// Restores a backup's finished runs and skipped scheduled times into etcd.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Records per transaction; each may need a condition, of which etcd allows only 128.
    private static let restoreBatchSize = 64

    package func restore(past: [RunEvent]) async throws(StoreError) {
        try await ready()
        for batch in past.slices(ofAtMost: Self.restoreBatchSize) {
            var rounds = 0
            while try await !write(past: Array(batch)) {
                rounds += 1
                try await backOff(rounds, "restoring runs from a backup")
            }
        }
    }

    /// Writes the backed-up records, or returns `false` if one of their jobs was just created.
    private func write(past: [RunEvent]) async throws(StoreError) -> Bool {
        // The part of the store's data that this batch needs.
        var loaded = slice()
        try await load(jobs: past.jobs, into: &loaded)
        cache.forget(past.jobs, session: nil)
        // Read the runs at the latest revision.
        loaded.revision = 0
        try await load(runs: past.runIDs, into: &loaded)
        var model = loaded.model
        model.restore(past: past, at: gateway.clock)
        let delta = StoreDelta(from: loaded.model, to: model)
        var operations = loaded.policyWrites(delta)
        for run in delta.runs.put {
            let record = run.value.record
            operations += [
                .put(keys.run(run.key), run.value.bytes),
                .put(keys.closed(run.key, of: record.key.job), ClosedRunSummary(record).bytes),
            ]
        }
        guard !operations.isEmpty else { return true }
        // Conditions and operations share etcd's limit, so leave room for a condition per record.
        let operationLimit = EtcdTransaction.width - Self.restoreBatchSize
        // The batch creates these cursors, so it must fail if one exists by now.
        let areNew = delta.cursors.put.map { KeyCondition.isAbsent(keys.cursor($0.key)) }
        return try await send(
            EtcdTransaction.grouped(operations, width: operationLimit),
            if: areNew
        )
    }
}
