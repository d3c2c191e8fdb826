// What every route does about tenants that are not there, are new, or were made anew.

internal import HTTPService
internal import LockLease
internal import Operations
internal import Vocabulary

extension Router {
    /// In an answer, the tenant that the request has made; in a request, `refuse` forbids that.
    private static let newTenantHeader = "Rota-New-Tenant"
    /// In an answer, the tenant that the request names and that is not there; and one that is.
    private static let noTenantHeader = "Rota-No-Tenant"
    private static let nearTenantHeader = "Rota-Near-Tenant"

    /// Adds to an answer or a refusal that the tenant of `call` is not there.
    ///
    /// Status and body stay as they are: scripts read an empty list before they make a tenant.
    func notingMissingTenant(
        of call: Call,
        _ route: Route,
        _ answer: () async throws(Problem) -> HTTPResponse
    ) async throws(Problem) -> HTTPResponse {
        var response: HTTPResponse
        do throws(Problem) {
            response = try await answer()
        } catch {
            response = error.response
        }
        guard Self.mayLackTenant(response, to: call, route) else { return response }
        // A role in a tenant makes it exist, and only a role for the cluster may hear of others.
        guard call.principal.clusterRole != nil, call.principal.roles[call.tenant] == nil,
            route.access != .cluster, ObjectKey.isValid(name: call.tenant),
            let missing = await missingTenant(call.tenant)
        else { return response }
        response.headers.append((name: Self.noTenantHeader, value: call.tenant))
        if let nearest = missing.nearest {
            response.headers.append((name: Self.nearTenantHeader, value: nearest))
        }
        return response
    }

    /// False where the tenant was just made or removed, or the store is not to be asked once more.
    private static func mayLackTenant(
        _ response: HTTPResponse,
        to call: Call,
        _ route: Route
    ) -> Bool {
        guard response.status < 300 else { return response.status < 500 && response.status != 429 }
        let isRemoval = route.method == "DELETE" && call.captures["tenant"] != nil
        return !isRemoval && !response.headers.contains { $0.name == newTenantHeader }
    }

    /// What `route` answers to `call`, saying so if that has made a tenant, or would.
    func answer(_ call: Call, by route: Route) async throws(Problem) -> HTTPResponse {
        guard route.method != "GET" else {
            if route.parameters.contains(where: { $0.name == "since" }) {
                try await checkFeedStart(of: call)
            }
            return try await route.answer(call)
        }
        let options = call.request.header(Self.newTenantHeader)
        guard options == nil || options == "refuse" else {
            throw Refusals.requests.newTenantHeaderInvalid(Self.newTenantHeader)
        }
        let tenants = NewTenants(options == nil || call.isTrial ? .allowed : .refused)
        var response = try await tenants.observe { () async throws(Problem) in
            try await route.answer(call)
        }
        if response.status < 300 {
            response.headers += tenants.names.map { (name: Self.newTenantHeader, value: $0) }
        }
        return response
    }

    /// Refuses a feed that would replay what a removed tenant of the same name has had.
    private func checkFeedStart(of call: Call) async throws(Problem) {
        guard call.principal.clusterRole == nil,
            let since = ifValid({ try FeedAnswer.position(call) })
        else {
            return
        }
        let words = call.words("topics")
        let followsList = words.isEmpty ? true : try !FeedTopics(words).kinds.isEmpty
        // No tenant is removed while it has a token, so the usual reader needs no store for this.
        let mayReplayList =
            followsList && call.principal.tokenRevision.map { since.list < $0 } ?? true
        guard mayReplayList || since.runs != nil,
            let removal = try await tenancy?.removal(of: call.tenant),
            mayReplayList && since.list < removal.revision
                || since.nextCommits.map({ $0 < removal.events }) == true
        else { return }
        throw Refusals.feeds.revisionBeforeTenant("\(since)", call.tenant)
    }
}
