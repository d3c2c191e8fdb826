package import LockLease
internal import Operations
package import Vocabulary

/// Caches each job's last run: queries the store once per job, then follows the event feed.
package actor LastRuns {
    /// A job's last outcome: its newest ended run, or a failed shard of the same scheduled time.
    package struct Run: Sendable {
        /// The newest run, which differs from `id` if an earlier shard failed.
        package let newest: RunID
        package let id: RunID
        package let state: RunState
        package let node: NodeName
        package let claimed: Instant
        package let finished: Instant

        package init(_ run: RunRecord, newest: RunID) {
            self.newest = newest
            (id, state, node, claimed) = (run.id, run.state, run.node, run.claimedAt)
            finished = run.finishedAt ?? run.claimedAt
        }
    }

    private static let jobsAtOnce = 500
    private static let batchesAtOnce = 1_000

    private let store: any LeaseStore
    /// The last ended run of each known job; `nil` if it has none.
    private var runs: [UID: Run?] = [:]
    /// The last success of each job that ``successes(of:at:)`` was asked for; `nil` if it has none.
    private var successes: [UID: Instant?] = [:]
    /// How far the event feed has been applied; `nil` if the cache must be rebuilt.
    private var position: EventPosition?
    /// Whether a caller is updating the cache; it acts as a lock across suspension points.
    private var isReading = false

    package init(store: any LeaseStore) { self.store = store }

    /// Returns the newest ended run of each of `jobs`, and possibly of other jobs.
    ///
    /// `hasAllEvents` says whether every node writes events. If not, all jobs are queried again.
    package func all(
        of jobs: [[String: JobSummary]],
        hasAllEvents: Bool,
        at now: Instant
    ) async throws(StoreError) -> [UID: Run?] {
        try await beginReading()
        defer { isReading = false }
        if !hasAllEvents { position = nil }
        try await applyEvents()
        // Read the jobs that are not cached, or whose run a wrong clock has dated in the future.
        let unknown = jobs.flatMap {
            $0.values.map(\.uid).filter { job in
                guard let cached = runs[job] else { return true }
                return cached?.claimed.isAhead(of: now) == true
            }
        }
        for batch in unknown.slices(ofAtMost: Self.jobsAtOnce) {
            let found = try await store.recentRuns(of: Array(batch), count: 1, at: now).runs
            for job in batch {
                if let run = found[job]?.first(where: { !$0.state.isOpen }) {
                    runs[job] = Run(try await store.representativeRun(for: run), newest: run.id)
                } else {
                    runs[job] = .some(nil)
                }
            }
        }
        return runs
    }

    /// Returns when each of `jobs` last succeeded, as of the last ``all(of:hasAllEvents:at:)``.
    ///
    /// A sharded job succeeds when all shards of a scheduled time have. A job is left out if it
    /// never succeeded, or if that run was pruned before this cache learned of it.
    package func successes(
        of jobs: [UID],
        at now: Instant
    ) async throws(StoreError) -> [UID: Instant] {
        try await beginReading()
        defer { isReading = false }
        var times: [UID: Instant] = [:]
        for job in jobs {
            // A cached time is used unless a wrong clock has dated it in the future.
            if let cached = successes[job], cached?.isAhead(of: now) != true {
                times[job] = cached
                continue
            }
            let neverRan = if let lastRun = runs[job] { lastRun == nil } else { false }
            let time = neverRan ? nil : try await lastSuccess(of: job, at: now)
            successes[job] = .some(time)
            times[job] = time
        }
        return times
    }

    private func lastSuccess(of job: UID, at now: Instant) async throws(StoreError) -> Instant? {
        var filter = RunFilter.matching(job: job, before: .bound(after: now), limit: 1)
        filter.states = Set(RunState.allCases.filter(\.isSuccessful))
        var incomplete: Set<Instant> = []
        while case let found = try await store.runs(filter), let oldest = found.last {
            for run in found where !incomplete.contains(run.key.scheduledTime) {
                let step = run.cause.isShard ? try await store.shardedStep(of: run.key) : nil
                let hasSucceeded = step.map { $0.phase == .ended && $0.state.isSuccessful } ?? true
                if hasSucceeded { return run.finishedAt ?? run.claimedAt }
                incomplete.insert(run.key.scheduledTime)
            }
            (filter.before, filter.limit) = (oldest.id, 200)
        }
        return nil
    }

    /// Waits until no other caller is updating the cache; the caller must reset `isReading`.
    private func beginReading() async throws(StoreError) {
        while isReading {
            do { try await Task.sleep(for: .milliseconds(2)) } catch {
                throw .unavailable("the request was cancelled")
            }
        }
        isReading = true
    }

    /// Updates the last success of the job of `run`, which has ended.
    private func noteSuccess(after run: RunRecord) {
        guard let known = successes[run.key.job], run.cause.timer == nil else { return }
        if run.cause.isShard {
            successes.removeValue(forKey: run.key.job)  // The other shards matter; reread it.
        } else if run.state.isSuccessful, let end = run.finishedAt, known.isNil(orAtMost: end) {
            successes[run.key.job] = end
        }
    }

    /// Applies the runs that ended since `position`, or clears the cache if those events are gone.
    private func applyEvents() async throws(StoreError) {
        let limit = Self.batchesAtOnce
        while let seen = position, let batches = try await store.events(after: seen, limit: limit) {
            for case .ended(let run, _) in batches.flatMap(\.events) {
                noteSuccess(after: run)
                if run.cause.isShard {
                    runs.removeValue(forKey: run.key.job)  // The other shards matter; reread it.
                } else if let known = runs[run.key.job], (known?.newest).isNil(orAtMost: run.id) {
                    runs[run.key.job] = Run(run, newest: run.id)
                }
            }
            position = batches.last?.position ?? seen
            if batches.count < limit { return }
        }
        (position, runs, successes) = (try await store.eventHead(), [:], [:])
    }
}
