internal import Documents
package import Vocabulary

/// Translates Dkron's jobs, for imports and for its API.
///
/// - SeeAlso: Dkron 4.0, "REST API" and "Executors".
package enum DkronJob {
    /// The spec fields that a Dkron job controls.
    package static let specFields: Set = [
        "description", "owner", "labels", "schedule", SpecPath.timeZone, "after", "overlap",
        "retries", SpecPath.firstDay, SpecPath.lastDay,
        "where", "shards", "shell", "http", "timeout",
    ]

    /// The environment variable in which Dkron gives a command its job's name.
    static let nameVariable = "ENV_JOB_NAME"
    static let tlsFiles = [
        "tlsRootCAsFile": "http.tls.authorities", "tlsCertificateFile": "http.tls.certificate",
        "tlsCertificateKeyFile": "http.tls.key",
    ]
    private static let config = "executor_config."

    /// Translates a Dkron job, with the same name in imports and the API so that clients find it.
    package static func translate(_ document: Value) -> ImportedJob {
        let source = document.withLowercaseNames
        let title = source.text("name")
        var draft = Translation(source, title: title, name: ForeignName.uniqueSlug(for: title))
        draft.markMapped("name", to: "name")
        draft.map("displayname", as: "description")
        draft.map("owner", as: "owner")
        draft.map(labels: "metadata")
        draft.map("parent_job", as: "after") {
            .string(ForeignName.uniqueSlug(for: $0.scalar ?? ""))
        }
        readSchedule(&draft)
        draft.pause(if: draft["disabled"]?.isOn == true, by: "disabled")
        draft.map(retries: "retries")
        draft.set("overlap", "allow")  // Dkron's default, which `concurrency` may replace.
        draft.map("concurrency", as: "overlap", from: ["allow": "allow", "forbid": "forbid"])
        readTags(&draft)
        draft.markLost(["owner_email"], .alerts, Translation.alerts)
        draft.ignore(["processors"], "Rota keeps the output: rota run logs")
        draft.ignore(
            [
                "id", "status", "next", "success_count", "error_count", "last_success",
                "last_error", "dependent_jobs",
            ],
            Translation.state
        )
        switch source.text("executor") {
        case "shell": readShell(&draft)
        case "http": readHTTP(&draft)
        case let other:
            draft.refuse("executor", "\(other.quoted) is not supported; use shell or http")
        }
        return draft.finished(other: .ignored("Dkron 4.0 ignores this field too"))
    }

    /// Translates a job for `rota job import`, which also reproduces Dkron's defaults.
    ///
    /// Missed runs are skipped, and commands start in `/`. Jobs sent to the Dkron-compatible API
    /// get Rota's defaults instead.
    static func translate(forImport document: Value) -> ImportedJob {
        var job = translate(document)
        if job.spec["schedule"] != nil { job.spec = job.spec.with(["misfire": "skip"]) }
        guard let task = job.spec["shell"] else { return job }
        job.spec = job.spec.setting(["shell", "directory"], to: task["directory"] ?? "/")
        if task["user"] == nil {
            let how = "with no user set, it ran as Dkron's own user, and now runs as the task user"
            job.fields[config + "su"] = .changed(.user, how)
        }
        return job
    }

    private static func readSchedule(_ draft: inout Translation) {
        draft.map("timezone", as: SpecPath.timeZone) { $0 == "Local" ? .null : $0 }
        if draft["parent_job"] == nil {
            draft.map("schedule", as: "schedule") { text in
                switch text.scalar ?? "" {
                case "@manually": .null
                case "@minutely": "0 * * * * *"
                case let cron: .string(try GoSchedule.text(cron.replacing("~", with: "H")))
                }
            }
        } else {
            draft.ignore(["schedule"], "Dkron ignores the schedule of a job with a parent")
        }
        let schedule = draft.job.spec["schedule"]?.string
        for (path, target) in [("starts_at", SpecPath.firstDay), ("expires_at", SpecPath.lastDay)] {
            // The year 1 is Go's zero time, which means that no date is set.
            if draft[path]?.string?.hasPrefix("0001-") == true {
                draft.markMapped(path, to: target)
            } else if schedule == nil {
                let how = "start and end dates apply only to a job with a schedule"
                draft.markLost([path], .timing, how)
            } else {
                draft.map(path, as: target)
            }
        }
        let isDueAtMostOnce = draft["parent_job"] == nil && (schedule?.hasPrefix("@at ") ?? true)
        if draft["ephemeral"]?.isOn != true {
            draft.markMapped("ephemeral", to: "a permanent job")
        } else if isDueAtMostOnce {
            let reason = "Rota keeps the job after it runs, but it is never due again"
            draft.ignore(["ephemeral"], reason)
        } else {
            draft.markChanged(
                "ephemeral",
                .timing,
                """
                Rota does not delete the job after a success, so it runs again; to run it once, \
                use an @at schedule
                """
            )
        }
    }

    /// Translates tags: `role: web:1` selects one node with the tag, and `role: web` all of them.
    private static func readTags(_ draft: inout Translation) {
        let tags = (draft["tags"]?.object ?? [:]).mapValues {
            ($0.scalar ?? "").split(separator: ":")
        }
        draft.map("tags", as: "where.tags") { _ in
            .object(tags.mapValues { .string(String($0.first ?? "")) })
        }
        guard !tags.isEmpty else {
            let how = "without tags it ran on every node, and now runs on one"
            return draft.markChanged("tags", .nodes, how)
        }
        // The smallest count after a colon, among all tags, is the number of nodes.
        switch tags.values.compactMap({ $0.dropFirst().first.flatMap { Int($0) } }).min() {
        case nil: draft.set("shards", "nodes")
        case 1?: break
        case let count?:
            draft.set("shards", .of(count))
            draft.markChanged(
                "tags",
                .nodes,
                "it runs as \(count) shards, and one node may get several of them"
            )
        }
    }

    private static func readShell(_ draft: inout Translation) {
        draft.markMapped("executor", to: "shell")
        draft.markMapped(config + "shell", to: "shell")
        if draft[config + "command"] == nil {
            draft.refuse(config + "command", "this is missing")
        } else if draft[config + "shell"]?.isOn == true {
            draft.map(config + "command", as: "shell.command")
        } else {
            draft.map(config + "command", as: "shell.argv") {
                try CommandParser.argv(CommandParser.split($0.scalar ?? ""))
            }
        }
        draft.map(config + "env", as: "shell.environment") { list in
            let entries = (list.scalar ?? "").split(separator: ",")
            return .object(try CommandParser.mapping(entries, by: "=").mapValues(Value.string))
        }
        draft.set("shell.environment." + nameVariable, .string(draft.job.title))
        // Paths are relative to `/`, where Dkron's own systemd unit and image start it.
        draft.map(config + "cwd", as: "shell.directory") {
            .of($0.scalar.map { "/" + $0.trimmingPrefix("/") })
        }
        draft.map(config + "timeout", as: "timeout", Quantity.duration)
        draft.map(config + "mem_limit", as: "shell.limits.memory", Quantity.size)
        draft.map(config + "payload", as: "shell.input") { payload in
            // Spaces, line breaks and other control characters are removed before decoding.
            let bytes = Base64Codec.bytes((payload.scalar ?? "").utf8.filter { $0 > 0x20 }[...])
            guard let text = bytes.flatMap({ String(validating: $0, as: UTF8.self) }) else {
                throw Untranslatable("the payload must be Base64-encoded UTF-8 text")
            }
            return .string(text)
        }
        let userAndGroup = draft[config + "su"]?.scalar ?? ""
        let names = userAndGroup.split(separator: ":", omittingEmptySubsequences: false)
        draft.map(config + "su", as: "shell.user") { _ in .string(String(names[0])) }
        // `su` is `USER` or `USER:GROUP`; a group with the name of the user is not reported.
        if Set(names).count > 1 {
            let how = "the group is ignored; the user's own groups apply"
            draft.markChanged(config + "su", .user, how)
        }
    }

    private static func readHTTP(_ draft: inout Translation) {
        draft.markMapped("executor", to: "http")
        if draft[config + "url"] == nil { draft.refuse(config + "url", "this is missing") }
        draft.map(config + "method", as: "http.method") { .of($0.scalar?.uppercased()) }
        draft.map(config + "url", as: "http.url", ForeignURL.template)
        draft.map(config + "body", as: "http.body") { .escapingBraces($0.scalar ?? "") }
        draft.map(config + "headers", as: "http.headers") { text in
            guard let lines = JSON.parseIfValid(Array((text.scalar ?? "").utf8))?.array else {
                throw Untranslatable(#"write a list such as ["Accept: text/plain"]"#)
            }
            let headers = try CommandParser.mapping(lines.compactMap(\.string), by: ":")
            return headers.isEmpty ? .null : .object(headers.mapValues(Value.escapingBraces))
        }
        draft.set("timeout", "30s")  // Dkron's default, which the next line may replace.
        draft.map(seconds: config + "timeout", as: "timeout")
        draft.map(config + "expectCode", as: "http.expect") { codes in
            .array((codes.scalar ?? "").split(separator: ",").map { .of(Int($0.trimmed) ?? 0) })
        }
        draft.map(config + "expectBody", as: SpecPath.expectedBody)
        for (key, target) in tlsFiles { draft.map(config + key, as: target) }
        draft.markLost(
            ifOn: [config + "tlsNoVerifyPeer"],
            .request,
            "certificates are always checked; give their certificate authority in tlsRootCAsFile"
        )
        draft.ignore([config + "debug"], "the response is in the run's log")
    }
}
