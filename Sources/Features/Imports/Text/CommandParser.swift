// Parses command lines that are not run through a shell.

internal import Vocabulary

enum CommandParser {
    /// Splits `line` into arguments at blanks, honoring quotes and backslash escapes.
    static func split(_ line: String) throws(Untranslatable) -> [String] {
        var words: [String] = []
        var word: String?
        var quote: Character?
        var isEscaped = false
        for character in line.unicodeScalars.map(Character.init) {
            if isEscaped {
                isEscaped = false
                // Within quotes a backslash before anything else is kept.
                let isKept = quote != nil && !"\\\"'".contains(character)
                word = (word ?? "") + (isKept ? "\\" : "") + String(character)
            } else if character == "\\", quote != "'" {
                isEscaped = true
            } else if character == quote {
                quote = nil
            } else if quote == nil, character == "\"" || character == "'" {
                (quote, word) = (character, word ?? "")
            } else if quote == nil, character.isWhitespace {
                if let done = word.take() { words.append(done) }
            } else {
                word = (word ?? "") + String(character)
            }
        }
        guard quote == nil, !isEscaped else { throw Untranslatable("a quote is not closed") }
        return words + (word.map { [$0] } ?? [])
    }

    /// Converts `words` to `shell.argv`, which needs an absolute program path.
    static func argv(_ words: [String]) throws(Untranslatable) -> Value {
        guard let program = words.first else { throw Untranslatable("the command is empty") }
        return .of(program.hasPrefix("/") ? words : ["/usr/bin/env"] + words)
    }

    /// Parses entries such as `LEVEL=3` or `Accept: text/plain` into a dictionary.
    ///
    /// - Throws: If an entry has no separator. The error omits the entry, which may be part of a
    ///   password.
    static func mapping(
        _ entries: some Sequence<some StringProtocol>,
        by separator: Character
    ) throws(Untranslatable) -> [String: String] {
        var mapping: [String: String] = [:]
        for entry in entries.map({ String($0) }) where !entry.trimmed.isEmpty {
            guard let index = entry.firstIndex(of: separator) else {
                throw Untranslatable("an entry has no \(separator); write NAME\(separator)VALUE")
            }
            let value = entry[index...].dropFirst()
            mapping[String(entry[..<index].trimmed)] = String(
                separator == ":" ? value.trimmed : value
            )
        }
        return mapping
    }
}
