// How each job's newest run ended, without asking the store about every job each time.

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

        package init(_ run: RunRecord, newest: RunID) {
            self.newest = newest
            (id, state, node, claimed) = (run.id, run.state, run.node, run.claimedAt)
        }
    }

    private let store: any LeaseStore
    /// The last ended run of each known job; `nil` if it has none.
    private var runs: [UID: Run?] = [:]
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
        while isReading {
            do { try await Task.sleep(for: .milliseconds(2)) } catch {
                throw .unavailable("the request was cancelled")
            }
        }
        isReading = true
        defer { isReading = false }
        if !hasAllEvents { position = nil }
        try await applyEvents()
        let unknown = jobs.flatMap {
            $0.values.map(\.uid).filter {
                runs[$0].map { $0?.claimed.isAhead(of: now) == true } ?? true
            }
        }
        for batch in unknown.slices(ofAtMost: 500) {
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

    /// Applies the runs that ended since `position`, or clears the cache if those events are gone.
    private func applyEvents() async throws(StoreError) {
        while let seen = position, let batches = try await store.events(after: seen, limit: 1_000) {
            for case .ended(let run, _) in batches.flatMap(\.events) {
                if run.cause.isShard {
                    runs.removeValue(forKey: run.key.job)
                } else if let known = runs[run.key.job], known?.newest ?? run.id <= run.id {
                    runs[run.key.job] = Run(run, newest: run.id)
                }
            }
            position = batches.last?.position ?? seen
            if batches.count < 1_000 { return }
        }
        (position, runs) = (try await store.eventHead(), [:])
    }
}
