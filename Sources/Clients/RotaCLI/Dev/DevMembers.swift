internal import Platform
internal import Vocabulary

/// Starts and stops the master and nodes of `rota dev`; none outlives this process.
actor DevMembers {
    private static let timeout = Duration.seconds(30)
    private static let pollInterval = Duration.milliseconds(20)

    /// The unexpected exits of members.
    nonisolated let deaths = Mailbox<(member: DevPlan.Member, exit: ChildExit)>()
    private let plan: DevPlan
    private let system: CommandEnvironment
    private let loop = EventLoop(name: "rota-dev")
    private var children: [String: ChildProcess] = [:]
    private var stopping: Set<String> = []
    /// The members that have died and have not been restarted.
    private(set) var dead: [DevPlan.Member] = []

    nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe loop.asUnownedSerialExecutor() }

    init(_ plan: DevPlan, in system: CommandEnvironment) {
        self.plan = plan
        self.system = system
    }

    /// Returns the path of one of Rota's daemons, or throws if it is not installed.
    static func path(of program: String, in system: CommandEnvironment) throws(Failure) -> String {
        let onPath = (system.variable("PATH") ?? "").split(separator: ":").map {
            "\($0)/\(program)"
        }
        guard let path = OwnProgram.sibling(program) ?? onPath.first(where: FileStore.exists) else {
            throw Failure(
                "rota dev needs \(program), which is neither in its own folder nor on the PATH",
                next: "install the package \(program), or unpack Rota's tar file"
            )
        }
        return path
    }

    func processID(of member: DevPlan.Member) -> Int32? { children[member.name]?.processID }

    /// Starts any of `members` that are not running, and returns when all are ready.
    func start(_ members: [DevPlan.Member], within limit: Duration = timeout) async throws(Failure)
    {
        for member in members where children[member.name] == nil { try spawn(member) }
        dead.removeAll(where: members.contains)
        let deadline = SystemClock.monotonic + limit
        for member in members {
            while await !isReady(member) {
                guard children[member.name] != nil, SystemClock.monotonic < deadline,
                    !Task.isCancelled
                else { throw failure(of: member) }
                await system.clock.wait(Self.pollInterval)
            }
        }
    }

    /// Stops `members` gracefully, and kills any that exceed the timeout.
    func stop(_ members: [DevPlan.Member]) async {
        let names = Set(members.map(\.name))
        stopping.formUnion(names)
        // Signal only the member: a task that is not stopped by its runner counts as failed.
        for name in names { children[name]?.end(.terminate) }
        let deadline = SystemClock.monotonic + Self.timeout
        while !names.isDisjoint(with: children.keys) {
            if SystemClock.monotonic > deadline {
                for name in names { children[name]?.endTree(.kill) }
            }
            await system.clock.wait(Self.pollInterval)
        }
    }

    private func spawn(_ member: DevPlan.Member) throws(Failure) {
        let program = try Self.path(of: member.program, in: system)
        // Log to a file, not a pipe: a runner keeps writing after its node is killed.
        var command = ChildCommand(
            program: "/bin/sh",
            // The shell gets the log file as `$0`, and the command to execute as `$@`.
            arguments: ["-c", #"exec "$@" >>"$0" 2>&1"#, plan.logFile(of: member), program]
                + plan.arguments(of: member),
            environment: system.environment
        )
        command.diesWithParentThread = true
        let direct = [system.variable("no_proxy") ?? system.variable("NO_PROXY"), DevPlan.host]
        command.environment["no_proxy"] = direct.compactMap(\.self).joined(separator: ",")
        // Runs need a temporary folder for their scripts.
        if !FileStore.exists(system.variable("TMPDIR") ?? "/tmp") {
            command.environment["TMPDIR"] = plan.folder
        }
        do {
            try FileStore.makePrivateFolder(plan.folder(of: member))
            let child = try ChildProcess.spawn(command, on: loop) { [weak self] event in
                guard case .exited(let exit) = event else { return }
                self?.assumeIsolated { $0.handleExit(exit, of: member) }
            }
            children[member.name] = child
            try FileStore.rewrite(
                plan.processFile(of: member),
                with: Array("\(child.processID)\n".utf8)
            )
        } catch { throw Failure("\(member.name) cannot be started: \(error)".sanitized) }
    }

    private func handleExit(_ exit: ChildExit, of member: DevPlan.Member) {
        children.removeValue(forKey: member.name)?.release()
        // The PID may be reused by another process.
        FileStore.discard(plan.processFile(of: member))
        guard !stopping.contains(member.name) else { return }
        dead.append(member)
        deaths.post((member, exit))
    }

    private func isReady(_ member: DevPlan.Member) async -> Bool {
        let call = APICall(url: member.url + "/readyz", timeout: .seconds(2))
        return await ifSuccessful { try await system.transport.send(call) }?.status == 200
    }

    private func failure(of member: DevPlan.Member) -> Failure {
        let path = plan.logFile(of: member)
        let log = ifAvailable { try FileStore.read(path) } ?? []
        let lines = log.split(separator: UInt8(ascii: "\n"))
        return Failure(
            "\(member.name) has not become ready",
            why: String(decoding: lines.last ?? [], as: UTF8.self).sanitized,
            next: "tail \(path.shellQuoted)"
        )
    }
}
