// Flows (chains, shards and pools) in etcd: loading what their rules need, and writing the results.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    package func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> FlowOutcome {
        try await ready()
        return try await withTurn("updating a chain") { turn throws(StoreError) in
            while true {
                let first = try await read([.one(keys.counters)])
                var slice = try slice(counters: first.responses[0], at: first.revision)
                let (model, outcome) = try await decide(on: &slice) {
                    $0.applyFlowOrder(order, at: gateway.clock)
                }
                if try await writeOrWait(slice, model, writes, in: &turn) { return outcome }
            }
        }
    }

    package func dryRunClaims(_ query: ClaimQuery) async throws(StoreError) -> ClaimDryRun {
        try await ready()
        var slice = slice()
        // One pass over all starts finds long backlogs in the cache, and saves a read for each job.
        let readsAll = query.jobs.count > 1
        if readsAll {
            slice.revision = try await loadAllPendingStarts(into: &slice)
            try await load(jobs: query.jobs.sorted(), into: &slice)
        } else {
            slice.revision = try await read([.one(keys.counters)]).revision
            try await load(jobsWithPendingStarts: Array(query.jobs), into: &slice)
        }
        let quotas = try await read([quotaRange], at: slice.revision).responses[0]
        try await loadQuotas(quotas, at: slice.revision, into: &slice)
        while true {
            var trial = slice.model
            let result = trial.dryRunClaims(query, at: gateway.clock)
            guard let missing = trial.facts?.missing, !missing.isEmpty else { return result }
            try await load(missing, areStartsLoaded: readsAll, into: &slice)
        }
    }

    /// Atomically writes the changes from `slice` to `model`, and the key-value records `writes`.
    ///
    /// The outcome of `request` is stored too, to answer retries. On a conflict nothing is written,
    /// and this waits until the caller may try again.
    ///
    /// - Returns: Whether they were written.
    func writeOrWait(
        _ slice: EtcdSlice,
        _ model: StoreModel,
        _ writes: [LedgerWrite],
        recording request: (keys: [EtcdKey], outcome: RequestOutcomeValue)? = nil,
        in turn: inout Turn
    ) async throws(StoreError) -> Bool {
        var (slice, model) = (slice, model)
        try await post(writes, &slice, &model)
        let unrecorded = request?.keys.map(slice.unchanged) ?? []
        let record = request.map { [KeyOperation.put($0.keys[0], $0.outcome.bytes)] } ?? []
        let failed = try await write(slice, model, .whole, if: unrecorded, with: record, in: &turn)
        if failed != [] { try await wait(for: &turn) }  // Only `[]`, not `nil`, is success.
        return failed == []
    }

    /// Runs `call` on a copy of the data in `slice`, and returns the changed copy and the result.
    ///
    /// A slice is only a part of the store. If `call` lacks data or pending start IDs, these are
    /// loaded or reserved and it is run again. Its changes are not written to etcd.
    func decide<Answer>(
        on slice: inout EtcdSlice,
        _ call: (inout StoreModel) throws(StoreError) -> Answer
    ) async throws(StoreError) -> (StoreModel, Answer) {
        while true {
            slice.model.counters.pendingStarts = startIDs.last
            var model = slice.model
            let response = try call(&model)
            let count = model.counters.pendingStarts - slice.model.counters.pendingStarts
            if let lacking = model.facts?.missing, !lacking.isEmpty {
                try await load(lacking, into: &slice)
            } else if startIDs.take(count) {
                return (model, response)
            } else {
                try await reserveStartIDs(for: count)
            }
        }
    }

    /// Loads `facts`, the records that the rules found missing, usually in two round trips.
    private func load(
        _ facts: Set<FlowDataKey>,
        areStartsLoaded: Bool = false,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let names = facts.ledgerKeys
        let jobs = facts.jobs(besides: slice.model)
        let jobsWithWork = facts.jobsWithWork
        let histories = Dictionary(grouping: facts.historyKeys, by: \.job).sorted {
            $0.key < $1.key
        }
        var ranges = slice.isInFlow ? [] : [reservationRange]
        ranges += names.map { .one(keys.ledger($0)) }
        ranges += jobs.map { .all(under: keys.job($0)) }
        let starts: [KeyRange] =
            areStartsLoaded ? [] : jobsWithWork.map { .all(under: keys.waiting(of: $0)) }
        ranges += starts
        ranges += histories.map { .all(under: keys.closed(of: $0.key), limit: settings.pageSize) }
        var responses = try await read(ranges, at: slice.revision).responses[...]
        func next(_ count: Int) -> [RangeResponse] {
            defer { responses = responses.dropFirst(count) }
            return Array(responses.prefix(count))
        }
        if !slice.isInFlow { slice.reservations = next(1).flatMap(\.entries).map(Reservation.init) }
        slice.add(ledger: names, next(names.count))
        try add(jobs, next(jobs.count), in: &slice)
        for entry in next(starts.count).flatMap(\.entries) { try add(waiting: entry, in: &slice) }
        var runs: [RunID] = []
        for job in jobsWithWork { runs += try await openRuns(of: job, in: slice) }
        for ((job, wanted), page) in zip(histories, next(histories.count)) {
            let times = Set(wanted.map(\.scheduledTime))
            runs += try await closedRuns(of: job, for: times, from: page, at: slice.revision)
        }
        let unread = runs.filter { slice.model.runs[$0] == nil }
        try await load(runs: unread, into: &slice)
        slice.model.facts?.add(facts)
    }

    /// Returns the closed runs for `times`; `page` is the first page of the job's index.
    private func closedRuns(
        of job: UID,
        for times: Set<Instant>,
        from page: RangeResponse,
        at revision: Int64
    ) async throws(StoreError) -> [RunID] {
        var entries = page.entries
        if page.hasMore, let last = entries.last {
            let rest = last.key.successor
            try await pages(under: keys.closed(of: job), from: rest, at: revision, size: 1_000) {
                entries += $0
                return true
            }
        }
        let runs = try entries.map(closedRun)
        return runs.filter { times.contains($0.summary.scheduledTime) }.map(\.id)
    }

    /// Sends `transaction` with the changes in `model`, per group or as a whole.
    ///
    /// A group is a set of interdependent jobs. It is written only if none of its data has changed
    /// since it was read, and no other call is queued for it ahead of this call's `turn`.
    ///
    /// - Returns: The jobs of the unwritten groups; `nil` if nothing was written.
    func send(
        _ transaction: EtcdTransaction,
        _ jobs: [JobWrite],
        _ delta: StoreDelta,
        _ slice: EtcdSlice,
        _ model: StoreModel,
        _ scope: WriteScope,
        in turn: inout Turn
    ) async throws(StoreError) -> Set<UID>? {
        let facts = model.facts ?? SliceFacts()
        let changed = jobs.map(\.job)
        let groups =
            switch scope {
            case .eachJob: facts.groups(changing: changed)
            case .whole: [facts.whole(changing: changed)]
            }
        let (all, others) = slice.groupWrites(groups, jobs, delta)
        var lost: Set<UID> = []
        var writes: [GroupWrite] = []
        for write in all {
            if turn.reservations(before: write.group, among: slice.reservations).isEmpty {
                writes.append(write)
            } else {
                turn.yield(write.group)
                lost.formUnion(write.group.jobs)
            }
        }
        if writes.isEmpty, !all.isEmpty { return nil }  // Every group must wait.
        var transaction = transaction
        transaction.success += EtcdTransaction.grouped(others, width: 16)
        transaction.add(writes, keys)
        cache.forget(changed, session: nil)
        let response = try await send(transaction, movingPulsesOf: slice, to: model)
        guard response.isSuccess else {
            for write in writes { turn.recordConflict(write.group) }
            return nil
        }
        for (write, step) in zip(writes, response.responses.suffix(writes.count)) {
            if case .nested(isSuccess: true, _) = step { continue }  // This group was written.
            turn.recordConflict(write.group)
            lost.formUnion(write.group.jobs)
        }
        return lost
    }
}

/// The unit of atomicity for a call's writes.
enum WriteScope {
    /// Each job, or each ``JobGroup``.
    case eachJob
    case whole
}

extension EtcdSlice {
    /// Whether the call involves a chain, shards or a pool, whose jobs must be written together.
    var isInFlow: Bool { model.facts?.loaded.isEmpty == false }
}
