internal import LockLease
package import LogSink
package import Platform
package import Vocabulary
internal import Workers

/// Executes run orders and reports every run exactly once.
///
/// A started run needs no thread besides the loop. A report is sent once every process of the
/// run's session has ended (or survived KILL), so it can serve as proof. It is written to disk
/// first, and kept until ``recorded(_:)``. Output reaches the sink within 50 ms or 192 KB; a task
/// that prints faster than the sink accepts blocks on its pipe.
///
/// Runs start only while the node's store session that claimed them is known to be valid (trusted),
/// and continue as ``OutageRule`` allows. Ending them does not require a node.
package actor RunManager: EventLoopActor {
    /// An active run's state; a class, since a dictionary would move a large struct on each change.
    final class Active {
        var order: RunOrder
        var machine: RunMachine
        let beganAt = SystemClock.monotonic
        var task: (any RunningTask)?
        /// Whether reading of the task's output is paused until the log store catches up.
        var isPaused = false
        /// Whether ``OutageRule`` has ended the run.
        var isOverdue = false
        /// Whether it is an HTTP call that has been reported as slow.
        var isSlowCall = false
        /// How many checks for slow calls have found it waiting for its server.
        var slowCallChecks = 0
        /// The lease of a run in a worker, which has no local task.
        var lease: WorkerLease?
        /// Whether its worker may have set results.
        var hasResults = false
        /// Whether the journal tells a restarted runner to ignore this run's success.
        var isBarJournaled = false
        /// Whether to ignore a worker's success, as a restart lost the run's results or kill.
        var isSuccessBarred = false
        /// The delay before the next attempt, if the worker requested one.
        var retry: RetryAdvice?
        /// When its machine asked to be woken.
        var wakes: [MonotonicInstant] = []

        init(order: RunOrder, machine: RunMachine) {
            self.order = order
            self.machine = machine
        }
    }

    /// How many early kills and finished runs are remembered.
    static let historyLimit = 1_024

    package nonisolated let loop: EventLoop
    let http: any HTTPSending
    let podWatches: PodWatches
    let host: TaskHost
    let sqlChildren: SQLChildren
    let journal: RunJournal
    let folders: RunFolders
    let containers: ContainerEngine
    let log: DaemonLog
    private let report: @Sendable (RunReport) -> Void
    var processes: ProcessChecks
    /// What the host gives each tenant, for the runs that start together; `nil` between batches.
    private var batchHosts: [String: TenantHost]?
    var runs: [RunID: Active] = [:]
    private let makeLogWriter: @Sendable (RunManager) -> RunLogWriter
    lazy var logWriter = makeLogWriter(self)
    lazy var reporter = RunReporter(journal: journal, logWriter: logWriter, report: report)
    var isSlowCallCheckArmed = false
    var isLeaseCheckArmed = false
    /// When workers will have cancelled their handlers if this runner stops responding.
    var cancelledBy: MonotonicInstant?
    /// Asks the node for what a run needs of it, such as sending its messages.
    var sendToNode: @Sendable (RunnerEvent) -> Void = { _ in }
    var reportSlowCalls: @Sendable ([RunID]) -> Void = { _ in }
    private var alarm: MonotonicInstant?
    private(set) var waiting: ArraySlice<RunOrder> = []
    var starts = StartsInProgress()
    var fitness: HostFitness
    var isStopping = false
    var outageRule: OutageRule?
    var nodeAddress: String?
    var stopWaiters: [CheckedContinuation<Void, Never>] = []
    /// Kills that arrived before their runs began.
    private var earlyKills = BoundedMap<KillOrder>(limit: historyLimit)

    /// - Parameters:
    ///   - loop: Runs everything but what ``PreparedTask`` does.
    ///   - sink: Receives the output. A failing sink loses output, never a run.
    ///   - http: Sends the requests of HTTP tasks.
    ///   - host: The permissions and resources of tasks on this host.
    ///   - dataFolder: The node's own folder, in which the manager keeps `runs.journal`.
    ///   - reapsStrays: Whether the manager may reap every child of this process.
    ///   - takeSnapshot: Lists the processes; a snapshot is used for one turn of the loop at most.
    ///   - takeOrphanSnapshot: Lists the processes that a previous runner may have left.
    ///   - log: The node's log.
    ///   - report: Called on the loop, once per distinct order, and once for the runs that a
    ///     previous process left.
    /// - Throws: ``SystemError`` if the folder cannot be created.
    package init(
        loop: EventLoop,
        sink: any LogSink,
        http: any HTTPSending,
        host: TaskHost = TaskHost(),
        dataFolder: String,
        reapsStrays: Bool = false,
        takeSnapshot: @escaping @Sendable () -> ProcessSnapshot = { ProcessSnapshot() },
        takeOrphanSnapshot: @escaping @Sendable () -> ProcessSnapshot = { .forLeftovers() },
        log: DaemonLog,
        report: @escaping @Sendable (RunReport) -> Void
    ) throws(SystemError) {
        self.loop = loop
        self.http = http
        podWatches = PodWatches(through: http)
        self.host = host
        sqlChildren = SQLChildren(program: host.sqlProgram, on: loop)
        self.log = log
        self.report = report
        processes = ProcessChecks(
            reapsStrays: reapsStrays,
            takeSnapshot: takeSnapshot,
            takeOrphanSnapshot: takeOrphanSnapshot
        )
        // Made at once, since it removes the previous runner's report of a failing log store.
        let health = LogStoreHealth(dataFolder: dataFolder, log: log)
        makeLogWriter = { RunLogWriter(for: $0, to: sink, health: health, log: log) }
        journal = try RunJournal(dataFolder: dataFolder)
        folders = RunFolders(in: host.temporaryFolder, dataFolder: dataFolder, log: log)
        fitness = HostFitness(trial: TrialStart(host: host, dataFolder: dataFolder))
        containers = .init(dataFolder: dataFolder, cgroups: host.cgroups, on: loop, log: log)
    }

    /// The runs that have not been reported, in no order.
    package var active: [RunID] { Array(runs.keys) + waiting.map(\.grant.run) }
    /// The orders of the runs that have not been reported.
    package var activeOrders: [RunOrder] { runs.values.map(\.order) + waiting }
    /// The runs that have been reported but are not yet recorded in the store.
    package var reported: [ReportedRun] { Array(reporter.unrecorded.values) }
    /// Whether a log is still being written.
    package var isWriting: Bool { !logWriter.logs.isEmpty }

    /// Starts a run if the session is trusted; a repeated order is ignored.
    ///
    /// Each turn of the loop starts runs for only half a millisecond, or one batch of HTTP calls,
    /// so that renewals of trust do not wait behind a thousand starts.
    package func start(_ order: RunOrder) {
        // Its worker may be asking for it already.
        if case .worker = order.spec.task { return begin(order) }
        waiting.append(order)
        if waiting.count == 1 { schedule { $0.startNext() } }
    }

    /// Like ``start(_:)``; `intent` is the journal entry of one of the orders, already encoded.
    func start(_ orders: [RunOrder], journaling intent: RunJournal.Intent?) {
        if let intent, reporter.finished[intent.run] == nil { journal.prepare(intent) }
        for order in orders { start(order) }
    }

    func startNext() {
        let end = SystemClock.monotonic + .microseconds(500)
        batchHosts = [:]
        defer { batchHosts = nil }
        // Orders that are journaled together also begin together, even if the time is up.
        var leftInBatch = 0
        while !waiting.isEmpty {
            if !isStopping, let time = starts.busyUntil { return resumeStarts(at: time) }
            if leftInBatch == 0 {
                guard SystemClock.monotonic < end else { return schedule { $0.startNext() } }
                leftInBatch = max(1, journalNextCalls())
            }
            leftInBatch -= 1
            if let order = waiting.popFirst() { begin(order) }
        }
    }

    /// Journals the HTTP calls at the head of the queue in one write, and returns their number.
    private func journalNextCalls() -> Int {
        // After an error each run tries again alone, and is given back if that fails too.
        ifSuccessful { try journal.recordCalls(leading: waiting) { reporter.finished[$0] == nil } }
            ?? 0
    }

    private func begin(_ order: RunOrder) {
        let run = order.grant.run
        guard runs[run] == nil, reporter.finished[run] == nil, reporter.unrecorded[run] == nil
        else { return }
        var rules = RunMachine.Rules(order.spec)
        rules.isAdopted = order.adoptedPod != nil
        if let deadline = order.deadlineOfMovedApproval {
            rules.timeout = max(.milliseconds(1), SystemClock.wall.duration(to: deadline))
        }
        runs[run] = Active(order: order, machine: RunMachine(rules))
        logWriter.beginLog(of: order)
        if isStopping {
            handle(.shutdown(grace: .zero), for: run)
        } else if let kill = earlyKills[run] {
            if rules.isAdopted { handle(.granted, for: run) }  // Its pod exists and must be killed.
            self.kill(kill)
        } else {
            handle(.granted, for: run)
        }
    }

    /// Kills a run; one that has not arrived yet will not start, and a finished one is unaffected.
    package func kill(_ order: KillOrder) {
        if runs[order.run] != nil {
            if let grace = order.grace { (runs[order.run]?.task as? PodRun)?.set(grace: grace) }
            handle(.kill(author: order.author, grace: order.grace), for: order.run)
        } else if reporter.finished[order.run] == nil {
            earlyKills[order.run] = order
        }
    }

    /// Updates the earliest time at which a run that must not overlap with `run` could begin.
    func expectSuccessor(of run: RunID, at time: Instant) {
        if let entry = runs[run] {
            entry.order.successorAt = time
        } else if let index = waiting.firstIndex(where: { $0.grant.run == run }) {
            waiting[index].successorAt = time
        }
    }

    /// Waits for a condition that has no notification; returns `false` once `deadline` has passed.
    @discardableResult
    func poll(
        until deadline: MonotonicInstant,
        every interval: Duration = .milliseconds(20),
        _ isMet: () -> Bool
    ) async -> Bool {
        while !isMet() {
            guard SystemClock.monotonic < deadline else { return false }
            await withCheckedContinuation { continuation in
                loop.call(at: SystemClock.monotonic + interval) { continuation.resume() }
            }
        }
        return true
    }

    /// Handles the connection of the node, which serves at `host:port` or `https://host:port`.
    package func nodeConnected(servingAt address: String) {
        // The handshake includes all reports, so release the held ones now to avoid duplicates.
        for run in reporter.heldReports.keys { reporter.releaseReport(of: run) }
        nodeAddress = address.isEmpty ? nil : address
    }

    /// Passes `event` to a run's state machine and performs the resulting actions.
    func handle(_ event: RunMachine.Event, for run: RunID) {
        if let entry = runs[run] { handle(event, for: entry) }
    }

    private func handle(_ event: RunMachine.Event, for entry: Active) {
        let run = entry.order.grant.run
        if case .pod = entry.order.spec.task, let pod = entry.task as? PodRun {
            // The node repeats this request every second.
            if event == .handOver, !pod.prepareToLeave() { return }
            // A kill does not change how the work has ended; it only shortens the wait for the log.
            if case .kill = event, pod.hasEnded { return pod.kill() }
            entry.machine.podLogError = pod.logError
            entry.machine.podMachineName = pod.machineName
            entry.machine.mayPodHaveStarted = pod.mayHaveStarted
        }
        entry.machine.hasTaskExited = entry.task?.hasExited ?? false
        // No `await` may appear here: an event handled between two actions would reorder them.
        for action in entry.machine.handle(event, at: SystemClock.monotonic) {
            switch action {
            case .start: launch(entry)
            case .end(let signal) where entry.task is StartingTask:
                entry.machine.startObstacle = starts.tasks[run]?.obstacle
                entry.task?.end(signal, in: snapshotOfThisTurn())
            case .end(let signal) where runs[run]?.order.spec.task.app != nil: cancel(run, signal)
            case .end(let signal): runs[run]?.task?.end(signal, in: snapshotOfThisTurn())
            case .checkTree: check(run)
            case .nameLeftovers:
                let names = runs[run]?.task?.leftovers(in: snapshotOfThisTurn()) ?? []
                handle(.leftovers(names), for: run)
            case .leave: runs[run]?.task?.leave()
            case .closeOutput: runs[run]?.task?.closeOutput()
            case .note(let text): logWriter.addNote(text, in: run)
            case .wake(let due):
                entry.wakes.append(due)
                arm(for: due)
            case .finish(let state, let exit, let ending): finish(run, state, exit, ending)
            }
        }
    }

    /// Stops or resumes reading from a task, so that it waits while the log store catches up.
    func setPaused(_ isPaused: Bool, outputOf run: RunID) {
        guard let entry = runs[run], entry.isPaused != isPaused else { return }
        entry.isPaused = isPaused
        if isPaused { entry.task?.pauseOutput() } else { entry.task?.resumeOutput() }
    }

    func host(of tenant: String) throws(SpawnError) -> TenantHost {
        if let known = batchHosts?[tenant] { return known }
        let tenantHost = try host.serving(tenant)
        batchHosts?[tenant] = tenantHost
        return tenantHost
    }

    /// Handles a callback that reports the end of asynchronous work; false for an unknown token.
    package func callback(_ run: RunID, token: String, outcome: CallbackOutcome) -> Bool {
        if token == CallbackAddress.preauthenticated, let task = runs[run]?.task as? ExecutorRun {
            task.settle(outcome)
            return true
        }
        let task = runs[run]?.task as? HTTPRun
        return task?.callback(token: token, outcome: outcome) ?? false
    }

    func receive(_ event: TaskEvent, of run: RunID) {
        switch event {
        case .output(let stream, let bytes):
            if stream != .note { runs[run]?.machine.search(bytes, isError: stream == .err) }
            logWriter.collect(bytes, from: stream, of: run)
        case .result(let name, let value):
            logWriter.logs[run]?.record(result: name, value)
            if !value.isEmpty { logWriter.addNote("\(name) \(value)", in: run) }
        case .retry(let advice): runs[run]?.retry = advice
        case .outputClosed: handle(.outputClosed, for: run)
        case .ended(let ending): handle(.ended(ending), for: run)
        case .unsent(let ending): judgeByTrial(run, otherwise: .ended(ending))
        }
    }

    private func finish(_ run: RunID, _ state: RunState, _ exit: ExitStatus?, _ reported: RunEnding)
    {
        guard let entry = runs.removeValue(forKey: run) else { return }
        entry.task?.release()
        let runLog = logWriter.logs[run]
        let whole = reported.adding(note: runLog?.loss.map(Reason.relaying))
        let ending = whole.masked { runLog?.masked($0) ?? $0 }
        log.debug(
            "run.finished",
            ["run": run.text, "state": state.rawValue, "reason": ending.text]
        )
        var report = RunReport(entry.order.grant, state, exit, ending)
        report.hasNoPod = entry.machine.hasNoPod
        report.isSilent = state.isSuccessful && runLog?.isHeldBack == true
        if report.isSilent {
            logWriter.logs[run] = nil
        } else if let results = runLog?.results(at: SystemClock.wall) {
            report.results = results.passed
            report.dropped = results.dropped
        }
        // A result beyond the `total` size gets no note, as it matters only if another job follows.
        for (name, loss) in report.dropped.sorted(by: { $0.key < $1.key }) where loss != .total {
            logWriter.addNote("the result \(name) \(loss.reason.text)", in: run)
        }
        if [.failed, .returned].contains(state) { report.retry = entry.retry }
        if state == .failed, entry.machine.forbidsRetry { report.retry = .never }
        if entry.lease?.isInherited == true {
            let note = state.isSuccessful ? Self.survivorNote : Self.orphanNote(for: ending)
            logWriter.addNote(note, in: run)
        }
        runLog?.hasRunFailed = report.keepsLogAsFailure(of: entry.order)
        logWriter.endLog(of: run)
        reporter.conclude(report, of: entry.order)
        releaseStopWaiters()
    }
}

// MARK: Recorded runs

extension RunManager {
    /// Drops the report of `run`, whose end the store has now recorded.
    package func recorded(_ run: RunID) {
        reporter.unrecorded[run] = nil
        dropFromJournal(of: run)
    }

    func recorded(_ runs: [RunID]) {
        reporter.batchingJournalWrites { for run in runs { recorded(run) } }
    }

    /// Removes a run from the journal once it is recorded and its log is closed.
    ///
    /// A restarted runner recovers any run that is still in the journal.
    func dropFromJournal(of run: RunID) {
        guard reporter.unrecorded[run] == nil, runs[run] == nil, !logWriter.hasWrites(for: run)
        else { return }
        reporter.batchingJournalWrites { journal.forget(run) }
    }

    // MARK: Waiting

    /// Keeps one timer on the loop, for the earliest deadline of all runs.
    private func arm(for due: MonotonicInstant) {
        if let alarm, alarm <= due { return }
        alarm = due
        schedule(at: due) { $0.wake() }
    }

    private func wake() {
        let now = loop.polledAt
        if let alarm, alarm <= now { self.alarm = nil }
        for (run, entry) in runs.filter({ $0.value.wakes.contains { $0 <= now } }) {
            entry.wakes.removeAll { $0 <= now }
            handle(.deadlineReached, for: run)
        }
        guard let next = runs.values.flatMap(\.wakes).min() else { return }
        // Each wake-up scans every run, so coalesce wake-ups when there are thousands.
        arm(for: max(next, now + .microseconds(10 * runs.count)))
    }
}
