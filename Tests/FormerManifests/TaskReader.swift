// What a job does, read from a document.

internal import Vocabulary

/// Reads the task of a spec.
enum TaskReader {
    static func read(_ fields: MappingReader) -> TaskSpec? {
        // Beside a message, a statement only says what fills it.
        let named = [
            "shell", "http", fields["message"] == nil ? "sql" : "message", "approval", "worker",
            "executor", "ping",
        ]
        .filter { fields[$0] != nil }
        guard let kind = named.first, let value = fields[kind] else {
            fields.faults.add(
                fields.pointer,
                "the job does nothing; write shell with a command, http with a url, "
                    + "or sql with a statement"
            )
            return nil
        }
        guard named.count == 1 else {
            fields.fault(named[1], "the job has \(kind) as well; write one of the two")
            return nil
        }
        switch kind {
        case "http": return HTTPTaskForm.read(value, in: fields).map { .http($0) }
        case "approval": return FlowForm.approval(fields).map { .approval($0) }
        case "message": return MessageTaskForm.read(fields).map { .message($0) }
        case "worker": return AppTaskForms.worker(fields).map { .worker($0) }
        case "executor": return AppTaskForms.executor(fields).map { .executor($0) }
        case "ping": return AppTaskForms.ping(fields).map { .ping($0) }
        case "sql": return SQLTaskForm.read(value, in: fields).map { .sql($0) }
        case _: return ShellTaskReader.read(value, in: fields).map { .shell($0) }
        }
    }
}
