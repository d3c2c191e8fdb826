internal import CSodium

/// Authenticated encryption by XChaCha20-Poly1305, as specified in the IETF draft.
///
/// - SeeAlso: draft-irtf-cfrg-xchacha-03.
package enum Sealer {
    package static let nonceLength = 24
    /// The number of bytes that encryption adds to a message.
    package static let tagLength = 16

    /// Encrypts `plain` with a random nonce, which precedes the ciphertext.
    package static func box(_ plain: [UInt8], additional: [UInt8], key: SecretKey) -> [UInt8] {
        let nonce = SecureRandom.bytes(nonceLength)
        return seal(plain, after: nonce, nonce: nonce, additional: additional, key: key)
    }

    /// Decrypts the result of ``box(_:additional:key:)``; `nil` if it fails authentication.
    package static func unbox(_ box: [UInt8], additional: [UInt8], key: SecretKey) -> [UInt8]? {
        let nonce = Array(box.prefix(nonceLength))
        return open(box.dropFirst(nonceLength), nonce: nonce, additional: additional, key: key)
    }

    /// Encrypts and authenticates `plain`, and authenticates `additional`.
    ///
    /// `plain` may be empty. `nonce` is 24 bytes, never used twice with one key; random ones are
    /// safe. `additional` is unencrypted data that must not be changed, such as a header.
    ///
    /// - Returns: `header`, and a ciphertext 16 bytes longer than `plain`.
    package static func seal(
        _ plain: [UInt8],
        after header: [UInt8] = [],
        nonce: [UInt8],
        additional: [UInt8],
        key: SecretKey
    ) -> [UInt8] {
        precondition(nonce.count == nonceLength, "invalid nonce length: \(nonce.count) bytes")
        Sodium.prepare()
        let length = header.count + plain.count + tagLength
        return unsafe [UInt8](unsafeUninitializedCapacity: length) { buffer, count in
            // Never empty: there is room for a tag at least.
            guard let start = buffer.baseAddress else { return }
            _ = unsafe buffer.update(fromContentsOf: header)
            _ = unsafe crypto_aead_xchacha20poly1305_ietf_encrypt(
                start + header.count,
                nil,
                plain,
                UInt64(plain.count),
                additional,
                UInt64(additional.count),
                nil,
                nonce,
                key.bytes
            )
            count = length
        }
    }

    /// Decrypts `sealed`; `nil` if any of the four arguments does not match the call to ``seal``.
    ///
    /// The input may be untrusted and of any length.
    package static func open(
        _ sealed: ArraySlice<UInt8>,
        nonce: [UInt8],
        additional: [UInt8],
        key: SecretKey
    ) -> [UInt8]? {
        guard nonce.count == nonceLength, sealed.count >= tagLength else { return nil }
        Sodium.prepare()
        var plain = [UInt8](repeating: 0, count: sealed.count - tagLength)
        let code = unsafe sealed.withUnsafeBufferPointer { sealed in
            guard let start = sealed.baseAddress else { return Int32(-1) }
            return unsafe crypto_aead_xchacha20poly1305_ietf_decrypt(
                &plain,
                nil,
                nil,
                start,
                UInt64(sealed.count),
                additional,
                UInt64(additional.count),
                nonce,
                key.bytes
            )
        }
        return code == 0 ? plain : nil
    }
}
