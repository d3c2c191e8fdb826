// The fields of a job's spec, read from a document.

internal import CronEval
internal import Vocabulary

/// Reads specs, collecting faults in the order of the fields.
enum SpecReader {
    static let fieldNames =
        [
            "description", "owner", "labels", "schedule", "time_zone", "jitter", "dst", "calendar",
            "shell", "http", "sql", "secrets",
            "timeout", "kill_grace", "retries", "overlap", "misfire", "start_deadline",
            "catch_up_window",
            "node_loss", "store_loss", "where", "route", "keep", "approval", "message", "mailto",
            "worker", "executor", "ping",
        ] + FlowForm.fieldNames

    /// Reads a spec, or `nil` where faults leave nothing to return.
    ///
    /// Zones are `nil` for a stored spec, whose schedule was checked before.
    static func read(
        _ value: Value,
        at pointer: String,
        zones: ZoneCatalog?,
        faults: FaultList
    ) -> JobSpec? {
        guard let fields = MappingReader(value, at: pointer, known: fieldNames, faults: faults)
        else {
            return nil
        }
        let description = fields.text("description", limit: Limits.documentDescriptionBytes)
        let owner = fields.text("owner", limit: Limits.ownerBytes)
        let labels = fields.texts("labels", count: Limits.labels, limit: Limits.labelBytes)
        let rules = ScheduleRulesForm.read(fields)
        let (schedule, timeZone) = ScheduleCheck(zones: zones, fields: fields, rules: rules)
            .read()
        // Read on without a task: its other faults are wanted too.
        let task = TaskReader.read(fields)
        var spec = JobSpec(task: task ?? .shell(ShellTask(command: "")), schedule: schedule)
        spec.secrets = SecretsForm.read(fields, for: task)
        spec.description = description ?? spec.description
        spec.owner = owner ?? spec.owner
        spec.labels = labels ?? spec.labels
        spec.mailTo = MessageTaskForm.mailTo(fields)
        spec.timeZone = timeZone
        spec.rules = rules
        spec.timeout = fields.duration("timeout", in: Limits.timeout)
        readTimes(fields, into: &spec)
        readPolicies(fields, into: &spec)
        readSelector(fields, into: &spec.selector)
        checkRoute(fields, spec)
        readRetention(fields, into: &spec.keep)
        FlowForm.read(fields, into: &spec, isStored: zones == nil)
        return task == nil ? nil : spec
    }

    private static func readTimes(_ fields: MappingReader, into spec: inout JobSpec) {
        spec.killGrace = fields.duration("kill_grace", in: Limits.killGrace) ?? spec.killGrace
        spec.startDeadline =
            fields.duration("start_deadline", in: Limits.startDeadline) ?? spec.startDeadline
        spec.catchUpWindow =
            fields.duration("catch_up_window", in: Limits.catchUpWindow) ?? spec.catchUpWindow
    }

    private static func readPolicies(_ fields: MappingReader, into spec: inout JobSpec) {
        readRetries(fields, into: &spec.retries)
        if let policy = choice(fields, "overlap", OverlapPolicy.forms, OverlapPolicy.init(text:)) {
            spec.overlap = policy
        }
        if let policy = choice(fields, "misfire", MisfirePolicy.forms, MisfirePolicy.init(text:)) {
            spec.misfire = policy
        }
        if let policy = choice(
            fields,
            "node_loss",
            NodeLossPolicy.forms,
            NodeLossPolicy.init(text:)
        ) {
            spec.nodeLoss = policy
        }
        if let policy = choice(
            fields,
            "store_loss",
            #""hold" or "skip""#,
            StoreLossPolicy.init(rawValue:)
        ) {
            spec.storeLoss = policy
        }
        if let policy = choice(fields, "route", RoutePolicy.forms, RoutePolicy.init(text:)) {
            spec.route = policy
        }
    }

    private static func choice<Policy>(
        _ fields: MappingReader,
        _ name: String,
        _ forms: String,
        _ make: (String) -> Policy?
    ) -> Policy? {
        guard let value = fields[name] else { return nil }
        guard let policy = value.string.flatMap(make) else {
            fields.wrong(name, value, write: forms)
            return nil
        }
        return policy
    }

    /// `retries: 3`, or a mapping.
    private static func readRetries(_ fields: MappingReader, into retries: inout RetryPolicy) {
        guard let value = fields["retries"] else { return }
        if case .object = value {
            guard
                let inner = MappingReader(
                    value,
                    at: fields.place("retries"),
                    known: ["limit", "backoff", "backoff_limit"],
                    faults: fields.faults
                )
            else { return }
            retries.limit = inner.integer("limit", in: Limits.retries) ?? retries.limit
            retries.backoff = inner.duration("backoff", in: Limits.backoff) ?? retries.backoff
            let limit = inner.duration("backoff_limit", in: Limits.backoff)
            // A first delay beyond the default limit asks for no shrinking.
            retries.backoffLimit = limit ?? max(retries.backoffLimit, retries.backoff)
            if retries.backoff > retries.backoffLimit {
                let least = DurationText.format(retries.backoff)
                inner.fault(
                    "backoff_limit",
                    "this is less than backoff; write \(least) or more"
                )
            }
        } else {
            retries.limit = fields.integer("retries", in: Limits.retries) ?? retries.limit
        }
    }

    private static func readSelector(_ fields: MappingReader, into selector: inout NodeSelector) {
        guard let value = fields["where"],
            let inner = MappingReader(
                value,
                at: fields.place("where"),
                known: ["tags", "nodes"],
                faults: fields.faults
            )
        else { return }
        let tags = inner.textMap("tags", count: Limits.tags, limit: Limits.tagBytes) { name, _ in
            name.isEmpty || name.utf8.count > Limits.tagBytes
                ? "a tag's name has 1 to \(Limits.tagBytes) bytes" : nil
        }
        selector.tags = tags ?? [:]
        let nodes = inner.texts("nodes", count: Limits.nodes, limit: Limits.tagBytes)
        selector.nodes = (nodes ?? []).map { NodeName($0) }
    }

    /// A route to a node that the selector leaves out would never run.
    private static func checkRoute(_ fields: MappingReader, _ spec: JobSpec) {
        guard case .node(let name) = spec.route, !spec.selector.nodes.isEmpty,
            !spec.selector.nodes.contains(name)
        else { return }
        fields.fault(
            "route",
            "where.nodes leaves \(name.text) out, so nobody could run this; write one of the two"
        )
    }

    private static func readRetention(_ fields: MappingReader, into keep: inout Retention) {
        guard let value = fields["keep"],
            let inner = MappingReader(
                value,
                at: fields.place("keep"),
                known: ["runs", "age", "log"],
                faults: fields.faults
            )
        else { return }
        keep.runs = inner.integer("runs", in: Limits.keptRuns) ?? keep.runs
        keep.age = inner.duration("age", in: Limits.keptAge) ?? keep.age
        guard let log = inner["log"] else { return }
        let size = log.integer.flatMap(Int.init(exactly:)) ?? log.string.flatMap(SizeText.parse)
        guard let size, Limits.logBytes.contains(size) else {
            let highest = SizeText.format(Limits.logBytes.upperBound)
            return inner.wrong("log", log, write: #"a size such as "1MB", from 1KB to \#(highest)"#)
        }
        keep.logBytes = size
    }
}

extension SpecReader {
    /// A stored job.
    static func job(_ fields: MappingReader) -> Job? {
        guard let value = fields["spec"] else {
            fields.fault("spec", "this is missing")
            return nil
        }
        let spec = read(value, at: fields.place("spec"), zones: nil, faults: fields.faults)
        let pause = fields["pause"].flatMap {
            readPause($0, at: fields.place("pause"), faults: fields.faults)
        }
        var eras: [Era] = []
        if let value = fields["eras"] {
            guard let items = value.array, items.count <= JobSpec.eraLimit else {
                fields.wrong("eras", value, write: "a list of at most \(JobSpec.eraLimit)")
                return nil
            }
            eras = items.enumerated().compactMap { index, item in
                readEra(item, at: "\(fields.place("eras"))/\(index)", faults: fields.faults)
            }
        }
        var job = spec.map { Job(spec: $0, pause: pause, eras: eras) }
        job?.links = FlowForm.links(fields["links"])
        return job
    }

    private static func readPause(
        _ value: Value,
        at pointer: String,
        faults: FaultList
    ) -> Pause? {
        let known = ["reason", "since", "until"]
        guard let fields = MappingReader(value, at: pointer, known: known, faults: faults) else {
            return nil
        }
        let reason = fields.text("reason", limit: Limits.reasonBytes)
        guard let since = fields.instant("since") else {
            if fields["since"] == nil { fields.fault("since", "this is missing") }
            return nil
        }
        return Pause(reason: reason ?? "", since: since, until: fields.instant("until"))
    }

    private static func readEra(_ value: Value, at pointer: String, faults: FaultList) -> Era? {
        let known = ["schedule", "time_zone", "paused", "until"] + ScheduleRulesForm.fieldNames
        guard let fields = MappingReader(value, at: pointer, known: known, faults: faults) else {
            return nil
        }
        guard let until = fields.instant("until") else {
            if fields["until"] == nil { fields.fault("until", "this is missing") }
            return nil
        }
        return Era(
            schedule: fields.text("schedule", limit: Limits.scheduleBytes),
            timeZone: fields.text("time_zone", limit: Limits.tagBytes) ?? "UTC",
            rules: ScheduleRulesForm.read(fields),
            isPaused: fields.bool("paused") ?? false,
            until: until
        )
    }
}
