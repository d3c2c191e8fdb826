internal import API
package import HTTPClient
internal import LockLease
package import HTTPService
package import Operations
internal import Vocabulary

/// Authorises requests and dispatches them through a table; no route checks access itself.
///
/// A response lasts no longer than the rights of its caller: see ``OpenResponse``.
package struct Router: Sendable {
    package typealias Identify = @Sendable (HTTPRequest) async throws -> Principal

    /// The longest forwarded address that is kept; valid ones are shorter.
    private static let addressLength = 64

    package let routes: [Route]
    /// The addresses of reverse proxies whose `X-Forwarded-For` header is trusted.
    package var trustedProxies: [AddressRange] = []
    /// Serves the APIs of other products that Rota emulates; returns `nil` for any other request.
    ///
    /// It is tried before the routes. It must authenticate its callers itself, and bind the
    /// response to their rights.
    package var compatHandler: @Sendable (HTTPRequest, OpenResponse) async -> HTTPResponse? = {
        _,
        _ in nil
    }
    /// Looks up which tenants were removed and recreated.
    package var tenancy: Tenancy?
    /// Checks whether a tenant is missing, and suggests the one that may be meant.
    package var missingTenant: @Sendable (String) async -> MissingTenant? = { _ in nil }
    /// Lists the masters for callers that ask with ``Endpoints/mastersHeader``; `nil` without TLS.
    package var masters: (@Sendable () async -> [String])?
    /// Whether the cluster is on hold, which the responses to changes say.
    package var isOnHold: @Sendable () async -> Bool = { false }
    private let watch = AccessWatch()
    private let shares: ConnectionShares
    private let patterns: [PathPattern]
    private let identify: Identify
    private let hasTenant: @Sendable (String) async -> Bool
    private let finish: @Sendable (HTTPRequest, HTTPResponse) -> HTTPResponse

    /// - Parameters:
    ///   - routes: Tried in order; the first match handles the request.
    ///   - identify: Authenticates the caller.
    ///   - hasTenant: Whether data exists for a tenant whose name is no longer valid.
    ///   - shares: The limits on connections.
    ///   - finish: Adds the parts common to every response, and counts it.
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

    package func respond(_ request: HTTPRequest) async -> HTTPResponse {
        var request = request
        // Each proxy appends its client, so follow the entries back only through trusted proxies.
        var hops = request.headers.filter { $0.name == "x-forwarded-for" }.flatMap {
            $0.value.split { $0 == "," || $0 == " " }
        }
        while trustedProxies.contains(where: { $0.contains(request.peer) }),
            let hop = hops.popLast()
        {
            request.peer = String(hop.prefix(Self.addressLength))
        }
        let open = OpenResponse(watchedBy: watch, slot: RequestSlot(among: shares))
        let response = await open.response { [request] in
            let translated = await compatHandler(request, open)
            open.slot.release()  // Only the compatibility handler uses this slot.
            if let translated { return translated }
            do { return try await dispatch(request, open) } catch {
                return error.problem.response
            }
        }
        return finish(request, response)
    }

    private func dispatch(
        _ request: HTTPRequest,
        _ open: OpenResponse
    ) async throws -> HTTPResponse {
        let method = request.method == "HEAD" ? "GET" : request.method
        var otherMethods: Set<String> = []
        let path = PathPattern(request.path)
        for index in patterns.indices {
            guard let captures = patterns[index].match(path) else { continue }
            let route = routes[index]
            guard route.method == method else {
                otherMethods.insert(route.method)
                continue
            }
            return try await call(route, request, captures, open)
        }
        // Do not reveal to unauthenticated callers which paths exist.
        guard try await identify(request) != .anonymous else { throw Self.notSignedIn }
        guard otherMethods.isEmpty else { return Self.wrongMethod(request, otherMethods) }
        if request.path.hasPrefix("/v1/work:") {
            throw Problems.requests.workersAskNodes()
        }
        throw Problems.requests.noSuchRoute(request.path)
    }

    private func call(
        _ route: Route,
        _ request: HTTPRequest,
        _ captures: [String: String],
        _ open: OpenResponse
    ) async throws -> HTTPResponse {
        // Open routes ignore credentials, because gateways send theirs with every call.
        guard route.access != .open else {
            return try await route.handler(
                Call(request: request, principal: .anonymous, tenant: "", captures: captures)
            )
        }
        let principal = try await identify(request)
        guard principal != .anonymous else { throw Self.notSignedIn }
        let credential = principal.session ?? request.header("authorization") ?? ""
        open.bind(to: principal, credential: credential) { [identify] in
            try await identify(request)
        }
        let wanted = captures["tenant"] ?? request.parameter("tenant")
        let wantsAllTenants = wanted == "*"
        let namedTenant = wantsAllTenants ? nil : wanted
        let tenant = namedTenant ?? principal.defaultTenant
        try principal.require(route.access, in: tenant)
        let filter = principal.filter(in: tenant)
        try Self.require([captures["name"], request.parameter("job")], within: filter, route)
        try await checkName(of: wanted, principal, route)
        let call = Call(
            request: request,
            principal: principal,
            tenant: tenant,
            isForAllTenants: wantsAllTenants && principal.clusterRole != nil && !filter.isLimited,
            captures: captures,
            body: try route.document(of: request)
        )
        var response: HTTPResponse
        do {
            let isAbandoned = { @Sendable in route.method == "GET" && request.isAbandoned() }
            response = try await ReadRequest.run(until: isAbandoned) {
                try await Editor.$suggestable.withValue(filter) {
                    try await respond(call, by: route).asYAML(ifWantedBy: request)
                }
            }
        } catch {
            response = error.problem.response
        }
        await flagMissingTenant(in: &response, to: call, route)
        if route.method != "GET", await isOnHold() {
            response.headers.append((Endpoints.holdHeader, "?1"))  // True, as in RFC 8941.
        }
        if request.header(Endpoints.mastersHeader.lowercased()) != nil, let masters {
            let addresses = await masters().joined(separator: ",")
            if !addresses.isEmpty { response.headers.append((Endpoints.mastersHeader, addresses)) }
        }
        return response
    }

    /// Refuses a request that names an object outside the caller's app, whether or not it exists.
    ///
    /// The routes of timers and workers also admit the jobs that the app runs, and so check that.
    private static func require(
        _ names: [String?],
        within filter: AppFilter,
        _ route: Route
    ) throws {
        guard let app = filter.app, case .role = route.access else { return }
        let isWithinApp = names.compactMap(\.self).allSatisfy(filter.admits)
        guard isWithinApp else { throw Problems.apps.tokenForApp(app) }
    }

    /// Rejects an invalid tenant name, and `*` on a route that cannot list all tenants.
    private func checkName(
        of tenant: String?,
        _ principal: Principal,
        _ route: Route
    ) async throws {
        guard let tenant else { return }
        if principal.roles[tenant] != nil || ObjectKey.isValid(name: tenant) { return }
        if tenant == "*" {
            if route.listsAllTenants { return }
            throw Problems.requests.oneTenantOnly()
        }
        // An older release accepted any name; what it left can still be read and removed.
        guard await hasTenant(tenant) else {
            throw Problems.requests.tenantNameInvalid(String(tenant.prefix(140)).sanitized)
        }
    }

    private static func wrongMethod(_ request: HTTPRequest, _ others: Set<String>) -> HTTPResponse {
        let methods = others.sorted()
        let problem = Problems.requests.methodNotHere(request.method, request.path, methods)
        // RFC 9110, 15.5.6 and 9.3.2: a path that allows GET also allows HEAD.
        let allowed = ((others.contains("GET") ? ["HEAD"] : []) + methods).sorted()
        var response = problem.response
        response.headers.append((name: "Allow", value: allowed.joined(separator: ", ")))
        return response
    }

    private static let notSignedIn = Problems.callers.tokenMissing()
}
