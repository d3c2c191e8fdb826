// How text stays text in each place.

internal import Documents
internal import Vocabulary

extension String {
    /// By scalars, for a sign with an accent on it is another character and still that sign.
    private func escaping(_ escape: (Unicode.Scalar) -> String?) -> String {
        var text = ""
        for scalar in unicodeScalars where scalar != "\r" {
            // XML 1.0 has no way at all to say these.
            let isBarred =
                (scalar < " " && scalar != "\n" && scalar != "\t")
                || scalar.properties.isNoncharacterCodePoint
            text += isBarred ? "·" : escape(scalar) ?? String(scalar)
        }
        return text
    }

    private static let entities: [Unicode.Scalar: String] = [
        "&": "&amp;", "<": "&lt;", ">": "&gt;",
    ]

    var inXML: String {
        escaping { $0 == "\"" || $0 == "'" ? "&#\($0.value);" : Self.entities[$0] }
    }

    var inSlack: String { escaping { Self.entities[$0] } }

    /// For chats that read markup and know no escapes: their signs become the full-width ones.
    var withoutMarkup: String {
        escaping { "<>[]*`#".unicodeScalars.contains($0) ? String($0.fullWidth) : nil }
    }

    /// The same for those that read Markdown, where `~` and `_` mean something too.
    ///
    /// One `_` within a word does not, and stays: it is part of many a job's name.
    ///
    /// - SeeAlso: CommonMark 0.31, section 6.2.
    var withoutMarkdown: String {
        let scalars = Array(withoutMarkup.unicodeScalars)
        func isOfWord(_ index: Int) -> Bool {
            guard scalars.indices.contains(index) else { return false }
            return scalars[index].properties.isAlphabetic || ("0"..."9").contains(scalars[index])
        }
        let harmless = scalars.enumerated().map { index, scalar in
            let isMarkup =
                scalar == "~" || scalar == "_" && !(isOfWord(index - 1) && isOfWord(index + 1))
            return isMarkup ? scalar.fullWidth : scalar
        }
        return String(UnicodeScalarView(harmless))
    }

    var inURL: String { TaskTemplate.escapedForURL(self) }

    /// Between quotes that are there already.
    var inJSON: String {
        String(decoding: JSON.bytes(.string(self)).dropFirst().dropLast(), as: UTF8.self)
    }

    /// A spreadsheet would compute what begins like a formula.
    ///
    /// - SeeAlso: RFC 4180; OWASP, "CSV Injection".
    var inCSV: String {
        let first = unicodeScalars.first { !$0.properties.isWhitespace }
        let isNumber = utf8.allSatisfy("-.0123456789".utf8.contains) && Double(self) != nil
        let isFormula = first.map("=+-@".unicodeScalars.contains) == true && !isNumber
        return "\"" + (isFormula ? "'" : "") + escaping { $0 == "\"" ? "\"\"" : nil } + "\""
    }

    /// An address that cannot end the link that it stands in.
    var inLink: String {
        escaping {
            $0 <= " " || "<>()[]|\"'`\\".unicodeScalars.contains($0) ? String($0).inURL : nil
        }
    }

    var utf8Bytes: [UInt8] { Array(utf8) }
}

extension Unicode.Scalar {
    /// Of a sign of ASCII.
    fileprivate var fullWidth: Self { Self(value + 0xFEE0) ?? self }
}

extension [UInt8] {
    package var hexadecimal: String {
        map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }
}
