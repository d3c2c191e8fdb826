// Events of Cronicle.

internal import Vocabulary

/// Translates the events of Cronicle's shell and URL plugins.
///
/// - SeeAlso: Cronicle 0.9, "Event Data Format".
enum CronicleEvent {
    /// What Cronicle knows of a run: scripts get `JOB_NOW`, and requests have `[now]` filled in.
    private static let runFields = [
        "id", "now", "log", "log_file", "hostname", "event", "event_title", "category",
        "category_title", "plugin", "plugin_title", "target", "nice_target", "time_start",
        "timezone", "username", "source", "source_event", "chain_code", "chain_description",
        "escape_chain_description",
    ]

    /// `plugins`: Those of the same export, for their variables.
    static func translate(_ events: [Value], plugins: [Value]) -> [ImportedJob] {
        var jobs = events.map { event in
            translate(event, plugin: plugins.first { $0["id"] == event["plugin"] })
        }
        // Titles need not differ.
        for index in jobs.indices.reversed()
        where jobs[..<index].contains(where: { $0.name == jobs[index].name }) {
            jobs[index].name += "-" + ImportedJob.name(like: events[index].text("id"))
        }
        for (parent, event) in events.enumerated() {
            for (path, end) in [("chain", "succeeded"), ("chain_error", "failed")]
            where !event.text(path).isEmpty {
                guard let child = events.firstIndex(where: { $0["id"] == event[path] }),
                    jobs[child].spec["after"] == nil, jobs[child].spec["schedule"] == nil
                else {
                    jobs[parent].fields[path] = .left("it is missing, or started in other ways too")
                    continue
                }
                let isBoth = event["chain"] == event["chain_error"]
                let after = Value.object([jobs[parent].name: .string(isBoth ? "ended" : end)])
                jobs[child].spec = jobs[child].spec.with(["after": after])
                for path in isBoth ? ["chain", "chain_error"] : [path] {
                    jobs[parent].fields[path] = .taken("after, of the next job")
                }
                if isBoth { break }
            }
        }
        return jobs
    }

    private static func translate(_ source: Value, plugin: Value?) -> ImportedJob {
        let title = source.text("title")
        let name = [title, source.text("id")].map(ImportedJob.name).first { !$0.isEmpty }
        var it = Translation(source, title: title, name: name ?? "")
        it.credit("title", to: "name")
        it.take("notes", as: "description")
        it.take("username", as: "owner")
        it.take("category", as: "labels") { [.string("category=\($0.scalar ?? "")")] }
        it.pause(if: it["enabled"]?.isOn == false, by: "enabled")
        if source["timing"] == [:] { it.set("schedule", "* * * * *") }
        it.take("timing", as: "schedule", schedule)
        it.take("timezone", as: SpecPath.timeZone)
        it.take(seconds: "timeout", as: "timeout")
        it.take(retries: "retries")
        it.take(seconds: "retry_delay", as: "retries.backoff")
        it.set("misfire", "skip")
        it.take("catch_up", as: "misfire") { $0.isOn ? "all(10000)" : "skip" }
        it.take("multiplex", as: "shards") { $0.isOn ? "nodes" : .null }
        let isQueued = it["queue"]?.isOn == true
        it.credit("queue", to: "overlap")
        it.take("max_children", as: "overlap") { limit throws(Untranslatable) in
            switch try limit.whole(in: 0...1_000) {
            case 0: "allow"
            case 1: isQueued ? "queue" : "forbid"
            case let count: .string("allow(\(count))")
            }
        }
        it.leave(["target"], "any node runs it; --on-node and --on-tag say otherwise")
        it.leave(["algo"], "route says which node goes first")
        it.leave(["detached"], "every task outlives a restart of its node")
        it.leave(["notify_success", "notify_fail", "web_hook"], Translation.alerts)
        it.leave(
            ["cpu_limit", "cpu_sustain", "memory_limit", "memory_sustain"],
            "write shell.limits"
        )
        it.leave(["id", "created", "modified"], Translation.state)
        switch source.text("plugin") {
        case "shellplug":
            readScript(&it)
            it.refuse(["params.script"], naming: variables(of: source, plugin: plugin))
        case "urlplug":
            readRequest(&it)
            refusePlaceholders(&it)
        case let other: it.refuse("plugin", "this is \(other.quoted); write shellplug or urlplug")
        }
        return it.finished()
    }

    /// A list that is left out is every value; days and weekdays must both hold.
    private static func schedule(_ timing: Value) throws(Untranslatable) -> Value {
        guard timing != false else { return .null }
        guard timing.object != nil else { throw Untranslatable(timing, write: "a mapping") }
        var fields = ["minutes", "hours", "days", "months", "weekdays", "years"].map { name in
            let list = timing.items(name).compactMap(\.scalar).joined(separator: ",")
            return list.isEmpty ? "*" : list
        }
        if fields[2] != "*", fields[4] != "*" { fields[4] = "+" + fields[4] }
        return .string(
            (fields[5] == "*" ? fields.dropLast() : ["0"] + fields).joined(separator: " ")
        )
    }

    private static func readScript(_ it: inout Translation) {
        it.credit("plugin", to: "shell")
        guard let script = it["params.script"]?.string?.replacing("\r\n", with: "\n") else {
            return it.refuse("params.script", "this is missing")
        }
        let first = script.hasPrefix("#!") ? script.dropFirst(2).prefix { $0 != "\n" } : "/bin/sh"
        let program = first.split(separator: " ").map(String.init)
        it.credit("params.script", to: "shell")
        if program.count == 1, program[0].hasSuffix("sh") {
            it.set("shell", ["command": .string(script), "shell": .string(program[0])])
        } else if program.last?.hasSuffix("sh") == true {
            it.set("shell.argv", .of(program + ["-c", script]))
        } else {
            it.set("shell", ["argv": .of(program + ["/dev/stdin"]), "input": .string(script)])
        }
        it.leave(["params.annotate"], "every line of a log has its time")
        it.leave(["params.json"], "print ::progress and ::set lines instead")
    }

    /// What Cronicle gives a script: its run's fields, its parameters, and its plugin's `env`.
    private static func variables(of event: Value, plugin: Value?) -> MissingVariables {
        let parameters = Set((event["params"]?.object ?? [:]).keys)
            .subtracting(["script", "annotate", "json"])
        var missing = MissingVariables()
        missing.names = Set(
            ["CRONICLE"] + runFields.map { "JOB_" + $0.uppercased() }
                + parameters.map { $0.uppercased() }
        )
        for holder in [event, plugin] {
            missing.names.formUnion((holder?["env"]?.object ?? [:]).keys)
        }
        missing.isScript = true
        missing.unlisted = [("JOB_", "Cronicle")]
        return missing
    }

    private static func refusePlaceholders(_ it: inout Translation) {
        let marks = runFields.map { "[\($0)]" } + ["[params/", "[chain_data/"]
        let sent = ["url", "headers"] + (it["params.method"] == "POST" ? ["data"] : [])
        for path in sent.map({ "params." + $0 }) {
            let text = it[path]?.scalar ?? ""
            guard let mark = marks.first(where: { text.contains($0) }) else { continue }
            let shown = mark.hasSuffix("/") ? mark + "…]" : mark
            it.refuse(path, "only Cronicle fills in \(shown); remove it, and add a template later")
        }
    }

    private static func readRequest(_ it: inout Translation) {
        it.credit("plugin", to: "http")
        if it["params.url"] == nil { it.refuse("params.url", "this is missing") }
        it.take("params.method", as: "http.method")
        it.take("params.url", as: "http.url") { .verbatim($0.scalar ?? "") }
        if it["params.method"] == "POST" {
            it.take("params.data", as: "http.body") { .verbatim($0.scalar ?? "") }
        }
        it.take("params.headers", as: "http.headers") { text throws(Untranslatable) in
            let lines = (text.scalar ?? "").split(whereSeparator: \.isNewline)
            return .object(try CommandWords.mapping(lines, by: ":").mapValues(Value.verbatim))
        }
        it.take(seconds: "params.timeout", as: "timeout")
        it.take("params.follow", as: "http.redirects") { $0.isOn ? 20 : 0 }
        it.take("params.success_match", as: SpecPath.expectedBody)
    }
}
