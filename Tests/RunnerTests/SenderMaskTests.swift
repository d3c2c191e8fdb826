import Foundation
import HTTPClient
import HTTPService
import Platform
import RunnerFixtures
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Messages
@testable import Runner

/// What a test of a channel leaves in the log of messages, which readers see.
@Suite(.tags(.integration)) final class SenderMaskTests {
    private final class RecordedRequests: Sendable {
        let value = Mutex<String?>(nil)
    }

    /// The `Authorization` header of the last request.
    private let credentials = RecordedRequests()
    private let folder = NSTemporaryDirectory() + "secrets-" + UUID().uuidString
    /// Repeats the path and the credentials of each request.
    private let server: HTTPServer

    init() throws {
        try FileStore.makeFolder(folder, mode: 0o700)
        server = try HTTPServer(settings: HTTPServerSettings()) { [credentials] request in
            let echo = "got \(request.path) \(request.header("authorization") ?? "")"
            credentials.value.withLock { $0 = request.header("authorization") }
            return HTTPResponse(status: 400, body: .bytes(Array(echo.utf8)))
        }
    }

    deinit {
        server.stop()
        try? FileManager.default.removeItem(atPath: folder)
    }

    private func file(_ text: String) throws -> Value {
        let path = folder + "/secret"
        try Data(text.utf8).write(to: URL(filePath: path))
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: path)
        return .string("file:" + path)
    }

    private func test(_ spec: Value, secrets: [String: String] = [:]) async throws -> Attempt {
        let host = TaskHost(
            secrets: SecretResolver(folders: [folder]),
            addresses: try AddressRule("")
        )
        let fixture = try RunFixture(host: host)
        var message = Message(
            key: ["test"],
            tenant: "acme",
            to: .init(channel: "ops", recipient: ""),
            MessageDocument(text: "hello"),
            at: .epoch
        )
        message.isTest = true
        let sent = MessageDelivery(
            message,
            by: try #require(Channel(spec)),
            secrets: DecryptedSecrets(secrets)
        )
        // Encode and decode the delivery, as on its way from the node to the runner.
        let delivery = try #require(MessageDelivery(sent.value))
        defer { withExtendedLifetime(fixture) {} }
        return await fixture.manager.sender.send(delivery)
    }

    @Test(arguments: ["alertmanager", "slack"])
    func `an address from a file is not shown, whatever the file holds`(type: String) async throws {
        let address = "http://127.0.0.1:\(server.port)/zebra-crossing"
        for content in ["zebra-crossing", "postgres://ada:zebra@zebra-db/bank", address] {
            let attempt = try await test(["type": .string(type), "url": try file(content)])
            #expect(attempt.outcome == .refused && attempt.request.hasPrefix("POST ***"))
            let shown = attempt.request + attempt.response
            #expect(!shown.contains("zebra") && !shown.contains("127.0.0.1"), "\(shown)")
        }
    }

    @Test func `an address from a stored secret is used, and not shown`() async throws {
        let address = "http://127.0.0.1:\(server.port)/zebra-crossing"
        let attempt = try await test(
            ["type": "slack", "url": "secret:chat"],
            secrets: ["chat": address]
        )
        #expect(attempt.request.hasPrefix("POST ***") && attempt.response.contains("got /***"))
    }

    /// Neither an unresolved `secret:chat` nor a stored value like `file:…` is looked up further.
    ///
    /// Release 0.2.0 has encrypted passwords of the first form, and a stored value is never a path.
    @Test(arguments: [[:], ["chat": "file:/etc/passwd"]])
    func `a value that looks like a reference is sent as it is`(
        secrets: [String: String]
    ) async throws {
        let url = Value.string("http://127.0.0.1:\(server.port)")
        let spec: Value = ["type": "alertmanager", "url": url, "secret": "secret:chat"]
        #expect(try await test(spec, secrets: secrets).response.contains("Bearer ***"))
        #expect(credentials.value.withLock { $0 } == "Bearer \(secrets["chat"] ?? "secret:chat")")
    }

    @Test(arguments: ["a", "ab", "abc"])
    func `an answer that repeats Basic credentials does not show them`(user: String) async throws {
        let attempt = try await test([
            "type": "alertmanager", "url": .string("http://127.0.0.1:\(server.port)"),
            "user": .string(user), "secret": try file("zebra-crossing"),
        ])
        #expect(attempt.request.hasPrefix("POST http://127.0.0.1:"))
        // Base64 encodes three bytes at a time, so the three users give the secret each alignment.
        // Only the characters that also depend on "user:" or on the padding stay visible.
        let left = /400 got \/api\/v2\/alerts Basic \w{3,6}\*\*\*\w?=*/
        #expect(attempt.response.wholeMatch(of: left) != nil, "\(attempt.response)")
    }

    @Test(arguments: ["url", "secret"])
    func `an unreadable file is identified by its field`(field: String) async throws {
        let spec: Value = ["type": "webhook", "url": .string("http://127.0.0.1:\(server.port)")]
        let attempt = try await test(spec.with([field: .string("file:\(folder)/missing")]))
        #expect(attempt.response.hasPrefix("the channel's \(field): "), "\(attempt.response)")
    }
}
