// The tasks `worker`, `executor` and `ping`, as documents.

internal import CronEval
internal import Documents
internal import Vocabulary

/// Reads and writes tasks that are carried out elsewhere.
enum AppTaskForms {
    private static let waits = Duration.seconds(1) ... .seconds(366 * 86_400)

    static func worker(_ outer: MappingReader) -> WorkerTask? {
        guard
            let fields = outer.mapping(
                "worker",
                known: ["app", "handler", "payload", "build", "deaf"]
            ), let (app, handler) = names(fields)
        else { return nil }
        var task = WorkerTask(app: app, handler: handler)
        task.build = fields.integer("build", in: 0...1 << 53) ?? 0
        fields.word("deaf", of: ["wait", "exit"])
        task.exitsIfDeaf = fields["deaf"] == "exit"
        task.payload = fields["payload"] ?? .null
        if case let size = JSON.bytes(task.payload).count, size > WorkerTask.payloadBytes {
            fields.fault(
                "payload",
                "this has \(size) bytes; at most \(WorkerTask.payloadBytes) are allowed"
            )
        }
        for text in task.payload.allTexts where text.namesInput {
            fields.checkTemplate(text, at: "payload", mayHoldSecrets: false)
        }
        return task
    }

    static func executor(_ outer: MappingReader) -> ExecutorTask? {
        guard
            let fields = outer.mapping(
                "executor",
                known: ["app", "handler", "param", "pick", "id"]
            ), let (app, handler) = names(fields)
        else { return nil }
        var task = ExecutorTask(app: app, handler: handler)
        task.param = fields.text("param", limit: WorkerTask.payloadBytes) ?? ""
        if task.param.namesInput {
            fields.checkTemplate(task.param, at: "param", mayHoldSecrets: false)
        }
        task.pick = fields.word("pick") ?? task.pick
        task.id = fields.integer("id", in: 1...Int(Int32.max))
        return task
    }

    static func ping(_ outer: MappingReader) -> PingTask? {
        guard let fields = outer.mapping("ping", known: ["period", "schedule", "grace", "uuid"])
        else { return nil }
        var task = PingTask()
        task.period = fields.duration("period", in: waits) ?? task.period
        task.grace = fields.duration("grace", in: waits) ?? task.grace
        task.schedule =
            ScheduleCheck(zones: ZoneCatalog { _ in nil }, fields: fields, rules: .standard).read()
            .schedule
        task.uuid = fields.text("uuid", limit: 36)
        if task.uuid == "hidden" {
            fields.fault(
                "uuid",
                "this was hidden from a reader, and there is no job here whose uuid could stay; "
                    + "export it as an operator, or write a new one, as uuidgen prints it"
            )
        } else if let uuid = task.uuid, PingTask.digits(of: uuid) == nil {
            fields.wrong("uuid", .string(uuid), write: "a UUID, as uuidgen prints it")
        }
        if task.schedule != nil, fields["period"] != nil {
            fields.fault("period", "there is a schedule as well; write one of the two")
        }
        for name in ["schedule", "after", "shards"] where outer[name] != nil {
            outer.fault(name, "pings start this job; write ping.period or ping.schedule instead")
        }
        return task
    }

    private static func names(_ fields: MappingReader) -> (String, String)? {
        fields.demand(["app", "handler"])
        guard let app = fields.text("app", limit: 127),
            let handler = fields.text("handler", limit: 255)
        else { return nil }
        if !AppName.isValid(app) { fields.wrong("app", .string(app), write: AppName.form) }
        return (app, handler)
    }

    static func value(of task: WorkerTask) -> Value {
        .sparse([
            "app": .string(task.app), "handler": .string(task.handler),
            "build": task.build > 0 ? .of(task.build) : .null,
            "deaf": task.exitsIfDeaf ? "exit" : .null,
        ])
        .with(["payload": task.payload]).withoutNulls
    }

    static func value(of task: ExecutorTask) -> Value {
        .sparse([
            "app": .string(task.app), "handler": .string(task.handler),
            "param": .string(task.param), "id": .of(task.id),
            "pick": task.pick == .first ? .null : .string(task.pick.rawValue),
        ])
    }

    static func value(of task: PingTask) -> Value {
        .sparse([
            "period": task.schedule == nil ? .string(DurationText.format(task.period)) : .null,
            "schedule": .of(task.schedule), "grace": .string(DurationText.format(task.grace)),
            "uuid": .of(task.uuid),
        ])
    }
}
