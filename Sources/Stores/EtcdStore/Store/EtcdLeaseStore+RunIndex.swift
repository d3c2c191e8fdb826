// Lists runs by tenant, node, failure or scheduled time from a periodically updated index, plus
// the newer changes in etcd's history; see `design/etcd-layout.md`.

internal import LockLease
internal import Vocabulary

/// The changes to run records since the index was last updated.
struct RunChanges {
    /// The number of changes above which scanning all records is no slower.
    static let limit = 200_000

    /// The etcd revision up to which the index is current.
    let base: Int64
    /// The revision of the newest change that was read.
    var seen: Int64
    /// The etcd revision up to which changes are collected.
    var revision: Int64
    /// The records written and then deleted, which an interrupted update may have indexed.
    var shortLived: [RunRecord] = []
    /// The written records as they are at ``revision``.
    var written: [RunID: RunRecord] = [:]
    /// The runs that were since overwritten or deleted, whose index entries may be outdated.
    var replaced: Set<RunID> = []
}

extension EtcdLeaseStore {
    /// Returns the changes that the index lacks; `nil` if it is unusable and all must be read.
    func unindexedChanges() async throws(StoreError) -> RunChanges? {
        let now = try await read([.one(keys.runIndexState)])
        let state = RunIndexState(now.responses[0])
        guard state.isComplete else { return nil }
        return await ifSuccessful { try await runChanges(since: state, through: now.revision) }
    }

    /// Reads the changes from etcd's history, or returns `nil` if it is compacted or too long.
    ///
    /// A watch does not signal that it has caught up. So each watch starts at a revision known to
    /// have a change, and only its first response is used. This repeats until a response has
    /// nothing newer.
    func runChanges(
        since state: RunIndexState,
        through revision: Int64
    ) async throws(StoreError) -> RunChanges? {
        guard state.revision > 0, state.revision <= revision else { return nil }
        var changes = RunChanges(base: state.revision, seen: state.revision, revision: revision)
        if let known = knownRunChanges, known.base == state.revision, known.seen <= revision {
            changes = known
            changes.revision = revision
        }
        while changes.written.count < RunChanges.limit {
            let seen = changes.seen
            try ReadRequest.check()
            let history = await gateway.history(
                under: keys.runsAndIndexState,
                revisions: seen...revision,
                limit: 1
            )
            if case .broken(let why) = history { throw .unavailable(why) }
            guard case .states(let entries) = history else { return nil }
            for entry in entries where entry.modified > seen && entry.key != keys.runIndexState {
                let id = try runID(entry, under: keys.runs)
                let isDeletion = entry.version == 0
                if isDeletion, let run = changes.written[id] { changes.shortLived.append(run) }
                changes.written[id] = isDeletion ? nil : try runRecord(entry)
                // For a deletion, `created` is 0, so it also counts as `replaced`.
                if entry.created <= state.revision { changes.replaced.insert(id) }
            }
            changes.seen = max(seen, entries.last?.modified ?? seen)
            if changes.seen == seen || changes.seen >= revision {
                knownRunChanges = changes
                return changes
            }
        }
        return nil
    }

    /// Looks up the newest runs matching `filter` in the index; `nil` if the index cannot be used.
    func indexedRuns(_ filter: RunFilter, _ limit: Int) async throws(StoreError) -> [RunRecord]? {
        guard let list = RunList.covering(filter), let changes = try await unindexedChanges()
        else { return nil }
        let (prefix, lowest) = (keys.runs(in: list), filter.lowestID ?? "")
        var found: [RunRecord] = []
        try await pages(
            under: prefix,
            from: filter.before.map { keys.run($0, in: list) },
            at: changes.revision,
            size: pageSize(forFinding: limit),
            .keysOnly
        ) { entries in
            let ids = try entries.map { try runID($0, under: prefix) }
            let wanted = ids.filter { $0.text >= lowest && changes.written[$0] == nil }
            found += try await records(wanted, filter, at: changes.revision)
            return found.count < limit && ids.allSatisfy { $0.text >= lowest }
        }
        found += changes.written.values.filter(filter.matches)
        return Array(found.sorted { $0.id > $1.id }.prefix(limit))
    }

    /// Looks up the runs of `job` with the latest scheduled times; `nil` without a usable index.
    ///
    /// `filter` must either be by scheduled time, or select a single one.
    func indexedRuns(
        byScheduledTimeOf job: UID,
        _ filter: RunFilter,
        _ limit: Int
    ) async throws(StoreError) -> [RunRecord]? {
        guard let changes = try await unindexedChanges() else { return nil }
        // Times have a fixed length in keys, so the run id always begins where `start` ends.
        let start = keys.scheduledRuns(of: job, at: filter.through ?? .endOfTime)
        var found: [RunRecord] = []
        try await pages(
            under: filter.isByScheduledTime ? keys.scheduledRuns(of: job) : start,
            from: start,
            at: changes.revision,
            size: pageSize(forFinding: limit),
            .keysOnly
        ) { entries in
            let ids = try entries.map { try runID($0, under: start) }
            let unchanged = ids.filter { changes.written[$0] == nil }
            found += try await records(unchanged, filter, at: changes.revision)
            return found.count < limit
        }
        found += changes.written.values.filter(filter.matches)
        return Array(found.sorted(by: filter.orders).prefix(limit))
    }

    func runRecord(_ entry: KeyEntry) throws(StoreError) -> RunRecord {
        try decoding("a run") { try StoredRun(try keys.runID(of: entry.key), entry.value).record }
    }

    private func runID(_ entry: KeyEntry, under prefix: EtcdKey) throws(StoreError) -> RunID {
        try decoding("the key of a run") {
            try keys.runID(entry.key.bytes.dropFirst(prefix.bytes.count))
        }
    }
}
