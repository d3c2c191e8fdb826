// Claims: locking and loading the rows (the slice) that decide them.
//
// Jobs with a flow (a chain, shards or a pool) need their tenant's lock, so they are claimed on a
// separate thread.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package nonisolated func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome] {
        for item in items { item.checkPlan() }
        let tenants = Set(items.lazy.compactMap(\.lane.tenant))
        return try await onThread(of: tenants) { thread throws(StoreError) in
            try await thread.claim(session, id, items, inFlowsOf: tenants)
        }
    }

    private func claim(
        _ session: SessionID,
        _ id: RequestID,
        _ items: [ClaimItem],
        inFlowsOf tenants: Set<String>
    ) throws(StoreError) -> [ClaimOutcome] {
        let deadline = client.deadline()
        let call = WriteCall(
            counter: .liveSession(session),
            initial: .optimistic,
            items: items,
            tenants: tenants,
            isSplitIfRefused: true
        ) { model, now throws(StoreError) in
            try model.claim(session, id: id, items: items, at: now)
        }
        if let slice = try cachedSlice(session, items, until: deadline),
            let outcomes = try write(call, cached: slice, isWon: { $0.allSatisfy(\.isWon) })
        {
            return outcomes
        }
        return try write(call, until: deadline) { try loadClaim(session, id, items, $0) }
    }

    /// Returns the slice needed to decide `items` from the cache, if it is all there.
    private func cachedSlice(
        _ session: SessionID,
        _ items: [ClaimItem],
        until deadline: Connection.Deadline
    ) throws(StoreError) -> Slice? {
        guard !items.isEmpty, !client.shared.isUnconfirmed else { return nil }
        try client.withStoreErrors { try client.prepare(until: deadline) }
        cache.enterGeneration(client.generation)
        return cache.slice(for: session, items, settings)
    }

    /// SQL for the clock, the outcome of request `$2` and session `$1`; always returns one row.
    ///
    /// The last column is a dummy for the session's number of open runs.
    private static let claimantQuery = """
        SELECT \(SliceQuery.clock(3)), r.outcome, s.id, s.node, s.boot_id, s.pid, s.address,
        s.beat + t.beats, s.term_ms, s.live, 0::int8 FROM (SELECT 1) AS one
        LEFT JOIN request AS r ON r.id=$2 LEFT JOIN session AS s ON s.id=$1
        LEFT JOIN tally AS t ON t.session=$1
        """

    /// Reads all that is needed to decide `items`, or the outcomes if the request is a repeat.
    private func loadClaim(
        _ session: SessionID,
        _ id: RequestID,
        _ items: [ClaimItem],
        _ lockMode: SliceLockMode
    ) throws -> Slice {
        var reads: [SliceRead] = []
        if lockMode == .locking {
            reads.append(.begin)
            if items.contains(where: { !$0.calendars.isEmpty }) {
                reads.append(.plain(sharedListLock))
            }
        }
        // Read the recorded outcome after the cursors: if an earlier attempt of this request has
        // moved them, its outcome is then visible too.
        reads.append(.jobs(where: "uid=ANY($1)", [.texts(Set(items.map(\.job)))], lockMode))
        let claimant = Step(Self.claimantQuery, [.integer(session), .text(id.text), clock])
        let claimantIndex = reads.count
        reads.append(SliceRead(step: claimant) { try $0.addClaimant($1) })
        let pendingStarts = items.compactMap(\.pendingStart).map(\.rawValue)
        if !pendingStarts.isEmpty {
            reads.append(.pendingStarts(where: "id=ANY($1)", [.integers(pendingStarts)]))
        }
        reads.append(.plain(Step(Self.limitedTenants, [.texts(items.map(\.job))])))
        var slice = Slice(settings: settings)
        let results = try extend(&slice, with: reads)
        if let view = slice.model.sessions[session]?.view { cache.remember(view) }
        let packed = results[claimantIndex].first?.bytes(1)  // The recorded outcome, if any.
        // An item that is no longer claimable may have been won by an earlier attempt.
        let areAllClaimable = items.allSatisfy { slice.model.isStillClaimable($0) }
        if packed != nil || !areAllClaimable {
            try recoverOutcomes(packed, session, id, items, &slice)
        }
        if !slice.dependsOnEarlierCommit {
            try addQuotas(results[reads.count - 1], lockMode, &slice)  // From `limitedTenants`.
            try loadOverlapState(items, &slice)
            try addCalendars(items, &slice)
        }
        return slice
    }

    /// Locks and loads the tenants' quotas, forcing a retry with locks if this attempt holds none.
    private func addQuotas(_ tenants: Rows, _ lockMode: SliceLockMode, _ slice: inout Slice) throws
    {
        let limited = try tenants.all("a tenant") { $0.text() }
        cache.limitedTenants.subtract(slice.model.tenants)
        cache.limitedTenants.formUnion(limited)
        guard !limited.isEmpty else { return }
        guard lockMode == .locking else { throw QueryFailure.conflict(.concurrentCommit) }
        try loadQuotas(of: limited, &slice)
    }

    /// Loads the pending starts and open runs that the jobs' overlap policies depend on.
    private func loadOverlapState(_ items: [ClaimItem], _ slice: inout Slice) throws {
        var (waiting, running): ([UID], [UID]) = ([], [])
        for case let job? in Set(items.map(\.job)).map({ slice.model.jobs[$0]?.cursor }) {
            switch job.policy.overlap {
            case .forbid, .allow: break
            case .queue: waiting.append(job.uid)
            case .replace:
                waiting.append(job.uid)
                if job.open > 0 { running.append(job.uid) }
            }
        }
        guard !waiting.isEmpty else { return }
        let isBlocking = "uid=ANY($1) AND cause IN ('queued', 'replacement')"
        let reads: [SliceRead] = [
            .pendingStarts(where: isBlocking, [.texts(waiting)]),
            .openRuns(where: "uid=ANY($1)", [.texts(running)]),
        ]
        try extend(&slice, with: reads)
    }

    /// Loads the calendars that the scheduled times were computed from, without their bodies.
    ///
    /// They are rechecked under the job list lock, so that no completed calendar edit is missed.
    private func addCalendars(_ items: [ClaimItem], _ slice: inout Slice) throws {
        var keys: Set<ObjectKey> = []
        for item in items {
            guard let job = slice.model.jobs[item.job]?.cursor else { continue }
            keys.formUnion(item.calendarNames(in: job.name.tenant))
        }
        guard !keys.isEmpty else { return }
        let sql = """
            SELECT tenant, kind, name, uid, version, epoch, sequence, deleted, ''::bytea, digest,
            created_at, updated_at, author FROM object JOIN
            unnest($1::text[], $2::text[]) AS v(tenant, name) USING (tenant, name)
            WHERE kind='calendar'
            """
        let keyed = keys.sorted()
        let names: [Parameter] = [.texts(keyed.map(\.tenant)), .texts(keyed.map(\.name))]
        try extend(&slice, with: [.objects(sql, names)])
        let found = keyed.compactMap { slice.model.objects[$0] }
        slice.guards = [
            sharedListLock,
            Step(
                Self.checkCalendars,
                [
                    .texts(found.map(\.key.tenant)), .texts(found.map(\.key.name)),
                    .integers(found.map { Int64($0.revision.epoch) }),
                    .integers(found.map { Int64(clamping: $0.revision.sequence) }),
                    .integer(found.count),
                ]
            ),
        ]
    }

    /// SQL that divides by zero if the calendars changed between their read and the list's lock.
    private static let checkCalendars = """
        SELECT 1 / (count(*) = $5)::int4 FROM object JOIN
        unnest($1::text[], $2::text[], $3::int8[], $4::int8[]) AS v(tenant, name, epoch, sequence)
        USING (tenant, name, epoch, sequence) WHERE kind='calendar'
        """

    /// Restores an already applied request's outcomes from `packed`, or else from its runs.
    private func recoverOutcomes(
        _ packed: [UInt8]?,
        _ session: SessionID,
        _ id: RequestID,
        _ items: [ClaimItem],
        _ slice: inout Slice
    ) throws {
        let ids = Parameter.texts(items.flatMap(\.runIDs))
        let runs = try loadSlice([
            .openRuns(where: "id=ANY($1)", [ids]), .closedRuns(where: "id=ANY($1)", [ids]),
        ]).model.runs
        let outcomes: [ClaimOutcome]?
        if let packed {
            var reader = PackedReader(packed)
            outcomes = try reader.outcomes(of: items, id: id, runs: runs)
        } else {
            let digests = try digests(of: runs.mapValues(\.record), slice.model)
            outcomes = items.outcomes(of: runs, by: session, digests)
        }
        guard let outcomes else { return }
        slice.model.requests[id] = .claim(outcomes)
        slice.dependsOnEarlierCommit = true
    }

    /// Returns the digest of the definition that each run was claimed with, despite later edits.
    private func digests(of runs: [RunID: RunRecord], _ model: StoreModel) throws -> [RunID: Digest]
    {
        var digests = runs.compactMapValues { model.digest(of: $0) }
        let older = runs.values.filter { digests[$0.id] == nil }
        guard !older.isEmpty else { return digests }
        let sql = """
            SELECT DISTINCT ON (v.id) v.id, digest FROM change
            JOIN unnest($1::text[], $2::int8[], $3::text[]) AS v(id, sequence, uid)
            USING (sequence, uid) ORDER BY v.id, ordinal DESC
            """
        let values: [Parameter] = [
            .texts(older.map(\.id)),
            .integers(older.map { Int64(clamping: $0.revision.sequence) }),
            .texts(older.map(\.key.job)),
        ]
        let rows = try client.roundTrip([Step(sql, values)])
        let found = try rows[0].all("a change") { (RunID($0.text()), $0.digest()) }
        for (run, digest) in found { digests[run] = digest }
        return digests
    }

    package func cursors(of jobs: [UID]) throws(StoreError) -> [UID: Instant] {
        let rows = try client.read(
            "SELECT uid, at FROM cursor WHERE uid=ANY($1) AND deleted_at IS NULL",
            [.texts(jobs)]
        )
        let found = try rows.all("a job") { (UID($0.text()), $0.instant()) }
        return Dictionary(found) { first, _ in first }
    }
}

extension Slice {
    /// Adds the store's clock and the claiming node's session from the result of `claimantQuery`.
    fileprivate mutating func addClaimant(_ rows: Rows) throws(StoreError) {
        now = rows.clock
        guard rows.first?.integer(2) != nil else { return }  // There is no such session.
        let view = try rows.first("a session") { columns -> SessionView? in
            _ = columns.integer()  // The clock.
            columns.ignoreColumn()  // The request's recorded outcome.
            return columns.session()
        }
        if let view { model.add(view) }
    }
}
