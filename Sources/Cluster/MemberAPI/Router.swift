// From a request to the one function that answers it, with authorisation on the way.

internal import LockLease
internal import Manifests
package import HTTPService
package import Operations
internal import Vocabulary

/// Answers requests by a table of routes; no route checks access itself.
///
/// An answer lasts no longer than the rights of its caller: see ``OpenAnswer``.
package struct Router: Sendable {
    package typealias Identify = @Sendable (HTTPRequest) async throws(Problem) -> Principal

    package let routes: [Route]
    /// The addresses of reverse proxies that say truly whom they pass a request on for.
    package var trustedProxies: Set<String> = []
    /// Asked first; it answers other protocols, identifies their callers, and ties answers to them.
    package var foreign: @Sendable (HTTPRequest, OpenAnswer) async -> HTTPResponse? = { _, _ in nil
    }
    /// Tells which tenants were removed and made anew.
    package var tenancy: Tenancy?
    /// Tells that a tenant is not there, and which one may be meant.
    package var missingTenant: @Sendable (String) async -> MissingTenant? = { _ in nil }
    private let watch = AccessWatch()
    private let shares: ConnectionShares
    private let patterns: [PathPattern]
    private let identify: Identify
    private let hasTenant: @Sendable (String) async -> Bool
    private let finish: @Sendable (HTTPRequest, HTTPResponse) -> HTTPResponse

    /// - Parameters:
    ///   - routes: Tried in order; the first that fits answers.
    ///   - identify: Tells who asks.
    ///   - hasTenant: Whether there is anything of a tenant whose name cannot be one any more.
    ///   - shares: Of the connections.
    ///   - finish: Adds what every answer carries, and counts.
    package init(
        routes: [Route],
        identify: @escaping Identify,
        hasTenant: @escaping @Sendable (String) async -> Bool = { _ in false },
        shares: ConnectionShares = ConnectionShares(),
        finish: @escaping @Sendable (HTTPRequest, HTTPResponse) -> HTTPResponse
    ) {
        self.routes = routes.map(shares.guarding)
        patterns = routes.map { PathPattern($0.pattern) }
        self.shares = shares
        self.identify = identify
        self.hasTenant = hasTenant
        self.finish = finish
    }

    package func answer(_ request: HTTPRequest) async -> HTTPResponse {
        var request = request
        // Each proxy adds its client at the end; what stands before that, anybody may have written.
        var hops = request.headers.filter { $0.name == "x-forwarded-for" }.flatMap {
            $0.value.split { $0 == "," || $0 == " " }
        }
        while trustedProxies.contains(request.peer), let hop = hops.popLast() {
            request.peer = String(hop.prefix(64))
        }
        let open = OpenAnswer(watchedBy: watch, place: RequestPlace(among: shares))
        let response = await open.response { [request] in
            let translated = await foreign(request, open)
            open.place.release()
            if let translated { return translated }
            do throws(Problem) { return try await dispatch(request, open) } catch {
                return error.response
            }
        }
        return finish(request, response)
    }

    private func dispatch(
        _ request: HTTPRequest,
        _ open: OpenAnswer
    ) async throws(Problem) -> HTTPResponse {
        let method = request.method == "HEAD" ? "GET" : request.method
        var others: Set<String> = []
        let path = PathPattern(request.path)
        for (route, pattern) in zip(routes, patterns) {
            guard let captures = pattern.match(path) else { continue }
            guard route.method == method else {
                others.insert(route.method)
                continue
            }
            return try await call(route, request, captures, open)
        }
        // Who is not signed in does not learn which paths exist.
        guard try await identify(request) != .anonymous else { throw Self.notSignedIn }
        guard others.isEmpty else { return Self.wrongMethod(request, others) }
        if request.path.hasPrefix("/v1/work:") {
            throw Refusals.requests.workersAskNodes()
        }
        throw Refusals.requests.noSuchRoute(request.path)
    }

    private func call(
        _ route: Route,
        _ request: HTTPRequest,
        _ captures: [String: String],
        _ open: OpenAnswer
    ) async throws(Problem) -> HTTPResponse {
        // What is open to all does not look at who asks: gateways sign in everywhere they call.
        guard route.access != .open else {
            return try await route.answer(
                Call(request: request, principal: .anonymous, tenant: "", captures: captures)
            )
        }
        let principal = try await identify(request)
        guard principal != .anonymous else { throw Self.notSignedIn }
        let credential = principal.session ?? request.header("authorization") ?? ""
        open.tie(to: principal, credential: credential) { [identify] () async throws(Problem) in
            try await identify(request)
        }
        let wanted = captures["tenant"] ?? request.parameter("tenant")
        let tenant = wanted == "*" ? principal.home : wanted ?? principal.home
        try principal.demand(route.access, in: tenant)
        try Self.demandApp(of: principal, route, captures)
        try await checkName(of: wanted, principal, route)
        let call = Call(
            request: request,
            principal: principal,
            tenant: tenant,
            isForAllTenants: wanted == "*" && principal.clusterRole != nil,
            captures: captures,
            body: try route.document(of: request)
        )
        return try await notingMissingTenant(of: call, route) { () async throws(Problem) in
            try await ReadRequest.run(until: { route.method == "GET" && request.isAbandoned() }) {
                () async throws(Problem) in
                try await answer(call, by: route).asYAML(ifWantedBy: request)
            }
        }
    }

    /// A token of an app reaches its jobs by their names; whoever finds a run looks at its job.
    private static func demandApp(
        of principal: Principal,
        _ route: Route,
        _ captures: [String: String]
    ) throws(Problem) {
        if case .roleOrApp = route.access { return }
        guard let app = principal.scope?.app, ![.signedIn, .worker].contains(route.access),
            !route.pattern.hasPrefix("/v1/runs/{id}")
        else { return }
        guard route.pattern.hasPrefix("/v1/jobs/{name}"),
            TokenScope.app(app, reaches: captures["name"] ?? "")
        else {
            throw Refusals.callers.tokenForApp(app)
        }
    }

    private func checkName(
        of tenant: String?,
        _ principal: Principal,
        _ route: Route
    ) async throws(Problem) {
        guard let tenant, principal.roles[tenant] == nil, !ObjectKey.isValid(name: tenant) else {
            return
        }
        if tenant == "*" {
            if route.listsAllTenants { return }
            throw Refusals.requests.oneTenantOnly()
        }
        // Of a release that took any name, things may be left; they can be read and removed.
        guard await hasTenant(tenant) else {
            throw Refusals.requests.tenantNameInvalid(String(tenant.prefix(140)).plain)
        }
    }

    private static func wrongMethod(_ request: HTTPRequest, _ others: Set<String>) -> HTTPResponse {
        let methods = others.sorted()
        let problem = Refusals.requests.methodNotHere(request.method, request.path, methods)
        // RFC 9110, 15.5.6 and 9.3.2: what can be got can be asked about.
        let allowed = ((others.contains("GET") ? ["HEAD"] : []) + methods).sorted()
        var response = problem.response
        response.headers.append((name: "Allow", value: allowed.joined(separator: ", ")))
        return response
    }

    private static let notSignedIn = Refusals.callers.tokenMissing()
}
