// What somebody signs in with, and where he is signed in.

package import API
internal import Manifests
internal import Sealing
internal import Vocabulary

/// Whose login it is.
package enum Account: Equatable, Sendable {
    case user(String)
    /// By its digest: a browser can be signed in with the rights of a token.
    case token(String)

    /// No user's name begins with an underscore.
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

    /// All that is stored of it, and the id of its session.
    package var id: String { Hashing.digest(Array(text.utf8)).description }
}

/// An account's password, link and sessions; what has expired is left out.
package struct Login: Sendable {
    /// A session, or a link that opens one.
    package struct Pass: Sendable {
        package let id: String
        let created: Instant
        let expires: Instant
        let issuer: Issuer
        var address = ""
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

        fileprivate var stored: Value { view.value.with(["issuer": issuer.value]) }
    }

    /// A further session ends the oldest.
    static let sessionLimit = 20

    /// The hash.
    var password: String?
    var passwordIssuer: Issuer
    var link: Pass?
    /// Oldest first.
    package internal(set) var sessions: [Pass]

    init(_ value: Value?, at now: Instant) {
        func pass(_ value: Value) -> Pass? {
            guard let created = value["created"]?.instant, let end = value["expires"]?.instant,
                now < end
            else { return nil }
            return Pass(
                id: value.text("id"),
                created: created,
                expires: end,
                issuer: Issuer(value["issuer"]),
                address: value.text("address"),
                browser: value.text("browser")
            )
        }
        password = value?["password"]?.string
        passwordIssuer = Issuer(value?["password_issuer"])
        link = value?["link"].flatMap(pass)
        sessions = (value?["sessions"]?.array ?? []).compactMap(pass)
    }

    /// Whether there is neither a password nor a link to sign in by.
    var isLocked: Bool { password == nil && link == nil }

    /// Ends what somebody has issued who may not act as `user`, who was `former` until now.
    ///
    /// - Returns: Which of `password`, `link` and `sessions` that has hit.
    mutating func restrict(to user: User, formerly former: User) -> [String] {
        func isOver(_ issuer: Issuer) -> Bool { !issuer.mayActAs(user, formerly: former) }
        var ended: [String] = []
        if password != nil, isOver(passwordIssuer) {
            password = nil
            ended.append("password")
        }
        if let issuer = link?.issuer, isOver(issuer) {
            link = nil
            ended.append("link")
        }
        if sessions.contains(where: { isOver($0.issuer) }) {
            sessions.removeAll { isOver($0.issuer) }
            ended.append("sessions")
        }
        return ended
    }

    var value: Value {
        [
            "password": .of(password), "password_issuer": passwordIssuer.value,
            "link": link?.stored ?? .null,
            "sessions": .array(sessions.suffix(Self.sessionLimit).map(\.stored)),
        ]
    }
}
