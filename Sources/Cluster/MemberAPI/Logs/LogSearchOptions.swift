internal import API
internal import Vocabulary
package import LogSink

/// A search in a log.
package struct LogSearchOptions: Equatable, Sendable {
    package static let limits = LogSearchQuery.limits
    /// The maximum length of the search string, in bytes.
    package static let textLimit = 4_096

    package let text: String
    /// Whether the search is case-sensitive.
    package let letters: LogNeedle.CaseMode
    /// The maximum number of lines returned; all matches are still counted.
    package let limit: Int

    package init(text: String, letters: LogNeedle.CaseMode = .exact, limit: Int = 200) {
        self.text = text
        self.letters = letters
        self.limit = limit
    }

    package var needle: LogNeedle { LogNeedle(Array(text.utf8), letters) }

    /// This search as the query string of a request to another member.
    package var query: String {
        let letters = letters == .anyCase ? "&letters=any" : ""
        return "q=\(PercentCoding.encode(text))&limit=\(limit)\(letters)"
    }
}
