// Signing in and out.

package import LockLease
internal import Manifests
package import Vocabulary

/// The kind of credential that opens a session.
enum SessionProof {
    case password
    case link
    /// A token, or an assertion by the identity provider.
    case vouched

    /// Who issued the credential; the new session inherits that issuer.
    func issuer(in login: Login) -> Issuer {
        switch self {
        case .password: login.passwordIssuer
        case .link: login.link?.issuer ?? .unknown
        case .vouched: .cluster
        }
    }
}

extension Accounts {
    package static let sessionLifetime = Duration.seconds(14 * 86_400)
    /// The lifetime of single sign-on sessions, shorter because provider changes apply only at
    /// sign-in.
    private static let providerSessionLifetime = Duration.seconds(12 * 3_600)

    private static let wrongPassword = Problems.people.passwordWrong()
    private static let spentLink = Problems.people.linkSpent()

    /// Opens a session for the user in `source`; an unknown name is reported as a wrong password.
    package func signIn(
        _ source: AuditSource,
        password: String,
        browser: String
    ) async throws(Problem) -> LoginSecret {
        let hash = try await check(password, of: source)
        return try await openSession(.user(source.name), source, browser, by: .password) {
            state throws(Problem) in
            guard state.login.password == hash else { throw Self.wrongPassword }
        }
    }

    private func check(_ password: String, of source: AuditSource) async throws(Problem) -> String {
        let state = User.isValid(name: source.name) ? try await state(of: .user(source.name)) : nil
        if await PasswordHasher.shared.matches(password, state?.login.password),
            let hash = state?.login.password
        {
            return hash
        }
        // Do not log an unknown name: it may be a password typed into the wrong field.
        var source = source
        source.name = state?.user?.name ?? "(unknown)"
        let tenant = state?.user?.onlyTenant ?? AuditEntry.cluster
        try await ledger.post([
            .audit(AuditEntry("session.refuse", source.name, in: tenant, by: source, at: now()))
        ])
        throw Self.wrongPassword
    }

    /// Parses a link's code and checks that it is still valid, without consuming it.
    package func code(_ text: String) async throws(Problem) -> LoginSecret {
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
    ) async throws(Problem) -> LoginSecret {
        var hash: String?
        if let password { hash = try await PasswordHasher.shared.hash(password) }
        return try await openSession(code.account, source, browser, by: .link) {
            state throws(Problem) in
            guard let link = state.login.link, link.id == code.id else { throw Self.spentLink }
            state.login.link = nil
            guard hash != nil else { return }
            state.login.password = hash
            state.login.passwordIssuer = link.issuer
            state.login.sessions = []
        }
    }

    /// Opens a session for a token that the caller has checked.
    package func signIn(
        _ source: AuditSource,
        token digest: String,
        browser: String
    ) async throws(Problem) -> LoginSecret {
        try await openSession(.token(digest), source, browser) { _ in }
    }

    /// Adds a session to `account`; `admit` may refuse, or change the account in the same commit.
    func openSession(
        _ account: Account,
        _ source: AuditSource,
        _ browser: String,
        by proof: SessionProof = .vouched,
        _ admit: (inout State) throws(Problem) -> Void
    ) async throws(Problem) -> LoginSecret {
        try await change(account, "session.create", by: source) { state throws(Problem) in
            let issuer = proof.issuer(in: state.login)
            try admit(&state)
            let secret = LoginSecret(for: account)
            let lifetime =
                state.user?.subject == nil ? Self.sessionLifetime : Self.providerSessionLifetime
            state.login.sessions.append(
                Login.Credential(
                    id: secret.id,
                    created: now(),
                    expires: now() + lifetime,
                    issuer: issuer,
                    address: source.address,
                    browser: String(browser.unicodeScalars.prefix(200))
                )
            )
            return secret
        }
    }

    /// Ends the session `id` of an account, or all of them.
    package func signOut(
        _ account: Account,
        session id: String?,
        by source: AuditSource
    ) async throws(Problem) {
        try await change(account, "session.delete", by: source) { state throws(Problem) in
            if let id, !state.login.sessions.contains(where: { $0.id == id }) {
                throw Problems.people.noSuchSession(id.sanitized)
            }
            state.login.sessions.removeAll { id == nil || $0.id == id }
        }
    }

    /// Changes the password of the user in `source`, and ends all their sessions except `session`.
    package func changePassword(
        of source: AuditSource,
        from old: String,
        to new: String,
        keeping session: String?
    ) async throws(Problem) {
        let (before, after) = (
            try await check(old, of: source), try await PasswordHasher.shared.hash(new)
        )
        try await change(.user(source.name), "user.password", by: source) { state throws(Problem) in
            guard state.login.password == before else { throw Self.wrongPassword }
            (state.login.password, state.login.link) = (after, nil)
            state.login.sessions.removeAll { $0.id != session }
        }
    }
}
