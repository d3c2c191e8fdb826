internal import CSodium

/// One side of a Diffie-Hellman exchange on Curve25519, used once so that it gives forward secrecy.
///
/// - SeeAlso: RFC 7748.
package struct EphemeralKey: Sendable {
    package static let length = 32

    private let secret: [UInt8]
    /// The public key to send to the peer.
    package let publicBytes: [UInt8]

    /// Generates a key from the kernel's random number generator.
    package init() {
        secret = SecureRandom.bytes(Self.length)
        var own = [UInt8](repeating: 0, count: Self.length)
        _ = unsafe crypto_scalarmult_base(&own, secret)
        publicBytes = own
    }

    /// Computes the 32-byte shared secret, which must be hashed before use.
    ///
    /// - Returns: `nil` if `theirs` is an invalid point, which would make the secret predictable.
    package func shared(with theirs: [UInt8]) -> [UInt8]? {
        guard theirs.count == Self.length else { return nil }
        var shared = [UInt8](repeating: 0, count: Self.length)
        return unsafe crypto_scalarmult(&shared, secret, theirs) == 0 ? shared : nil
    }
}

extension EphemeralKey: CustomStringConvertible, CustomReflectable {
    package var description: String { "(ephemeral key)" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
