/// A failed call into SQLite.
package struct SQLiteError: Error, Equatable, Sendable {
    /// The extended result code. <https://www.sqlite.org/rescode.html>
    package let code: Int32
    /// SQLite's message, from `sqlite3_errmsg`.
    package let message: String
    /// The SQL being prepared or run, without its bound values; `nil` when opening a file.
    package let sql: String?

    package init(code: Int32, message: String, sql: String?) {
        self.code = code
        self.message = message
        self.sql = sql
    }

    /// The primary result code, which is the low byte of the extended one.
    package var primaryCode: Int32 { code & 0xFF }
}

extension SQLiteError {
    package static let busy: Int32 = 5
    package static let inputOutput: Int32 = 10
    package static let corrupt: Int32 = 11
    package static let full: Int32 = 13
    package static let cannotOpen: Int32 = 14
    package static let constraint: Int32 = 19
    package static let notADatabase: Int32 = 26
}

extension SQLiteError: CustomStringConvertible {
    package var description: String {
        let work = sql.map { "running `\(Self.beginning(of: $0))`" } ?? "opening the database"
        return "SQLite error \(code) while \(work): \(message)"
    }

    /// The first 60 characters of the SQL on one line, since it may be a long script.
    private static func beginning(of sql: String) -> String {
        let line = sql.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return line.count > 60 ? line.prefix(60) + "…" : line
    }
}
