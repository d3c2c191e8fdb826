// A client of another scheduler, at a master.

import Documents
import HTTPClient
import Membership
import Vocabulary

@testable import Master

/// Calls one compatible endpoint with an editor's key.
struct ForeignClient {
    let cli: TestCLI
    private let base: String

    init(_ name: CompatName) async throws {
        let cluster = try await MasterCluster(compat: [name])
        cli = try await TestCLI(at: cluster)
        let key = try await cluster.token(tenant: "default", role: .editor)
        base = "http://127.0.0.1:\(cluster.master.port)/compat/\(name.rawValue)/\(key)"
    }

    /// Sends a request; `line` is a method and a path below the endpoint, such as `GET /jobs`.
    @discardableResult
    func send(
        _ line: String,
        _ body: String = "",
        type: String = "text/plain"
    ) async throws -> HTTPClientResponse {
        let words = line.split(separator: " ")
        var call = HTTPCall(method: String(words[0]), url: base + words[1])
        call.timeout = nil
        call.headers = [("Content-Type", type)]
        if !body.isEmpty { call.body = Array(body.utf8) }
        return try await cli.cluster.client.send(call)
    }

    @discardableResult
    func post(_ path: String, _ document: Value) async throws -> HTTPClientResponse {
        try await send("POST " + path, String(decoding: JSON.bytes(document), as: UTF8.self))
    }

    /// As `curl -F NAME=TEXT` does.
    func upload(_ path: String, _ name: String, _ text: String) async throws -> HTTPClientResponse {
        let body =
            "--b\r\nContent-Disposition: form-data; filename=\"a\"; name=\"\(name)\""
            + "\r\n\r\n\(text)\r\n--b--\r\n"
        return try await send("POST " + path, body, type: "multipart/form-data; boundary=b")
    }

    func get(_ path: String) async throws -> Value { try await send("GET " + path).json }
}

extension HTTPClientResponse {
    var json: Value { (try? JSON.parse(body)) ?? .string(String(decoding: body, as: UTF8.self)) }
    /// The fields that the endpoint has accepted but ignored.
    var leftOut: String? { header("rota-left-out") }
}
