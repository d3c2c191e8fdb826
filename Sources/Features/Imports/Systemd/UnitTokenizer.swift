/// Splits command lines and variable lists by systemd's quoting rules.
///
/// - SeeAlso: systemd.syntax(7), "Quoting".
enum UnitTokenizer {
    struct Word {
        let text: String
        /// Whether it is a bare `;`, which ends a command.
        let isSeparator: Bool
    }

    private static let backslash = UInt8(ascii: "\\")
    /// The byte that each one-letter escape stands for.
    private static let letters = Dictionary(
        uniqueKeysWithValues: zip(#"abfnrtvs\"'"#.utf8, "\u{7}\u{8}\u{C}\n\r\t\u{B} \\\"'".utf8)
    )

    static func split(_ line: String) throws(Untranslatable) -> [Word] {
        var words: [Word] = []
        var rest = Array(line.utf8).drop(while: isBlank)
        while !rest.isEmpty {
            let start = rest
            let text = try word(&rest)
            let written = start[..<rest.startIndex]
            let isEscapedSemicolon = written.elementsEqual(#"\;"#.utf8)
            let isSeparator = written.elementsEqual(";".utf8)
            words.append(Word(text: isEscapedSemicolon ? ";" : text, isSeparator: isSeparator))
            rest = rest.drop(while: isBlank)
        }
        return words
    }

    private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }

    private static func word(_ rest: inout ArraySlice<UInt8>) throws(Untranslatable) -> String {
        var bytes: [UInt8] = []
        var quote: UInt8?
        while let byte = rest.first, quote != nil || !isBlank(byte) {
            rest.removeFirst()
            if byte == backslash {
                bytes += escaped(&rest)
            } else if byte == quote {
                quote = nil
            } else if quote == nil, #""'"#.utf8.contains(byte) {
                quote = byte
            } else {
                bytes.append(byte)
            }
        }
        guard quote == nil else { throw Untranslatable("a quote is not closed") }
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw Untranslatable("the escape sequences do not decode to valid UTF-8")
        }
        return text
    }

    /// Decodes the escape after a backslash; an unknown escape is kept as written.
    private static func escaped(_ rest: inout ArraySlice<UInt8>) -> [UInt8] {
        guard let letter = rest.popFirst() else { return [backslash] }
        if let byte = letters[letter] { return [byte] }
        let widths: [Unicode.Scalar: Int] = ["x": 2, "u": 4, "U": 8]
        // Any other byte is taken as the first of three octal digits, so two more follow.
        let isOctal = widths[Unicode.Scalar(letter)] == nil
        let width = widths[Unicode.Scalar(letter)] ?? 2
        let digits = String(decoding: (isOctal ? [letter] : []) + rest.prefix(width), as: UTF8.self)
        guard rest.count >= width, digits.allSatisfy(\.isHexDigit),
            let number = UInt32(digits, radix: isOctal ? 8 : 16), number > 0,
            let scalar = Unicode.Scalar(number), width > 2 || number < 256
        else { return [backslash, letter] }
        rest.removeFirst(width)
        return width == 2 ? [UInt8(number)] : Array(String(scalar).utf8)
    }
}
