// How all routes handle missing, new and recreated tenants.

internal import HTTPService
internal import LockLease
internal import Operations
internal import Vocabulary

extension Router {
    /// In a response, names the tenant just created; in a request, `refuse` forbids creating one.
    private static let newTenantHeader = "Rota-New-Tenant"
    /// Response headers naming the requested tenant that does not exist, and a similar one.
    private static let noTenantHeader = "Rota-No-Tenant"
    private static let nearTenantHeader = "Rota-Near-Tenant"

    /// Adds headers to `response`, even an error, if the tenant of `call` does not exist.
    ///
    /// Status and body are unchanged: scripts read an empty list before they create a tenant.
    func flagMissingTenant(in response: inout HTTPResponse, to call: Call, _ route: Route) async {
        guard Self.mayLackTenant(response, to: call, route) else { return }
        // A role in a tenant implies that it exists, and only a cluster role may learn of others.
        guard call.principal.clusterRole != nil, call.principal.roles[call.tenant] == nil,
            route.access != .cluster, ObjectKey.isValid(name: call.tenant),
            let missing = await missingTenant(call.tenant)
        else { return }
        response.headers.append((name: Self.noTenantHeader, value: call.tenant))
        if let nearest = missing.nearest {
            response.headers.append((name: Self.nearTenantHeader, value: nearest))
        }
    }

    /// Whether to check that the tenant exists.
    ///
    /// False if it was just created or removed, or if the store should be spared another read.
    private static func mayLackTenant(
        _ response: HTTPResponse,
        to call: Call,
        _ route: Route
    ) -> Bool {
        guard response.status < 300 else { return response.status < 500 && response.status != 429 }
        let isRemoval = route.method == "DELETE" && call.captures["tenant"] != nil
        return !isRemoval && !response.headers.contains { $0.name == newTenantHeader }
    }

    /// Runs `route`, and names in a header any tenant that the call created or would create.
    func respond(_ call: Call, by route: Route) async throws -> HTTPResponse {
        guard route.method != "GET" else {
            if route.parameters.contains(where: { $0.name == "since" }) {
                try await checkFeedStart(of: call)
            }
            return try await route.handler(call)
        }
        let options = call.request.header(Self.newTenantHeader)
        guard options == nil || options == "refuse" else {
            throw Problems.requests.newTenantHeaderInvalid(Self.newTenantHeader)
        }
        let tenants = NewTenants(options == nil || call.isDryRun ? .allowed : .refused)
        var response = try await tenants.observe {
            try await route.handler(call)
        }
        if response.status < 300 {
            response.headers += tenants.names.map { (name: Self.newTenantHeader, value: $0) }
        }
        return response
    }

    /// Rejects a feed that would replay the history of a removed tenant with the same name.
    ///
    /// A feed streams job list changes and run events, and `since` holds the position at which to
    /// resume each. It is rejected if either would resume from before the removal, unless the
    /// caller has a cluster-wide role.
    private func checkFeedStart(of call: Call) async throws {
        guard call.principal.clusterRole == nil,
            let since = ifValid({ try FeedResponse.position(call) })
        else {
            return
        }
        let topics = call.values("topics")
        let followsList = topics.isEmpty ? true : try !FeedTopics(topics).kinds.isEmpty
        // A tenant with a token cannot be removed, so a list position at or after the creation of
        // the caller's token is also after any removal. That saves most readers a store read.
        let mayReplayList =
            followsList && call.principal.tokenRevision.map { since.list < $0 } ?? true
        guard mayReplayList || since.runs != nil,
            let removal = try await tenancy?.removal(of: call.tenant)
        else { return }
        let replaysList = mayReplayList && since.list < removal.revision
        let replaysRuns = since.nextCommits.map { $0 < removal.events } ?? false
        guard replaysList || replaysRuns else { return }
        throw Problems.feeds.revisionBeforeTenant("\(since)", call.tenant)
    }
}
