// Invitations: a cluster's address, its fingerprint and permission to join, in one string.

internal import Sealing
package import Vocabulary

/// An invitation to a cluster, written as `rota://HOST:PORT/FINGERPRINT/TICKET`.
package struct Invitation: Equatable, Sendable {
    private static let scheme = "rota://"
    /// The hexadecimal digits of a fingerprint, and of a ticket's secret.
    static let digestLength = 32

    /// The masters to try, as `host:port`; a join token may name several, separated by commas.
    package let addresses: [String]
    /// The permission to join; `nil` for a CLI client, which needs only the CA certificate.
    package let ticket: Ticket?
    /// A 128-bit hash of the cluster's CA certificate, in PEM.
    private let fingerprint: String

    /// Creates an invitation; `authority` is the response body of `GET /v1/cluster/authority`.
    package init(addresses: [String], authority: String, ticket: Ticket?) {
        self.addresses = addresses
        self.ticket = ticket
        fingerprint = Hashing.digest(Array(authority.utf8)).description
    }

    /// Parses ``text``, by itself or within the line that `rota cluster invite` prints.
    package init(_ line: String) throws(InvitationError) {
        let word = line.split { $0.isWhitespace || $0 == "'" }.first { $0.hasPrefix(Self.scheme) }
        let parts = (word ?? "").dropFirst(Self.scheme.count).split(separator: "/").map(String.init)
        guard (2...3).contains(parts.count), parts[1].count == Self.digestLength else {
            throw .malformed
        }
        let listed = parts[0].split(separator: ",", omittingEmptySubsequences: false)
        guard listed.allSatisfy(Self.isAddress) else { throw .malformed }
        addresses = listed.map(String.init)
        fingerprint = parts[1]
        ticket = parts.count == 3 ? try Ticket(parts[2]) : nil
    }

    /// The invitation string; with an unexpired ticket, it is as sensitive as the cluster's key.
    package var text: String {
        "\(Self.scheme)\(addresses.joined(separator: ","))/\(fingerprint)"
            + (ticket.map { "/" + $0.text } ?? "")
    }
    /// The URL of the first master.
    package var url: String { "https://" + addresses[0] }

    /// Whether `text` has only the characters of a host and a port.
    package static func isAddress(_ text: Substring) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isLetter || $0.isNumber || ".:-_[]".contains($0) }
    }

    /// Verifies `response` against the fingerprint, and returns it as the CA certificate.
    package func authority(
        in response: [UInt8],
        from address: String? = nil
    ) throws(InvitationError) -> String {
        guard Hashing.digest(response).description == fingerprint else {
            throw .fingerprintMismatch(address ?? addresses[0])
        }
        return String(decoding: response, as: UTF8.self)
    }
}

package enum InvitationError: Error, Equatable, Sendable, CustomStringConvertible {
    case malformed
    case fingerprintMismatch(String)
    case invalidSignature
    case expired(Instant)

    package var description: String {
        switch self {
        case .malformed:
            "The invitation is incomplete. Copy the whole invitation or join token, which begins "
                + "with rota://. To read it from a file, use: join - <FILE"
        case .fingerprintMismatch(let address):
            "The server at \(address) does not belong to the cluster that issued the invitation; "
                + "no secret was sent to it. Check the address, and whether a proxy is in between."
        case .invalidSignature:
            """
            The invitation is for another cluster, or the cluster key has changed since it was \
            issued.
            """
        case .expired(let end): "The invitation expired at \(end)."
        }
    }
}
