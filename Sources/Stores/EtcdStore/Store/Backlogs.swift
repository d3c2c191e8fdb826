// Reads all pending starts from etcd, without refetching long backlogs.

internal import LockLease
internal import Vocabulary

/// A cache of the pending starts of the jobs that have many, as of one etcd revision.
struct Backlogs {
    /// How many pending starts are read at a time; only jobs with more than this are cached.
    fileprivate static let pageSize = 250

    fileprivate(set) var revision: Int64 = 0
    /// The pending starts of each job, in key order.
    fileprivate var starts: [UID: [StoredStart]] = [:]
}

extension EtcdLeaseStore {
    /// Loads all pending starts into `slice`, a partial store copy; returns the revision read.
    func loadAllPendingStarts(into slice: inout EtcdSlice) async throws(StoreError) -> Int64 {
        let known = backlogs
        var found = Backlogs()
        var range = KeyRange.all(under: keys.waiting, limit: Backlogs.pageSize)
        var compared: Set<UID> = []  // The jobs whose cached starts have been checked.
        while true {
            let page = try await read([range], at: found.revision)
            if found.revision == 0 { found.revision = page.revision }
            let starts = try page.responses[0].entries.map(decode(waiting:))
            for start in starts {
                found.starts[start.pendingStart.key.job, default: []].append(start)
            }
            guard page.responses[0].hasMore, var last = starts.last?.pendingStart else { break }
            let job = last.key.job
            if compared.insert(job).inserted {
                let rest = try await rest(of: known, after: last, at: found.revision)
                found.starts[job]? += rest
                last = rest.last?.pendingStart ?? last
            }
            range.start = key(after: last)
            // Large pages save round trips, but would refetch the cached backlogs.
            let isBacklogAhead = known.starts.keys.contains { $0 > job }
            range.limit = isBacklogAhead ? Backlogs.pageSize : Backlogs.pageSize * 20
        }
        slice.model.pending.reserveCapacity(found.starts.values.reduce(0) { $0 + $1.count })
        for start in found.starts.values.joined() { slice.model.add(start) }
        found.starts = found.starts.filter { $1.count > Backlogs.pageSize }
        backlogs = found
        return found.revision
    }

    /// Returns the job's cached starts after `pendingStart`, or none if any has changed in etcd.
    private func rest(
        of known: Backlogs,
        after pendingStart: PendingStart,
        at revision: Int64
    ) async throws(StoreError) -> [StoredStart] {
        let rest = (known.starts[pendingStart.key.job] ?? []).drop {
            $0.pendingStart.id <= pendingStart.id
        }
        guard let last = rest.last?.pendingStart, known.revision <= revision else { return [] }
        var changes = KeyRange(
            start: key(after: pendingStart),
            end: key(after: last).bytes,
            limit: 1
        )
        changes.writtenSince = known.revision + 1
        let response = try await read([changes], at: revision).responses[0]
        // No entries means no writes since then; `count` covers all keys, so it shows deletions.
        return response.entries.isEmpty && response.count == rest.count ? Array(rest) : []
    }

    private func key(after pendingStart: PendingStart) -> EtcdKey {
        keys.waiting(pendingStart.id, of: pendingStart.key.job).successor
    }

    func decode(waiting entry: KeyEntry) throws(StoreError) -> StoredStart {
        try decoding("a trigger") {
            try StoredStart(PendingStartID(try keys.lastNumber(entry.key)), entry.value)
        }
    }
}
