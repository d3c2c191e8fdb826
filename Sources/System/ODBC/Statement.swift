// A thin, owning wrapper over one ODBC statement: running it, and reading its results.

internal import CODBC

package struct Column: Equatable, Sendable {
    package let name: String
    /// Whether its values are bytes rather than text.
    package let isBinary: Bool
}

package enum Cell: Equatable, Sendable {
    case null
    case text(String, isTruncated: Bool)
    case bytes([UInt8], isTruncated: Bool)
}

/// One statement with its results, freed when the object is destroyed.
///
/// Values are returned as text whatever their stored type, except binary ones. Rows are read one at
/// a time and use at most ``rowLimit`` of memory here, apart from the driver's own buffers.
@safe
package final class Statement {
    /// The maximum length of one value, in UTF-16 units or bytes.
    package static let valueLimit = 65_536
    /// The maximum total size of one row's values.
    package static let rowLimit = 1 << 20
    /// The maximum number of units of a value to fetch in one call.
    private static let chunkLimit = 4_096

    private let handle: SQLHSTMT
    private let connection: Connection
    private var parameters: BoundParameters?
    /// The columns of the current result; empty if it is not a result set, as for an update.
    package private(set) var header: [Column] = []
    /// What the statement is doing, as error messages describe it.
    private var work = "running a statement"
    /// Ends the statement from another thread.
    package let canceller: Canceller

    init(_ handle: SQLHSTMT, of connection: Connection) {
        unsafe self.handle = handle
        self.connection = connection
        canceller = unsafe Canceller(handle)
    }

    deinit {
        canceller.detach()
        unsafe SQLFreeHandle(HandleKind.statement.rawValue, handle)
    }

    /// Runs `sql` with a string or NULL for each `?`, after which the first result can be read.
    ///
    /// `limit` is the query timeout, if the driver supports one.
    package func run(
        _ sql: String,
        _ values: [String?] = [],
        within limit: Duration? = nil
    ) throws(ODBCError) {
        work = "running `\(sql.startOfStatement)`"
        if let limit {
            let seconds = UInt(max(1, min(limit.components.seconds, 1 << 30)))
            unsafe SQLSetStmtAttrW(handle, SQL_ATTR_QUERY_TIMEOUT, codbc_number(seconds), 0)
        }
        let code: SQLRETURN
        if values.isEmpty {
            code = unsafe send(sql, narrow: SQLExecDirect, wide: SQLExecDirectW)
        } else {
            try check(unsafe send(sql, narrow: SQLPrepare, wide: SQLPrepareW))
            let bound = BoundParameters(values)
            parameters = bound
            for number in values.indices { try check(unsafe bound.bind(number, to: handle)) }
            code = unsafe SQLExecute(handle)
        }
        try check(code)
        // A change of no rows opens no cursor, even if RETURNING gives it columns.
        if code == SQLRETURN(SQL_NO_DATA) { header = [] } else { try describe() }
    }

    /// The number of rows affected, for the current result; `nil` if the driver does not report it.
    package var changedRows: Int? {
        var count: SQLLEN = -1
        let code = unsafe SQLRowCount(handle, &count)
        return codbc_succeeded(code) != 0 && count >= 0 ? Int(count) : nil
    }

    /// Moves to the next row of the current result, and returns whether there is one.
    package func advance() throws(ODBCError) -> Bool {
        guard !header.isEmpty else { return false }
        let code = unsafe SQLFetch(handle)
        if code == SQLRETURN(SQL_NO_DATA) { return false }
        try check(code)
        return true
    }

    /// Reads the values of the current row; call it only once after each ``advance()``.
    package func cells() throws(ODBCError) -> [Cell] {
        var left = Self.rowLimit
        var cells: [Cell] = []
        cells.reserveCapacity(header.count)
        for (index, column) in header.enumerated() {
            let limit = min(Self.valueLimit, left)
            let number = SQLUSMALLINT(index + 1)
            if column.isBinary {
                let (bytes, isTruncated) = try readChunks(number, of: UInt8.self, limit)
                left -= bytes?.count ?? 0
                cells.append(bytes.map { .bytes($0, isTruncated: isTruncated) } ?? .null)
            } else {
                let (units, isTruncated) = try readChunks(number, of: SQLWCHAR.self, limit)
                left = max(0, left - (units?.count ?? 0) * 2)  // A UTF-16 unit has two bytes.
                let text = units.map { String(decoding: $0, as: UTF16.self) }
                cells.append(text.map { .text($0, isTruncated: isTruncated) } ?? .null)
            }
        }
        return cells
    }

    /// Moves to the statement's next result, and returns whether there is one.
    package func nextResult() throws(ODBCError) -> Bool {
        let code = unsafe SQLMoreResults(handle)
        if code == SQLRETURN(SQL_NO_DATA) { return false }
        try check(code)
        try describe()
        return true
    }

    // MARK: Sending

    private typealias Send<Unit> = (SQLHSTMT?, UnsafeMutablePointer<Unit>?, SQLINTEGER) -> SQLRETURN

    /// Passes `sql` to the UTF-8 or UTF-16 form of a function, whichever the driver needs.
    private func send(_ sql: String, narrow: Send<SQLCHAR>, wide: Send<SQLWCHAR>) -> SQLRETURN {
        if connection.isNarrow {
            var text = sql.narrow
            return unsafe narrow(handle, &text, SQL_NTS)
        }
        var text = sql.wide
        return unsafe wide(handle, &text, SQL_NTS)
    }

    // MARK: Reading

    private func describe() throws(ODBCError) {
        try unsafe connection.isNarrow ? describe(SQLDescribeCol) : describe(SQLDescribeColW)
    }

    private typealias Describe<Unit> = (
        SQLHSTMT?, UInt16, Out<Unit>, Int16, Out<Int16>, Out<Int16>, Out<SQLULEN>, Out<Int16>,
        Out<Int16>
    ) -> SQLRETURN

    /// Reads ``header`` with the UTF-8 or UTF-16 form of `SQLDescribeCol`.
    private func describe<Unit: FixedWidthInteger>(_ read: Describe<Unit>) throws(ODBCError) {
        header = []
        var count: SQLSMALLINT = 0
        try check(unsafe SQLNumResultCols(handle, &count))
        let limit = Int16(512 / MemoryLayout<Unit>.size)  // A name may take 512 bytes.
        for number in stride(from: 1, through: UInt16(clamping: count), by: 1) {
            var name = [Unit](repeating: 0, count: Int(limit))
            var (length, type, digits, nullable): (Int16, Int16, Int16, Int16) = (0, 0, 0, 0)
            var size: SQLULEN = 0
            try check(
                unsafe read(handle, number, &name, limit, &length, &type, &size, &digits, &nullable)
            )
            let isBinary = [SQL_BINARY, SQL_VARBINARY, SQL_LONGVARBINARY].contains(Int32(type))
            header.append(Column(name: String(terminated: name), isBinary: isBinary))
        }
    }

    /// Reads up to `limit` units of one value in chunks, with `nil` for NULL.
    ///
    /// Bytes are read as binary data, and wider units as text.
    private func readChunks<Unit: FixedWidthInteger>(
        _ column: SQLUSMALLINT,
        of unit: Unit.Type,
        _ limit: Int
    ) throws(ODBCError) -> (units: [Unit]?, isTruncated: Bool) {
        // A chunk of text ends with a terminator that is not part of the value.
        let (type, terminatorCount) = unit == UInt8.self ? (SQL_C_BINARY, 0) : (SQL_C_WCHAR, 1)
        var value: [Unit] = []
        let size = MemoryLayout<Unit>.size
        var chunk = [Unit](repeating: 0, count: Self.chunkLimit + terminatorCount)
        while true {
            var indicator: SQLLEN = 0
            let code = unsafe SQLGetData(
                handle,
                column,
                SQLSMALLINT(type),
                &chunk,
                chunk.count * size,
                &indicator
            )
            if code == SQLRETURN(SQL_NO_DATA) { return (value, false) }
            try check(code)
            if indicator == SQLLEN(SQL_NULL_DATA) { return (nil, false) }
            // `indicator` is the bytes that were left before this chunk, or negative if unknown.
            let isLast = indicator >= 0 && Int(indicator) <= Self.chunkLimit * size
            value += chunk.prefix(isLast ? Int(indicator) / size : Self.chunkLimit)
            guard value.count <= limit else { return (Array(value.prefix(limit)), true) }
            if isLast { return (value, false) }
        }
    }

    private func check(_ code: SQLRETURN) throws(ODBCError) {
        if codbc_succeeded(code) != 0 || code == SQLRETURN(SQL_NO_DATA) { return }
        throw unsafe Diagnostics(handle: handle, kind: .statement, connection: connection)
            .error(work, wasCancelled: canceller.wasCancelled)
    }
}
