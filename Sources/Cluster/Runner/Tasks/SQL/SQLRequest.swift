internal import Documents
internal import LockLease
internal import Platform
internal import Vocabulary

/// One SQL task as the runner sends it to its process: all filled in, secrets included.
struct SQLRequest: Equatable, Sendable {
    private enum Key: String {
        case connection, password, statement, parameters, transaction, table, outbox, until
        case skipsWithoutRows = "skips_without_rows"
        case rowLimit = "row_limit"
        case guardRow = "guard"
    }

    /// The task, with all templates already filled in.
    let task: SQLTask
    /// The row written in the same transaction to prevent a second commit; `nil` without `once`.
    let guardRow: GuardRow?
    /// Whether the rows are returned as a table instead of being logged.
    var wantsTable = false
    /// For an outbox, when to end so that the job's next run need not wait.
    private(set) var drainsUntil = MonotonicInstant(sinceBoot: .zero)

    /// - Throws: ``SpawnError/forbidden(_:)`` if a template variable has no value on this node, or
    ///   the host does not allow the connection.
    init(
        _ spec: SQLTask,
        for order: RunOrder,
        values: [String: String],
        rule: HostRule
    ) throws(SpawnError) {
        func filled(_ text: String) throws(SpawnError) -> String {
            try SpawnError.forbidding { try TaskTemplate(text).filled(with: values) }
        }
        var task = spec
        task.connection = try filled(spec.connection)
        // The filled-in values have not been validated yet.
        if let why = rule.refusal(ofConnection: task.connection) { throw .forbidden(why) }
        task.password = try spec.password.map(filled)
        task.parameters = try spec.parameters.map { text throws(SpawnError) in try text.map(filled)
        }
        self.task = task
        guardRow = spec.once ? GuardRow(order) : nil
        guard spec.outbox != nil else { return }
        let lateness = max(.zero, order.grant.key.scheduledTime.duration(to: SystemClock.wall))
        // Stop 100 ms before the period, counted from the scheduled time, is over.
        let end = SystemClock.monotonic + (SQLTask.outboxPeriod - lateness - .milliseconds(100))
        drainsUntil = MonotonicInstant(sinceBoot: .milliseconds(end.sinceBoot.milliseconds))
    }

    /// Decodes ``value`` without validation, since both ends are the same program.
    init(_ value: Value) {
        let members = KeyedMapping<Key>(value)
        var task = SQLTask(
            connection: members.text(.connection),
            statement: members.text(.statement)
        )
        task.password = members[.password]?.string
        task.outbox = members[.outbox]?.string
        drainsUntil = MonotonicInstant(sinceBoot: .milliseconds(members[.until]?.integer ?? 0))
        task.parameters = (members[.parameters]?.array ?? []).map(\.string)
        task.skipsWithoutRows = members[.skipsWithoutRows] == true
        task.isTransaction = members[.transaction] == true
        task.rowLimit = members[.rowLimit]?.integer.map { Int($0) } ?? task.rowLimit
        guardRow = members[.guardRow].flatMap { GuardRow($0) }
        task.once = guardRow != nil
        self.task = task
        wantsTable = members[.table] == true
    }

    var value: Value {
        let members: KeyedMapping<Key> = [
            .connection: .string(task.connection), .password: .of(task.password),
            .statement: .string(task.statement), .outbox: .of(task.outbox),
            .until: .integer(drainsUntil.sinceBoot.milliseconds),
            .parameters: .array(task.parameters.map { .of($0) }),
            .skipsWithoutRows: .bool(task.skipsWithoutRows),
            .transaction: .bool(task.isTransaction), .rowLimit: .of(task.rowLimit),
            .guardRow: guardRow?.value ?? Value.null, .table: .bool(wantsTable),
        ]
        return members.value
    }
}
