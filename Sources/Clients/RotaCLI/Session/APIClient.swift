// The API client, which tries a cluster's interchangeable masters in order.

internal import API
internal import ClusterAccess
internal import Fields
internal import Synchronization
internal import Vocabulary

/// The response to a write request.
struct Changed<Response: Payload> {
    let response: Encoded<Response>
    /// The revision of the job list that the change created, if any.
    let revision: String?
}

package final class APIClient: Sendable {
    private struct State {
        /// The masters' URLs: those of the settings, and then those that were learned.
        var urls: [String]
        /// The index of the master that responded last, which is tried first.
        var preferred = 0
        /// The revision of the user's last change, which a master must reach before it responds.
        var minimumRevision: String?
        var missingTenantNote: String?
        var hasNotedHold = false
    }

    private static let newTenantHeader = "Rota-New-Tenant"
    /// The assumed upload rate, by which the timeout is extended for large requests.
    private static let bodyBytesPerSecond = 16 << 10
    private static let retryLimit = 5
    private static let retryAfterLimitSeconds = 5

    /// Whether to ask the user before a change that would create a tenant.
    private let confirmsNewTenants: Bool
    private let timeout: Duration
    private let settings: Settings
    private let system: CommandEnvironment
    private let transport: any APITransport
    private let revisionCache: RevisionCache
    private let knownMasters: KnownMasters?
    private let state: Mutex<State>

    /// Creates a client; `timeout` applies per master, and is extended for large requests.
    init(
        settings: Settings,
        system: CommandEnvironment,
        confirmsNewTenants: Bool = false,
        timeout: Duration = .seconds(15)
    ) {
        self.confirmsNewTenants = confirmsNewTenants
        self.timeout = timeout
        self.settings = settings
        self.system = system
        transport =
            settings.verbosity == .verbose ? TracingTransport(system: system) : system.transport
        revisionCache = RevisionCache(settings: settings, system: system)
        knownMasters = settings.learnsMasters ? KnownMasters(of: settings.cluster, in: system) : nil
        let urls = settings.cluster.urls + (knownMasters?.recall() ?? [])
        state = Mutex(State(urls: urls, minimumRevision: revisionCache.recall()))
    }

    func withTimeout(_ timeout: Duration) -> APIClient {
        APIClient(
            settings: settings,
            system: system,
            confirmsNewTenants: confirmsNewTenants,
            timeout: timeout
        )
    }

    /// The note to print if a master reported the tenant as missing and no change has created it.
    package var missingTenantNote: String? { state.withLock { $0.missingTenantNote } }

    /// Clears ``missingTenantNote``, for use after a change that may have created any tenant.
    func forgetMissingTenant() { state.withLock { $0.missingTenantNote = nil } }

    /// Fetches one page or object, waiting no longer than `deadline`.
    func get<Response>(
        _ endpoint: EndpointRequest<Response>,
        until deadline: Deadline? = nil
    ) async throws(Failure) -> Encoded<Response> {
        try read(await request(endpoint, until: deadline))
    }

    /// Sends a write request, whose revision later reads will wait for.
    ///
    /// `key` is an idempotency key: the change takes effect once, however often it is sent.
    func change<Response>(
        _ endpoint: EndpointRequest<Response>,
        ifVersion version: Int64? = nil,
        key: String? = nil
    ) async throws(Failure) -> Changed<Response> {
        var headers: [(name: String, value: String)] = []
        if let version { headers.append(("If-Match", "\"\(version)\"")) }
        if let key { headers.append(("Idempotency-Key", key)) }
        if let trace = TraceContext(traceparent: system.environment[TraceContext.variable] ?? "") {
            headers.append((TraceContext.header, trace.traceparent))
        }
        return try await change(endpoint, headers: headers)
    }

    /// Sends a write request with a new idempotency key.
    func changeOnce<Response>(
        _ endpoint: EndpointRequest<Response>
    ) async throws(Failure) -> Changed<Response> {
        try await change(endpoint, key: system.clock.uniqueKey())
    }

    /// Sends a replace request on the condition that the object does not exist yet.
    func create<Response>(
        _ endpoint: EndpointRequest<Response>
    ) async throws(Failure) -> Changed<Response> {
        try await change(endpoint, headers: [("If-None-Match", "*")])
    }

    private func change<Response>(
        _ endpoint: EndpointRequest<Response>,
        headers: [(name: String, value: String)]
    ) async throws(Failure) -> Changed<Response> {
        let response: ClientResponse
        do throws(Failure) {
            // This header makes the master refuse to create a tenant, so the user can be asked.
            let refusal = confirmsNewTenants ? [(name: Self.newTenantHeader, value: "refuse")] : []
            response = try await request(endpoint, headers: headers + refusal)
        } catch {
            guard confirmsNewTenants, let tenant = error.newTenant else { throw error }
            try system.requireYes(to: "There is no tenant \(tenant). Create it")
            response = try await request(endpoint, headers: headers)
        }
        if let tenant = response.header(Self.newTenantHeader), settings.verbosity != .quiet {
            let isDryRun = endpoint.query.contains { $0.name == DryRunQuery.name }
            let verb = isDryRun ? "This would create" : "Created"
            system.printError("\(verb) the new tenant \(tenant.sanitized).\n")
            if !isDryRun { system.printError(Tenants.noteOnSharing(by: tenant.sanitized)) }
        }
        let revision = response.header("Rota-Revision")
        if let revision, Revision(revision) != nil {
            state.withLock { $0.minimumRevision = revision }
            revisionCache.remember(revision)
        }
        let written: Encoded<Response> =
            response.body.isEmpty ? Encoded(reading: .null) : try read(response, mayBeEmpty: true)
        return Changed(response: written, revision: revision ?? written.value["rev"]?.string)
    }

    /// Returns the raw response body; `type` is a media type to prefer over JSON.
    func bytes(
        _ endpoint: EndpointRequest<Nothing>,
        preferring type: String?,
        until deadline: Deadline? = nil
    ) async throws(Failure) -> [UInt8] {
        let headers = type.map { [(name: "Accept", value: "\($0), application/json;q=0.9")] } ?? []
        return try await request(endpoint, headers: headers, until: deadline).body
    }

    /// Streams a response to `receive`; returns `nil` if the connection dropped or `deadline`
    /// passed, in which case the caller may retry.
    func stream(
        _ endpoint: EndpointRequest<Nothing>,
        until deadline: Deadline,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(Failure) -> ClientResponse? {
        var reasons: [String] = []
        var lastResponse: ClientResponse?
        for (index, url) in candidates() {
            let call = try makeCall(endpoint, at: url, []) { _ in deadline.remaining }
            let response: ClientResponse
            do throws(APITransportError) {
                response = try await transport.stream(call, receive: receive)
            } catch {
                reasons.append("\(url.withoutCredentials): \(error.reason)")
                if case .cut = error { return nil }
                continue
            }
            if (200..<300).contains(response.status) {
                state.withLock { $0.preferred = index }
                return response
            }
            guard (502...504).contains(response.status) else { throw Failure(response: response) }
            lastResponse = response
        }
        if let lastResponse { throw Failure(response: lastResponse) }
        guard await findMoreMasters(until: deadline) else { throw unreachable(reasons) }
        return try await stream(endpoint, until: deadline, receive: receive)
    }

    /// Sends a request to each master in turn until one responds, and throws unless it succeeds.
    ///
    /// A write is not repeated on another master once it may have been received.
    private func request<Response>(
        _ endpoint: EndpointRequest<Response>,
        headers: [(name: String, value: String)] = [],
        until deadline: Deadline? = nil
    ) async throws(Failure) -> ClientResponse {
        var reasons: [String] = []
        var lastResponse: ClientResponse?
        var wasInterrupted = false
        for (index, url) in candidates() {
            let call = try makeCall(endpoint, at: url, headers) { bodyBytes in
                let limit = timeout + .seconds(bodyBytes / Self.bodyBytesPerSecond)
                return min(limit, deadline?.remaining ?? limit)
            }
            let response: ClientResponse
            do throws(APITransportError) {
                response = try await send(call)
            } catch {
                reasons.append("\(url.withoutCredentials): \(error.reason)")
                if case .cut(let reason) = error, endpoint.method != .get {
                    throw Failure(
                        .unreachable,
                        "The connection to \(url.withoutCredentials) was lost before it responded",
                        why: "\(reason). The change may or may not have been applied.",
                        next: "check whether the change was applied before you retry"
                    )
                }
                if case .cut = error { wasInterrupted = true }
                continue
            }
            state.withLock { $0.preferred = index }
            recordTenantHeaders(in: response)
            knownMasters?.learn(from: response)
            noteHold(in: response)
            if (200..<300).contains(response.status) { return response }
            // A 400 for a GET can come only from the user's arguments, so it is a usage error.
            if endpoint.method == .get, response.status == 400 {
                throw Failure(response: response).withUsageExitCode
            }
            guard endpoint.method == .get, (502...504).contains(response.status) else {
                throw Failure(response: response)
            }
            lastResponse = response
        }
        if let lastResponse { throw Failure(response: lastResponse) }
        if await findMoreMasters(until: deadline) {
            return try await request(endpoint, headers: headers, until: deadline)
        }
        guard wasInterrupted else { throw unreachable(reasons) }
        throw Failure(
            .unreachable,
            "The master's response was cut off",
            why: reasons.joined(separator: "; ").sanitized,
            next: "run the command again"
        )
    }

    /// Asks this host's node for the masters, and returns whether it named any that were unknown.
    private func findMoreMasters(until deadline: Deadline?) async -> Bool {
        guard let knownMasters, let node = knownMasters.localNode else { return false }
        // If the node fails too, the caller reports why the masters did.
        let response = await ifSuccessful {
            let limit = min(timeout, deadline?.remaining ?? timeout)
            return try await send(makeCall(Endpoints.nodeStatus(), at: node, []) { _ in limit })
        }
        let named = response.map { knownMasters.learn(from: $0) } ?? []
        return state.withLock { state in
            let new = named.filter { !state.urls.contains($0) }
            if !new.isEmpty { state.preferred = state.urls.count }
            state.urls += new
            return !new.isEmpty
        }
    }

    private func recordTenantHeaders(in response: ClientResponse) {
        if response.header(Self.newTenantHeader) != nil {
            state.withLock { $0.missingTenantNote = nil }
        } else if let name = response.header("Rota-No-Tenant") {
            let next = response.header("Rota-Near-Tenant").map { ": did you mean \($0)?" }
            let note = "note: there is no tenant \(name)\(next ?? "; see rota tenant list")"
            state.withLock { $0.missingTenantNote = note.sanitized }
        }
    }

    /// Says once that the cluster is on hold, before the command waits for a run or a message.
    private func noteHold(in response: ClientResponse) {
        guard response.header(Endpoints.holdHeader) != nil, settings.describesWork else { return }
        let wasNoted = state.withLock { exchange(&$0.hasNotedHold, with: true) }
        guard !wasNoted else { return }
        system.printError("Nothing starts and no message is sent until: rota cluster release\n")
    }

    /// Sends `call`, retrying a few times on a 429 with a `Retry-After` of a few seconds.
    private func send(_ call: APICall) async throws(APITransportError) -> ClientResponse {
        for _ in 0..<Self.retryLimit {
            let response = try await transport.send(call)
            guard response.status == 429, let wait = Int(response.header("Retry-After") ?? ""),
                (0...Self.retryAfterLimitSeconds).contains(wait)
            else { return response }
            await system.clock.wait(.seconds(wait))
        }
        return try await transport.send(call)
    }

    /// Returns the masters to try, starting with the one that responded last.
    private func candidates() -> [(index: Int, url: String)] {
        let (urls, first) = state.withLock { (Array($0.urls.enumerated()), $0.preferred) }
        return (urls[first...] + urls[..<first]).map { ($0.offset, $0.element) }
    }

    private func makeCall<Response>(
        _ endpoint: EndpointRequest<Response>,
        at master: String,
        _ headers: [(name: String, value: String)],
        timeout: (_ bodyBytes: Int) -> Duration?
    ) throws(Failure) -> APICall {
        var headers = headers
        if !headers.contains(where: { $0.name == "Accept" }) {
            headers.append(("Accept", "application/json, application/problem+json, */*;q=0.5"))
        }
        headers.append(("User-Agent", "rota/\(rotaVersion)"))
        // This asks for the masters' addresses; `?1` is true in an HTTP structured field.
        if knownMasters != nil { headers.append((Endpoints.mastersHeader, "?1")) }
        if settings.isTenantNamed { headers.append((Endpoints.onlyTenantHeader.name, "1")) }
        if let token = try settings.token.get() {
            headers.append(("Authorization", "Bearer \(token)"))
        }
        if let revision = state.withLock({ $0.minimumRevision }) {
            headers.append(("Rota-Min-Revision", revision))
        }
        if endpoint.body != nil {
            let type =
                endpoint.method == .patch ? "application/merge-patch+json" : "application/json"
            headers.append(("Content-Type", type))
        }
        let body = endpoint.body.map { Wire.bytes($0) } ?? []
        return APICall(
            method: endpoint.method.rawValue,
            url: master + endpoint.path + query(endpoint.query),
            headers: headers,
            body: body,
            timeout: timeout(body.count),
            trust: settings.cluster.authority.map { .authority($0) } ?? .system
        )
    }

    private func query(_ items: [(String, String)]) -> String {
        let tenant = settings.cluster.tenant.map { [("tenant", $0)] } ?? []
        let all = (items + tenant).map { name, value in "\(name)=\(PercentCoding.encode(value))" }
        return all.isEmpty ? "" : "?" + all.joined(separator: "&")
    }

    /// Decodes the body of `response`.
    ///
    /// - Throws: If the response is not from Rota; lenient decoding would hide that.
    private func read<Response>(
        _ response: ClientResponse,
        mayBeEmpty: Bool = false
    ) throws(Failure) -> Encoded<Response> {
        let value = Wire.value(response.body)
        let hasRotaHeader = response.headers.contains { $0.name.lowercased().hasPrefix("rota-") }
        // A response is taken for Rota's by its headers or by the shape of its body.
        let isAllowedEmpty = mayBeEmpty && value == .object([:])
        guard let value, hasRotaHeader || isAllowedEmpty || Response.resembles(value) else {
            throw Failure(
                value == nil
                    ? "The master's response is not JSON" : "The response did not come from Rota",
                why: "Is \(settings.cluster.shownURLs.joined(separator: ", ")) a rota-master?",
                next: "rota context show"
            )
        }
        return Encoded(reading: value)
    }

    private func unreachable(_ reasons: [String]) -> Failure {
        Failure(
            .unreachable,
            "No master can be reached",
            why: reasons.joined(separator: "; ").sanitized,
            next: "rota context show, or ROTA_URL=http://host:8470 rota …"
                + (settings.cluster == .standard ? ". To start a local test cluster: rota dev" : "")
        )
    }
}
