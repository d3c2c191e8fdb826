// Redaction of parse errors that might quote a secret.

package import Documents
internal import Fields

extension DocumentError {
    private static let secretFields = Set(
        ManifestKind.allCases.flatMap(\.shape.mergedFields).filter { $0.traits.contains(.secret) }
            .map(\.name)
    )

    /// Returns the error without its excerpt of `text`, if a nearby field holds a secret.
    ///
    /// A password that begins with `!`, `*` or `@` is invalid YAML, and errors may reach a CI log.
    package func hidingSecrets(in text: [UInt8]) -> Self {
        let lines = text.split(
            separator: UInt8(ascii: "\n"),
            maxSplits: line,
            omittingEmptySubsequences: false
        )
        guard lines.indices.contains(line - 1), quotesAValue else { return self }
        // A value may be on the line below its key, and an excerpt extends to the end of the line.
        // `near` goes upwards from the line of the error, without blank lines and comments.
        let near = lines[..<line].reversed().lazy
            .map { String(decoding: $0, as: UTF8.self) }
            .map { $0.filter { !$0.isWhitespace && !"\"'".contains($0) } }
            .filter { !$0.isEmpty && !$0.hasPrefix("#") }
        let above = near.dropFirst().first ?? ""
        let isSecret = Self.secretFields.contains { name in
            near.first?.contains("\(name):") == true || above.hasSuffix("\(name):")
        }
        guard isSecret else { return self }
        let problem = Kind.syntax(
            "this value cannot be parsed (not shown, as it may be a secret)",
            advice: "put it in quotes"
        )
        return Self(problem, line: line, column: column)
    }

    private var quotesAValue: Bool {
        switch kind {
        case .unknownLiteral, .leadingZero, .numberOutOfRange, .alias, .tag, .reservedStart,
            .notFinite:
            true
        case .empty, .tooLarge, .tooDeep, .tooManyValues, .notUTF8, .unexpected, .unexpectedEnd,
            .trailingComma, .controlCharacter, .invalidEscape, .duplicateKey, .nonStringKey, .tab,
            .syntax:
            false
        }
    }
}
