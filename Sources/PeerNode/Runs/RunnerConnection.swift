internal import LockLease
internal import LogSink
internal import Messages
package import Platform
package import Runner
package import Vocabulary
internal import Workers

/// Finds or starts the node's runner, sends it orders, and receives their reports.
///
/// An order is kept until its report arrives. After a reconnect the runner lists its runs; any
/// other order was never started and is resent. Reports repeat until ``acknowledge(_:)``.
///
/// Kills and trust (how long the node's session is certain to live) are sent at once; orders wait
/// in an ``OrderQueue``, and long ones are encoded off the loop.
package actor RunnerConnection: EventLoopActor {
    private static let deliveryTimeout = Duration.seconds(40)
    private static let workerReportTimeout = Duration.seconds(2)
    /// How long messages wait for the runner that replaces an older one.
    private static let replacementTimeout = Duration.seconds(30)
    /// How long a runner may take to stop, beyond the grace of its runs.
    private static let stopTimeout = Duration.seconds(60)

    package nonisolated let loop: EventLoop
    private let requirements: Requirements
    private let encoder: SideThread
    private let dataFolder: String
    private let address: String
    private let launch: Launch
    private let log: DaemonLog
    private let timeout: Duration
    private let notify: @Sendable (Update) -> Void
    private var link = RunnerLink.connecting(failures: 0)
    private var process: DetachedProcess?
    private var runner = RunnerRelease()
    private var liveness = RunnerLiveness()
    private var replies = AwaitedReplies()
    private var readiness = Readiness()
    /// Set once ``stop(grace:)`` has been called.
    private var shutdown: (grace: Duration, waiter: CheckedContinuation<Void, Never>?)?
    /// The orders that have no report yet.
    private var ordered: [RunID: RunOrder] = [:]
    /// The runs that the runner has listed since the handshake began.
    private var known: [RunID: RunOrder] = [:]
    /// The runs reported but not yet recorded, which the next runner would report again.
    private var unrecorded: Set<RunID> = []
    private var queue = OrderQueue()
    private var isEncoding = false
    /// The requests that must be sent after the orders of their runs.
    private var deferredRequests: [(request: RunnerRequest, runs: [RunID])] = []
    private var briefing = Briefing()

    /// What the next runner that becomes ready is told first.
    private struct Briefing {
        /// The session's lock file, which the runner is asked to hold.
        var holdPath: String?
        /// The latest trust update, in which `nil` ends every run; sent only if `hasTrustUpdate`.
        var trust: SessionTrust?
        var hasTrustUpdate = false
        /// The kills that arrived while no runner was ready.
        var kills: [RunID: KillOrder] = [:]
    }

    /// Who waits for a runner to become ready.
    private struct Readiness {
        var waiters: [CheckedContinuation<Bool, Never>] = []
        /// `false` after ``RunnerConnection/stopWaiting()``.
        var mayWait = true
        /// Whether an older runner was asked to stop and its replacement is not yet ready.
        var awaitsReplacement = false
    }

    var isReady: Bool { link.readyChannel != nil }
    /// Whether the current runner shares no protocol version with this node.
    var isProtocolIncompatible: Bool { !runner.isCompatible }
    /// How the runner differs from one that this node would start now, if it does.
    var mismatch: RunnerMismatch? { runner.mismatch }

    /// Creates the connection, which is idle until ``open()`` is called.
    ///
    /// `address` is this node's HTTP address. `timeout` is the timeout for a callback while
    /// connected; a delivery tolerates three times as much silence. `launch` is called on the loop
    /// when there is no runner. `notify` is called on the loop, in order.
    package init(
        loop: EventLoop,
        dataFolder: String,
        address: String,
        log: DaemonLog,
        timeout: Duration = .seconds(5),
        requirements: Requirements = Requirements(),
        launch: @escaping Launch,
        notify: @escaping @Sendable (Update) -> Void
    ) {
        self.loop = loop
        self.requirements = requirements
        encoder = SideThread(name: "rota-orders", beside: loop)
        self.dataFolder = dataFolder
        self.address = address
        self.launch = launch
        self.log = log
        self.timeout = timeout
        self.notify = notify
    }

    // MARK: Orders

    package func start(_ order: RunOrder) { start([order]) }

    /// Sends the orders of one claim together; small ones leave before this returns, if they fit.
    package func start(_ orders: [RunOrder]) {
        for order in orders {
            ordered[order.grant.run] = order
            enqueue(order)
        }
        encodeNext()
    }

    /// Queues `order`, or ends its run if the runner cannot take it; while no runner is ready, the
    /// order is left for the next handshake.
    private func enqueue(_ order: RunOrder) {
        guard isReady else { return }
        if let mismatch, refusesRuns {
            let why = Reasons.endings.notStarted(mismatch.refusal(at: order.node))
            return end(order, as: .returned, because: why)
        }
        // Checked here rather than by the runner, because the connection has a size limit.
        if let why = SecretMask.refusal(of: order.secrets.values.values) {
            return fail(order, .relaying(why))
        }
        // See `runnerProtocolVersions` for what each version of the runner supports.
        if order.spec.flow.outageGrace != .zero, runner.version < 4 {
            log.warning("runner.too-old-for-outage-grace", ["job": order.name.name])
        }
        if let adapted = order.adapted(toRunnerVersion: runner.version) {
            return queue.add(adapted)
        }
        let why = "the runner of \(order.node) is from an older release; restart it"
        fail(order, Reasons.endings.notStarted(why))
    }

    /// Reports a run as failed without starting it; one that adopts a Pod is given back instead.
    private func fail(_ order: RunOrder, _ why: Reason) {
        end(order, as: order.adoptedPod == nil ? .failed : .returned, because: why)
    }

    /// Reports the end of a run in the runner's place.
    private func end(_ order: RunOrder, as state: RunState, because why: Reason) {
        receive(.report(RunReport(order.grant, state, nil, RunEnding(why))))
    }

    /// Whether runs are withheld because the runner is too old, or uses another host rule file, to
    /// enforce the required isolation of tenants.
    var refusesRuns: Bool { mismatch?.isolatesTenants == false && requirements.isolatesTenants() }

    /// Ends a run; one whose order still waits here never reaches the runner.
    package func kill(_ order: KillOrder) {
        guard isReady else {
            if ordered[order.run] != nil { briefing.kills[order.run] = order }
            return
        }
        guard ordered[order.run]?.spec.pod == nil else {
            // Only the runner can tell whether its Pod is at work.
            return send(.kill(order), after: [order.run])
        }
        guard let waiting = ordered[order.run], queue.remove(waiting) else {
            return send(.kill(order))  // The run is not waiting in the queue.
        }
        end(waiting, as: .killed, because: Reasons.endings.killed(order.author))
        sendDeferredRequests()
    }

    /// Sets which session's runs may continue, and until when; `nil` ends every run.
    package func rely(on trust: SessionTrust?) {
        briefing.trust = trust
        briefing.hasTrustUpdate = true
        send(.trust(trust))
    }

    /// Tells the runner the earliest start of a run that must not overlap with `run`.
    func expectSuccessor(of run: RunID, at time: Instant) {
        ordered[run]?.successorAt = time
        if runner.version >= 4, ordered[run] != nil {
            send(.successor(of: run, at: time), after: [run])
        }
    }

    /// Has the runner lock the session's file, so that this node does not seem dead in a restart.
    package func hold(_ path: String?) {
        briefing.holdPath = path
        if let path { send(.hold(path: path)) }
    }

    /// Notifies the runner that the store has recorded the ends of `runs`.
    package func acknowledge(_ runs: [RunID]) {
        let requests =
            runner.version >= 5 ? [.recordedBatch(runs)] : runs.map(RunnerRequest.recorded)
        for request in requests { link.readyChannel?.sendBatched(request.line) }
        unrecorded.subtract(runs)
        replaceIfIdle()
    }

    /// Forwards an asynchronous run's outcome, and returns whether its token is known.
    ///
    /// Returns `nil` if the runner does not respond; the call then had no known effect.
    package func callback(_ run: RunID, token: String, outcome: CallbackOutcome) async -> Bool? {
        guard isReady else { return nil }
        return await withCheckedContinuation { caller in
            let number = awaitReply(to: .callback(caller), within: timeout)
            send(.callback(number, run, token: token, outcome), after: [run])
        }
    }

    /// Has the runner attempt a delivery, as only it may read secrets and start a mailer.
    func deliver(_ delivery: MessageDelivery) async -> Attempt {
        // Wait for the new runner: the mail of the old one's last run is tried only once.
        if readiness.awaitsReplacement, readiness.mayWait {
            _ = await withCheckedContinuation { readiness.waiters.append($0) }
        }
        let now = SystemClock.monotonic
        if let lapse = delivery.expiredAttempt(at: now) { return lapse }
        guard isReady, runner.supportsFlows, !refusesRuns,
            runner.version >= 3 || !delivery.needsVersion3
        else {
            return .hostFailure(.later, "the node's runner is unavailable or from an older release")
                .heldUp
        }
        var delivery = delivery
        // A runner that recovers from a presumed hang must not send what is retried elsewhere.
        delivery.deadline = delivery.deadline.map { min($0, now + timeout * 3) }
        return await withCheckedContinuation { caller in
            let number = awaitReply(to: .delivery(caller), within: Self.deliveryTimeout)
            send(.deliver(number, delivery))
            schedule(after: timeout) { $0.probeRunner(during: number) }
        }
    }

    /// Pings the runner during a message delivery, and abandons the delivery if there is no reply.
    ///
    /// A runner that is merely waiting for a slow provider still replies.
    private func probeRunner(during delivery: Int64) {
        guard replies.contains(delivery) else { return }
        let ping = replies.add(.pingDuringDelivery(delivery))
        send(.ping(ping))
        schedule(after: timeout * 2) {
            if $0.replies.remove(ping) != nil { $0.abandonRequest(delivery) }
        }
    }

    /// Pings the runner if due, and returns whether it has long been silent or unavailable; call it
    /// twice a second.
    func checkSilence() -> Bool {
        guard shutdown == nil else { return false }
        if liveness.tick() { send(.ping(replies.add(nil))) }  // No caller awaits the reply.
        return liveness.isSilent
    }

    /// Forwards a worker's report of `runs`; returns the runner's response, or `nil` if none.
    func forward(report: Value, of runs: [RunID]) async -> Value? {
        guard isReady, runner.supportsFlows else { return nil }
        return await withCheckedContinuation { caller in
            let number = awaitReply(to: .workerReport(caller), within: Self.workerReportTimeout)
            send(.work(number, report), after: runs)
        }
    }

    /// Returns the number for a request, which fails if it has no response within `limit`.
    private func awaitReply(to request: AwaitedReplies.Request, within limit: Duration) -> Int64 {
        let number = replies.add(request)
        schedule(after: limit) { $0.abandonRequest(number) }
        return number
    }

    private func abandonRequest(_ number: Int64) {
        replies.remove(number)?.fail()
        replaceIfIdle()
    }

    private func receive(reply: RunnerEvent, to number: Int64) {
        switch (replies.remove(number), reply) {
        case (.callback(let caller), .callback(_, let isKnown)): caller.resume(returning: isKnown)
        case (.workerReport(let caller), .worked(_, let answer)): caller.resume(returning: answer)
        case (.delivery(let caller), .tried(_, let attempt)):
            caller.resume(returning: attempt)
            replaceIfIdle()
        case (.pingDuringDelivery(let delivery), _):
            schedule(after: timeout) { $0.probeRunner(during: delivery) }
        case (.pingAfterOrders, _):
            queue.recordConfirmation()
            encodeNext()
        case (let other, _): other?.fail()
        }
    }

    var podOrders: [RunOrder] { ordered.values.filter { $0.spec.pod != nil } }

    func has(_ run: RunID) -> Bool { ordered[run] != nil }

    /// The runs that the runner has or will receive, as far as this node knows.
    package var runs: Set<RunID> { Set(ordered.keys) }

    /// Connects, starting the runner if needed, and returns once it has listed its runs.
    ///
    /// - Returns: Whether a runner became ready; `false` only after ``stopWaiting()``. That runner
    ///   may already have exited, as an outdated one does, and its replacement is then starting.
    @discardableResult
    package func open() async -> Bool {
        connect()
        guard !isReady, readiness.mayWait else { return isReady }
        return await withCheckedContinuation { readiness.waiters.append($0) }
    }

    /// Makes current and future calls of ``open()`` return without waiting for a runner.
    package func stopWaiting() {
        readiness.mayWait = false
        endWaiting()
    }

    private func endWaiting() {
        for waiter in exchange(&readiness.waiters, with: []) { waiter.resume(returning: isReady) }
    }

    /// Ends every run, after `grace` at most, and the runner; returns when it has reported all.
    package func stop(grace: Duration) async {
        await withCheckedContinuation { waiter in
            shutdown = (grace, waiter)
            send(.stop(grace: grace), after: Array(ordered.keys))
            schedule(after: grace + Self.stopTimeout) { $0.stopped() }
        }
    }

    package func close() {
        exchange(&link, with: .closed).channel?.close()
        replies.failAll()
        stopped()
    }

    func send(_ request: RunnerRequest) { link.readyChannel?.send(request.line) }

    /// Sends `request` once the orders to start `runs` have left the queue.
    func send(_ request: RunnerRequest, after runs: [RunID]) {
        guard runs.contains(where: queue.contains) else { return send(request) }
        deferredRequests.append((request, runs))
    }

    private func sendDeferredRequests() {
        for (request, runs) in exchange(&deferredRequests, with: []) { send(request, after: runs) }
    }

    // MARK: Orders that wait

    /// Encodes and sends queued orders, until the runner must acknowledge those already sent.
    private func encodeNext() {
        guard let channel = link.readyChannel, !isEncoding, !queue.isEmpty, queue.capacity > 0
        else { return }
        isEncoding = true
        let (orders, inBatches) = (queue.next, runner.version >= 6)
        encoder.compute(isSmall: orders.allSatisfy(\.isSmall)) { [room = queue.capacity] in
            OrderQueue.encode(of: orders, filling: room, inBatches: inBatches)
        } then: { [weak self, weak channel] lines in
            self?.assumeIsolated { connection in
                connection.isEncoding = false
                if let channel, connection.link.channel === channel {
                    connection.write(lines, on: channel)
                }
                connection.encodeNext()
            }
        }
    }

    private func write(_ lines: [OrderQueue.Line], on channel: LineChannel) {
        for line in lines where queue.removeOrders(of: line) {
            guard line.bytes.count <= LineChannel.lineLimit else {
                // The runner would hang up, and be given the same order again.
                let why = """
                    the job and its inputs total \(line.bytes.count) bytes, but the runner accepts \
                    at most \(LineChannel.lineLimit). Make them smaller
                    """
                for order in line.orders { fail(order, Reasons.endings.notStarted(why)) }
                continue
            }
            channel.send(line.bytes)
            // Sending may have ended the connection, which replaces the queue.
            guard link.channel === channel else { return }
            queue.recordSent(line)
        }
        sendDeferredRequests()
        guard queue.capacity <= 0 else { return }
        send(.ping(replies.add(.pingAfterOrders)))  // Its reply lets more orders be sent.
    }

    // MARK: A runner of an older release

    /// Stops an older runner once nothing would be lost; new orders wait for its replacement.
    private func replaceIfIdle() {
        guard runner.isOlder, requirements.replacesOlderRelease, case .ready(let channel) = link,
            shutdown == nil, ordered.isEmpty, unrecorded.isEmpty, !replies.hasDeliveries
        else { return }
        log.info("runner.replacing")
        link = .replacing(channel)
        readiness.awaitsReplacement = true
        channel.send(RunnerRequest.stop(grace: .zero).line)
        schedule(after: Self.replacementTimeout) {
            if exchange(&$0.readiness.awaitsReplacement, with: false) { $0.endWaiting() }
        }
    }

    // MARK: The connection

    private func connect() {
        guard case .connecting(let failures) = link else { return }
        do throws(SystemError) {
            let folder = RunnerFile.folder(in: dataFolder)
            let socket = try Socket.connected(to: RunnerFile.socketName, in: folder)
            startHandshake(LineChannel(socket, on: loop), failures: failures)
        } catch {
            link = link.afterFailure
            startProcess()
            // A runner needs some milliseconds to start listening, and longer to end orphans.
            connectLater(failures: failures + 1)
        }
    }

    private func connectLater(failures: Int) {
        if failures % 50 == 49 {
            let next = "look for the runner's errors earlier in this log"
            log.error("runner.silent", ["attempts": "\(failures)", "next": next])
        }
        let pause = Duration.milliseconds(min(500, 5 * failures))
        schedule(after: pause) { $0.connect() }
    }

    private func startProcess() {
        guard process == nil else { return }
        do throws(SystemError) {
            process = try launch { [weak self] in self?.assumeIsolated { $0.process = nil } }
        } catch {
            log.error("runner.not-started", ["error": "\(error)"])
        }
    }

    private func startHandshake(_ channel: LineChannel, failures: Int) {
        link = .handshake(channel, failures: failures)
        known = [:]
        channel.start { [weak self, weak channel] event in
            self?.assumeIsolated { connection in
                guard let channel, connection.link.channel === channel else { return }
                connection.receive(event)
            }
        }
        let hello = RunnerRequest.hello(runnerProtocolVersions, address: address)
        channel.send(hello.line)
    }

    private func receive(_ event: LineChannel.Event) {
        switch event {
        case .ended: disconnected()
        case .line(let line):
            guard let decoded = RunnerEvent(line: line) else {
                return log.error("runner.unknown-news", ["bytes": "\(line.count)"])
            }
            receive(decoded)
            if isReady { liveness.recordActivity() }
        }
    }

    private func disconnected() {
        link = link.afterFailure
        queue = OrderQueue()
        deferredRequests = []
        replies.failAll()
        guard case .connecting(let failures) = link else { return }
        guard shutdown == nil else { return stopOnceLeasesHaveEnded() }
        // Without failures, a ready runner was lost, and the node reconnects at once.
        guard failures == 0 else { return connectLater(failures: failures) }
        log.warning("runner.gone")
        connect()
    }

    private func receive(_ event: RunnerEvent) {
        switch event {
        case .hello(let versions):
            notify(.hostError(nil))
            runner = RunnerRelease(speaking: versions)
            guard isProtocolIncompatible else { return }
            log.error(
                "runner.other-version",
                ["runner": "\(versions)", "next": "wait until its runs have ended"]
            )
        case .rule(let path): runner.record(ruleFile: path, expecting: requirements.ruleFile)
        case .known(let order): known[order.grant.run] = order
        case .report(let report): notify(.reports([accept(report)]))
        case .reportBatch(let reports, let unreadable):
            notify(.reports(reports.map(accept)))
            reportLost(unreadable)
        case .unreadable(let runs): reportLost(runs)
        case .slowCalls(let runs): notify(.slowCalls(runs))
        case .hostError(let error): notify(.hostError(error))
        case .ready: becomeReady()
        case .worked(let number, _), .tried(let number, _), .callback(let number, _):
            receive(reply: event, to: number)
        case .messages(let messages):
            if let order = ordered[messages.run] { notify(.messages(messages, of: order)) }
        case .outbox(let rows):
            if let order = ordered[rows.run] { notify(.outbox(rows, of: order.name)) }
        case .stopped:
            guard case .replacing(let channel) = link else { return stopped() }
            // The runner exits when its node disconnects.
            channel.close()
            disconnected()
        }
    }

    /// Ends the runs whose orders or reports could not be read.
    ///
    /// Even one with an unreadable order may have run, under a previous runner.
    private func reportLost(_ runs: [RunID]) {
        for run in runs {
            log.error("runner.unreadable-message", ["run": run.text])
            guard let order = ordered[run] ?? known[run] else { continue }
            end(order, as: .lost, because: Reasons.endings.runnerMessageUnreadable(order.node))
        }
    }

    /// Forgets the order of a run that has ended, and returns the report to pass on.
    private func accept(_ received: RunReport) -> RunReport {
        var report = received
        let listed = known.removeValue(forKey: report.run)
        let own = ordered.removeValue(forKey: report.run)
        // In a handshake, announce a run of the node's previous process before reporting its end.
        if !isReady, own == nil, let listed { notify(.known([listed])) }
        let order = own ?? listed
        if runner.version < 4 { report.recordIgnoredInterpreter(of: order?.spec.task) }
        if let order, !order.spec.mailTo.isEmpty { notify(.output(report, of: order.spec)) }
        if runner.isOlder { unrecorded.insert(report.run) }
        return report
    }

    /// Ends the handshake: adopts the runner's runs, and sends the state and orders that it lacks.
    private func becomeReady() {
        guard let channel = link.channel else { return }
        link = .ready(channel)
        readiness.awaitsReplacement = false
        let inherited = known.filter { ordered[$0.key] == nil }
        let orders = inherited.values.sorted { $0.grant.run < $1.grant.run }
        if !orders.isEmpty { notify(.known(orders)) }
        if let path = briefing.holdPath { send(.hold(path: path)) }
        if briefing.hasTrustUpdate { send(.trust(briefing.trust)) }
        for (run, order) in ordered.sorted(by: { $0.key < $1.key }) where known[run] == nil {
            enqueue(order)
        }
        for (run, theirs) in known {
            guard let time = ordered[run]?.successorAt, time != theirs.successorAt else { continue }
            expectSuccessor(of: run, at: time)
        }
        ordered.merge(known) { ours, _ in ours }
        known = [:]
        for order in exchange(&briefing.kills, with: [:]).values { kill(order) }
        encodeNext()
        if let shutdown { send(.stop(grace: shutdown.grace), after: Array(ordered.keys)) }
        endWaiting()
        replaceIfIdle()
    }

    /// Delays the stop until workers' leases expire, as their handlers may run until then.
    private func stopOnceLeasesHaveEnded() {
        let graces = ordered.values.filter { $0.spec.task.app != nil }.map(\.spec.flow.outageGrace)
        guard let trust = briefing.trust, let grace = graces.max() else { return stopped() }
        let end = max(trust.until, SystemClock.monotonic + min(grace, WorkerLease.maxLength))
        schedule(at: end + WorkerLease.cancelMargin) { $0.stopped() }
    }

    private func stopped() {
        shutdown?.waiter.take()?.resume()
    }
}
