// The node's end of the line to its runner: finds it, starts it, and never loses an order.

internal import LockLease
package import LogSink
internal import Messages
package import Platform
package import Runner
package import Vocabulary
internal import Workers

/// Hands orders to the runner and hears how they ended, over as many connections as it takes.
///
/// An order counts as handed over once its report has come: after a break the runner tells which
/// runs it knows, and what it does not know was never started and is ordered again. A report
/// comes again until ``recorded(_:)``.
///
/// Trust and kills go out at once; orders wait in an ``OrderQueue``, and long ones are encoded off
/// the loop.
package actor RunnerLink {
    private let loop: EventLoop
    private let demands: Demands
    private let encoder: SideThread
    private let dataFolder: String
    private let address: String
    private let launch: Launch
    private let log: DaemonLog
    private let patience: Duration
    private let tell: @Sendable (Update) -> Void
    private var channel: LineChannel?
    private(set) var isReady = false
    /// Whether the runner that is there shares no version of the words with this node.
    private(set) var hasOtherWords = false
    /// The newest version of ``runnerProtocolVersions`` that the runner speaks.
    private var version = runnerProtocolVersions.newest
    private var knowsFlows: Bool { version >= 2 }
    /// `nil`: the runner is as one that this node would start.
    private(set) var lag: RunnerLag?
    private var isReplacing = false
    /// From the order that ends an older runner until the next one is ready.
    private var awaitsSuccessor = false
    /// Those that came while no runner was ready.
    private var lateKills: [RunID: KillOrder] = [:]
    /// What has been reported, and would be reported again by the next runner.
    private var unrecorded: Set<RunID> = []
    private var queue = OrderQueue()
    private var pulse = RunnerPulse()
    private var isEncoding = false
    /// The number of the question whose answer confirms the orders that are on the line.
    private var receipt: Int64?
    /// What may be said only after the orders of these runs.
    private var followers: [(request: RunnerRequest, runs: [RunID])] = []
    private var isClosed = false
    private var isWaitedFor = true
    private var process: DetachedProcess?
    private var failures = 0
    /// What has been ordered and not reported.
    private var ordered: [RunID: RunOrder] = [:]
    /// What the runner has told of since it was greeted.
    private var known: [RunID: RunOrder] = [:]
    /// The last that was said of it; `nil`: nothing yet.
    private var trust: SessionTrust??
    private var holdPath: String?
    private var callbackCount: Int64 = 0
    private var callbacks: [Int64: CheckedContinuation<Bool?, Never>] = [:]
    private var deliveries: [Int64: CheckedContinuation<Attempt, Never>] = [:]
    /// The deliveries for whose sake the runner was asked whether it lives, by the question.
    private var probes: [Int64: Int64] = [:]
    private var reports: [Int64: CheckedContinuation<Value?, Never>] = [:]
    private var readyWaiters: [CheckedContinuation<Bool, Never>] = []
    private var stopWaiter: CheckedContinuation<Void, Never>?
    private var stopGrace: Duration?

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Nothing happens before ``open()``.
    ///
    /// `address`: Where this node serves HTTP.
    /// `patience`: How long a callback waits for the runner's word while the line stands. A
    /// delivery bears three times as much silence.
    /// `launch`: Called on the loop when there is no runner.
    /// `tell`: Called on the loop, in order.
    package init(
        loop: EventLoop,
        dataFolder: String,
        address: String,
        log: DaemonLog,
        patience: Duration = .seconds(5),
        demands: Demands = Demands(),
        launch: @escaping Launch,
        tell: @escaping @Sendable (Update) -> Void
    ) {
        self.loop = loop
        self.demands = demands
        encoder = SideThread(name: "rota-orders", beside: loop)
        self.dataFolder = dataFolder
        self.address = address
        self.launch = launch
        self.log = log
        self.patience = patience
        self.tell = tell
    }

    // MARK: Orders

    package func start(_ order: RunOrder) {
        ordered[order.grant.run] = order
        hand(order)
        encodeNext()
    }

    /// A runner of an older release would drop an order that it cannot read.
    private func hand(_ order: RunOrder) {
        guard isReady else { return }
        if let lag, refusesRuns {
            let why = RunEnding(Reasons.endings.notStarted(lag.refusal(at: order.node)))
            return receive(.report(RunReport(order.grant, .returned, nil, why)))
        }
        // The line to the runner has a limit, so this is not left to it.
        if let why = SecretMask.refusal(of: order.secrets.values.values) {
            return fail(order, .relaying(why))
        }
        var order = order
        if !knowsFlows { order.spec.mailTo = [] }
        // An older runner ends the task sooner, which is safe.
        if order.spec.flow.outageGrace != .zero, version < 4 {
            log.warning("runner.too-old-for-outage-grace", ["job": order.name.name])
            order.spec.flow.outageGrace = .zero
        }
        let isTooNew =
            !knowsFlows && (order.spec.needsFlows || order.spec.task.app != nil)
            || version < 3 && order.spec.needsVersion3
            || version < 4 && order.spec.hasLaterNames
        guard isTooNew else { return queue.add(order) }
        let why = "the runner of \(order.node) is of an older release; restart it"
        fail(order, Reasons.endings.notStarted(why))
    }

    private func fail(_ order: RunOrder, _ why: Reason) {
        let state: RunState = order.adoptedPod == nil ? .failed : .returned
        receive(.report(RunReport(order.grant, state, nil, RunEnding(why))))
    }

    /// Whether the host's rule keeps tenants apart, and the runner would not.
    var refusesRuns: Bool { lag != nil && demands.keepsTenantsApart() }

    /// Ends a run; one whose order still waits here never reaches the runner.
    package func kill(_ order: KillOrder) {
        guard isReady else {
            if ordered[order.run] != nil { lateKills[order.run] = order }
            return
        }
        guard ordered[order.run]?.spec.pod == nil else {
            // Only the runner can tell whether its Pod is at work.
            return send(.kill(order), after: [order.run])
        }
        guard let waiting = ordered[order.run], queue.remove(waiting) else {
            return send(.kill(order))
        }
        let why = RunEnding(Reasons.endings.killed(order.author))
        receive(.report(RunReport(waiting.grant, .killed, nil, why)))
        sendFollowers()
    }

    /// Whose runs may go on, and until when; `nil`: the session has ended, and with it every run.
    package func rely(on trust: SessionTrust?) {
        self.trust = .some(trust)
        send(.rely(trust))
    }

    /// Changes ``RunOrder/successorAt`` of a run.
    func expectSuccessor(of run: RunID, at time: Instant) {
        ordered[run]?.successorAt = time
        if version >= 4, ordered[run] != nil { send(.successor(of: run, at: time), after: [run]) }
    }

    /// The file that keeps the session from passing for dead while this node starts again.
    package func hold(_ path: String?) {
        holdPath = path
        if let path { send(.hold(path: path)) }
    }

    /// The store has the end of `run`.
    package func recorded(_ run: RunID) {
        if isReady { channel?.gather(RunnerRequest.recorded(run).line) }
        unrecorded.remove(run)
        replaceIfIdle()
    }

    /// Somebody has told the end of a run's asynchronous work; answers whether its token is known.
    ///
    /// `nil`: the runner does not answer, and nothing has come of it as far as is known.
    package func callback(_ run: RunID, token: String, outcome: CallbackOutcome) async -> Bool? {
        guard isReady else { return nil }
        callbackCount += 1
        let number = callbackCount
        send(.callback(number, run, token: token, outcome), after: [run])
        let limit = SystemClock.monotonic.advanced(by: patience)
        loop.call(at: limit) { [weak self] in self?.assumeIsolated { $0.answer(number, nil) } }
        return await withCheckedContinuation { callbacks[number] = $0 }
    }

    private func answer(_ number: Int64, _ isKnown: Bool?) {
        callbacks.removeValue(forKey: number)?.resume(returning: isKnown)
    }

    /// Has the runner try to send; it may read secrets and start a mailer, which a node may not.
    func deliver(_ delivery: Delivery) async -> Attempt {
        // The mail of the older runner's last run is tried only once.
        if awaitsSuccessor, isWaitedFor {
            _ = await withCheckedContinuation { readyWaiters.append($0) }
        }
        let now = SystemClock.monotonic
        if let lapse = delivery.lapse(at: now) { return lapse }
        guard isReady, knowsFlows, !refusesRuns, version >= 3 || !delivery.needsVersion3 else {
            return .hostFault(.later, "the node's runner is away, or of an older release").heldUp
        }
        callbackCount += 1
        let number = callbackCount
        var delivery = delivery
        // A runner that goes on after it was taken for hung must not send what is tried elsewhere.
        delivery.deadline = delivery.deadline.map { min($0, now.advanced(by: patience * 3)) }
        send(.deliver(number, delivery))
        watchRunner(during: number)
        loop.call(at: now.advanced(by: .seconds(40))) { [weak self] in
            self?.assumeIsolated { $0.tried(number) }
        }
        return await withCheckedContinuation { deliveries[number] = $0 }
    }

    /// Gives up a delivery whose runner hangs; one that waits for a provider answers questions.
    private func watchRunner(during delivery: Int64) {
        loop.call(at: SystemClock.monotonic.advanced(by: patience)) { [weak self] in
            self?.assumeIsolated { $0.probeRunner(during: delivery) }
        }
    }

    private func probeRunner(during delivery: Int64) {
        guard deliveries[delivery] != nil else { return }
        let question = askForEcho()
        probes[question] = delivery
        loop.call(at: SystemClock.monotonic.advanced(by: patience * 2)) { [weak self] in
            self?.assumeIsolated { link in
                if link.probes.removeValue(forKey: question) != nil { link.tried(delivery) }
            }
        }
    }

    /// Looks whether the runner has long been silent, or away; call it twice a second.
    func look() -> Bool {
        guard stopGrace == nil else { return false }
        if pulse.look() { _ = askForEcho() }
        return pulse.isSilent
    }

    /// Runners of every release answer a callback in order, also one that is for no run.
    private func askForEcho() -> Int64 {
        callbackCount += 1
        send(.callback(callbackCount, RunID(""), token: "", CallbackOutcome(succeeded: false)))
        return callbackCount
    }

    private func tried(_ number: Int64, _ attempt: Attempt? = nil) {
        deliveries.removeValue(forKey: number)?.resume(
            returning: attempt ?? .hostFault(.unknown, "the node's runner has not answered").heldUp
        )
        replaceIfIdle()
    }

    /// The runner's answer to a worker's report of `runs`; `nil` if it gives none.
    func pass(report: Value, of runs: [RunID]) async -> Value? {
        guard isReady, knowsFlows else { return nil }
        callbackCount += 1
        let number = callbackCount
        send(.work(number, report), after: runs)
        loop.call(at: SystemClock.monotonic.advanced(by: .seconds(2))) { [weak self] in
            self?.assumeIsolated { $0.worked(number, nil) }
        }
        return await withCheckedContinuation { reports[number] = $0 }
    }

    private func worked(_ number: Int64, _ answer: Value?) {
        reports.removeValue(forKey: number)?.resume(returning: answer)
    }

    func giveBack(_ run: RunID) { send(.giveBack(run), after: [run]) }

    func handOver(_ run: RunID) { send(.handOver(run), after: [run]) }

    /// The orders whose tasks are Pods.
    var podOrders: [RunOrder] { ordered.values.filter { $0.spec.pod != nil } }

    func has(_ run: RunID) -> Bool { ordered[run] != nil }

    func settle(_ run: RunID, _ outcome: CallbackOutcome) { send(.settled(run, outcome)) }

    package func prune(_ policy: LogRetention) {
        send(.prune(policy))
    }

    /// The runs the runner has, or is to have, by what this node knows.
    package var runs: Set<RunID> { Set(ordered.keys) }

    /// Connects, starting the runner if there is none, and returns once all that it knows is told.
    ///
    /// - Returns: Whether a runner has told all; `false` only after ``stopWaiting()``. That runner
    ///   may be gone again, as an outdated one is at once, and the next is then on its way.
    @discardableResult
    package func open() async -> Bool {
        connect()
        guard !isReady, isWaitedFor else { return isReady }
        return await withCheckedContinuation { readyWaiters.append($0) }
    }

    /// Lets ``open()`` return, now and from now on, although the runner is not there.
    package func stopWaiting() {
        isWaitedFor = false
        endWaiting()
    }

    private func endWaiting() {
        let waiters = readyWaiters
        readyWaiters = []
        for waiter in waiters { waiter.resume(returning: isReady) }
    }

    /// Ends every run, after `grace` at most, and the runner; returns when it has reported all.
    package func stop(grace: Duration) async {
        stopGrace = grace
        send(.stop(grace: grace), after: Array(ordered.keys))
        // Its own ladder is bounded; a runner that does not answer at all is left to itself.
        let limit = SystemClock.monotonic.advanced(by: grace + .seconds(60))
        loop.call(at: limit) { [weak self] in self?.assumeIsolated { $0.stopped() } }
        await withCheckedContinuation { stopWaiter = $0 }
    }

    /// Hangs up: the runner goes on.
    package func close() {
        isClosed = true
        channel?.close()
        channel = nil
        isReady = false
        for number in deliveries.keys { tried(number) }
        stopped()
    }

    private func send(_ request: RunnerRequest) {
        guard isReady else { return }
        channel?.send(request.line)
    }

    private func send(_ request: RunnerRequest, after runs: [RunID]) {
        guard runs.contains(where: queue.contains) else { return send(request) }
        followers.append((request, runs))
    }

    private func sendFollowers() {
        for (request, runs) in exchange(&followers, with: []) { send(request, after: runs) }
    }

    // MARK: Orders that wait

    private func encodeNext() {
        guard isReady, !isClosed, !isEncoding, !queue.isEmpty, queue.room > 0 else { return }
        isEncoding = true
        let orders = queue.next
        encoder.compute(isBrief: orders.allSatisfy(\.isBrief)) { [room = queue.room] in
            OrderQueue.lines(of: orders, filling: room)
        } then: { [weak self, weak channel] lines in
            self?.assumeIsolated { link in
                link.isEncoding = false
                if let channel, link.channel === channel { link.put(lines, on: channel) }
                link.encodeNext()
            }
        }
    }

    private func put(_ lines: [OrderQueue.Line], on channel: LineChannel) {
        for line in lines where queue.remove(line.order) {
            guard line.bytes.count <= LineChannel.lineLimit else {
                // The runner would hang up, and be given the same order again.
                let why = """
                    job and inputs come to \(line.bytes.count) bytes on their way to \
                    the runner, which takes \(LineChannel.lineLimit). Make them smaller
                    """
                fail(line.order, Reasons.endings.notStarted(why))
                continue
            }
            channel.gather(line.bytes)
            queue.sent(line)
        }
        sendFollowers()
        guard queue.room <= 0 else { return }
        receipt = askForEcho()
    }

    // MARK: A runner of an older release

    /// Has it end when nothing is lost by that; orders wait for the next one.
    private func replaceIfIdle() {
        guard lag == .olderRelease, demands.replacesOlderRelease, isReady, stopGrace == nil,
            ordered.isEmpty, unrecorded.isEmpty, deliveries.isEmpty
        else { return }
        log.info("runner.replacing")
        send(.stop(grace: .zero))
        isReady = false
        isReplacing = true
        awaitsSuccessor = true
        loop.call(at: SystemClock.monotonic.advanced(by: .seconds(30))) { [weak self] in
            self?.assumeIsolated { $0.giveUpSuccessor() }
        }
    }

    /// A next runner that does not start must not hold up messages for ever.
    private func giveUpSuccessor() {
        guard exchange(&awaitsSuccessor, with: false) else { return }
        endWaiting()
    }

    // MARK: The connection

    private func connect() {
        guard channel == nil, !isClosed else { return }
        do throws(SystemError) {
            let folder = RunnerPaths.folder(in: dataFolder)
            let socket = try Socket.connected(to: RunnerPaths.socket, in: folder)
            greet(LineChannel(socket, on: loop))
        } catch {
            failures += 1
            startProcess()
            // A runner needs some milliseconds to open its door, and longer to end orphans.
            connectLater()
        }
    }

    private func connectLater() {
        if failures % 50 == 49 {
            log.error(
                "runner.silent",
                ["attempts": "\(failures)", "next": "look for what it says above this line"]
            )
        }
        let pause = Duration.milliseconds(min(500, 5 * failures))
        loop.call(at: SystemClock.monotonic.advanced(by: pause)) { [weak self] in
            self?.assumeIsolated { $0.connect() }
        }
    }

    private func startProcess() {
        guard process == nil else { return }
        do throws(SystemError) {
            process = try launch { [weak self] in self?.assumeIsolated { $0.process = nil } }
        } catch {
            log.error("runner.not-started", ["error": "\(error)"])
        }
    }

    private func greet(_ channel: LineChannel) {
        self.channel = channel
        known = [:]
        channel.start { [weak self, weak channel] event in
            self?.assumeIsolated { link in
                guard let channel, link.channel === channel else { return }
                link.receive(event)
            }
        }
        let hello = RunnerRequest.hello(runnerProtocolVersions, address: address)
        channel.send(hello.line)
    }

    private func receive(_ event: LineChannel.Event) {
        switch event {
        case .ended:
            let wasReady = isReady
            channel = nil
            isReady = false
            isReplacing = false
            queue = OrderQueue()
            followers = []
            for number in callbacks.keys { answer(number, nil) }
            for number in deliveries.keys { tried(number) }
            for number in reports.keys { worked(number, nil) }
            guard !isClosed else { return }
            if stopGrace != nil { return stopOnceLeasesHaveEnded() }
            guard wasReady else {
                failures += 1
                return connectLater()
            }
            log.warning("runner.gone")
            connect()
        case .line(let line):
            guard let news = RunnerEvent(line: line) else {
                log.error("runner.unknown-news", ["bytes": "\(line.count)"])
                return
            }
            receive(news)
            if isReady { pulse.hear() }
        }
    }

    private func receive(_ news: RunnerEvent) {
        switch news {
        case .hello(let spoken):
            hasOtherWords = spoken.common(with: runnerProtocolVersions) == nil
            version = spoken.newest
            lag = version < 3 ? .olderRelease : nil
            guard hasOtherWords else { return }
            log.error(
                "runner.other-version",
                ["runner": "\(spoken)", "next": "wait until its runs have ended"]
            )
        case .rule(let path): if path != demands.ruleFile { lag = lag ?? .otherRule(path: path) }
        case .known(let order): known[order.grant.run] = order
        case .report(var report):
            if !isReady { tellKnown(report.run) }
            let job = (ordered[report.run] ?? known[report.run])?.spec
            if version < 4 { report.recordIgnoredInterpreter(of: job?.task) }
            if let job, !job.mailTo.isEmpty {
                tell(.output(report, of: job))
            }
            ordered[report.run] = nil
            known[report.run] = nil
            if lag == .olderRelease { unrecorded.insert(report.run) }
            tell(.report(report))
        case .ready: becomeReady()
        case .worked(let number, let answer): worked(number, answer)
        case .tried(let number, let attempt): tried(number, attempt)
        case .messages(let messages):
            if let order = ordered[messages.run] { tell(.messages(messages, of: order)) }
        case .callback(let number, _) where number == receipt:
            queue.confirmed()
            encodeNext()
        case .callback(let number, let isKnown):
            if let delivery = probes.removeValue(forKey: number) { watchRunner(during: delivery) }
            answer(number, isKnown)
        case .stopped where isReplacing:
            // It leaves when its node hangs up.
            channel?.close()
            receive(LineChannel.Event.ended)
        case .stopped: stopped()
        }
    }

    /// Before the report of a run of a former life, what it was.
    private func tellKnown(_ run: RunID) {
        guard ordered[run] == nil, let order = known[run] else { return }
        tell(.known([order]))
    }

    private func becomeReady() {
        isReady = true
        awaitsSuccessor = false
        failures = 0
        let strangers = known.filter { ordered[$0.key] == nil }
        let orders = strangers.values.sorted { $0.grant.run < $1.grant.run }
        if !orders.isEmpty { tell(.known(orders)) }
        if let holdPath { send(.hold(path: holdPath)) }
        if let trust { send(.rely(trust)) }
        for (run, order) in ordered.sorted(by: { $0.key < $1.key }) where known[run] == nil {
            hand(order)
        }
        for (run, theirs) in known {
            guard let time = ordered[run]?.successorAt, time != theirs.successorAt else { continue }
            expectSuccessor(of: run, at: time)
        }
        ordered.merge(known) { ours, _ in ours }
        known = [:]
        for order in exchange(&lateKills, with: [:]).values { kill(order) }
        encodeNext()
        if let stopGrace { send(.stop(grace: stopGrace), after: Array(ordered.keys)) }
        endWaiting()
        replaceIfIdle()
    }

    /// The node closes its session next, and with it the runs whose handlers have not heard of
    /// this.
    private func stopOnceLeasesHaveEnded() {
        let graces = ordered.values.filter { $0.spec.task.app != nil }.map(\.spec.flow.outageGrace)
        guard let trust = trust ?? nil, let grace = graces.max() else { return stopped() }
        let end = max(
            trust.until,
            SystemClock.monotonic.advanced(by: min(grace, WorkerLease.longest))
        )
        loop.call(at: end.advanced(by: WorkerLease.reaction)) { [weak self] in
            self?.assumeIsolated { $0.stopped() }
        }
    }

    private func stopped() {
        stopWaiter?.resume()
        stopWaiter = nil
    }
}
