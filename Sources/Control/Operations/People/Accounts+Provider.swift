// Accounts of users who sign in through a single sign-on provider.

package import LockLease
internal import Manifests
package import Vocabulary

/// A user as described by the identity provider at one sign-in.
package struct ProviderUser: Equatable, Sendable {
    /// Issuer and subject, the only claims that are stable and unique to a person.
    ///
    /// - SeeAlso: OpenID Connect Core 1.0, 5.7.
    package let subject: String
    /// The name for a new account, if it is not taken.
    package let name: String
    package var mail: String?
    /// The user's lowercased mail address, if the provider reports it as unverified.
    package var unverifiedAddress: String?
    package var roles: [String: Role] = [:]
    package var apps: [String: String] = [:]
    package var clusterRole: Role?

    package init(subject: String, name: String) {
        self.subject = subject
        self.name = name
    }

    fileprivate var hasRole: Bool { clusterRole != nil || !roles.isEmpty }

    /// Returns `user` with the provider-managed fields overwritten.
    fileprivate func applied(to user: User) -> User {
        var user = user
        user.subject = subject
        user.mail = mail
        user.roles = roles
        user.apps = apps.filter { roles[$0.key] != nil }
        user.clusterRole = clusterRole
        return user
    }
}

extension Accounts {
    /// Updates the roles of the account of `provided`, and opens a session for it.
    ///
    /// The account is found by its subject and keeps its name. A new account whose name is taken
    /// gets a numeric suffix. `source` is recorded under the account's name.
    ///
    /// A new role is omitted if its tenant is at its user quota or cannot be recreated yet, so that
    /// the other tenants stay accessible. That tenant's audit log records the refusal.
    ///
    /// - Returns: `nil` if the user has no role, in which case no account is created.
    /// - Throws: A tenant's refusal, if it leaves the user without any role.
    /// - Complexity: O(users), because masters of older releases would not maintain an index.
    package func signIn(
        _ source: AuditSource,
        provided: ProviderUser,
        browser: String
    ) async throws -> LoginSecret? {
        var provided = provided
        var refusals: [(tenant: String, problem: Problem)] = []
        var secret: LoginSecret?
        // Whenever a tenant refuses the user, drop the role in that tenant and try again.
        while true {
            do {
                secret = try await signIn(source, withAllRolesOf: provided, browser: browser)
                break
            } catch {
                guard [.quota, .conflict].contains(error.problem.kind),
                    let tenant = error.problem.extra["tenant"]?.string,
                    provided.roles.removeValue(forKey: tenant) != nil
                else { throw error }
                refusals.append((tenant, error.problem))
            }
        }
        guard let first = refusals.first else { return secret }
        guard let secret else { throw first.problem }
        let entries = refusals.map { tenant, problem in
            audit("user.refuse", of: source, in: tenant, ["reason: \(problem.detail)"])
        }
        try await ledger.post(entries)
        return secret
    }

    private func signIn(
        _ source: AuditSource,
        withAllRolesOf provided: ProviderUser,
        browser: String
    ) async throws -> LoginSecret? {
        // Release 0.2.0 created an account for each name that a subject signed in with.
        let accounts = try await users().filter { $0.subject == provided.subject }
        let names = accounts.map(\.name).filter { $0 != provided.unverifiedAddress }
        let name = names.first { $0 == provided.name } ?? names.first ?? provided.name
        for account in accounts where account.name != name || !provided.hasRole {
            try await update(account, to: provided, by: source)
        }
        guard provided.hasRole else { return nil }
        func open(as name: String) async throws -> LoginSecret {
            let source = modified(source) { $0.name = name }
            let blank = try User(name: name)
            return try await openSession(.user(name), source, browser) { state in
                if let user = state.user, user.subject != provided.subject {
                    throw Problems.people.userNameTaken(name)
                }
                state.user = provided.applied(to: state.user ?? blank)
                return .cluster  // The session's `Issuer`: single sign-on is fully trusted.
            }
        }
        do {
            return try await open(as: name)
        } catch  where error.problem.kind == .nameTaken {
            // The suffix is random, so that this name cannot be squatted as well.
            return try await open(as: "\(name.prefix(90))-\(Int.random(in: 100_000...999_999))")
        }
    }

    /// Records a refused sign-in in the cluster's audit log, with `details` as its lines.
    package func recordRefusal(of source: AuditSource, details: [String]) async throws {
        try await ledger.post([audit("session.refuse", of: source, in: nil, details)])
    }

    /// Updates an account without opening a session for it.
    ///
    /// It joins no new tenant, where it would use quota that the active account may need. An
    /// account that release 0.2.0 named after an unverified address is removed, since approvals
    /// match by name.
    private func update(
        _ account: User,
        to provided: ProviderUser,
        by source: AuditSource
    ) async throws {
        var provided = provided
        provided.roles = provided.roles.filter { account.roles[$0.key] != nil }
        let isRemoved = account.name == provided.unverifiedAddress
        guard isRemoved || provided.applied(to: account) != account else { return }
        let source = modified(source) { $0.name = account.name }
        let action = isRemoved ? "user.delete" : "user.update"
        try await change(.user(account.name), action, by: source) { state in
            guard let user = state.user, user.subject == provided.subject else { return }
            state.user = isRemoved ? nil : provided.applied(to: user)
        }
    }
}
