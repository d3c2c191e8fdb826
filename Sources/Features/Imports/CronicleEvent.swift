internal import Vocabulary

/// Translates the events of Cronicle's shell and URL plugins.
///
/// - SeeAlso: Cronicle 0.9, "Event Data Format".
enum CronicleEvent {
    /// Cronicle's run fields, which scripts see as in `JOB_NOW` and requests as in `[now]`.
    private static let runFields = [
        "id", "now", "log", "log_file", "hostname", "event", "event_title", "category",
        "category_title", "plugin", "plugin_title", "target", "nice_target", "time_start",
        "timezone", "username", "source", "source_event", "chain_code", "chain_description",
        "escape_chain_description",
    ]

    private static let timingFields = ["minutes", "hours", "days", "months", "weekdays", "years"]
    /// Shells that accept a script after `-c`.
    private static let shells: Set<Substring> = ["sh", "ash", "bash", "dash", "ksh", "zsh"]
    /// The keys under which an event's inherited settings are attached to it.
    private static let plugin = "plugins"
    private static let category = "categories"

    /// Translates `events`, using the `plugins` and `categories` of the same export.
    static func translate(_ events: [Value], plugins: [Value], categories: [Value]) -> [ImportedJob]
    {
        func settings(of id: Value?, among all: [Value]) -> Value {
            let metadata = [
                "id", "title", "description", "username", "created", "modified", "color", "params",
            ]
            let fields = all.first { $0["id"] == id }?.object ?? [:]
            return .object(fields.filter { !metadata.contains($0.key) })
        }
        var jobs = events.map { event in
            let inherited = [
                plugin: settings(of: event["plugin"], among: plugins),
                category: settings(of: event["category"], among: categories),
            ]
            return translate(event.with(inherited))
        }
        // Titles need not be unique.
        for index in jobs.indices.reversed()
        where jobs[..<index].contains(where: { $0.name == jobs[index].name }) {
            jobs[index].name += "-" + ForeignName.slug(events[index].text("id"))
        }
        for (parent, event) in events.enumerated() {
            for (path, end) in [("chain", "succeeded"), ("chain_error", "failed")]
            where !event.text(path).isEmpty {
                guard let child = events.firstIndex(where: { $0["id"] == event[path] }),
                    jobs[child].spec["after"] == nil, jobs[child].spec["schedule"] == nil
                else {
                    jobs[parent].fields[path] = .changed(
                        .chain,
                        """
                        the chained event will not be started by this job: it is missing from the \
                        export, or already has a schedule or another upstream job
                        """
                    )
                    continue
                }
                let isBoth = event["chain"] == event["chain_error"]
                let after = Value.object([jobs[parent].name: .string(isBoth ? "ended" : end)])
                jobs[child].spec = jobs[child].spec.with(["after": after])
                for path in isBoth ? ["chain", "chain_error"] : [path] {
                    jobs[parent].fields[path] = .imported("after, in the downstream job")
                }
                if isBoth { break }
            }
        }
        return jobs
    }

    private static func translate(_ source: Value) -> ImportedJob {
        let title = source.text("title")
        let name = [title, source.text("id")].map(ForeignName.slug).first { !$0.isEmpty }
        var it = Translation(source, title: title, name: name ?? "")
        it.markMapped("title", to: "name")
        it.map("notes", as: "description")
        if !title.allSatisfy(\.isASCII) {
            let lines = [title, source.text("notes")].filter { !$0.isEmpty }
            it.set("description", .string(lines.joined(separator: "\n")))
        }
        it.map("username", as: "owner")
        it.map("category", as: "labels") { [.string("category=\($0.scalar ?? "")")] }
        for path in ["enabled", category + ".enabled", plugin + ".enabled"] {
            it.pause(if: it[path]?.isOn == false, by: path)
        }
        if source["timing"] == [:] { it.set("schedule", "* * * * *") }
        it.map("timing", as: "schedule", schedule)
        let others = Set((source["timing"]?.object ?? [:]).keys).subtracting(timingFields)
        it.markLost(others.map { "timing." + $0 }, .unknown, Translation.unknown)
        it.map("timezone", as: SpecPath.timeZone)
        it.map(seconds: "timeout", as: "timeout")
        it.map(retries: "retries")
        it.map(seconds: "retry_delay", as: "retries.backoff")
        if let delay = it.job.spec["retries"]?["backoff"], it.job.spec["retries"]?["limit"] != nil {
            it.set(SpecPath.backoffLimit, delay)
            it.markChanged(
                "retry_delay",
                .timing,
                "each retry waits a random time up to this delay"
            )
        }
        it.map(catchUp: "catch_up", as: "all(10000)")
        it.map("multiplex", as: "shards") { $0.isOn ? "nodes" : .null }
        readOverlap(&it)
        readUnsupported(&it)
        let program = it[plugin + ".command"]?.string ?? ""
        if source["plugin"] == "shellplug" || program.hasSuffix("bin/shell-plugin.js") {
            readScript(&it)
            readProcessSettings(&it)
            it.refuse(["params.script"], naming: variables(of: it))
        } else if source["plugin"] == "urlplug" || program.hasSuffix("bin/url-plugin.js") {
            readRequest(&it)
            refusePlaceholders(&it)
        } else {
            let why = "\(source.text("plugin").quoted) is not supported; use shellplug or urlplug"
            it.refuse("plugin", why)
        }
        return it.finished()
    }

    private static func readOverlap(_ it: inout Translation) {
        let isQueued = it["queue"]?.isOn == true
        it.set("overlap", "allow")
        it.map("max_children", as: "overlap") { limit in
            switch try limit.wholeNumber(in: 0...1_000) {
            case 0: "allow"
            case 1: isQueued ? "queue" : "forbid"
            case let count: .string("allow(\(count))")
            }
        }
        for path in ["queue", "queue_max"] { it.markMapped(path, to: "overlap") }
        let overlap = it.job.spec["overlap"]
        if isQueued, overlap != "allow", overlap != "queue" || it["queue_max"] != 1 {
            it.markChanged("queue", .timing, "at most one run is queued; further ones are skipped")
        }
    }

    /// Reports each setting that is not imported, either as a change of behavior or as harmless.
    private static func readUnsupported(_ it: inout Translation) {
        func inherited(_ keys: String...) -> [String] { keys + keys.map { "\(category).\($0)" } }
        it.markLost(
            ["target"],
            .nodes,
            "it can run on any node; restrict that with --on-node or --on-tag"
        )
        if it["target"] == "allgrp" { it.ignore(["target"], "it can run on any node, as before") }
        it.markLost(
            ifOn: inherited("cpu_limit", "memory_limit"),
            .limits,
            "the limit is not imported; set shell.limits"
        )
        it.markLost(
            ifOn: inherited("log_max_size"),
            .limits,
            "a long log is truncated, and the run continues"
        )
        it.markLost(
            ifOn: [category + ".max_children"],
            .limits,
            "the category's jobs no longer share a limit; use a pool"
        )
        it.markLost(
            ifOn: ["stagger"],
            .timing,
            "the job starts on all nodes at once, not staggered"
        )
        it.ignore(
            inherited("cpu_sustain", "memory_sustain"),
            "this setting belongs to a limit that is not imported"
        )
        it.markLost(
            inherited("notify_success", "notify_fail", "web_hook"),
            .alerts,
            Translation.alerts
        )
        it.ignore(["algo"], "in Rota, the job's route field decides which node is preferred")
        it.ignore(["detached"], "not needed: in Rota, every task survives a restart of its node")
        it.ignore([plugin + ".command"], "Rota runs the task itself")
        it.ignore(
            ["id", "created", "modified", "api_key", "session_id", "salt"],
            Translation.state
        )
    }

    /// Translates user, directory and environment; the plugin's values override the event's.
    private static func readProcessSettings(_ it: inout Translation) {
        for prefix in ["", plugin + "."] {
            it.map(prefix + "uid", as: "shell.user") { $0.scalar == "0" ? "root" : .of($0.scalar) }
            it.map(prefix + "cwd", as: "shell.directory")
            let known = it.job.spec["shell"]?["environment"] ?? [:]
            it.map(prefix + "env", as: "shell.environment") { $0.object.map(known.with) ?? $0 }
            it.markLost([prefix + "gid"], .user, "it runs with its user's groups instead")
        }
        guard it.job.spec["shell"]?["user"] == nil else { return }
        it.markChanged(
            plugin + ".uid",
            .user,
            "with no user set, Cronicle runs it as root, but Rota runs it as the task user"
        )
    }

    /// Converts `timing` to cron; an omitted list matches all, and days and weekdays must both
    /// match.
    private static func schedule(_ timing: Value) throws(Untranslatable) -> Value {
        guard timing != false else { return .null }
        guard timing.object != nil else { throw Untranslatable(timing, write: "a mapping") }
        var fields = timingFields.map { name in
            let list = timing.items(name).compactMap(\.scalar).joined(separator: ",")
            return list.isEmpty ? "*" : list
        }
        let (days, weekdays, years) = (fields[2], fields[4], fields[5])
        if days != "*", weekdays != "*" { fields[4] = "+" + weekdays }
        return .string((years == "*" ? fields.dropLast() : ["0"] + fields).joined(separator: " "))
    }

    private static func readScript(_ it: inout Translation) {
        it.markMapped("plugin", to: "shell")
        guard let script = it["params.script"]?.string?.replacing("\r\n", with: "\n") else {
            return it.refuse("params.script", "this is missing")
        }
        let first = script.hasPrefix("#!") ? script.dropFirst(2).prefix { $0 != "\n" } : "/bin/sh"
        let program = first.split(separator: " ").map(String.init)
        it.markMapped("params.script", to: "shell")
        let isShell = shells.contains(program.last?.split(separator: "/").last ?? "")
        if program.count == 1, isShell {
            it.set("shell", ["command": .string(script), "shell": .string(program[0])])
        } else if isShell {
            it.set("shell.argv", .of(program + ["-c", script]))
        } else {
            it.set("shell", ["argv": .of(program + ["/dev/stdin"]), "input": .string(script)])
        }
        it.ignore(["params.annotate"], "Rota timestamps every log line")
        it.markLost(
            ifOn: ["params.json"],
            .outcome,
            "only the exit code decides the result; JSON is treated as plain output"
        )
    }

    /// The variables that Cronicle gives a script: its run's fields and its parameters.
    private static func variables(of it: Translation) -> MissingVariables {
        let parameters = Set((it["params"]?.object ?? [:]).keys)
            .subtracting(["script", "annotate", "json"])
        let names = runFields.map { "JOB_" + $0 } + parameters
        return MissingVariables(
            names: Set(["CRONICLE"] + names.map { $0.uppercased() }),
            unlisted: [("JOB_", "Cronicle")],
            kept: Set((it.job.spec["shell"]?["environment"]?.object ?? [:]).keys),
            isScript: true
        )
    }

    /// Refuses a request that uses a placeholder, such as `[now]`, that only Cronicle fills in.
    private static func refusePlaceholders(_ it: inout Translation) {
        let placeholders = runFields.map { "[\($0)]" } + ["[params/", "[chain_data/"]
        let sent = ["url", "headers"] + (it["params.method"] == "POST" ? ["data"] : [])
        for path in sent.map({ "params." + $0 }) {
            let text = it[path]?.scalar ?? ""
            guard let placeholder = placeholders.first(where: { text.contains($0) }) else {
                continue
            }
            let shown = placeholder.hasSuffix("/") ? placeholder + "…]" : placeholder
            it.refuse(
                path,
                "only Cronicle fills in \(shown); remove it, and add a template after importing"
            )
        }
    }

    private static func readRequest(_ it: inout Translation) {
        it.markMapped("plugin", to: "http")
        if it["params.url"] == nil { it.refuse("params.url", "this is missing") }
        it.map("params.method", as: "http.method")
        it.map("params.url", as: "http.url", ForeignURL.template)
        it.ignore(["params.data"], "Cronicle sends this data only with a POST")
        it.ignore(
            ["uid", "gid", "cwd", "env"].map { "\(plugin).\($0)" },
            "an HTTP task starts no process, so this setting does not apply"
        )
        if it["params.method"] == "POST" {
            it.map("params.data", as: "http.body") { .escapingBraces($0.scalar ?? "") }
        }
        it.map("params.headers", as: "http.headers") { text in
            let lines = (text.scalar ?? "").split(whereSeparator: \.isNewline)
            let headers = try CommandParser.mapping(lines, by: ":")
            return .object(headers.mapValues(Value.escapingBraces))
        }
        let ofEvent = it.job.spec.duration("timeout")
        it.map(seconds: "params.timeout", as: "timeout")
        if let ofEvent, let ofRequest = it.job.spec.duration("timeout") {
            it.set("timeout", .string(DurationText.format(min(ofEvent, ofRequest))))
        }
        it.map("params.follow", as: "http.redirects") { $0.isOn ? 20 : 0 }
        it.map("params.success_match", as: SpecPath.expectedBody)
        it.markLost(
            ["params.error_match"],
            .outcome,
            "a response containing this text no longer fails the run"
        )
        it.markLost(ifOn: ["params.ssl_cert_bypass"], .request, "certificates are always checked")
    }
}
