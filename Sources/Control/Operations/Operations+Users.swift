// User administration.

package import API
internal import LockLease
package import Manifests
package import Vocabulary

/// A user after a change of their roles.
package struct ChangedUser: Sendable {
    package let user: User
    /// Whether the change left the user as they were.
    package let isUnchanged: Bool
    /// Which of `password`, `link` and `sessions` were revoked because their issuer has fewer
    /// rights.
    package let ended: [String]
    /// The code of the sign-in link that replaces a revoked password or link.
    package let code: LoginSecret?
}

/// Whether removing a user also revokes the tokens they created.
package enum UserTokens: Sendable { case kept, revoked }

/// A tenant's admin can see its users and set their role in it.
///
/// Other operations are limited to users with no rights outside that tenant, because a sign-in link
/// allows impersonating the user.
extension Operations {
    /// The users visible to the caller, by name, optionally only those with a role in `tenant`.
    package func users(of tenant: String? = nil, as caller: Caller) async throws(Problem) -> [User]
    {
        try caller.demand(.manageUsers)
        let users = try await accounts.users().filter(caller.sees).map(caller.view)
        guard let tenant else { return users }
        return users.filter { $0.roles[tenant] != nil }
    }

    /// One of ``users(of:as:)``, with their sessions if the caller may end them.
    package func user(
        _ name: String,
        as caller: Caller
    ) async throws(Problem) -> (user: User, sessions: [Login.Pass]) {
        try caller.demand(.manageUsers)
        let state = try await accounts.state(of: .user(name))
        let user = try caller.visible(state.user, name)
        return (caller.view(user), caller.governs(user) ? state.login.sessions : [])
    }

    /// Creates a user, a reader by default, and returns them with their invitation code.
    package func addUser(
        _ request: NewUserRequest,
        as caller: Caller
    ) async throws(Problem) -> (user: User, code: LoginSecret) {
        try caller.demand(.manageUsers)
        var user = try request.fields.applied(
            to: User(name: request.name),
            in: caller.tenant,
            zones: editor.zones
        )
        if user.roles.isEmpty, user.clusterRole == nil { user.roles[caller.tenant] = .reader }
        if !caller.governs(user) { try caller.demand(.governAccess) }
        return try await accounts.change(.user(user.name), "user.create", by: caller.source) {
            state throws(Problem) in
            guard state.user == nil else {
                throw Refusals.people.userExists(user.name)
            }
            state.user = user
            return (user, try accounts.addLink(to: &state, of: .user(user.name), by: caller.issuer))
        }
    }

    /// Updates a user, effective from their next request.
    ///
    /// Granting rights beyond one tenant revokes credentials that its admins could hold.
    package func setUser(
        _ name: String,
        _ patch: UserChangeRequest,
        as caller: Caller
    ) async throws(Problem) -> ChangedUser {
        try await changeUser(name, "user.update", isRoleAlone: patch.changesOnlyRole, caller) {
            user,
            state throws(Problem) in
            let changed = try patch.applied(to: user, in: caller.tenant, zones: editor.zones)
            if changed.clusterRole != user.clusterRole { try caller.demand(.governAccess) }
            if user.subject != nil { throw .ofProvider(name) }
            state.user = changed
            let isLockedOut = state.ended.contains { $0 != "sessions" } && state.login.isLocked
            let hasRole = changed.clusterRole != nil || !changed.roles.isEmpty
            var code: LoginSecret?
            if isLockedOut, hasRole, caller.governs(changed) {
                code = try accounts.addLink(to: &state, of: .user(name), by: caller.issuer)
            }
            return ChangedUser(
                user: caller.view(changed),
                isUnchanged: changed == user,
                ended: state.ended,
                code: code
            )
        }
    }

    /// Updates the caller's own profile.
    package func setProfile(_ patch: ProfileRequest, as caller: Caller) async throws(Problem) {
        try await accounts.change(.user(caller.name), "user.update", by: caller.source) {
            state throws(Problem) in
            guard let user = state.user else { throw .noUser(caller.name) }
            state.user = try patch.applied(to: user, zones: editor.zones)
        }
    }

    /// Removes a user with their password and sessions.
    ///
    /// - Returns: The unexpired tokens that the user created and the caller may manage.
    package func removeUser(
        _ name: String,
        tokens fate: UserTokens = .kept,
        as caller: Caller
    ) async throws(Problem) -> [ObjectRecord] {
        var revoked: [ObjectRecord] = []
        if fate == .revoked {
            // Revoke first, so that the request can be repeated if this master dies between the
            // steps.
            try caller.demand(.manageUsers)
            let user = try caller.visible(try await accounts.state(of: .user(name)).user, name)
            try caller.requireGoverning(user)
            revoked = try await removeTokens(madeBy: name, as: caller)
        }
        try await changeUser(name, "user.delete", caller) { _, state in state.user = nil }
        switch fate {
        case .kept: return try await tokens(madeBy: name, as: caller)
        case .revoked: return revoked + (try await removeTokens(madeBy: name, as: caller))
        }
    }

    /// The code of a new link, by which a user signs in once and chooses a password.
    package func link(forUser name: String, as caller: Caller) async throws(Problem) -> LoginSecret
    {
        try await changeUser(name, "user.link", caller) { _, state throws(Problem) in
            try accounts.addLink(to: &state, of: .user(name), by: caller.issuer)
        }
    }

    /// Ends all sessions of a user, and their link.
    package func signOut(user name: String, as caller: Caller) async throws(Problem) {
        try await changeUser(name, "session.delete", caller) { _, state in
            (state.login.sessions, state.login.link) = ([], nil)
        }
    }

    private func changeUser<Answer>(
        _ name: String,
        _ action: String,
        isRoleAlone: Bool = false,
        _ caller: Caller,
        _ change: (User, inout Accounts.State) throws(Problem) -> Answer
    ) async throws(Problem) -> Answer {
        try caller.demand(.manageUsers)
        return try await accounts.change(
            .user(name),
            action,
            by: caller.source,
            in: isRoleAlone ? caller.tenant : nil
        ) { state throws(Problem) in
            let user = try caller.visible(state.user, name)
            if !isRoleAlone { try caller.requireGoverning(user) }
            return try change(user, &state)
        }
    }
}

extension Caller {
    fileprivate func sees(_ user: User) -> Bool { may(.governAccess) || user.roles[tenant] != nil }

    fileprivate var issuer: Issuer { may(.governAccess) ? .cluster : .tenant(tenant) }

    /// Returns `user`, or throws "not found" if it is `nil` or hidden from this caller.
    fileprivate func visible(_ user: User?, _ name: String) throws(Problem) -> User {
        guard let user, sees(user) else { throw .noUser(name) }
        return user
    }

    fileprivate func governs(_ user: User) -> Bool {
        may(.governAccess) || user.onlyTenant == tenant
    }

    /// Throws if the caller is a tenant admin and `user` also has rights outside that tenant.
    fileprivate func requireGoverning(_ user: User) throws(Problem) {
        guard !governs(user) else { return }
        throw Refusals.people.userBeyondTenant(user.name, tenant)
    }

    /// The user without their roles in tenants that the caller may not see.
    fileprivate func view(_ user: User) -> User {
        var user = user
        user.roles = user.roles.filter { may(.governAccess) || $0.key == tenant }
        return user
    }
}
