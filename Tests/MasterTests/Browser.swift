import Documents
import HTTPClient
import HTTPService
import Vocabulary

@testable import Master

/// Sends what Chromium sends from Rota's own pages, and keeps the cookie that it is given.
final class Browser {
    static let password = "correct horse+battery"

    private let client = HTTPClient()
    private let origin: String
    var headers: [String: String]

    init(_ cluster: MasterCluster) {
        origin = "http://127.0.0.1:\(cluster.master.port)"
        headers = [
            "User-Agent": "Mozilla/5.0 (X11; Linux x86_64) Chrome/156.0.0.0 Safari/537.36",
            "Accept-Language": "en-US,en;q=0.9", "Origin": origin, "Sec-Fetch-Site": "same-origin",
            "Sec-Fetch-Mode": "cors",
        ]
    }

    /// Adds `user` to the tenant, and signs in by accepting the invitation.
    convenience init(
        _ cluster: MasterCluster,
        as user: Value,
        in tenant: String = "default"
    ) async throws {
        self.init(cluster)
        let link = try await cluster.ask("POST", "/v1/users?tenant=\(tenant)", user).document.text(
            "link"
        )
        _ = try await accept(link)
    }

    func accept(_ link: String, password: String = password) async throws -> HTTPClientResponse {
        try await submit(
            "/welcome",
            ["code": String(link.drop { $0 != "=" }.dropFirst()), "password": password]
        )
    }

    /// A personal token of the user who is signed in.
    func personalToken() async throws -> String {
        try await send("POST", "/v1/whoami/tokens", [:]).document.text("token")
    }

    func signIn(_ name: String, _ password: String = password) async throws -> HTTPClientResponse {
        try await submit("/sign-in", ["name": name, "password": password])
    }

    func send(
        _ method: String,
        _ path: String,
        _ body: Value? = nil
    ) async throws -> HTTPClientResponse {
        try await send(method, path, body.map { JSON.bytes($0) } ?? [], type: "application/json")
    }

    func submit(
        _ path: String,
        _ fields: [String: String]
    ) async throws -> HTTPClientResponse {
        let form = fields.map { "\($0)=\(PercentCoding.encode($1).replacing("%20", with: "+"))" }
            .joined(separator: "&")
        return try await send(
            "POST",
            path,
            Array(form.utf8),
            type: "application/x-www-form-urlencoded"
        )
    }

    private func send(
        _ method: String,
        _ path: String,
        _ body: [UInt8],
        type: String
    ) async throws -> HTTPClientResponse {
        var call = HTTPCall(
            method: method,
            url: path.hasPrefix("/") ? origin + path : path,
            body: body
        )
        call.timeout = nil
        call.headers = headers.map { ($0, $1) } + [("Content-Type", type)]
        let answer = try await client.send(call)
        if let cookie = answer.header("set-cookie") {
            // A browser may send unrelated cookies too.
            headers["Cookie"] = "other=1; " + cookie.prefix { $0 != ";" }
        }
        return answer
    }
}

extension HTTPClientResponse {
    var document: Value { (try? JSON.parse(body)) ?? .null }
    var text: String { String(decoding: body, as: UTF8.self) }
}
