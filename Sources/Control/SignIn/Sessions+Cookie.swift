// The session cookie, for a whole host or for the path under which a proxy serves Rota.

internal import HTTPService
internal import MemberAPI
internal import Operations

/// The prefix binds the cookie to this host and HTTPS, but demands `Path=/` (RFC 6265bis, 4.1.3).
private let hostCookie = "__Host-rota"
private let pathCookie = "__Secure-rota"

extension HTTPRequest {
    /// The session's secret, if the browser has sent one.
    var sessionCookie: String? { (prefix.isEmpty ? nil : cookie(pathCookie)) ?? cookie(hostCookie) }
}

extension Sessions {
    /// Returns `response` with the cookie set to `session`, or removed if that is `nil`.
    func settingCookie(
        _ session: LoginSecret?,
        in response: HTTPResponse,
        to request: HTTPRequest
    ) -> HTTPResponse {
        let prefix = request.prefix
        let cookies = [(hostCookie, "/")] + (prefix.isEmpty ? [] : [(pathCookie, prefix)])
        let chosen = !prefix.isEmpty && mayScopeCookie() ? pathCookie : hostCookie
        var response = response
        // The other cookie is removed, so that a browser never has two sessions.
        for (name, path) in cookies where name == chosen || request.cookie(name) != nil {
            let secret = name == chosen ? session : nil
            let lifetime = secret == nil ? .zero : Accounts.sessionLifetime
            response = response.setting(name, to: secret?.text ?? "", for: lifetime, path: path)
        }
        return response
    }
}
