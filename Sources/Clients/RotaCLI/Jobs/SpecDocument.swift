// Builds a job spec in manifest form from command-line options.

internal import CommandTable
internal import CronEval
internal import Fields
internal import Manifests
internal import Vocabulary

enum SpecDocument {
    static let once = TimeOption.future("at", "Run once at this time, such as tomorrow 06:00")
    static let scheduleOption = Option.text(
        "schedule",
        "CRON",
        "A cron expression (5 to 7 fields), @daily, or 'weekdays at 9:30'"
    )
    static let interval = Option.text(
        "every",
        "DURATION",
        "Run at a fixed interval, such as 5m, without drift"
    )
    static let zoneOption = Option.text(
        "tz",
        "ZONE",
        "The schedule's time zone; if not given, the tenant's default, or UTC"
    )

    /// The spec that `job add`'s options describe.
    static func make(_ session: Session) throws(Failure) -> Value {
        let given = session.invocation
        try session.refuseCityAsZone()
        var spec = WrittenFields<JobSpec>()
        spec.members[JobSpec.scheduleField] = try schedule(session).map(Value.string)
        spec[\.timeZone] = given.textValue(zoneOption.name)
        let (kind, task) = try task(session)
        spec.members[kind.rawValue] = task
        spec[\.secrets] = try given.mappingValue("secret")
        spec[\.description] = given.textValue("description")
        spec[\.owner] = given.textValue("owner")
        spec[\.labels] = given.listValue("label")
        spec[\.timeout] = given.durationValue("timeout")
        spec[\.killGrace] = given.durationValue("kill-grace")
        spec[\.startDeadline] = given.durationValue("start-deadline")
        spec[\.catchUpWindow] = given.durationValue("catch-up")
        var retries = WrittenFields<RetryPolicy>()
        retries[\.limit] = given.numberValue("retries")
        retries[\.backoff] = given.durationValue("backoff")
        spec[\.retries] = retries.value
        var alerts = WrittenFields<JobAlerts>()
        alerts[\.failuresInARow] = given.numberValue("alert-after")
        spec[\.alerts] = alerts.value
        spec[\.storeLoss] = given.textValue("store-loss")
        spec[\.route] = given.textValue("route")
        for members in [rules(session), flow(given), try policies(given)] {
            spec.members.merge(members) { $1 }
        }
        spec[\.selector] = try selector(given)
        return .object(spec.members)
    }

    static func policies(_ given: Invocation) throws(Failure) -> [String: Value] {
        let options: KeyValuePairs<String, PartialKeyPath<JobSpec>> = [
            "overlap": \.overlap, "misfire": \.misfire, "node-loss": \.nodeLoss,
        ]
        var policies = WrittenFields<JobSpec>()
        for (option, path) in options {
            guard let text = given.text(option) else { continue }
            guard let word = JobSpec.field(path)?.shape.word(typedAs: text) else {
                let choices = JobSpec.listedValues(of: path)
                throw .invalid("--\(option)", text, expected: "one of \(choices)")
            }
            policies[path] = .string(word)
        }
        return policies.members
    }

    static let cooldownOption = Option.duration(
        "cooldown",
        "The minimum delay between the end of one run and the next start"
    )

    /// Returns the spec's `where` field, built from `--on-tag` and `--on-node`.
    static func selector(_ given: Invocation) throws(Failure) -> Value? {
        var selector = WrittenFields<NodeSelector>()
        selector[\.tags] = try given.mappingValue("on-tag")
        selector[\.nodes] = given.listValue("on-node")
        return selector.value
    }

    private static func schedule(_ session: Session) throws(Failure) -> String? {
        let given = session.invocation
        if let text = given.text(scheduleOption) {
            return try JobNextCommand.cron(of: text, warn: session.warn)
        }
        if let length = given.text(interval) {
            let sentence = "every \(length)"
            let looksLikeWords = length.contains(" ") || length.first?.isLetter == true
            let duration = DurationText.parseArgument(length)
            if !isSchedule("@\(sentence)", session), duration == nil, looksLikeWords {
                throw .usage(
                    "--every takes a duration such as 5m. For a schedule in words, use --schedule "
                        + "\(sentence.sanitized.shellQuoted)"
                )
            }
            // `@every` has no unit for weeks, so convert them to days.
            guard let duration, length.contains("w") else { return "@every \(length)" }
            return "@every \(DurationText.format(duration))"
        }
        return try singleStart(session)
    }

    /// Returns the schedule for `--at`, interpreting its time in the zone of `--tz` if given.
    private static func singleStart(_ session: Session) throws(Failure) -> String? {
        guard let time = session.invocation.text(once.option) else { return nil }
        // Keep the input unchanged if it is already valid schedule syntax.
        if isSchedule("@at \(time)", session) { return "@at \(time)" }
        let instant = try session.time(once, in: session.invocation.text(zoneOption))
        return instant.map { "@at \($0.toTheSecond)" }
    }

    static func isSchedule(_ text: String, _ session: Session) -> Bool {
        ifValid { try Schedule(parsing: text, zone: "UTC", in: session.zones, seed: "") } != nil
    }

    /// Returns the fields for jitter, first and last day, and daylight saving time.
    private static func rules(_ session: Session) -> [String: Value] {
        let given = session.invocation
        var clockChanges = WrittenFields<ClockChangePolicy>()
        clockChanges[\.gap] = given.textValue("dst-gap")
        clockChanges[\.overlap] = given.textValue("dst-overlap")
        var rules = WrittenFields<ScheduleRules>()
        rules[\.jitter] = given.durationValue("jitter")
        rules[\.bounds.first] = session.day(JobNextCommand.firstDayOption).map(Value.string)
        rules[\.bounds.last] = session.day(JobNextCommand.lastDayOption).map(Value.string)
        rules[\.clockChanges] = clockChanges.value
        return rules.members
    }

    private static func flow(_ given: Invocation) -> [String: Value] {
        var flow = WrittenFields<FlowSpec>()
        flow[\.after] = given.listValue("after")
        flow[\.shards] = given.textValue("shards")
        flow[\.cooldown] = given.durationValue(cooldownOption.name)
        flow[\.pool] = given.textValue("pool")
        return flow.members
    }

    private static func task(_ session: Session) throws(Failure) -> (TaskKind, Value) {
        let given = session.invocation
        let command = try ShellOptions.command(given, in: session.system)
        if given.has(ContainerOptions.image) {
            return (.container, try ContainerOptions.task(command, given))
        }
        if let command { return (.shell, try ShellOptions.task(command, given)) }
        if let statement = given.text("sql") { return (.sql, try sqlTask(statement, given)) }
        if let url = given.text("http") { return (.http, try httpTask(url, given)) }
        throw .usage(
            "what should the job do? Give --shell COMMAND, --http URL, --sql STATEMENT or -f FILE",
            next: "rota job add hello --every 1m --shell 'echo hello'"
        )
    }

    private static func httpTask(_ url: String, _ given: Invocation) throws(Failure) -> Value {
        var task = WrittenFields<HTTPTask>()
        task[\.url] = .string(url)
        task[\.method] = given.textValue("method")
        task[\.body] = given.textValue("body")
        task[\.headers] = try given.mappingValue("header")
        let codes = try given.texts("expect").map { text throws(Failure) -> Value in
            if let code = Int64(text) { return .integer(code) }
            guard text.split(separator: "-").compactMap({ Int($0) }).count == 2 else {
                throw .usage(
                    """
                    --expect takes an HTTP status such as 204 or 200-299; repeat the option for \
                    several
                    """
                )
            }
            return .string(text)
        }
        if !codes.isEmpty { task[\.expectedStatus] = .array(codes) }
        return .object(task.members)
    }

    private static func sqlTask(_ statement: String, _ given: Invocation) throws(Failure) -> Value {
        guard let connection = given.text("connection") else {
            throw .usage(
                "--sql needs --connection: an ODBC connection string or data source name",
                next: "rota job add tidy --every 1h --sql 'DELETE FROM old' --connection warehouse"
            )
        }
        var task = WrittenFields<SQLTask>()
        task[\.connection] = .string(connection)
        task[\.statement] = .string(statement)
        task[\.password] = given.textValue("password")
        task[\.parameters] = given.listValue("parameter")
        if given.flag("once") { task[\.once] = true }
        return .object(task.members)
    }
}

extension Invocation {
    func textValue(_ option: String) -> Value? { text(option).map(Value.string) }

    func durationValue(_ option: String) -> Value? {
        duration(option).map { .string(DurationText.format($0)) }
    }

    func numberValue(_ option: String) -> Value? { number(option).map { .of($0) } }

    /// Returns a repeated option as a list, or `nil` if it was not given.
    func listValue(_ option: String) -> Value? { flag(option) ? .of(texts(option)) : nil }

    /// Returns a repeated `KEY=VALUE` option as a mapping, or `nil` if it was not given.
    func mappingValue(_ option: String) throws(Failure) -> Value? {
        var found: [String: Value] = [:]
        for text in texts(option) {
            guard let equals = text.firstIndex(of: "="), equals != text.startIndex else {
                throw .invalid("--\(option)", text, expected: "KEY=VALUE")
            }
            found[String(text[..<equals])] = .string(String(text[text.index(after: equals)...]))
        }
        return found.isEmpty ? nil : .object(found)
    }
}
