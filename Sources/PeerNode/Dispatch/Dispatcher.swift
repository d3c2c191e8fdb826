package import JobList
package import LockLease
internal import Operations
package import Platform
package import Runner
package import Scheduler
package import Vocabulary

/// Performs the actions of ``DispatchMachine``: competes for due runs, and starts those granted.
package actor Dispatcher: EventLoopActor, JobListConsumer {
    /// A notification for the rest of the node.
    package enum Update: Sendable {
        /// Start the runs that one claim has won.
        case start([RunOrder])
        /// Notify the other nodes of the time up to which groups of jobs need no more claims.
        case settle([VirtualShardProgressReport])
        /// Notify the other nodes that this node has no slot for these due runs.
        case pass([VirtualShardProgressReport])
        /// Notify the other nodes of where these jobs have started.
        case placement([LastNode])
        /// This node's copy of these jobs is behind the store.
        case refresh([UID])
        case finish(Completions.Item)
        /// The slots of finished timers are about to be refilled.
        case claimingTimers
        /// A claim has created pending starts, which this node or others can claim.
        case triggered
        /// The store has an order to end a timer's run here.
        case kill(KillOrder)
        /// The earliest start of a run that must not overlap with this one has changed.
        case successor(of: RunID, at: Instant)
    }

    /// Returns those of the given ended sessions whose runs may not be taken over yet.
    package typealias ProtectedSessions = @Sendable (Set<SessionID>) async throws -> Set<SessionID>

    /// A call to the store, which runs as a child task of ``run()``.
    private typealias Work = @Sendable (isolated Dispatcher) async -> Void

    package nonisolated let loop: EventLoop
    private let store: any LeaseStore
    private let definitions: @Sendable ([UID]) async throws -> [UID: JobDefinition]
    private let protectedSessions: ProtectedSessions
    private let log: DaemonLog
    private let notify: @Sendable (Update) -> Void
    private var machine: DispatchMachine
    private var wakeUpTimer = WakeUpTimer()
    /// Counts the claim requests sent, the items in them, and the items lost to other nodes.
    private(set) var claimCounts = (sent: 0, items: 0, lost: 0)
    private var ends = CompletionBatch()
    /// The source of the retries' jitter; the system's generator makes a system call each time.
    private var jitter = SeededGenerator(seed: .random(in: 0 ... .max))
    private let work = Mailbox<Work>()

    /// Creates a dispatcher, which is idle until ``run()`` is called.
    ///
    /// `definitions` returns the job definitions that can currently be read, and throws if the
    /// store is unavailable. `notify` is called on the loop, in order, and must not block.
    package init(
        loop: EventLoop,
        store: any LeaseStore,
        machine: DispatchMachine,
        log: DaemonLog,
        protectedSessions: @escaping ProtectedSessions = { _ in [] },
        definitions: @escaping @Sendable ([UID]) async throws -> [UID: JobDefinition],
        notify: @escaping @Sendable (Update) -> Void
    ) {
        self.loop = loop
        self.store = store
        self.machine = machine
        self.log = log
        self.definitions = definitions
        self.protectedSessions = protectedSessions
        self.notify = notify
    }

    /// Claims runs until the surrounding task is cancelled.
    package func run() async {
        handle(.began)
        await withDiscardingTaskGroup { group in
            for await item in work {
                group.addImmediateTask { await item(self) }
            }
        }
    }

    // MARK: Inputs and status

    package func update(_ event: SchedulerEvent) {
        handle(.scheduler(event))
    }

    package func removeCalendars(allBut kept: Set<ObjectKey>) {
        let gone = machine.calendarNames.subtracting(kept)
        if !gone.isEmpty { handle(.scheduler(.calendarsRemoved(gone.sorted()))) }
    }

    /// Stops or resumes claiming; active runs continue.
    package func drain(_ isDraining: Bool) {
        handle(.draining(isDraining))
    }

    var acceptsWorkerRuns: Bool { machine.workerCapacity > 0 }
    var isHeld: Bool { machine.isHeld }
    var takenSlots: Int { machine.takenSlots }
    var workerPlacement: WorkerPlacement { machine.scheduler.workerPlacement }

    /// The apps whose due work waits for a worker at this node.
    var awaitedApps: Set<AppName> { machine.awaitedApps }

    func updateRunner(isOutdated: Bool) {
        if isOutdated != machine.isRunnerOutdated { handle(.runner(isOutdated: isOutdated)) }
    }

    /// Forwards the completions of local runs and frees their slots, batched with others.
    package func recordEnds(_ reports: [RunReport]) {
        let (waiting, slots) = (machine.scheduling.waitingForSlots, machine.slots)
        for report in reports {
            guard let delay = ends.add(report, waiting: waiting, slots: slots) else { continue }
            schedule(after: delay) { [round = ends.round] in
                if let reports = $0.ends.take(round) { $0.handle(.ended(reports)) }
            }
        }
    }

    /// Returns the runs in `open`, just read from the store, that no claim of this process has won.
    ///
    /// A committed claim's response may still be in flight, so this first waits for all current
    /// claims. After `limit` it returns `nil` rather than guess.
    package func unknownRuns(
        among open: [RunRecord],
        within limit: Duration
    ) async -> [RunRecord]? {
        let inFlight = machine.sent
        let deadline = SystemClock.monotonic + limit
        while !inFlight.isDisjoint(with: machine.sent) {
            guard SystemClock.monotonic < deadline, !Task.isCancelled else { return nil }
            await Task.pause(for: .milliseconds(20))
        }
        return open.filter { !machine.isOpen($0.id) }
    }

    /// Whether this process claimed `run` but never received a response that it had won.
    func isUnconfirmed(_ run: RunID) -> Bool { machine.unconfirmedRuns.contains(run) }

    /// This node's session, while it is certain to be alive.
    var trustedSession: SessionID? { isTrusted ? machine.session : nil }

    /// Whether the session may be relied on right now.
    package var isTrusted: Bool {
        machine.isTrusted(at: SystemClock.monotonic)
    }

    var isStopping: Bool { machine.isStopping }
    /// Whether the response to a pending claim may still start runs.
    var isClaiming: Bool { machine.isClaiming && isTrusted }
    /// Whether a claim without a response may have won timers that must be returned.
    var hasUnconfirmedClaims: Bool { machine.hasUnconfirmedClaims(at: now) && isTrusted }

    package var status: (jobs: Int, openRuns: Int, slots: Int, isDraining: Bool) {
        machine.status
    }

    package var scheduling: SchedulerStatus { machine.scheduling }

    // MARK: The machine

    private var now: Moment {
        Moment(wall: SystemClock.wall, monotonic: SystemClock.monotonic)
    }

    package func handle(_ event: DispatchMachine.Event) {
        var orders: [RunOrder] = []
        // No `await` may appear here: an event handled between two actions would reorder them.
        for action in machine.handle(event, at: now) {
            switch action {
            case .loadDefinitions(let id, let uids): work.post { await $0.load(uids, for: id) }
            case .claim(let id, let items, let session):
                work.post { await $0.claim(id, items, session) }
            case .start(let order):
                logStart(of: order)
                orders.append(order)
            case .successor(let run, let time): notify(.successor(of: run, at: time))
            case .survey(let survey): work.post { await $0.fill(in: survey) }
            case .refuse(let grant, let why):
                log.warning("run.not-started", ["run": grant.run.text, "reason": why.rawValue])
            case .finish(let run):
                notify(.finish(.init(run, chance: .random(in: 0..<1, using: &jitter))))
            case .timers(let action): perform(action)
            case .readCursors(let uids): work.post { await $0.readCursors(uids) }
            case .readLastNodes(let uids):
                work.post { for uid in uids { await $0.readLastNode(uid) } }
            case .settle(let notes): notify(.settle(notes))
            case .pass(let notes): notify(.pass(notes))
            case .placement(let lastNodes): notify(.placement(lastNodes))
            case .refresh(let uids): notify(.refresh(uids))
            case .wake(let instant): wake(at: instant)
            }
        }
        if !orders.isEmpty { notify(.start(orders)) }
    }

    private func perform(_ action: TimerAction) {
        switch action {
        case .readSummary: work.post { await $0.readSummary() }
        case .claim(let job, let claim):
            notify(.claimingTimers)
            work.post { await $0.send(claim, of: job) }
        case .audit(let job, let through): work.post { await $0.audit(job, through: through) }
        case .kill(let order): notify(.kill(order))
        case .close(let job, let end):
            let session = machine.session ?? SessionID(0)
            let timer = (job: job, key: end.key)
            notify(.finish(.init(session: session, completion: end.completion, timer: timer)))
        case .wake(let time):
            schedule(at: time) { $0.handle(.timers(.deadlineReached)) }
        }
    }

    private func wake(at time: Instant) {
        let delay = SystemClock.time(until: time)
        guard let due = wakeUpTimer.request(after: delay, from: SystemClock.monotonic) else {
            return
        }
        schedule(at: due) {
            if $0.wakeUpTimer.fire(due) { $0.handle(.scheduler(.deadlineReached)) }
        }
    }

    private func logStart(of order: RunOrder) {
        let grant = order.grant
        // Timer runs are not logged: they come by the thousand, and their records hold all of this.
        guard grant.cause.timer == nil else { return }
        log.info(
            "run.started",
            [
                "job": order.name.name, "run": grant.run.text,
                "instant": "\(grant.key.scheduledTime)", "attempt": "\(grant.key.attempt)",
                "fence": "\(grant.fence.rawValue)",
            ]
        )
    }

    // MARK: Calls to the store

    private func load(_ uids: [UID], for id: RequestID) async {
        do {
            handle(.definitionsLoaded(id, try await definitions(uids)))
        } catch {
            log.warning("claim.refused", ["request": id.text, "error": "\(error)"])
            handle(.definitionsUnavailable(id))
        }
    }

    private func readCursors(_ uids: [UID]) async {
        do throws(StoreError) {
            handle(.scheduler(.cursors(try await store.cursors(of: uids))))
        } catch {
            log.debug("cursors.unavailable", ["error": "\(error)"])
            handle(.scheduler(.cursorsUnavailable(uids)))
        }
    }

    private func readSummary() async {
        handle(.timers(.summary(await ifSuccessful { try await store.timerSummary() })))
    }

    /// Reads the job's running timers that were claimed by `time`, for the machine to check for
    /// orphans and kill orders.
    private func audit(_ job: UID, through time: Instant) async {
        let running = await ifSuccessful {
            var running = try await store.runningTimers(of: job, through: time)
            running.liveSessions.formUnion(try await protectedSessions(running.endedSessions))
            return running
        }
        if let running { handle(.timers(.audited(job, running))) }
    }

    /// Reads the surveyed jobs, the rest of their chains, and which upstream ones are running.
    private func fill(in request: JobSurvey) async {
        var survey = request
        var requested: Set<UID> = []
        var missing = Set(survey.revisions.keys)
        do {
            while !missing.isEmpty {
                survey.definitions.merge(try await definitions(missing.sorted())) { $1 }
                requested.formUnion(missing)
                missing = survey.upstream.union(survey.downstream).subtracting(requested)
            }
            let upstream = survey.upstream.sorted()
            if !upstream.isEmpty {
                let runs = try await store.recentRuns(of: upstream, count: 1).runs.values.joined()
                survey.running = Set(runs.filter(\.state.isOpen).map(\.key.job))
            }
            handle(.surveyed(survey))
        } catch {
            log.debug("survey.unavailable", ["error": "\(error)"])
        }
    }

    private func send(_ claim: TimerClaim, of job: UID) async {
        guard let definition = await ifSuccessful({ try await definitions([job])[job] }) else {
            return handle(.timers(.failed(job, isUnknown: false)))
        }
        let claim = claim.under(
            definition.spec.timers,
            leadsChain: !definition.links.followers.isEmpty
        )
        do throws(StoreError) {
            let outcome = try await store.timers(TimerOrder(.claim(claim), of: job), posting: [])
            handle(.timers(.claimed(job, outcome, definition)))
            if outcome.hasStartedChains { notify(.triggered) }
        } catch {
            log.warning("timers.unclaimed", ["job": definition.name.name, "error": "\(error)"])
            handle(.timers(.failed(job, isUnknown: error.mayHaveCommitted)))
        }
    }

    /// Looks up where a job last ran; if the store has no result, the job may run anywhere.
    private func readLastNode(_ uid: UID) async {
        var filter = RunFilter()
        filter.job = uid
        filter.limit = 1
        do throws(StoreError) {
            guard let last = try await store.runs(filter).first else { return }
            let lastNode = LastNode(job: uid, node: last.node, fence: last.fence)
            handle(.scheduler(.ran([lastNode])))
        } catch {
            log.debug("placement.unavailable", ["job": uid.text, "error": "\(error)"])
        }
    }

    private func claim(_ id: RequestID, _ items: [ClaimItem], _ session: SessionID) async {
        do throws(StoreError) {
            handle(.claimed(id, try await send(items, as: id, session)))
        } catch  where error.isCausedByContent && !machine.mayHaveCommitted(id) {
            await claimInParts(id, items, session, after: error)
        } catch {
            let event = error.mayHaveCommitted ? "claim.unknown" : "claim.refused"
            log.warning(event, ["request": id.text, "error": "\(error)"])
            handle(.failed(id, isUnknown: error.mayHaveCommitted))
        }
    }

    /// Claims what the store will take of a refused claim, and sets the other jobs aside.
    private func claimInParts(
        _ id: RequestID,
        _ items: [ClaimItem],
        _ session: SessionID,
        after refusal: StoreError
    ) async {
        let byJob = Dictionary(grouping: items, by: \.job).sorted { $0.key < $1.key }
        var split = BatchSplit<[ClaimItem], ArraySlice<ClaimOutcome>>(byJob.map(\.value))
        split.record(.failure(refusal))  // The whole claim has failed, so begin with its halves.
        let results = await split.finish { part throws(StoreError) in
            let partID = RequestID.random
            // The store returns one flat list of outcomes, which is cut into one slice per job.
            var outcomes = try await repeatingUnknownOutcome { () throws(StoreError) in
                try await send(Array(part.joined()), as: partID, session)
            }[...]
            return part.map { items in
                defer { outcomes = outcomes.dropFirst(items.count) }
                return outcomes.prefix(items.count)
            }
        }
        var answered: [UID: ArraySlice<ClaimOutcome>] = [:]
        for (job, result) in zip(byJob.map(\.key), results) {
            do { answered[job] = try result.get() } catch {
                log.warning("claim.refused", ["job": job.text, "error": "\(error)"])
            }
        }
        handle(.setAside(id, byJob.map(\.key).filter { answered[$0] == nil }))
        handle(.claimed(id, items.compactMap { answered[$0.job]?.popFirst() }))
    }

    private func send(
        _ items: [ClaimItem],
        as id: RequestID,
        _ session: SessionID
    ) async throws(StoreError) -> [ClaimOutcome] {
        claimCounts.sent += 1
        claimCounts.items += items.count
        let outcomes = try await store.claimWithInputs(session, id: id, items: items)
        for case .taken in outcomes { claimCounts.lost += 1 }
        // An item with a flow (`snapshot`) that is won without runs may have added pending starts.
        if zip(items, outcomes).contains(where: { $0.snapshot != nil && $1 == .won([]) }) {
            notify(.triggered)
        }
        return outcomes
    }
}

extension StoreError {
    /// Whether the store may have applied the request despite the error.
    fileprivate var mayHaveCommitted: Bool {
        switch self {
        case .unknown: true
        case .unavailable, .refused, .sessionLost, .nodeNameInUse, .conflict, .compacted,
            .noSuchJob,
            .jobBusy, .historyRegressed, .anotherStore, .tooLarge, .full, .corrupt, .incompatible,
            .ledgerChanged:
            false
        }
    }
}
