// Identifying the store, and putting it back into service after a restore from a backup.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Reads the store's identity, even after an outage, through consensus so it is never stale.
    package func identify() async throws(StoreError) -> StoreIdentity {
        if !reachability.isReachable { resetCaches() }
        let known = try await findIdentity()
        // Deleting a key that never exists makes this a write, which goes through consensus.
        let response = try await send(
            EtcdTransaction(success: [.read(.one(keys.head)), .delete(keys.absent)])
        )
        let head = try slice(head: response.ranges.first ?? RangeResponse()).head.head
        reachability.markReachable()
        return StoreIdentity(
            id: known.id,
            schema: Int(known.schema),
            head: head,
            writes: response.header.revision ?? 0,
            clock: gateway.clock
        )
    }

    /// Checks that the store is reachable and identified, and starts any maintenance that is due.
    ///
    /// It is called before any other request.
    func ready() async throws(StoreError) {
        try reachability.check()
        if identity == nil { _ = try await findIdentity() }
        maintainIfDue()
    }

    /// Reads and caches the store's identity, creating one if the key prefix is still empty.
    private func findIdentity() async throws(StoreError) -> IdentityValue {
        while true {
            let anything = KeyRange.all(under: keys.everything, limit: 1, .keysOnly)
            let reads: [KeyOperation] = [.read(.one(keys.identity)), .read(anything)]
            let response = try await send(EtcdTransaction(success: reads + [.delete(keys.absent)]))
            if let entry = response.ranges.first?.entries.first {
                return try adoptIdentity(entry.value)
            }
            if let foreign = response.ranges.last?.entries.first {
                throw foreignDataError(foreign.key)
            }
            let created = IdentityValue(id: RunID.make(at: gateway.clock, using: &random).text)
            let isEmpty = KeyCondition.isEmpty(.all(under: keys.everything))
            // If another member created the identity meanwhile, use that one.
            guard try await send([.put(keys.identity, created.bytes)], if: [isEmpty]) else {
                continue
            }
            identity = created
            return created
        }
    }

    private func adoptIdentity(_ bytes: [UInt8]) throws(StoreError) -> IdentityValue {
        guard let found = ifValid({ try IdentityValue(bytes) }) else {
            throw foreignDataError(keys.identity)
        }
        guard found.schema <= IdentityValue.schema else {
            throw .incompatible(
                """
                store: the etcd prefix \(settings.prefix) was written by a newer release (schema \
                \(found.schema); this release supports \(IdentityValue.schema)). Update this \
                program
                """
            )
        }
        identity = found
        return found
    }

    private func foreignDataError(_ key: EtcdKey) -> StoreError {
        .incompatible(
            """
            store: the etcd prefix \(settings.prefix) contains keys that are not Rota's, such as \
            \(key.description.prefix(80)). Use another prefix
            """
        )
    }

    // MARK: Accepting

    /// Puts a restored store into service, starting an epoch above `past`.
    ///
    /// No etcd transaction could hold all jobs, so this takes several steps. The first ends every
    /// session and blocks new ones, so nothing can be claimed until the last step begins the epoch.
    /// After a failure, calling this again resumes the work.
    package func acceptHistory(beyond past: UInt32) async throws(StoreError) -> StoreIdentity {
        try await ready()
        cache.forgetAll()
        let now = gateway.clock
        try await endAllSessions(at: now)
        let slice = try await readHead()
        let epoch = max(slice.model.epoch, slice.model.head.revision.epoch, past)
        var jobs: [UID] = []
        try await allPages(under: keys.jobs, at: slice.revision, .keysOnly) { entries in
            for entry in entries where entry.key.bytes.last == StoreKeys.cursorSuffix {
                try decoding("the key \(entry.key)") {
                    jobs.append(try keys.jobAndRest(entry.key, under: keys.jobs).job)
                }
            }
        }
        for uid in jobs { try await accept(uid, of: epoch, at: now) }
        try await beginEpoch(beyond: past)
        startIDs = PendingStartIDBlock()
        return try await identify()
    }

    /// Ends every live session, and writes the key that keeps new ones from being opened.
    private func endAllSessions(at now: Instant) async throws(StoreError) {
        while true {
            // One transaction ends at most 30 sessions, because etcd limits its operations.
            let reading = try await read([
                .all(under: keys.liveSession, limit: 30), .one(keys.accepting),
            ])
            let living = reading.responses[0].entries
            let isMarked = !reading.responses[1].entries.isEmpty
            if living.isEmpty, isMarked { return }
            var transaction = EtcdTransaction()
            if !isMarked { transaction.success.append(.put(keys.accepting, [])) }
            for entry in living {
                let (id, value) = try decoding("a session") {
                    (SessionID(try keys.lastNumber(entry.key)), try SessionValue(entry.value))
                }
                transaction.conditions.append(.version(entry.key, entry.version))
                // The nonce is 0 because this call never needs to recognize its own write.
                transaction.success += end(id, value, beat: entry.beat, at: now, nonce: 0)
            }
            _ = try await send(transaction)
        }
    }

    /// Skips one job's scheduled times up to `now`, closes its runs and drops its waiting starts.
    private func accept(_ uid: UID, of epoch: UInt32, at now: Instant) async throws(StoreError) {
        for attempt in 1... {
            var slice = slice()
            try await load(jobs: [uid], into: &slice)
            try await load(runs: openRuns(of: uid, in: slice), into: &slice)
            if slice.hasPendingStarts(uid) { try await load(pendingStartsOf: uid, into: &slice) }
            // `epoch` is the old one; the model adds 1, and derives the next fencing token from it.
            slice.model.epoch = epoch
            var model = slice.model
            _ = model.acceptHistory(at: now)
            let delta = StoreDelta(from: slice.model, to: model)
            guard let write = slice.jobWrites(delta, to: model).first else { return }
            let operations = EtcdTransaction.grouped(write.operations, width: 100)
            if try await send(operations, if: write.conditions) { return }
            try await backOff(attempt, "accepting the restored state of job \(uid)")
        }
    }

    /// Records the new epoch and its counters, and lets nodes open sessions again.
    private func beginEpoch(beyond past: UInt32) async throws(StoreError) {
        for attempt in 1... {
            let reading = try await read([
                .one(keys.head), .one(keys.counters), .one(keys.sessionCount),
            ])
            var slice = slice()
            slice.model.counters.sessions = try decodeCount(reading.responses[2].entries.first)
            slice.add(keys.sessionCount, reading.responses[2])
            try decoding("the job list's head") {
                try slice.add(head: reading.responses[0])
                try slice.add(counters: reading.responses[1])
            }
            var model = slice.model
            _ = model.acceptHistory(beyond: past, at: gateway.clock)
            var counters = slice.raising(slice.counters, as: model)
            counters.pendingStarts = max(counters.pendingStarts, model.counters.pendingStarts)
            let acceptance = model.ledger[HistoryAcceptance.key] ?? []
            let operations: [KeyOperation] = [
                .put(keys.head, slice.headValue(of: model).bytes),
                .put(keys.sessionCount, countBytes(model.counters.sessions)),
                .put(keys.counters, counters.bytes),
                .put(keys.ledger(HistoryAcceptance.key), acceptance),
                .delete(keys.accepting),
            ]
            let conditions = [keys.head, keys.sessionCount, keys.counters].map(slice.unchanged)
            if try await send(operations, if: conditions) { return }
            try await backOff(attempt, "accepting the restored store")
        }
    }
}

extension EtcdSlice {
    func headValue(of model: StoreModel) -> HeadValue {
        HeadValue(
            epoch: model.epoch,
            head: model.head,
            prunedThrough: model.compactedThrough,
            fenceFloor: model.counters.minimumFence
        )
    }
}
