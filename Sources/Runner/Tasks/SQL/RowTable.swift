// Rows of a database that fill messages.

internal import Documents
internal import ODBC
internal import Synchronization
internal import Vocabulary

/// The last answer of a statement, whole or not at all: half a list of customers helps nobody.
final class RowTable: Sendable {
    private static let byteLimit = 4 << 20

    private let rows = Mutex<[[String]]>([])

    /// The header, and then the rows; NULL is an empty text.
    var all: [[String]] { rows.withLock(\.self) }

    /// Reads the rows of `statement`, and answers how many they are.
    func read(_ statement: Statement, limit: Int, _ watch: some SQLWatch) throws(SQLFailure) -> Int
    {
        var (table, size) = ([statement.header.map(\.name)], 0)
        while try SQLFailure.wrap({ () throws(ODBCError) in try statement.advance() }) {
            try watch.check()
            guard table.count <= limit else {
                throw SQLFailure(
                    "there are more than \(limit) rows, so nothing was sent; raise row_limit"
                )
            }
            let cells = try SQLFailure.wrap { () throws(ODBCError) in try statement.cells() }
            let row = try zip(table[0], cells).map { name, cell throws(SQLFailure) in
                if cell == .null { return "" }
                if case .text(let text, isCut: false) = cell { return text }
                throw SQLFailure(
                    "\(name) in row \(table.count) is too long or no text; leave it out"
                )
            }
            size += JSON.bytes(.of(row)).count
            guard size <= Self.byteLimit else {
                throw SQLFailure(
                    "the rows have more than \(SizeText.format(Self.byteLimit)); select fewer"
                )
            }
            table.append(row)
        }
        rows.withLock { $0 = table }
        return table.count - 1
    }
}
