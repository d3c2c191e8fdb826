// How one member calls another.

internal import Documents
package import Gossip
package import HTTPClient
package import Vocabulary

/// Sends requests to other members, signed in as a member; it costs nothing before it is used.
package struct MemberClient: Sendable {
    /// A member's answer, or why there is none.
    package typealias Reply = Result<HTTPAnswer, HTTPClientError>

    private static let atOnce = 64

    private let client = HTTPClient()
    /// Those of this member; `nil` in a cluster of plain HTTP.
    package let certificates: CertificateManager?
    private let token: @Sendable () -> String

    /// A member with `certificates` calls by HTTPS only, whatever others say of themselves.
    ///
    /// `token`: What this member signs in with now; keys change.
    package init(certificates: CertificateManager? = nil, token: @escaping @Sendable () -> String) {
        self.certificates = certificates
        self.token = token
    }

    /// Sends one request to the member at `address`, `host:port`; any status is an answer.
    ///
    /// No proxy is used: members reach one another directly, as their gossip does.
    package func send(
        _ method: String,
        _ path: String,
        to address: String,
        body: Value? = nil,
        within timeout: Duration
    ) async throws(HTTPClientError) -> HTTPAnswer {
        let url = "\(certificates == nil ? "http" : "https")://\(address)\(path)"
        var call = HTTPCall(
            method: method,
            url: url,
            timeout: timeout,
            proxy: .none
        )
        call.identity.authorityText = certificates?.trusted.pem
        call.headers = [(name: "Authorization", value: "Bearer \(token())")]
        if let body {
            call.headers.append((name: "Content-Type", value: "application/json"))
            call.body = JSON.bytes(body)
        }
        return try await client.send(call)
    }

    /// Asks each of `members` for `path`, 64 at a time; `timeout` counts for each by itself.
    package func ask(
        _ members: [Member],
        _ path: String,
        within timeout: Duration
    ) async -> [NodeName: Reply] {
        await withTaskGroup(of: (NodeName, Reply).self) { group in
            var replies: [NodeName: Reply] = [:]
            for (number, member) in members.enumerated() {
                if number >= Self.atOnce, let (name, reply) = await group.next() {
                    replies[name] = reply
                }
                group.addTask { (member.name, await reply(of: member, to: path, timeout)) }
            }
            for await (name, reply) in group { replies[name] = reply }
            return replies
        }
    }

    private func reply(of member: Member, to path: String, _ timeout: Duration) async -> Reply {
        // Without a host, libcurl would take the path's first word for one.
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
