/// One statement of a round trip, with its values.
package struct Step: Sendable {
    package let sql: String
    package let parameters: [Parameter]
    /// Whether the statement's plan is kept for the next time, where the connection allows that.
    private(set) var isPrepared = true
    private(set) var beginsTransaction = false

    package init(_ sql: String, _ parameters: [Parameter] = []) {
        self.sql = sql
        self.parameters = parameters
    }

    /// Creates an unprepared statement, for SQL that rarely repeats.
    package static func once(_ sql: String, _ parameters: [Parameter] = []) -> Self {
        var step = Self(sql, parameters)
        step.isPrepared = false
        return step
    }

    /// Changes a setting until the end of the present transaction.
    package static func setLocal(_ name: String, to value: String) -> Self {
        Self("SELECT set_config($1, $2, true)", [.text(name), .text(value)])
    }

    /// Begins a transaction that may write; it has to be the first step of its round trip.
    package static let begin = beginning("READ COMMITTED READ WRITE")
    /// Begins a read-only snapshot transaction; it has to be the first step of its round trip.
    package static let beginReading = beginning("REPEATABLE READ READ ONLY")
    package static let commit = Self("COMMIT")
    package static let rollback = once("ROLLBACK")

    private static func beginning(_ mode: String) -> Self {
        var step = Self("BEGIN ISOLATION LEVEL \(mode)")
        step.beginsTransaction = true
        return step
    }
}
