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
    /// The keys under which an event gets the settings of its plugin and of its category.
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
        // Titles need not be unique, so each later job with the same name gets its id appended.
        for index in jobs.indices.reversed()
        where jobs[..<index].contains(where: { $0.name == jobs[index].name }) {
            jobs[index].name += "-" + ForeignName.slug(events[index].text("id"))
        }
        linkChains(of: events, in: &jobs)
        return jobs
    }

    /// Makes each chained event's job run after the job of the event that names it.
    private static func linkChains(of events: [Value], in jobs: inout [ImportedJob]) {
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
    }

    private static func translate(_ source: Value) -> ImportedJob {
        let title = source.text("title")
        let name = [title, source.text("id")].map(ForeignName.slug).first { !$0.isEmpty }
        var draft = Translation(source, title: title, name: name ?? "")
        draft.markMapped("title", to: "name")
        draft.map("notes", as: "description")
        // The name cannot reproduce such a title, so the description keeps it.
        if !title.allSatisfy(\.isASCII) {
            let lines = [title, source.text("notes")].filter { !$0.isEmpty }
            draft.set("description", .string(lines.joined(separator: "\n")))
        }
        draft.map("username", as: "owner")
        draft.map("category", as: "labels") { [.string("category=\($0.scalar ?? "")")] }
        for path in ["enabled", category + ".enabled", plugin + ".enabled"] {
            draft.pause(if: draft[path]?.isOn == false, by: path)
        }
        if source["timing"] == [:] { draft.set("schedule", "* * * * *") }
        draft.map("timing", as: "schedule", schedule)
        let others = Set((source["timing"]?.object ?? [:]).keys).subtracting(timingFields)
        draft.markLost(others.map { "timing." + $0 }, .unknown, Translation.unknown)
        draft.map("timezone", as: SpecPath.timeZone)
        draft.map(seconds: "timeout", as: "timeout")
        draft.map(retries: "retries")
        draft.map(seconds: "retry_delay", as: "retries.backoff")
        if let delay = draft.job.spec["retries"]?["backoff"],
            draft.job.spec["retries"]?["limit"] != nil
        {
            draft.set(SpecPath.backoffLimit, delay)
            draft.markChanged(
                "retry_delay",
                .timing,
                "each retry waits a random time up to this delay"
            )
        }
        draft.map(catchUp: "catch_up", as: "all(10000)")
        draft.map("multiplex", as: "shards") { $0.isOn ? "nodes" : .null }
        readOverlap(&draft)
        readUnsupported(&draft)
        let program = draft[plugin + ".command"]?.string ?? ""
        if source["plugin"] == "shellplug" || program.hasSuffix("bin/shell-plugin.js") {
            readScript(&draft)
            readProcessSettings(&draft)
            draft.refuse(["params.script"], naming: variables(of: draft))
        } else if source["plugin"] == "urlplug" || program.hasSuffix("bin/url-plugin.js") {
            readRequest(&draft)
            refusePlaceholders(&draft)
        } else {
            let why = "\(source.text("plugin").quoted) is not supported; use shellplug or urlplug"
            draft.refuse("plugin", why)
        }
        return draft.finished()
    }

    private static func readOverlap(_ draft: inout Translation) {
        let isQueued = draft["queue"]?.isOn == true
        draft.set("overlap", "allow")  // This applies if `max_children` is absent.
        draft.map("max_children", as: "overlap") { limit in
            switch try limit.wholeNumber(in: 0...1_000) {
            case 0: "allow"
            case 1: isQueued ? "queue" : "forbid"
            case let count: .string("allow(\(count))")
            }
        }
        for path in ["queue", "queue_max"] { draft.markMapped(path, to: "overlap") }
        let overlap = draft.job.spec["overlap"]
        let queuesOneRun = overlap == "queue" && draft["queue_max"] == 1
        if isQueued, overlap != "allow", !queuesOneRun {
            let reason = "at most one run is queued; further ones are skipped"
            draft.markChanged("queue", .timing, reason)
        }
    }

    /// Reports each setting that is not imported, either as a change of behavior or as harmless.
    private static func readUnsupported(_ draft: inout Translation) {
        func inherited(_ keys: String...) -> [String] { keys + keys.map { "\(category).\($0)" } }
        draft.markLost(
            ["target"],
            .nodes,
            "it can run on any node; restrict that with --on-node or --on-tag"
        )
        if draft["target"] == "allgrp" {
            draft.ignore(["target"], "it can run on any node, as before")
        }
        draft.markLost(
            ifOn: inherited("cpu_limit", "memory_limit"),
            .limits,
            "the limit is not imported; set shell.limits"
        )
        draft.markLost(
            ifOn: inherited("log_max_size"),
            .limits,
            "a long log is truncated, and the run continues"
        )
        draft.markLost(
            ifOn: [category + ".max_children"],
            .limits,
            "the category's jobs no longer share a limit; use a pool"
        )
        draft.markLost(
            ifOn: ["stagger"],
            .timing,
            "the job starts on all nodes at once, not staggered"
        )
        draft.ignore(
            inherited("cpu_sustain", "memory_sustain"),
            "this setting belongs to a limit that is not imported"
        )
        draft.markLost(
            inherited("notify_success", "notify_fail", "web_hook"),
            .alerts,
            Translation.alerts
        )
        draft.ignore(["algo"], "in Rota, the job's route field decides which node is preferred")
        draft.ignore(["detached"], "not needed: in Rota, every task survives a restart of its node")
        draft.ignore([plugin + ".command"], "Rota runs the task itself")
        draft.ignore(
            ["id", "created", "modified", "api_key", "session_id", "salt"],
            Translation.state
        )
    }

    /// Translates user, directory and environment; the plugin's values override the event's.
    private static func readProcessSettings(_ draft: inout Translation) {
        for prefix in ["", plugin + "."] {
            draft.map(prefix + "uid", as: "shell.user") {
                $0.scalar == "0" ? "root" : .of($0.scalar)
            }
            draft.map(prefix + "cwd", as: "shell.directory")
            let known = draft.job.spec["shell"]?["environment"] ?? [:]
            draft.map(prefix + "env", as: "shell.environment") { $0.object.map(known.with) ?? $0 }
            draft.markLost([prefix + "gid"], .user, "it runs with its user's groups instead")
        }
        guard draft.job.spec["shell"]?["user"] == nil else { return }
        draft.markChanged(
            plugin + ".uid",
            .user,
            "with no user set, Cronicle runs it as root, but Rota runs it as the task user"
        )
    }

    /// Converts `timing` to cron; an omitted list matches every value.
    private static func schedule(_ timing: Value) throws(Untranslatable) -> Value {
        guard timing != false else { return .null }
        guard timing.object != nil else { throw Untranslatable(timing, write: "a mapping") }
        var fields = timingFields.map { name in
            let list = timing.items(name).compactMap(\.scalar).joined(separator: ",")
            return list.isEmpty ? "*" : list
        }
        let (days, weekdays, years) = (fields[2], fields[4], fields[5])
        if days != "*", weekdays != "*" { fields[4] = "+" + weekdays }  // With +, both must match.
        // An expression with years also needs a leading field for the seconds.
        return .string((years == "*" ? fields.dropLast() : ["0"] + fields).joined(separator: " "))
    }

    private static func readScript(_ draft: inout Translation) {
        draft.markMapped("plugin", to: "shell")
        guard let script = draft["params.script"]?.string?.replacing("\r\n", with: "\n") else {
            return draft.refuse("params.script", "this is missing")
        }
        let first = script.hasPrefix("#!") ? script.dropFirst(2).prefix { $0 != "\n" } : "/bin/sh"
        let program = first.split(separator: " ").map(String.init)
        draft.markMapped("params.script", to: "shell")
        let isShell = shells.contains(program.last?.split(separator: "/").last ?? "")
        // A shell gets the script as an argument; any other interpreter reads it as its input.
        if program.count == 1, isShell {
            draft.set("shell", ["command": .string(script), "shell": .string(program[0])])
        } else if isShell {
            draft.set("shell.argv", .of(program + ["-c", script]))
        } else {
            draft.set("shell", ["argv": .of(program + ["/dev/stdin"]), "input": .string(script)])
        }
        draft.ignore(["params.annotate"], "Rota timestamps every log line")
        draft.markLost(
            ifOn: ["params.json"],
            .outcome,
            "only the exit code decides the result; JSON is treated as plain output"
        )
    }

    /// The variables that Cronicle gives a script: its run's fields and its parameters.
    private static func variables(of draft: Translation) -> MissingVariables {
        let parameters = Set((draft["params"]?.object ?? [:]).keys)
            .subtracting(["script", "annotate", "json"])
        let names = runFields.map { "JOB_" + $0 } + parameters
        return MissingVariables(
            names: Set(["CRONICLE"] + names.map { $0.uppercased() }),
            unlisted: [("JOB_", "Cronicle")],
            kept: Set((draft.job.spec["shell"]?["environment"]?.object ?? [:]).keys),
            isScript: true
        )
    }

    /// Refuses a request that uses a placeholder, such as `[now]`, that only Cronicle fills in.
    private static func refusePlaceholders(_ draft: inout Translation) {
        let placeholders = runFields.map { "[\($0)]" } + ["[params/", "[chain_data/"]
        let sent = ["url", "headers"] + (draft["params.method"] == "POST" ? ["data"] : [])
        for path in sent.map({ "params." + $0 }) {
            let text = draft[path]?.scalar ?? ""
            guard let placeholder = placeholders.first(where: { text.contains($0) }) else {
                continue
            }
            let shown = placeholder.hasSuffix("/") ? placeholder + "…]" : placeholder
            draft.refuse(
                path,
                "only Cronicle fills in \(shown); remove it, and add a template after importing"
            )
        }
    }

    private static func readRequest(_ draft: inout Translation) {
        draft.markMapped("plugin", to: "http")
        if draft["params.url"] == nil { draft.refuse("params.url", "this is missing") }
        draft.map("params.method", as: "http.method")
        draft.map("params.url", as: "http.url", ForeignURL.template)
        draft.ignore(["params.data"], "Cronicle sends this data only with a POST")
        draft.ignore(
            ["uid", "gid", "cwd", "env"].map { "\(plugin).\($0)" },
            "an HTTP task starts no process, so this setting does not apply"
        )
        if draft["params.method"] == "POST" {
            draft.map("params.data", as: "http.body") { .escapingBraces($0.scalar ?? "") }
        }
        draft.map("params.headers", as: "http.headers") { text in
            let lines = (text.scalar ?? "").split(whereSeparator: \.isNewline)
            let headers = try CommandParser.mapping(lines, by: ":")
            return .object(headers.mapValues(Value.escapingBraces))
        }
        let ofEvent = draft.job.spec.duration("timeout")
        draft.map(seconds: "params.timeout", as: "timeout")
        if let ofEvent, let ofRequest = draft.job.spec.duration("timeout") {
            draft.set("timeout", .string(DurationText.format(min(ofEvent, ofRequest))))
        }
        draft.map("params.follow", as: "http.redirects") { $0.isOn ? 20 : 0 }  // 20 is the limit.
        draft.map("params.success_match", as: SpecPath.expectedBody)
        draft.markLost(
            ["params.error_match"],
            .outcome,
            "a response containing this text no longer fails the run"
        )
        let reason = "certificates are always checked"
        draft.markLost(ifOn: ["params.ssl_cert_bypass"], .request, reason)
    }
}
