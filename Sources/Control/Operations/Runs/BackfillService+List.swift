// Lists and cancels backfills.

internal import LockLease
internal import Manifests
internal import Vocabulary

extension BackfillService {
    /// The most runs of one job that are read for one backfill.
    private static let runLimit = 20_000

    /// The newest `limit` backfills of the tenant or of one job, and whether there are more.
    ///
    /// Those of deleted jobs are left out.
    ///
    /// - Complexity: Four reads of the store for each job of each one's chain.
    package func list(
        of job: String?,
        limit: Int,
        as caller: Caller
    ) async throws -> (found: [BackfillProgress], hasMore: Bool) {
        // This read throws if there is no such job.
        if let job { _ = try await editor.record(caller.job(job)) }
        let all = try await store.backfills(in: caller.tenant)
        var found: [BackfillProgress] = []
        for record in all
        where job.isNil(or: record.name.name) && caller.sees(record.name) {
            guard found.count < limit else { return (found, true) }
            if let progress = try await progress(of: record) { found.append(progress) }
        }
        return (found, false)
    }

    /// The progress of the backfill `id`.
    ///
    /// - Throws: If there is no such backfill, or its job is deleted.
    package func backfill(_ id: String, as caller: Caller) async throws -> BackfillProgress {
        guard let record = try await backfillRecord(id, in: caller.tenant),
            caller.sees(record.name),
            let progress = try await progress(of: record)
        else { throw Problem.noSuch("backfill", id.shownAsID) }
        return progress
    }

    /// Cancels the starts of a backfill that have not begun; those in progress continue.
    ///
    /// - Complexity: One commit for each 500 scheduled times.
    package func cancelBackfill(_ id: String, as caller: Caller) async throws -> BackfillProgress {
        try caller.require(.cancelStarts)
        let record = try await backfill(id, as: caller).record
        let name = record.name.name
        let writes =
            audit("backfill.cancel", name, by: caller, diff: ["backfill: \(id)"])
            + [record.cancelling(by: caller.name)]
        // Cancel from the end, so that no later start moves up and begins meanwhile.
        for starts in record.starts.slices(ofAtMost: BackfillOrder.limit).reversed() {
            _ = try await runs.submit(.cancelStarts(Array(starts)), of: name, posting: writes)
        }
        return try await backfill(id, as: caller)
    }

    func backfillRecord(_ id: String, in tenant: String) async throws -> BackfillRecord? {
        guard id.utf8.count <= 40, id.allSatisfy(\.isHexDigit) else { return nil }
        return try await store.backfills(in: tenant, id: id).first
    }

    /// `first` and the jobs that run after it for the same scheduled times.
    func chain(of first: ObjectRecord) async throws -> [(name: String, uid: UID, job: Job?)] {
        let job = first.validJob
        guard job?.links.followers.isEmpty == false else {
            return [(first.key.name, first.uid, job)]
        }
        let graph = try await editor.graph(around: first.key.name, tenant: first.key.tenant)
        return graph.order.filter { graph.chainRoots[$0] == first.key.name }.compactMap { name in
            graph.members[name].map { (name, $0.uid, $0.job) }
        }
    }

    private func progress(of record: BackfillRecord) async throws -> BackfillProgress? {
        guard let first = try await editor.current(record.name), first.uid == record.job,
            let from = record.starts.first?.scheduledTime,
            let end = record.starts.last?.scheduledTime
        else { return nil }
        let chain = try await chain(of: first)
        let keep = first.validJob?.spec.keep ?? Retention()
        let limit = Self.runLimit
        var records = BackfillProgress.ChainRecords()
        // Read in the order in which work progresses, so that none is missed between reads.
        for (name, job, _) in chain {
            records.names[job] = name
            records.waiting += try await store.pendingStarts(of: job)
            let filter = RunFilter.matching(job: job, from: from, through: end, limit: limit)
            records.runs += try await store.runs(filter)
            // A run that has ended since the first read may have left a start for another attempt.
            let later = try await store.pendingStarts(of: job)
            records.waiting += later.filter(\.cause.isFurtherAttempt)
            let skips = try await store.skips(of: job, from: from, through: end, limit: limit)
            records.skips[job] = skips
        }
        return BackfillProgress(record, records, keeping: keep.runs)
    }
}
