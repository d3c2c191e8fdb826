internal import LockLease
internal import LogSink
package import Platform
internal import Vocabulary
internal import Workers

/// The runner's socket server for its node; a new connection replaces the previous one.
///
/// It passes the node's requests to the ``RunManager``, which starts and ends the tasks, and sends
/// the outcome of each run back to the node.
package actor RunnerServer: EventLoopActor {
    package nonisolated let loop: EventLoop
    private let settings: RunnerSettings
    private let cgroups: CgroupRoot?
    private let log: DaemonLog
    private var manager: RunManager?
    private var listener: Socket?
    private var node: LineChannel?
    private var hasGreeted = false
    /// The newest protocol version shared with the node; ``RunnerEvent`` says what each one adds.
    private var version: Int64 = 1
    /// The connected node's pending requests, which are dropped when a new connection arrives.
    private var requests = RequestQueue()
    /// The reports of this turn of the loop, which are sent together.
    private var unsentReports: [RunReport] = []
    let decoder: SideThread
    /// The hold: a file kept locked during runs, so that a restarting node does not appear dead.
    private var hold: (path: String, lock: FileLock)?
    /// The time until which the hold counts even without its lock, as last written beside the file.
    private var heldUntil: MonotonicInstant?
    private var isHoldCheckArmed = false
    private(set) var isStopping = false
    /// Whether a stop has finished, so that every run is reported.
    private var hasStopped = false
    private var isExiting = false
    private var isOutdated = false
    private var acceptsStarts = true
    /// The tenant of each job that has run since the logs were last pruned.
    private var newTenants: [UID: String] = [:]
    private var waiter: CheckedContinuation<Void, Never>?

    package init(
        loop: EventLoop,
        settings: RunnerSettings,
        cgroups: CgroupRoot? = nil,
        log: DaemonLog
    ) {
        self.cgroups = cgroups
        self.loop = loop
        decoder = SideThread(name: "rota-orders", beside: loop)
        self.settings = settings
        self.log = log
    }

    /// Starts accepting connections from the node.
    ///
    /// - Throws: ``SystemError`` if the socket cannot be created.
    package func open(_ manager: RunManager) throws(SystemError) {
        self.manager = manager
        manager.assumeIsolated {
            $0.reportSlowCalls = { [weak self] runs in
                self?.assumeIsolated { $0.send(slowCalls: runs) }
            }
            $0.fitness.report = { [weak self] error in
                self?.assumeIsolated { $0.send(hostError: error) }
            }
            $0.sendToNode = { [weak self] request in
                self?.assumeIsolated { if $0.hasGreeted { $0.send(request) } }
            }
        }
        let listener = try Socket.listener(in: settings.socketFolder, called: RunnerFile.socketName)
        self.listener = listener
        loop.watch(listener.descriptor) { [weak self] in self?.assumeIsolated { $0.accept() } }
        scheduleExitCheck()
    }

    /// Returns once the runner has been stopped or is no longer needed.
    package func ended() async {
        guard !isExiting else { return }
        await withTaskCancellationHandler {
            await withCheckedContinuation { waiter = $0 }
        } onCancel: {
            loop.call { self.assumeIsolated { $0.beginExit() } }
        }
    }

    /// Ignores further starts; the node resends them to the next runner.
    func refuseStarts() {
        acceptsStarts = false
    }

    package func close() {
        if let listener { loop.unwatch(listener.descriptor) }
        listener = nil
        sendReports()
        node?.close()
        node = nil
        updateHold(mayShorten: true)
        hold = nil
    }

    /// Sends a report if a node is connected, and extends or releases the hold as needed.
    ///
    /// The report is sent again on each new connection until the store has recorded it.
    func send(_ report: RunReport) {
        if hasGreeted {
            unsentReports.append(report)
            if unsentReports.count == 1 { schedule { $0.sendReports() } }
        }
        releaseHold()
    }

    private func sendReports() {
        for reports in exchange(&unsentReports, with: []).slices(ofAtMost: OrderBatch.countLimit) {
            if version >= 6, case let line = RunnerEvent.reportBatch(Array(reports)).line,
                line.count <= LineChannel.lineLimit
            {
                node?.send(line)
            } else {
                for report in reports { node?.sendBatched(RunnerEvent.report(report).line) }
            }
        }
    }

    /// Sends `event` after the reports that came before it.
    private func send(_ event: RunnerEvent) {
        sendReports()
        node?.send(event.line)
    }

    private func send(slowCalls runs: [RunID]) {
        guard hasGreeted, version >= 5, !runs.isEmpty else { return }
        send(.slowCalls(runs))
    }

    private func send(hostError error: String?) {
        if hasGreeted, version >= 7 { send(.hostError(error)) }
    }

    // MARK: Connections

    private func accept() {
        guard let socket = listener?.accept() else { return }
        guard socket.isOwnUser else { return log.warning("runner.stranger") }
        // A stopping runner accepts no connections; the next runner will.
        guard !isStopping else { return }
        // A new connection means that the node restarted, and its previous process is gone.
        node?.close()
        hasGreeted = false
        requests = RequestQueue()
        unsentReports = []
        let channel = LineChannel(socket, on: loop)
        node = channel
        channel.start { [weak self, weak channel] event in
            self?.assumeIsolated { server in
                guard let channel, server.node === channel else { return }
                server.receive(event)
            }
        }
    }

    private func receive(_ event: LineChannel.Event) {
        switch event {
        case .ended:
            node = nil
            hasGreeted = false
            releaseHold()
            if !isStopping { scheduleExitCheck() } else if hasStopped { beginExit() }
        case .line(let line) where line.count <= RequestQueue.shortLine:
            for item in requests.add(RequestQueue.Item(line: line)) { perform(item) }
        case .line(let line): decodeOffLoop(line)
        }
    }

    /// Decodes a long line off the loop, which must keep receiving session renewals.
    ///
    /// Otherwise one tenant's large order could end every tenant's runs.
    private func decodeOffLoop(_ line: [UInt8]) {
        requests.reserveSlot()
        decoder.compute {
            RequestQueue.Item(line: line)
        } then: { [weak self, weak node] item in
            self?.assumeIsolated { server in
                guard let node, server.node === node else { return }
                for item in server.requests.decoded(item) { server.perform(item) }
            }
        }
    }

    private func perform(_ item: RequestQueue.Item) {
        guard let request = item.request else {
            return log.error("runner.unknown-word", ["bytes": "\(item.byteCount)"])
        }
        guard let manager else { return }
        if case .hello(let versions, let address) = request {
            manager.assumeIsolated { $0.nodeConnected(servingAt: address) }
            greet(versions, manager)
            return checkWhetherOutdated()
        }
        guard hasGreeted else { return }
        switch request {
        case .hello: break
        case .hold(let path): lock(hold: path)
        case .trust(let trust): manager.assumeIsolated { $0.rely(on: trust) }
        case .start(let order): start([order], journaling: item.intent)
        case .startBatch(let batch):
            for run in batch.unreadable { log.error("runner.unreadable-order", ["run": run.text]) }
            if !batch.unreadable.isEmpty, acceptsStarts, version >= 6 {
                send(.unreadable(batch.unreadable))
            }
            start(batch.orders, journaling: nil)
        case .recordedBatch(let runs): manager.assumeIsolated { $0.recorded(runs) }
        case .kill(let order): manager.assumeIsolated { $0.kill(order) }
        case .recorded(let run): manager.assumeIsolated { $0.recorded(run) }
        case .callback(let number, let run, let token, let outcome):
            let isKnown = manager.assumeIsolated {
                $0.callback(run, token: token, outcome: outcome)
            }
            send(.callback(number, isKnown: isKnown))
        case .ping(let number): send(.callback(number, isKnown: false))  // Echoes the number.
        case .deliver(let number, let delivery):
            // The request number is valid only on the connection that sent it.
            Task { [node] in
                let attempt = await manager.sender.send(delivery)
                if node === self.node { send(.tried(number, attempt)) }
            }
        case .settled(let run, let outcome): manager.assumeIsolated { $0.settle(run, outcome) }
        case .outbox(let results):
            manager.assumeIsolated { ($0.runs[results.run]?.task as? SQLRun)?.answer(results) }
        case .work(let number, let value):
            let report: WorkReport
            do { report = try WorkReport(forwarded: value) } catch {
                return log.error("runner.unreadable-report", ["error": "\(error)"])
            }
            let response = manager.assumeIsolated { $0.handleReport(report) }
            // The response lets the worker go on, so the hold must come first.
            updateHold()
            send(.worked(number, response.value))
        case .giveBack(let run): manager.assumeIsolated { $0.giveBack(run) }
        case .handOver(let run): manager.assumeIsolated { $0.handle(.handOver, for: run) }
        case .successor(let run, let time):
            manager.assumeIsolated { $0.expectSuccessor(of: run, at: time) }
        case .prune(let policy): Task { await prune(policy) }
        case .stop(let grace): stop(grace)
        }
        updateHold()
    }

    /// Answers the node's `hello` with all runs, unrecorded reports and unsent messages, or
    /// disconnects a node that shares no protocol version.
    private func greet(_ versions: ProtocolVersions, _ manager: RunManager) {
        guard let node else { return }
        node.send(RunnerEvent.hello(settings.protocolVersions).line)
        guard settings.protocolVersions.common(with: versions) != nil else {
            log.error(
                "runner.other-version",
                ["node": "\(versions)", "runner": "\(settings.protocolVersions)"]
            )
            // An incompatible node must not keep this runner alive.
            node.close()
            self.node = nil
            return scheduleExitCheck()
        }
        hasGreeted = true
        version = min(versions.newest, settings.protocolVersions.newest)
        if version >= 3 {
            node.send(RunnerEvent.rule(path: settings.host.ruleFile).line)
        }
        let (active, reported) = manager.assumeIsolated { ($0.activeOrders, $0.reported) }
        for order in active { node.send(RunnerEvent.known(order).line) }
        for run in reported {
            node.send(RunnerEvent.known(run.order).line)
            node.send(RunnerEvent.report(run.report).line)
        }
        if let error = manager.assumeIsolated({ $0.fitness.error }) { send(hostError: error) }
        node.send(RunnerEvent.ready.line)
        send(slowCalls: manager.assumeIsolated { $0.slowCalls })
        for request in manager.assumeIsolated({ $0.unansweredRequests }) { node.send(request.line) }
    }

    // MARK: Requests

    private func start(_ orders: [RunOrder], journaling intent: RunJournal.Intent?) {
        for order in orders { newTenants[order.grant.key.job] = order.name.tenant }
        if acceptsStarts { manager?.assumeIsolated { $0.start(orders, journaling: intent) } }
    }

    private func lock(hold path: String) {
        guard hold?.path != path else { return }
        warnOnError("runner.no-hold") {
            let lock = try FileLock(path: path)
            guard try lock.tryLock() else { return }
            hold = (path, lock)
            heldUntil = nil
        }
    }

    /// Sets the time until which the node counts as alive, even if this process dies too.
    ///
    /// It is when workers would have cancelled their handlers for lack of a response. While an
    /// outcome is unrecorded, it is at least the session's expiry, so that a restarted node can
    /// report the outcome before anything acts on a loss.
    private func updateHold(mayShorten: Bool = false) {
        guard let hold, let manager else { return }
        let end = manager.assumeIsolated { manager in
            let expiry = manager.trust.map { $0.until + $0.grace }
            let forResults = manager.reporter.hasUnrecordedResults ? expiry : nil
            return [manager.cancelledBy, forResults].compactMap(\.self).max()
        }
        guard end != heldUntil else { return }
        if let heldUntil, end.isNil(orAtMost: heldUntil), !mayShorten {
            // An earlier end is written only after a delay, to avoid two writes for every run.
            guard !isHoldCheckArmed else { return }
            isHoldCheckArmed = true
            return schedule(after: .milliseconds(100)) {
                $0.isHoldCheckArmed = false
                $0.updateHold(mayShorten: true)
            }
        }
        heldUntil = end
        warnOnError("runner.no-hold") {
            try HoldDeadline(ofHoldFile: hold.path).set(to: end ?? SystemClock.monotonic)
        }
    }

    private func warnOnError(_ event: String, _ work: () throws -> Void) {
        do { try work() } catch { log.warning(event, ["error": "\(error)"]) }
    }

    /// Releases the hold once there is no node and no run, and so no session to protect.
    private func releaseHold() {
        updateHold(mayShorten: node == nil)
        if node == nil, manager?.assumeIsolated({ $0.active.isEmpty }) ?? true { hold = nil }
    }

    private func prune(_ wanted: LogRetention) async {
        guard let manager else { return }
        var policy = wanted
        policy.tenants = exchange(&newTenants, with: [:])
        do {
            let pruned = try await manager.pruneLogs(policy)
            if pruned.count > 0 { log.info("logs.pruned", ["logs": "\(pruned.count)"]) }
            let marker = settings.path(of: .logOffender)
            if let job = pruned.offender {
                try FileStore.rewrite(marker, with: Array(job.text.utf8))
            } else {
                try FileStore.remove(marker)
            }
            guard pruned.overLimit > 0 else { return }
            log.warning("logs.over-limit", ["removed": "\(pruned.overLimit)"])
            try FileStore.rewrite(settings.path(of: .logLimit), with: Array("\(policy.now)".utf8))
        } catch {
            newTenants.merge(policy.tenants) { $1 }
            log.warning("prune.failed", ["error": "\(error)"])
        }
    }

    private func stop(_ grace: Duration) {
        guard let manager else { return }
        isStopping = true
        Task {
            await manager.stopAll(grace: grace)
            hasStopped = true
            send(.stopped)
            if node == nil { beginExit() }
        }
    }

    // MARK: Leaving

    /// Checks whether the runner is outdated, and if so exits once it is idle.
    ///
    /// Called only when a node connects, which proves that the new program and settings work.
    private func checkWhetherOutdated() {
        guard !isOutdated else { return }
        warnOnError("runner.settings-unreadable") { isOutdated = try settings.isOutdated }
        guard isOutdated else { return }
        log.info("runner.outdated")
        warnOnError("runner.outdated-not-noted") {
            try FileStore.rewrite(settings.path(of: .outdated), with: [])
        }
        exitOnceIdle()
    }

    private func exitOnceIdle() {
        if isIdle, !wouldKillLeftovers { return beginExit() }
        schedule(after: .milliseconds(230)) { $0.exitOnceIdle() }
    }

    /// Whether systemd would kill, with the runner's unit, processes that runs left on purpose.
    private var wouldKillLeftovers: Bool {
        settings.service != nil && cgroups?.hasLeftovers == true
    }

    private var isIdle: Bool {
        manager?.assumeIsolated { $0.active.isEmpty && !$0.isWriting } ?? true
    }

    private func scheduleExitCheck() {
        guard settings.service == nil else { return }
        schedule(after: settings.idleTimeout) { $0.exitIfUnused() }
    }

    /// Exits if there is no node, run or unwritten log; unrecorded reports are safe on disk.
    private func exitIfUnused() {
        guard node == nil, !isExiting else { return }
        if isIdle { beginExit() } else { scheduleExitCheck() }
    }

    private func beginExit() {
        isExiting = true
        refuseStarts()
        waiter.take()?.resume()
    }
}
