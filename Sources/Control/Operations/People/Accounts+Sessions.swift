// Signing in and out.

package import LockLease
internal import Manifests
internal import Vocabulary

extension Accounts {
    /// How many characters of a browser's name are kept.
    private static let browserNameLimit = 200
    package static let sessionLifetime = Duration.seconds(14 * 86_400)
    /// The lifetime with single sign-on, shorter because provider changes apply only at sign-in.
    static let providerSessionLifetime = Duration.seconds(12 * 3_600)

    private static let wrongPassword = Problems.people.passwordWrong()
    private static let spentLink = Problems.people.linkSpent()

    /// Opens a session for the user in `source`; an unknown name is reported as a wrong password.
    package func signIn(
        _ source: AuditSource,
        password: String,
        browser: String
    ) async throws -> LoginSecret {
        let hash = try await check(password, of: source)
        return try await openSession(.user(source.name), source, browser) { state in
            // The password may have been changed since the check.
            guard state.login.password == hash else { throw Self.wrongPassword }
            return state.login.passwordIssuer
        }
    }

    /// Verifies the password of the user in `source`, and returns its stored hash.
    ///
    /// A mismatch is written to the audit log and thrown.
    private func check(_ password: String, of source: AuditSource) async throws -> String {
        let state = User.isValid(name: source.name) ? try await state(of: .user(source.name)) : nil
        // Compare even without a stored hash, so that an unknown name takes just as long.
        if await PasswordHasher.shared.matches(password, state?.login.password),
            let hash = state?.login.password
        {
            return hash
        }
        // Do not log an unknown name: it may be a password typed into the wrong field.
        let source = modified(source) { $0.name = state?.user?.name ?? "(unknown)" }
        let tenant = state?.user?.onlyTenant
        try await ledger.post([audit("session.refuse", of: source, in: tenant, [])])
        throw Self.wrongPassword
    }

    /// Parses a link's code and checks that it is still valid, without consuming it.
    package func code(_ text: String) async throws -> LoginSecret {
        guard let code = LoginSecret(text),
            try await state(of: code.account).login.link?.id == code.id
        else { throw Self.spentLink }
        return code
    }

    /// Consumes a link and opens a session; a new `password` ends all other sessions.
    package func signIn(
        _ source: AuditSource,
        code: LoginSecret,
        password: String?,
        browser: String
    ) async throws -> LoginSecret {
        var hash: String?
        if let password { hash = try await PasswordHasher.shared.hash(password) }
        return try await openSession(code.account, source, browser) { state in
            guard let link = state.login.link, link.id == code.id else { throw Self.spentLink }
            state.login.link = nil
            guard hash != nil else { return link.issuer }
            state.login.password = hash
            state.login.passwordIssuer = link.issuer
            state.login.end()
            return link.issuer
        }
    }

    /// Opens a session for a token that the caller has checked; its issuer is the cluster.
    package func signIn(
        _ source: AuditSource,
        token digest: String,
        browser: String
    ) async throws -> LoginSecret {
        try await openSession(.token(digest), source, browser) { _ in .cluster }
    }

    /// Adds a session to `account`; `admit` may refuse, or change the account in the same commit.
    ///
    /// `admit` returns the issuer of the credential that it checked, which the session inherits.
    func openSession(
        _ account: Account,
        _ source: AuditSource,
        _ browser: String,
        _ admit: (inout State) throws -> Issuer
    ) async throws -> LoginSecret {
        try await change(account, "session.create", by: source) { state in
            let issuer = try admit(&state)
            let secret = LoginSecret(for: account)
            let isSingleSignOn = state.user?.subject != nil
            let lifetime = isSingleSignOn ? Self.providerSessionLifetime : Self.sessionLifetime
            var session = credential(secret, by: issuer, for: lifetime)
            session.address = source.address
            session.browser = String(browser.unicodeScalars.prefix(Self.browserNameLimit))
            state.login.sessions.append(session)
            return secret
        }
    }

    /// Ends the session or personal token `id` of an account, or all of them.
    package func signOut(
        _ account: Account,
        session id: String?,
        by source: AuditSource
    ) async throws {
        try await change(account, "session.delete", by: source) { state in
            if let id, state.login.credential(id) == nil {
                throw Problems.people.noSuchSession(id.sanitized)
            }
            state.login.end { id == nil || $0.id == id }
        }
    }

    /// Changes the password of the user in `source`, and ends all credentials but `session`.
    package func changePassword(
        of source: AuditSource,
        from old: String,
        to new: String,
        keeping session: String?
    ) async throws {
        let before = try await check(old, of: source)
        let after = try await PasswordHasher.shared.hash(new)
        try await change(.user(source.name), "user.password", by: source) { state in
            guard state.login.password == before else { throw Self.wrongPassword }
            (state.login.password, state.login.link) = (after, nil)
            state.login.end { $0.id != session }
        }
    }
}
