// Users and their logins in the store.

package import LockLease
package import Manifests
package import Vocabulary

/// Reads and changes accounts, without role checks and without needing a running member.
///
/// Every read goes to the store, so ending a session takes effect on all masters at once.
package struct Accounts: Sendable {
    package struct State: Sendable {
        /// The user, or `nil` for a token or an unknown name.
        ///
        /// Every role change revokes the credentials whose issuer may no longer act as the user.
        package internal(set) var user: User? {
            didSet {
                guard let user, let oldValue else { return }
                revoked += login.restrict(to: user, formerly: oldValue)
            }
        }
        package internal(set) var login: Login
        /// The names of the credentials that changes to `user` have revoked, for the audit log.
        var revoked: [String] = []
    }

    /// How long a sign-in link sent to a person stays valid.
    package static let linkLifetime = Duration.seconds(3 * 86_400)

    let ledger: Ledger
    private let tenancy: Tenancy
    let now: @Sendable () -> Instant

    /// Accesses the accounts in `store`; `fleet` is `nil` outside a running master or node.
    package init(
        store: any LeaseStore,
        fleet: (any Fleet)? = nil,
        now: @escaping @Sendable () -> Instant
    ) {
        ledger = Ledger(store)
        tenancy = Tenancy(store, fleet: fleet)
        self.now = now
    }

    /// All users, by name.
    func users() async throws -> [User] {
        try await ledger.values(under: Account.user("").userKey).map { User($0.value) }
    }

    /// Loads an account with one read of the store.
    package func state(of account: Account) async throws -> State {
        state(of: account, in: try await ledger.values([account.userKey, account.loginKey]))
    }

    private func state(of account: Account, in stored: [String: Value]) -> State {
        State(
            user: stored[account.userKey].map { User($0) },
            login: Login(stored[account.loginKey], at: now())
        )
    }

    /// Changes an account and writes the audit entry in the same commit.
    ///
    /// Without `tenant`, the entry goes to the cluster's log, unless the user has only one tenant.
    @discardableResult
    func change<Answer>(
        _ account: Account,
        _ action: String,
        by source: AuditSource,
        in tenant: String? = nil,
        with more: [LedgerWrite] = [],
        _ change: (inout State) throws -> Answer
    ) async throws -> Answer {
        try await Ledger.retrying {
            let stored = try await ledger.values([account.userKey, account.loginKey])
            var state = state(of: account, in: stored)
            let old = state.user
            let result = try change(&state)
            let user = state.user ?? old
            let blank = User(["name": .of(user?.name)])  // It stands for no user in the diff.
            // The entry reveals former roles, so it goes to a tenant only if they were all there.
            let hadNoRole = old?.hasRole != true
            let staysInTenant = hadNoRole || old?.onlyTenant == user?.onlyTenant
            let onlyTenant = staysInTenant ? user?.onlyTenant : nil
            let entry = AuditEntry(
                action,
                user?.name ?? source.name,
                in: tenant ?? onlyTenant ?? AuditEntry.cluster,
                by: source,
                at: now(),
                diff: SpecDiff.lines(from: (old ?? blank).value, to: (state.user ?? blank).value)
                    + state.revoked.map { "\($0): ended" }
            )
            // The tenants in which the user gains a first role must admit the user in this commit.
            let joined = Set((state.user?.roles ?? [:]).keys.filter { old?.roles[$0] == nil })
            let quotaWrites = try await admitUser(to: joined)
            let more = more + quotaWrites + (try await tenancy.admit(to: joined))
            let isRemoved = old != nil && state.user == nil
            let login: Value? = isRemoved ? nil : state.login.value
            let writes = [(account.userKey, state.user?.value), (account.loginKey, login)]
                .flatMap { key, value in LedgerWrite.replace(key, stored[key], by: value) }
            try await ledger.post(writes + [.audit(entry)] + more)
            return result
        }
    }

    /// Creates the code of a one-time sign-in link, revoking the account's previous link.
    ///
    /// The link stays valid if the account gains rights, so tenant admins must not use this.
    package func link(
        for account: Account,
        lasting lifetime: Duration = linkLifetime,
        by source: AuditSource
    ) async throws -> LoginSecret {
        try await change(account, "user.link", by: source) { state in
            if case .user(let name) = account, state.user == nil { throw Problem.noUser(name) }
            return try addLink(to: &state, of: account, by: .cluster, lasting: lifetime)
        }
    }

    /// Replaces the sign-in link in `state` and returns its code; throws for a single sign-on user.
    func addLink(
        to state: inout State,
        of account: Account,
        by issuer: Issuer,
        lasting lifetime: Duration = linkLifetime
    ) throws -> LoginSecret {
        if let user = state.user, user.subject != nil {
            throw Problems.people.userOfProvider(user.name)
        }
        let code = LoginSecret(for: account)
        state.login.link = credential(code, by: issuer, for: lifetime)
        return code
    }

    func credential(_ code: LoginSecret, by issuer: Issuer, for time: Duration) -> Login.Credential
    {
        Login.Credential(id: code.id, created: now(), expires: now() + time, issuer: issuer)
    }

    /// An audit entry about the user who signs in; without `tenant` it goes to the cluster's log.
    func audit(
        _ action: String,
        of source: AuditSource,
        in tenant: String?,
        _ diff: [String]
    ) -> LedgerWrite {
        let log = tenant ?? AuditEntry.cluster
        return .audit(AuditEntry(action, source.name, in: log, by: source, at: now(), diff: diff))
    }

    /// Creates the user `admin` and returns their link, once per store; later calls return `nil`.
    package func createFirstUser(by source: AuditSource) async throws -> LoginSecret? {
        let markerKey = LedgerKind.welcome.prefix
        guard try await ledger.value(markerKey) == nil else { return nil }
        let marker = LedgerWrite.setting(markerKey, to: .bool(true))
        return try await change(.user("admin"), "user.create", by: source, with: [marker]) {
            state in
            guard state.user == nil else {
                throw Problems.people.firstUserMade()
            }
            state.user = User(["name": "admin", "cluster_role": "admin"])
            return try addLink(to: &state, of: .user("admin"), by: .cluster)
        }
    }
}

extension User {
    var hasRole: Bool { clusterRole != nil || !roles.isEmpty }
    /// The single tenant that all of this user's rights are confined to, if any.
    var onlyTenant: String? { clusterRole == nil && roles.count == 1 ? roles.keys.first : nil }
}

extension Problem {
    static func noUser(_ name: String) -> Self {
        .noSuch("user", name.sanitized)
    }
}
