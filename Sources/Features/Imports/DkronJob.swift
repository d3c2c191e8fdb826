// Jobs of Dkron.

internal import Documents
internal import Fields
internal import Manifests
package import Vocabulary

/// Translates Dkron's jobs, for imports and for its API.
///
/// - SeeAlso: Dkron 4.0, "REST API" and "Executors".
package enum DkronJob {
    /// The fields of a spec that a Dkron job decides.
    package static let specFields: Set = [
        "description", "owner", "labels", "schedule", SpecPath.timeZone, "after", "overlap",
        "retries",
        "where", "shards", "shell", "http", "timeout",
    ]

    private static let config = "executor_config."

    package static func translate(_ source: Value) -> ImportedJob {
        let title = source.text("name")
        var it = Translation(source, title: title, name: ImportedJob.name(like: title))
        it.credit("name", to: "name")
        it.take("displayname", as: "description")
        it.take("owner", as: "owner")
        it.take(labels: "metadata")
        it.take("timezone", as: SpecPath.timeZone)
        it.take("parent_job", as: "after") { .string(ImportedJob.name(like: $0.scalar ?? "")) }
        if it["parent_job"] == nil {
            it.take("schedule", as: "schedule") { schedule($0.scalar ?? "") }
        } else {
            it.leave(["schedule"], "Dkron ignores the schedule of a job with a parent")
        }
        it.pause(if: source["disabled"] == true, by: "disabled")
        it.take(retries: "retries")
        it.set("overlap", "allow")
        it.take("concurrency", as: "overlap", from: ["allow": "allow", "forbid": "forbid"])
        readTags(&it)
        for path in ["starts_at", "expires_at"] where it[path] != nil {
            if source.text(path).hasPrefix("0001-") {
                it.leave([path], "it is not set")
            } else {
                it.refuse(path, "a job has no first or last day; remove it, and write a calendar")
            }
        }
        it.leave(["owner_email"], Translation.alerts)
        it.leave(["processors"], "Rota keeps the output: rota run logs")
        it.leave(["ephemeral"], "a job stays until it is deleted")
        it.leave(["dependent_jobs"], "each of these names its parent itself")
        it.leave(
            ["id", "status", "next", "success_count", "error_count", "last_success", "last_error"],
            Translation.state
        )
        switch source.text("executor") {
        case "shell": readShell(&it)
        case "http": readHTTP(&it)
        case let other: it.refuse("executor", "this is \(other.quoted); write shell or http")
        }
        return it.finished()
    }

    private static func schedule(_ text: String) -> Value {
        switch text {
        case "@manually": .null
        case "@minutely": "0 * * * * *"
        case _: .string(text.replacing("~", with: "H"))
        }
    }

    /// `role: web:1` is one node with the tag, and `role: web` all of them.
    private static func readTags(_ it: inout Translation) {
        let tags = (it["tags"]?.object ?? [:]).mapValues { ($0.scalar ?? "").split(separator: ":") }
        it.take("tags", as: "where.tags") { _ in
            .object(tags.mapValues { .string(String($0.first ?? "")) })
        }
        guard !tags.isEmpty else { return }
        switch tags.values.compactMap({ $0.dropFirst().first.flatMap { Int($0) } }).min() {
        case nil: it.set("shards", "nodes")
        case 1?: break
        case _: it.refuse("tags", "a job runs on one node or on all; write :1, or no count")
        }
    }

    private static func readShell(_ it: inout Translation) {
        it.credit("executor", to: "shell")
        it.credit(config + "shell", to: "shell")
        if it[config + "command"] == nil {
            it.refuse(config + "command", "this is missing")
        } else if it[config + "shell"]?.isOn == true {
            it.take(config + "command", as: "shell.command")
        } else {
            it.take(config + "command", as: "shell.argv") { line throws(Untranslatable) in
                try CommandWords.argv(CommandWords.split(line.scalar ?? ""))
            }
        }
        it.take(config + "env", as: "shell.environment") { list throws(Untranslatable) in
            let entries = (list.scalar ?? "").split(separator: ",")
            return .object(try CommandWords.mapping(entries, by: "=").mapValues(Value.string))
        }
        // Dkron sets it for every command; here it is set for those that name it.
        if VariableUses(in: it[config + "command"]?.scalar ?? "").contains("ENV_JOB_NAME") {
            it.set("shell.environment.ENV_JOB_NAME", .string(it.job.title))
        }
        it.take(config + "cwd", as: "shell.directory")
        it.take(config + "timeout", as: "timeout")
        it.take(config + "mem_limit", as: "shell.limits.memory")
    }

    private static func readHTTP(_ it: inout Translation) {
        it.credit("executor", to: "http")
        if it[config + "url"] == nil { it.refuse(config + "url", "this is missing") }
        it.take(config + "method", as: "http.method") { .of($0.scalar?.uppercased()) }
        it.take(config + "url", as: "http.url") { .verbatim($0.scalar ?? "") }
        it.take(config + "body", as: "http.body") { .verbatim($0.scalar ?? "") }
        it.take(config + "headers", as: "http.headers") { text throws(Untranslatable) in
            guard let lines = (try? JSON.parse(Array((text.scalar ?? "").utf8)))?.array else {
                throw Untranslatable(text, write: #"a list such as ["Accept: text/plain"]"#)
            }
            let headers = try CommandWords.mapping(lines.compactMap(\.string), by: ":")
            return headers.isEmpty ? .null : .object(headers.mapValues(Value.verbatim))
        }
        it.set("timeout", "30s")
        it.take(seconds: config + "timeout", as: "timeout")
        it.take(config + "expectCode", as: "http.expect") { codes in
            .array((codes.scalar ?? "").split(separator: ",").map { .of(Int($0.trimmed) ?? 0) })
        }
        it.take(config + "expectBody", as: SpecPath.expectedBody)
    }

    /// A job with a shell or HTTP task, as Dkron would write it; `spec` as the list writes it.
    package static func document(_ name: String, _ spec: Value) -> Value {
        let fields = spec.text("schedule").split(separator: " ")
        let isCrontab = fields.count == 5 && fields[0].first != "@"
        let count = spec["shards"] == "nodes" ? "" : ":1"
        let labels = spec.texts("labels").filter { $0.contains("=") }
        return [
            "name": .string(name), "displayname": .string(spec.text("description")),
            "owner": .string(spec.text("owner")), "timezone": .string(spec.text(SpecPath.timeZone)),
            "schedule": .string(
                fields.isEmpty ? "@manually" : (isCrontab ? "0 " : "") + spec.text("schedule")
            ),
            "parent_job": .string(spec.texts("after").first ?? ""),
            "retries": spec["retries"]?["limit"] ?? spec["retries"] ?? 0,
            "concurrency": spec.text("overlap").hasPrefix("allow") ? "allow" : "forbid",
            "tags": .object(
                (spec["where"]?["tags"]?.object ?? [:]).mapValues {
                    .string(($0.scalar ?? "") + count)
                }
            ),
            "metadata": .object(
                ((try? CommandWords.mapping(labels, by: "=")) ?? [:]).mapValues(Value.string)
            ),
            "executor": spec["http"] == nil ? "shell" : "http",
            "executor_config": .sparse(spec["http"] == nil ? shellConfig(spec) : httpConfig(spec)),
        ]
    }

    private static func shellConfig(_ spec: Value) -> [String: Value] {
        let task = spec["shell"] ?? [:]
        let line = task.string ?? task["command"]?.string
        return [
            "shell": line == nil ? "false" : "true",
            "command": .string(
                line ?? task.texts("argv").map(\.shellQuoted).joined(separator: " ")
            ),
            "env": .string(task.pairs("environment").map { "\($0)=\($1)" }.joined(separator: ",")),
            "cwd": .string(task.text("directory")), "timeout": .string(spec.text("timeout")),
            "mem_limit": .of(task.text(at: "limits.memory")),
        ]
    }

    private static func httpConfig(_ spec: Value) -> [String: Value] {
        let task = spec["http"] ?? [:]
        func plain(_ text: String) -> String { text.replacing("{{open}}", with: "{{") }
        let headers = task.pairs("headers").map { "\($0): \(plain($1))" }
        return [
            "url": .string(plain(task.string ?? task.text("url"))),
            "method": task["method"] ?? "GET", "body": .string(plain(task.text("body"))),
            "headers": .string(String(decoding: JSON.bytes(.of(headers)), as: UTF8.self)),
            "timeout": .of(spec.duration("timeout").map { "\($0.components.seconds)" }),
            "expectCode": .string(task.items("expect").compactMap(\.scalar).joined(separator: ",")),
            "expectBody": .string(task.text(HTTPTask.name(of: \.expectedBody))),
        ]
    }
}
