// Pending starts and kill orders in etcd.
//
// Each write reads a slice (a partial copy of the store), decides on it in memory, and stores the
// difference. It retries after a conflict, and its turn is its place among the competing writers.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func addManualStart(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart {
        try await ready()
        return try await withTurn("trigger of \(job.name)") { turn throws(StoreError) in
            while true {
                let dedupKeys = requestKeys(id)
                var slice = slice()
                if let kept = try await loadRequest(dedupKeys, for: job, into: &slice) {
                    return try kept.start(of: id, author: author)
                }
                let now = gateway.clock
                if let record = slice.model.objects[job], !record.isDeleted, job.kind == .job {
                    try await load(for: record.uid, at: now, into: &slice)
                }
                let (model, start) = try await decide(on: &slice) { model throws(StoreError) in
                    try model.addManualStart(job, id: id, author: author, inputs: inputs, at: now)
                }
                let request = (dedupKeys, RequestOutcomeValue.pendingStart(start))
                if try await writeOrWait(slice, model, writes, recording: request, in: &turn) {
                    return start
                }
            }
        }
    }

    package func recordedStart(
        of id: RequestID,
        author: String
    ) async throws(StoreError) -> PendingStart? {
        try await ready()
        let dedupKeys = requestKeys(id)
        let responses = try await read(dedupKeys.map(KeyRange.one)).responses
        var slice = slice()
        return try recordedResult(dedupKeys, responses[...], in: &slice)?.start(
            of: id,
            author: author
        )
    }

    /// Returns the recorded result of a request to start `job`, or else loads the job's object.
    func loadRequest(
        _ dedupKeys: [EtcdKey],
        for job: ObjectKey,
        into slice: inout EtcdSlice
    ) async throws(StoreError) -> RequestOutcomeValue? {
        let first = try await read(
            ([keys.object(job), keys.counters] + dedupKeys).map(KeyRange.one)
        )
        // The responses are the object, the counters, and the request's two keys.
        if let kept = try recordedResult(dedupKeys, first.responses[2..<4], in: &slice) {
            return kept
        }
        try add(counters: first.responses[1], in: &slice)
        slice.revision = first.revision
        try add(object: job, first.responses[0], in: &slice)
        return nil
    }

    /// Loads a job with everything a new pending start could collide with: pending starts, open
    /// runs, and closed runs scheduled at or after `now`.
    private func load(
        for uid: UID,
        at now: Instant,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        try await load(jobs: [uid], into: &slice)
        var ids = try await openRuns(of: uid, in: slice)
        try await pages(under: keys.closed(of: uid), at: slice.revision, size: Self.shortHistory) {
            entries in
            ids += try entries.map(closedRun).filter { $0.summary.scheduledTime >= now }.map(\.id)
            return try mayHaveRuns(since: now, after: entries)
        }
        try await load(runs: ids, into: &slice)
        try await load(pendingStartsOf: uid, into: &slice)
    }

    func closedRun(_ entry: KeyEntry) throws(StoreError) -> (id: RunID, summary: ClosedRunSummary) {
        try decoding("the index of closed runs") {
            (try closedID(entry), try ClosedRunSummary(entry.value))
        }
    }

    package func kill(
        _ order: KillOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> RunRecord? {
        try await ready()
        return try await withTurn("kill of \(order.run)") { turn throws(StoreError) in
            while true {
                let first = try await read([.one(keys.run(order.run)), .one(keys.counters)])
                guard let entry = first.responses[0].entries.first else { return nil }
                let run = try decode(run: order.run, entry)
                var slice = try slice(counters: first.responses[1], at: first.revision)
                let uid = run.record.key.job
                try await load(jobs: [uid], into: &slice)
                guard slice.model.jobs[uid] != nil else { return run.record }
                try await load(runs: [order.run], into: &slice)
                if slice.hasPendingStarts(uid) {
                    try await load(pendingStartsOf: uid, into: &slice)
                }
                let (model, record) = try await decide(on: &slice) { $0.kill(order) }
                if try await writeOrWait(slice, model, writes, in: &turn) { return record }
            }
        }
    }

    // MARK: Pending starts

    package func startOutlook(perJob limit: Int) async throws(StoreError) -> PendingStartOutlook {
        try await ready()
        let now = gateway.clock
        var slice = slice()
        let revision = try await loadAllPendingStarts(into: &slice)
        let due = slice.model.pending.values.lazy.map(\.pendingStart).filter { $0.notBefore <= now }
        let jobs = Set(due.map(\.key.job)).sorted()
        let jobReads = try await read(jobs.map { .all(under: keys.job($0)) }, at: revision)
        for (uid, response) in zip(jobs, jobReads.responses) {
            try decoding("job \(uid)") { try slice.add(job: uid, response) }
        }
        return slice.model.startOutlook(perJob: bounded(limit), at: now)
    }

    package func pendingStarts(of job: UID) async throws(StoreError) -> [PendingStart] {
        try await ready()
        var slice = slice()
        try await load(jobsWithPendingStarts: [job], into: &slice)
        return slice.model.pending.values.map(\.pendingStart)
            .sorted { ($0.key.scheduledTime, $0.id) < ($1.key.scheduledTime, $1.id) }
    }

    package func pendingStarts(
        _ filter: PendingStartFilter,
        limit: Int
    ) async throws(StoreError) -> PendingStartPage {
        try await ready()
        var slice = slice()
        if case .repetitions(let jobs) = filter {
            try await load(jobsWithPendingStarts: jobs, into: &slice)
        } else {
            slice.revision = try await loadAllPendingStarts(into: &slice)
        }
        let (all, limit) = (slice.model.pendingStarts(filter, limit: .max), bounded(limit))
        var live: [PendingStart] = []  // Filled beyond `limit`, to tell whether there are more.
        for page in all.pendingStarts.slices(ofAtMost: limit + 1) where live.count <= limit {
            // Omit the starts that a race with their job's deletion may have left behind.
            let unread = Set(page.map(\.key.job)).filter { slice.model.jobs[$0] == nil }
            try await load(jobs: unread.sorted(), into: &slice)
            live += page.filter { slice.model.jobs[$0.key.job]?.cursor.isDeleted != true }
        }
        return PendingStartPage(live, limit: limit)
    }

    /// Loads every one of `jobs`, together with any pending starts that it has.
    func load(
        jobsWithPendingStarts jobs: [UID],
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        try await load(jobs: jobs, into: &slice)
        for job in jobs where slice.hasPendingStarts(job) {
            try await load(pendingStartsOf: job, into: &slice)
        }
    }

    package func cancel(
        _ start: PendingStartID,
        of job: UID,
        by author: String?,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart? {
        try await ready()
        return try await withTurn("cancelling a start of \(job)") { turn throws(StoreError) in
            while true {
                let first = try await read([.all(under: keys.job(job)), .one(keys.counters)])
                var slice = try slice(counters: first.responses[1], at: first.revision)
                try add([job], [first.responses[0]], in: &slice)
                guard slice.model.jobs[job] != nil else { return nil }
                try await load(pendingStartsOf: job, into: &slice)
                let (model, cancelled) = try await decide(on: &slice) {
                    $0.cancel(start, of: job, by: author, at: gateway.clock)
                }
                guard let cancelled else { return nil }
                if try await writeOrWait(slice, model, writes, in: &turn) { return cancelled }
            }
        }
    }
}

extension RequestOutcomeValue {
    /// The pending start that the request `id` has created; throws if it was of another kind.
    fileprivate func start(of id: RequestID, author: String) throws(StoreError) -> PendingStart {
        switch self {
        case .pendingStart(let start): return start
        case .moved(let packed):  // The request was answered by the store that the cluster left.
            var reader = PackedReader(packed)
            guard let start = reader.pendingStart(author: author) else { throw .reused(id) }
            return start
        case .claim, .commit, .backfill: throw .reused(id)
        }
    }
}
