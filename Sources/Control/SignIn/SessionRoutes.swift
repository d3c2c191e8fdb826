// The API for sessions and the caller's own account.

internal import API
internal import Fields
internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `/v1/sessions` and `/v1/whoami`.
struct SessionRoutes: Sendable {
    /// A request without path or query parameters.
    private typealias Request<Body: Payload> = APIRequest<Nothing, Nothing, Body>

    let sessions: Sessions

    var routes: [Route] {
        [
            Route(Endpoints.signIn, .open, replying: signIn).checkingBody(
                of: SignInRequest.table.names
            ),
            Route(Endpoints.sessions, .signedIn, list),
            Route(Endpoints.signOut, .signedIn) { request in
                // A caller without a session gets the error for an unknown ID, with these words.
                let own = request.call.principal.session ?? "of this request"
                return try await signOut(request.query.isEverywhere ? nil : own, request.call)
            },
            Route(Endpoints.endSession, .signedIn) { request in
                try await signOut(request.path, request.call)
            },
            Route(Endpoints.linkSession, .signedIn, link),
            Route(Endpoints.ownSession, .signedIn, show),
            Route(Endpoints.whoami, .signedIn, show),
            Route(Endpoints.changeProfile, .signedIn, setProfile),
            Route(Endpoints.changePassword, .signedIn, setPassword),
            Route(Endpoints.createPersonalToken, .signedIn) { request in
                let (call, source) = (request.call, try user(request.call).source)
                try sessions.operations.editor.requirePersonalTokens()
                return try await sessions.accounts.createToken(
                    request.body,
                    from: call.principal.session,
                    by: source
                )
            },
        ]
    }

    private func signIn(_ request: Request<SignInRequest>) async throws -> Reply<CallerView> {
        let http = request.call.request
        let secret = try await sessions.open(by: request.body, http)
        let principal = try await sessions.principal(ofSession: secret.text, from: http.peer)
        let caller = try await view(principal, in: principal.defaultTenant)
        let created = HTTPResponse.json(caller.value, status: 201)
        return .other(sessions.settingCookie(secret, in: created, to: http))
    }

    private func list(_ request: Request<Nothing>) async throws -> SessionListing {
        let login = try await sessions.accounts.state(of: try account(request.call)).login
        return Listing(all: login.views)
    }

    /// Ends the caller's session `id`, or all their sessions if `id` is `nil`.
    private func signOut(_ id: String?, _ call: Call) async throws -> Reply<Nothing> {
        let source = sessions.caller(of: call).source
        let endsOtherSessions = id == nil || id != call.principal.session
        if endsOtherSessions { try await requireAllRights(call) }
        try await sessions.accounts.signOut(try account(call), session: id, by: source)
        let done = HTTPResponse(status: 204)
        let endsOwnSession = id == nil || id == call.principal.session
        guard endsOwnSession else { return .other(done) }
        return .other(sessions.settingCookie(nil, in: done, to: call.request))
    }

    /// Creates a sign-in link for the caller's token.
    ///
    /// Sessions are refused: a stolen one could use a link to outlive its expiry or set a password.
    private func link(_ request: Request<Nothing>) async throws -> LinkView {
        let call = request.call
        // A personal token gets only the site's address, where its user signs in as usual.
        guard call.principal.personalTokenEnd == nil else {
            return LinkView { $0.link = sessions.site.url(for: call.request) + "/" }
        }
        guard let token = call.principal.token, call.principal.session == nil else {
            throw Problems.signIn.linkNeedsToken()
        }
        let (source, hour) = (sessions.caller(of: call).source, Duration.seconds(3_600))
        let code = try await sessions.accounts.link(for: .token(token), lasting: hour, by: source)
        return LinkView { $0.link = sessions.site.link(code, for: call.request) }
    }

    private func show(_ request: Request<Nothing>) async throws -> CallerView {
        try await view(request.call.principal, in: request.call.tenant)
    }

    private func setProfile(_ request: Request<ProfileRequest>) async throws -> CallerView {
        let call = request.call
        try await requireAllRights(call)
        try await sessions.operations.users.setProfile(request.body, as: try user(call))
        return try await view(call.principal, in: call.tenant)
    }

    private func setPassword(_ request: Request<PasswordRequest>) async throws -> Nothing {
        let call = request.call
        let user = try user(call)
        do {
            try await sessions.throttled(user.name, call.request) {
                try await sessions.accounts.changePassword(
                    of: user.source,
                    from: request.body.old,
                    to: request.body.new,
                    keeping: call.principal.session
                )
            }
        } catch  where error.problem.kind == .notSignedIn {
            throw Problem.field(PasswordRequest.name(of: \.old), Problems.signIn.notYourPassword())
        }
        return Nothing()
    }

    /// Refuses a personal token that was limited to a role, and so is not to manage the account.
    private func requireAllRights(_ call: Call) async throws {
        guard call.principal.personalTokenEnd != nil else { return }  // It has no personal token.
        let tokens = try await sessions.accounts.state(of: try account(call)).login.tokens
        if let role = tokens.first(where: { $0.id == call.principal.session })?.role {
            throw Problems.signIn.personalTokenLimited(role.word)
        }
    }

    private func account(_ call: Call) throws -> Account {
        if let token = call.principal.token { return .token(token) }
        return .user(try user(call).name)
    }

    /// The caller, who must be a user; a token is rejected even if it has a user's name.
    private func user(_ call: Call) throws -> Caller {
        guard call.principal.token == nil, !call.principal.isMember else {
            throw Problems.signIn.tokenIsNotUser(call.principal.name)
        }
        return sessions.caller(of: call)
    }

    private func view(_ principal: Principal, in tenant: String) async throws -> CallerView {
        var view = CallerView()
        view.name = principal.name
        view.kind = OpenEnum(principal.isMember ? .member : principal.token == nil ? .user : .token)
        view.tenant = tenant
        view.role = principal.role(in: tenant).map(OpenEnum.init)
        view.rights = RightsView(
            roles: principal.roles,
            apps: principal.apps,
            clusterRole: principal.clusterRole
        )
        view.app = principal.filter(in: tenant).app
        view.expires = principal.scope?.expires ?? principal.personalTokenEnd
        view.session = principal.session
        guard view.kind == .user,
            let user = try await sessions.accounts.state(of: .user(principal.name)).user
        else { return view }
        view.mail = .some(user.mail)
        view.language = .some(user.language)
        view.zone = .some(user.zone)
        view.subject = .some(user.subject)
        return view
    }
}

extension Route {
    private static let anonymousBodyBytes = 8_192

    /// This unauthenticated route, with a check of the body's size and `fields` before it is read.
    func checkingBody(of fields: [String]) -> Self {
        modified(self) {
            $0.handler = { [handler] call in
                guard call.request.body.count <= Self.anonymousBodyBytes else {
                    throw Problems.signIn.signInTooLarge(Self.anonymousBodyBytes)
                }
                try call.document().rejectUnknownMembers(fields)
                return try await handler(call)
            }
        }
    }
}
