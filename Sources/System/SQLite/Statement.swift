// A thin, owning wrapper over `sqlite3_stmt *`. The only file that binds, steps, or finalizes.

internal import CSQLite

package enum SQLValue: Sendable {
    case null
    case integer(Int64)
    case text(String)
    case blob([UInt8])

    package static func integer(_ number: Int) -> Self { .integer(Int64(number)) }
    package static func optional(_ number: Int64?) -> Self { number.map { .integer($0) } ?? .null }
    package static func optional(_ text: String?) -> Self { text.map { .text($0) } ?? .null }
}

/// A compiled statement, finalized when the object is destroyed.
@safe
package final class Statement {
    fileprivate let handle: OpaquePointer

    init(handle: OpaquePointer) {
        unsafe self.handle = handle
    }

    deinit {
        unsafe sqlite3_finalize(handle)
    }

    /// Makes the statement ready to run again and forgets its values.
    package func reset() {
        unsafe sqlite3_reset(handle)
        unsafe sqlite3_clear_bindings(handle)
    }

    /// Runs the statement with the parameters that `values` binds.
    package func run(_ values: (inout Binder) -> Void) throws(SQLiteError) {
        defer { reset() }
        try bind(values)
        while try step() {}
    }

    /// Runs the statement with the parameters that `values` binds; returns its first row, if any.
    package func first<Result>(
        _ values: (inout Binder) -> Void,
        row: (borrowing Row) -> Result
    ) throws(SQLiteError) -> Result? {
        defer { reset() }
        try bind(values)
        return try step() ? row(Row(statement: self)) : nil
    }

    private func bind(_ values: (inout Binder) -> Void) throws(SQLiteError) {
        var binder = Binder(self)
        values(&binder)
        if let failure = binder.failure { throw failure }
    }

    /// Binds `values` to the parameters in order.
    package func bind(_ values: [SQLValue]) throws(SQLiteError) {
        for (index, value) in zip(Int32(1)..., values) { try bind(value, at: index) }
    }

    /// Binds `value` to the parameter at `index`, which counts from 1.
    package func bind(_ value: SQLValue, at index: Int32) throws(SQLiteError) {
        let code = bindCode(value, at: index)
        guard code == SQLITE_OK else { throw failure(code) }
    }

    /// Binds `value`, and returns SQLite's result code.
    fileprivate func bindCode(_ value: SQLValue, at index: Int32) -> Int32 {
        switch value {
        case .null: unsafe sqlite3_bind_null(handle, index)
        case .integer(let number): unsafe sqlite3_bind_int64(handle, index, number)
        case .text(let text):
            // `withCString` avoids the heap copy that passing a short `String` directly would make.
            unsafe text.withCString { unsafe bind(text: $0, text.utf8.count, to: index) }
        case .blob(let bytes):
            // A nil pointer would bind NULL, so bind an empty blob explicitly.
            if bytes.isEmpty {
                unsafe sqlite3_bind_zeroblob(handle, index, 0)
            } else {
                unsafe bind(blob: bytes, bytes.count, to: index)
            }
        }
    }

    /// Binds `bytes` as known-valid UTF-8 or as a blob, without building an ``SQLValue``.
    fileprivate func bindCode(_ bytes: ArraySlice<UInt8>, isText: Bool, at index: Int32) -> Int32 {
        guard !bytes.isEmpty else { return bindCode(isText ? .text("") : .blob([]), at: index) }
        return unsafe bytes.withUnsafeBytes { buffer in
            guard isText else {
                return unsafe bind(blob: buffer.baseAddress, buffer.count, to: index)
            }
            let start = unsafe buffer.bindMemory(to: CChar.self).baseAddress
            return unsafe bind(text: start, buffer.count, to: index)
        }
    }

    private func bind(text: UnsafePointer<CChar>?, _ count: Int, to index: Int32) -> Int32 {
        unsafe sqlite3_bind_text(handle, index, text, Int32(clamping: count), csqlite_transient())
    }

    private func bind(blob: UnsafeRawPointer?, _ count: Int, to index: Int32) -> Int32 {
        unsafe sqlite3_bind_blob(handle, index, blob, Int32(clamping: count), csqlite_transient())
    }

    /// Advances to the next row; returns `false` when there are no more.
    package func step() throws(SQLiteError) -> Bool {
        switch unsafe sqlite3_step(handle) {
        case SQLITE_ROW: return true
        case SQLITE_DONE: return false
        case let code: throw failure(code)
        }
    }

    /// The current row, valid until the next ``step()``.
    package var row: Row { Row(statement: self) }

    fileprivate func failure(_ code: Int32) -> SQLiteError {
        unsafe SQLiteError(
            code: code,
            on: sqlite3_db_handle(handle),
            sql: String(cString: sqlite3_sql(handle))
        )
    }
}

/// Binds the parameters of one statement from left to right.
package struct Binder: ~Copyable {
    private let statement: Statement
    private var next: Int32 = 1
    /// The error from the first parameter that could not be bound.
    fileprivate var failure: SQLiteError?

    fileprivate init(_ statement: Statement) {
        self.statement = statement
    }

    package mutating func put(_ number: Int64) { put(.integer(number)) }
    package mutating func put(_ number: Int) { put(.integer(Int64(number))) }
    package mutating func put(_ text: String) { put(.text(text)) }

    /// Binds `bytes` as text; the caller guarantees that they are valid UTF-8.
    package mutating func put(text bytes: ArraySlice<UInt8>) { put(bytes, asText: true) }
    package mutating func put(blob bytes: ArraySlice<UInt8>) { put(bytes, asText: false) }

    private mutating func put(_ bytes: ArraySlice<UInt8>, asText isText: Bool) {
        advance(after: statement.bindCode(bytes, isText: isText, at: next))
    }

    package mutating func put(_ value: SQLValue) {
        advance(after: statement.bindCode(value, at: next))
    }

    private mutating func advance(after code: Int32) {
        if code != SQLITE_OK, failure == nil { failure = statement.failure(code) }
        next += 1
    }
}

/// A statement's current row; columns count from 0.
package struct Row: ~Copyable {
    fileprivate let statement: Statement

    package func isNull(_ index: Int32) -> Bool {
        unsafe sqlite3_column_type(statement.handle, index) == SQLITE_NULL
    }

    package func integer(_ index: Int32) -> Int64 {
        unsafe sqlite3_column_int64(statement.handle, index)
    }

    /// Reads a text column, with the empty string for SQL `NULL`.
    package func text(_ index: Int32) -> String { optionalText(index) ?? "" }
    package func blob(_ index: Int32) -> [UInt8] { unsafe [UInt8](buffer(index)) }

    package func byteCount(_ index: Int32) -> Int {
        unsafe Int(sqlite3_column_bytes(statement.handle, index))
    }

    package func append(_ index: Int32, to bytes: inout [UInt8]) {
        unsafe bytes.append(contentsOf: buffer(index))
    }

    /// A column's bytes, valid until the statement's next step.
    private func buffer(_ index: Int32) -> UnsafeRawBufferPointer {
        let count = byteCount(index)
        let start = unsafe sqlite3_column_blob(statement.handle, index)
        return unsafe UnsafeRawBufferPointer(start: start, count: start == nil ? 0 : count)
    }

    package func optionalInteger(_ index: Int32) -> Int64? {
        isNull(index) ? nil : integer(index)
    }

    package func optionalText(_ index: Int32) -> String? {
        unsafe sqlite3_column_text(statement.handle, index).map { unsafe String(cString: $0) }
    }
}
