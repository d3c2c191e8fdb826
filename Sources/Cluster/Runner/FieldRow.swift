// The two encodings of a record that a node and its runner exchange for every run.

internal import Documents
internal import Vocabulary

/// The fields of a ``FieldRow``; a case's number is its position, so new cases go at the end.
protocol RowColumn: RawRepresentable<Int>, CaseIterable {
    static var names: ColumnNames { get }
}

/// The JSON names of a row's columns, prepared once for all rows.
struct ColumnNames {
    fileprivate let byPosition: [String]
    /// Each column's position and the JSON before its value, in the order of a JSON object.
    fileprivate let sorted: [(position: Int, prefix: [UInt8])]

    init(_ names: [String]) {
        byPosition = names
        sorted = names.enumerated().sorted { $0.element < $1.element }.map {
            ($0.offset, JSON.bytes(.string($0.element)) + ":".utf8)
        }
    }
}

/// A record whose fields are addressed by position.
///
/// It is encoded as a JSON array, which is the quickest to read, or as a JSON object, which every
/// release can read. Either can be decoded.
struct FieldRow<Column: RowColumn> {
    private var cells: [Value]

    init() { cells = Array(repeating: .null, count: Column.names.byPosition.count) }

    /// Decodes an ``array`` or an ``object``; any other value gives a row without fields.
    init(_ value: Value) {
        cells = value.array ?? Column.names.byPosition.map { value[$0] ?? .null }
    }

    subscript(column: Column) -> Value? {
        get {
            guard column.rawValue < cells.count else { return nil }
            return if case .null = cells[column.rawValue] { nil } else { cells[column.rawValue] }
        }
        set { cells[column.rawValue] = newValue ?? .null }
    }

    /// The text in `column`, or empty.
    func text(_ column: Column) -> String { self[column]?.string ?? "" }

    var array: Value { .array(cells) }

    var object: Value {
        var members = [String: Value](minimumCapacity: cells.count)
        for (name, cell) in zip(Column.names.byPosition, cells) {
            if case .null = cell { continue }
            members[name] = cell
        }
        return .object(members)
    }

    /// The JSON of ``object``, without the cost of hashing and sorting the names.
    var objectJSON: [UInt8] {
        var bytes = [UInt8(ascii: "{")]
        bytes.reserveCapacity(384)
        for (position, prefix) in Column.names.sorted where position < cells.count {
            if case .null = cells[position] { continue }
            if bytes.count > 1 { bytes.append(UInt8(ascii: ",")) }
            bytes += prefix
            bytes += JSON.bytes(cells[position])
        }
        bytes.append(UInt8(ascii: "}"))
        return bytes
    }
}
