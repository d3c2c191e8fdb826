// Requests to etcd: endpoint selection, timeouts, authentication and response validation.

internal import HTTPClient
internal import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// A client of etcd's v3 JSON gateway.
///
/// Each has one connection pool and one libcurl thread; renewals use a separate gateway. Every
/// response must come from the same cluster, and must not be behind an earlier response.
final class EtcdGateway: Sendable {
    /// The state derived from earlier responses.
    private struct State {
        var endpoints: EndpointSelector
        var clockBound = ServerClockBound()
        var token: String?
        /// The last refused sign-in, cached because each repetition costs etcd a slow hash.
        var refusal: (request: [UInt8], error: GatewayError, until: ContinuousClock.Instant)?
        /// The highest revision seen in any response.
        var revision: Int64 = 0
        var random = SeededGenerator(seed: SecureRandom.seed())
    }

    /// The effect that a request may have had if its response is lost.
    enum Effect {
        case none
        case writes
    }

    /// How long a refused sign-in is not sent again.
    private static let refusalLifetime = Duration.seconds(3)

    let settings: EtcdSettings
    let client: HTTPClient
    private let callTimeout: Duration
    private let state: Mutex<State>

    /// Creates a gateway that waits at most `callTimeout` for each full response.
    init(_ settings: EtcdSettings, callTimeout: Duration) {
        self.settings = settings
        self.callTimeout = callTimeout
        client = HTTPClient()
        let first = Int(SecureRandom.seed() % UInt64(max(1, settings.endpoints.count)))
        state = Mutex(State(endpoints: EndpointSelector(settings.endpoints, first: first)))
    }

    /// This machine's time, but no later than etcd's can be, judging by its `Date` headers.
    var clock: Instant {
        if let clock = settings.clock { return clock() }
        let (wall, now) = (SystemClock.wall, SystemClock.monotonic)
        return state.withLock { $0.clockBound.bounded(wall, at: now) }
    }

    /// Forgets the highest etcd revision seen, so that responses with a lower one are accepted.
    ///
    /// They are otherwise rejected as a sign that etcd was restored from a backup, so the caller
    /// must check for that itself.
    func resetRevision() {
        state.withLock { $0.revision = 0 }
    }

    // MARK: Calls

    func transact(_ transaction: EtcdTransaction) async throws(GatewayError) -> TransactionResponse
    {
        var writer = GatewayWriter(capacity: 4_096)
        writer.write(transaction)
        let effect: Effect = transaction.writes ? .writes : .none
        return try await call("/v3/kv/txn", writer.bytes, effect) { scanner in
            let response = try scanner.transactionResponse()
            return (response.header, response)
        }
    }

    func read(_ range: KeyRange) async throws(GatewayError) -> (RangeResponse, revision: Int64) {
        var writer = GatewayWriter()
        writer.write(range)
        return try await call("/v3/kv/range", writer.bytes, .none) { scanner in
            let (header, response) = try scanner.rangeResponse()
            return (header, (response, header.revision ?? 0))
        }
    }

    /// Sends `body` to each member in turn, until one responds or may have applied the request.
    func call<Answer: Sendable>(
        _ path: String,
        _ body: [UInt8],
        _ effect: Effect,
        read: (inout GatewayScanner) throws -> (EtcdResponseHeader, Answer)
    ) async throws(GatewayError) -> Answer {
        var failure = GatewayError.notDone("no etcd member was contacted")
        var hasRetriedSignIn = false
        var attempt = 0
        while attempt < settings.endpoints.count {
            let (endpoint, isVerified) = nextEndpoint()
            do throws(GatewayError) {
                if !isVerified { try await verify(endpoint) }
                return try await request(endpoint, path, body, read)
            } catch {
                failure = effect == .none ? error.asReadError : error  // A read may be repeated.
                // A restart invalidates all tokens, and some etcd builds then drop the connection
                // instead of reporting an invalid token.
                if case .lost(let why) = error, settings.user != nil {
                    let hadToken = state.withLock { $0.token.take() != nil }
                    if hadToken, effect == .none { failure = .unauthenticated(why) }
                }
            }
            switch failure {
            case .notDone:
                recordFailure(endpoint)
                attempt += 1
            case .lost:
                // Send any retry to another member, but let the caller decide whether to retry.
                recordFailure(endpoint)
                throw failure
            case .unauthenticated where !hasRetriedSignIn && settings.user != nil:
                hasRetriedSignIn = true
                state.withLock { $0.token = nil }
            default: throw failure
            }
        }
        throw failure
    }

    /// Returns the endpoint to use; `isKnown` means it is verified to be in the expected cluster.
    func nextEndpoint() -> (name: String, isKnown: Bool) {
        let now = SystemClock.monotonic
        return state.withLock { $0.endpoints.next(at: now) }
    }

    private func recordFailure(_ endpoint: String) {
        let now = SystemClock.monotonic
        state.withLock { state in
            let jitter = Double.random(in: 0...1, using: &state.random)
            state.endpoints.recordFailure(endpoint, at: now, jitter: jitter)
        }
    }

    /// Verifies, before any write to it, that a member is in the expected cluster and not behind.
    ///
    /// It uses a linearizable read, whose revision is the newest acknowledged to any client.
    private func verify(_ endpoint: String) async throws(GatewayError) {
        var writer = GatewayWriter()
        let key = EtcdKey(settings.prefix + "/m/store")
        writer.write(KeyRange(start: key, content: .countOnly))
        do throws(GatewayError) {
            try await request(endpoint, "/v3/kv/range", writer.bytes) { scanner in
                (try scanner.rangeResponse().header, ())
            }
        } catch {
            throw error.asReadError
        }
    }

    private func request<Answer>(
        _ endpoint: String,
        _ path: String,
        _ body: [UInt8],
        _ read: (inout GatewayScanner) throws -> (EtcdResponseHeader, Answer)
    ) async throws(GatewayError) -> Answer {
        let sentAt = SystemClock.monotonic
        let before = state.withLock { $0.revision }
        let token = try await token(from: endpoint)
        let response = try await post(httpCall(endpoint, path, body, token))
        guard response.status == 200 else {
            throw GatewayError(status: response.status, body: response.body, from: endpoint)
        }
        var scanner = GatewayScanner(response.body)
        let header: EtcdResponseHeader
        let result: Answer
        do {
            (header, result) = try read(&scanner)
        } catch {
            let expected = (error as? GatewayParseError)?.expected ?? "\(error)"
            throw .lost("\(endpoint) did not send a valid etcd response: expected \(expected)")
        }
        try validate(header, from: endpoint, since: before)
        if let date = response.header("date").flatMap(Instant.init(httpDate:)) {
            state.withLock { $0.clockBound.record(date, ofRequestSentAt: sentAt) }
        }
        return result
    }

    /// Records a response's header, and throws if it is from another cluster or an older revision.
    private func validate(
        _ header: EtcdResponseHeader,
        from endpoint: String,
        since before: Int64
    ) throws(GatewayError) {
        let isOurs = state.withLock {
            $0.endpoints.recordSuccess(endpoint, cluster: header.cluster)
        }
        guard isOurs else {
            let cluster = state.withLock { $0.endpoints.cluster }
            throw .refused(
                """
                \(endpoint) belongs to the etcd cluster \(header.cluster), but the other endpoints \
                in the store's URL belong to \(cluster ?? 0). List members of one cluster only
                """
            )
        }
        // Responses may be reordered, so compare with the revision known when the request was sent.
        guard let revision = header.revision else { return }
        guard revision >= before else {
            throw .lost(
                """
                \(endpoint) is at revision \(revision), but revision \(before) was already seen: \
                it was restored, or lost its latest writes
                """
            )
        }
        state.withLock { $0.revision = max($0.revision, revision) }
    }

    private func post(_ call: HTTPCall) async throws(GatewayError) -> HTTPClientResponse {
        do throws(HTTPClientError) {
            return try await client.send(modified(call) { $0.maximumResponse = 64 << 20 })
        } catch {
            throw GatewayError(error)
        }
    }

    func httpCall(
        _ endpoint: String,
        _ path: String,
        _ body: [UInt8],
        _ token: String?,
        timeout: Duration? = nil
    ) -> HTTPCall {
        var call = HTTPCall(
            method: "POST",
            url: settings.url(of: endpoint, path),
            headers: [("Content-Type", "application/json")],
            body: body,
            timeout: timeout ?? callTimeout,
            connectTimeout: settings.connectTimeout,
            identity: settings.identity,
            proxy: .none
        )
        if let token { call.headers.append(("Authorization", token)) }
        return call
    }

    // MARK: Signing in

    /// Returns the auth token of the configured user, or `nil` if no user is configured.
    func token(from endpoint: String) async throws(GatewayError) -> String? {
        guard settings.user != nil else { return nil }
        if let token = state.withLock({ $0.token }) { return token }
        guard case (let user?, let password) = settings.currentCredentials() else { return nil }
        var writer = GatewayWriter()
        writer.write("{\"name\":")
        writer.write(text: user)
        writer.write(",\"password\":")
        writer.write(text: password ?? "")
        writer.write("}")
        if let refusal = state.withLock({ $0.refusal }), refusal.request == writer.bytes,
            .now < refusal.until
        {
            throw refusal.error
        }
        let response: HTTPClientResponse
        do throws(GatewayError) {
            response = try await post(
                httpCall(endpoint, "/v3/auth/authenticate", writer.bytes, nil)
            )
        } catch {
            throw error.asReadError
        }
        guard response.status == 200 else {
            let error = GatewayError(status: response.status, body: response.body, from: endpoint)
            if case .refused = error {
                state.withLock { $0.refusal = (writer.bytes, error, .now + Self.refusalLifetime) }
            }
            throw error.asReadError
        }
        var scanner = GatewayScanner(response.body)
        let token = ifValid { try scanner.member("token") { try $0.text() } }
        guard let token, !token.isEmpty else {
            throw .notDone("\(endpoint) authenticated \(user) but returned no token")
        }
        state.withLock { $0.token = token }
        return token
    }
}

extension EtcdTransaction {
    /// Whether any branch writes.
    var writes: Bool {
        (success + failure).contains { operation in
            switch operation {
            case .put, .touch, .delete, .deleteAll: true
            case .read: false
            case .nested(let transaction): transaction.writes
            }
        }
    }
}
