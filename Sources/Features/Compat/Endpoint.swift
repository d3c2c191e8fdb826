// Types shared by all compatibility endpoints.

internal import Synchronization
internal import Documents
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Vocabulary

/// An implementation of another scheduler's protocol.
protocol Endpoint: Sendable {
    func respond(_ call: CompatCall) async throws -> HTTPResponse

    /// Renders `problem` in the protocol's own error format.
    func errorResponse(_ problem: Problem) -> HTTPResponse
}

/// A request to an endpoint.
struct CompatCall: Sendable {
    let request: HTTPRequest
    /// Holds the request's concurrency slot, and ends the response if the caller loses access.
    let open: OpenResponse
    /// The rest of the path, after the endpoint's name and the key.
    var path: [String]
    /// The token in the URL, if any.
    var key: String?
    let tracker = IgnoredFieldTracker()

    func document() throws -> Value {
        do throws(DocumentError) { return try JSON.parse(request.body) } catch {
            throw Problems.requests.bodyNotJSON("\(error)")
        }
    }

    /// Reads a query parameter and marks it as used.
    func parameter(_ name: String) -> String? {
        tracker.markUsed([name])
        return request.parameter(name)
    }

    /// The error for an unknown call; it omits the key, which must not be echoed in a response.
    var unknownCall: Problem {
        let shown = String(path.joined(separator: "/").prefix(100)).sanitized
        return Problems.compat.noSuchCall(request.method, shown)
    }
}

/// Tracks the fields of one request that are ignored.
///
/// A query parameter that is never read counts as ignored.
final class IgnoredFieldTracker: Sendable {
    private let names = Mutex<(used: Set<String>, leftOut: [String])>(([], []))

    func markUsed(_ parameters: [String]) { names.withLock { $0.used.formUnion(parameters) } }

    func markIgnored(_ fields: [String]) { names.withLock { $0.leftOut += fields } }

    /// The ignored names without duplicates: body fields first, then query parameters.
    func ignoredFields(of request: HTTPRequest) -> [String] {
        let (used, fields) = names.withLock { $0 }
        let unread = Set(request.query.map(\.name)).subtracting(used).sorted()
        return (fields + unread).withoutDuplicates
    }
}

extension Value {
    /// The names of the non-empty fields that are not in `known`.
    func fields(besides known: [String]) -> [String] {
        (object ?? [:]).filter { !known.contains($0) && $1 != "" && $1 != [] && $1 != [:] }.keys
            .sorted()
    }
}

/// The member that serves the endpoints.
struct CompatMember: Sendable {
    let name: NodeName
    let services: MemberServices
    let operations: Operations
    let logs: LogProxy
    let authorizer: Authorizer
    /// Applies the rate limit to a call, and throws if it is exceeded.
    let admit: @Sendable (Call) throws -> Void

    var client: MemberClient { logs.client }
    var registry: AppRegistry { operations.apps.registry }

    /// The job's first scheduled time after `now` that no pause covers.
    func nextStart(of stored: StoredJob, after now: Instant) async throws -> Instant? {
        let schedule = try await operations.editor.schedules.schedule(of: stored.record, stored.job)
        return stored.job.next(after: now, by: schedule)
    }

    /// Authenticates `call` by its key or bearer token; the caller acts in the token's tenant.
    func caller(of call: CompatCall) async throws -> Caller {
        guard let header = call.key.map({ "Bearer " + $0 }) ?? call.request.header("authorization")
        else {
            throw Problems.compat.addressWithoutKey()
        }
        let peer = call.request.peer
        let headers = [(name: "authorization", value: header)]
        let authRequest = HTTPRequest(method: "GET", path: "/", headers: headers, peer: peer)
        let principal = try await authorizer.principal(of: authRequest)
        call.open.bind(to: principal, credential: header) { [authorizer] in
            try await authorizer.principal(of: authRequest)
        }
        let tenant = principal.defaultTenant
        try call.open.slot.acquire(for: .caller(principal, tenant: tenant))
        try admit(Call(request: call.request, principal: principal, tenant: tenant, captures: [:]))
        return principal.caller(in: tenant, from: peer, at: name)
    }

    /// Authenticates a call that needs read access to every job of the tenant.
    func reader(of call: CompatCall) async throws -> Caller {
        let caller = try await caller(of: call)
        guard caller.role >= .reader, caller.app == nil else {
            throw Problems.compat.callBeyondApp()
        }
        return caller
    }

    /// The newest runs that fit `filter`.
    func runs(_ filter: RunFilter) async throws -> [RunRecord] {
        try await operations.editor.tenancy.runs(filter)
    }

    func runs(of job: UID, limit: Int) async throws -> [RunRecord] {
        try await runs(.matching(job: job, limit: limit))
    }

    /// All runs of `tenant` that have not ended.
    func openRuns(in tenant: String) async throws -> [RunRecord] {
        var filter = RunFilter.matching(tenant: tenant, states: [.open], limit: 1_000)
        var found: [RunRecord] = []
        repeat {
            let page = try await runs(filter)
            found += page
            filter.before = page.count == filter.limit ? page.last?.id : nil
        } while filter.before != nil
        return found
    }
}

extension Problem {
    /// The whole problem as one string, for protocols without structured errors.
    var sentence: String {
        let fieldErrors = errors.filter { !detail.contains($0.detail) }.map {
            "\($0.pointer): \($0.detail)"
        }
        return ([detail] + fieldErrors + [hint]).filter { !$0.isEmpty }.joined(separator: " ")
    }
}

extension HTTPResponse {
    private static let listedFieldLimit = 20

    /// Adds a `Rota-Left-Out` header that lists the first `fields` that were accepted but ignored.
    func reportingIgnored(_ fields: [String]) -> Self {
        guard !fields.isEmpty else { return self }
        let names = fields.prefix(Self.listedFieldLimit).map {
            PercentCoding.encode(String(decoding: $0.utf8.prefix(60), as: UTF8.self))
        }
        let list = names.joined(separator: ", ") + (fields.count > names.count ? ", ..." : "")
        return modified(self) { $0.headers.append(("Rota-Left-Out", list)) }
    }

    static func text(_ text: String, status: Int) -> Self {
        modified(Self.text(text)) { $0.status = status }
    }
}
