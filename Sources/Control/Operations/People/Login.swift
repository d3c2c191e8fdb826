// An account's credentials and sessions.

package import API
package import Fields
internal import Manifests
internal import Sealing
package import Vocabulary

/// The owner of a login.
package enum Account: Equatable, Sendable {
    case user(String)
    /// A token, identified by its digest, whose rights a browser session can use.
    case token(String)

    /// The account's name in keys; tokens get a leading underscore, which no user name has.
    fileprivate var text: String {
        switch self {
        case .user(let name): name
        case .token(let digest): "_" + digest
        }
    }

    var loginKey: String { LedgerKind.login.key(text) }
    var userKey: String { LedgerKind.user.key(text) }
}

/// The text of a session's cookie or of a link's code: an account, and 192 random bits.
package struct LoginSecret: Sendable {
    package let account: Account
    package let text: String

    init(for account: Account) {
        self.account = account
        text = "\(account.text)~\(Base64.urlText(SecureRandom.bytes(24)))"
    }

    /// `nil` if `text` names no account.
    package init?(_ text: String) {
        let isToken = text.hasPrefix("_")
        let name = String(text.dropFirst(isToken ? 1 : 0).prefix { $0 != "~" })
        guard User.isValid(name: name) else { return nil }
        account = isToken ? .token(name) : .user(name)
        self.text = text
    }

    /// The secret's digest, which is the only part stored and also the session's id.
    package var id: String { Hashing.digest(Array(text.utf8)).description }
}

/// An account's password, and its unexpired link, sessions and personal tokens.
package struct Login: Sendable {
    /// A session, a link that opens one, or a personal token.
    package struct Credential: Equatable, Sendable {
        /// The hash of the session's cookie, or of the link's code.
        package private(set) var id: String
        private(set) var created: Instant
        package private(set) var expires: Instant
        private(set) var issuer: Issuer
        /// The IP address from which the session was opened.
        var address = ""
        /// The user agent that opened the session, or the token's name.
        var browser = ""
        /// The highest role that a personal token has.
        package internal(set) var role: Role?
        /// The personal token with which this one was created, and with which it ends.
        var parent: String?

        /// A credential that was obtained with this one, and so could be held by the same issuer.
        func derived(_ id: String, from start: Instant, until end: Instant) -> Self {
            Self(id: id, created: start, expires: end, issuer: issuer)
        }

        package func view(asToken isToken: Bool) -> SessionView {
            var view = SessionView()
            view.isToken = isToken
            view.role = role.map(OpenEnum.init)
            view.parent = parent
            view.id = id
            view.created = created
            view.expires = expires
            view.address = address
            view.browser = browser
            return view
        }
    }

    /// The maximum number of sessions per account, beyond which the oldest ends, and of tokens.
    static let sessionLimit = 20

    var password: String?  // The password's hash.
    /// Who issued the link by which the password was set.
    var passwordIssuer = Issuer.unknown
    var link: Credential?
    /// Oldest first.
    package internal(set) var sessions: [Credential] = []
    package internal(set) var tokens: [Credential] = []

    private init() {}

    init(_ value: Value?, at now: Instant) {
        self.init(lenient: value ?? .null)
        if let expires = link?.expires, expires <= now { link = nil }
        end { $0.expires <= now }
    }

    /// The sessions, and then the personal tokens.
    package var views: [SessionView] {
        sessions.map { $0.view(asToken: false) } + tokens.map { $0.view(asToken: true) }
    }

    func credential(_ id: String?) -> Credential? { (sessions + tokens).first { $0.id == id } }

    /// Ends the sessions and personal tokens for which `isEnded` is true, and their children.
    mutating func end(where isEnded: (Credential) -> Bool = { _ in true }) {
        sessions.removeAll(where: isEnded)
        // A parent precedes its children, so one pass removes all descendants.
        tokens = tokens.reduce(into: []) { kept, token in
            if let parent = token.parent, !kept.map(\.id).contains(parent) { return }
            if !isEnded(token) { kept.append(token) }
        }
    }

    /// Whether the account has neither a password nor a sign-in link.
    var isLocked: Bool { password == nil && link == nil }

    /// Revokes credentials whose issuer may not act as `user` after the change from `former`.
    ///
    /// - Returns: Which of `password`, `link`, `sessions` and `tokens` were revoked.
    mutating func restrict(to user: User, formerly former: User) -> [String] {
        func isRevoked(_ issuer: Issuer) -> Bool { !issuer.mayActAs(user, formerly: former) }
        var revoked: [String] = []
        if password != nil, isRevoked(passwordIssuer) {
            password = nil
            revoked.append("password")
        }
        if let issuer = link?.issuer, isRevoked(issuer) {
            link = nil
            revoked.append("link")
        }
        if sessions.contains(where: { isRevoked($0.issuer) }) { revoked.append("sessions") }
        if tokens.contains(where: { isRevoked($0.issuer) }) { revoked.append("tokens") }
        end { isRevoked($0.issuer) }
        return revoked
    }

    /// The stored form, which keeps only the newest ``sessionLimit`` sessions.
    var value: Value { modified(self) { $0.sessions = sessions.suffix(Self.sessionLimit) }.encoded }
}

extension Login: Document {
    package static let blank = Self()

    /// The format stored in the ledger.
    package static let table = FieldTable<Self>(
        [
            Field(stored: "password", \.password, .anyText),
            Field(stored: "password_issuer", \.passwordIssuer, Issuer.format),
            Field(stored: "link", \.link, .document),
            Field(stored: "sessions", \.sessions, .list(of: .document, count: .max)),
        ].map(\.alwaysEncoded) + [
            Field(stored: "tokens", \.tokens, .list(of: .document, count: .max))
        ]
    )
}

extension Login.Credential: Document {
    package static let blank = Self(id: "", created: .epoch, expires: .epoch, issuer: .unknown)

    package static let table = FieldTable<Self>(
        [
            Field(stored: "id", \.id, .anyText),
            Field(stored: "created", \.created, .instant).markedRequired,
            Field(stored: "expires", \.expires, .instant).markedRequired,
            Field(stored: "issuer", \.issuer, Issuer.format),
            Field(stored: "address", \.address, .anyText),
            Field(stored: "browser", \.browser, .anyText),
        ].map(\.alwaysEncoded) + [
            Field(stored: "role", \.role, User.roleFormat),
            Field(stored: "parent", \.parent, .anyText),
        ]
    )
}

extension Issuer {
    fileprivate static let format = Format.data.mapped({ Issuer($0) }, back: \.value)
}
