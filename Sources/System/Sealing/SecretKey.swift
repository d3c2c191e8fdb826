internal import Vocabulary

/// A 32-byte key for encryption and key derivation, which is redacted when printed.
package struct SecretKey: Sendable {
    package static let length = 32

    let bytes: [UInt8]

    /// - Returns: `nil` unless `bytes` are exactly 32.
    package init?(bytes: [UInt8]) {
        guard bytes.count == Self.length else { return nil }
        self.bytes = bytes
    }

    init(exactly bytes: [UInt8]) {
        precondition(bytes.count == Self.length, "invalid key length: \(bytes.count) bytes")
        self.bytes = bytes
    }

    package static func random() -> SecretKey {
        SecretKey(exactly: SecureRandom.bytes(length))
    }

    /// Parses the output of ``base64``, ignoring surrounding whitespace such as a file may have.
    package init(base64 text: String) throws(SealingError) {
        let text = String(text.trimmed)
        guard !text.isEmpty, let bytes = Base64.bytes(text) else { throw .notBase64 }
        guard let key = SecretKey(bytes: bytes) else { throw .wrongLength(bytes: bytes.count) }
        self = key
    }

    /// The key as 44 characters of padded base64; write it only to where the key is stored.
    package var base64: String { Base64.text(bytes) }

    /// A one-way fingerprint of 16 hexadecimal digits, which lets people compare keys.
    package var fingerprint: String {
        let code = Hashing.digest(Hashing.derive(self, purpose: "fingerprint").bytes)
        return String(code.description.prefix(16))
    }
}

extension SecretKey: Equatable {
    /// Compares two keys in constant time.
    package static func == (lhs: Self, rhs: Self) -> Bool {
        Hashing.areEqual(lhs.bytes, rhs.bytes)
    }
}

extension SecretKey: CustomStringConvertible, CustomReflectable {
    package var description: String { "(secret key)" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
