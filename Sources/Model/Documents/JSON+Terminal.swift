// JSON for a terminal.

package import Vocabulary

extension JSON {
    /// Returns the output of ``bytes(_:pretty:)`` with every control character escaped.
    ///
    /// RFC 8259 allows unescaped C1 and bidirectional controls, which terminals act on. The
    /// canonical encoding cannot escape them, because digests depend on its bytes.
    package static func printable(_ value: Value, pretty isPretty: Bool = false) -> String {
        let canonical = String(decoding: bytes(value, pretty: isPretty), as: UTF8.self)
        // Outside strings, the only control characters are the newlines of pretty printing.
        let needsEscape = { (scalar: Unicode.Scalar) in scalar.isControl && scalar != "\n" }
        guard canonical.unicodeScalars.contains(where: needsEscape) else { return canonical }
        return canonical.replacingScalars {
            needsEscape($0) ? "\\u" + $0.value.padded(to: 4, radix: 16).lowercased() : nil
        }
    }
}
