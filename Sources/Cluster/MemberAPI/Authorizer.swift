internal import API
internal import Synchronization
internal import Platform
internal import Manifests
internal import Operations
package import LockLease
internal import Documents
package import HTTPService
package import JobList
package import Membership
internal import Sealing
internal import Vocabulary

/// Identifies the caller of a request by its bearer token.
///
/// The tokens of services are looked up in the local copy of the job list, and personal tokens in
/// the store. The tokens of nodes and masters are checked against the cluster's keys.
package final class Authorizer: Sendable {
    private static let backupPath = Endpoints.backup().path
    /// How often the use of one token is recorded at most.
    private static let useInterval = Duration.seconds(60)

    private let replica: Replica
    private let keys: GossipKeys
    private let store: any LeaseStore
    /// When the use of each token was last recorded.
    private let recorded = Mutex<[String: MonotonicInstant]>([:])
    /// The token that was decoded last, since a busy client sends the same one again and again.
    private let lastToken = Mutex<(record: ObjectRecord, scope: TokenScope?)?>(nil)

    package init(replica: Replica, keys: GossipKeys, store: any LeaseStore) {
        self.replica = replica
        self.keys = keys
        self.store = store
    }

    /// The caller of `request`; anonymous without a token.
    ///
    /// - Throws: ``Problem`` if there is a token and it is wrong.
    package func principal(of request: HTTPRequest) async throws -> Principal {
        guard let header = request.header("authorization") else { return .anonymous }
        guard header.lowercased().hasPrefix("bearer ") else {
            throw Problems.callers.notBearer()
        }
        let text = String(header.dropFirst("bearer ".count))
        if keys.isMemberToken(text) {
            return Principal(name: "member", tenant: "*", role: .admin, isMember: true)
        }
        if let token = PersonalToken(text) { return try await principal(of: token) }
        guard let token = AccessToken(text) else {
            throw Problems.callers.tokenMalformed()
        }
        return try await principal(
            ofToken: token.digest.description,
            from: request.peer,
            isBackingUp: request.method == "GET" && request.path == Self.backupPath
        )
    }

    /// Returns the token's user as the store has them now, so that no change of roles is missed.
    private func principal(of token: PersonalToken) async throws -> Principal {
        let state = try await Accounts(store: store) { SystemClock.wall }.state(
            of: .user(token.user)
        )
        guard let user = state.user,
            let found = state.login.tokens.first(where: { $0.id == token.id })
        else { throw Problems.callers.personalTokenEnded() }
        var principal = Principal(user, atMost: found.role ?? .admin)
        (principal.session, principal.personalTokenEnd) = (found.id, found.expires)
        return principal
    }

    /// Returns the caller whose token has `digest`, and records its use from `address`.
    ///
    /// A backup token identifies an admin if the request `isBackingUp`, and is refused otherwise.
    /// So no other route, sign-in or emulated API has to know that role.
    package func principal(
        ofToken digest: String,
        from address: String,
        isBackingUp: Bool = false
    ) async throws -> Principal {
        let found: ObjectRecord?
        do {
            found = try await replica.record(TokenScope.key(of: digest))
        } catch {
            // A distinct error, or the token's open responses would end as if it had been revoked.
            throw Problems.callers.tokensUnreadable()
        }
        guard let record = found, let scope = decodedScope(of: record) else {
            throw Problems.callers.tokenUnknown()
        }
        if let end = scope.expires, end <= SystemClock.wall {
            throw Problems.callers.tokenExpired(end)
        }
        recordUse(of: digest, from: address)
        guard scope.role != .backup || isBackingUp else { throw Problems.callers.tokenForBackups() }
        let role = scope.role == .backup ? .admin : scope.role
        var principal = Principal(name: scope.name, tenant: scope.tenant, role: role)
        (principal.token, principal.scope) = (digest, scope)
        principal.tokenRevision = record.revision
        return principal
    }

    private func decodedScope(of record: ObjectRecord) -> TokenScope? {
        if let last = lastToken.withLock({ $0 }), last.record == record { return last.scope }
        let scope = TokenScope(record)
        lastToken.withLock { $0 = (record, scope) }
        return scope
    }

    /// Records a token's use once a minute, in the background so that it works in a store outage.
    private func recordUse(of digest: String, from address: String) {
        let now = SystemClock.monotonic
        let isDue = recorded.withLock { times in
            if let last = times[digest], last.duration(to: now) < Self.useInterval { return false }
            times[digest] = now
            return true
        }
        guard isDue else { return }
        let use = JSON.bytes(TokenView.Use(at: SystemClock.wall, from: address).value)
        Task { [store] in
            await bestEffort { try await store.post([.put(TokenScope.useKey(of: digest), use)]) }
        }
    }
}
