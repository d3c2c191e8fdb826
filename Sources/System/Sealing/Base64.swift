internal import CSodium

/// Base64 with padding, RFC 4648 section 4, by libsodium's constant-time implementation.
package enum Base64 {
    private static let variant = sodium_base64_VARIANT_ORIGINAL

    package static func text(_ bytes: [UInt8]) -> String {
        Sodium.prepare()
        // `length` counts the terminating NUL.
        let length = sodium_base64_encoded_len(bytes.count, variant)
        var characters = [UInt8](repeating: 0, count: length)
        unsafe sodium_bin2base64(&characters, length, bytes, bytes.count, variant)
        return String(decoding: characters.dropLast(), as: UTF8.self)
    }

    /// - Returns: `nil` if `text` is not base64 from its first to its last character.
    package static func bytes(_ text: String) -> [UInt8]? {
        Sodium.prepare()
        // libsodium 1.0.18 takes bytes from 0x80 on for letters where `char` is signed.
        guard text.utf8.allSatisfy({ $0 < 0x80 }) else { return nil }
        let size = text.utf8.count
        let capacity = size / 4 * 3 + 3
        var bytes = [UInt8](repeating: 0, count: capacity)
        var length = 0
        let code = unsafe sodium_base642bin(
            &bytes,
            capacity,
            text,
            size,
            nil,
            &length,
            nil,
            variant
        )
        guard code == 0, length <= capacity else { return nil }
        return Array(bytes[..<length])
    }

    /// Encodes `bytes` as unpadded base64url, for URLs and cookies; RFC 4648 section 5.
    package static func urlText(_ bytes: [UInt8]) -> String {
        String(text(bytes).prefix { $0 != "=" }.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 })
    }

    /// Reads what ``urlText(_:)`` writes.
    package static func bytes(urlText text: some StringProtocol) -> [UInt8]? {
        let usual = String(text.map { $0 == "-" ? "+" : $0 == "_" ? "/" : $0 })
        return bytes(usual + String(repeating: "=", count: (4 - usual.count % 4) % 4))
    }

    /// Returns three strings, one of which occurs in the base64 of any data that contains `secret`.
    ///
    /// Three bytes make four digits, so the preceding data can align the secret in three ways.
    /// Digits shared with neighbouring bytes are left out; they hold at most four of its bits.
    package static func fragments(of secret: [UInt8]) -> [String] {
        (0..<3).map { shift in
            let digits = text([UInt8](repeating: 0, count: shift) + secret)
            let first = (8 * shift + 5) / 6
            let end = 8 * (shift + secret.count) / 6
            return String(digits.prefix(end).dropFirst(first))
        }
    }
}
