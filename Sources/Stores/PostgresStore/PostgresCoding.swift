// Decoding store values from PostgreSQL rows.

internal import LockLease
package import Postgres
internal import Vocabulary

extension Row: SQLRow {
    package func integer(at column: Int) -> Int64? { integer(column) }
    package func optionalInteger(at column: Int) -> Int64? { integer(column) }
    package func text(at column: Int) -> String? { text(column) }
    package func flag(at column: Int) -> Bool? { flag(column) }
    package func bytes(at column: Int) -> [UInt8]? { bytes(column) }

    func instant(_ column: Int) -> Instant? { integer(column).map(Instant.init(unixMilliseconds:)) }
}

/// A row together with the ``ColumnReader`` that reads it from left to right.
struct RowReader {
    let row: Row
    var columns = ColumnReader<Row>()

    mutating func ignoreColumn() { _ = columns.next() }
    mutating func integer() -> Int64 { columns.integer(row) }
    mutating func text() -> String { columns.text(row) }
    mutating func flag() -> Bool { columns.flag(row) }
    mutating func bytes() -> [UInt8] { columns.bytes(row) }
    mutating func instant() -> Instant { columns.instant(row) }
    mutating func digest() -> Digest { columns.digest(row) }
    mutating func revision() -> Revision { columns.revision(row) }
    mutating func position() -> Position { columns.position(row) }
    mutating func object() -> ObjectRecord { columns.object(row) }
    mutating func job() -> JobCursor { columns.job(row) }
    mutating func pending() -> StoredStart { columns.pending(row) }
    mutating func run() -> StoredRun { columns.run(row) }
    mutating func skip() -> SkipRange { columns.skip(row) }
    mutating func session() -> SessionView { columns.session(row) }
    mutating func timer() -> TimerRecord? { columns.timer(row) }
    mutating func events(in epoch: UInt32) -> RunEventBatch? { columns.events(row, in: epoch) }
}

extension Rows {
    /// The time in the first column, which must be the store's clock.
    var clock: Instant { first?.instant(0) ?? .epoch }

    func runs() throws(StoreError) -> [StoredRun] { try all("a run") { $0.run() } }

    /// Decodes every row as `Value`, and throws if any is invalid.
    func all<Value>(
        _ what: String,
        _ read: (inout RowReader) -> Value?
    ) throws(StoreError) -> [Value] {
        try map { (row) throws(StoreError) in
            var reader = RowReader(row: row)
            guard let value = read(&reader), reader.columns.isValid else {
                throw .corrupt("cannot decode the row of \(what)")
            }
            return value
        }
    }

    /// Decodes the result of a query of the `meta` table, which must have a row.
    func meta<Value>(
        of url: SchemaAddress,
        _ read: (inout RowReader) -> Value?
    ) throws(StoreError) -> Value {
        guard let value = try first("the store", read) else {
            throw .corrupt("\(url.address): the store's metadata row is missing")
        }
        return value
    }

    func first<Value>(
        _ what: String,
        _ read: (inout RowReader) -> Value?
    ) throws(StoreError) -> Value? {
        try all(what, read).first
    }
}
