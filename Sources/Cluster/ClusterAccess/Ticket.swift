package import Sealing
package import Vocabulary

/// The secret part of an invitation, which permits a new host to join in a role.
///
/// It is written as `ROLE.EXPIRY.SIGNATURE` or `ROLE.TOKEN.SECRET`.
package struct Ticket: Equatable, Sendable {
    /// The role in which the bearer may join.
    package enum Role: String, Sendable {
        case node, master
    }

    /// How a master verifies a ticket.
    package enum Kind: Equatable, Sendable {
        /// By its signature with the cluster's key, so that it need not be stored.
        case signed(expiry: Instant)
        /// By the digest of its secret, which the stored join token of this name has.
        case joinToken(String)
    }

    package let role: Role
    package let kind: Kind
    private let secret: String

    /// Creates the ticket of a new join token, with a random secret.
    package init(for role: Role, joinToken name: String) {
        self.role = role
        kind = .joinToken(name)
        secret = Hashing.digest(SecureRandom.bytes(32)).description
    }

    package init(for role: Role, until expiry: Instant, key: SecretKey) {
        self.role = role
        kind = .signed(expiry: Instant(unixSeconds: expiry.unixSeconds))
        let signed = Hashing.derive(
            key,
            purpose: "rota invitation \(role.rawValue) \(expiry.unixSeconds)"
        )
        secret = Hashing.digest(Array(signed.base64.utf8)).description
    }

    /// Parses ``text`` without verifying it; use ``check(key:at:)`` for that.
    package init(_ text: String) throws(InvitationError) {
        let parts = text.split(separator: ".").map(String.init)
        guard parts.count == 3, let role = Role(rawValue: parts[0]),
            parts[2].count == Invitation.digestLength
        else { throw .malformed }
        self.role = role
        secret = parts[2]
        if let seconds = UInt32(parts[1]) {
            kind = .signed(expiry: Instant(unixSeconds: Int64(seconds)))
        } else if Self.isValid(tokenName: parts[1]) {
            kind = .joinToken(parts[1])
        } else {
            throw .malformed
        }
    }

    /// Whether `name` is a lowercase letter followed by up to 62 letters, digits and hyphens.
    package static func isValid(tokenName name: String) -> Bool {
        name.utf8.count <= 63 && name.first?.isLowercase == true
            && name.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-") }
    }

    package var text: String {
        switch kind {
        case .signed(let expiry): "\(role.rawValue).\(expiry.unixSeconds).\(secret)"
        case .joinToken(let name): "\(role.rawValue).\(name).\(secret)"
        }
    }

    /// What a join token stores of its ticket; it covers the role, and does not reveal the secret.
    package var digest: String { Hashing.digest(Array(text.utf8)).description }

    /// Throws unless the ticket was signed with `key` and has not expired.
    package func check(key: SecretKey, at now: Instant) throws(InvitationError) {
        guard case .signed(let expiry) = kind else { throw .invalidSignature }
        let expected = Ticket(for: role, until: expiry, key: key).secret
        guard Hashing.areEqual(Array(secret.utf8), Array(expected.utf8)) else {
            throw .invalidSignature
        }
        guard now < expiry else { throw .expired(expiry) }
    }
}
