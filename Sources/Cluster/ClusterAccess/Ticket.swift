// The secret part of an invitation, which permits a new host to join the cluster.

package import Sealing
package import Vocabulary

/// A role and an expiry time, signed with the cluster's key so that masters need not store it.
package struct Ticket: Equatable, Sendable {
    /// The role in which the bearer may join.
    package enum Role: String, Sendable {
        case node
        case master
    }

    package let role: Role
    /// The first second at which the ticket is no longer valid.
    package let expiry: Instant
    private let signature: String

    package init(for role: Role, until expiry: Instant, key: SecretKey) {
        self.role = role
        self.expiry = Instant(unixSeconds: expiry.unixSeconds)
        let signed = Hashing.derive(
            key,
            purpose: "rota invitation \(role.rawValue) \(expiry.unixSeconds)"
        )
        signature = Hashing.digest(Array(signed.base64.utf8)).description
    }

    /// Parses ``text`` without verifying it; use ``check(key:at:)`` for that.
    package init(_ text: String) throws(InvitationError) {
        let parts = text.split(separator: ".").map(String.init)
        guard parts.count == 3, let role = Role(rawValue: parts[0]), let seconds = UInt32(parts[1]),
            parts[2].count == 32
        else { throw .malformed }
        self.role = role
        expiry = Instant(unixSeconds: Int64(seconds))
        signature = parts[2]
    }

    package var text: String { "\(role.rawValue).\(expiry.unixSeconds).\(signature)" }

    /// Throws unless the ticket was signed with `key` and has not expired.
    package func check(key: SecretKey, at now: Instant) throws(InvitationError) {
        let expected = Ticket(for: role, until: expiry, key: key).signature
        guard Hashing.areEqual(Array(signature.utf8), Array(expected.utf8)) else {
            throw .invalidSignature
        }
        guard now < expiry else { throw .expired(expiry) }
    }
}
