// The groups of timers in etcd: the order within each, and when each has its turn.
//
// Every change in a group reads and writes the group's key, so two of them always conflict.

internal import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Loads the groups that have their turn in `claim`; returns the timers that it may start.
    func loadTurns(
        for claim: TimerClaim,
        of job: UID,
        at now: Instant,
        into slice: inout EtcdSlice
    ) async throws(StoreError) -> [TimerID] {
        let queue = range(of: keys.groupTurns(of: job), for: claim, at: now)
        let head = try await read([queue], at: slice.revision).responses[0]
        let turns = try select(from: head, for: claim, of: job, limit: claim.limit, at: now, &slice)
        let depth = claim.depth(amongGroups: turns.count)
        // Two reads per group: the number of running timers, and the first waiting ones.
        let ranges = turns.flatMap { turn -> [KeyRange] in
            let running = keys.entries(of: turn.id, rank: GroupEntry.runningRank)
            let rest = EtcdKey(running.prefixEnd)
            return [
                .all(under: running, .countOnly),
                .all(under: keys.entries(of: turn.id), from: rest, limit: depth + 1),
            ]
        }
        let responses = try await read(ranges, at: slice.revision).responses
        var sizes: [TimerID: Int] = [:]
        for (index, turn) in turns.enumerated() {
            let waiting = try groupEntries(responses[2 * index + 1], of: turn.id)
            for (_, timer) in waiting { sizes[timer.id] = timer.bytes }
            slice.model.groupTurns[turn.id] = turn.at
            slice.model.timerFacts.fronts[turn.id] = modified(GroupFront()) {
                ($0.running, $0.waiting) = (Int(responses[2 * index].count), waiting.map(\.entry))
            }
        }
        let due = slice.model.groupedTimers(for: claim, of: job, at: now)
        let fitting = due.fitting(TimerClaim.byteLimit) { sizes[$0] ?? 0 }
        if fitting.count < due.count { slice.model.timerFacts.cutJobs.insert(job) }
        return Array(fitting)
    }

    /// Reads the key of each group that `order` may change, and returns those groups.
    ///
    /// - Throws: ``TimerOrder/needsSplitting`` if they are too many for one transaction.
    func loadGroups(
        touchedBy order: TimerOrder,
        into slice: inout EtcdSlice
    ) async throws(StoreError) -> [TimerID] {
        var timers = Array(slice.model.timers.values)
        if case .restore(let saved) = order.action { timers += saved }
        if case .purge = order.action { return [] }
        let names = timers.flatMap { [$0.group, $0.next?.data.group] }.compactMap(\.self)
        let all = names.map { TimerID($0, of: order.job) } + order.namedGroups
        let groups = Set(all).union(slice.model.groupTurns.keys).sorted()
        guard !groups.isEmpty else { return [] }
        if order.ids.count > Self.groupedTimersPerWrite { throw TimerOrder.needsSplitting }
        let responses = try await read(groups.map { .one(keys.group($0)) }, at: slice.revision)
        for (group, response) in zip(groups, responses.responses) {
            guard let entry = slice.add(keys.group(group), response) else { continue }
            var reader = ByteReader(entry.value)
            let time = try decoding("a group") { try reader.instant() }
            // A claim uses only the turns that `loadTurns` has loaded.
            if order.claim == nil { slice.model.groupTurns[group] = time }
        }
        return groups
    }

    /// Decodes a page of the entries of `group`, each with the size of its timer.
    func groupEntries(
        _ page: RangeResponse,
        of group: TimerID
    ) throws(StoreError) -> [(entry: GroupEntry, timer: QueuedTimer)] {
        try decoding("a group's entry") {
            try page.entries.map { stored in
                var reader = ByteReader(stored.value)
                let entry = try keys.entry(stored.key, of: group, at: reader.instant())
                let bytes = Int(try reader.number())
                return (entry, QueuedTimer(id: entry.timer, at: entry.at, bytes: bytes))
            }
        }
    }

    /// The writes that turn the groups in `before` into those in `after`.
    func groupSteps(
        _ delta: StoreDelta,
        from before: StoreModel,
        to after: StoreModel
    ) -> [KeyOperation] {
        let (removed, added) = delta.groupEntries(from: before)
        // A transaction may not delete a key that it writes.
        let gone = Set(removed.map(keys.entry)).subtracting(added.map(keys.entry))
        var steps = gone.sorted().map(KeyOperation.delete)
        for entry in added {
            var value = ByteWriter()
            value.put(entry.at)
            value.put(Int64(after.timers[entry.timer]?.dataBytes ?? 0))
            steps.append(.put(keys.entry(entry), value.bytes))
        }
        let changed = delta.groupTurns.removed + delta.groupTurns.put.map(\.key)
        // Move each group's key in the queue of turns, and always write or delete its own key.
        for group in Set((removed + added).map(\.group) + changed).sorted() {
            let (old, new) = (before.groupTurns[group], after.groupTurns[group])
            if let old, old != new { steps.append(.delete(keys.turn(of: group, at: old))) }
            guard let new else {
                steps.append(.delete(keys.group(group)))
                continue
            }
            if old != new { steps.append(.put(keys.turn(of: group, at: new), [])) }
            steps.append(.put(keys.group(group), modified(ByteWriter()) { $0.put(new) }.bytes))
        }
        return steps
    }
}

extension TimerOrder {
    /// Returns a copy that claims at most `limit` timers, if this is a claim of grouped timers.
    func limitingGroups(to limit: Int) -> Self {
        guard var claim, claim.groupLimit != nil else { return self }
        claim.limit = min(claim.limit, limit)
        return Self(.claim(claim), of: job)
    }
}
