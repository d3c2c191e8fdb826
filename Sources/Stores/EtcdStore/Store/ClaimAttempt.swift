// The progress of a claim, and its record for retries.

internal import LockLease
internal import Vocabulary

/// The split of one claim's items into transactions.
///
/// It depends only on the numbers of jobs and runs, so that a retry is split the same way. The
/// batches have similar sizes, since they are sent concurrently.
struct ClaimBatches {
    /// The job limit per transaction, which has a nested one for each job besides its own writes.
    static let jobs = 100
    /// The run limit per transaction; each takes about 800 bytes of etcd's 1.5 MiB request limit.
    static let runs = 700

    let ranges: [Range<Int>]
    /// Whether the batches must be sent sequentially, as when a job has items in several of them.
    let shareJobs: Bool

    init(_ items: [ClaimItem]) {
        var ranges: [Range<Int>] = []
        var start = 0
        var jobs: Set<UID> = []
        var runs = 0
        let total = Set(items.map(\.job)).count
        // Jobs with a chain, shards or a pool need more conditions, and may share a pool.
        let hasFlows = items.contains { $0.snapshot != nil }
        let most = hasFlows ? Self.jobs * 2 / 3 : Self.jobs
        let batches = max(1, (total + most - 1) / most)
        let jobsPerBatch = (total + batches - 1) / batches
        for (index, item) in items.enumerated() {
            let more = item.runIDs.count + 1  // The item itself counts as one run.
            let jobsWithItem = jobs.count + (jobs.contains(item.job) ? 0 : 1)
            if index > start, jobsWithItem > jobsPerBatch || runs + more > Self.runs {
                ranges.append(start..<index)
                (start, jobs, runs) = (index, [], 0)
            }
            jobs.insert(item.job)
            runs += more
        }
        // An empty claim still checks that the session is alive.
        ranges.append(start..<items.count)
        self.ranges = ranges
        let jobCounts = ranges.map { Set(items[$0].map(\.job)).count }
        shareJobs = jobCounts.reduce(0, +) > total || hasFlows
    }
}

/// A node's request to win runs, with its outcomes so far; conflicting items are retried.
struct ClaimAttempt {
    let session: SessionID
    let id: RequestID
    let items: [ClaimItem]
    private(set) var outcomes: [ClaimOutcome?]
    /// Whether this call has already written part of the claim.
    var hasWritten = false

    init(session: SessionID, id: RequestID, items: [ClaimItem]) {
        self.session = session
        self.id = id
        self.items = items
        outcomes = items.map { _ in nil }
    }

    /// The indices of the items without an outcome.
    var open: [Int] { outcomes.indices.filter { outcomes[$0] == nil } }
    var openItems: [ClaimItem] { open.map { items[$0] } }

    /// Records the outcomes of the open items for which `holds` is true; the others stay open.
    ///
    /// `decided` has one outcome for each open item, in order.
    mutating func settle(_ decided: [ClaimOutcome], where holds: (ClaimItem) -> Bool) {
        for (index, outcome) in zip(open, decided) where holds(items[index]) {
            outcomes[index] = outcome
        }
    }

    /// Returns the record for retries: the known outcomes, plus those that are being written.
    func dedupRecord(with decided: [ClaimOutcome]) -> RequestOutcomeValue {
        var all = outcomes
        for (index, outcome) in zip(open, decided) { all[index] = outcome }
        return .claim(zip(all, items).map { RememberedOutcome($0 ?? .gone, of: $1) })
    }

    /// Marks items as won if an earlier attempt created their runs; others are decided again.
    mutating func recover(_ recovered: [ClaimOutcome]?) {
        guard let recovered else { return }
        for (index, outcome) in zip(open, recovered) {
            if case .won(let grants) = outcome, !grants.isEmpty { outcomes[index] = outcome }
        }
    }

    /// Adopts those outcomes of an earlier attempt that took effect.
    ///
    /// That attempt may have won less than it planned. A win is confirmed by its runs or, if it
    /// started none, by the job's cursor. An unconfirmed item is decided again: either it was never
    /// won, or its runs have ended and been pruned, and need no second start.
    mutating func recover(_ kept: RequestOutcomeValue, _ slice: EtcdSlice) throws(StoreError) {
        guard case .claim(let remembered) = kept, remembered.count == items.count else {
            throw .reused(id)
        }
        for (index, known) in remembered.enumerated() {
            switch known {
            case .other(let outcome): outcomes[index] = outcome
            case .won(let digest, let granted):
                outcomes[index] = grants(granted, digest, of: items[index], slice)
            }
        }
    }

    /// Rebuilds a recorded win; `nil` unless `slice`, the data read from etcd, confirms it.
    private func grants(
        _ granted: [RememberedOutcome.Granted],
        _ digest: Digest,
        of item: ClaimItem,
        _ slice: EtcdSlice
    ) -> ClaimOutcome? {
        guard !granted.isEmpty else {
            guard case .scheduledTimes(from: _, let to, runs: _, skips: _) = item.subject,
                let cursor = slice.storedJobs[item.job]?.cursor, cursor.at >= to
            else { return nil }
            return .won([])
        }
        let ids = item.runIDs
        var grants: [Grant] = []
        for one in granted {
            guard ids.indices.contains(one.index),
                let run = slice.model.runs[ids[one.index]], run.record.session == session
            else { return nil }
            grants.append(Grant(run, fence: one.fence, digest: digest))
        }
        return .won(grants)
    }
}
