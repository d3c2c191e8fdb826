// Jobs whose newest run failed, found without reading their other runs.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func lastFailures(in tenant: String) async throws(StoreError) -> [RunRecord] {
        try await ready()
        let failures = try await lastFailures(of: possiblyFailingJobs(in: tenant))
        var slice = slice()
        try await load(jobs: failures.map(\.key.job), into: &slice)
        return failures.filter { slice.storedJobs[$0.key.job]?.isLive(in: tenant) == true }
            .sorted { $0.id > $1.id }
    }

    /// Returns the jobs to check: those that the run index or newer changes show as failing.
    ///
    /// If there are few jobs, or the index is unusable, it returns all of the tenant's jobs.
    private func possiblyFailingJobs(in tenant: String) async throws(StoreError) -> Set<UID> {
        // Reading a few jobs is faster than querying etcd's history.
        let probe = KeyRange.all(under: keys.jobs, limit: min(50, settings.pageSize), .keysOnly)
        guard try await read([probe]).responses[0].hasMore,
            let changes = try await unindexedChanges()
        else {
            return Set(try await allJobs().filter { $0.value.isLive(in: tenant) }.keys)
        }
        let recent = changes.written.values.filter {
            $0.name.tenant == tenant && RunState.failures.contains($0.state)
        }
        var jobs = Set(recent.map(\.key.job))
        try await allPages(under: keys.failingJobs(in: tenant), at: changes.revision, .keysOnly) {
            entries in
            jobs.formUnion(entries.map { UID(keys.lastPart($0.key)) })
        }
        return jobs
    }

    /// The newest closed run of each of `jobs`, where that has failed; `revision` 0 is the latest.
    func lastFailures(
        of jobs: Set<UID>,
        at revision: Int64 = 0
    ) async throws(StoreError) -> [RunRecord] {
        let ranges = jobs.map { KeyRange.all(under: keys.closed(of: $0), limit: 1, .keysOnly) }
        let newest = try await read(ranges, at: revision)
        let ids = try newest.responses.flatMap(\.entries).map(closedID)
        var filter = RunFilter()
        filter.states = RunState.failures
        return try await records(ids, filter, at: newest.revision)
    }
}

extension EtcdSlice.StoredJob {
    fileprivate func isLive(in tenant: String) -> Bool {
        policy.map { $0.name.tenant == tenant && $0.deletedAt == nil } ?? false
    }
}
