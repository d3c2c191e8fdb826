// A node's connection to its runner: no order is lost, and none is run twice.

import Documents
import Foundation
import LockLease
import LogSink
import Messages
import Platform
import RunnerFixtures
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode
@testable import Runner

@Suite(.tags(.integration), .serialized)
final class RunnerLinkTests: Sendable {
    let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
    let loop = EventLoop(name: "node")
    let updates = Mutex<[RunnerConnection.Update]>([])

    deinit {
        loop.stop()
        try? FileManager.default.removeItem(atPath: folder)
    }

    private var reports: [RunReport] {
        updates.withLock { $0 }.flatMap {
            if case .reports(let ended) = $0 { ended } else { [RunReport]() }
        }
    }

    private func link(timeLimit: Duration = .seconds(5)) async -> RunnerConnection {
        let link = RunnerConnection(
            loop: loop,
            dataFolder: folder,
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            timeout: timeLimit,
            launch: { _ in nil },
            notify: { [self] news in updates.withLock { $0.append(news) } }
        )
        await link.open()
        await link.rely(on: .inAnHour)
        return link
    }

    @Test func `a run is reported over the connection, and forgotten once it is recorded`()
        async throws
    {
        let runner = try await RunnerFixture(folder: folder)
        let link = await link()
        let order = RunOrder.shell("exit 3")
        await link.start(order)
        try await requireEventually { !reports.isEmpty }
        #expect(reports.map(\.exit) == [.code(3)])
        #expect(runner.runFixture.journal == [order.grant.run.text])
        await link.acknowledge([order.grant.run])
        try await requireEventually { runner.runFixture.journal.isEmpty }
        await runner.end()
    }

    /// The short definition travels in a batch, and the long one alone.
    @Test(arguments: [1, OrderBatch.byteLimit + 1])
    func `a run is lost if its runner cannot read the order`(size: Int) async throws {
        let runner = try await RunnerFixture(folder: folder)
        let link = await link()
        var order = RunOrder.shell("exit 3")
        let text = Array(repeating: UInt8(ascii: "?"), count: size)
        order.body = StoredBody(text, of: Job(spec: order.spec))
        await link.start([order, .shell("exit 4")])
        try await requireEventually { reports.count == 2 }
        let report = try #require(reports.first { $0.run == order.grant.run })
        #expect(report.state == .lost && report.reason.contains("could not read"))
        #expect(reports.compactMap(\.exit) == [.code(4)])
        await runner.end()
    }

    @Test(arguments: [true, false])
    func `a run is lost if its node cannot read the report`(isBatch: Bool) async throws {
        let runner = try ScriptedRunner(in: folder, on: loop)
        let link = await link()
        let orders = [RunOrder.shell("true"), .shell("false")]
        await link.start(orders)
        try await requireEventually { runner.started.count == 2 }
        let ends = zip(orders, [RunState.succeeded, .failed]).map {
            RunReport($0.grant, $1, nil, RunEnding(legacyText: ""))
        }
        for event in isBatch ? [.reportBatch(ends)] : ends.map(RunnerEvent.report) {
            // Make the state of the second report unreadable.
            let line = String(decoding: event.line, as: UTF8.self)
            runner.send(Array(line.replacing("failed", with: "?").utf8))
        }
        try await requireEventually { reports.count == 2 }
        #expect(reports.map(\.run) == orders.map(\.grant.run))
        #expect(reports.map(\.state) == [.succeeded, .lost])
        #expect(await link.runs.isEmpty)
        await link.close()
    }

    @Test func `a runner of a later release serves a node of this one`() async throws {
        let later = ProtocolVersions(1...runnerProtocolVersions.newest + 1)
        let runner = try await RunnerFixture(folder: folder, versions: later)
        let link = await link()
        await link.start(RunOrder.shell("exit 3"))
        try await requireEventually { !reports.isEmpty }
        #expect(reports.map(\.exit) == [.code(3)])
        await runner.end()
    }

    @Test(arguments: [(Int64(3), "report"), (runnerProtocolVersions.newest, "report-batch")])
    func `a node receives reports in a form that its release can read`(
        version: Int64,
        expected: String
    ) async throws {
        let runner = try await RunnerFixture(folder: folder)
        let socket = try Socket.connected(
            to: RunnerFile.socketName,
            in: RunnerFile.folder(in: folder)
        )
        let channel = LineChannel(socket, on: loop)
        let types = Mutex<[String]>([])
        loop.call {
            channel.start { event in
                guard case .line(let line) = event else { return }
                types.withLock { $0.append(JSON.parseIfValid(line)?["word"]?.string ?? "") }
            }
            let requests: [RunnerRequest] = [
                .hello(ProtocolVersions(1...version), address: "127.0.0.1:9"), .trust(.inAnHour),
                .start(.shell("exit 3")),
            ]
            for request in requests { channel.send(request.line) }
        }
        try await requireEventually { types.withLock { $0.last?.hasPrefix("report") == true } }
        #expect(types.withLock(\.self) == ["hello", "rule", "ready", expected])
        loop.call { channel.close() }
        await runner.end()
    }

    @Test func `a runner of release 0.2.0 is not given a template that it cannot fill`()
        async throws
    {
        let runner = try await RunnerFixture(folder: folder, versions: ProtocolVersions(1...2))
        let link = await link()
        var task = ShellTask(command: "exit 3")
        task.environment["NOTE"] = "{{json.parameters.note}}"
        var order = RunOrder.order(.shell(task)) { $0.flow.parameters["note"] = JobParameter() }
        order.grant.inputs["parameters.note"] = "x"
        await link.start(order)
        try await requireEventually { !reports.isEmpty }
        #expect(reports.first?.reason.hasSuffix("is from an older release; restart it") == true)
        await runner.end()
    }

    @Test func `a runner of release 0.2.0 is given no job that it could not read`() async throws {
        let runner = try await RunnerFixture(folder: folder, versions: ProtocolVersions(1...2))
        let link = await link()
        await link.start(.order(.container(ContainerTask(image: .placeholder))))
        await link.start(.shell("true") { $0.flow.cooldown = .seconds(5) })
        try await requireEventually { reports.count == 2 }
        #expect(reports.allSatisfy { $0.reason.hasSuffix("is from an older release; restart it") })
        await runner.end()
    }

    @Test func `a runner of release 0.2.0 is not given a script`() async throws {
        let runner = try await RunnerFixture(folder: folder, versions: ProtocolVersions(1...2))
        let link = await link()
        await link.start(.order(.shell(ShellTask(script: "#!/bin/sh\n"))))
        try await requireEventually { !reports.isEmpty }
        #expect(reports.first?.reason.hasSuffix("is from an older release; restart it") == true)
        await runner.end()
    }

    @Test func `a runner of release 0.2.0 is given nothing that names a stored secret`()
        async throws
    {
        let runner = try await RunnerFixture(folder: folder, versions: ProtocolVersions(1...2))
        let link = await link()
        await link.start(
            .order(.shell(ShellTask(command: "true"))) { $0.secrets["A"] = .stored("a") }
        )
        try await requireEventually { !reports.isEmpty }
        #expect(reports.first?.reason.hasSuffix("is from an older release; restart it") == true)
        let message = Message(
            key: ["a"],
            tenant: "acme",
            to: .init(channel: "ops", recipient: ""),
            MessageDocument(text: "x"),
            at: .epoch
        )
        let channel = try #require(Channel(["type": "slack", "url": "secret:a"]))
        let delivery = MessageDelivery(
            message,
            by: channel,
            secrets: DecryptedSecrets(["a": "nowhere"])
        )
        #expect(await link.deliver(delivery).outcome == .later)
        await runner.end()
    }

    @Test func `no runner is given more secrets than its connection can carry`() async throws {
        let runner = try await RunnerFixture(folder: folder)
        let link = await link()
        var order = RunOrder.shell("true")
        // This is 1 MiB and one byte, since `<<` binds more tightly than `+`.
        order.secrets = DecryptedSecrets(["a": String(repeating: "x", count: 1 << 20 + 1)])
        await link.start(order)
        try await requireEventually { !reports.isEmpty }
        #expect(reports.first?.reason.hasPrefix("its secrets total 1048577 bytes") == true)
        await runner.end()
    }

    @Test func `a runner that no longer speaks the node's protocol keeps its runs to itself`()
        async throws
    {
        let next = runnerProtocolVersions.newest + 1
        let runner = try await RunnerFixture(
            folder: folder,
            versions: ProtocolVersions(next...next)
        )
        let link = RunnerConnection(
            loop: loop,
            dataFolder: folder,
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            launch: { _ in nil },
            notify: { _ in }
        )
        async let isThere = link.open()
        try await requireEventually { await link.isProtocolIncompatible }
        await link.stopWaiting()
        #expect(await isThere == false)
        await link.close()
        await runner.end()
    }

    @Test func `a broken connection loses no run and no report`() async throws {
        let runner = try await RunnerFixture(folder: folder)
        let link = await link()
        let gate = folder + "/gate"
        let order = RunOrder.shell("until [ -e \(gate) ]; do sleep 0.02; done; exit 4")
        await link.start(order)
        try await requireEventually { await !runner.runFixture.manager.active.isEmpty }
        await runner.closeServer()
        #expect(FileManager.default.createFile(atPath: gate, contents: nil))
        try await requireEventually { await runner.runFixture.manager.active.isEmpty }
        try await runner.openServer()
        try await requireEventually { !reports.isEmpty }
        #expect(reports.map(\.exit) == [.code(4)])
        #expect(await link.runs.isEmpty)
        await runner.end()
    }

    @Test func `an outdated runner leaves when its runs are over, and starts nothing then`()
        async throws
    {
        let (replaced, gate) = (folder + "/replaced", folder + "/gate")
        let service = RunnerService(logStore: nil, grace: .zero) { FileStore.exists(replaced) }
        let runner = try await RunnerFixture(folder: folder, service: service)
        let former = await link()
        await former.start(.shell("until [ -e \(gate) ]; do sleep 0.02; done; exit 4"))
        try await requireEventually { await !runner.runFixture.manager.active.isEmpty }
        await former.close()
        // This file makes the runner outdated. The next run then lets the first one end.
        try FileStore.rewrite(replaced, with: [])
        let link = await link()
        await link.start(.shell("touch \(gate); exit 4"))
        await runner.waitUntilItLeaves()
        try await requireEventually { reports.map(\.exit) == [.code(4), .code(4)] }
        let late = RunOrder.shell("exit 5")
        await link.start(late)
        // The runner answers in order, so after this callback it has received the late order.
        _ = await link.callback(
            late.grant.run,
            token: "",
            outcome: try CallbackOutcome(body: Array(#"{"state":"failed"}"#.utf8))
        )
        #expect(await runner.runFixture.manager.active.isEmpty && reports.count == 2)
        #expect(await link.runs == [late.grant.run])
        await link.close()
        await runner.end()
    }

    @Test func `an order that a runner never received is resent`() async throws {
        let first = try await RunnerFixture(folder: folder)
        let link = await link()
        await first.closeServer()
        let order = RunOrder.shell("exit 5")
        await link.start(order)
        await first.end()
        let second = try await RunnerFixture(folder: folder)
        try await requireEventually { !reports.isEmpty }
        #expect(reports.map(\.exit) == [.code(5)])
        await second.end()
    }

    @Test func `a callback that no run waits for is reported as unknown`() async throws {
        let runner = try await RunnerFixture(folder: folder)
        let link = await link()
        let outcome = CallbackOutcome(succeeded: true)
        #expect(await link.callback(RunID("01X"), token: "t", outcome: outcome) == false)
        await runner.end()
        try await requireEventually {
            await link.callback(RunID("01X"), token: "t", outcome: outcome) == nil
        }
    }

    @Test func `a runner that is about to leave takes no orders of the next node`() async throws {
        let runner = try await RunnerFixture(folder: folder)
        let former = await link()
        // A run that is stopped before its command has started is returned, not lost.
        let started = folder + "/started"
        let command = "trap '' TERM; : > \(started); while :; do sleep 0.02; done"
        await former.start(.shell(command) { $0.killGrace = .seconds(1) })
        try await requireEventually { FileStore.exists(started) }
        async let stopped: Void = former.stop(grace: .zero)
        try await requireEventually { await runner.isStopping }
        // Another node connects to the runner's socket, and must be disconnected.
        let stranger = LineChannel(
            try Socket.connected(to: "door", in: folder + "/runner"),
            on: loop
        )
        let hasEnded = Mutex(false)
        loop.call {
            stranger.start { event in
                if case .ended = event { hasEnded.withLock { $0 = true } }
            }
        }
        try await requireEventually { hasEnded.withLock(\.self) }
        await stopped
        #expect(reports.map(\.state) == [.lost])
        await runner.end()
    }

    @Test func `a callback is answered at once when its runner exits without replying`()
        async throws
    {
        try FileStore.makeFolder(folder + "/runner")
        let listener = try Socket.listener(in: folder + "/runner", called: "door")
        let runner = UnresponsiveRunner(listener, on: loop)
        let link = await link(timeLimit: .seconds(3_600))
        async let answer = link.callback(
            RunID("01X"),
            token: "t",
            outcome: CallbackOutcome(succeeded: true)
        )
        try await requireEventually { runner.hasReceivedCallback }
        runner.leave()
        // If the closed connection went unnoticed, this would wait for the timeout of an hour.
        #expect(await answer == nil)
        await link.close()
    }

    @Test func `a node continues when its runner exits right after the handshake`() async throws {
        try FileStore.makeFolder(folder + "/runner")
        let listener = try Socket.listener(in: folder + "/runner", called: "door")
        let runner = UnresponsiveRunner(listener, on: loop, leavesAtOnce: true)
        let link = RunnerConnection(
            loop: loop,
            dataFolder: folder,
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            launch: { _ in nil },
            notify: { _ in }
        )
        #expect(await link.open())
        try await requireEventually { await !link.isReady }
        await link.close()
        runner.leave()
    }

    @Test func `a stop whose runner dies waits for the leases of its workers`() async throws {
        let runner = try await RunnerFixture(folder: folder)
        let link = await link()
        await link.start(.order(.worker(WorkerTask(app: "billing", handler: "close"))))
        try await requireEventually { await !runner.runFixture.manager.active.isEmpty }
        let stopping = Task { await link.stop(grace: .seconds(3_600)) }
        try await requireEventually { await runner.runFixture.manager.isStopping }
        let trust = SessionTrust.of(SessionID(7), for: .seconds(1))
        await link.rely(on: trust)
        await runner.closeServer()
        await stopping.value
        #expect(SystemClock.monotonic > trust.until)
        await runner.end()
    }

    @Test func `a restarted node learns of the runs of its previous process`() async throws {
        let runner = try await RunnerFixture(folder: folder)
        let former = await link()
        let (ended, open) = (RunOrder.shell("exit 6"), RunOrder.shell("sleep 60"))
        await former.start(ended)
        await former.start(open)
        try await requireEventually { reports.count == 1 }
        await former.close()
        updates.withLock { $0 = [] }
        let next = await link()
        let known = updates.withLock { $0 }.flatMap { news -> [RunID] in
            if case .known(let orders) = news { orders.map(\.grant.run) } else { [] }
        }
        #expect(Set(known) == [ended.grant.run, open.grant.run])
        #expect(reports.map(\.exit) == [.code(6)])
        await next.kill(open.kill(grace: .zero))
        try await requireEventually { reports.count == 2 }
        #expect(reports.last?.state == .killed)
        await next.stop(grace: .zero)
        await runner.end()
    }
}

/// A runner in this process.
final class RunnerFixture: Sendable {
    let runFixture: RunFixture
    private let relay: ReportRelay
    private let versions: ProtocolVersions
    private let service: RunnerService?

    init(
        folder: String,
        versions: ProtocolVersions = runnerProtocolVersions,
        service: RunnerService? = nil
    ) async throws {
        self.service = service
        self.versions = versions
        let relay = ReportRelay()
        self.relay = relay
        runFixture = try RunFixture(folder: folder, also: { relay.forwardReport($0) })
        try FileManager.default.createDirectory(
            atPath: folder + "/runner",
            withIntermediateDirectories: true
        )
        try await openServer()
    }

    /// Starts a runner server for the manager.
    func openServer() async throws {
        var settings = RunnerSettings(name: NodeName("n1"), dataFolder: runFixture.folder)
        settings.protocolVersions = versions
        settings.service = service
        let runnerServer = RunnerServer(
            loop: runFixture.loop,
            settings: settings,
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
        relay.runnerServer = runnerServer
        try await runnerServer.open(runFixture.manager)
    }

    /// Closes the server, so that the runner is unreachable but keeps running.
    func closeServer() async {
        await relay.runnerServer?.close()
        relay.runnerServer = nil
        try? FileManager.default.removeItem(atPath: runFixture.folder + "/runner/door")
    }

    var runnerServer: RunnerServer? { relay.runnerServer }

    func waitUntilItLeaves() async { await relay.runnerServer?.ended() }

    var isStopping: Bool {
        get async { await relay.runnerServer?.isStopping ?? false }
    }

    func end() async {
        await runFixture.manager.stopAll(grace: .zero)
        await closeServer()
    }
}

/// Completes the handshake with its node, and sends nothing else.
final class UnresponsiveRunner: Sendable {
    private let channel = Mutex<LineChannel?>(nil)
    private let received = Mutex(false)
    private let loop: EventLoop
    private let leavesAtOnce: Bool

    /// Whether the node waits for what came of a callback.
    var hasReceivedCallback: Bool { received.withLock(\.self) }

    /// `leavesAtOnce`: Hangs up together with its greeting, as an idle outdated runner does.
    init(_ listener: Socket, on loop: EventLoop, leavesAtOnce: Bool = false) {
        self.loop = loop
        self.leavesAtOnce = leavesAtOnce
        loop.watch(listener.descriptor) { [self] in
            guard let socket = listener.accept() else { return }
            let channel = LineChannel(socket, on: loop)
            self.channel.withLock { $0 = channel }
            channel.start { [weak self] event in
                guard case .line(let line) = event else { return }
                self?.take(RunnerRequest(line: line))
            }
            // Accept only one connection, so that a node that reconnects gets no answer either.
            loop.unwatch(listener.descriptor)
        }
    }

    private func take(_ request: RunnerRequest?) {
        switch request {
        case .hello:
            let channel = channel.withLock(\.self)
            channel?.send(RunnerEvent.hello(runnerProtocolVersions).line)
            channel?.send(RunnerEvent.ready.line)
            if leavesAtOnce { hangUp() }
        case .callback, .ping: received.withLock { $0 = true }
        default: break
        }
    }

    func leave() {
        loop.call { [self] in hangUp() }
    }

    private func hangUp() {
        channel.withLock { channel in
            channel?.close()
            channel = nil
        }
    }
}

/// Forwards a manager's reports to the server that is currently open.
final class ReportRelay: Sendable {
    private let current = Mutex<RunnerServer?>(nil)

    var runnerServer: RunnerServer? {
        get { current.withLock { $0 } }
        set { current.withLock { $0 = newValue } }
    }

    func forwardReport(_ report: RunReport) {
        runnerServer?.assumeIsolated { $0.send(report) }
    }
}
