internal import API
internal import Fields
internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Sealing
internal import Vocabulary

/// Serves `rota login`: it asks for a token at `/v1/logins`, and a user approves at `/device`.
struct LoginRoutes: Sendable {
    static let pagePath = "/device"

    let sessions: Sessions

    var routes: [Route] {
        [
            Route(Endpoints.beginLogin, .open, begin).checkingBody(of: LoginRequest.table.names),
            Route(Endpoints.checkLogin, .open) { request in
                let (code, secret) = (LoginCode(request.body.code), request.body.secret)
                let token = try await sessions.accounts.token(of: code, secret: secret)
                return LoginStateView { $0.token = token?.text }
            }
            .checkingBody(of: LoginProof.table.names),
        ]
    }

    /// The page's path, for `code` if there is one.
    static func path(for code: LoginCode?) -> String {
        pagePath + (code.map { "?code=\($0)" } ?? "")
    }

    private func begin(
        _ request: APIRequest<Nothing, Nothing, LoginRequest>
    ) async throws -> LoginView {
        let http = request.call.request
        try sessions.operations.editor.requirePersonalTokens()
        try sessions.admitLogin(from: http.peer)
        let login = try await sessions.accounts.beginLogin(request.body.name, from: http.peer)
        return LoginView { view in
            view.proof.code = login.code.description
            view.proof.secret = login.secret.text
            view.link = sessions.site.url(for: http) + Self.path(for: login.code)
            view.expires = login.expires
        }
    }

    /// Has the user sign in, shows who asks for a token, and takes the approval.
    func show(_ page: Page) async throws -> HTTPResponse {
        let request = page.request
        let typed = request.parameter("code")
        guard let user = try await approver(of: request) else {
            return page.signIn(hasProvider: sessions.provider != nil, approving: typed ?? "")
        }
        guard let typed else { return page.loginCodeForm() }
        // Typed names are in lower case, so wrong passwords never count as wrong codes.
        return try await sessions.throttled("CODE " + user.name, request) {
            guard let code = LoginCode(typed) else { throw Problems.people.loginEnded() }
            guard request.method == "POST", request.form[Page.approvalField] != nil else {
                let login = try await sessions.accounts.pendingLogin(code)
                return page.approval(of: login, code, as: user.name)
            }
            try request.requireSameOrigin(orNone: false)
            let source = sessions.source(user.name, request, via: "browser")
            try await sessions.accounts.approveLogin(code, in: user.session, by: source)
            return page.approved()
        }
    }

    /// The user who has just signed in with this browser, if any.
    private func approver(of request: HTTPRequest) async throws -> Principal? {
        guard let cookie = request.sessionCookie else { return nil }
        do {
            let user = try await sessions.principal(ofSession: cookie, from: request.peer)
            guard user.token == nil else { return nil }
            return try await sessions.accounts.mayApproveLogin(user.name, session: user.session)
                ? user : nil
        } catch  where error.problem.kind == .notSignedIn { return nil }
    }
}
