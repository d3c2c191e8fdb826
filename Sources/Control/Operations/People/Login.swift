// An account's credentials and sessions.

package import API
package import Fields
internal import Manifests
internal import Sealing
internal import Vocabulary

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

/// An account's password, and its unexpired link and sessions.
package struct Login: Sendable {
    /// A session, or a link that opens one.
    package struct Credential: Equatable, Sendable {
        /// The hash of the session's cookie, or of the link's code.
        package private(set) var id: String
        private(set) var created: Instant
        private(set) var expires: Instant
        private(set) var issuer: Issuer
        /// The IP address from which the session was opened.
        var address = ""
        /// The user agent that opened the session.
        var browser = ""

        package var view: SessionView {
            var view = SessionView()
            view.id = id
            view.created = created
            view.expires = expires
            view.address = address
            view.browser = browser
            return view
        }
    }

    /// The maximum number of sessions per account; one more evicts the oldest.
    static let sessionLimit = 20

    /// The password's hash.
    var password: String?
    /// Who issued the link by which the password was set.
    var passwordIssuer = Issuer.unknown
    var link: Credential?
    /// Oldest first.
    package internal(set) var sessions: [Credential] = []

    private init() {}

    init(_ value: Value?, at now: Instant) {
        self.init(lenient: value ?? .null)
        if let expires = link?.expires, expires <= now { link = nil }
        sessions.removeAll { $0.expires <= now }
    }

    /// Whether the account has neither a password nor a sign-in link.
    var isLocked: Bool { password == nil && link == nil }

    /// Revokes credentials whose issuer may not act as `user` after the change from `former`.
    ///
    /// - Returns: Which of `password`, `link` and `sessions` were revoked.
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
        if sessions.contains(where: { isRevoked($0.issuer) }) {
            sessions.removeAll { isRevoked($0.issuer) }
            revoked.append("sessions")
        }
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
        ].map(\.alwaysEncoded)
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
        ].map(\.alwaysEncoded)
    )
}

extension Issuer {
    fileprivate static let format = Format.data.mapped({ Issuer($0) }, back: \.value)
}
