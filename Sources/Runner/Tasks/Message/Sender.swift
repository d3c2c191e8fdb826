// Sends one request for the node, which may read no secret and start no program.

internal import HTTPClient
internal import Messages
internal import Platform
internal import Spreadsheet
internal import Synchronization
internal import Vocabulary

/// The shell around a channel's two functions.
///
/// The host's rules about secrets and addresses hold.
struct Sender: Sendable {
    private static let patience = Duration.seconds(20)

    let host: TaskHost
    let loop: EventLoop
    /// Told of a mailer's process, and again of its end.
    let watch: @Sendable (Int32, _ isRunning: Bool) -> Void

    /// One try, which takes at most 20 s.
    @concurrent
    func send(_ delivery: Delivery) async -> Attempt {
        var channel = delivery.channel
        let message = delivery.message
        if let flaw = channel.flaw(ofRecipient: message.address.recipient) {
            return Attempt(.refused, flaw)
        }
        var sheet: [UInt8]?
        do {
            let files = Channel.secretFields.compactMap { name in
                SecretReference(text: channel.spec.text(name)).map { (name, $0) }
            }
            let values = try host.secrets.values(of: Dictionary(uniqueKeysWithValues: files))
            channel.spec = channel.spec.with(values.mapValues(Value.string))
            if message.document.attachment.hasSuffix(".xlsx") {
                sheet = try Spreadsheet.bytes(of: message.document.table)
            }
        } catch {
            return Attempt(error is SecretResolver.Failure ? .later : .refused, "\(error)")
        }
        let now = SystemClock.wall
        let request = channel.request(message, at: now, sheet: sheet)
        var attempt =
            channel.type == .sendmail
            ? await mail(request.body, to: message.address.recipient)
            : await call(request, channel, to: message.address.recipient)
        if message.isTest { attempt.request = channel.masked.request(message, at: now).text }
        return attempt
    }

    private func call(
        _ request: ChannelRequest,
        _ channel: Channel,
        to recipient: String
    ) async -> Attempt {
        var call = HTTPCall(
            method: request.method,
            url: request.url,
            headers: request.headers + [("User-Agent", "rota/\(rotaVersion)")],
            body: request.body,
            timeout: Self.patience,
            maximumResponse: 1 << 20
        )
        call.addresses = host.addresses
        if channel.type == .mail {
            var mail = MailEnvelope(from: channel.spec.text("from"), to: recipient)
            mail.login = channel.spec["user"]?.string.map { ($0, channel.spec.text("secret")) }
            mail.demandsTLS = channel.spec["starttls"]?.bool ?? (mail.login != nil)
            call.mail = mail
        }
        // A new connection each time: where a kept one breaks, libcurl sends again and does not say
        // so.
        let client = HTTPClient()
        defer { withExtendedLifetime(client) {} }
        do throws(HTTPClientError) {
            let answer = try await client.send(call)
            return channel.outcome(
                ChannelAnswer(
                    status: answer.status,
                    body: String(decoding: answer.body.prefix(16_384), as: UTF8.self),
                    retryAfter: answer.header("retry-after")
                )
            )
        } catch {
            let outcome: Attempt.Outcome =
                switch error.problem {
                case .cannotResolve, .cannotConnect, .connectTimedOut, .notTrusted: .later
                case .timedOut, .broken, .tooLarge, .cancelled: .unknown
                case _: .refused
                }
            return Attempt(
                outcome,
                "\(HTTPClientError(error.problem, url: Channel.origin(of: request.url)))"
            )
        }
    }

    /// As cron calls it; sendmail(8).
    private func mail(_ text: [UInt8], to recipient: String) async -> Attempt {
        let folders =
            (ProcessVariables.value(of: "PATH") ?? "").split(separator: ":").filter {
                $0.hasPrefix("/")
            } + ["/usr/sbin"]
        guard let program = folders.map({ "\($0)/sendmail" }).first(where: FileStore.exists) else {
            return Attempt(
                .refused,
                "this host has no sendmail; install one, or add a channel of type mail"
            )
        }
        let command = ChildCommand(
            program: program,
            arguments: ["-i", recipient],
            environment: ["PATH": "/usr/sbin:/usr/bin:/bin"],
            input: text.filter { $0 != 0x0D }
        )
        return await withCheckedContinuation { continuation in
            loop.call { run(command) { continuation.resume(returning: $0) } }
        }
    }

    private func run(_ command: ChildCommand, done: @escaping @Sendable (Attempt) -> Void) {
        let state = Mutex<(child: ChildProcess?, said: [UInt8])>((nil, []))
        do throws(SpawnError) {
            let child = try ChildProcess.spawn(command, on: loop) { event in
                if case .output(_, let bytes) = event {
                    state.withLock { $0.said = ($0.said + bytes).suffix(400) }
                }
                guard case .exited(let exit) = event,
                    let child = state.withLock({ $0.child.take() })
                else { return }
                child.closeOutput()
                // It may have left a process that delivers.
                child.leave()
                child.release()
                watch(child.processID, false)
                guard case .code(let code) = exit else {
                    return done(Attempt(.unknown, "sendmail did not end by itself"))
                }
                done(
                    Channel.sendmail.outcome(
                        ChannelAnswer(
                            status: Int(code),
                            body: String(decoding: state.withLock(\.said), as: UTF8.self)
                        )
                    )
                )
            }
            state.withLock { $0.child = child }
            watch(child.processID, true)
            loop.call(at: SystemClock.monotonic.advanced(by: Self.patience)) {
                state.withLock(\.child)?.endTree(.kill)
            }
        } catch { done(Attempt(.later, "\(error)")) }
    }
}
