// Base64 using libsodium's constant-time implementation.

internal import CSodium

/// Base64 with padding, RFC 4648 section 4.
package enum Base64 {
    package static func text(_ bytes: [UInt8]) -> String {
        Sodium.prepare()
        // `length` counts the NUL that C wants at the end.
        let length = sodium_base64_encoded_len(bytes.count, sodium_base64_VARIANT_ORIGINAL)
        var characters = [CChar](repeating: 0, count: length)
        unsafe sodium_bin2base64(
            &characters,
            length,
            bytes,
            bytes.count,
            sodium_base64_VARIANT_ORIGINAL
        )
        return String(decoding: characters.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    /// - Returns: `nil` if `text` is not base64 from its first to its last character.
    package static func bytes(_ text: String) -> [UInt8]? {
        Sodium.prepare()
        let characters = [UInt8](text.utf8)
        // libsodium 1.0.18 takes bytes from 0x80 on for letters where `char` is signed.
        guard characters.allSatisfy({ $0 < 0x80 }) else { return nil }
        var bytes = [UInt8](repeating: 0, count: characters.count / 4 * 3 + 3)
        let capacity = bytes.count
        var length = 0
        let code = unsafe characters.withUnsafeBytes { source in
            unsafe sodium_base642bin(
                &bytes,
                capacity,
                source.baseAddress?.assumingMemoryBound(to: CChar.self),
                source.count,
                nil,
                &length,
                nil,
                sodium_base64_VARIANT_ORIGINAL
            )
        }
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
}
