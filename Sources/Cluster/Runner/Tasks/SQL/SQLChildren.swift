// The runner's SQL helper processes: one per statement, prestarted when likely to be needed.

internal import Platform
internal import Synchronization
internal import Vocabulary

/// One ``SQLProcess``, from the runner's side; used on the runner's loop only.
final class SQLChild: Sendable {
    enum Event: Sendable {
        case channel(LineChannel.Event)
        case process(ChildEvent)
    }

    /// Forwards the child's events, which may arrive before a listener is set.
    private final class Inbox: Sendable {
        let receive = Mutex<(@Sendable (Event) -> Void)?>(nil)

        func post(_ event: Event) { receive.withLock(\.self)?(event) }
    }

    let process: ChildProcess
    let channel: LineChannel
    let cgroup: CgroupFolder?
    /// The process's memory limit, in bytes.
    let memoryLimit: Int?
    private let inbox = Inbox()

    fileprivate init(
        _ command: ChildCommand,
        named name: String,
        at host: TenantHost,
        on loop: EventLoop
    ) throws(SpawnError) {
        let sockets: (own: Socket, childs: Socket)
        do throws(SystemError) {
            sockets = try Socket.pair()
        } catch {
            throw .system(error)
        }
        defer { withExtendedLifetime(sockets.childs) {} }  // Keep it open until the child has it.
        var command = command
        command.inputDescriptor = sockets.childs.descriptor
        (process, cgroup) = try host.spawn(command, named: name, on: loop) { [inbox] event, _ in
            inbox.post(.process(event))
        }
        memoryLimit = command.limits.memory
        channel = LineChannel(sockets.own, on: loop)
        channel.start { [inbox] in inbox.post(.channel($0)) }
    }

    func listen(_ receive: @escaping @Sendable (Event) -> Void) {
        inbox.receive.withLock { $0 = receive }
    }

    /// Releases the child's resources; no more events follow.
    func release() {
        inbox.receive.withLock { $0 = nil }
        channel.close()
        process.release()
        cgroup?.remove()
    }
}

/// Provides a fresh process for each statement; used on the runner's loop only.
///
/// Loading the program often takes longer than the statement. So after each one, a spare with the
/// same tenant, user and limits is started for that tenant's next statement.
final class SQLChildren: Sendable {
    private struct Spare {
        let tenant: String
        let command: ChildCommand
        let child: SQLChild
    }

    private struct State {
        /// The idle processes, oldest first.
        var spares: [Spare] = []
        /// Spares that were sent KILL, until they have exited.
        var leaving: Set<Int32> = []
        var isClosed = false
    }

    private static let spareLimit = 8
    private static let spareLifetime = Duration.seconds(600)
    /// The runner's variables that drivers need; the others may contain the store's password.
    private static let variables: Set = [
        "FREETDSCONF", "KRB5_CONFIG", "LANG", "LC_ALL", "LD_LIBRARY_PATH", "NLS_LANG", "ODBCINI",
        "ODBCINSTINI", "ODBCSYSINI", "ORACLE_HOME", "PATH", "PGSSLMODE", "PGSSLROOTCERT",
        "TNS_ADMIN", "TZ",
    ]

    let loop: EventLoop
    private let program: String
    private let started = Atomic(0)
    private let state = Mutex(State())

    /// Creates the pool; `program` must act as an ``SQLProcess`` when given its subcommand.
    init(program: String, on loop: EventLoop) {
        self.program = program
        self.loop = loop
    }

    /// The ids of the spare processes, whose exits this type waits for.
    var spareIDs: Set<Int32> {
        state.withLock { $0.leaving.union($0.spares.map(\.child.process.processID)) }
    }

    /// Returns an unused process, which the caller must release.
    ///
    /// - Throws: ``SpawnError`` if none can be started, including when the host forbids it.
    func take(at host: TenantHost) throws(SpawnError) -> SQLChild {
        let command = try Self.command(running: program, at: host)
        let spare = state.withLock { state in
            state.spares.firstIndex { $0.tenant == host.tenant }.map { state.spares.remove(at: $0) }
        }
        // A spare with another command was started under a host rule that has since changed.
        if let spare, spare.command != command { dismiss(spare.child) }
        let usable = spare?.command == command ? spare?.child : nil
        let child = if let usable { usable } else { try start(command, at: host) }
        // Delay the spare, so that it does not compete with the statement for CPU.
        loop.call(at: SystemClock.monotonic + .milliseconds(50)) { [weak self] in
            self?.addSpare(command, at: host)
        }
        return child
    }

    static func command(
        running program: String,
        at host: TenantHost
    ) throws(SpawnError) -> ChildCommand {
        let quiet = ["LIBDISPATCH_LOG": "NO", "SWIFT_BACKTRACE": "enable=no"]
        let arguments = OwnProgram.leadingArguments + [SQLProcess.subcommand]
        var command = try host.command(running: program, arguments, environment: quiet)
        // A child of the runner's user (no `identity`) gets all variables; /proc shows them anyway.
        let inherited = ProcessVariables.all.filter {
            command.identity == nil || variables.contains($0.key)
        }
        command.environment.merge(inherited) { own, _ in own }
        return command
    }

    /// Ends all spares and starts no more; returns when they have exited, or after a second.
    func stopSpares() async {
        let spares = state.withLock { state in
            state.isClosed = true
            return exchange(&state.spares, with: [])
        }
        for spare in spares { dismiss(spare.child) }
        for _ in 0..<100 where !spareIDs.isEmpty { await loop.sleep(for: .milliseconds(10)) }
    }

    private func start(_ command: ChildCommand, at host: TenantHost) throws(SpawnError) -> SQLChild
    {
        let name = "sql-\(Machine.processID)-\(started.add(1, ordering: .relaxed).newValue)"
        return try SQLChild(command, named: name, at: host, on: loop)
    }

    private func addSpare(_ command: ChildCommand, at host: TenantHost) {
        let isWanted = state.withLock { state in
            !state.isClosed && !state.spares.contains { $0.tenant == host.tenant }
        }
        // Ignore a failure here; the next statement will report it.
        guard isWanted, let child = ifSuccessful({ try start(command, at: host) }) else { return }
        child.listen { [weak self] event in
            guard case .process(.exited) = event else { return }
            _ = self?.withdraw(child)
            child.release()
        }
        let surplus = state.withLock { state in
            state.spares.append(Spare(tenant: host.tenant, command: command, child: child))
            return state.spares.count > Self.spareLimit ? state.spares.removeFirst() : nil
        }
        if let surplus { dismiss(surplus.child) }
        loop.call(at: SystemClock.monotonic + Self.spareLifetime) {
            [weak self, weak child] in
            if let self, let child, withdraw(child) { dismiss(child) }
        }
    }

    /// Removes `child` from the spares, and returns whether it was one.
    private func withdraw(_ child: SQLChild) -> Bool {
        state.withLock { state in
            state.leaving.remove(child.process.processID)
            let index = state.spares.firstIndex { $0.child === child }
            return index.map { state.spares.remove(at: $0) } != nil
        }
    }

    /// Kills a spare; its listener releases it once it has exited.
    private func dismiss(_ child: SQLChild) {
        state.withLock { _ = $0.leaving.insert(child.process.processID) }
        child.process.endTree(.kill)
    }
}
