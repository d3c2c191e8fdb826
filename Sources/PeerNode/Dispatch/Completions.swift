package import LockLease
package import Platform
internal import Runner
package import Vocabulary

/// Sends completions to the store in batches, retrying each until the store has acknowledged it.
///
/// Completions wait in independent queues, called lanes: one for plain jobs, one for each tenant's
/// chains, shards and pools, and one for each job's timers.
package actor Completions: EventLoopActor {
    /// One finished run.
    package struct Item: Sendable {
        package let session: SessionID
        package private(set) var completion: Completion
        /// The timer that started the run, if any.
        package var timer: (job: UID, key: TimerKey)?
        /// The run's job, if the node knows it.
        var job: UID?

        /// Whether other runs may be waiting for this completion, so it skips the batching delay.
        var isAwaited: Bool { completion.lane != .plain || completion.state == .returned }

        /// Discards the results, and marks them as too large so that downstream jobs report why.
        fileprivate mutating func dropResults() {
            for name in completion.results.keys { completion.dropped[name] = .store }
            completion.results = [:]
        }

        fileprivate var lane: Lane { timer.map { .timers($0.job) } ?? .runs(completion.lane) }
    }

    /// A notification to the rest of the node after the store has responded to a batch.
    package enum Update {
        /// The store has recorded the ends of these runs, or never will.
        case recorded([RunID])
        /// Other runs may start now.
        case triggered
        /// Some of the runs have failed.
        case failed
        case timersEnded(UID, TimerOutcome, runs: [RunID])
        /// This node is to export the run's trace span.
        case spanEnded(RunID)
    }

    fileprivate enum Lane: Hashable {
        case runs(CommitLane)
        case timers(UID)
        /// A lane for one completion that the store refuses, so that it blocks no others.
        case single(RunID)
    }

    private static let batchLimit = 200
    private static let failuresPerWarning = 10

    package nonisolated let loop: EventLoop
    private let store: any LeaseStore
    private let log: DaemonLog
    /// The longest that a completion waits for others to share its commit.
    private let batchDelay: Duration
    private let notify: @Sendable (Update) -> Void
    /// The time at which each lane first tried to deliver its current batch.
    private var firstAttempts: [Lane: MonotonicInstant] = [:]
    /// The queued completions by lane; a lane has an entry for as long as it is being delivered.
    private var lanes: [Lane: [Item]] = [:]
    private var waiting: Set<RunID> = []
    /// The lanes that are waiting for more completions, each with the time at which it stops.
    private var collecting: [Lane: MonotonicInstant] = [:]
    /// The store's last error for each completion that it refuses by itself.
    private(set) var refusals: [RunID: (job: UID?, error: StoreError)] = [:]
    private let newLanes = Mailbox<Lane>()

    /// Creates the queues, which are idle until ``run()``; `notify` is called on the loop.
    package init(
        loop: EventLoop,
        store: any LeaseStore,
        log: DaemonLog,
        batchDelay: Duration = .milliseconds(5),
        notify: @escaping @Sendable (Update) -> Void
    ) {
        self.loop = loop
        self.store = store
        self.log = log
        self.batchDelay = batchDelay
        self.notify = notify
    }

    /// The number of completions that are not yet recorded.
    package var count: Int { waiting.count }

    /// Whether any batch has been undelivered for at least `limit`.
    package func areLate(by limit: Duration, at now: MonotonicInstant) -> Bool {
        firstAttempts.values.contains { $0.duration(to: now) >= limit }
    }

    package func has(_ run: RunID) -> Bool { waiting.contains(run) }

    /// Queues a completion, unless one for the same run is already pending.
    package func add(_ item: Item) {
        guard waiting.insert(item.completion.run).inserted else { return }
        enqueue(item, in: item.lane)
    }

    private func enqueue(_ item: Item, in lane: Lane) {
        if lanes[lane] == nil {
            let end = SystemClock.monotonic + batchDelay
            collecting[lane] = end
            schedule(at: end) {
                guard $0.collecting[lane] == end else { return }
                if case .timers = lane { $0.flushTimers() } else { $0.flush(lane) }
            }
        }
        lanes[lane, default: []].append(item)
        if item.isAwaited { flush(lane) }
    }

    /// Sends the ends of all timers now, so that they share a commit and do not lag behind a claim.
    func flushTimers() { for case .timers(let job) in collecting.keys { flush(.timers(job)) } }

    private func flush(_ lane: Lane) {
        if collecting.removeValue(forKey: lane) != nil { newLanes.post(lane) }
    }

    /// Delivers until the surrounding task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            for await lane in newLanes {
                group.addImmediateTask { await self.deliverAll(of: lane) }
            }
        }
    }

    /// Sends the lane's batches until it is empty, and retries those that fail.
    private func deliverAll(of lane: Lane) async {
        var failures = 0
        while let batch = nextBatch(of: lane) {
            if failures == 0 { firstAttempts[lane] = SystemClock.monotonic }
            let outcomes = await BatchSplit(batch).finish { part throws(StoreError) in
                try await deliver(part)
                return part.map { _ in () }
            }
            guard let error = requeue(batch, in: lane, after: outcomes) else {
                (firstAttempts[lane], failures) = (nil, 0)
                continue
            }
            if failures.isMultiple(of: Self.failuresPerWarning) {
                log.warning("finish.delayed", ["waiting": "\(count)", "error": "\(error)"])
            }
            failures += 1
            // After an outage, ends must come before claims: see `OutageRecovery`.
            let longest: Duration = error.isCausedByContent ? .seconds(5) : .milliseconds(500)
            let doublings = min(failures, 7)
            await Task.pause(for: min(longest, .milliseconds(50 << doublings)))
            if Task.isCancelled { return }
        }
        lanes[lane] = nil
        if case .single(let run) = lane { refusals[run] = nil }
    }

    /// Replaces `batch` by its undelivered items, and returns the error that `lane` must wait for.
    private func requeue(
        _ batch: [Item],
        in lane: Lane,
        after outcomes: [Result<Void, StoreError>]
    ) -> StoreError? {
        var kept: [Item] = []
        var blockingError: StoreError?
        for case (var item, .failure(let error)) in zip(batch, outcomes) {
            let hasOwnLane = lane != item.lane
            if case .tooLarge = error, !item.completion.results.isEmpty {
                log.warning("finish.results-dropped", ["run": item.completion.run.text])
                item.dropResults()
                kept.append(item)
            } else if error.isCausedByContent, !hasOwnLane {
                enqueue(item, in: .single(item.completion.run))  // Retry it in a lane of its own.
            } else {
                kept.append(item)
                blockingError = error
                if hasOwnLane { refusals[item.completion.run] = (item.job, error) }
            }
        }
        lanes[lane]?.replaceSubrange(batch.indices, with: kept)
        return blockingError
    }

    /// Returns a lane's leading completions that share a session, or `nil` if the lane is empty.
    private func nextBatch(of lane: Lane) -> [Item]? {
        guard let items = lanes[lane], let session = items.first?.session else { return nil }
        return Array(items.prefix(Self.batchLimit).prefix { $0.session == session })
    }

    private func deliver(_ batch: [Item], ofTimersOf job: UID) async throws(StoreError) {
        let ends = batch.compactMap { item in
            item.timer.map { TimerEnd(item.completion, of: $0.key) }
        }
        let outcome = try await store.timers(TimerOrder(.finish(ends), of: job), posting: [])
        for (end, verdict) in zip(ends, outcome.ends) {
            // Ends of runs that were already closed are not logged: most were sent as a precaution.
            if !end.completion.state.isSuccessful, case .recorded = verdict {
                logOutcome(verdict, of: end.completion)
            }
            waiting.remove(end.completion.run)
        }
        let runs = ends.map(\.completion.run)
        notify(.recorded(runs))
        notify(.timersEnded(job, outcome, runs: runs))
    }

    private func deliver(_ batch: [Item]) async throws(StoreError) {
        if let job = batch[0].timer?.job { return try await deliver(batch, ofTimersOf: job) }
        let ends = batch.map(\.completion)
        let outcomes = try await store.finish(batch[0].session, completions: ends)
        if batch.contains(where: \.isAwaited) { notify(.triggered) }
        if ends.contains(where: { RunState.failures.contains($0.state) }) { notify(.failed) }
        for (end, outcome) in zip(ends, outcomes) {
            logOutcome(outcome, of: end)
            if outcome.closesSpan(after: end) { notify(.spanEnded(end.run)) }
            waiting.remove(end.run)
        }
        notify(.recorded(ends.map(\.run)))
    }

    private func logOutcome(_ outcome: FinishOutcome, of completion: Completion) {
        let (run, ours) = (completion.run.text, completion.state.rawValue)
        switch outcome {
        case .recorded(let retry):
            let retry = retry.map { "\($0.rawValue)" } ?? "none"
            log.info("run.ended", ["run": run, "state": ours, "retry": retry])
        case .stale(let state):
            // The run was closed while this node was cut off, so its outcome becomes only a note.
            log.warning(
                "run.ended-too-late",
                ["run": run, "ours": ours, "verdict": state.rawValue]
            )
        case .noSuchRun:
            log.warning("run.unknown-to-store", ["run": run])
        }
    }
}
