internal import CommandTable
internal import HTTPService
internal import Platform
internal import Vocabulary

/// The command `dev`, which runs a master and nodes in the foreground, and restarts any that die.
struct Dev: Sendable {
    private static let examples = Option.flag(
        "examples",
        "Load examples: a chain, a failing job with an alert, and a calendar"
    )
    private static let nodes = Option.number(
        "nodes",
        "N",
        "How many nodes to start (default: 1); nodes from earlier sessions also start",
        in: 1...DevPlan.nodeLimit
    )
    private static let data = Option.text(
        "data",
        "FOLDER",
        "Where jobs, runs and logs are kept (~/.local/state/rota/dev)",
        from: .files
    )
    private static let port = Option.number(
        "port",
        "PORT",
        "The port at which the search for free ports begins (default: \(DevPlan.firstPort))",
        in: 1_024...65_000
    )

    static let command = Command(
        "dev",
        "Run a cluster on this machine, until Ctrl-C",
        details: """
            Starts a master and nodes on SQLite, on loopback only. Tasks run as you, in the \
            current folder. While it runs, commands in other terminals use this cluster. If you \
            have another context or ROTA_URL, add --context \(DevContextFile.contextName). A \
            member that is killed restarts after a delay. Jobs, runs and nodes are kept for the \
            next time; delete the --data folder to start over.
            """,
        options: [examples, nodes, data, port],
        examples: [
            "rota dev --examples": "Try Rota.",
            "rota dev --nodes 3": "Start three nodes, then kill one to try failover.",
        ]
    )

    /// The delay before a dead node restarts, long enough to see the takeover and the alert.
    private static let nodeRestartDelay = Duration.seconds(60)
    private static let masterRestartDelay = Duration.seconds(5)

    private let session: Session
    private let plan: DevPlan
    private let members: DevMembers

    static func run(_ session: Session) async throws(Failure) {
        let contextFile = try DevContextFile(in: session.system)
        defer { withExtendedLifetime(contextFile) {} }
        let signals = StopSignals(withHangUp: true)
        let dev = try Self(session, in: session.invocation.text(data) ?? contextFile.folder)
        let alerts = try dev.listenForAlerts()
        defer { alerts.stop() }
        let clusterTask = Task { () -> Failure? in
            do throws(Failure) {
                try await dev.start(alertsAt: alerts.port)
                try Failure.wrapping { try contextFile.publish(dev.plan.context) }
                try await dev.printBanner()
            } catch { return Task.isCancelled ? nil : error }
            await dev.restartDeadMembers()
            return nil
        }
        let listener = Task {
            for await _ in signals.requests {
                // A second signal exits at once; the kernel then terminates the members.
                if clusterTask.isCancelled { Terminal.exit(ExitCode.failed.rawValue) }
                clusterTask.cancel()
            }
        }
        defer { listener.cancel() }
        if let failure = await clusterTask.value {
            await dev.members.stop(dev.plan.members)
            throw failure
        }
        await dev.stop()
    }

    private var cluster: DevCluster { DevCluster(plan: plan, system: session.system) }

    private func start(alertsAt port: Int) async throws(Failure) {
        try cluster.prepare()
        try cluster.record(alertsAt: "http://\(DevPlan.host):\(port)/")
        try await members.start([plan.master])
        try await members.start(plan.nodes)
        if session.invocation.has(Self.examples) { try await cluster.addExamples() }
    }

    private init(_ session: Session, in folder: String) throws(Failure) {
        let given = session.invocation
        try Failure.wrapping { try FileStore.makeFolder(folder, mode: 0o700) }
        let names = FileStore.names(in: folder) ?? []
        guard DevPlan.mayUseFolder(with: names) else {
            throw Failure(
                .conflict,
                "The folder \(folder.sanitized) is not empty and was not created by rota dev",
                next: "rota dev --data \((folder + "/rota-dev").shellQuoted)"
            )
        }
        let first = given.number(Self.port) ?? DevPlan.firstPort
        let count = max(given.number(Self.nodes) ?? 1, DevPlan.nodeCount(among: names))
        let path = FileStore.realPath(folder) ?? folder
        guard let plan = DevPlan(in: path, nodes: count, from: first, isFree: Self.isFree) else {
            throw Failure(
                "Not enough free ports starting at \(first)",
                next: "rota dev --port 20000"
            )
        }
        self.session = session
        self.plan = plan
        members = DevMembers(plan, in: session.system)
    }

    private static func isFree(_ port: Int) -> Bool {
        guard let address = SocketAddress("\(DevPlan.host):\(port)") else { return false }
        return ifSuccessful { try Socket.listener(at: address) } != nil
            && ifSuccessful { try Socket.datagrams(at: address) } != nil
    }

    private func listenForAlerts() throws(Failure) -> HTTPServer {
        do {
            return try HTTPServer(settings: HTTPServerSettings(address: DevPlan.host)) { request in
                printEvent("alert", DevAlert.line(of: Wire.value(request.body) ?? .null))
                return HTTPResponse(status: 204)
            }
        } catch { throw Failure("rota dev cannot open a local port to receive alerts: \(error)") }
    }

    private func printEvent(_ label: String, _ text: String) {
        session.printNote(
            "\(session.settings.stderrStyler.apply(.warning, label))  \(text.sanitized)"
        )
    }

    private func printBanner() async throws(Failure) {
        let link = try await cluster.consoleLink()
        var processes: [String: Value] = [:]
        for member in plan.members {
            processes[member.name] = await members.processID(of: member).map { .of(Int($0)) }
        }
        let object: Value = [
            "url": .string(plan.master.url), "console": .string(link),
            "data": .string(plan.folder), "processes": .object(processes),
        ]
        let other = session.settings.otherCluster(than: plan.context, in: session.system)
        let option = other == nil ? "" : " --context \(DevContextFile.contextName)"
        var facts = FactSheet([
            "Console": link, "Commands": "rota\(option) status, in another terminal",
            "Workers": plan.nodes[0].url,
            "Alerts": "a webhook channel with the url file:\(plan.alertsFile) prints here",
            "Data": plan.folder,
        ])
        facts.add("Note", other.map { "without --context, commands still go to \($0)" })
        let killCommand = plan.nodes.dropFirst().last.flatMap { node in
            processes[node.name]?.integer.map { "kill -9 \($0), which is \(node.name)" }
        }
        facts.add("Kill a node", killCommand)
        session.print(object, as: "context/\(DevContextFile.contextName)") {
            let styler = session.settings.styler
            let nodes = plan.nodes.count.counted("node")
            return styler.apply(.good, "✓")
                + " Rota is running with a master and \(nodes). Ctrl-C stops it.\n"
                + facts.text(styler: styler)
        }
    }

    /// Restarts members that die, until the task is cancelled.
    private func restartDeadMembers() async {
        await withDiscardingTaskGroup { group in
            for await death in members.deaths {
                group.addTask { await restart(death.member, after: death.exit) }
            }
        }
    }

    private func restart(_ member: DevPlan.Member, after exit: ChildExit) async {
        let delay = member.isMaster ? Self.masterRestartDelay : Self.nodeRestartDelay
        let end =
            if case .signal = exit { "was killed" } else {
                "exited; see \(plan.logFile(of: member))"
            }
        printEvent(member.name, "\(end). It starts again in \(DurationText.format(delay)).")
        await session.system.clock.wait(delay)
        guard !Task.isCancelled else { return }
        do throws(Failure) {
            try await members.start([member])
            printEvent(member.name, "is back.")
        } catch {
            if !Task.isCancelled { printEvent(member.name, "failed to restart: \(error.what)") }
        }
    }

    private func stop() async {
        session.printNote("Stopping; press Ctrl-C again to exit immediately.")
        // Restart dead nodes first: only a node can stop the helper process that runs its tasks.
        let deadNodes = await members.dead.filter { !$0.isMaster }
        await bestEffort { try await members.start(deadNodes, within: .seconds(10)) }
        await members.stop(plan.nodes)
        await members.stop([plan.master])
        session.printNote("Stopped. Jobs and runs are kept in \(plan.folder)")
    }
}
