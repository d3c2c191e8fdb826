// Splits crontab lines into words, and recognizes schedule fields.

internal import Vocabulary

enum CrontabTokens {
    static let months = [
        "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
    ]
    static let weekdays = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"]
    private static let names = Set(months + weekdays)

    /// Whether a word looks like a schedule field rather than a command.
    ///
    /// A single name counts only in uppercase, since a program may be called `at` or `sun`.
    static func isField(_ word: Substring) -> Bool {
        let parts = word.split(omittingEmptySubsequences: false) { ",-/~".contains($0) }
        let isNamed = parts.contains { names.contains($0.lowercased()) }
        let isPlain = parts.allSatisfy { part in
            part.isEmpty || part == "*" || part == "?" || isNumber(part)
                || names.contains(part.lowercased())
        }
        guard isPlain, parts.contains(where: { !$0.isEmpty }) || word == "~" else { return false }
        return !isNamed || parts.count > 1 || word == word.uppercased()
    }

    static func isNumber(_ text: Substring) -> Bool {
        !text.isEmpty && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
    }

    /// The first character that looks like a blank but is no separator, and its column in the line.
    static func lookalikeSpace(in text: Substring) -> (code: String, column: Int)? {
        let scalars = text.unicodeScalars
        guard let index = scalars.firstIndex(where: \.isLookalikeSpace) else { return nil }
        let line = text.base.unicodeScalars
        return (
            String(scalars[index]).escapingInvisibles,
            line.distance(from: line.startIndex, to: index) + 1
        )
    }
}

extension Character {
    /// Whether cron takes the character as a separator, which other whitespace is not.
    var isSpaceOrTab: Bool { self == " " || self == "\t" }
}

extension Substring {
    /// Removes and returns the first word, dropping the spaces and tabs around it.
    mutating func takeWord() -> Substring {
        let start = drop(while: \.isSpaceOrTab)
        let word = start.prefix { !$0.isSpaceOrTab }
        self = start[word.endIndex...].drop(while: \.isSpaceOrTab)
        return word
    }
}
