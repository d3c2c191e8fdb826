// The HTTP client with which a worker (an application that executes runs) calls Rota's nodes.

internal import Foundation
internal import HTTPClient

/// Where the nodes are, and the worker's token.
public struct Connection: Sendable {
    let urls: [String]
    private let givenToken: String?
    private let tokenFile: TokenFile?
    /// Why `ROTA_TOKEN_FILE` could not be read.
    let tokenError: String?
    private let authorityFile: String?
    private let client = HTTPClient()

    /// Creates a connection, taking omitted arguments from the environment.
    ///
    /// - Parameters:
    ///   - url: Node URLs, separated by commas; `ROTA_URL` by default.
    ///   - token: By default `ROTA_TOKEN`, or the file `ROTA_TOKEN_FILE`, reread for each request.
    ///   - authorityFile: The cluster's certificate authority; `ROTA_AUTHORITY_FILE` by default.
    public init(url: String? = nil, token: String? = nil, authorityFile: String? = nil) {
        let environment = ProcessInfo.processInfo.environment
        urls = (url ?? environment["ROTA_URL"] ?? "http://127.0.0.1:8471").split(separator: ",").map
        { $0.trimmingCharacters(in: ["/", " "]) }
        givenToken = (token ?? environment["ROTA_TOKEN"])?.trimmingCharacters(
            in: .whitespacesAndNewlines
        )
        tokenFile = environment["ROTA_TOKEN_FILE"].map(TokenFile.init)
        tokenError = tokenFile?.read().error
        self.authorityFile = authorityFile ?? environment["ROTA_AUTHORITY_FILE"]
    }

    var token: String { givenToken ?? tokenFile?.read().token ?? "" }

    /// An error response from a node.
    struct ErrorResponse: Error, CustomStringConvertible {
        let status: Int
        let description: String
    }

    func post(
        _ body: [String: JSON],
        to url: String,
        within timeout: Duration,
        headers: [(name: String, value: String)] = []
    ) async throws -> JSON {
        let call = HTTPCall(
            method: "POST",
            url: url,
            headers: [("Authorization", "Bearer " + token), ("Content-Type", "application/json")]
                + headers,
            body: Array(try JSONEncoder().encode(body)),
            timeout: timeout,
            connectTimeout: .seconds(2),
            maximumResponse: 128 << 20,
            identity: HTTPIdentity(authorities: authorityFile)
        )
        let response = try await client.send(call)
        guard let document = try? JSONDecoder().decode(JSON.self, from: Data(response.body)),
            case .object = document, response.status == 200 || document["detail"] != nil
        else { throw WorkerError("HTTP \(response.status), but not from a Rota node") }
        if response.status == 200 { return document }
        let texts = ["detail", "hint"].compactMap { document[$0]?.text }
        throw ErrorResponse(status: response.status, description: texts.joined(separator: " "))
    }
}
