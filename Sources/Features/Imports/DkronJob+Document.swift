// Rota's jobs, as Dkron would list them.

internal import Documents
internal import Fields
internal import Manifests
package import Vocabulary

extension DkronJob {
    /// Renders a shell or HTTP job in Dkron's format, from `spec` as stored in the job list.
    package static func document(_ name: String, _ spec: Value) -> Value {
        let fields = spec.text("schedule").split(separator: " ")
        let isCrontab = fields.count == 5 && fields[0].first != "@"
        let count = spec["shards"] == "nodes" ? "" : ":\(spec.count("shards") ?? 1)"
        let labels = spec.texts("labels").filter { $0.contains("=") }
        let metadata = ifValid { try CommandParser.mapping(labels, by: "=") } ?? [:]
        let tags = spec["where"]?["tags"]?.object ?? [:]
        return [
            "name": .string(name), "displayname": .string(spec.text("description")),
            "owner": .string(spec.text("owner")), "timezone": .string(spec.text(SpecPath.timeZone)),
            "schedule": .string(
                fields.isEmpty ? "@manually" : (isCrontab ? "0 " : "") + spec.text("schedule")
            ),
            "starts_at": time(spec[SpecPath.firstDay], else: "00:00:00"),
            "expires_at": time(spec[SpecPath.lastDay], else: "23:59:59"),
            "parent_job": .string(spec.texts("after").first ?? ""),
            "retries": spec["retries"]?["limit"] ?? spec["retries"] ?? 0,
            "concurrency": spec.text("overlap").hasPrefix("allow") ? "allow" : "forbid",
            "tags": .object(tags.mapValues { .string(($0.scalar ?? "") + count) }),
            "metadata": .object(metadata.mapValues(Value.string)),
            "executor": spec["http"] == nil ? "shell" : "http",
            "executor_config": .sparse(spec["http"] == nil ? shellConfig(spec) : httpConfig(spec)),
        ]
    }

    /// The spec that a client `sent`, with the fields it left unchanged taken from `present`.
    ///
    /// Dkron's format is less expressive than Rota's, so a client that reads a job and writes it
    /// back would otherwise lose settings.
    package static func spec(_ sent: ImportedJob, over present: Value) -> Value {
        let shown = translate(document(sent.title, present)).spec  // What the client has read.
        var fields = sent.spec.object ?? [:]
        let labels =
            sent.spec.texts("labels") + present.texts("labels").filter { !$0.contains("=") }
        fields["labels"] = .of(labels)
        for name in specFields where shown[name] == sent.spec[name] { fields[name] = present[name] }
        // Dkron's tags determine both `where` and `shards`.
        if shown["where"] != sent.spec["where"] { fields["shards"] = sent.spec["shards"] }
        return .object(fields)
    }

    /// The `document` that a client sent, without the settings that never reached the job's `spec`.
    ///
    /// Release 0.2.0 accepted `su`, `payload` and TLS files but ignored them. Omitting them from
    /// responses makes a client that detects drift, such as Terraform, send them again.
    package static func appliedFields(of document: Value, by spec: Value) -> Value {
        let later = tlsFiles.merging(["su": "shell.user", "payload": "shell.input"]) { $1 }
        let config = document["executor_config"]?.object?.filter { key, value in
            guard let path = later[key], path.hasPrefix(document.text("executor")) else {
                return true
            }
            return value == "" || spec.text(at: path) != nil
        }
        return document.with(["executor_config": .object(config ?? [:])])
    }

    /// Formats a job's first or last day as a timestamp; a plain date gets the UTC time `clock`.
    private static func time(_ bound: Value?, else clock: String) -> Value {
        .of(bound?.string.map { $0.contains("T") ? $0 : "\($0)T\(clock)Z" })
    }

    private static func shellConfig(_ spec: Value) -> [String: Value] {
        let task = spec["shell"] ?? [:]
        let line = task.string ?? task["command"]?.string
        return [
            "shell": line == nil ? "false" : "true",
            "command": .string(
                line ?? task.texts("argv").map(\.shellQuoted).joined(separator: " ")
            ),
            "env": .string(
                task.pairs("environment").filter { $0.name != nameVariable }
                    .map { "\($0)=\($1)" }
                    .joined(separator: ",")
            ),
            "cwd": .string(task.text("directory")), "timeout": .string(spec.text("timeout")),
            "mem_limit": .of(task.text(at: "limits.memory")), "su": .string(task.text("user")),
            "payload": .string(Base64Codec.text(Array(task.text("input").utf8))),
        ]
    }

    private static func httpConfig(_ spec: Value) -> [String: Value] {
        let task = spec["http"] ?? [:]
        func plain(_ text: String) -> String { text.replacing("{{open}}", with: "{{") }
        let headers = task.pairs("headers").map { "\($0): \(plain($1))" }
        var url = ForeignURL(plain(task.string ?? task.text("url")))
        if task["credentials"]?.text("password") == URLSecret.template {
            url.setMasked(user: plain(task.text(at: "credentials.user") ?? ""))
        }
        let config: [String: Value] = [
            "url": .string(url.text),
            "method": task["method"] ?? "GET", "body": .string(plain(task.text("body"))),
            "headers": .string(String(decoding: JSON.bytes(.of(headers)), as: UTF8.self)),
            "timeout": .of(spec.duration("timeout").map { "\($0.components.seconds)" }),
            "expectCode": .string(task.items("expect").compactMap(\.scalar).joined(separator: ",")),
            "expectBody": .string(task.text(HTTPTask.name(of: \.expectedBody))),
        ]
        return config.merging(tlsFiles.mapValues { .of(spec.text(at: $0)) }) { $1 }
    }
}
