// Triggers and kills: manual starts, triggers waiting to be claimed, and kill orders.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func trigger(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> Trigger {
        try await ready()
        return try await withTurn("trigger of \(job.name)") { turn throws(StoreError) in
            while true {
                let lookupKeys = requestKeys(id)
                let object = keys.object(job)
                let first = try await read(
                    [.one(object), .one(keys.counters)] + lookupKeys.map(KeyRange.one)
                )
                var slice = slice()
                switch try recordedResult(lookupKeys, first.responses[2..<4], in: &slice) {
                case .trigger(let kept): return kept
                case .moved(let packed):
                    var reader = PackedReader(packed)
                    if let kept = reader.trigger(author: author) { return kept }
                    fallthrough
                case .claim, .commit, .backfill:
                    throw .incompatible("request ID \(id) was already used for a different request")
                case nil: break
                }
                try add(counters: first.responses[1], in: &slice)
                slice.revision = first.revision
                try decoding("\(job)") { () throws(UnreadableValue) in
                    try slice.add(object: job, at: object, first.responses[0])
                }
                let now = gateway.clock
                if let record = slice.model.objects[job], !record.isDeleted, job.kind == .job {
                    try await load(for: record.uid, at: now, revision: first.revision, into: &slice)
                }
                var (model, trigger) = try await decide(on: &slice) { model throws(StoreError) in
                    try model.trigger(job, id: id, author: author, inputs: inputs, at: now)
                }
                try await post(writes, &slice, &model)
                let failed = try await write(
                    slice,
                    model,
                    .whole,
                    if: lookupKeys.map(slice.unchanged),
                    with: [.put(lookupKeys[0], RequestOutcomeValue.trigger(trigger).bytes)],
                    in: &turn
                )
                if failed == [] { return trigger }
                try await wait(for: &turn)
            }
        }
    }

    /// Loads a job with everything a new trigger could collide with: waiting triggers, open runs,
    /// and closed runs scheduled at or after `now`.
    private func load(
        for uid: UID,
        at now: Instant,
        revision: Int64,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let reading = try await read([.all(under: keys.job(uid))], at: revision)
        try add([uid], reading.responses, in: &slice)
        var wanted = try await openRuns(of: uid, in: slice, at: revision)
        try await pages(under: keys.closed(of: uid), at: revision, size: Self.shortHistory) {
            entries throws(StoreError) in
            for entry in entries {
                let (id, summary) = try closedRun(entry)
                if summary.scheduledTime >= now { wanted.append(id) }
            }
            return try mayHaveRuns(since: now, after: entries)
        }
        try await load(runs: wanted, at: revision, into: &slice)
        try await load(allWaitingFor: uid, at: revision, into: &slice)
    }

    func closedRun(_ entry: KeyEntry) throws(StoreError) -> (RunID, ClosedRunSummary) {
        try decoding("the index of closed runs") { () throws(UnreadableValue) in
            let (_, id) = try keys.jobAndRest(entry.key, under: keys.closed)
            return (try keys.runID(id), try ClosedRunSummary(entry.value))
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
                let run = try decoding("run \(order.run)") { () throws(UnreadableValue) in
                    try StoredRun(order.run, entry.value)
                }
                var slice = slice()
                try add(counters: first.responses[1], in: &slice)
                slice.revision = first.revision
                let uid = run.record.key.job
                let jobRead = try await read([.all(under: keys.job(uid))], at: first.revision)
                try add([uid], jobRead.responses, in: &slice)
                guard slice.model.jobs[uid] != nil else { return run.record }
                try await load(runs: [order.run], at: first.revision, into: &slice)
                if (slice.storedJobs[uid]?.cursor?.waiting ?? 0) > 0 {
                    try await load(allWaitingFor: uid, at: first.revision, into: &slice)
                }
                var (model, record) = try await decide(on: &slice) { $0.kill(order) }
                try await post(writes, &slice, &model)
                if try await write(slice, model, .whole, in: &turn) == [] { return record }
                try await wait(for: &turn)
            }
        }
    }

    // MARK: What waits

    package func triggerOutlook(perJob limit: Int) async throws(StoreError) -> TriggerOutlook {
        try await ready()
        let now = gateway.clock
        var slice = slice()
        let revision = try await loadAllWaiting(into: &slice)
        let due = slice.model.pending.values.lazy.map(\.trigger).filter { $0.notBefore <= now }
        let jobs = Set(due.map(\.key.job)).sorted()
        let jobReads = try await read(jobs.map { .all(under: keys.job($0)) }, at: revision)
        for (uid, response) in zip(jobs, jobReads.responses) {
            try decoding("job \(uid)") { () throws(UnreadableValue) in
                try slice.add(job: uid, response)
            }
        }
        return slice.model.triggerOutlook(perJob: bounded(limit), at: now)
    }

    /// Loads the triggers of one page of the index, and their jobs.
    private func load(
        due entries: [KeyEntry],
        at revision: Int64,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        var lookupKeys: [EtcdKey] = []
        var jobs: Set<UID> = []
        for entry in entries {
            let uid = UID(String(decoding: entry.value, as: UTF8.self))
            let id = try decoding("the index of triggers") { () throws(UnreadableValue) in
                TriggerID(try keys.lastNumber(entry.key))
            }
            lookupKeys.append(keys.waiting(id, of: uid))
            if slice.storedJobs[uid] == nil { jobs.insert(uid) }
        }
        let order = jobs.sorted()
        let jobReads = order.map { KeyRange.all(under: keys.job($0)) }
        let responses = try await read(jobReads + lookupKeys.map(KeyRange.one), at: revision)
            .responses
        for (uid, response) in zip(order, responses) {
            try decoding("job \(uid)") { () throws(UnreadableValue) in
                try slice.add(job: uid, response)
            }
        }
        for response in responses[jobReads.count...] {
            if let entry = response.entries.first { try add(waiting: entry, in: &slice) }
        }
    }

    package func waitingTriggers(of job: UID) async throws(StoreError) -> [Trigger] {
        try await ready()
        var slice = slice()
        let reading = try await read([.all(under: keys.job(job))])
        try add([job], reading.responses, in: &slice)
        try await load(allWaitingFor: job, at: reading.revision, into: &slice)
        return slice.model.pending.values.map(\.trigger)
            .sorted { ($0.key.scheduledTime, $0.id) < ($1.key.scheduledTime, $1.id) }
    }

    package func waitingTriggers(
        in tenant: String?,
        limit: Int
    ) async throws(StoreError) -> [Trigger] {
        try await ready()
        let limit = bounded(limit)
        var slice = slice()
        var revision: Int64 = 0
        var range = KeyRange.all(under: keys.due, limit: settings.pageSize)
        while true {
            let page = try await read([range], at: revision)
            revision = page.revision
            let entries = page.responses[0].entries
            try await load(due: entries, at: revision, into: &slice)
            let found = slice.model.waitingTriggers(in: tenant, limit: limit)
            guard found.count < limit, page.responses[0].hasMore, let last = entries.last else {
                return found
            }
            range.start = EtcdKey(last.key.bytes + [0])
        }
    }

    package func cancel(
        _ trigger: TriggerID,
        of job: UID,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> Trigger? {
        try await ready()
        return try await withTurn("cancelling a start of \(job)") { turn throws(StoreError) in
            while true {
                let first = try await read([.all(under: keys.job(job)), .one(keys.counters)])
                var slice = slice()
                try add([job], [first.responses[0]], in: &slice)
                try add(counters: first.responses[1], in: &slice)
                slice.revision = first.revision
                guard slice.model.jobs[job] != nil else { return nil }
                try await load(allWaitingFor: job, at: first.revision, into: &slice)
                var (model, found) = try await decide(on: &slice) {
                    $0.cancel(trigger, of: job, at: gateway.clock)
                }
                guard let cancelled = found else {
                    return nil
                }
                try await post(writes, &slice, &model)
                if try await write(slice, model, .whole, in: &turn) == [] { return cancelled }
                try await wait(for: &turn)
            }
        }
    }
}
