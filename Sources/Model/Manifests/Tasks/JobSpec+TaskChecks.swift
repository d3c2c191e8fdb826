// Validation of a task against the other fields of its job.

internal import Fields
internal import Vocabulary

extension JobSpec {
    /// Parses the `sql` field of a message job as the query that supplies the message's rows.
    static func readQuery(_ spec: inout Self, _ members: MappingMembers<Self>) {
        let name = TaskKind.sql.rawValue
        guard var task = spec.task.messageTask, let value = members[name] else { return }
        task.query = SQLTask.format.read(value, members.location[name])
        spec.task = .message(task)
    }

    /// Records errors for job fields that the task needs but lacks, or that conflict with it.
    static func checkTask(_ spec: Self, _ members: MappingMembers<Self>) {
        guard let task = spec.task.messageTask else { return }
        let query = members.location[TaskKind.sql.rawValue]
        if task.needsRows, !members.has(\.task.sqlTask) {
            query.report(
                Reasons.validation.fieldMissing("the query that supplies the message's rows")
            )
        }
        if task.query?.once == true { query.report(Reasons.tasks.onceWithMessage()) }
    }
}
