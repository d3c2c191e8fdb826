// A node's periodic work; each function goes on until its task is cancelled.

internal import Gossip
internal import JobList
internal import LockLease
internal import LogSink
internal import Operations
internal import Platform
internal import Runner
internal import Vocabulary

extension NodeContext {
    /// How many nodes check maintenance windows, so that store load does not grow with the fleet.
    private static let windowManagers = 3
    private static let logClosingInterval = Duration.seconds(600)

    /// Requests the runs skipped by maintenance windows that have ended and are set to catch up.
    ///
    /// Nodes do this so that it works without a master.
    func catchUpWindows() async {
        await monitor.loop(.windows, every: .seconds(5)) {
            guard members.aliveNodes.count(where: { $0.name < name }) < Self.windowManagers else {
                return
            }
            try await operations.windows.catchUpWindows()
        }
    }

    /// Keeps the store current on this node's tags, drain state, and Pods that fail to stop.
    func publishProfile() async {
        var written: LedgerWrite?
        var profile = NodeProfile.blank
        var pods = StuckPods()
        var nextPodCheck = SystemClock.monotonic
        await monitor.loop(.nodeProfile, every: .seconds(1)) {
            guard let session = await sessions.current,
                let me = members.first(where: { $0.name == name })
            else { return }
            profile.tags = me.tags
            profile.isDraining = me.flags[.draining]
            if nextPodCheck <= SystemClock.monotonic {
                await pods.update(await runner.podOrders.map(\.grant.run)) { run in
                    try await logs.facts(of: run).results
                }
                profile.stuckPods = pods.machines
                profile.blockedPods = pods.errors
                nextPodCheck = SystemClock.monotonic + timings.selfCheck
            }
            let write = profile.write(for: session)
            if write != written {
                // Record the default payload form first: it depends on whether a profile exists.
                if written == nil { try await operations.payloadForms.recordDefault() }
                // If the write fails, what the store has is unknown.
                written = nil
                try await store.post([write])
                written = write
            }
            // Throw between Pod checks too, so that a lasting failure is reported.
            if let failure = pods.failure { throw failure }
        }
    }

    func checkStoreHealth() async {
        await monitor.loop(.storeHealth, every: .seconds(60), startsAtOnce: true) {
            for warning in try await store.examine() {
                log.warning("store.health", ["warning": warning.text])
            }
        }
    }

    func pruneLogs() async {
        var lastClosing = SystemClock.monotonic
        await monitor.loop(.logRetention, every: timings.retention) {
            let policy = settings.retention.policy(at: SystemClock.wall)
            await runner.prune(policy)
            _ = try await copies?.prune(at: policy.now, totalBytes: settings.retention.copyBytes) {
                try await readableJobs($0).mapValues(\.name.tenant)
            }
            try await restoredLogs.prune(at: policy.now) {
                try await readableJobs($0).mapValues(\.spec.keep.age)
            }
            guard lastClosing + Self.logClosingInterval <= SystemClock.monotonic else { return }
            try await closeAbandonedLogs()
            lastClosing = SystemClock.monotonic
        }
    }

    /// Lets retention remove the logs that lost hosts left open in a shared log store.
    private func closeAbandonedLogs() async throws {
        guard case .postgres(let url) = settings.logStore,
            TailerChoice.includes(name, among: members.aliveNodes.map(\.name), count: 1)
        else { return }
        let setting = FileSetting(url, path: settings.logStorePath)
        try await PostgresLogReader(url: url, currentURL: setting.current)
            .closeAbandonedLogs(at: SystemClock.wall) { try await store.anyRun($0) != nil }
    }

    /// Prunes the store if this is the one node chosen to do so.
    func pruneStore() async {
        await monitor.loop(.prune, every: timings.retention) {
            let withSession = members.aliveNodes.filter { !$0.flags[.sessionLost] }
            // No node has a session in a store that is full.
            let candidates = withSession.isEmpty ? members.aliveNodes : withSession
            guard TailerChoice.includes(name, among: candidates.map(\.name), count: 1)
            else { return }
            let store = store.forUpkeep
            // A full store rejects the run totals, but pruning must still go ahead.
            let steps: [() async throws -> Void] = [
                { try await store.addUpRuns() }, { try await pruneRecords(in: store) },
                { try await store.pruneTotals(at: SystemClock.wall) },
                { try await pruneTimers(in: store) }, { try await store.prunePeerLists() },
                {
                    try await operations.payloadForms.recordDefault()
                    try await store.pruneNodeProfiles()
                },
            ]
            try await steps.attemptEach { try await $0() }
        }
    }

    /// Removes old history from the store, except run events that the notifier has not read yet.
    private func pruneRecords(in store: any LeaseStore) async throws(StoreError) {
        var retention = StoreRetention()
        do throws(StoreError) {
            let notifier = NotifierRecord(try await store.ledger(MessageKeys.notifier))
            let read = notifier.checkpoint.position
            retention = try await store.retention(sparing: read, at: SystemClock.wall)
        } catch {
            log.warning("events.not-pruned", ["error": "\(error)"])
            retention.events = retention.skips  // Any may be unread, so keep them for 30 days.
        }
        let rows = try await store.prune(retention)
        if rows > 0 { log.info("pruned", ["rows": "\(rows)"]) }
    }

    private func pruneTimers(in store: any LeaseStore) async throws {
        let jobs = try await readableJobs(Array(store.timerSummary().jobs.keys))
        _ = try await store.pruneTimers { uid, state in
            jobs[uid]?.spec.retention(ofTimersIn: state)
        }
    }

    /// Returns the definitions of `uids`, omitting unreadable jobs, which raise their own incident.
    private func readableJobs(_ uids: [UID]) async throws -> [UID: JobDefinition] {
        try await replica.definitions(of: uids).compactMapValues { result in
            ifValid { try result.get() }
        }
    }
}

extension JobSpec {
    /// How long timers in `state` are kept; expired ones stay (`nil`) while the job has `timers`.
    func retention(ofTimersIn state: TimerState) -> Duration? {
        state == .expired && timers != nil ? nil : (timers ?? TimerSpec()).keep
    }
}
