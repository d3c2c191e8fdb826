// The encodings of the records that a node and its runner exchange for every run.

internal import Documents
internal import Vocabulary

/// The fields of a ``FieldRow``, numbered from 0.
protocol RowColumn: RawRepresentable<Int>, CaseIterable {
    /// The JSON name of each field, in the order of the cases.
    static var names: [String] { get }
}

/// A record that is encoded either alone as a JSON object, or with others as a table.
struct FieldRow<Column: RowColumn> {
    private var cells: [Value]

    init() { cells = Array(repeating: .null, count: Column.names.count) }

    /// Decodes an ``object``; any other value gives a row without fields.
    init(_ value: Value) { cells = Column.names.map { value[$0] ?? .null } }

    subscript(column: Column) -> Value? {
        get { if case .null = cells[column.rawValue] { nil } else { cells[column.rawValue] } }
        set { cells[column.rawValue] = newValue ?? .null }
    }

    func text(_ column: Column) -> String { self[column]?.string ?? "" }

    var object: Value {
        var members = [String: Value](minimumCapacity: cells.count)
        for (name, cell) in zip(Column.names, cells) {
            if case .null = cell { continue }
            members[name] = cell
        }
        return .object(members)
    }
}

// MARK: Several rows

private enum TableKey: String { case common, varying }

extension FieldRow {
    /// Encodes one or more different rows, writing only once each field that all have in common.
    ///
    /// An example is `{"common": {"state": "failed"}, "varying": {"run": ["A", "B"]}}`.
    static func table(of rows: [Self]) -> Value {
        let (common, positions) = commonFields(of: rows)
        var varying = Self()
        for index in positions { varying.cells[index] = .array(rows.map { $0.cells[index] }) }
        let members: KeyedMapping<TableKey> = [.common: common.object, .varying: varying.object]
        return members.value
    }

    /// Returns the JSON of each row's ``object``, to which the members of `shared` are added.
    ///
    /// The fields that all rows have in common are encoded only once, and come first.
    static func objects(of rows: [Self], with shared: [String: Value] = [:]) -> [[UInt8]] {
        guard !rows.isEmpty else { return [] }
        let (common, positions) = commonFields(of: rows)
        let opening = JSON.bytes(common.object.with(shared)).dropLast()  // It lacks the `}`.
        let names = positions.map { JSON.bytes(.string(Column.names[$0])) + ":".utf8 }
        return rows.map { row in
            var bytes: [UInt8] = []
            bytes.reserveCapacity(opening.count + 64 * positions.count + 1)
            bytes += opening
            for (index, name) in zip(positions, names) {
                if case .null = row.cells[index] { continue }
                if bytes.count > 1 { bytes.append(UInt8(ascii: ",")) }  // Not after the `{`.
                bytes += name
                bytes += JSON.bytes(row.cells[index])
            }
            bytes.append(UInt8(ascii: "}"))
            return bytes
        }
    }

    /// Returns the fields that are the same in all `rows`, and the positions of the others.
    private static func commonFields(of rows: [Self]) -> (common: Self, varying: [Int]) {
        var common = rows[0]
        let varying = common.cells.indices.filter { index in
            let first = common.cells[index]
            return !rows.dropFirst().allSatisfy { $0.cells[index].isSameScalar(as: first) }
        }
        for index in varying { common.cells[index] = .null }
        return (common, varying)
    }

    /// Decodes a ``table(of:)``; any other value, or columns of different lengths, give no rows.
    static func rows(in table: Value) -> [Self] {
        let members = KeyedMapping<TableKey>(table)
        guard members[.common]?.object != nil else { return [] }
        let varying = Self(members[.varying] ?? .null)
        let columns = varying.cells.enumerated().compactMap { index, cell in
            cell.array.map { (index: index, cells: $0) }
        }
        let count = columns.first?.cells.count ?? 1  // Without varying fields there is one row.
        guard columns.allSatisfy({ $0.cells.count == count }) else { return [] }
        let common = Self(members[.common] ?? .null)
        return (0..<count).map { number in
            var row = common
            for column in columns { row.cells[column.index] = column.cells[number] }
            return row
        }
    }
}

extension Value {
    /// Unlike `==`, this compares strings by their bytes, and is false for lists and mappings.
    fileprivate func isSameScalar(as other: Value) -> Bool {
        switch (self, other) {
        case (.null, .null): true
        case (.bool(let left), .bool(let right)): left == right
        case (.integer(let left), .integer(let right)): left == right
        case (.string(let left), .string(let right)): left.hasSameBytes(as: right)
        default: false
        }
    }
}
