// Reads the headers, cookies and forms that browsers and reverse proxies send.

package import HTTPService
internal import Vocabulary

extension HTTPRequest {
    /// The host that the browser has called.
    var host: String { header("x-forwarded-host") ?? header("host") ?? "" }

    var browser: String { header("user-agent") ?? "" }

    /// The value of the cookie `name`.
    ///
    /// - SeeAlso: RFC 6265, 5.4.
    func cookie(_ name: String) -> String? {
        (header("cookie") ?? "").split { $0 == ";" || $0 == " " }.first { $0.hasPrefix(name + "=") }
            .map { String($0.dropFirst(name.count + 1)) }
    }

    /// The fields of an HTML form, or none if the body exceeds 8 KiB.
    var form: [String: String] {
        guard body.count <= 8_192 else { return [:] }
        let pairs = String(decoding: body, as: UTF8.self).split(separator: "&").map { pair in
            pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map {
                PercentCoding.decode($0.replacing("+", with: " "))
            }
        }
        return Dictionary(pairs.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { first, _ in first
        }
    }

    /// Rejects cross-site requests.
    ///
    /// Every browser sends `Sec-Fetch-Site` or `Origin` with a write, and no page can forge them. A
    /// request with neither comes from a program, which may sign in but not authenticate by cookie.
    ///
    /// - SeeAlso: W3C, Fetch Metadata Request Headers; RFC 6454, 7.
    func requireSameOrigin(orNone allowsMissing: Bool) throws {
        let isOwn =
            if let site = header("sec-fetch-site") {
                site == "same-origin"
            } else if let origin = header("origin") {
                origin == "https://\(host)" || origin == "http://\(host)"
            } else {
                allowsMissing
            }
        guard isOwn else {
            throw Problems.signIn.foreignOrigin()
        }
    }
}

extension String {
    /// Whether traffic to this URL is safe from eavesdropping: HTTPS or loopback.
    var isSecureURL: Bool {
        hasPrefix("https://")
            || wholeMatch(of: /http:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?(\/.*)?/) != nil
    }
}

extension HTTPResponse {
    package static func redirect(to url: String) -> Self {
        Self(status: 303, headers: [("Location", url)])
    }

    /// Returns the response with an `HttpOnly` cookie; a lifetime of zero removes the cookie.
    func setting(
        _ name: String,
        to value: String,
        for lifetime: Duration,
        path: String = "/",
        sameSite: String = "Strict"
    ) -> Self {
        let cookie = "\(name)=\(value); Path=\(path); Max-Age=\(lifetime.components.seconds)"
        let flags = "Secure; HttpOnly; SameSite=\(sameSite)"
        let header = (name: "Set-Cookie", value: "\(cookie); \(flags)")
        return Self(status: status, headers: headers + [header], body: body)
    }
}
