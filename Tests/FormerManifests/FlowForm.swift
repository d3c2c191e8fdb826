// `after`, `within`, `shards`, `pool` and `priority` as a document, and approvals.

internal import Vocabulary

/// Reads and writes a ``FlowSpec``.
enum FlowForm {
    static let fieldNames = ["after", "within", "shards", "pool", "priority", "parameters"]
    private static let waits = Duration.seconds(1)...Duration.seconds(30 * 86_400)

    /// `isStored`: The spec was checked when it was written, and may be an outline now.
    static func read(_ fields: MappingReader, into spec: inout JobSpec, isStored: Bool) {
        spec.flow.after = after(fields)
        spec.flow.within = fields.duration("within", in: waits) ?? spec.flow.within
        if let value = fields["shards"] {
            spec.flow.shards = value.scalarText.flatMap { Sharding(text: $0.filter { $0 != " " }) }
            if spec.flow.shards == nil {
                fields.wrong(
                    "shards",
                    value,
                    write: "1 to \(Sharding.limit), nodes, or \"{{after.JOB.NAME}}\""
                )
            }
        }
        if spec.flow.shards == .executors, fields["executor"] == nil {
            fields.fault("shards", "only an executor task has executors; write nodes or a number")
        }
        spec.flow.pool = fields.text("pool", limit: Limits.tagBytes)
        spec.flow.priority = fields.integer("priority", in: -1_000...1_000) ?? 0
        spec.flow.parameters = ParameterForm.read(fields)
        spec.flow.scheduleParameters = ScheduleList.parameters(
            fields,
            of: spec.schedule,
            declared: isStored ? nil : spec.flow.parameters
        )
        guard !isStored else { return }
        check(spec, fields)
        checkInputs(spec, fields)
    }

    /// A name, names with their wanted ends, or a list of either.
    private static func after(_ fields: MappingReader) -> [String: WantedEnd] {
        guard let value = fields["after"] else { return [:] }
        var after: [String: WantedEnd] = [:]
        for item in value.array ?? [value] {
            for (name, word) in (item.object ?? [item.string ?? "": "succeeded"]).sorted(by: {
                $0.key < $1.key
            }) {
                after[name] = word.string.flatMap(WantedEnd.init)
                if !ObjectKey.isValid(name: name) {
                    fields.wrong("after", item, write: "a job's name, a list, or {JOB: failed}")
                } else if after[name] == nil {
                    fields.wrong("after", word, write: "succeeded, failed or ended")
                }
            }
        }
        return after
    }

    /// A field that could never do anything is a misunderstanding.
    private static func check(_ spec: JobSpec, _ fields: MappingReader) {
        let flow = spec.flow
        if fields["within"] != nil, spec.schedule == nil || flow.after.isEmpty {
            fields.fault("within", "only a job with both schedule and after waits so; remove this")
        }
        if spec.isFollower, spec.rules.calendar != nil {
            fields.fault("calendar", "this job has the instants of its first job; write it there")
        }
        if flow.priority != 0, flow.pool == nil {
            fields.fault("priority", "this counts inside a pool; write pool as well")
        }
        guard spec.schedule != nil || spec.isFollower else { return }
        let starts = flow.scheduleParameters.isEmpty ? [[:]] : flow.scheduleParameters
        for name in Set(starts.flatMap(flow.lacking)).sorted() {
            fields.fault(
                "parameters",
                "\(name) would have no value when the job is due; write a default"
            )
        }
    }

    /// Whether the input `name` is a result of one of `jobs`, whose names may have dots too.
    private static func isResult(_ name: String, ofOneOf jobs: [String: WantedEnd]) -> Bool {
        guard name.hasPrefix(InputName.resultPrefix) else { return false }
        // A job's name has at most 127 characters, and a dot follows it.
        let start = name.dropFirst(InputName.resultPrefix.count).prefix(128)
        return start.indices.contains { start[$0] == "." && jobs[String(start[..<$0])] != nil }
    }

    private static func checkInputs(_ spec: JobSpec, _ fields: MappingReader) {
        let declared = spec.flow.parameters.keys.map(InputName.parameter)
        for name in spec.inputNames.subtracting(declared).sorted()
        where !isResult(name, ofOneOf: spec.flow.after) {
            let field = name.hasPrefix(InputName.resultPrefix) ? "after" : "parameters"
            fields.fault(field, "{{\(name)}} is asked for and not here; add it to \(field)")
        }
        for (name, text) in spec.environmentTemplates.sorted(by: { $0.key < $1.key }) {
            fields.checkTemplate(
                text,
                pointer: "\(fields.place("shell"))/environment/\(name)",
                mayHoldSecrets: false
            )
        }
        switch spec.task {
        case .shell(let task)
        where spec.flow != FlowSpec() && task.arguments.contains(where: \.namesInput):
            fields.fault(
                "shell",
                "a result or parameter never becomes part of a command; hand it over in environment"
            )
        case .sql(let task)
        where task.connection.namesInput || spec.flow != FlowSpec() && task.statement.namesInput:
            fields.fault(
                "sql",
                "a result or parameter is only ever bound; write ? and put it into parameters"
            )
        case _: break
        }
    }

    static func write(_ flow: FlowSpec, to fields: inout WrittenFields) {
        let names = flow.after.keys.sorted()
        if flow.after.values.contains(where: { $0 != .succeeded }) {
            fields["after"] = SpecWriter.map(flow.after.mapValues(\.rawValue))
        } else if let first = names.first {
            fields["after"] = names.count == 1 ? .string(first) : .of(names)
        }
        fields.add("within", flow.within, unless: FlowSpec.standardWait)
        fields["shards"] = flow.shards.map { Int64($0.text).map(Value.integer) ?? .string($0.text) }
        fields["pool"] = flow.pool.map { .string($0) }
        if flow.priority != 0 { fields["priority"] = .of(flow.priority) }
        if !flow.parameters.isEmpty {
            fields["parameters"] = .object(flow.parameters.mapValues(ParameterForm.value(of:)))
        }
    }

    // MARK: Approvals

    static func approval(_ outer: MappingReader) -> ApprovalTask? {
        guard let fields = outer.mapping("approval", known: ["by", "deadline", "otherwise"]) else {
            return nil
        }
        var task = ApprovalTask()
        task.approvers = fields.texts("by", count: 100, limit: Limits.tagBytes) ?? []
        task.deadline = fields.duration("deadline", in: waits) ?? task.deadline
        task.otherwise = fields.word("otherwise") ?? task.otherwise
        return task
    }

    static func value(of task: ApprovalTask) -> Value {
        var fields = WrittenFields()
        if !task.approvers.isEmpty { fields["by"] = .of(task.approvers) }
        fields.add("deadline", task.deadline, unless: ApprovalTask().deadline)
        fields.add("otherwise", task.otherwise.rawValue, unless: ApprovalTask().otherwise.rawValue)
        return .object(fields.all)
    }

    // MARK: Links

    static func links(_ value: Value?) -> JobLinks {
        let uids = { (name: String) in
            value?[name]?.object?.compactMapValues { $0.string.map { UID($0) } } ?? [:]
        }
        var links = JobLinks()
        (links.after, links.followers, links.firsts) = (
            uids("after"), uids("followers"), uids("firsts")
        )
        return links
    }

    static func value(of links: JobLinks) -> Value {
        let parts = ["after": links.after, "followers": links.followers, "firsts": links.firsts]
        return .object(parts.compactMapValues { SpecWriter.map($0.mapValues(\.text)) })
    }
}
