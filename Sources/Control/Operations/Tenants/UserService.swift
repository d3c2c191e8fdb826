// User administration.

package import API
internal import Gossip
package import Manifests
package import Vocabulary

/// A user after a change of their roles.
package struct ChangedUser: Sendable {
    package let user: User
    /// The tokens of services that the user created with rights that they no longer have.
    package var tokens: [ObjectRecord] = []
    /// Whether the change left the user as they were.
    package let isUnchanged: Bool
    /// Which of `password`, `link`, `sessions` and `tokens` the change revoked.
    ///
    /// They are revoked if they stem from a sign-in link created by a tenant's admin, who could
    /// otherwise use them to gain the user's new rights outside that tenant.
    package let revoked: [String]
    /// The code of the sign-in link that replaces a revoked password or link.
    package let code: LoginSecret?
}

/// Whether taking rights from a user also revokes the tokens of services that they created.
package enum UserTokens: Sendable { case kept, revoked }

/// Creates, changes and removes users.
///
/// A tenant's admin can see its users and set their role in it. Other operations are limited to
/// users with no rights outside that tenant, because a sign-in link allows impersonating the user.
package struct UserService: OperationService {
    package let editor: Editor

    var tokenService: TokenService { TokenService(editor: editor) }

    /// The users visible to the caller, by name, optionally only those with a role in `tenant`.
    package func users(of tenant: String? = nil, as caller: Caller) async throws -> [User] {
        try caller.require(.manageUsers)
        let users = try await accounts.users().filter(caller.canSee).map(caller.view)
        guard let tenant else { return users }
        return users.filter { $0.roles[tenant] != nil }
    }

    /// One of ``users(of:as:)``, with their sessions if the caller may end them.
    package func user(
        _ name: String,
        as caller: Caller
    ) async throws -> (user: User, sessions: [API.SessionView]) {
        try caller.require(.manageUsers)
        let state = try await accounts.state(of: .user(name))
        let user = try caller.visible(state.user, name)
        return (caller.view(user), caller.canManage(user) ? state.login.views : [])
    }

    /// Creates a user, a reader by default, and returns them with their invitation code.
    package func add(
        _ request: NewUserRequest,
        as caller: Caller
    ) async throws -> (user: User, code: LoginSecret) {
        try caller.require(.manageUsers)
        let blank = try User(name: request.name)
        var fields = request.fields
        // `?? nil` treats a field that is null like one that is absent.
        if (fields.role ?? nil) == nil, (fields.clusterRole ?? nil) == nil {
            fields.role = OpenEnum(.reader)
        }
        let user = try applying(fields, to: blank, caller)
        if !caller.canManage(user) { try caller.require(.governAccess) }
        return try await accounts.change(.user(user.name), "user.create", by: caller.source) {
            state in
            guard state.user == nil else {
                throw Problems.people.userExists(user.name)
            }
            state.user = user
            return (user, try accounts.addLink(to: &state, of: .user(user.name), by: caller.issuer))
        }
    }

    /// Updates a user, effective from their next request.
    ///
    /// Granting rights beyond one tenant revokes credentials that its admins could hold.
    package func update(
        _ name: String,
        _ patch: UserChangeRequest,
        tokens tokenPolicy: UserTokens = .kept,
        as caller: Caller
    ) async throws -> ChangedUser {
        // Lists the tokens that `user` made but could no longer make, and revokes them if asked to.
        func tokens(beyond user: User) async throws -> [ObjectRecord] {
            try await tokenService.tokens(createdBy: name, tokenPolicy, as: caller) {
                user.unlimitedRole(in: $0.tenant) != Permission.manageTokens.role
            }
        }
        var found: [ObjectRecord] = []
        if tokenPolicy == .revoked {
            // Revoke first: after the change, the caller may not see the user to repeat it.
            try caller.require(.manageUsers)
            let user = try caller.visible(try await accounts.state(of: .user(name)).user, name)
            if !patch.changesOnlyRole { try caller.requireCanManage(user) }
            found = try await tokens(beyond: try applying(patch, to: user, caller))
        }
        let (former, present, answer) = try await commit(patch, to: name, caller)
        if former.hasRights(beyond: present) { found += try await tokens(beyond: present) }
        return modified(answer) { $0.tokens = found }
    }

    private func applying(
        _ patch: UserChangeRequest,
        to user: User,
        _ caller: Caller
    ) throws -> User {
        if case .some(.some) = patch.app {
            let feature = "a role that is limited to an app"
            try editor.requireSupport(for: .personalAccess, feature, of: user.name)
        }
        let changed = try patch.applied(to: user, in: caller.tenant, zones: editor.zones)
        if changed.clusterRole != user.clusterRole { try caller.require(.governAccess) }
        // A user with a `subject` is managed by the single sign-on provider.
        if user.subject != nil, changed != user { throw Problems.people.userOfProvider(user.name) }
        return changed
    }

    private func commit(
        _ patch: UserChangeRequest,
        to name: String,
        _ caller: Caller
    ) async throws -> (former: User, present: User, answer: ChangedUser) {
        let onlyRole = patch.changesOnlyRole
        return try await change(name, "user.update", isRoleOnly: onlyRole, caller) { user, state in
            let changed = try applying(patch, to: user, caller)
            state.user = changed
            // Setting `state.user` may revoke the last way to sign in, which a new link replaces.
            let isLockedOut =
                state.revoked.contains { ["password", "link"].contains($0) } && state.login.isLocked
            var code: LoginSecret?
            if isLockedOut, changed.hasRole, caller.canManage(changed) {
                code = try accounts.addLink(to: &state, of: .user(name), by: caller.issuer)
            }
            let answer = ChangedUser(
                user: caller.view(changed),
                isUnchanged: changed == user,
                revoked: state.revoked,
                code: code
            )
            return (user, changed, answer)
        }
    }

    package func setProfile(_ patch: ProfileRequest, as caller: Caller) async throws {
        try await accounts.change(.user(caller.name), "user.update", by: caller.source) { state in
            guard let user = state.user else { throw Problem.noUser(caller.name) }
            state.user = try patch.applied(to: user, zones: editor.zones)
        }
    }

    /// Removes a user with their password and sessions.
    ///
    /// - Returns: The unexpired tokens that the user created and the caller may manage.
    package func remove(
        _ name: String,
        tokens tokenPolicy: UserTokens = .kept,
        as caller: Caller
    ) async throws -> [ObjectRecord] {
        var revoked: [ObjectRecord] = []
        if tokenPolicy == .revoked {
            // Revoke first, so that the request can be repeated if this master dies in between.
            try caller.require(.manageUsers)
            let user = try await accounts.state(of: .user(name)).user.flatMap {
                caller.canSee($0) ? $0 : nil
            }
            if let user { try caller.requireCanManage(user) }
            revoked = try await tokenService.tokens(createdBy: name, .revoked, as: caller)
            // The user has left before, and only the tokens were left to remove.
            if user == nil, !revoked.isEmpty { return revoked }
        }
        try await change(name, "user.delete", caller) { _, state in state.user = nil }
        return try await revoked + tokenService.tokens(createdBy: name, tokenPolicy, as: caller)
    }

    /// The code of a new link, by which a user signs in once and chooses a password.
    package func link(forUser name: String, as caller: Caller) async throws -> LoginSecret {
        try await change(name, "user.link", caller) { _, state in
            try accounts.addLink(to: &state, of: .user(name), by: caller.issuer)
        }
    }

    /// Ends all sessions and personal tokens of a user, and their link.
    package func signOut(user name: String, as caller: Caller) async throws {
        try await change(name, "session.delete", caller) { _, state in
            state.login.end()
            state.login.link = nil
        }
    }

    /// Applies `edit` to the user `name` if the caller may do so, and audits it as `action`.
    ///
    /// With `isRoleOnly`, a tenant's admin may also edit a user who has rights in other tenants.
    private func change<Answer>(
        _ name: String,
        _ action: String,
        isRoleOnly: Bool = false,
        _ caller: Caller,
        _ edit: (User, inout Accounts.State) throws -> Answer
    ) async throws -> Answer {
        try caller.require(.manageUsers)
        let log = isRoleOnly ? caller.tenant : nil  // The tenant whose audit log is written.
        return try await accounts.change(.user(name), action, by: caller.source, in: log) { state in
            let user = try caller.visible(state.user, name)
            if !isRoleOnly { try caller.requireCanManage(user) }
            return try edit(user, &state)
        }
    }
}

extension Caller {
    fileprivate func canSee(_ user: User) -> Bool {
        may(.governAccess) || user.roles[tenant] != nil
    }

    fileprivate var issuer: Issuer { may(.governAccess) ? .cluster : .tenant(tenant) }

    /// Returns `user`, or throws "not found" if it is `nil` or hidden from this caller.
    fileprivate func visible(_ user: User?, _ name: String) throws -> User {
        guard let user, canSee(user) else { throw Problem.noUser(name) }
        return user
    }

    fileprivate func canManage(_ user: User) -> Bool {
        may(.governAccess) || user.onlyTenant == tenant
    }

    /// Throws if the caller is a tenant admin and `user` also has rights outside that tenant.
    fileprivate func requireCanManage(_ user: User) throws {
        guard !canManage(user) else { return }
        throw Problems.people.userBeyondTenant(user.name, tenant)
    }

    /// The user without their roles in tenants that the caller may not see.
    fileprivate func view(_ user: User) -> User {
        guard !may(.governAccess) else { return user }
        return modified(user) {
            $0.roles = user.roles.filter { $0.key == tenant }
            $0.apps = user.apps.filter { $0.key == tenant }
        }
    }
}
