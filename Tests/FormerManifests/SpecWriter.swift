// A job's spec as a document: only what differs from the defaults.

internal import Vocabulary

/// Writes specs.
enum SpecWriter {
    static func value(of spec: JobSpec) -> Value {
        let plain = JobSpec(task: spec.task)
        var fields = WrittenFields()
        fields.add("description", spec.description, unless: plain.description)
        fields.add("owner", spec.owner, unless: plain.owner)
        fields["labels"] = list(spec.labels)
        fields["mailto"] = list(spec.mailTo)
        fields["schedule"] = ScheduleList.value(of: spec)
        fields.add("time_zone", spec.timeZone, unless: plain.timeZone)
        fields.add(spec.rules)
        switch spec.task {
        case .shell(let task): fields["shell"] = value(of: task)
        case .http(let task): fields["http"] = HTTPTaskForm.value(of: task)
        case .approval(let task): fields["approval"] = FlowForm.value(of: task)
        case .message(let task):
            fields["message"] = MessageTaskForm.value(of: task)
            fields["sql"] = task.query.map(SQLTaskForm.value)
        case .worker(let task): fields["worker"] = AppTaskForms.value(of: task)
        case .executor(let task): fields["executor"] = AppTaskForms.value(of: task)
        case .ping(let task): fields["ping"] = AppTaskForms.value(of: task)
        case .sql(let task): fields["sql"] = SQLTaskForm.value(of: task)
        }
        fields["secrets"] = SecretsForm.value(of: spec.secrets)
        fields["timeout"] = spec.timeout.map { .string(DurationText.format($0)) }
        fields.add("kill_grace", spec.killGrace, unless: plain.killGrace)
        fields["retries"] = value(of: spec.retries)
        fields.add("overlap", spec.overlap.text, unless: plain.overlap.text)
        fields.add("misfire", spec.misfire.text, unless: plain.misfire.text)
        fields.add("start_deadline", spec.startDeadline, unless: plain.startDeadline)
        fields.add("catch_up_window", spec.catchUpWindow, unless: plain.catchUpWindow)
        fields.add("node_loss", spec.nodeLoss.text, unless: plain.nodeLoss.text)
        fields.add("store_loss", spec.storeLoss.rawValue, unless: plain.storeLoss.rawValue)
        fields["where"] = value(of: spec.selector)
        fields.add("route", spec.route.text, unless: plain.route.text)
        fields["keep"] = value(of: spec.keep)
        FlowForm.write(spec.flow, to: &fields)
        return .object(fields.all)
    }

    static func value(of pause: Pause) -> Value {
        var fields = WrittenFields()
        fields.add("reason", pause.reason, unless: "")
        fields["since"] = .string(pause.since.description)
        fields["until"] = pause.until.map { .string($0.description) }
        return .object(fields.all)
    }

    static func value(of era: Era) -> Value {
        var fields = WrittenFields()
        fields["schedule"] = era.schedule.map { .string($0) }
        fields.add("time_zone", era.timeZone, unless: "UTC")
        fields.add(era.rules)
        if era.isPaused { fields["paused"] = true }
        fields["until"] = .string(era.until.description)
        return .object(fields.all)
    }

    /// The line alone where nothing else is said.
    private static func value(of task: ShellTask) -> Value {
        var fields = WrittenFields()
        switch task.form {
        case .line(let line):
            guard task != ShellTask(command: line) else { return .string(line) }
            fields["command"] = .string(line)
            fields.add("shell", task.shell, unless: ShellTask(command: "").shell)
        case .program(let words):
            fields["argv"] = list(words)
        }
        fields["directory"] = task.directory.map { .string($0) }
        fields["environment"] = map(task.environment)
        fields["input"] = task.input.map { .string($0) }
        fields["user"] = task.user.map { .string($0) }
        fields["umask"] = task.umask.map { .string(UmaskText.format($0)) }
        fields["nice"] = task.niceness.map { .integer(Int64($0)) }
        fields["limits"] = value(of: task.limits)
        if !task.skipCodes.isEmpty { fields["skip"] = .array(task.skipCodes.map { .of($0) }) }
        if !task.successCodes.isEmpty {
            fields["success"] = .array(task.successCodes.map { .integer(Int64($0)) })
        }
        // Left out where it is the default: older nodes do not know the field.
        fields.add("leftovers", task.leftovers.rawValue, unless: ShellTask.Leftovers.end.rawValue)
        return .object(fields.all)
    }

    private static func value(of limits: TaskLimits) -> Value? {
        var fields = WrittenFields()
        fields["memory"] = limits.memory.map { .string(SizeText.format($0)) }
        fields["cpu"] = limits.cpuTime.map { .string(DurationText.format($0)) }
        fields["processes"] = limits.processes.map { .integer(Int64($0)) }
        fields["files"] = limits.files.map { .integer(Int64($0)) }
        fields["file_size"] = limits.fileSize.map { .string(SizeText.format($0)) }
        return fields.all.isEmpty ? nil : .object(fields.all)
    }

    /// A plain number where nothing but the limit is said.
    private static func value(of retries: RetryPolicy) -> Value? {
        let plain = RetryPolicy()
        guard retries != plain else { return nil }
        let limit = Value.integer(Int64(retries.limit))
        var fields = WrittenFields()
        fields.add("backoff", retries.backoff, unless: plain.backoff)
        // Left out, the limit is at least the first delay: see `SpecReader.readRetries`.
        fields.add(
            "backoff_limit",
            retries.backoffLimit,
            unless: max(plain.backoffLimit, retries.backoff)
        )
        guard !fields.all.isEmpty else { return limit }
        if retries.limit != plain.limit { fields["limit"] = limit }
        return .object(fields.all)
    }

    private static func value(of selector: NodeSelector) -> Value? {
        var fields = WrittenFields()
        fields["tags"] = map(selector.tags)
        fields["nodes"] = list(selector.nodes.map(\.text))
        return fields.all.isEmpty ? nil : .object(fields.all)
    }

    private static func value(of keep: Retention) -> Value? {
        let plain = Retention()
        var fields = WrittenFields()
        if keep.runs != plain.runs { fields["runs"] = .integer(Int64(keep.runs)) }
        fields.add("age", keep.age, unless: plain.age)
        fields.add("log", SizeText.format(keep.logBytes), unless: SizeText.format(plain.logBytes))
        return fields.all.isEmpty ? nil : .object(fields.all)
    }

    private static func list(_ texts: [String]) -> Value? {
        texts.isEmpty ? nil : .array(texts.map { .string($0) })
    }

    static func map(_ texts: [String: String]) -> Value? {
        texts.isEmpty ? nil : .object(texts.mapValues { .string($0) })
    }
}

struct WrittenFields {
    private(set) var all: [String: Value] = [:]

    subscript(name: String) -> Value? {
        get { all[name] }
        set { all[name] = newValue }
    }

    mutating func add(_ rules: ScheduleRules) {
        all.merge(ScheduleRulesForm.fields(of: rules)) { $1 }
    }

    mutating func add(_ name: String, _ text: String, unless plain: String) {
        if text != plain { all[name] = .string(text) }
    }

    mutating func add(_ name: String, _ duration: Duration, unless plain: Duration) {
        if duration != plain { all[name] = .string(DurationText.format(duration)) }
    }
}
