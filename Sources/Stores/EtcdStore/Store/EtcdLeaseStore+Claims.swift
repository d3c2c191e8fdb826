// Claims in etcd: one transaction for many jobs, each of which is decided independently.
//
// A claim reads a slice (a partial copy of the store), decides on it in memory, and writes the
// changes if nothing that it read has changed. A job's policy key holds its claim settings, and its
// cursor key its last decided scheduled time and open runs.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    /// How many of a transaction's 128 operations are reserved for one job's nested writes.
    private static let jobWidth = 16
    /// How many are reserved for the conditions and writes that all jobs of a claim share.
    private static let sharedWidth = 8

    package func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome] {
        for item in items { item.checkPlan() }
        try await ready()
        let batches = ClaimBatches(items)
        var attempts: [ClaimAttempt] = []
        for (number, batch) in batches.ranges.enumerated() {
            // A retry has the same items, so it is split into the same parts.
            let name = number == 0 ? id : RequestID("\(id.text)+\(number)")
            attempts.append(ClaimAttempt(session: session, id: name, items: Array(items[batch])))
        }
        guard attempts.count > 1 else { return try await outcomes(of: attempts[0]) }
        return try await execute(attempts, atOnce: batches.shareJobs ? 1 : attempts.count)
    }

    /// Executes the parts of one claim, up to `width` of them concurrently.
    private func execute(
        _ attempts: [ClaimAttempt],
        atOnce width: Int
    ) async throws(StoreError) -> [ClaimOutcome] {
        typealias Part = (number: Int, result: Result<[ClaimOutcome], StoreError>)
        let batches = await withTaskGroup(of: Part.self) { group in
            var batches: [Part] = []
            for (number, attempt) in attempts.enumerated() {
                if number >= width, let batch = await group.next() { batches.append(batch) }
                group.addTask {
                    do throws(StoreError) {
                        return (number, .success(try await self.outcomes(of: attempt)))
                    } catch {
                        return (number, .failure(error))
                    }
                }
            }
            for await batch in group { batches.append(batch) }
            return batches
        }.sorted { $0.number < $1.number }
        var outcomes: [ClaimOutcome] = []
        var failure: StoreError?
        for batch in batches {
            switch batch.result {
            case .success(let some): outcomes += some
            case .failure(let error): failure = failure?.worse(error) ?? error
            }
        }
        guard let failure else { return outcomes }
        throw outcomes.contains(where: \.isWon) ? failure.partlyApplied : failure
    }

    /// Executes one part of a claim, including its writes, and returns the outcome of each item.
    private func outcomes(of attempt: ClaimAttempt) async throws(StoreError) -> [ClaimOutcome] {
        var attempt = attempt
        do throws(StoreError) {
            try await decide(&attempt)
        } catch {
            throw attempt.hasWritten ? error.partlyApplied : error
        }
        return attempt.outcomes.compactMap { $0 }
    }

    /// Reads, decides and writes the claim, repeating on conflicts until each item has an outcome.
    private func decide(_ attempt: inout ClaimAttempt) async throws(StoreError) {
        let id = attempt.id
        var isCached = true  // The first pass tries the cache; all later ones read from etcd.
        return try await withTurn("claim \(id)") { turn throws(StoreError) in
            while true {
                let dedupKeys = requestKeys(attempt.id)
                let loaded =
                    isCached ? cachedSlice(for: attempt) : try await load(for: &attempt, dedupKeys)
                guard var slice = loaded else {
                    isCached = false
                    continue
                }
                // `load` may have recovered every outcome from an earlier attempt.
                if attempt.open.isEmpty, !attempt.items.isEmpty { return }
                let (model, decided) = try await decide(attempt, on: &slice)
                let winsAll = !decided.isEmpty && decided.allSatisfy(\.isWon)
                // Cached data may be stale. That is safe for a win, which the write verifies, but
                // not for advancing the change counters that nodes poll.
                if isCached, !winsAll || slice.movesPulses(model) {
                    isCached = false
                    continue
                }
                guard decided.contains(where: \.isWon) else {
                    attempt.settle(decided) { _ in true }  // Nothing is won, so nothing is written.
                    return
                }
                try await write(&attempt, slice, model, decided, dedupKeys, in: &turn)
                if attempt.open.isEmpty { return }
                isCached = false
                try await wait(for: &turn)
            }
        }
    }

    /// Decides the open items without writing, and returns the changed model and their outcomes.
    private func decide(
        _ attempt: ClaimAttempt,
        on slice: inout EtcdSlice
    ) async throws(StoreError) -> (StoreModel, [ClaimOutcome]) {
        let items = attempt.openItems
        func claim(_ model: inout StoreModel) throws(StoreError) -> [ClaimOutcome] {
            try model.claim(attempt.session, id: attempt.id, items: items, at: gateway.clock)
        }
        let decision = try await decide(on: &slice, claim)
        guard slice.isInFlow, !slice.model.runningByTenant.isEmpty else { return decision }
        // Reread the quotas just before the write, or a tenant's plain jobs would always conflict.
        let quotas = try await read([quotaRange])
        try await loadQuotas(quotas.responses[0], at: quotas.revision, into: &slice)
        return try await decide(on: &slice, claim)
    }

    /// The keys of all tenants' quotas on concurrent runs.
    var quotaRange: KeyRange { .all(under: keys.ledger(RunQuota.prefix), .keysOnly) }

    /// Writes the decided outcomes; items that conflict with another writer stay open.
    private func write(
        _ attempt: inout ClaimAttempt,
        _ slice: EtcdSlice,
        _ model: StoreModel,
        _ decided: [ClaimOutcome],
        _ dedupKeys: [EtcdKey],
        in turn: inout Turn
    ) async throws(StoreError) {
        let delta = StoreDelta(from: slice.model, to: model)
        var jobs = slice.jobWrites(delta, to: model)
        let calendars = slice.calendars(of: jobs.map(\.job), in: attempt)
        let layout = ClaimLayout(jobs.count)
        // An all-or-nothing claim with runs needs no deduplication record, since the runs show its
        // outcome. But an earlier attempt's record must be replaced: it may hold fencing tokens
        // that were never granted.
        let isRecoverable =
            layout == .flat && !attempt.hasWritten
            && dedupKeys.allSatisfy { slice.revisions[$0, default: 0] == 0 }
            && StoreModel.RequestOutcome.claim(decided).isRecoverableFromRuns
        var transaction = EtcdTransaction(conditions: [.exists(keys.liveSession(attempt.session))])
        if !isRecoverable { transaction.conditions += dedupKeys.map(slice.unchanged) }
        transaction.conditions += slice.quotaConditions
        let widthWithCalendars =
            calendars.all.count + slice.storedJobs.count + Self.jobWidth + Self.sharedWidth
        if !slice.isInFlow, widthWithCalendars <= EtcdTransaction.width {
            // If they fit, check the calendars once for all jobs; an edit then retries every job.
            transaction.conditions += calendars.all.sorted().map(slice.unchanged)
        } else {
            for index in jobs.indices {
                let own = calendars.byJob[jobs[index].job] ?? []
                jobs[index].conditions += own.sorted().map(slice.unchanged)
            }
        }
        var shared: [KeyOperation] =
            isRecoverable ? [] : [.put(dedupKeys[0], attempt.dedupRecord(with: decided).bytes)]
        // A claim also renews the node's session, but only with its first write.
        if !attempt.hasWritten { shared.append(.touch(keys.liveSession(attempt.session))) }
        if let pulses = slice.pulseWrite(to: model) { shared.append(pulses) }
        if slice.isInFlow {
            transaction.success = shared
            let lost = try await send(transaction, jobs, delta, slice, model, .eachJob, in: &turn)
            guard let lost else { return }  // Nothing was written, so the items stay open.
            attempt.hasWritten = true
            return attempt.settle(decided) { !lost.contains($0.job) }
        }
        shared += EtcdTransaction.grouped(delta.ledgerOperations(keys), width: 8)
        if layout != .flat, let now = model.events.last?.at {
            let claims = ClaimsValue(replacingEventsOf: &jobs, at: now)
            shared.append(.put(keys.claimEvents, claims.bytes))
        }
        layout.fill(&transaction, with: jobs, shared) { slice.cursorChangedSinceRead(of: $0) }
        let response = try await send(transaction, movingPulsesOf: slice, to: model)
        guard response.isSuccess else {
            cache.forget(jobs.map(\.job), session: attempt.session)
            return
        }
        let revision = response.header.revision ?? 0
        let jobSteps = layout.steps(of: response, after: shared.count)
        let lost = cache.remember(jobs, jobSteps, at: revision)
        // An unguarded transaction makes its shared writes even if it loses every job.
        if lost.count < jobs.count || layout == .unguarded { attempt.hasWritten = true }
        attempt.settle(decided) { !lost.contains($0.job) }
    }

    // MARK: What a claim reads

    /// Returns the state needed to decide the open items; `nil` if the cache lacks some of it.
    private func cachedSlice(for attempt: ClaimAttempt) -> EtcdSlice? {
        guard let session = cache.sessions[attempt.session] else { return nil }
        var slice = slice()
        slice.add(session: attempt.session, session)
        for item in attempt.openItems {
            guard let stored = cache[item.job], let policy = stored.policy,
                let cursor = stored.cursor, item.isDecidable(of: cursor, policy),
                cache.quotas.isEmpty || !cache.quotas.contains(RunQuota.key(policy.name.tenant))
            else { return nil }
            slice.add(stored, of: item.job)
            for name in item.calendarNames(in: policy.name.tenant) {
                let key = keys.object(name)
                guard let calendar = cache.calendars[key] else { return nil }
                slice.model.objects[name] = calendar.record
                slice.revisions[key] = calendar.revision
            }
        }
        return slice
    }

    /// Reads what is needed to decide the open items, and adopts the outcomes of earlier attempts.
    private func load(
        for attempt: inout ClaimAttempt,
        _ dedupKeys: [EtcdKey]
    ) async throws(StoreError) -> EtcdSlice {
        let items = attempt.openItems
        let jobs = Array(Set(items.map(\.job))).sorted()
        let fixed: [KeyRange] = [.one(keys.liveSession(attempt.session)), .one(keys.counters)]
        let jobRanges = jobs.map { KeyRange.all(under: keys.job($0)) }
        let reading = try await read(fixed + dedupKeys.map(KeyRange.one) + [quotaRange] + jobRanges)
        var slice = slice()
        try decoding("session \(attempt.session)") {
            try slice.add(session: attempt.session, reading.responses[0].entries.first)
        }
        cache.sessions[attempt.session] = slice.sessions[attempt.session]
        try add(counters: reading.responses[1], in: &slice)
        slice.revision = reading.revision
        // The responses are the session (0), counters (1), `dedupKeys` (2, 3), quotas (4) and jobs.
        let kept = try recordedResult(dedupKeys, reading.responses[2..<4], in: &slice)
        try add(jobs, Array(reading.responses[5...]), in: &slice)
        try await loadQuotas(reading.responses[4], at: reading.revision, into: &slice)
        // A deduplication record means that an earlier attempt may have created the runs.
        let runs = kept == nil ? [] : attempt.openItems.flatMap(\.runIDs)
        try await load(restOf: items, runs, into: &slice)
        // Recover only before the first write; afterwards the record is this call's own.
        if !attempt.hasWritten { try await recover(kept, &attempt, &slice) }
        return slice
    }

    /// Recovers the claim's outcomes from an earlier attempt, if there was one.
    private func recover(
        _ kept: RequestOutcomeValue?,
        _ attempt: inout ClaimAttempt,
        _ slice: inout EtcdSlice
    ) async throws(StoreError) {
        if let kept {
            guard slice.sessions[attempt.session] != nil else { throw .sessionLost }
            return try attempt.recover(kept, slice)
        }
        // Only a single-job claim can be recovered from its runs alone.
        let model = slice.model
        guard Set(attempt.openItems.map(\.job)).count == 1,
            !attempt.openItems.allSatisfy({ model.isStillClaimable($0) })
        else { return }
        let ids = attempt.openItems.flatMap(\.runIDs)
        try await load(runs: ids, into: &slice)
        var digests: [RunID: Digest] = [:]
        for run in ids.compactMap({ slice.model.runs[$0]?.record }) {
            digests[run.id] = try await digest(of: run, slice.model)
        }
        let runs = slice.model.runs.filter { digests[$0.key] != nil }
        attempt.recover(attempt.openItems.outcomes(of: runs, by: attempt.session, digests))
    }

    /// Returns the digest of the job definition that `run` was granted; `nil` if no longer known.
    private func digest(
        of run: RunRecord,
        _ model: StoreModel
    ) async throws(StoreError) -> Digest? {
        if let known = model.digest(of: run) { return known }
        guard let entry = try await entry(keys.batch(run.revision.sequence)) else { return nil }
        let batch = try decoding("commit \(run.revision)") { try ChangeBatch(entry.value) }
        return batch.records.last { $0.uid == run.key.job }?.digest
    }

    /// Loads the data needed besides cursors: claimed pending starts and those that a policy needs,
    /// open runs that may be killed, calendars, and the runs that an earlier attempt may have won.
    private func load(
        restOf items: [ClaimItem],
        _ runs: [RunID],
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        var pendingStarts: [EtcdKey] = []
        var wanted = runs
        var calendars: [ObjectKey] = []
        for item in items {
            guard let stored = slice.storedJobs[item.job], let policy = stored.policy,
                let cursor = stored.cursor
            else { continue }
            switch item.subject {
            case .pendingStart(let id, run: _): pendingStarts.append(keys.waiting(id, of: item.job))
            case .scheduledTimes:
                pendingStarts += cursor.overlapStarts.map { keys.waiting($0, of: item.job) }
                if policy.policy.overlap == .replace {
                    wanted += try await openRuns(of: item.job, in: slice)
                }
            }
            calendars += item.calendarNames(in: policy.name.tenant)
        }
        calendars = Array(Set(calendars)).sorted()
        let ranges = pendingStarts.map(KeyRange.one) + calendars.map { .one(keys.object($0)) }
        if !ranges.isEmpty {
            let reading = try await read(ranges, at: slice.revision)
            for entry in reading.responses[..<pendingStarts.count].compactMap(\.entries.first) {
                try add(waiting: entry, in: &slice)
            }
            for (name, response) in zip(calendars, reading.responses[pendingStarts.count...]) {
                let key = keys.object(name)
                try add(object: name, response, in: &slice)
                guard let record = slice.model.objects[name] else { continue }
                cache.remember(record, at: key, revision: slice.revisions[key] ?? 0)
            }
        }
        try await load(runs: wanted, into: &slice)
    }

    package func cursors(of jobs: [UID]) async throws(StoreError) -> [UID: Instant] {
        try await ready()
        var slice = slice()
        try await load(jobs: jobs, into: &slice)
        return slice.model.jobs.filter { !$1.cursor.isDeleted }.mapValues(\.cursor.at)
    }
}

extension EtcdSlice {
    /// Returns the calendars that the open items of `jobs` depend on.
    fileprivate func calendars(
        of jobs: [UID],
        in attempt: ClaimAttempt
    ) -> (all: Set<EtcdKey>, byJob: [UID: Set<EtcdKey>]) {
        var all: Set<EtcdKey> = []
        var byJob: [UID: Set<EtcdKey>] = [:]
        let jobs = Set(jobs)
        for item in attempt.openItems where jobs.contains(item.job) {
            guard let tenant = storedJobs[item.job]?.policy?.name.tenant else { continue }
            for name in item.calendarNames(in: tenant) {
                all.insert(keys.object(name))
                byJob[item.job, default: []].insert(keys.object(name))
            }
        }
        return (all, byJob)
    }

    fileprivate func cursorChangedSinceRead(of uid: UID) -> KeyCondition {
        .changed(keys.cursor(uid), since: storedJobs[uid]?.cursorRevision ?? 0)
    }
}

extension ClaimItem {
    /// Whether this item can be decided from its job's cursor and policy keys alone.
    fileprivate func isDecidable(of cursor: CursorValue, _ policy: JobHeaderValue) -> Bool {
        switch subject {
        case .pendingStart: false
        case .scheduledTimes:
            policy.policy.flow == nil && catchUp == nil && cursor.overlapStarts.isEmpty
                && (policy.policy.overlap != .replace || cursor.open.count == 0)
        }
    }
}
