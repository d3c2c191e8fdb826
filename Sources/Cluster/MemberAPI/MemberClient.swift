internal import Documents
package import Gossip
package import HTTPClient
package import Vocabulary

/// Sends requests to other members, authenticated with the cluster's member token.
package struct MemberClient: Sendable {
    /// A member's response, or the error that prevented one.
    package typealias Reply = Result<HTTPClientResponse, HTTPClientError>

    private static let maxConcurrency = 64

    private let client = HTTPClient()
    /// This member's certificates; `nil` if the cluster uses plain HTTP.
    package let certificates: CertificateManager?
    private let token: @Sendable () -> String

    /// Creates a client; with `certificates` it uses only HTTPS, whatever peers advertise.
    ///
    /// `token` returns this member's current token, which changes with the keys.
    package init(certificates: CertificateManager? = nil, token: @escaping @Sendable () -> String) {
        self.certificates = certificates
        self.token = token
    }

    /// Sends one request to the member at `address` (`host:port`); an error status does not throw.
    ///
    /// No proxy is used: members reach one another directly, as their gossip does.
    package func send(
        _ method: String,
        _ path: String,
        to address: String,
        body: Value? = nil,
        within timeout: Duration
    ) async throws(HTTPClientError) -> HTTPClientResponse {
        let url = "\(certificates == nil ? "http" : "https")://\(address)\(path)"
        var call = HTTPCall(method: method, url: url, timeout: timeout, proxy: .none)
        call.identity.authorityText = certificates?.trusted.pem
        call.headers = [(name: "Authorization", value: "Bearer \(token())")]
        if let body {
            call.headers.append((name: "Content-Type", value: "application/json"))
            call.body = JSON.bytes(body)
        }
        return try await client.send(call)
    }

    /// Requests `path` from each of `members`, 64 at a time; `timeout` applies per request.
    package func fetchAll(
        _ members: [Member],
        _ path: String,
        within timeout: Duration
    ) async -> [NodeName: Reply] {
        await withTaskGroup(of: (NodeName, Reply).self) { group in
            var replies: [NodeName: Reply] = [:]
            for (number, member) in members.enumerated() {
                if number >= Self.maxConcurrency, let (name, reply) = await group.next() {
                    replies[name] = reply
                }
                group.addTask { (member.name, await reply(of: member, to: path, timeout)) }
            }
            for await (name, reply) in group { replies[name] = reply }
            return replies
        }
    }

    private func reply(of member: Member, to path: String, _ timeout: Duration) async -> Reply {
        // Without a host, libcurl would treat the first path segment as the host.
        guard !member.httpAddress.isEmpty else {
            return .failure(HTTPClientError(.malformedURL, url: path))
        }
        do {
            return .success(try await send("GET", path, to: member.httpAddress, within: timeout))
        } catch {
            return .failure(error)
        }
    }
}
