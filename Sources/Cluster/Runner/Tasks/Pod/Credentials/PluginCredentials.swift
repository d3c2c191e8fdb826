internal import Platform
internal import Synchronization
internal import Vocabulary

/// Keeps what credential plugins print until it expires; concurrent requests share one call.
actor PluginCredentials: EventLoopActor {
    static let shared = PluginCredentials()
    /// The plugins that are running, whose exit status the runner's reaper must leave alone.
    static var processIDs: Set<Int32> { running.withLock { $0 } }
    private static let running = Mutex<Set<Int32>>([])

    private static let timeout = Duration.seconds(20)
    /// How long any result is reused, so that a failing plugin is not called for every request.
    private static let minimumInterval = Duration.seconds(5)
    private static let renewalMargin = Duration.seconds(30)
    private static let outputBytes = 256 << 10

    private typealias Outcome = Result<CredentialPlugin.Credential, CredentialError>

    private struct Call {
        let task: Task<Outcome, Never>
        /// `nil` while the plugin is running.
        var endedAt: MonotonicInstant?
        /// `nil` if the call has failed, or Kubernetes has rejected its result.
        var credential: CredentialPlugin.Credential?

        var isReusable: Bool {
            guard let endedAt else { return true }
            if SystemClock.monotonic < endedAt + minimumInterval { return true }
            guard let credential else { return false }
            return credential.expiry.map { SystemClock.wall + renewalMargin < $0 } ?? true
        }
    }

    nonisolated let loop = EventLoop(name: "credentials")
    private var calls: [CredentialPlugin: Call] = [:]

    func credential(
        from plugin: CredentialPlugin
    ) async throws(CredentialError) -> CredentialPlugin.Credential {
        let task = currentCall(of: plugin)
        // Unlike a task's value, a stream lets a caller that is cancelled stop waiting.
        let (outcomes, sink) = AsyncStream.makeStream(of: Outcome.self)
        Task { sink.yield(await task.value) }
        for await outcome in outcomes { return try outcome.get() }
        throw CredentialError("the credential plugin \(plugin.program) has not answered yet")
    }

    private func currentCall(of plugin: CredentialPlugin) -> Task<Outcome, Never> {
        if let call = calls[plugin], call.isReusable { return call.task }
        let task = Task {
            let outcome = await run(plugin)
            calls[plugin]?.endedAt = SystemClock.monotonic
            if case .success(let credential) = outcome { calls[plugin]?.credential = credential }
            return outcome
        }
        calls[plugin] = Call(task: task)
        return task
    }

    func discard(of plugin: CredentialPlugin) { calls[plugin]?.credential = nil }

    private func run(_ plugin: CredentialPlugin) async -> Outcome {
        do {
            let printed = try await output(of: plugin.command)
            guard let credential = CredentialPlugin.Credential(output: printed) else {
                throw CredentialError("it printed no ExecCredential with a token or a certificate")
            }
            return .success(credential)
        } catch {
            let words = plugin.installHint.split(whereSeparator: \.isWhitespace)
            let hint = words.joined(separator: " ").sanitized.truncated(to: 400)
            let why = "\(error)" + (error is SpawnError && !hint.isEmpty ? "; " + hint : "")
            return .failure(
                CredentialError("the credential plugin \(plugin.program) has failed: \(why)")
            )
        }
    }

    /// Runs `command` and returns its standard output, unless it fails or exceeds the timeout.
    private func output(of command: ChildCommand) async throws -> [UInt8] {
        let (events, sink) = AsyncStream.makeStream(of: ChildEvent.self)
        // Spawn under the lock, so that the reaper never sees the child before it is listed.
        let child = try Self.running.withLock { [loop] running in
            let child = try ChildProcess.spawn(command, on: loop) { sink.yield($0) }
            running.insert(child.processID)
            return child
        }
        defer {
            child.end(.kill)
            child.release()
            Self.running.withLock { _ = $0.remove(child.processID) }
        }
        loop.call(at: SystemClock.monotonic + Self.timeout) { sink.finish() }
        var printed: [ChildStream: [UInt8]] = [:]
        var exit: ChildExit?
        for await event in events {
            switch event {
            case .output(let stream, let bytes):
                printed[stream] = (printed[stream, default: []] + bytes).suffix(Self.outputBytes)
            case .closed: break
            case .exited(let status):
                exit = status
                child.closeOutput()
                sink.finish()
            }
        }
        guard let exit else {
            throw CredentialError("it took longer than \(DurationText.format(Self.timeout))")
        }
        guard exit != .code(0) else { return printed[.out] ?? [] }
        let errors = String(decoding: printed[.err, default: []].suffix(400), as: UTF8.self)
        let words = errors.split(whereSeparator: \.isWhitespace)
        throw CredentialError(
            words.isEmpty ? "it printed no error message" : words.joined(separator: " ").sanitized
        )
    }
}
