internal import API
internal import Documents
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/audit`; no route changes or removes an entry.
struct AuditRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] { Route(Endpoints.audit, .to(.readAudit), replying: list) }

    private func list(
        _ request: APIRequest<Nothing, AuditQuery, Nothing>
    ) async throws -> Reply<AuditListing> {
        let call = request.call
        var search = try AuditFilter(request.query)
        // An admin of the cluster sees everything, unless they name a tenant.
        search.isForAllTenants =
            call.principal.clusterRole == .admin && (call.request.parameter("tenant") ?? "*") == "*"
        let found = try await operations.auditLog.list(search, as: caller(request))
        let entries = ListSlice(found.items, next: found.next.map { "\($0)" }) { "\($0.number)" }
        let page = entries.listing(
            of: found.items.map(AuditEntryView.init),
            more: HeadView { $0.head = found.head }
        )
        let lines = EndpointDescription.lines
        guard call.request.header("accept")?.hasPrefix(lines) == true else { return .json(page) }
        let body: [UInt8] = page.items.flatMap { JSON.bytes($0.value) + [0x0A] }
        let headers = page.next.map { [("Rota-Next", $0)] } ?? []
        return .other(HTTPResponse(body, type: lines, headers: headers))
    }
}

extension AuditFilter {
    fileprivate init(_ query: AuditQuery) throws {
        self.init()
        actors = query.actors
        actions = query.actions
        subjects = query.subjects
        from = query.from
        to = query.to
        limit = query.page.limit ?? limit
        after = Int64(query.after ?? 0)
        guard let cursor = query.page.cursor else { return }
        guard let number = Int64(cursor), number >= 0 else { throw Problem.invalidCursor(cursor) }
        before = number
    }
}

extension AuditEntryView {
    fileprivate init(number: Int64, entry: AuditEntry) {
        self.init()
        id = number
        time = entry.at
        actor = entry.source.name
        address = entry.source.address
        via = entry.source.via
        master = entry.source.master
        action = entry.action
        subject = entry.subject
        tenant = entry.tenant
        diff = entry.diff
    }
}
