internal import LockLease
internal import Operations
internal import Platform
internal import Runner
internal import Scheduler
internal import Vocabulary
internal import Workers

/// Connects workers to the rest of the node, by performing the actions of ``OfferMachine``.
///
/// It tells the dispatcher of the workers' free slots, and passes their reports to the runner. All
/// three share one event loop.
actor WorkerBroker: EventLoopActor {
    private static let tickInterval = Duration.milliseconds(250)
    private static let ticksPerDrainRead = 20

    nonisolated let loop: EventLoop
    private let runner: RunnerConnection
    private let registry: AppRegistry
    private let tagsChanged: @Sendable () -> Void
    private weak var dispatcher: Dispatcher?
    private var machine = OfferMachine()
    /// The unanswered long polls, by serial number.
    private var polls: [Int: AsyncStream<[Value]>.Continuation] = [:]
    /// The number of polls ever opened, which is the serial number of the latest.
    private var pollCount = 0
    private var isStepPlanned = false
    /// How often the periodic timer has fired since it started; `nil` while it is stopped.
    private var ticks: Int?
    private var isReadingDrains = false
    /// The node tags that advertise which apps have workers connected to this node.
    private(set) var tags = AppTags()

    init(
        loop: EventLoop,
        runner: RunnerConnection,
        registry: AppRegistry,
        tagsChanged: @escaping @Sendable () -> Void
    ) {
        self.loop = loop
        self.runner = runner
        self.registry = registry
        self.tagsChanged = tagsChanged
    }

    func reportSlots(to dispatcher: Dispatcher) { self.dispatcher = dispatcher }

    /// Sets the served tenants; the workers of other tenants are redirected to other nodes.
    func serve(_ tenants: ServedTenants, as node: NodeName) {
        machine.serve(tenants, as: node)
        if !machine.isIdle { stepSoon() }
    }

    /// Sets whose polls are accepted, since workers would wait in vain where nothing is claimed.
    func admit(_ admission: OfferMachine.Admission, as node: NodeName) {
        machine.admit(admission, as: node)
        if admission != .all, !machine.isIdle { stepSoon() }
    }

    /// Sets where jobs may run, so that workers whose jobs exclude this node are redirected.
    func place(_ placement: WorkerPlacement) {
        machine.place(placement, at: SystemClock.monotonic)
        if !placement.elsewhere.isEmpty, !machine.isIdle { stepSoon() }
    }

    /// Opens a long poll, first loading the tenant's drains (workers that may take no new runs).
    ///
    /// With `limit`, it ends after that time without waiting for the next periodic expiry.
    func open(_ poll: WorkPoll, for limit: Duration? = nil) async throws -> PollBody {
        if machine.drained[poll.worker.app.tenant] == nil {
            try await readDrains(of: poll.worker.app.tenant)
        }
        if let refusal = machine.refusal(of: poll) { throw refusal }
        if let refusal = machine.redirect(poll, at: SystemClock.monotonic) { throw refusal }
        pollCount += 1
        let (offers, response) = AsyncStream.makeStream(of: [Value].self)
        polls[pollCount] = response
        machine.open(poll, as: pollCount, at: SystemClock.monotonic)
        stepSoon()
        if let limit {
            schedule(after: limit) { [number = pollCount] in
                guard $0.polls[number] != nil else { return }
                $0.machine.handleDisconnect(number, of: poll.worker)
                $0.stepSoon()
            }
        }
        // If the response is not sent in full, the runs offered in it are queued again.
        return PollBody(offers) { [number = pollCount] in
            self.loop.call {
                self.assumeIsolated {
                    $0.machine.handleDisconnect(number, of: poll.worker)
                    $0.machine.withdrawOffers(inPoll: number, at: SystemClock.monotonic)
                    $0.stepSoon()
                }
            }
        }
    }

    /// Offers `order` to workers if it has a worker task.
    func offer(_ order: RunOrder) {
        guard var need = WorkerRequirement(of: order.spec.task, in: order.name.tenant) else {
            return
        }
        need.build = max(need.build, order.grant.lowestBuild)
        if let offer = order.offer {
            machine.add(order.grant.run, need, offer, at: SystemClock.monotonic)
        }
        stepSoon()
    }

    func runsEnded(_ runs: [RunID]) { for run in runs { machine.remove(run) } }

    /// Throws if the reporting worker should use another node.
    func admit(_ report: WorkReport) throws {
        if let refusal = machine.refusal(of: report) { throw refusal }
    }

    /// Handles the items of `report` for local runs, and returns the response and the other items;
    /// `isDirect` is false if another node forwarded the report.
    func handle(
        _ report: WorkReport,
        isDirect: Bool
    ) async -> (response: WorkResponse, others: [WorkReport.Item]) {
        if isDirect {
            machine.apply(report, at: SystemClock.monotonic)
        } else if report.isLeaving {
            machine.handleLeaving(of: report.worker, at: SystemClock.monotonic)
        }
        if report.isLeaving || ticks == nil { stepSoon() }  // A step restarts the periodic timer.
        var own = modified(report) { $0.items = [] }
        var others: [WorkReport.Item] = []
        var response = WorkResponse()
        for item in report.items {
            if item.state == .started, machine.isTooLate(report.worker, for: item.run) {
                response.runs[item.run.text] = WorkResponse.refusal
            } else if !isDirect || runner.assumeIsolated({ $0.has(item.run) }) {
                own.items.append(item)
            } else {
                others.append(item)
            }
        }
        if !own.items.isEmpty {
            response.merge(await runner.forward(report: own.value, of: own.items.map(\.run)))
        }
        // With `go`, the worker owns the run, so it is no longer offered.
        for (run, entry) in response.runs where entry["go"] == true { machine.remove(RunID(run)) }
        return (response, others)
    }

    /// Refreshes the drains of `tenant`, and returns its workers.
    func view(of tenant: String, app: String? = nil) async -> [Value] {
        if machine.drained[tenant] != nil { await bestEffort({ try await readDrains(of: tenant) }) }
        return machine.view(of: tenant, app: app, at: SystemClock.monotonic, SystemClock.wall)
    }

    /// Answers the open polls with no offers, so that workers do not see a broken connection.
    func close() { for poll in polls.values { poll.finish() } }

    private func readDrains(of tenant: String) async throws {
        let drained = try await registry.drained(in: tenant)
        if machine.drained.updateValue(drained, forKey: tenant) != drained { stepSoon() }
    }

    /// Schedules a step for the next loop iteration, so that one claim's runs share one response.
    private func stepSoon() {
        guard !isStepPlanned else { return }
        isStepPlanned = true
        loop.call { self.assumeIsolated { $0.step() } }
    }

    /// Offers waiting runs to open polls, and publishes the free slots and app tags.
    private func step() {
        isStepPlanned = false
        for action in machine.step(at: SystemClock.monotonic) {
            switch action {
            case .respond(let number, let offers): polls.removeValue(forKey: number)?.yield(offers)
            case .giveBack(let run): runner.assumeIsolated { $0.giveBack(run) }
            }
        }
        let (slots, former) = (machine.slots, tags)
        dispatcher?.assumeIsolated { $0.update(.workers(slots)) }
        tags.update(machine.builds, at: SystemClock.wall)
        if tags != former { tagsChanged() }
        if ticks == nil, !machine.isIdle { tickLater(0) }
    }

    private func tickLater(_ count: Int) {
        ticks = count
        schedule(after: Self.tickInterval) { $0.tick(count + 1) }
    }

    /// Performs periodic expiry; ticks stop while the node has no workers.
    private func tick(_ count: Int) {
        machine.expire(at: SystemClock.monotonic)
        step()
        if machine.isIdle {
            (ticks, machine.drained) = (nil, [:])
            return
        }
        tickLater(count)
        // Reread the drains, in case a master could not notify this node of one.
        guard count.isMultiple(of: Self.ticksPerDrainRead), !isReadingDrains else { return }
        isReadingDrains = true
        Task {
            for tenant in machine.drained.keys {
                await bestEffort { try await readDrains(of: tenant) }
            }
            isReadingDrains = false
        }
    }
}
