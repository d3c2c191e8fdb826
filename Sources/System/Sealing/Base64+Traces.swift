// How a secret looks inside base64, as in the header of Basic authentication.

extension Base64 {
    /// Texts of which the base64 of anything that holds `secret` contains one.
    ///
    /// Three bytes make four digits, so what stands before the secret shifts it in three ways.
    /// Digits that it shares with its neighbours are left out: they hold four bits of it at most.
    package static func traces(of secret: [UInt8]) -> [String] {
        (0..<3).map { shift in
            let digits = text([UInt8](repeating: 0, count: shift) + secret)
            let first = (8 * shift + 5) / 6
            let end = 8 * (shift + secret.count) / 6
            return String(digits.prefix(end).dropFirst(first))
        }
    }
}
