// A machine's key pair, so that data can be encrypted for that machine alone.

internal import CSodium

/// A machine's public key, which encrypts messages that only its private key can decrypt.
package struct PublicIdentity: Hashable, Sendable {
    package static let length = 32

    let bytes: [UInt8]

    /// Parses the output of ``base64``, or returns `nil` for anything else.
    package init?(base64 text: String) {
        guard let bytes = Base64.bytes(text), bytes.count == Self.length else { return nil }
        self.bytes = bytes
    }

    init(exactly bytes: [UInt8]) {
        self.bytes = bytes
    }

    package var base64: String { Base64.text(bytes) }

    /// Encrypts `plain` anonymously for the holder of the private key.
    ///
    /// - Returns: A ciphertext 48 bytes longer than `plain`, or `nil` if this key is not a valid
    ///   curve point.
    /// - SeeAlso: <https://doc.libsodium.org/public-key_cryptography/sealed_boxes>
    package func seal(_ plain: [UInt8]) -> [UInt8]? {
        Sodium.prepare()
        var sealed = [UInt8](repeating: 0, count: plain.count + Identity.overhead)
        let code = unsafe crypto_box_seal(&sealed, plain, UInt64(plain.count), bytes)
        return code == 0 ? sealed : nil
    }
}

/// A machine's key pair, which is redacted when printed.
package struct Identity: Sendable {
    /// The number of bytes that encryption adds to a message.
    package static let overhead = 48

    private let secret: SecretKey
    package let publicKey: PublicIdentity

    package static func random() -> Identity { Identity(secret: .random()) }

    /// Rebuilds the key pair from its private key, as saved by ``secretBase64``.
    package init(secret: SecretKey) {
        Sodium.prepare()
        var own = [UInt8](repeating: 0, count: PublicIdentity.length)
        _ = unsafe crypto_scalarmult_base(&own, secret.bytes)
        self.secret = secret
        publicKey = PublicIdentity(exactly: own)
    }

    /// The private key in base64; write it only to where the machine stores its secrets.
    package var secretBase64: String { secret.base64 }

    /// Decrypts `sealed`, or returns `nil` if it is not a valid message for this identity.
    package func open(_ sealed: [UInt8]) -> [UInt8]? {
        guard sealed.count >= Self.overhead else { return nil }
        Sodium.prepare()
        var plain = [UInt8](repeating: 0, count: sealed.count - Self.overhead)
        let code = unsafe crypto_box_seal_open(
            &plain,
            sealed,
            UInt64(sealed.count),
            publicKey.bytes,
            secret.bytes
        )
        return code == 0 ? plain : nil
    }
}

extension Identity: CustomStringConvertible, CustomReflectable {
    package var description: String { "(identity)" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
