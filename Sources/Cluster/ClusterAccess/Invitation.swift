// One word that says where a cluster is, how it is recognised, and that its bearer may join.

internal import Sealing
package import Vocabulary

/// `rota://HOST:PORT/FINGERPRINT/TICKET`.
package struct Invitation: Equatable, Sendable {
    private static let scheme = "rota://"

    /// Of a master, `host:port`.
    package let address: String
    /// `nil` for a command line, which only learns whom to trust.
    package let ticket: Ticket?
    /// 128 bits of the hash of the authority's PEM.
    private let fingerprint: String

    /// `authority`: The text that `GET /v1/cluster/authority` answers.
    package init(address: String, authority: String, ticket: Ticket?) {
        self.address = address
        self.ticket = ticket
        fingerprint = Hashing.digest(Array(authority.utf8)).description
    }

    /// Reads ``text``, by itself or within the line that `rota cluster invite` prints.
    package init(_ line: String) throws(InvitationError) {
        let word = line.split { $0.isWhitespace || $0 == "'" }.first { $0.hasPrefix(Self.scheme) }
        let parts = (word ?? "").dropFirst(Self.scheme.count).split(separator: "/").map(String.init)
        guard (2...3).contains(parts.count), parts[1].count == 32,
            parts[0].allSatisfy({ $0.isLetter || $0.isNumber || ".:-_[]".contains($0) })
        else { throw .unreadable }
        address = parts[0]
        fingerprint = parts[1]
        ticket = parts.count == 3 ? try Ticket(parts[2]) : nil
    }

    /// With a ticket, this is as secret as the cluster's key until it has run out.
    package var text: String {
        "\(Self.scheme)\(address)/\(fingerprint)" + (ticket.map { "/" + $0.text } ?? "")
    }
    package var url: String { "https://" + address }

    /// The authority to trust, if `answer`, which anybody may have sent, is the one named here.
    package func authority(in answer: [UInt8]) throws(InvitationError) -> String {
        guard Hashing.digest(answer).description == fingerprint else { throw .otherServer(address) }
        return String(decoding: answer, as: UTF8.self)
    }
}

/// Why an invitation does not hold.
package enum InvitationError: Error, Equatable, Sendable, CustomStringConvertible {
    case unreadable
    case otherServer(String)
    case notOurs
    case expired(Instant)

    package var description: String {
        switch self {
        case .unreadable:
            "That is no whole invitation. Copy all of the line from rota cluster invite."
        case .otherServer(let address):
            "The server at \(address) is not of the cluster that has invited you; it was told "
                + "nothing. Check the address, and whether a proxy is in between."
        case .notOurs: "The invitation is not this cluster's, or its key was changed since."
        case .expired(let end): "The invitation ran out at \(end)."
        }
    }
}
