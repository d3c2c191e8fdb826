// What the runner asks of the process that carries out a statement.

internal import LockLease
internal import Platform
internal import Vocabulary

/// One SQL task with everything filled in, secrets included.
struct SQLRequest: Equatable, Sendable {
    /// Its texts are no templates any more.
    let task: SQLTask
    let guardRow: GuardRow?
    /// Whether the rows go back as a table, in place of the log.
    var wantsTable = false

    /// - Throws: ``SpawnError/forbidden(_:)`` with what has no value on this node, or is not
    ///   allowed on this host.
    init(
        _ spec: SQLTask,
        for order: RunOrder,
        values: [String: String],
        rule: HostRule
    ) throws(SpawnError) {
        func filled(_ text: String) throws(SpawnError) -> String {
            do throws(TaskTemplate.Flaw) {
                return try TaskTemplate(text).filled(with: values)
            } catch {
                throw .forbidden(error.detail)
            }
        }
        var task = spec
        task.connection = try filled(spec.connection)
        // What was filled in has not been looked at yet.
        if let why = rule.refusal(ofConnection: task.connection) { throw .forbidden(why) }
        task.password = try spec.password.map(filled)
        task.parameters = try spec.parameters.map { text throws(SpawnError) in try text.map(filled)
        }
        self.task = task
        guardRow = spec.once ? GuardRow(order.grant) : nil
    }

    /// What ``value`` was made of; both ends are the same program.
    init(_ value: Value) {
        var task = SQLTask(connection: value.text("connection"), statement: value.text("statement"))
        task.password = value["password"]?.string
        task.parameters = value.items("parameters").map(\.string)
        task.skipsWithoutRows = value["skips_without_rows"] == true
        task.isTransaction = value["transaction"] == true
        task.rowLimit = value.count("row_limit") ?? task.rowLimit
        guardRow = value["guard"].flatMap { GuardRow($0) }
        task.once = guardRow != nil
        self.task = task
        wantsTable = value["table"] == true
    }

    var value: Value {
        [
            "connection": .string(task.connection), "password": .of(task.password),
            "statement": .string(task.statement),
            "parameters": .array(task.parameters.map { .of($0) }),
            "skips_without_rows": .bool(task.skipsWithoutRows),
            "transaction": .bool(task.isTransaction), "row_limit": .of(task.rowLimit),
            "guard": guardRow?.value ?? .null, "table": .bool(wantsTable),
        ]
    }
}
