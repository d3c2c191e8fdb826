internal import Messages
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Calls sendmail(8) as cron does, with no more rights than the tenant's tasks have.
struct Mailer: Sendable {
    /// How much of the end of sendmail's output is kept for a message.
    private static let outputBytes = 400
    private static let count = Atomic(0)

    let host: TaskHost
    let loop: EventLoop
    /// Called when a sendmail process starts, and again when it exits.
    let watch: @Sendable (Int32, _ isRunning: Bool) -> Void
    /// Where sendmail is looked for.
    var folders =
        (ProcessVariables.value(of: "PATH") ?? "").split(separator: ":").map(String.init)
        .filter { $0.hasPrefix("/") } + ["/usr/sbin"]

    /// Makes one attempt to pass `text`, the complete mail for `message`, to sendmail.
    func send(_ text: [UInt8], of message: Message) async -> Attempt {
        guard let program = folders.map({ "\($0)/sendmail" }).first(where: FileStore.exists) else {
            let why = "this host has no sendmail; install one, or add a channel of type mail"
            return .hostFailure(.refused, why)
        }
        let tenantHost: TenantHost
        do {
            let subject = "the user of the tenant \(message.tenant)"
            tenantHost = try await BlockingCalls.read(subject, within: Sender.fileTimeout) {
                try host.serving(message.tenant).knowingHelperUsers()
            }
        } catch {
            return .hostFailure(.later, "\(error)")
        }
        return await withCheckedContinuation { continuation in
            loop.call {
                do throws(SpawnError) {
                    let fix = "ask the host's owner to add `program \(program)` to it"
                    try SpawnError.forbidding {
                        try tenantHost.rule.check(program: program, fix: fix)
                    }
                    let recipient = message.address.recipient
                    var command = try tenantHost.command(
                        running: program,
                        ["-i", Mailbox(address: recipient)?.address ?? recipient],
                        environment: ["PATH": "/usr/sbin:/usr/bin:/bin"]
                    )
                    command.input = text.filter { $0 != 0x0D }  // Removes carriage returns.
                    try run(command, at: tenantHost) { continuation.resume(returning: $0) }
                } catch {
                    continuation.resume(returning: .hostFailure(.later, "\(error)"))
                }
            }
        }
    }

    private func run(
        _ command: ChildCommand,
        at host: TenantHost,
        done: @escaping @Sendable (Attempt) -> Void
    ) throws(SpawnError) {
        let running = Mutex<ChildProcess?>(nil)
        let output = Mutex<[UInt8]>([])
        let name = "mail-\(Machine.processID)-\(Self.count.add(1, ordering: .relaxed).newValue)"
        let child = try host.spawn(command, named: name, on: loop) { event, cgroup in
            if case .output(_, let bytes) = event {
                output.withLock { $0 = ($0 + bytes).suffix(Self.outputBytes) }
            }
            guard case .exited(let exit) = event, let child = running.withLock({ $0.take() }) else {
                return
            }
            child.closeOutput()
            // Sendmail may have left a background process that does the delivery.
            child.detach()
            child.release()
            if let cgroup { host.cgroups?.release(cgroup) }
            watch(child.processID, false)
            guard case .code(let code) = exit else {
                return done(Attempt(.unknown, "sendmail did not exit normally"))
            }
            let text = String(decoding: output.withLock(\.self), as: UTF8.self)
            done(Channel.sendmail.outcome(ChannelResponse(status: Int(code), body: text)))
        }.child
        running.withLock { $0 = child }
        watch(child.processID, true)
        loop.call(at: SystemClock.monotonic + Sender.timeout) {
            running.withLock(\.self)?.endTree(.kill)
        }
    }
}
