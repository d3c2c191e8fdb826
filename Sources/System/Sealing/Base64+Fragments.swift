// How a secret looks inside base64, as in the header of Basic authentication.

extension Base64 {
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
