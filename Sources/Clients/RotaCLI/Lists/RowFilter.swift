internal import CommandTable
internal import Vocabulary

/// The terms of `--filter` that a row must all match, for lists that masters do not filter; pure.
///
/// The syntax is that of job filters. `COLUMN:a,b` matches either value in that column, `name:`
/// matches a prefix or a pattern, and a plain word matches any cell that contains it. A leading `-`
/// negates a term; quotes keep spaces.
struct RowFilter {
    private typealias Test = ([Cell]) -> Bool

    static let option = Option.text("filter", "TERMS", "List only items that match this filter")
    /// The description of the filter syntax in each list command's help.
    static let help = """
        An item must match every term of the filter: COLUMN:VALUE for a column of the list, or \
        plain text. a,b matches either value; a leading - negates a term.
        """

    /// Maps the column names of release 0.3.0, which scripts may still use, to the current ones.
    private static let renamed: [Substring: String] = [
        "instants": "progress", "ends": "expires", "of": "subject",
    ]

    private let columns: [TextTable.Column]
    private var tests: [Test] = []

    /// - Throws: A usage error for an unknown column, or a value that is invalid for its column.
    init(_ text: String, over columns: [TextTable.Column]) throws(Failure) {
        self.columns = columns
        var isQuoted = false
        let terms = text.lowercased().split { character in
            if character == "\"" { isQuoted.toggle() }
            return character.isWhitespace && !isQuoted
        }
        for term in terms {
            let isNegated = term.count > 1 && term.hasPrefix("-")
            let holds = try test(of: term.dropFirst(isNegated ? 1 : 0))
            tests.append { holds($0) != isNegated }
        }
    }

    func matches(_ row: [Cell]) -> Bool { tests.allSatisfy { $0(row) } }

    private func test(of term: Substring) throws(Failure) -> Test {
        let key = term.prefix { $0.isLetter || "-_".contains($0) }
        let rest = term[key.endIndex...].filter { $0 != "\"" }
        guard !key.isEmpty, rest.hasPrefix(":") else {
            return { $0.contains { $0.text.lowercased().contains(key + rest) } }
        }
        let index = columns.firstIndex { $0.key == key || $0.key == Self.renamed[key] }
        guard let index else {
            let keys = columns.filter { !$0.key.isEmpty }.map { "\($0.key):" }
            throw Self.invalidTerm("\(key):", keys)
        }
        let values = rest.dropFirst().split(separator: ",", omittingEmptySubsequences: false)
            .map(String.init)
        if let choices = columns[index].allowedValues,
            let invalid = values.first(where: { !choices.contains($0) })
        {
            throw Self.invalidTerm("\(key):\(invalid)", choices)
        }
        return { row in
            row[index].word.lowercased().split(separator: ", ").contains { entry in
                values.contains {
                    key == "name"
                        ? NamePattern(prefixOrPattern: $0).matches(String(entry)) : entry == $0
                }
            }
        }
    }

    private static func invalidTerm(_ term: String, _ choices: [String]) -> Failure {
        let list = choices.joined(separator: ", ")
        return .usage("The filter term \(term.quoted) is not valid; use one of \(list)")
    }
}

extension TextTable.Column {
    /// The column's name in a filter, such as `last-used` for LAST USED.
    fileprivate var key: String {
        heading.lowercased().split(separator: " ").joined(separator: "-")
    }
}
