// What several routes read from a request.

internal import HTTPService
internal import JobList
internal import MemberAPI
internal import Operations
internal import Sealing
internal import Vocabulary

extension Call {
    private static let keyLimit = 255

    /// Refuses a body whose tenant differs from the request's.
    func checkTenant(_ named: String?) throws(Problem) {
        guard let named, named != tenant else { return }
        throw Problems.routes.tenantDiffers(named, tenant).at(
            "#/tenant",
            Problems.routes.requestTenant(tenant)
        )
    }

    /// The ID by which the store identifies this request.
    ///
    /// With an `Idempotency-Key`, it is derived from the caller, route, key and body, so that a
    /// retry through any master has the same ID.
    func requestID() throws(Problem) -> RequestID {
        try idempotencyScope().map { RequestID(Hashing.digest($0 + request.body).description) }
            ?? .random
    }

    var idempotencyKey: String? { request.header("idempotency-key") }

    /// The bytes that identify a request across retries, apart from its body.
    ///
    /// They cover the caller, tenant, route and `Idempotency-Key`; `nil` without that header.
    func idempotencyScope() throws(Problem) -> [UInt8]? {
        guard let key = idempotencyKey else { return nil }
        guard (1...Self.keyLimit).contains(key.utf8.count) else {
            throw Problems.routes.idempotencyKeyInvalid(key.utf8.count, Self.keyLimit)
        }
        let text = [principal.name, tenant, request.method, request.path, key]
            .joined(separator: "\u{0}")
        return Array(text.utf8) + [0]
    }
}

extension MasterContext {
    /// Waits up to 5 s for `Rota-Min-Revision`, so that a client can read what it has just written.
    func waitForMinRevision(of call: Call) async throws(Problem) {
        guard let text = call.request.header("rota-min-revision") else { return }
        guard let wanted = Revision(text) else {
            throw Problems.routes.minRevisionInvalid(text)
        }
        do throws(FeedError) {
            try await feed.cursor(since: wanted).prepare()
        } catch .future {
            throw Problems.routes.revisionNotSeen("\(wanted)")
        } catch {
            // If the revision is too old, this master has already passed it.
        }
    }
}
