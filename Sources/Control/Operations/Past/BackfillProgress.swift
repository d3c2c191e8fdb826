package import API
package import LockLease
package import Vocabulary

/// A backfill, with each time's state across the job and its downstream jobs; pure.
package struct BackfillProgress: Equatable, Sendable {
    package struct Item: Equatable, Sendable {
        package let scheduledTime: Instant
        package let state: BackfillStatusView.ItemState
        /// The run that is in progress or has failed, otherwise the last run.
        package var run: RunRecord?
        /// The job whose pause stopped the chain.
        package var pausedJob: String?
    }

    /// The pending starts, runs and skipped times of the job and its downstream jobs (its chain).
    package struct ChainRecords {
        package var waiting: [PendingStart] = []
        package var runs: [RunRecord] = []
        package var skips: [UID: [SkipRange]] = [:]
        package var names: [UID: String] = [:]

        package init() {}
    }

    package let record: BackfillRecord
    /// Oldest first.
    package let items: [Item]

    /// Derives the progress from `records`, given that the first job retains `keptRuns` runs.
    package init(_ record: BackfillRecord, _ records: ChainRecords, keeping keptRuns: Int) {
        self.record = record
        let newRuns = records.runs.filter { $0.claimedAt >= record.created }
        let runs = Dictionary(grouping: newRuns, by: \.key.scheduledTime)
        let waiting = Dictionary(grouping: records.waiting, by: \.key.scheduledTime)
        var pausedJobs: [Instant: [UID]] = [:]
        for (job, skips) in records.skips where job != record.job {
            for skip in skips where skip.reason == .paused {
                pausedJobs[skip.through, default: []].append(job)
            }
        }
        let ownSkips = records.skips[record.job] ?? []
        let unmet = Set(ownSkips.filter { $0.reason == .after }.map(\.through))
        // A time without runs is unknown if later runs may have caused its own to be pruned.
        // If no run is left, that applies to every time, unless the backfill was cancelled.
        let lastRun = runs.keys.max() ?? (record.cancelledBy == nil ? .endOfTime : .startOfTime)
        // A cancelled backfill that is within the retention limit is taken to have lost no runs.
        let mayBeTrimmed = record.starts.count > keptRuns || record.cancelledBy == nil
        items = record.starts.map { start in
            let scheduledTime = start.scheduledTime
            let own = runs[scheduledTime] ?? []
            if let open = own.first(where: \.state.isOpen) {
                return Item(scheduledTime: scheduledTime, state: .running, run: open)
            }
            if let pendingStarts = waiting[scheduledTime] {
                let hasBegun = !own.isEmpty || pendingStarts.contains(where: \.cause.isShard)
                return Item(scheduledTime: scheduledTime, state: hasBegun ? .running : .waiting)
            }
            guard let last = own.max(by: { $0.id < $1.id }) else {
                let isUnknown =
                    !unmet.contains(scheduledTime) && mayBeTrimmed && scheduledTime < lastRun
                return Item(scheduledTime: scheduledTime, state: isUnknown ? .unknown : .notRun)
            }
            if let failure = Self.failure(among: own) {
                return Item(scheduledTime: scheduledTime, state: .failed, run: failure)
            }
            let paused = Set(pausedJobs[scheduledTime] ?? []).subtracting(own.map(\.key.job))
            guard !paused.isEmpty else {
                return Item(scheduledTime: scheduledTime, state: .succeeded, run: last)
            }
            let name = paused.compactMap { records.names[$0] }.min()
            return Item(scheduledTime: scheduledTime, state: .cut, pausedJob: name)
        }
    }

    /// The earliest run that has gone wrong and was not fixed by a later attempt.
    private static func failure(among runs: [RunRecord]) -> RunRecord? {
        // A later attempt is one of the same shard, or any run with a different shard count.
        runs.sorted { $0.id < $1.id }.first { run in
            !run.state.isSuccessful
                && !runs.contains { later in
                    later.key.job == run.key.job && later.fence > run.fence
                        && (later.key.shard == run.key.shard
                            || later.key.shard.count != run.key.shard.count)
                }
        }
    }
}
