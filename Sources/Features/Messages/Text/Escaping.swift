// Escapes text for each output format.

internal import Documents
internal import Vocabulary

extension String {
    /// Escapes by Unicode scalar, because a combining accent would hide a special character.
    private func escaping(_ escape: (Unicode.Scalar) -> String?) -> String {
        replacingScalars { scalar in
            if scalar == "\r" { return "" }
            // XML 1.0 cannot represent control characters and noncharacters at all.
            let isControl = scalar < " " && scalar != "\n" && scalar != "\t"
            return isControl || scalar.properties.isNoncharacterCodePoint ? "·" : escape(scalar)
        }
    }

    private static let entities: [Unicode.Scalar: String] = [
        "&": "&amp;", "<": "&lt;", ">": "&gt;",
    ]

    /// The string escaped for XML or HTML.
    var inXML: String {
        escaping { $0 == "\"" || $0 == "'" ? "&#\($0.value);" : Self.entities[$0] }
    }

    var inSlack: String { escaping { Self.entities[$0] } }

    /// The string with full-width forms of markup characters, for chats that have no escaping.
    var withoutMarkup: String {
        escaping { "<>[]*`#".unicodeScalars.contains($0) ? String($0.fullWidth) : nil }
    }

    /// The string with full-width forms of Markdown's special characters, including `~` and `_`.
    ///
    /// A single `_` inside a word is kept: it is not markup, and many job names contain one.
    ///
    /// - SeeAlso: CommonMark 0.31, section 6.2.
    var withoutMarkdown: String {
        let scalars = Array(withoutMarkup.unicodeScalars)
        func isOfWord(_ index: Int) -> Bool {
            guard scalars.indices.contains(index) else { return false }
            return scalars[index].properties.isAlphabetic || ("0"..."9").contains(scalars[index])
        }
        let harmless = scalars.enumerated().map { index, scalar in
            let isEmphasis = scalar == "_" && !(isOfWord(index - 1) && isOfWord(index + 1))
            return scalar == "~" || isEmphasis ? scalar.fullWidth : scalar
        }
        return String(UnicodeScalarView(harmless))
    }

    var inURL: String { TaskTemplate.escapedForURL(self) }

    /// The string escaped for JSON, without the surrounding quotes.
    var inJSON: String {
        String(decoding: JSON.bytes(.string(self)).dropFirst().dropLast(), as: UTF8.self)
    }

    /// The string as a quoted CSV cell that a spreadsheet will not evaluate as a formula.
    ///
    /// - SeeAlso: RFC 4180; OWASP, "CSV Injection".
    var inCSV: String {
        let first = unicodeScalars.first { !$0.properties.isWhitespace }
        let isNumber = utf8.allSatisfy("-.0123456789".utf8.contains) && Double(self) != nil
        let isFormula = first.map("=+-@".unicodeScalars.contains) == true && !isNumber
        return "\"" + (isFormula ? "'" : "") + escaping { $0 == "\"" ? "\"\"" : nil } + "\""
    }

    /// The URL escaped so that it cannot break out of the surrounding link markup.
    var inLink: String {
        escaping {
            $0 <= " " || "<>()[]|\"'`\\".unicodeScalars.contains($0) ? String($0).inURL : nil
        }
    }

    var utf8Bytes: [UInt8] { Array(utf8) }
}

extension Unicode.Scalar {
    /// The full-width form of an ASCII character.
    fileprivate var fullWidth: Self { Self(value + 0xFEE0) ?? self }
}

extension [UInt8] {
    package var hexadecimal: String {
        map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }
}
