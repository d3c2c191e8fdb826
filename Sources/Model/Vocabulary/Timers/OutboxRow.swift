/// A request to change one timer, which an application has committed to its own outbox table.
///
/// Its cells are unchecked text, as the database has returned them.
package struct OutboxRow: Equatable, Sendable {
    /// The most rows that are sent at once.
    package static let batchLimit = 1_000

    /// The table's columns, in the order of a row's cells.
    package enum Column: String, CaseIterable, Sendable {
        /// Orders the rows; a database may use it again once the table is empty.
        case id
        /// Identifies the row for good.
        case uid
        case job
        case key = "timer_key"
        case group = "timer_group"
        case operation = "op"
        case due
        /// Added to ``due``.
        case delay = "delay_seconds"
        case payload, parameters, builds, traceparent
        /// When the row was first sent, while it may have been applied; only Rota sets it.
        case sent
        /// Why the row was refused; only Rota writes it.
        case error
    }

    package enum Operation: String, CaseIterable, Sendable {
        case set, replace, cancel
    }

    /// What became of a row.
    package enum Result: Equatable, Sendable {
        /// It can be deleted; `note` says why it has changed nothing, if so.
        case applied(note: String?)
        case refused(String)
        /// The store has failed, so the row may or may not have been applied.
        case failed(String)
        /// It was not looked at, because an earlier row of its key has to go first.
        case waiting

        package init(_ value: Value) {
            if let reason = value.string {
                self = .refused(reason)
            } else if let reason = value["failed"]?.string {
                self = .failed(reason)
            } else {
                self = value.array.map { .applied(note: $0.first?.string) } ?? .waiting
            }
        }

        package var value: Value {
            switch self {
            case .applied(let note): .array([.of(note)])
            case .refused(let reason): .string(reason)
            case .failed(let reason): ["failed": .string(reason)]
            case .waiting: .null
            }
        }
    }

    private static let positions = Dictionary(uniqueKeysWithValues: zip(Column.allCases, 0...))

    private let cells: [Value]

    package init(_ value: Value) { cells = value.array ?? [] }

    package var value: Value { .array(cells) }

    /// The text in `column`; `nil` for NULL.
    package subscript(column: Column) -> String? {
        Self.positions[column].flatMap { cells.dropFirst($0).first?.string }
    }
}
