// Jobs whose newest run failed, found without reading their other runs.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func lastFailures(in tenant: String) async throws(StoreError) -> [RunRecord] {
        try await ready()
        let jobs = try await allJobs().filter { _, room in
            room.gate.map { $0.name.tenant == tenant && $0.deletedAt == nil } ?? false
        }
        // The index has them by job, newest first.
        let newest = jobs.keys.map { job in
            KeyRange.all(under: keys.closed(of: job), limit: 1, .keysOnly)
        }
        var ids: [RunID] = []
        for entry in try await read(newest).answers.compactMap(\.entries.first) {
            ids.append(try closedID(entry))
        }
        var slice = slice()
        try await load(runs: ids, into: &slice)
        return slice.model.runs.values.map(\.record)
            .filter { RunState.troubles.contains($0.state) }
            .sorted { $0.id > $1.id }
    }
}
