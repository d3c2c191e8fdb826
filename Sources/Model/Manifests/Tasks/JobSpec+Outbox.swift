// The settings of a job that drains an application's outbox.

internal import Fields
internal import Vocabulary

extension JobSpec {
    private static let outboxSchedule = "@every " + DurationText.format(SQLTask.outboxPeriod)

    /// Makes the runs of an outbox follow each other without a gap, and never overlap.
    static func completeOutbox(_ spec: inout Self, _ members: MappingMembers<Self>) {
        guard spec.isOutbox else { return }
        spec.schedule = spec.schedule ?? outboxSchedule
        if !members.has(\.overlap) { spec.overlap = .queue }
        // Otherwise one query that hangs would stop the outbox for good.
        spec.timeout = spec.timeout ?? SQLTask.outboxPeriod * 6
    }

    /// Reports the fields that would interrupt an outbox, drain it twice, or have no effect on it.
    static func checkOutbox(_ spec: Self, _ members: MappingMembers<Self>) {
        guard let task = spec.task.sqlTask, task.outbox != nil else { return }
        var permittedTask = SQLTask(connection: task.connection, statement: task.statement)
        (permittedTask.password, permittedTask.outbox) = (task.password, task.outbox)
        let conflicts: [(field: String, isSet: Bool)] = [
            (name(of: \.schedules), spec.schedule != outboxSchedule),
            (name(of: \.overlap), spec.overlap != .queue),
            (name(of: \.timeout), spec.timeout.map { $0 < SQLTask.outboxPeriod * 2 } == true),
            (name(of: \.timers), spec.timers != nil),
            (FlowSpec.name(of: \.after), !spec.flow.after.isEmpty),
            (FlowSpec.name(of: \.shards), MappingMembers<FlowSpec>(members).has(\.shards)),
            (TaskKind.message.rawValue, !spec.isOutbox),  // The SQL task is part of a message.
        ]
        let scheduleRuleFields = ScheduleRules.rows.map(\.field.name).filter {
            members[$0] != nil && $0 != ScheduleRules.name(of: \.jitter)
        }
        for field in conflicts.filter({ $0.isSet }).map(\.field) + scheduleRuleFields {
            members.location[field].report(Reasons.tasks.notWithOutbox())
        }
        let permittedFields = SQLTask.format.write(permittedTask).object ?? [:]
        for field in (SQLTask.format.write(task).object ?? [:]).keys.sorted()
        where permittedFields[field] == nil {
            members.location[TaskKind.sql.rawValue][field].report(Reasons.tasks.notWithOutbox())
        }
    }
}
