// Changing timers in etcd, with a retry after each write conflict.
//
// A slice is the part of the store that a call has read into memory.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Timers per transaction; each needs one condition and up to four operations.
    private static let timersPerWrite = 48
    /// The same for timers in groups, each of which needs up to three conditions.
    static let groupedTimersPerWrite = 16

    private static func timersPerWrite(for claim: TimerClaim?) -> Int {
        claim?.groupLimit == nil ? timersPerWrite : groupedTimersPerWrite
    }

    /// The maximum number of timers, since etcd keeps everything in memory (2 GiB by default) and
    /// counts by scanning.
    package nonisolated var timerLimit: Int? { 100_000 }

    /// Carries out `order` on a job's timers, and stores the key-value records `writes` with it.
    ///
    /// An order that is too large for one transaction is split, and is then not atomic.
    package func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome {
        try await ready()
        return try await order.inParts(posting: writes, splitsChanges: true) {
            part,
            writes throws(StoreError) in
            if part.isDivisible, part.ids.count > Self.timersPerWrite || part.largeBytes > 0 {
                throw TimerOrder.needsSplitting
            }
            return try await execute(limitingSpace(of: part), posting: writes)
        }
    }

    /// Reads, decides and writes an order that fits one transaction, repeating on a conflict.
    private func execute(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome {
        var limit = Self.timersPerWrite(for: order.claim)
        return try await withTurn("updating timers") { turn throws(StoreError) in
            while true {
                let now = gateway.clock
                let order = order.limitingGroups(to: limit)
                var (slice, ids) = try await load(for: order, limit: limit, at: now)
                let groups = try await loadGroups(touchedBy: order, into: &slice)
                var (model, outcome) = try await decide(on: &slice) { model throws(StoreError) in
                    try model.execute(order, at: now)
                }
                try await post(writes, &slice, &model)
                if model.counters == slice.model.counters { return outcome }  // Nothing changed.
                if case .restore = order.action {
                    try await requireSpace(from: slice.model, to: model)
                }
                var conditions = ids.map { slice.unchanged(keys.timer($0)) }
                conditions += groups.map { slice.unchanged(keys.group($0)) }
                conditions.append(slice.unchanged(keys.ledger(HistoryAcceptance.key)))
                conditions.append(slice.unchanged(policyOf: order.job))
                if let claim = order.claim {
                    conditions += [.exists(keys.liveSession(claim.session))] + slice.quotaConditions
                }
                do throws(StoreError) {
                    let steps = steps(from: slice.model, to: model, of: order.job)
                    let conflicts = try await write(
                        slice,
                        model,
                        .whole,
                        if: conditions,
                        with: steps,
                        in: &turn
                    )
                    // An empty set means success, whereas `nil` means that nothing was written.
                    if conflicts == [] {
                        if outcome.removed > 0 { try await unlistJob(ifEmpty: order.job) }
                        return outcome
                    }
                } catch {
                    // A claim or purge names no timers, so it can be retried with fewer.
                    guard case .tooLarge = error, order.ids.isEmpty, limit > 1 else { throw error }
                }
                // A smaller batch is less likely to conflict with another writer.
                limit = max(1, limit / 2)
                try await wait(for: &turn)
            }
        }
    }

    /// Loads the data for `order` in two round trips, and returns it with the timer ids it read.
    private func load(
        for order: TimerOrder,
        limit: Int,
        at now: Instant
    ) async throws(StoreError) -> (EtcdSlice, [TimerID]) {
        let accepted = keys.ledger(HistoryAcceptance.key)
        var ids = order.ids
        var ranges = [KeyRange.all(under: keys.job(order.job))]
        ranges += ([accepted, keys.counters] + ids.map(keys.timer)).map(KeyRange.one)
        if case .purge(let state, _, let most) = order.action {
            ranges += state.indexCodes.map {
                .all(under: keys.timerQueue(of: order.job, $0), limit: max(1, min(most, limit)))
            }
        }
        if let claim = order.claim {
            let queue = keys.timerQueue(of: order.job, TimerState.waiting.code)
            ranges += [.one(keys.liveSession(claim.session)), quotaRange]
            ranges.append(range(of: queue, for: claim, at: now))
        }
        let reading = try await read(ranges, unlessLarge: order.isDivisible ? ids : [])
        let responses = reading.responses
        var slice = slice()
        slice.revision = reading.revision
        // The responses are in the order of `ranges`; those from index 3 on depend on the action.
        try add([order.job], [responses[0]], in: &slice)
        slice.model.ledger[HistoryAcceptance.key] = slice.add(accepted, responses[1])?.value
        try add(counters: responses[2], in: &slice)
        slice.model.timerFacts.number = reading.revision  // The source of fencing tokens.
        if let claim = order.claim {
            let (session, quotas, head) = (responses[3].entries.first, responses[4], responses[5])
            try decoding("a session") { try slice.add(session: claim.session, session) }
            try await loadQuotas(quotas, at: reading.revision, into: &slice)
            ids = try select(from: head, for: claim, of: order.job, limit: limit, at: now, &slice)
                .map(\.id).sorted()
            if claim.groupLimit != nil {
                ids += try await loadTurns(for: claim, of: order.job, at: now, into: &slice)
            }
        } else if case .purge = order.action {
            let oldest = try merged(responses[3...], of: order.job).prefix(limit)
            ids = Array(oldest).fitting(order.readBytes, size: \.bytes).map(\.id)
        }
        // The timers that the order names were read above; those selected since are read now.
        let timerResponses: [RangeResponse] =
            order.ids.isEmpty
            ? try await read(ids.map { .one(keys.timer($0)) }, at: reading.revision).responses
            : Array(responses.dropFirst(3))
        for (id, response) in zip(ids, timerResponses) {
            if let entry = slice.add(keys.timer(id), response) { slice.model.add(try timer(entry)) }
        }
        return (slice, ids)
    }

    /// Selects the oldest due entries from the head of a queue, and notes when the others are due.
    ///
    /// After a lost race, which reduces `limit`, it prefers the claim's buckets: the hash buckets
    /// of timers in which this node goes first.
    func select(
        from head: RangeResponse,
        for claim: TimerClaim,
        of job: UID,
        limit: Int,
        at now: Instant,
        _ slice: inout EtcdSlice
    ) throws(StoreError) -> [QueuedTimer] {
        let page = try queueEntries(head, of: job)
        let due = page.filter { claim.claimableTime(at: $0.position) <= now }
        let own = due.filter { claim.buckets.has($0.id.keyHash) }
        let hasLost = limit < Self.timersPerWrite(for: claim)
        let preferred = hasLost && !own.isEmpty ? own : due
        let selected = preferred.fitting(TimerClaim.byteLimit, size: \.bytes)
            .prefix(max(0, min(limit, claim.limit)))
        let taken = Set(selected.map(\.id))
        var ahead = page.filter { !taken.contains($0.id) }.map(\.position)
        if head.hasMore, let end = page.last?.at {
            // Any bucket may have a timer just past the page.
            ahead += (0..<TimerBuckets.count).map {
                TimerPosition(at: end, keyHash: TimerHash(Int64($0)))
            }
        }
        slice.model.timerFacts.ahead[job, default: []] += ahead
        return Array(selected)
    }

    /// The first keys of `queue` that are due, or will be due soon.
    func range(of queue: EtcdKey, for claim: TimerClaim, at now: Instant) -> KeyRange {
        func key(_ time: Instant) -> EtcdKey {
            keys.queueKey(TimerPosition(at: time, keyHash: TimerHash(0)), in: queue)
        }
        let end = now + (TimerClaim.horizon + .milliseconds(1))
        return KeyRange(
            start: key(min(claim.earliest, now)),
            end: key(end).bytes,
            limit: 4 * Self.timersPerWrite
        )
    }

    /// The writes that turn the job's timers, groups and indexes in `before` into those in `after`.
    func steps(from before: StoreModel, to after: StoreModel, of job: UID) -> [KeyOperation] {
        let delta = StoreDelta(from: before, to: after)
        let changes = delta.timers
        var steps: [KeyOperation] =
            changes.put.contains(where: \.isNew) ? [.put(keys.timerJob(job), [])] : []
        for id in changes.removed + changes.put.map(\.key) {
            let (old, new) = (before.timers[id], after.timers[id])
            steps.append(new.map { .put(keys.timer(id), $0.bytes) } ?? .delete(keys.timer(id)))
            let oldKey = old.map(keys.queueKey)
            let newKey = new.map(keys.queueKey)
            if let oldKey, oldKey != newKey { steps.append(.delete(oldKey)) }
            if let newKey, let size = new?.sizeValue, oldKey != newKey || size != old?.sizeValue {
                steps.append(.put(newKey, size))
            }
            let largeValue = new?.largeValue
            if largeValue != old?.largeValue {
                let key = keys.largeTimer(id)
                steps.append(largeValue.map { .put(key, $0) } ?? .delete(key))
            }
        }
        steps += groupSteps(delta, from: before, to: after)
        return steps.isEmpty
            ? [] : [.nested(EtcdTransaction(success: EtcdTransaction.grouped(steps, width: 48)))]
    }

    /// Removes `job` from the index of jobs with timers, if it has no timer left.
    private func unlistJob(ifEmpty job: UID) async throws(StoreError) {
        let isEmpty = KeyCondition.isEmpty(.all(under: keys.timerQueue(of: job)))
        _ = try await send(
            [.delete(keys.timerJob(job)), .deleteAll(.all(under: keys.groups(of: job)))],
            if: [isEmpty]
        )
    }
}
