// Finished runs on their way to the store: batched, repeated until they are recorded.

package import LockLease
package import Platform
package import Vocabulary

/// Carries completions to the store; none is dropped before the store has answered for it.
///
/// Each ``CommitLane`` has its own queue, and so have the timers of each job: an end waits only for
/// those of its lane.
package actor Completions {
    /// One finished run.
    package struct Item: Sendable {
        package let session: SessionID
        package private(set) var completion: Completion
        /// The timer whose run it was.
        package var timer: (job: UID, key: TimerKey)?

        package init(session: SessionID, completion: Completion) {
            self.session = session
            self.completion = completion
        }

        /// Whether other runs may start once this is recorded.
        var isAwaited: Bool { completion.lane != .plain || completion.state == .returned }

        /// The jobs that need a result are then told that it was too large to reach them.
        fileprivate mutating func dropResults() {
            for name in completion.results.keys { completion.dropped[name] = .store }
            completion.results = [:]
        }

        fileprivate var lane: Lane { timer.map { .timers($0.job) } ?? .runs(completion.lane) }
    }

    fileprivate enum Lane: Hashable {
        case runs(CommitLane)
        case timers(UID)
        /// An end from a batch that the store cannot take, so that no other end waits for it.
        case single(RunID)
    }

    private static let batchLimit = 200
    private static let pause = Duration.milliseconds(5)

    private let loop: EventLoop
    private let store: any LeaseStore
    private let log: DaemonLog
    private let recorded: @Sendable (RunID) -> Void
    private let triggered: @Sendable () -> Void
    private let failed: @Sendable () -> Void
    private let timersEnded: @Sendable (UID, TimerOutcome) -> Void
    private let runEnded: @Sendable (RunID) -> Void
    /// Since when each lane has been trying to deliver its present batch.
    private var tries: [Lane: MonotonicInstant] = [:]
    /// A lane is here for as long as it is being delivered.
    private var lanes: [Lane: [Item]] = [:]
    private var waiting: Set<RunID> = []
    private let newLanes = Mailbox<Lane>()

    /// `recorded`: Called on the loop for each run whose end the store has, or never will.
    ///
    /// `failed`: Called once it has ends that somebody should look at.
    package init(
        loop: EventLoop,
        store: any LeaseStore,
        log: DaemonLog,
        triggered: @escaping @Sendable () -> Void = {},
        failed: @escaping @Sendable () -> Void = {},
        timersEnded: @escaping @Sendable (UID, TimerOutcome) -> Void = { _, _ in },
        runEnded: @escaping @Sendable (RunID) -> Void = { _ in },
        recorded: @escaping @Sendable (RunID) -> Void
    ) {
        self.loop = loop
        self.store = store
        self.log = log
        self.recorded = recorded
        self.triggered = triggered
        self.failed = failed
        self.timersEnded = timersEnded
        self.runEnded = runEnded
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// How many are not recorded yet.
    package var count: Int { waiting.count }

    /// Whether the store has not taken some ends for `limit`.
    package func areLate(by limit: Duration, at now: MonotonicInstant) -> Bool {
        tries.values.contains { $0.duration(to: now) >= limit }
    }

    /// Whether an end of `run` is on its way.
    package func has(_ run: RunID) -> Bool { waiting.contains(run) }

    /// Takes an end, unless one of the same run is on its way.
    package func add(_ item: Item) {
        guard waiting.insert(item.completion.run).inserted else { return }
        enqueue(item, in: item.lane)
    }

    private func enqueue(_ item: Item, in lane: Lane) {
        if lanes[lane] == nil { newLanes.post(lane) }
        lanes[lane, default: []].append(item)
    }

    /// Delivers until the surrounding task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            for await lane in newLanes {
                group.addImmediateTask { await self.deliverAll(of: lane) }
            }
        }
    }

    private func deliverAll(of lane: Lane) async {
        // What ends at the same moment goes in one commit.
        if lanes[lane]?.contains(where: \.isAwaited) == false {
            await loop.sleep(for: Self.pause)
        }
        var failures = 0
        while let batch = nextBatch(of: lane) {
            do throws(StoreError) {
                if failures == 0 { tries[lane] = SystemClock.monotonic }
                try await deliver(batch)
            } catch  where error.isCausedByContent && lane == batch[0].lane {
                for item in batch { enqueue(item, in: .single(item.completion.run)) }
            } catch .tooLarge where !batch[0].completion.results.isEmpty {
                log.warning("finish.results-dropped", ["run": batch[0].completion.run.text])
                lanes[lane]?[0].dropResults()
                continue
            } catch {
                if failures.isMultiple(of: 10) {
                    log.warning("finish.delayed", ["waiting": "\(count)", "error": "\(error)"])
                }
                failures += 1
                // After an outage, ends must come before claims: see `OutageRecovery`.
                let longest = error.isCausedByContent ? 5_000 : 500
                await Task.pause(for: .milliseconds(min(longest, 50 << min(failures, 7))))
                if Task.isCancelled { return }
                continue
            }
            tries[lane] = nil
            lanes[lane]?.removeFirst(batch.count)
            failures = 0
        }
        lanes[lane] = nil
    }

    /// The first of a lane, all of one session; `nil`: none waits.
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
            // Most of those that are stale were only reported in case they had been forgotten.
            if !end.completion.state.wentWell, case .recorded = verdict {
                report(verdict, of: end.completion)
            }
            waiting.remove(end.completion.run)
            recorded(end.completion.run)
        }
        timersEnded(job, outcome)
    }

    private func deliver(_ batch: [Item]) async throws(StoreError) {
        if let job = batch[0].timer?.job { return try await deliver(batch, ofTimersOf: job) }
        let outcomes = try await store.finish(
            batch[0].session,
            completions: batch.map(\.completion)
        )
        if batch.contains(where: \.isAwaited) { triggered() }
        if batch.contains(where: { RunState.troubles.contains($0.completion.state) }) { failed() }
        for (item, outcome) in zip(batch, outcomes) {
            report(outcome, of: item.completion)
            if outcome.closesSpan(after: item.completion) { runEnded(item.completion.run) }
            waiting.remove(item.completion.run)
            recorded(item.completion.run)
        }
    }

    private func report(_ outcome: FinishOutcome, of completion: Completion) {
        let run = completion.run.text
        switch outcome {
        case .recorded(let retry):
            log.info(
                "run.ended",
                [
                    "run": run, "state": completion.state.rawValue,
                    "retry": retry.map { "\($0.rawValue)" } ?? "none",
                ]
            )
        case .stale(let state):
            // The verdict was given while we were cut off; ours is only recorded beside it.
            log.warning(
                "run.ended-too-late",
                ["run": run, "ours": completion.state.rawValue, "verdict": state.rawValue]
            )
        case .noSuchRun:
            log.warning("run.unknown-to-store", ["run": run])
        }
    }
}

extension StoreError {
    /// Whether the store works, and would refuse the same request again.
    fileprivate var isCausedByContent: Bool {
        switch self {
        case .tooLarge, .corrupt: true
        case .unknown, .unavailable, .sessionLost, .nodeNameInUse, .conflict, .compacted,
            .noSuchJob, .jobBusy, .historyRegressed, .anotherStore, .full, .incompatible,
            .ledgerChanged:
            false
        }
    }
}
