internal import Documents
internal import ODBC
internal import Vocabulary

/// Reads a message task's last result set completely or fails: a partial customer list is useless.
enum RowTable {
    /// The size limit for all rows together, encoded as JSON.
    static let byteLimit = MessageTask.rowBytes

    /// The header of `statement`, and then its rows; NULL becomes an empty string.
    static func read(
        _ statement: Statement,
        limit: Int,
        _ hooks: SQLProcess.Hooks
    ) throws -> [[String]] {
        var table = [statement.header.map(\.name)]  // The header is row 0.
        var size = 0
        while try statement.advance() {
            try hooks.check()
            guard table.count <= limit else {
                throw SQLFailure(
                    "there are more than \(limit) rows, so nothing was sent; raise row_limit"
                )
            }
            let cells = try statement.cells()
            let row = try zip(table[0], cells).map { name, cell in
                if cell == .null { return "" }
                if case .text(let text, isTruncated: false) = cell { return text }
                throw SQLFailure(
                    """
                    the value of \(name) in row \(table.count) is too long or is not text; leave \
                    it out of the query
                    """
                )
            }
            size += JSON.bytes(.of(row)).count
            guard size <= Self.byteLimit else {
                throw SQLFailure(
                    """
                    the rows total more than \(SizeText.format(Self.byteLimit)); select fewer rows \
                    or columns
                    """
                )
            }
            table.append(row)
        }
        return table
    }
}
