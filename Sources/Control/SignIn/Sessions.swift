internal import API
package import HTTPService
internal import LockLease
internal import Manifests
package import MemberAPI
package import Operations
package import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Authenticates requests to a master by token or session cookie, and opens sessions.
package final class Sessions: Sendable {
    /// How browsers reach this master.
    package struct Site: Sendable {
        /// The name of this master, for the audit log.
        let master: String
        /// The master's listening address, as in `https://10.0.0.1:8470`.
        let ownURL: String
        /// The configured URL that browsers use instead, if any.
        let publicURL: String?

        package init(master: String, ownURL: String, publicURL: String?) {
            self.master = master
            self.ownURL = ownURL
            self.publicURL = publicURL
        }

        /// The base URL as seen by the sender of `request`.
        func url(for request: HTTPRequest?) -> String {
            guard publicURL == nil, let request, !request.host.isEmpty else {
                return publicURL ?? ownURL
            }
            let isSecure =
                request.header("x-forwarded-proto") == "https" || ownURL.hasPrefix("https")
            return "\(isSecure ? "https" : "http")://\(request.host)\(request.prefix)"
        }

        /// The one-time sign-in link for `code`.
        package func link(_ code: LoginSecret, for request: HTTPRequest? = nil) -> String {
            "\(url(for: request))/welcome?code=\(PercentCoding.encode(code.text))"
        }
    }

    package let site: Site
    let operations: Operations
    let provider: OpenIDProvider?
    let log: DaemonLog
    /// Whether every master reads the cookie that is limited to a path.
    let mayScopeCookie: @Sendable () -> Bool
    private let authorizer: Authorizer
    private let throttle = Mutex(AttemptThrottle())
    private let loginThrottle = Mutex(AttemptThrottle())
    /// Throttles audit entries for refusals, which any user of the provider can cause.
    let refusalThrottle = Mutex(AttemptThrottle())

    package init(
        site: Site,
        operations: Operations,
        authorizer: Authorizer,
        provider: OpenIDProvider?,
        log: DaemonLog,
        mayScopeCookie: @escaping @Sendable () -> Bool = { true }
    ) {
        self.site = site
        self.operations = operations
        self.authorizer = authorizer
        self.provider = provider
        self.log = log
        self.mayScopeCookie = mayScopeCookie
    }

    var accounts: Accounts { operations.accounts }

    package var routes: [Route] {
        SessionRoutes(sessions: self).routes + LoginRoutes(sessions: self).routes
            + PageRoutes(sessions: self).routes
    }

    /// Authenticates `request` by its token, or else its cookie; with neither it is anonymous.
    ///
    /// - Throws: If the token or session is invalid, or another site forged the request.
    package func principal(of request: HTTPRequest) async throws -> Principal {
        let hasToken = request.header("authorization")?.lowercased().hasPrefix("bearer ") == true
        guard !hasToken, let cookie = request.sessionCookie else {
            return try await authorizer.principal(of: request)
        }
        if !["GET", "HEAD"].contains(request.method) {
            try request.requireSameOrigin(orNone: false)
        }
        return try await principal(ofSession: cookie, from: request.peer)
    }

    func principal(ofSession cookie: String, from address: String) async throws -> Principal {
        let ended = Problems.signIn.sessionEnded()
        guard let secret = LoginSecret(cookie) else { throw ended }
        let state = try await accounts.state(of: secret.account)
        guard state.login.sessions.map(\.id).contains(secret.id) else { throw ended }
        var principal: Principal
        switch (secret.account, state.user) {
        case (.token(let digest), _):
            principal = try await authorizer.principal(ofToken: digest, from: address)
        case (.user, let user?): principal = Principal(user)
        case (.user, nil): throw ended
        }
        principal.session = secret.id
        return principal
    }

    package func caller(of call: Call) -> Caller {
        call.principal.caller(in: call.tenant, from: call.request.peer, at: NodeName(site.master))
    }

    func source(_ name: String, _ request: HTTPRequest, via: String) -> AuditSource {
        AuditSource(name: name, address: request.peer, via: via, master: site.master)
    }

    /// Opens a session by `code` (and a new `password`), by `token`, or by `name` and `password`.
    func open(by fields: SignInRequest, _ request: HTTPRequest) async throws -> LoginSecret {
        try request.requireSameOrigin(orNone: true)
        if let origin = request.header("origin"), origin.hasPrefix("http:"), !origin.isSecureURL {
            throw Problems.signIn.sessionNeedsHTTPS()
        }
        let (password, browser) = (fields.password, request.browser)
        if let text = fields.code {
            let code = try await accounts.code(text)
            let user = source(try await name(of: code.account, request), request, via: "link")
            return try await accounts.signIn(user, code: code, password: password, browser: browser)
        }
        if let text = fields.token {
            guard PersonalToken(String(text.trimmed)) == nil else {
                throw Problems.signIn.personalTokenInBrowser()
            }
            // A malformed token gets an empty digest, and is refused like any unknown token.
            let digest = AccessToken(String(text.trimmed))?.digest.description ?? ""
            let name = try await name(of: .token(digest), request)
            let user = source(name, request, via: "token \(TokenScope.id(of: digest))")
            return try await accounts.signIn(user, token: digest, browser: browser)
        }
        guard let name = fields.name?.trimmed.lowercased(), let password else {
            throw Problems.signIn.credentialsMissing()
        }
        let user = source(name, request, via: "password")
        return try await throttled(name, request) {
            try await accounts.signIn(user, password: password, browser: browser)
        }
    }

    /// The name of the user or token; throws if the token is not valid.
    func name(of account: Account, _ request: HTTPRequest) async throws -> String {
        switch account {
        case .user(let name): name
        case .token(let digest):
            try await authorizer.principal(ofToken: digest, from: request.peer).name
        }
    }

    /// Throws if `address` has begun too many logins, each of which is a write to the store.
    func admitLogin(from address: String) throws {
        // With a new name each time, only the limit for the address applies.
        let wait = loginThrottle.withLock {
            $0.attempt(RequestID.random.text, from: address, at: SystemClock.monotonic)
        }
        if let wait { throw Problem.rateLimited(Problems.signIn.tooManyLogins(), wait: wait) }
    }

    /// Makes an `attempt` at the password of `name`, unless there were too many wrong ones.
    func throttled<Answer>(
        _ name: String,
        _ request: HTTPRequest,
        _ attempt: () async throws -> Answer
    ) async throws -> Answer {
        if let wait = throttle.withLock({
            $0.attempt(name, from: request.peer, at: SystemClock.monotonic)
        }) {
            throw Problem.rateLimited(Problems.signIn.tooManyWrongPasswords(), wait: wait)
        }
        let answer = try await attempt()
        throttle.withLock { $0.recordSuccess(name, from: request.peer) }
        return answer
    }
}
