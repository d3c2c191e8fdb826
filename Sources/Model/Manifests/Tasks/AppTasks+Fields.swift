// The fields of the tasks that are carried out elsewhere: `worker`, `executor` and `ping`.

internal import CronEval
package import Fields
package import Vocabulary

extension WorkerTask: Document {
    package static let blank = Self(app: "", handler: "")

    package static let table = FieldTable<Self>.ofHandler(
        app: \.app,
        handler: \.handler,
        traits: [.scheduling, .declarableByCode],
        and: [
            Field(
                "payload",
                \.payload,
                .data.checked(checkPayload),
                [.declarableByCode],
                help: """
                    The data passed to the handler. Its strings can be templates: see `fill_names`.
                    """,
                example: ["region": "eu"]
            ),
            Field(
                "build",
                \.build,
                .integer(in: 0...1 << 53),
                [.scheduling, .declarableByCode],
                help: "The oldest build of the application that may run it."
            ),
            Field(
                "deaf",
                \.ifUnresponsive,
                .oneOfCases,
                [.scheduling, .declarableByCode],
                help:
                    "Whether the worker waits, or its process ends, if the handler ignores a kill."
            ),
        ]
    )

    /// The worker's action when a handler ignores a cancellation beyond its grace period.
    private enum UnresponsiveAction: String, CaseIterable {
        case wait, exit
    }

    private var ifUnresponsive: UnresponsiveAction {
        get { exitsIfUnresponsive ? .exit : .wait }
        set { exitsIfUnresponsive = newValue == .exit }
    }

    private static func checkPayload(_ payload: Value, at location: DocumentLocation) {
        location.checkSize(of: payload, limit: payloadBytes)
        for text in payload.allStrings.sorted() where text.namesInput {
            location.checkPublicTemplate(text)
        }
    }
}

extension ExecutorTask: Document {
    package static let blank = Self(app: "", handler: "")

    package static let table = FieldTable<Self>.ofHandler(
        app: \.app,
        handler: \.handler,
        traits: [.writableInApp],
        and: [
            Field(
                "param",
                \.param,
                .text(bytes: WorkerTask.payloadBytes).checked { text, location in
                    if text.namesInput { location.checkPublicTemplate(text) }
                },
                [.writableInApp],
                help: "The argument passed to the handler. It can be a template: see `fill_names`.",
                example: "full"
            ),
            Field(
                "pick",
                \.pick,
                .enumeration,
                [.writableInApp],
                help: "Which of the application's executors is tried first."
            ),
            // An app's token may not set this, because the ID could belong to another job.
            Field(
                "id",
                \.id,
                .integer(in: 1...Int(Int32.max)),
                help: """
                    The job's numeric id for executors and scripts. By default, derived from its \
                    uid.
                    """,
                example: 42
            ),
        ]
    )
}

extension FieldTable {
    /// Builds a table with the required fields `app` and `handler`, followed by `others`.
    ///
    /// `handler` is decoded only if `app` could be, and the `others` only if both could be.
    fileprivate static func ofHandler(
        app: Field<Owner>.Path<String>,
        handler: Field<Owner>.Path<String>,
        traits: Set<FieldTrait>,
        and others: [Field<Owner>]
    ) -> Self {
        let appField = Field(
            "app",
            app,
            .text(bytes: ObjectKey.nameBytes),
            traits,
            help: "The application that runs the task.",
            example: "billing"
        )
        let handlerField = Field(
            "handler",
            handler,
            .text(bytes: 255),
            traits,
            help: "The name under which the application has registered the function.",
            example: "close-month"
        )
        let hasHandler: @Sendable (MappingMembers<Owner>) -> Bool = {
            $0.isRead(appField.name) && $0.isRead(handlerField.name)
        }
        let names = [appField, handlerField.read { $0.isRead(appField.name) }]
        return Self(names, others.map { $0.read(if: hasHandler) })
            .requiring([app, handler])
            .checked { task, members in
                let name = task[keyPath: app]
                guard hasHandler(members), !AppName.isValid(name) else { return }
                members.location(of: app).reportInvalid(.string(name), write: AppName.form)
            }
    }
}

extension PingTask: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field("period", \.period, intervalFormat, help: "How often a ping is expected.")
            .encoded { $0.schedule == nil },
        Field(
            "schedule",
            \.schedule,
            .pingSchedule,
            help: """
                When pings are expected, as a cron expression in the job's zone, instead of \
                `period`.
                """,
            example: "0 3 * * *"
        )
        .known(as: "cron")
        .checked { task, members in
            guard task.schedule != nil, members.has(\.period) else { return }
            members.report(\.period, Reasons.tasks.periodAndSchedule())
        },
        Field("grace", \.grace, intervalFormat, help: "How late a ping may arrive.").alwaysEncoded,
        Field(
            "uuid",
            \.uuid,
            .text(bytes: 36).checked(checkUUID),
            help: """
                The secret last segment of the ping URL. By default, the job's uid, which is not \
                secret.
                """,
            example: "0b6c1f1e-6d1a-4c53-9a0e-3f0d7c2b8a41"
        ),
    ])

    private static let intervalFormat = Format.duration(in: .seconds(1) ... .seconds(366 * 86_400))

    private static func checkUUID(_ uuid: String, at location: DocumentLocation) {
        if uuid == PingUUID.placeholder {
            location.report(Reasons.tasks.uuidHidden())
        } else if digits(of: uuid) == nil {
            location.reportInvalid(.string(uuid), write: "a UUID, as uuidgen prints it")
        }
    }
}

extension Format<String> {
    /// The format of a ping schedule, which uses the job's zone and sets no zone or parameters.
    fileprivate static var pingSchedule: Self {
        let entry = ScheduleList.Entry.table.without([\.parameters]).format.shape
        let shape = ScheduleList.shape(entry: entry)
        return Format<ScheduleList>.schedules.described(as: shape).converted { list, location in
            ScheduleCheck.check(list.text, zone: "UTC", in: ZoneCatalog { _ in nil }, at: location)
            return ScheduleCheck.split(list.text)?.body ?? list.text
        } back: {
            ScheduleList(text: $0)
        }
    }
}
