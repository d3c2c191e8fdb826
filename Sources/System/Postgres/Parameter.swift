// Values for a statement, in the wire's binary form.

/// A typed statement parameter, in which `nil` is NULL.
///
/// An array of any length is one parameter, so a statement over `unnest` can write many rows with
/// constant SQL that is prepared only once.
package enum Parameter: Sendable {
    case integer(Int64?)
    /// A string, in which U+0000, which PostgreSQL cannot store, is replaced by U+FFFD.
    case text(String?)
    case bytes([UInt8]?)
    case flag(Bool?)
    case integers([Int64?])
    case texts([String?])
    case blobs([[UInt8]?])
    case flags([Bool])
    /// An array of a composite type, whose OID is looked up on the server.
    case rows([[Parameter]], of: RowType)

    package static func integer(_ number: Int) -> Self { .integer(Int64(number)) }
}

extension Parameter {
    /// The type's OID, which PostgreSQL has never changed for built-in types (`pg_type.dat`).
    var type: UInt32 {
        switch self {
        case .integer: ServerType.integer
        case .text: ServerType.text
        case .bytes: ServerType.bytes
        case .flag: ServerType.flag
        case .integers: 1_016
        case .texts: 1_009
        case .blobs: 1_001
        case .flags: 1_000
        case .rows(_, let type): type.array
        }
    }

    /// Appends the value to `bytes`, or returns `false` for NULL, as the `append` helpers below do.
    func encode(into bytes: inout [UInt8]) -> Bool {
        switch self {
        case .integer(let number): bytes.append(number)
        case .text(let text): bytes.append(text)
        case .bytes(let blob): bytes.append(blob)
        case .flag(let flag): bytes.append(flag)
        case .integers(let numbers):
            bytes.append(array: numbers, of: ServerType.integer) { $0.append($1) }
        case .texts(let texts):
            bytes.append(array: texts, of: ServerType.text) { $0.append($1) }
        case .blobs(let blobs):
            bytes.append(array: blobs, of: ServerType.bytes) { $0.append($1) }
        case .flags(let flags):
            bytes.append(array: flags, of: ServerType.flag) { $0.append($1) }
        case .rows(let rows, let type):
            bytes.append(array: rows, of: type.row) { $0.append(row: $1) }
        }
    }
}

/// The OIDs of a row type and of its array type.
package struct RowType: Equatable, Sendable {
    package let row: UInt32
    package let array: UInt32

    package init(row: UInt32, array: UInt32) {
        self.row = row
        self.array = array
    }
}

/// The OIDs of built-in types.
enum ServerType {
    static let flag: UInt32 = 16
    static let bytes: UInt32 = 17
    static let name: UInt32 = 19
    static let integer: UInt32 = 20
    /// The 32-bit `int4`; `integer` is the 64-bit `int8`.
    static let shortInteger: UInt32 = 23
    static let text: UInt32 = 25
}

extension [UInt8] {
    fileprivate mutating func append(_ number: Int64?) -> Bool {
        guard let number else { return false }
        append(bigEndian: UInt64(bitPattern: number))
        return true
    }

    fileprivate mutating func append(_ text: String?) -> Bool {
        guard var text else { return false }
        let start = count
        text.withUTF8 { unsafe append(contentsOf: $0) }
        guard self[start...].contains(0) else { return true }
        let parts = self[start...].split(separator: 0, omittingEmptySubsequences: false)
        let clean = Array(parts.joined(separator: "\u{FFFD}".utf8))
        replaceSubrange(start..., with: clean)
        return true
    }

    fileprivate mutating func append(_ blob: [UInt8]?) -> Bool {
        guard let blob else { return false }
        append(contentsOf: blob)
        return true
    }

    fileprivate mutating func append(_ flag: Bool?) -> Bool {
        guard let flag else { return false }
        append(flag ? 1 : 0)
        return true
    }

    /// Appends a one-dimensional array of length-prefixed elements; see `array_recv` in PostgreSQL.
    fileprivate mutating func append<Value>(
        array values: [Value],
        of type: UInt32,
        encode: (inout Self, Value) -> Bool
    ) -> Bool {
        // The header: dimensions, a flag for NULLs, the element type, the length, the first index.
        append(bigEndian: UInt32(values.isEmpty ? 0 : 1))
        append(bigEndian: UInt32(1))
        append(bigEndian: type)
        guard !values.isEmpty else { return true }
        append(bigEndian: UInt32(values.count))
        append(bigEndian: UInt32(1))
        for value in values { appendCounted { encode(&$0, value) } }
        return true
    }

    /// Appends a composite value; see `record_recv` in PostgreSQL.
    fileprivate mutating func append(row values: [Parameter]) -> Bool {
        append(bigEndian: UInt32(values.count))
        for value in values {
            append(bigEndian: value.type)
            appendCounted { value.encode(into: &$0) }
        }
        return true
    }

    /// Appends a length-prefixed value, or the length -1 for NULL.
    private mutating func appendCounted(_ encode: (inout Self) -> Bool) {
        let offset = count
        append(bigEndian: UInt32.max)  // This is -1, and is overwritten unless the value is NULL.
        guard encode(&self) else { return }
        let length = UInt32(count - offset - 4).bigEndian
        unsafe withUnsafeMutableBytes { buffer in
            unsafe buffer.storeBytes(of: length, toByteOffset: offset, as: UInt32.self)
        }
    }

    private mutating func append(bigEndian number: some FixedWidthInteger & BitwiseCopyable) {
        unsafe Swift.withUnsafeBytes(of: number.bigEndian) { unsafe append(contentsOf: $0) }
    }
}
