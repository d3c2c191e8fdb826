// How each job's newest run ended, without asking the store about every job each time.

internal import LockLease
internal import Vocabulary

/// Asks the store once about each job, and from then on reads the feed of events.
actor LastRuns {
    struct Run: Sendable {
        let id: RunID
        let state: RunState
        let node: NodeName
        let claimed: Instant

        init(_ run: RunRecord) {
            (id, state, node, claimed) = (run.id, run.state, run.node, run.claimedAt)
        }
    }

    private let store: any LeaseStore
    /// `nil`: the job has no run that has ended.
    private var runs: [UID: Run?] = [:]
    private var position: EventPosition?
    private var isReading = false

    init(store: any LeaseStore) { self.store = store }

    /// The newest ended run of at least these jobs.
    ///
    /// `isTold`: Whether every node writes events; if not, all is asked anew.
    func all(of jobs: [[String: JobSummary]], isTold: Bool) async throws(StoreError) -> [UID: Run?]
    {
        while isReading {
            do { try await Task.sleep(for: .milliseconds(2)) } catch {
                throw .unavailable("nobody waits any more")
            }
        }
        isReading = true
        defer { isReading = false }
        if !isTold { position = nil }
        try await follow()
        var unknown: [UID] = []
        for table in jobs {
            for job in table.values where runs.index(forKey: job.uid) == nil {
                unknown.append(job.uid)
            }
        }
        for start in stride(from: 0, to: unknown.count, by: 500) {
            let part = Array(unknown[start...].prefix(500))
            let found = try await store.recentRuns(of: part, count: 1).runs
            for job in part {
                runs[job] = .some(found[job]?.first { !$0.state.isOpen }.map(Run.init))
            }
        }
        return runs
    }

    private func follow() async throws(StoreError) {
        while let seen = position, let batches = try await store.events(after: seen, limit: 1_000) {
            for case .ended(let run) in batches.flatMap(\.events) {
                if let known = runs[run.key.job], known?.id ?? run.id <= run.id {
                    runs[run.key.job] = Run(run)
                }
            }
            position = batches.last?.position ?? seen
            if batches.count < 1_000 { return }
        }
        (position, runs) = (try await store.eventHead(), [:])
    }
}
