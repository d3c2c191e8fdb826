// Encodes the outcome of a store request, so that a retry gets the same response and has no effect.
//
// A job's body is its encoded definition.

package import Vocabulary

/// The stored outcome of one claim item, which is a node's request to start runs of one job.
///
/// Run ids and keys are omitted, because a repeated claim sends them again.
package enum RememberedOutcome: Equatable {
    /// The digest of the body that may run, and the granted runs with their fencing tokens.
    case won(Digest, [Granted])
    case other(ClaimOutcome)

    package struct Granted: Equatable {
        /// The index among the item's planned runs; 0 for a pending start.
        package let index: Int
        package let fence: FencingToken

        package init(index: Int, fence: FencingToken) {
            self.index = index
            self.fence = fence
        }
    }
}

extension PackedBytes {
    fileprivate mutating func put(_ outcome: ClaimOutcome, of item: ClaimItem) {
        switch outcome {
        case .won(let grants):
            put(0)
            put(grants.first?.digest ?? .zero)
            put(Int64(grants.count))
            let ids = item.runIDs
            for grant in grants {
                put(Int64(ids.firstIndex(of: grant.run) ?? 0))
                put(grant.fence.rawValue)
            }
        case .taken(let cursor):
            put(1)
            put(cursor.unixMilliseconds)
        case .stale(let current):
            put(2)
            put(current)
        case .disabled: put(3)
        case .early(let clock):
            put(4)
            put(clock.unixMilliseconds)
        case .gone: put(5)
        case .overQuota: put(6)
        }
    }
}

extension PackedReader {
    /// Decodes the next outcome, or returns `nil` if the bytes do not hold one.
    mutating func outcome() -> RememberedOutcome? {
        switch number() {
        case 0:
            guard let digest = digest(), let count = number(), count >= 0 else { return nil }
            var granted: [RememberedOutcome.Granted] = []
            for _ in 0..<count {
                guard let index = number(), let fence = number() else { return nil }
                granted.append(.init(index: Int(index), fence: FencingToken(fence)))
            }
            return .won(digest, granted)
        case 1: return number().map { .other(.taken(cursor: Instant(unixMilliseconds: $0))) }
        case 2: return revision().map { .other(.stale(current: $0)) }
        case 3: return .other(.disabled)
        case 4: return number().map { .other(.early(clock: Instant(unixMilliseconds: $0))) }
        case 5: return .other(.gone)
        case 6: return .other(.overQuota)
        default: return nil
        }
    }
}

extension ClaimItem {
    /// The pending start that the item claims, or `nil` if it claims scheduled times.
    package var pendingStart: PendingStartID? {
        if case .pendingStart(let id, _) = subject { id } else { nil }
    }

    package func calendarNames(in tenant: String) -> [ObjectKey] {
        calendars.map { ObjectKey(tenant: tenant, kind: .calendar, name: $0.name) }
    }

    /// The ids of the runs that the item requests, in planned order.
    package var runIDs: [RunID] {
        switch subject {
        case .scheduledTimes(from: _, to: _, let runs, skips: _): runs.map(\.run)
        case .pendingStart(_, let run): [run]
        }
    }
}

extension PackedBytes {
    /// Encodes a request's outcome for retries; `items` are needed only for a claim.
    package init(_ outcome: StoreModel.RequestOutcome, of items: [ClaimItem]) {
        self.init()
        switch outcome {
        case .claim(let outcomes):
            for (outcome, item) in zip(outcomes, items) { put(outcome, of: item) }
        case .commit(let sequence): put(Int64(clamping: sequence))
        case .pendingStart(let pendingStart): put(pendingStart)
        case .backfill(let verdicts): for verdict in verdicts { put(verdict.rawValue) }
        // An outcome that was copied from the cluster's previous store is already encoded.
        case .moved(let bytes): writer.bytes = bytes
        }
    }

    /// Encodes a manual start without its author, which a repeated request supplies again.
    private mutating func put(_ pendingStart: PendingStart) {
        put(pendingStart.id.rawValue)
        put(pendingStart.key.job.text)
        put(pendingStart.key.scheduledTime.unixMilliseconds)
        put(pendingStart.name.tenant)
        put(pendingStart.name.name)
        put(pendingStart.notBefore.unixMilliseconds)
    }
}

extension PackedReader {
    /// Decodes the pending start that a repeated manual request created the first time.
    package mutating func pendingStart(author: String) -> PendingStart? {
        guard let id = number(), let job = text(), let instant = number(), let tenant = text(),
            let name = text(), let notBefore = number()
        else { return nil }
        return PendingStart(
            id: PendingStartID(id),
            key: RunKey(job: UID(job), scheduledTime: Instant(unixMilliseconds: instant)),
            name: ObjectKey(tenant: tenant, kind: .job, name: name),
            cause: .manual(by: author),
            notBefore: Instant(unixMilliseconds: notBefore)
        )
    }

    /// Decodes the outcomes of a repeated claim, and throws if there are fewer than `items`.
    ///
    /// A run that is already closed and pruned is omitted, since it needs no second start.
    package mutating func outcomes(
        of items: [ClaimItem],
        id: RequestID,
        runs: [RunID: StoredRun]
    ) throws(StoreError) -> [ClaimOutcome] {
        var outcomes: [ClaimOutcome] = []
        for item in items {
            switch outcome() {
            case .other(let outcome): outcomes.append(outcome)
            case .won(let digest, let granted):
                let ids = item.runIDs
                let grants = granted.compactMap { one -> Grant? in
                    guard ids.indices.contains(one.index), let run = runs[ids[one.index]] else {
                        return nil
                    }
                    return Grant(run, fence: one.fence, digest: digest)
                }
                outcomes.append(.won(grants))
            case nil: throw .unavailable("request ID \(id) was already used to claim other runs")
            }
        }
        return outcomes
    }
}

// MARK: - Claims that are recovered from their runs

extension StoreModel {
    /// Whether the cursor or pending start is still in the state that `item` expects.
    ///
    /// Winning changes that state, so a claim whose items all match is not a repeated one.
    package func isStillClaimable(_ item: ClaimItem) -> Bool {
        switch item.subject {
        case .scheduledTimes(let from, to: _, runs: _, skips: _): jobs[item.job]?.cursor.at == from
        case .pendingStart(let id, run: _): pending[id] != nil
        }
    }

    /// The digest of the job body for `run`, or `nil` if the job was edited since the claim.
    package func digest(of run: RunRecord) -> Digest? {
        guard let job = jobs[run.key.job]?.cursor, job.revision == run.revision else { return nil }
        return job.digest
    }
}

extension [ClaimItem] {
    /// Reconstructs a repeated claim's outcomes from its runs, or returns `nil` if it has none.
    ///
    /// `digests` holds each run's job body digest; runs without one are omitted.
    package func outcomes(
        of runs: [RunID: StoredRun],
        by session: SessionID,
        _ digests: [RunID: Digest]
    ) -> [ClaimOutcome]? {
        let runs = runs.filter { $0.value.record.session == session }
        guard !runs.isEmpty else { return nil }
        return map { item in
            .won(
                item.runIDs.compactMap { id in
                    guard let run = runs[id], let digest = digests[id] else { return nil }
                    return Grant(run, fence: run.record.fence, digest: digest)
                }
            )
        }
    }
}

extension Grant {
    package init(_ stored: StoredRun, fence: FencingToken, digest: Digest) {
        let run = stored.record
        self.init(run: run.id, key: run.key, cause: run.cause, fence: fence, digest: digest)
        freeAttempts = run.key.attempt - 1 - stored.lineage.retries  // These used up no retry.
    }
}
