// Decoding and validation of a job that has both `message` and `sql`.

internal import Fields
internal import Vocabulary

extension JobSpec {
    /// Parses the `sql` field of a message job as the query that supplies the message's rows.
    static func readQuery(_ spec: inout Self, _ members: MappingMembers<Self>) {
        guard var task = spec.task.messageTask else { return }
        let query = members.location[TaskKind.sql.rawValue]
        if let value = members[TaskKind.sql.rawValue] {
            task.query = SQLTask.format.read(value, query)
            spec.task = .message(task)
        } else if task.needsRows {
            query.report(
                Reasons.validation.fieldMissing("the query that supplies the message's rows")
            )
        }
        if task.query?.once == true { query.report(Reasons.tasks.onceWithMessage()) }
    }
}
