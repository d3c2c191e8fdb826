// The manifest fields for a job's timers and for its webhook.

package import Fields
internal import Messages
package import Vocabulary

extension TimerSpec: Document {
    private static let longestDuration = Duration.seconds(400 * 86_400)

    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "keep",
            \.keep,
            .duration(in: shortestKeep...longestDuration),
            help: """
                How long the key of a done, cancelled or expired timer cannot start another run. \
                Done and cancelled timers are then removed; expired ones stay.
                """
        ),
        Field(
            "deadline",
            \.deadline,
            .duration(in: .seconds(1)...longestDuration),
            help:
                "How late a timer may start before it expires. By default, timers never expire.",
            example: "1h"
        ),
        Field(
            "group_limit",
            \.groupLimit,
            .integer(in: 1...1_000),
            help: "Lets timers name a group, and says how many of one group run at once.",
            example: 1
        ),
    ])
}

extension HookSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "verify",
            \.scheme,
            .oneOfCases,
            help: "How requests are authenticated.",
            example: "github"
        )
        .required(write: "github, stripe, standard or token"),
        Field(
            "secret",
            \.secret,
            secretName,
            help: "The name of the tenant's secret that signs requests, or that is their token.",
            example: "github-hook"
        )
        .required(write: "the name of a secret"),
        Field(
            "previous_secret",
            \.previousSecret,
            secretName,
            help: "The name of a second secret that is accepted while you change the secret.",
            example: "github-hook-old"
        ),
        Field(
            "header",
            \.header,
            .parsed(.scalar(bytes: HookSelector.byteLimit), advice: "the name of a header") {
                HookSelector($0).flatMap { $0.path == nil ? $0.text : nil }  // No JSON pointers.
            },
            help:
                "With `token`: the header that carries the token. By default, `Authorization: "
                + "Bearer`.",
            example: "X-Gitlab-Token"
        ),
        Field(
            "key",
            \.key,
            .headerOrPointer,
            help:
                "With `token`: the header or JSON pointer that identifies a delivery. By default, "
                + "`Idempotency-Key` if it is sent.",
            example: "/event/id"
        ),
        Field(
            "duplicates",
            \.duplicates,
            .oneOfCases,
            help: """
                With `token` and no `key`: `keep` starts the job for every call, and `drop` only \
                once for equal bodies.
                """,
            example: "keep"
        ),
        Field(
            "only",
            \.only,
            .conditions,
            help:
                "Headers and JSON pointers, each with its allowed value or a list of them. Other "
                + "requests are ignored.",
            example: ["/ref": "refs/heads/main"]
        ),
        Field(
            "only_matching",
            \.onlyMatching,
            .conditions,
            help: "Like `only`, but with patterns in which `*` stands for any text.",
            example: ["/ref": "refs/tags/*"]
        ),
        Field(
            "parameters",
            \.parameters,
            .map(of: .headerOrPointer, count: 64),
            help: "The header or JSON pointer from which each of the job's parameters is taken.",
            example: ["commit": "/after"]
        ),
        Field(
            "group",
            \.group,
            .headerOrPointer,
            help: "The header or JSON pointer that names a delivery's group.",
            example: "/repository/id"
        ),
        Field(
            "payload",
            \.passesBody,
            .flag,
            help: "Whether the task receives the request body.",
            example: false
        ),
    ])

    private static let secretName = Format<String>
        .objectName(advice: "the name of a secret, as in rota secret list")
        .described(as: .scalar(bytes: ObjectKey.nameBytes))
}

extension Format<HookSelector> {
    fileprivate static let advice = "the name of a header, or a JSON pointer such as /data/id"

    fileprivate static var headerOrPointer: Self {
        .parsed(
            .scalar(bytes: HookSelector.byteLimit),
            advice: advice,
            parse: HookSelector.init,
            text: \.text
        )
    }
}

extension Format<[HookSelector: [String]]> {
    /// The format of a webhook's filter, which maps headers and JSON pointers to allowed values.
    fileprivate static var conditions: Self {
        let text = Format<String>.looseText(bytes: 1_024)
        let values = Format<[String]>.list(of: text, count: 32)
            .only("at least one value") { !$0.isEmpty }
            .or(text) {
                $0.array == nil
            } expand: {
                [$0]
            } shorten: {
                $0.count == 1 ? $0.first : nil
            }
        let texts = Format<[String: [String]]>.map(of: values, count: 16) { name, _ in
            HookSelector(name) == nil ? "write " + Format<HookSelector>.advice : nil
        }
        return texts.mapped { texts in
            let pairs = texts.compactMap { name, text in HookSelector(name).map { ($0, text) } }
            return Dictionary(pairs) { $1 }
        } back: {
            Dictionary($0.map { ($0.text, $1) }) { $1 }
        }
    }
}

extension JobSpec {
    /// Completes the timer settings; a webhook enables timers, because its deliveries are timers.
    static func completeTimers(_ spec: inout Self, _ members: MappingMembers<Self>) {
        if spec.hook != nil, spec.timers == nil { spec.timers = TimerSpec() }
        spec.forbidsOverlapOfTimers =
            spec.timers != nil && spec.overlap == .forbid && members.has(\.overlap)
    }

    /// Reports webhook errors, and timer placeholders without timers or in a command or in SQL.
    static func checkTimers(_ spec: Self, _ members: MappingMembers<Self>) {
        guard !members.location.context.isStored else { return }
        let location = members.location[spec.task.kind.rawValue]
        guard spec.timers != nil else {
            let variables = spec.inputTemplates.flatMap(\.template.runVariables)
            if let variable = variables.first(where: \.isTimerVariable) {
                location.report(Reasons.jobs.nameNeedsTimers(variable.rawValue))
            }
            return
        }
        switch spec.task {
        case .shell, .container:
            guard spec.task.commandStrings.contains(where: \.namesTimer) else { break }
            location.report(Reasons.jobs.inputInCommand())
        case .sql(let task) where task.statement.namesTimer || task.connection.namesTimer:
            location.report(Reasons.jobs.inputInStatement())
        case .worker(let task):
            for text in task.payload.allStrings.sorted() where text.namesTimer {
                location.checkPublicTemplate(text)
            }
        case .http, .sql, .approval, .message, .executor, .ping, .pod: break
        }
        if let hook = spec.hook { spec.check(hook, at: members.location(of: \.hook)) }
    }

    /// Reports webhook fields that have no effect, and undeclared or missing parameters.
    private func check(_ hook: HookSpec, at location: DocumentLocation) {
        if hook.scheme != .token, hook.header != nil || hook.key != nil {
            location.report(Reasons.jobs.hookFieldNeedsToken())
        }
        if hook.duplicates != nil, hook.scheme != .token || hook.key != nil {
            location[HookSpec.name(of: \.duplicates)].report(Reasons.jobs.hookDuplicatesUnused())
        }
        if hook.group != nil, timers?.groupLimit == nil {
            location[HookSpec.name(of: \.group)].report(Reasons.jobs.groupNeedsLimit())
        }
        let parameters = location[HookSpec.name(of: \.parameters)]
        let field = FlowSpec.name(of: \.parameters)
        for name in hook.parameters.keys.sorted() where flow.parameters[name] == nil {
            parameters.report(Reasons.jobs.inputUndeclared(InputName.parameter(name), field))
        }
        for name in flow.missingParameters(in: hook.parameters.mapValues(\.text)) {
            parameters.report(Reasons.jobs.parameterNeedsDefault(name))
        }
    }
}
