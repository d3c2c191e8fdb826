// A thin, owning wrapper over `PGresult *`. The only file that reads or frees one.

internal import CPostgres

/// The result of one statement, freed when the object is destroyed.
@safe
package final class Rows {
    private let handle: OpaquePointer
    package let count: Int
    private let types: [UInt32]

    init(_ handle: OpaquePointer) {
        unsafe self.handle = handle
        count = unsafe Int(PQntuples(handle))
        types = unsafe (0..<PQnfields(handle)).map { unsafe PQftype(handle, $0) }
    }

    deinit {
        unsafe PQclear(handle)
    }

    /// The number of rows that the statement changed.
    package var changed: Int {
        unsafe Int(String(cString: PQcmdTuples(handle))) ?? 0
    }

    package func map<Result, Failure>(
        _ row: (Row) throws(Failure) -> Result
    ) throws(Failure) -> [Result] {
        try (0..<count).map { index throws(Failure) in try row(Row(rows: self, index: index)) }
    }

    package var first: Row? { count > 0 ? Row(rows: self, index: 0) : nil }

    /// Passes a value's bytes to `read`, if it is not NULL and its type is `type` or `other`.
    ///
    /// The buffer is valid only as long as this object.
    fileprivate func value<Result>(
        _ row: Int,
        _ column: Int,
        of type: UInt32,
        or other: UInt32 = 0,
        read: (UnsafeRawBufferPointer) -> Result?
    ) -> Result? {
        let (row, field) = (Int32(row), Int32(column))
        guard types.indices.contains(column), types[column] == type || types[column] == other,
            unsafe PQgetisnull(handle, row, field) == 0,
            let start = unsafe PQgetvalue(handle, row, field)
        else { return nil }
        let length = unsafe Int(PQgetlength(handle, row, field))
        return unsafe read(UnsafeRawBufferPointer(start: start, count: length))
    }
}

/// One row; columns count from 0.
///
/// A value that is NULL, or not of the type asked for, is `nil`: nothing that a server sends traps.
package struct Row {
    fileprivate let rows: Rows
    fileprivate let index: Int

    /// Reads a `bigint` or `integer` column.
    package func integer(_ column: Int) -> Int64? {
        unsafe rows.value(index, column, of: ServerType.integer, or: ServerType.shortInteger) {
            bytes in
            switch bytes.count {
            case 8: unsafe Int64(bigEndian: bytes.loadUnaligned(as: Int64.self))
            case 4: unsafe Int64(Int32(bigEndian: bytes.loadUnaligned(as: Int32.self)))
            default: nil
            }
        }
    }

    package func text(_ column: Int) -> String? {
        unsafe rows.value(index, column, of: ServerType.text, or: ServerType.name) {
            unsafe String(decoding: $0, as: UTF8.self)
        }
    }

    package func bytes(_ column: Int) -> [UInt8]? {
        unsafe rows.value(index, column, of: ServerType.bytes) { unsafe Array($0) }
    }

    package func flag(_ column: Int) -> Bool? {
        unsafe rows.value(index, column, of: ServerType.flag) { unsafe $0.first.map { $0 != 0 } }
    }
}
