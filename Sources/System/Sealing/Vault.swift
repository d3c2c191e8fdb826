// Encrypts the secrets in the cluster's database, so that only nodes and masters can read them.

/// Encrypts with the cluster's key in use, and decrypts with any of its keys.
package struct Vault: Sendable {
    private let keys: [SecretKey]

    /// Creates a vault that encrypts with `used`; the `others` only decrypt.
    package init(_ used: SecretKey, others: [SecretKey] = []) {
        keys = ([used] + others).map { Hashing.derive($0, purpose: "rota vault") }
    }

    /// Encrypts `plain` into a base64 string that decrypts only with the same `context`.
    package func seal(_ plain: [UInt8], for context: String) -> String {
        Base64.text(Sealer.box(plain, additional: Array(context.utf8), key: keys[0]))
    }

    /// Decrypts `text`; `nil` if it is from another cluster or `context`, or was altered.
    package func open(_ text: String, for context: String) -> [UInt8]? {
        guard let box = Base64.bytes(text) else { return nil }
        let context = Array(context.utf8)
        return keys.lazy.compactMap { Sealer.unbox(box, additional: context, key: $0) }.first
    }

    /// A URL-safe token for `subject` that only members can compute.
    package func token(for subject: String) -> String { Self.token(subject, keys[0]) }

    /// Whether `text` is the ``token(for:)`` of `subject` under any of the keys.
    package func isToken(_ text: String, for subject: String) -> Bool {
        keys.contains { Hashing.areEqual(Array(text.utf8), Array(Self.token(subject, $0).utf8)) }
    }

    private static func token(_ subject: String, _ key: SecretKey) -> String {
        Base64.urlText(
            Hashing.keyedHash(Array(subject.utf8), with: Hashing.derive(key, purpose: "tokens"))
        )
    }
}
