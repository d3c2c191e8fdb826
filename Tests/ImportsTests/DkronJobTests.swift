import Testing
import Vocabulary

@testable import Imports

@Suite struct `A job of Dkron` {
    /// Imports a plain job named `a`, with the setting at the dotted `path` set to `value`.
    ///
    /// A path that begins with `shell` or `http` is a setting of that executor.
    private func job(_ path: String, _ value: String) throws -> ImportedJob {
        var steps = path.split(separator: ".")
        let isHTTP = steps[0] == "http"
        if isHTTP || steps[0] == "shell" { steps[0] = "executor_config" }
        let plain: Value = [
            "Name": "a", "schedule": "@daily", "tags": ["role": "web:1"],
            "executor": isHTTP ? "http" : "shell",
            "executor_config": isHTTP
                ? ["url": "https://a.example/"] : ["command": "id", "su": "li"],
        ]
        return try ImportKind.dkron.job(of: plain.setting(steps[...], to: .string(value)))
    }

    @Test func `runs on one node once its tags say so`() throws {
        // The stored job runs on every node, but the tag `web:1` that is sent asks for one.
        let spec = DkronJob.spec(try job("owner", "li"), over: ["shell": "id", "shards": "nodes"])
        #expect(spec["shards"] == nil)
    }

    @Test func `is not shown with a user that an older release has dropped`() {
        // Release 0.2.0 ignored `su`, so it is shown only if the stored spec has a user.
        let sent: Value = [
            "executor": "shell", "executor_config": ["command": "id", "su": "nobody"],
        ]
        #expect(
            DkronJob.appliedFields(of: sent, by: ["shell": "id"])["executor_config"] == [
                "command": "id"
            ]
        )
        #expect(DkronJob.appliedFields(of: sent, by: DkronJob.translate(sent).spec) == sent)
    }

    @Test(
        arguments: [
            // A Dkron setting and its value, then the Rota field and its value; `nil` means unset.
            ("shell.su", "nobody", "shell.user", "nobody"),
            ("shell.payload", "aGVsbG8=", "shell.input", "hello"),
            // The job's name is passed in `ENV_JOB_NAME`, beside its own variables.
            ("shell.env", "A=1", "shell.environment.ENV_JOB_NAME", "a"),
            ("shell.cwd", "srv", "shell.directory", "/srv"),
            ("shell.timeout", "0s", "timeout", nil), ("shell.timeout", "1.5h", "timeout", "1h30m"),
            ("shell.mem_limit", "1073741824", "shell.limits.memory", "1GB"),
            ("shell.mem_limit", "256m", "shell.limits.memory", "256MB"),
            ("shell.mem_limit", "1.5GB", "shell.limits.memory", "1536MB"),
            ("schedule", "@every 1.5h", "schedule", "@every 1h30m"),
            // February 30 never comes, so the job gets no schedule.
            ("schedule", "0 0 0 30 2 *", "schedule", nil),
            ("schedule", "0 0 3 */2 * 1", "schedule", "0 0 3 1-31/2 * 1"),
            (
                // The fraction is rounded up to a whole second.
                "schedule", "@at 2030-01-01T09:00:00.123456+01:00", "schedule",
                "@at 2030-01-01T08:00:01Z"
            ),
            ("timezone", "Local", "time_zone", nil),
            // A label that is too long is dropped.
            ("metadata.note", String(repeating: "x", count: 200), "labels.1", nil),
            ("expires_at", "2030-01-01T09:00:00Z", "last_day", "2030-01-01T09:00:00Z"),
            // This is Go's zero time, which means that none is set.
            ("starts_at", "0001-01-01T00:00:00Z", "first_day", nil),
            ("http.tlsRootCAsFile", "/ca.pem", "http.tls.authorities", "/ca.pem"),
            ("http.expectBody", #"\bok.*?"#, "http.expect_body", #"\bok.*?"#),
            (
                "http.url", "http://bücher.example:81/ä b", "http.url",
                "http://xn--bcher-kva.example:81/%C3%A4%20b"
            ),
        ] as [(String, String, String, String?)]
    )
    func `accepts what Dkron accepts`(
        path: String,
        value: String,
        field: String,
        result: String?
    ) throws {
        #expect(try job(path, value).apiRefusal == nil)
        #expect(try job(path, value).spec.text(at: field) == result)
    }

    @Test(arguments: [
        ("tags", "", Difference.nodes), ("tags.role", "web:2", .nodes),
        ("ephemeral", "true", .timing),
        ("shell.su", "nobody:adm", .user), ("http.tlsNoVerifyPeer", "true", .request),
    ])
    func `says how it differs`(path: String, value: String, kind: Difference) throws {
        #expect(try job(path, value).refusal == nil)
        #expect(try job(path, value).unaccepted == [kind])
    }
}
