internal import Vocabulary

/// Why a JSON or YAML text cannot be read, with the position and a suggested fix.
package struct DocumentError: Error, Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
        case empty
        case tooLarge(bytes: Int, limit: Int)
        case tooDeep(limit: Int)
        case tooManyValues(limit: Int)
        case notUTF8
        case unexpected(String, expected: String)
        case unexpectedEnd(expected: String)
        case unknownLiteral(String)
        case trailingComma
        case leadingZero(String)
        case numberOutOfRange(String)
        case controlCharacter(UInt32)
        case invalidEscape(String)
        case duplicateKey(String, firstLine: Int?)
        case nonStringKey
        case alias(String)
        case tag(String)
        case tab
        /// An unquoted YAML value that starts with a reserved character, such as `@`.
        case reservedStart(String)
        case notFinite(String)
        /// A message from libyaml, with Rota's advice.
        case syntax(String, advice: String)
    }

    package let kind: Kind
    /// The line, counted from 1; 0 if the error concerns the whole document.
    package let line: Int
    /// The column, in characters from 1; 0 if the error concerns the whole document.
    package let column: Int

    package init(_ kind: Kind, line: Int = 0, column: Int = 0) {
        self.kind = kind
        self.line = line
        self.column = column
    }

    /// The error and its suggested fix, without the position.
    package var message: String {
        switch kind {
        case .empty: "the document is empty; write a value"
        case .tooLarge(let bytes, let limit):
            "the document has \(bytes) bytes, but the limit is \(limit); split it"
        case .tooDeep(let limit): "this is nested more than \(limit) deep; flatten it"
        case .tooManyValues(let limit):
            "the document has more than \(limit) values; split it"
        case .notUTF8: "these bytes are not UTF-8; save the file as UTF-8"
        case .controlCharacter(let code):
            "the control character U+\(code.padded(to: 4, radix: 16)) is not allowed here; remove"
                + " it, or write it as an escape in double quotes"
        case .duplicateKey(let key, let firstLine):
            "the key \(quoted(key)) is already "
                + (firstLine.map { "on line \($0)" } ?? "in this object")
                + "; remove one of the two"
        case .nonStringKey: "a key must be plain text, not a list or mapping"
        case .unexpected(let found, let expected): "expected \(expected), found \(found)"
        case .unexpectedEnd(let expected): "the document ends here; expected \(expected)"
        case .unknownLiteral(let word):
            "\(quoted(word)) is not a JSON value; write true, false, null, a number, or a string "
                + "in double quotes"
        case .trailingComma: "nothing follows this comma; remove it"
        case .leadingZero(let number):
            "\(quoted(number)) starts with a zero; remove it, or put the number in quotes to"
                + " keep it"
        case .numberOutOfRange(let number):
            "\(quoted(number)) does not fit in 64 bits; put it in quotes to keep it as text"
        case .invalidEscape(let escape):
            "\(quoted(escape)) is not a valid escape; to write a backslash, write two"
        case .alias(let name):
            "anchors and aliases such as \(quoted(name)) are not supported; write the value out, "
                + "or quote a string that starts with & or *"
        case .tag(let tag):
            """
            tags such as \(quoted(tag)) are not supported; put the value in quotes to make it a \
            string
            """
        case .tab: "YAML does not allow a tab here; indent with spaces only"
        case .reservedStart(let value):
            "a value cannot start with \(Self.start(of: value, scalars: 1)) unless it is in quotes;"
                + " write \"\(Self.start(of: value, scalars: String.quotedLength))\""
        case .notFinite(let number):
            "\(quoted(number)) cannot be stored as a number; write a finite one, or put it in "
                + "quotes"
        case .syntax(let detail, let advice): advice.isEmpty ? detail : "\(detail); \(advice)"
        }
    }

    /// Returns `text` in backquotes, truncated because it is untrusted input.
    private func quoted(_ text: String) -> String {
        let dots = text.unicodeScalars.count > String.quotedLength ? "…" : ""
        return "`\(Self.start(of: text, scalars: String.quotedLength))\(dots)`"
    }

    private static func start(of text: String, scalars count: Int) -> String {
        String(text.unicodeScalars.prefix(count)).escapingInvisibles
    }
}

extension DocumentError: CustomStringConvertible {
    package var description: String {
        line == 0 ? message : "line \(line), column \(column): \(message)"
    }
}
