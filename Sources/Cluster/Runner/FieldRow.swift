// The two encodings of a record that a node and its runner exchange for every run.

internal import Vocabulary

/// The fields of a ``FieldRow``; a case's number is its position, so new cases go at the end.
protocol RowColumn: RawRepresentable<Int>, CaseIterable {
    /// The JSON name of each column, in order.
    static var names: [String] { get }
}

/// A record whose fields are addressed by position.
///
/// It is encoded as a JSON array, which needs neither hashing nor sorting, or as a JSON object for
/// releases before 0.4.0. Either can be decoded.
struct FieldRow<Column: RowColumn> {
    private var cells: [Value]

    init() { cells = Array(repeating: .null, count: Column.names.count) }

    /// Decodes an ``array`` or an ``object``; any other value gives a row without fields.
    init(_ value: Value) {
        cells = value.array ?? Column.names.map { value[$0] ?? .null }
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
        for (name, cell) in zip(Column.names, cells) {
            if case .null = cell { continue }
            members[name] = cell
        }
        return .object(members)
    }
}
