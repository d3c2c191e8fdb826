// Personal tokens, and the logins in which a user approves one for a command line.

package import API
package import Fields
internal import Gossip
package import LockLease
package import Manifests
package import Sealing
package import Vocabulary

/// A request for a personal token that waits for a user's approval, much as in RFC 8628.
package struct PendingLogin: Document {
    package static let blank = Self()
    package static let table = FieldTable<Self>([
        Field(stored: "token", \.tokenID, .anyText), Field(stored: "name", \.name, .anyText),
        Field(stored: "address", \.address, .anyText), Field(stored: "user", \.user, .anyText),
        Field(stored: "expires", \.expires, .instant).markedRequired,
    ])

    /// The digest of the secret that the approval turns into a token.
    var tokenID = ""
    /// The token's name, which the requester has chosen.
    package var name = ""
    package var address = ""
    package var expires = Instant.epoch
    /// Who has approved it.
    var user: String?
}

/// The code by which a user identifies a login: eight consonants, which are 34 random bits.
package struct LoginCode: Sendable, CustomStringConvertible {
    private static let length = 8
    private static let letters = Array("BCDFGHJKLMNPQRSTVWXZ")

    private let text: String

    fileprivate init() {
        let count = UInt32(Self.letters.count)
        text = String(
            (0..<Self.length).map { _ in Self.letters[Int(SecureRandom.number(below: count))] }
        )
    }

    /// Reads a code as a person may type it; `nil` if `typed` cannot be one.
    package init?(_ typed: String) {
        text = typed.prefix(40).uppercased().filter { $0 != "-" && !$0.isWhitespace }
        guard text.count == Self.length, text.allSatisfy(Self.letters.contains) else { return nil }
    }

    package var description: String { "\(text.prefix(4))-\(text.suffix(4))" }
    fileprivate var key: String { LedgerKind.pendingLogin.key(text) }
}

extension Accounts {
    private static let tokenLifetime = Duration.seconds(30 * 86_400)
    /// How long a code is valid, and how long after signing in a user may approve one.
    private static let loginLifetime = Duration.seconds(600)

    /// Stores a request from `address` for a token called `name`; `secret` becomes that token.
    package func beginLogin(
        _ name: String,
        from address: String
    ) async throws -> (code: LoginCode, secret: AccessToken, expires: Instant) {
        let secret = AccessToken.generate()
        var login = PendingLogin()
        login.tokenID = secret.digest.description
        login.address = address
        login.name = name.truncated(to: 100).sanitized
        login.expires = now() + Self.loginLifetime
        return try await Ledger.retrying {
            let code = LoginCode()
            let expiry = LedgerWrite.expire(code.key, at: login.expires)
            try await ledger.post(LedgerWrite.replace(code.key, nil, by: login.encoded) + [expiry])
            return (code, secret, login.expires)
        }
    }

    /// The token that `secret` has become, or `nil` while nobody has approved `code`.
    ///
    /// It changes nothing, so a lost response does no harm.
    package func token(of code: LoginCode?, secret: String) async throws -> PersonalToken? {
        guard let code, let secret = AccessToken(secret),
            let login = try await unexpired(code)?.login,
            login.tokenID == secret.digest.description
        else { throw Problems.people.loginEnded() }
        return login.user.map { PersonalToken(secret, of: $0) }
    }

    /// The login `code`, if it still waits for an approval.
    package func pendingLogin(_ code: LoginCode) async throws -> PendingLogin {
        try await waiting(code).login
    }

    /// Whether the user has signed in to `session` recently enough to approve a login.
    ///
    /// Otherwise a stolen session could be exchanged for a token that outlasts it.
    package func mayApproveLogin(_ user: String, session: String?) async throws -> Bool {
        try await state(of: .user(user)).login.sessions.contains {
            $0.id == session && $0.created.duration(to: now()) < Self.loginLifetime
        }
    }

    /// Gives the user in `source` the token of the login `code`, which is then used up.
    package func approveLogin(
        _ code: LoginCode,
        in session: String?,
        by source: AuditSource
    ) async throws {
        let (login, stored) = try await waiting(code)
        let approved = modified(login) { $0.user = source.name }
        let writes = LedgerWrite.replace(code.key, stored, by: approved.encoded)
        try await change(.user(source.name), "token.create", by: source, with: writes) { state in
            guard let parent = state.login.credential(session) else {
                throw Problems.people.loginEnded()
            }
            // Single sign-on roles are updated only at sign-in, so those users' tokens end sooner.
            let lifetime =
                state.user?.subject == nil ? Self.tokenLifetime : Self.providerSessionLifetime
            var token = parent.derived(login.tokenID, from: now(), until: now() + lifetime)
            (token.browser, token.address) = (login.name, login.address)  // `browser` is its name.
            try state.login.add(token: token)
        }
    }

    /// Creates a token for the calling user, with no more rights or time than their `credential`.
    package func createToken(
        _ request: PersonalTokenRequest,
        from credential: String?,
        by source: AuditSource
    ) async throws -> API.SessionView {
        let secret = PersonalToken(.generate(), of: source.name)
        return try await change(.user(source.name), "token.create", by: source) { state in
            guard let parent = state.login.credential(credential) else {
                throw Problems.people.loginEnded()
            }
            let end = request.lifetime.map(now().advanced) ?? parent.expires
            guard end <= parent.expires else {
                throw Problems.people.personalTokenTooLong(parent.expires)
            }
            var token = parent.derived(secret.id, from: now(), until: end)
            (token.browser, token.address) = (request.name.sanitized, source.address)
            // A token that is created with another token ends with it; a session is no parent.
            token.parent = state.login.tokens.contains(parent) ? parent.id : nil
            token.role = [request.role?.known, parent.role].compactMap(\.self).min()
            try state.login.add(token: token)
            return modified(token.view(asToken: true)) { $0.text = secret.text }
        }
    }

    private func waiting(_ code: LoginCode) async throws -> (login: PendingLogin, stored: Value) {
        guard let found = try await unexpired(code), found.login.user == nil else {
            throw Problems.people.loginEnded()
        }
        return found
    }

    private func unexpired(
        _ code: LoginCode
    ) async throws -> (login: PendingLogin, stored: Value)? {
        guard let stored = try await ledger.value(code.key) else { return nil }
        let login = PendingLogin(lenient: stored)
        return now() < login.expires ? (login, stored) : nil
    }
}

extension Login {
    fileprivate mutating func add(token: Credential) throws {
        guard tokens.count < Self.sessionLimit else {
            throw Problems.people.tooManyPersonalTokens(Self.sessionLimit)
        }
        tokens.append(token)
    }
}

extension Editor {
    /// Refuses personal tokens while a member would take them for malformed ones.
    package func requirePersonalTokens() throws {
        try requireSupport(for: .personalAccess)
    }
}
