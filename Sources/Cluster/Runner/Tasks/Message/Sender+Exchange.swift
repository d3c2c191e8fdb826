// The HTTP or SMTP requests of one attempt to send a message to a chat or mail service (a channel).

internal import HTTPClient
internal import Messages
internal import Platform
internal import Vocabulary

extension Sender {
    /// Sends a request and any follow-up of the same attempt, within ``Sender/timeout``.
    struct Exchange: Sendable {
        /// How much of a response is examined.
        private static let responseBytes = 16_384

        /// How long to wait for a channel's redundant servers (replicas) once one has accepted.
        ///
        /// A channel makes one attempt at a time, so a hung replica would delay all alerts.
        private static let replicaGrace = Duration.seconds(1)

        let sender: Sender
        /// The delivery, with its channel's secrets already resolved.
        let delivery: MessageDelivery
        let identity: HTTPIdentity
        let end = SystemClock.monotonic + Sender.timeout

        private var channel: Channel { delivery.channel }

        func send(_ request: ChannelRequest) async -> Attempt {
            if let refusal = request.refusal { return Attempt(.refused, refusal) }
            if channel.type == .mail { return await mail(request) }
            guard channel.replicaURLs.isEmpty else { return await sendToReplicas(request) }
            let result = await perform(call(request))
            var first = attempt(of: result)
            guard case .success(let response) = result else { return first }
            if response.status >= 400, let proxy = sender.host.proxy.proxy(for: request.url) {
                first = first.prefixing("through the proxy \(proxy)")
            }
            guard let followUp = channel.followUp(to: response, for: delivery.message)
            else { return first }
            return followUp.outcome(first: first, second: await send(followUp))
        }

        private func send(_ followUp: FollowUp) async -> Attempt {
            switch followUp {
            case .resend(let request, _):
                if let expired = delivery.expiredAttempt(at: SystemClock.monotonic) {
                    return expired
                }
                return attempt(of: await perform(call(request)))
            // This request notifies no one, so the delivery deadline does not apply.
            case .resolveTest(let request): return attempt(of: await perform(call(request)))
            }
        }

        /// Sends `request` to all of the channel's servers at once, and combines the outcomes.
        private func sendToReplicas(_ request: ChannelRequest) async -> Attempt {
            let attempts = await withTaskGroup(of: Attempt?.self) { group in
                let urls = [request.url] + channel.replicaURLs
                for url in urls {
                    var call = call(request)
                    call.url = url
                    group.addTask { [call] in attempt(of: await perform(call)) }
                }
                var attempts: [Attempt] = []
                // A `nil` comes from the timer that a success starts, and ends the wait.
                for await attempt in group {
                    if let attempt { attempts.append(attempt) }
                    if attempt == nil || attempts.count == urls.count { group.cancelAll() }
                    guard attempt?.outcome == .sent else { continue }
                    _ = group.addTaskUnlessCancelled {
                        await Task.pause(for: Self.replicaGrace)
                        return nil
                    }
                }
                return attempts
            }
            return Attempt(ofReplicas: attempts) ?? .blank
        }

        /// Sends mail by SMTP; unless STARTTLS is required, accepts any certificate or no TLS.
        ///
        /// - SeeAlso: RFC 7435, section 3.
        private func mail(_ request: ChannelRequest) async -> Attempt {
            let recipient = Mailbox(address: delivery.message.address.recipient)
            var envelope = MailEnvelope(
                from: channel.sender?.address ?? "",
                to: recipient?.address ?? ""
            )
            envelope.login = channel.spec.user.map { ($0, channel.secret) }
            envelope.clientName = sender.hostName
            if channel.requiresTLS { envelope.startTLS = .required }
            if channel.prefersTLS { envelope.startTLS = .whereOffered }
            var first = call(request)
            first.mail = envelope
            first.identity.skipsServerVerification = channel.prefersTLS
            let result = await perform(first)
            guard case .failure(let error) = result, case .offeredTLSFailed = error.kind else {
                return attempt(of: result)
            }
            envelope.startTLS = .never
            var second = call(request)
            second.mail = envelope
            // Retry without TLS even past the delivery's deadline, which a hung handshake exceeds.
            let unencrypted = attempt(of: await perform(second))
            return unencrypted.prefixing("unencrypted, because STARTTLS failed")
        }

        private func call(_ request: ChannelRequest) -> HTTPCall {
            var call = HTTPCall(
                method: request.method,
                url: Channel.escaped(request.url),
                headers: request.headers + [("User-Agent", "rota/\(rotaVersion)")],
                body: request.body,
                timeout: timeLeft,
                maximumResponse: 1 << 20,
                identity: identity
            )
            call.addresses = sender.host.addresses
            call.proxy = sender.host.proxy
            return call
        }

        /// The remaining time, rounded to seconds because error messages quote it.
        private var timeLeft: Duration {
            .seconds(max(1, SystemClock.monotonic.duration(to: end).inSeconds.rounded()))
        }

        private func perform(_ call: HTTPCall) async -> Result<ChannelResponse, HTTPClientError> {
            // Use a new connection each time: if a reused one breaks, libcurl silently resends.
            let client = HTTPClient()
            defer { withExtendedLifetime(client) {} }
            do throws(HTTPClientError) {
                let response = try await client.send(call)
                let body = response.body.prefix(Self.responseBytes)
                return .success(
                    ChannelResponse(
                        status: response.status,
                        body: String(decoding: body, as: UTF8.self),
                        retryAfter: response.header("retry-after"),
                        at: SystemClock.wall
                    )
                )
            } catch {
                let origin = Channel.shownOrigin(of: call.url)
                return .failure(HTTPClientError(error.kind, url: origin, proxy: error.proxy))
            }
        }

        private func attempt(of result: Result<ChannelResponse, HTTPClientError>) -> Attempt {
            switch result {
            case .success(let response): channel.outcome(response)
            case .failure(let error):
                // Another node may have a proxy that works.
                if error.proxy != nil, case .cannotConnect = error.kind {
                    .hostFailure(.later, channel.masking("\(error)"))
                } else {
                    Attempt(error.kind, channel.masking("\(error)"))
                }
            }
        }
    }
}

extension Attempt {
    /// The outcome of an attempt whose request got no response.
    init(_ problem: HTTPClientError.Kind, _ message: String) {
        switch problem {
        case .forbiddenAddress: self = .hostFailure(.refused, message)
        // A firewall that drops a closed network's outbound traffic appears as a timeout.
        case .cannotResolve, .noRoute, .connectTimedOut: self = .hostFailure(.later, message)
        case .cannotConnect, .notTrusted, .offeredTLSFailed: self.init(.later, message)
        case .timedOut, .broken, .tooLarge, .cancelled: self.init(.unknown, message)
        case .malformedURL, .unsupportedScheme, .unsendable, .unusableCertificate,
            .tooManyRedirects:
            self.init(.refused, message)
        }
    }
}
