// What every route does about tenants that are new, or were made anew.

internal import HTTPService
internal import LockLease
internal import Operations
internal import Vocabulary

extension Router {
    /// In an answer, the tenant that the request has made; in a request, `refuse` forbids that.
    private static let newTenantHeader = "Rota-New-Tenant"

    /// What `route` answers to `call`, saying so if that has made a tenant, or would.
    func answer(_ call: Call, by route: Route) async throws(Problem) -> HTTPResponse {
        guard route.method != "GET" else {
            if route.parameters.contains(where: { $0.name == "since" }) {
                try await checkFeedStart(of: call)
            }
            return try await route.answer(call)
        }
        let wish = call.request.header(Self.newTenantHeader)
        guard wish == nil || wish == "refuse" else {
            throw Problem(.badRequest, "\(Self.newTenantHeader) takes refuse; or leave it out.")
        }
        let tenants = NewTenants(wish == nil || call.isTrial ? .allowed : .refused)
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
        guard call.principal.clusterRole == nil, let since = try? FeedAnswer.position(call) else {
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
        throw Problem(
            .revisionExpired,
            "\(since) is from before tenant \(call.tenant) was made.",
            hint: "GET the list, then watch from its rev"
        )
    }
}
