// The secret part of an invitation.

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
    package let end: Instant
    private let signature: String

    package init(for role: Role, until end: Instant, key: SecretKey) {
        self.role = role
        self.end = Instant(unixSeconds: end.unixSeconds)
        let signed = Hashing.derive(
            key,
            purpose: "rota invitation \(role.rawValue) \(end.unixSeconds)"
        )
        signature = Hashing.digest(Array(signed.base64.utf8)).description
    }

    /// Parses ``text`` without verifying it; use ``check(key:at:)`` for that.
    package init(_ text: String) throws(InvitationError) {
        let parts = text.split(separator: ".").map(String.init)
        guard parts.count == 3, let role = Role(rawValue: parts[0]), let seconds = UInt32(parts[1]),
            parts[2].count == 32
        else { throw .unreadable }
        self.role = role
        end = Instant(unixSeconds: Int64(seconds))
        signature = parts[2]
    }

    package var text: String { "\(role.rawValue).\(end.unixSeconds).\(signature)" }

    /// Throws unless the ticket was signed with `key` and has not expired.
    package func check(key: SecretKey, at now: Instant) throws(InvitationError) {
        let right = Ticket(for: role, until: end, key: key).signature
        guard Hashing.areEqual(Array(signature.utf8), Array(right.utf8)) else { throw .notOurs }
        guard now < end else { throw .expired(end) }
    }
}
