// What is remembered of a request, in few bytes, for a repetition of it.

package import Vocabulary

/// What is remembered of one claim item's outcome.
///
/// The run ids and keys are not in it: whoever repeats a claim sends them again.
package enum RememberedOutcome: Equatable {
    /// The digest of what may run, and which planned runs were granted under which fences.
    case won(Digest, [Granted])
    case other(ClaimOutcome)

    package struct Granted: Equatable {
        /// Place among the item's planned runs; 0 for a trigger.
        package let place: Int
        package let fence: Fence

        package init(place: Int, fence: Fence) {
            self.place = place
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
            for grant in grants {
                put(Int64(item.place(of: grant.run)))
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
    /// The next outcome, or `nil` if the bytes are none.
    mutating func outcome() -> RememberedOutcome? {
        switch number() {
        case 0:
            guard let digest = digest(), let count = number(), count >= 0 else { return nil }
            var granted: [RememberedOutcome.Granted] = []
            for _ in 0..<count {
                guard let place = number(), let fence = number() else { return nil }
                granted.append(.init(place: Int(place), fence: Fence(fence)))
            }
            return .won(digest, granted)
        case 1: return number().map { .other(.taken(cursor: Instant(unixMilliseconds: $0))) }
        case 2: return revision().map { .other(.stale(current: $0)) }
        case 3: return .other(.disabled)
        case 4: return number().map { .other(.early(clock: Instant(unixMilliseconds: $0))) }
        case 5: return .other(.gone)
        case 6: return .other(.overQuota)
        case _: return nil
        }
    }
}

extension ClaimItem {
    fileprivate func place(of run: RunID) -> Int {
        switch subject {
        case .instants(from: _, to: _, let runs, skips: _):
            runs.firstIndex { $0.run == run } ?? 0
        case .trigger: 0
        }
    }

    /// The ids of the runs that the item asks for, by place.
    package var runIDs: [RunID] {
        switch subject {
        case .instants(from: _, to: _, let runs, skips: _): runs.map(\.run)
        case .trigger(_, let run): [run]
        }
    }
}

extension PackedBytes {
    /// What is remembered of a request; `items` are those of a claim.
    package init(_ outcome: StoreModel.Remembered, of items: [ClaimItem]) {
        self.init()
        switch outcome {
        case .claim(let outcomes):
            for (outcome, item) in zip(outcomes, items) { put(outcome, of: item) }
        case .commit(let sequence): put(Int64(clamping: sequence))
        case .trigger(let trigger): self = PackedBytes(trigger)
        case .backfill(let verdicts): self = PackedBytes(verdicts)
        case .moved(let bytes): self = PackedBytes(bytes: bytes)
        }
    }
}

extension PackedBytes {
    /// What is remembered of a trigger by hand; whose it is, a repetition says again.
    init(_ trigger: Trigger) {
        self.init()
        put(trigger.id.rawValue)
        put(trigger.key.job.text)
        put(trigger.key.instant.unixMilliseconds)
        put(trigger.name.tenant)
        put(trigger.name.name)
        put(trigger.notBefore.unixMilliseconds)
    }
}

extension PackedReader {
    package mutating func trigger(author: String) -> Trigger? {
        guard let id = number(), let job = text(), let instant = number(), let tenant = text(),
            let name = text(), let notBefore = number()
        else { return nil }
        return Trigger(
            id: TriggerID(id),
            key: RunKey(job: UID(job), instant: Instant(unixMilliseconds: instant)),
            name: ObjectKey(tenant: tenant, kind: .job, name: name),
            cause: .manual(by: author),
            notBefore: Instant(unixMilliseconds: notBefore)
        )
    }
}

extension PackedReader {
    /// The outcomes of a claim whose items are sent again; `nil` if there are fewer of them.
    ///
    /// A run that is closed and pruned needs no second start.
    package mutating func outcomes(
        of items: [ClaimItem],
        runs: [RunID: RunRecord]
    ) -> [ClaimOutcome]? {
        var outcomes: [ClaimOutcome] = []
        for item in items {
            switch outcome() {
            case .other(let outcome): outcomes.append(outcome)
            case .won(let digest, let granted):
                let ids = item.runIDs
                let grants = granted.compactMap { one -> Grant? in
                    guard ids.indices.contains(one.place), let run = runs[ids[one.place]] else {
                        return nil
                    }
                    return Grant(
                        run: run.id,
                        key: run.key,
                        cause: run.cause,
                        fence: one.fence,
                        digest: digest
                    )
                }
                outcomes.append(.won(grants))
            case nil: return nil
            }
        }
        return outcomes
    }
}

// MARK: - Claims that are told by their runs

extension StoreModel {
    /// Whether the cursor stands, or the trigger waits, where `item` has seen it.
    ///
    /// Whatever won has left its place. So a claim whose items are all in theirs is no repetition.
    package func isInPlace(_ item: ClaimItem) -> Bool {
        switch item.subject {
        case .instants(let from, to: _, runs: _, skips: _): jobs[item.job]?.cursor.at == from
        case .trigger(let id, run: _): pending[id] != nil
        }
    }

    /// What `run` was to do, unless its job was edited since it was claimed.
    package func digest(of run: RunRecord) -> Digest? {
        guard let job = jobs[run.key.job]?.cursor, job.revision == run.revision else { return nil }
        return job.digest
    }
}

extension [ClaimItem] {
    /// The outcomes of a claim that is sent again, told by its runs; `nil`: it has none.
    ///
    /// `digests` say what each run was to do; one of which nobody can tell any longer is left out.
    package func outcomes(
        of runs: [RunID: RunRecord],
        by session: SessionID,
        _ digests: [RunID: Digest]
    ) -> [ClaimOutcome]? {
        let runs = runs.filter { $0.value.session == session }
        guard !runs.isEmpty else { return nil }
        return map { item in
            .won(
                item.runIDs.compactMap { id in
                    guard let run = runs[id], let digest = digests[id] else { return nil }
                    return Grant(
                        run: id,
                        key: run.key,
                        cause: run.cause,
                        fence: run.fence,
                        digest: digest
                    )
                }
            )
        }
    }
}
