// Updates the index of runs, separately from writing the runs themselves.

internal import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// One update builds this many pages at most, so that it ends before its revision is compacted.
    private static let pagesPerUpdate = 100

    /// An index update in progress, which aborts if another node writes the index's state.
    private struct IndexUpdate {
        var state: RunIndexState
        /// The revision at which the state was last written.
        var written: Int64
    }

    /// Applies the changes since the last update, and goes on building an incomplete index.
    func updateRunIndex() async throws(StoreError) {
        let stored = try await read([.one(keys.runIndexState)]).responses[0]
        var update = IndexUpdate(
            state: RunIndexState(stored),
            written: stored.entries.first?.modified ?? 0
        )
        if !update.state.isComplete, await !hasSpaceForIndex() { return }
        // Saving the state yields the revision through which this update reads changes.
        try await write([], in: &update)
        let revision = update.written
        if let changes = try await runChanges(since: update.state, through: revision) {
            guard changes.seen == revision else {
                throw .unavailable("cannot update the index of runs: the etcd member is lagging")
            }
            let replaced = Array(changes.replaced)
            let old =
                try await records(replaced, RunFilter(), at: changes.base) + changes.shortLived
            let new = Array(changes.written.values)
            try await write(indexWrites(from: old, to: new, at: revision), in: &update)
        } else {
            // The changes cannot be read, so delete the index and build it again.
            update.state = RunIndexState(resumeKey: keys.runs.bytes)
            try await allPages(under: keys.runIndex, size: 5_000, .keysOnly) { entries in
                try await write(entries.map { .delete($0.key) }, in: &update)
            }
        }
        update.state.revision = revision
        if !update.state.isComplete, await hasSpaceForIndex() { try await build(&update) }
        try await write([], in: &update)
    }

    /// Indexes the next pages of existing runs, resuming where the last update stopped.
    private func build(_ update: inout IndexUpdate) async throws(StoreError) {
        let revision = update.state.revision
        var pagesLeft = Self.pagesPerUpdate
        try await pages(under: keys.runs, from: EtcdKey(update.state.resumeKey), at: revision) {
            entries in
            let runs = try entries.map(runRecord)
            try await write(indexWrites(from: [], to: runs, at: revision), in: &update)
            // Appending a zero byte gives the lowest key after `last`.
            if let last = entries.last { update.state.resumeKey = last.key.bytes + [0] }
            pagesLeft -= 1
            return pagesLeft > 0
        }
        if pagesLeft > 0 { update.state.resumeKey = [] }  // No runs are left: it is complete.
    }

    /// Whether less than half of etcd's storage quota is in use.
    ///
    /// This is assumed if the size is unknown: some etcd releases report it only to root.
    private func hasSpaceForIndex() async -> Bool {
        guard let status = await ifAvailable({ try await gateway.status() }) else { return true }
        return status.sizeInUse < status.quota(or: settings.quotaBytes) / 2
    }

    /// Returns the idempotent writes that replace the index entries of `old` with those of `new`.
    private func indexWrites(
        from old: [RunRecord],
        to new: [RunRecord],
        at revision: Int64
    ) async throws(StoreError) -> [KeyOperation] {
        func entries(of runs: [RunRecord]) -> Set<EtcdKey> {
            Set(runs.flatMap { run in RunList.containing(run).map { keys.run(run.id, in: $0) } })
                .union(runs.map(keys.scheduledRun))
        }
        func jobs(of runs: [RunRecord]) -> [EtcdKey] {
            runs.map { keys.failingJob($0.key.job, in: $0.name.tenant) }
        }
        // The index also lists jobs whose newest closed run failed, so recheck these runs' jobs.
        let closed = (old + new).filter { !$0.state.isOpen }
        let failures = try await lastFailures(of: Set(closed.map(\.key.job)), at: revision)
        let wanted = entries(of: new).union(jobs(of: failures))
        let outdated = entries(of: old).union(jobs(of: closed)).subtracting(wanted)
        return wanted.map { KeyOperation.put($0, []) } + outdated.map(KeyOperation.delete)
    }

    /// Writes `operations` in one or more small transactions, each of which saves the state.
    private func write(
        _ operations: [KeyOperation],
        in update: inout IndexUpdate
    ) async throws(StoreError) {
        let size = EtcdTransaction.width - 1  // One operation saves the state.
        for start in stride(from: 0, to: max(1, operations.count), by: size) {
            let batch = Array(operations[start...].prefix(size))
            let response = try await send(
                EtcdTransaction(
                    conditions: [.modified(keys.runIndexState, at: update.written)],
                    success: batch + [.put(keys.runIndexState, update.state.bytes)]
                )
            )
            guard response.isSuccess, let revision = response.header.revision else {
                throw .unavailable(
                    """
                    only this update of the index of runs was stopped, because another node is \
                    updating it. etcd itself is working, and no action is needed
                    """
                )
            }
            update.written = revision
        }
    }
}
