// JSON for a terminal.

package import Vocabulary

extension JSON {
    /// The same document as ``bytes(_:pretty:)``, with an escape for each control character.
    ///
    /// RFC 8259 lets C1 and the controls of direction stand as they are, and terminals obey them.
    /// Digests are made of the canonical bytes, which therefore cannot change.
    package static func printable(_ value: Value, pretty isPretty: Bool = false) -> String {
        let canonical = String(decoding: bytes(value, pretty: isPretty), as: UTF8.self)
        // Outside its texts, JSON has no control character but the line ends of its layout.
        let needsEscape = { (scalar: Unicode.Scalar) in scalar.isControl && scalar != "\n" }
        guard canonical.unicodeScalars.contains(where: needsEscape) else { return canonical }
        var text = ""
        for scalar in canonical.unicodeScalars {
            if needsEscape(scalar) {
                let digits = String(scalar.value, radix: 16)
                text += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
            } else {
                text.unicodeScalars.append(scalar)
            }
        }
        return text
    }
}
