import CommandTable
import Documents
import Foundation
import HTTPClient
import HTTPService
import Sealing
import Synchronization
import Testing
import Vocabulary

@testable import Master

/// An OpenID Connect provider on loopback, which says of a person what a test has told it.
final class FakeProvider: Sendable {
    struct Answers {
        var issuer = ""
        var authentication = ["client_secret_basic"]
        var idToken: Value = [:]
        /// `nil`: the endpoint fails.
        var userInfo: Value? = [:]
    }

    private final class State: Sendable {
        let answers = Mutex(Answers())
    }

    private static let secret = "s3cret"

    let issuer: String
    private let state: State
    private let server: HTTPServer

    init() throws {
        let state = State()
        let server = try HTTPServer(settings: HTTPServerSettings()) { request in
            let document = Self.answer(request, state.answers.withLock { $0 })
            return HTTPResponse(
                status: document == nil ? 401 : 200,
                body: .bytes(JSON.bytes(document ?? ["error": "invalid_client"]))
            )
        }
        let issuer = "http://127.0.0.1:\(server.port)"
        state.answers.withLock { $0.issuer = issuer }
        self.state = state
        self.server = server
        self.issuer = issuer
    }

    deinit { server.stop() }

    func change(_ change: (inout Answers) -> Void) { state.answers.withLock { change(&$0) } }

    /// A master that trusts this provider; `ops` are operators of `shop`, `it` admins of all.
    func cluster(_ flags: String...) async throws -> MasterCluster {
        let file = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        try Data(Self.secret.utf8).write(to: URL(filePath: file))
        defer { try? FileManager.default.removeItem(atPath: file) }
        let words = [
            "serve", "--oidc-issuer", issuer, "--oidc-client-secret-file", file,
            "--oidc-role", "ops=operator@shop", "--oidc-role", "it=admin@*",
        ]
        var settings: APISettings?
        if case .run(let given) = try MasterCommand.table.parse(words + flags) {
            settings = try APISettings(given)
        }
        return try await MasterCluster(try #require(settings))
    }

    /// Takes `browser` to the provider and back as somebody with `claims`; answers the last page.
    @discardableResult
    func signIn(
        _ browser: Browser,
        _ claims: [String: Value],
        from path: String = "/sso"
    ) async throws -> HTTPClientResponse {
        let location = try #require(try await browser.send("GET", path).header("location"))
        let query = URLComponents(string: location)?.queryItems ?? []
        // The token expires in 2096, at a time with a fraction, as RFC 7519 allows.
        let standard: Value = [
            "iss": .string(issuer), "aud": "rota", "exp": .number(4e9 + 0.5), "sub": "7",
            "nonce": .of(query.first { $0.name == "nonce" }?.value),
        ]
        change { $0.idToken = standard.with(claims) }
        let state = try #require(query.first { $0.name == "state" }?.value)
        return try await browser.send("GET", "/sso/callback?code=c&state=\(state)")
    }

    private static func answer(_ request: HTTPRequest, _ answers: Answers) -> Value? {
        if request.path == "/userinfo" { return answers.userInfo }
        guard request.path == "/token" else {
            return [
                "issuer": .string(answers.issuer),
                "authorization_endpoint": .string(answers.issuer + "/authorize"),
                "token_endpoint": .string(answers.issuer + "/token"),
                "userinfo_endpoint": .string(answers.issuer + "/userinfo"),
                "token_endpoint_auth_methods_supported": .of(answers.authentication),
            ]
        }
        let form = String(decoding: request.body, as: UTF8.self).split(separator: "&")
        let basic = "Basic " + Base64.text(Array("rota:\(secret)".utf8))
        let isBasic = request.header("authorization") == basic
        let isPosted = form.contains("client_id=rota") && form.contains("client_secret=\(secret)")
        let method = isPosted ? "client_secret_post" : "client_secret_basic"
        // In OpenID Connect, a provider that lists no method offers `client_secret_basic`.
        let offered =
            answers.authentication.isEmpty ? ["client_secret_basic"] : answers.authentication
        // The client must authenticate in exactly one way, and in one that is offered.
        guard isBasic != isPosted, offered.contains(method) else { return nil }
        // A JWT with an empty header (`e30` is `{}` in Base64) and a dummy signature.
        let token = "e30.\(Base64.urlText(JSON.bytes(answers.idToken))).x"
        return ["id_token": .string(token), "access_token": "a"]
    }
}
