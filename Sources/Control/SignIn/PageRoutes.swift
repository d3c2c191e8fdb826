internal import API
internal import Fields
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// Turns a form, a link or a single sign-on into a browser's session.
struct PageRoutes: Sendable {
    /// Holds `SECRET` or `SECRET~LOGIN` for a single sign-on while the browser is at the provider.
    private static let flowCookie = "__Host-rota-sso"
    private static let flowLifetime = Duration.seconds(600)

    let sessions: Sessions

    var routes: [Route] {
        let device = LoginRoutes(sessions: sessions).show
        return [
            page("GET", LoginRoutes.pagePath, device), page("POST", LoginRoutes.pagePath, device),
            page("GET", "/sign-in", signIn), page("POST", "/sign-in", signIn),
            page("GET", "/welcome", welcome), page("POST", "/welcome", welcome),
            page("GET", "/sso", redirectToProvider), page("GET", "/sso/callback", handleCallback),
        ]
    }

    /// A route that signs in with the posted form, and shows a page if there is none or it fails.
    private func page(
        _ method: String,
        _ path: String,
        _ show: @escaping @Sendable (Page) async throws -> HTTPResponse
    ) -> Route {
        Route(method, path, .open, body: .bytes) { call in
            var page = Page(request: call.request)
            // The form that approves a login is not a sign-in, and goes straight to `show`.
            if method == "POST", call.request.form[Page.approvalField] == nil {
                do {
                    let form = Value.object(call.request.form.mapValues(Value.string))
                    let fields = SignInRequest(lenient: form)
                    let secret = try await sessions.open(by: fields, call.request)
                    let code = call.request.parameter("code").flatMap(LoginCode.init)
                    let next = path == LoginRoutes.pagePath ? LoginRoutes.path(for: code) : "/"
                    let home = HTTPResponse.redirect(to: call.request.prefix + next)
                    return sessions.settingCookie(secret, in: home, to: call.request)
                } catch { page.problem = error.problem }
            }
            do { return try await show(page) } catch {
                return Page(request: call.request, problem: error.problem).failure()
            }
        }
    }

    private func signIn(_ page: Page) -> HTTPResponse {
        page.signIn(hasProvider: sessions.provider != nil)
    }

    private func welcome(_ page: Page) async throws -> HTTPResponse {
        let text = page.request.form["code"] ?? page.request.parameter("code") ?? ""
        let code = try await sessions.accounts.code(text)
        let name = try await sessions.name(of: code.account, page.request)
        return page.welcome(name, code: code.text, needsPassword: code.account == .user(name))
    }

    private func redirectToProvider(_ page: Page) async throws -> HTTPResponse {
        let flow = OpenIDFlow(callback: callback(page))
        let reply = HTTPResponse.redirect(to: try await provider().authorizationURL(for: flow))
        let login = page.request.parameter("login").map { "~" + (LoginCode($0)?.description ?? "") }
        let value = flow.secret + (login ?? "")
        return reply.setting(Self.flowCookie, to: value, for: Self.flowLifetime, sameSite: "Lax")
    }

    private func handleCallback(_ page: Page) async throws -> HTTPResponse {
        let provider = try self.provider()
        let tokens: OpenIDProvider.Tokens
        do {
            tokens = try await redeem(page)
        } catch {
            // Unauthenticated clients can get this far, and must not be able to fill the audit log.
            sessions.logRefusal(error.problem, page.request)
            throw error
        }
        let secret = try await sessions.open(by: tokens, of: provider, page.request)
        let login = flowParts(page.request).dropFirst().first
        let next = login.map { LoginRoutes.path(for: LoginCode($0)) } ?? "/"
        let forwarding = page.redirectPage(to: next)
        let reply = sessions.settingCookie(secret, in: forwarding, to: page.request)
        return reply.setting(Self.flowCookie, to: "", for: .zero)
    }

    /// Exchanges the authorization code in the callback request for tokens.
    private func redeem(_ page: Page) async throws -> OpenIDProvider.Tokens {
        let request = page.request
        if let error = request.parameter("error") {
            throw Problems.signIn.providerRefused(String(error.prefix(40)).sanitized)
        }
        let secret = flowParts(request).first
        guard let flow = secret.map({ OpenIDFlow(secret: $0, callback: callback(page)) }),
            flow.state == request.parameter("state"), let code = request.parameter("code")
        else {
            throw Problems.signIn.signInNotBegun()
        }
        return try await provider().redeem(code, flow)
    }

    /// The flow's secret, and then the code of the login that the user is to approve, if any.
    private func flowParts(_ request: HTTPRequest) -> [String] {
        (request.cookie(Self.flowCookie)?.split(separator: "~", omittingEmptySubsequences: false)
            ?? []).map(String.init)
    }

    private func callback(_ page: Page) -> String {
        sessions.site.url(for: page.request) + "/sso/callback"
    }

    private func provider() throws -> OpenIDProvider {
        guard let provider = sessions.provider else {
            throw Problems.signIn.noSingleSignOn()
        }
        return provider
    }
}
