internal import CSodium

/// Password hashing by Argon2id with libsodium's interactive parameters: 64 MiB and two passes.
///
/// Both calls block for about a tenth of a second.
///
/// - SeeAlso: RFC 9106.
package enum Password {
    /// Returns a string with the salt, cost parameters and hash, or `nil` if memory runs out.
    package static func hash(_ password: String) -> String? {
        Sodium.prepare()
        var text = [UInt8](repeating: 0, count: crypto_pwhash_argon2id_strbytes())
        let length = UInt64(password.utf8.count)
        let code = unsafe crypto_pwhash_argon2id_str(&text, password, length, 2, 64 << 20)
        return code == 0 ? String(decoding: text.prefix { $0 != 0 }, as: UTF8.self) : nil
    }

    /// Whether `password` matches `hash`; a `nil` hash takes just as long and returns `false`.
    package static func matches(_ password: String, _ hash: String?) -> Bool {
        guard let hash else {
            _ = Self.hash(password)
            return false
        }
        Sodium.prepare()
        return unsafe crypto_pwhash_argon2id_str_verify(hash, password, UInt64(password.utf8.count))
            == 0
    }
}
