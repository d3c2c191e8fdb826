// Settings that look harmless, and defaults that differ between a scheduler and Rota.

import Testing
import Vocabulary

@testable import Imports

@Suite struct `An import names what would differ` {
    private let units = "[Timer]\nOnCalendar=daily\n[Service]\nType=oneshot\nExecStart=/bin/a\n"
    private let row = "INSERT INTO xxl_job_info (id, job_group, executor_handler, executor_param)"

    private func event(_ more: [String: Value]) -> Value {
        let plain: Value = [
            "title": "a", "plugin": "shellplug", "uid": "li", "params": ["script": "id"],
        ]
        return plain.with(more)
    }

    private func cronJob(_ pod: String) -> String {
        "kind: CronJob\nmetadata: {name: a}\nspec:\n  schedule: '@daily'\n"
            + "  jobTemplate: {spec: {template: {spec: {\(pod)}}}}"
    }

    @Test(
        arguments: [
            // Each setting that makes a difference is followed by a similar one that does not.
            ("[Unit]\nAfter=dump.service\nAfter=network.target", [.chain]),
            ("[Unit]\nAfter=network.target multi-user.target", []),
            ("[Unit]\nStartLimitIntervalSec=1d", [.limits]),
            ("[Unit]\nStartLimitIntervalSec=0", []),
            // A program without an absolute path would be looked up in the job's own PATH.
            ("Environment=PATH=/opt/bin\nExecStart=tidy", [.variables]),
            ("Environment=PATH=/opt/bin", []),
            // `%h`, the home directory, suggests a user's own unit; `%%` is a literal `%`.
            ("ExecStart=%h/tidy", [.user]), ("ExecStart=/bin/date +%%h", []),
        ] as [(String, [Difference])]
    )
    func `in a unit`(lines: String, kinds: [Difference]) throws {
        // The comment line gives the service's file name, as in the output of `systemctl cat`.
        let named = units.replacing("[Service]", with: "# /a.service\n[Service]")
        #expect(try ImportKind.systemd.job(in: named + lines).differences == kinds)
    }

    @Test func `in two timers that were joined without their names`() throws {
        let job = try ImportKind.systemd.job(in: units + units)
        #expect(job.refusal?.contains("several units") == true)
    }

    @Test func `in the defaults of Dkron`() throws {
        let job = try ImportKind.dkron.job(of: [
            "name": "a", "schedule": "@daily", "executor": "shell", "tags": ["a": "b:1"],
            "executor_config": ["command": "id"],
        ])
        #expect(job.spec.text(at: "shell.directory") == "/" && job.spec["misfire"] == "skip")
        // Without a user, the command ran as Dkron's own, and will run as Rota's task user.
        #expect(job.differences == [.user])
    }

    @Test func `in a URL whose password has a slash`() throws {
        let job = try ImportKind.dkron.job(of: [
            "name": "a", "executor": "http", "executor_config": ["url": "http://li:a/b@h.example"],
        ])
        #expect(job.refusal?.contains("password") == true)
    }

    @Test(
        arguments: [
            // Rota's retry delay is random, which matters only if there are retries.
            (["retries": 2, "retry_delay": 15], ["timing"]), (["retry_delay": 15], []),
            (["notify_fail": "a@b.example"], ["alerts"]), (["web_hook": "http://a"], ["alerts"]),
        ] as [([String: Value], [String])]
    )
    func `in an event`(more: [String: Value], kinds: [String]) throws {
        #expect(try ImportKind.cronicle.job(of: event(more)).differences.map(\.rawValue) == kinds)
    }

    @Test func `in a column that a fork of XXL-JOB has added`() throws {
        let job = try ImportKind.xxlJob.job(of: [
            "id": 1, "job_group": 1, "appname": "a", "executor_handler": "h", "is_deleted": 1,
        ])
        #expect(job.differences == [.unknown])
    }

    @Test(arguments: [
        ("containers: [{command: [sleep, 0.5]}]", "list of strings"),
        ("containers: [{command: [a], args: --dry-run}]", "list of strings"),
        ("containers: [{command: [a], env: [{name: A, value: 0.5}]}]", "in quotes"),
        ("containers: [{command: [a]}], initContainers: [{name: b}]", "several containers"),
    ])
    func `in a container`(pod: String, words: String) throws {
        #expect(try ImportKind.kubernetes.job(in: cronJob(pod)).refusal?.contains(words) == true)
    }

    @Test func `and refuses a container that YAML aliases have made too large`() throws {
        // The text and its 40 aliases come to 1.2 MB, and the limit is 1 MiB.
        let words =
            "&a " + String(repeating: "x", count: 30_000) + String(repeating: ", *a", count: 40)
        let job = try ImportKind.kubernetes.job(in: cronJob("containers: [{command: [\(words)]}]"))
        #expect(job.refusal?.contains("its strings exceed") == true)
    }

    /// The notes hold a Unicode line separator, which must not split the line of the backup.
    @Test func `and keeps an event's variables beside its plugin's`() throws {
        let job = try ImportKind.cronicle.job(
            in: """
                global/plugins/0 - {"items":[{"id":"shellplug","env":{"B":"2"}}]}
                global/schedule/0 - {"items":[{"title":"a","notes":"\u{2028}","env":{"A":"1"},\
                "plugin":"shellplug","params":{"script":"#!/usr/bin/tclsh\\nputs a"}}]}
                """
        )
        #expect(job.spec["shell"]?["environment"] == ["A": "1", "B": "2"])
        // An interpreter that is not a shell reads the script from its input.
        #expect(job.spec["shell"]?["argv"] == ["/usr/bin/tclsh", "/dev/stdin"])
    }

    @Test func `and takes the shorter of an event's timeouts`() throws {
        let request: Value = ["url": "http://a.example", "timeout": "30"]
        let source = event(["plugin": "urlplug", "timeout": 10, "params": request])
        #expect(try ImportKind.cronicle.job(of: source).spec["timeout"] == "10s")
    }

    /// In MySQL's dialect `\"` is an escaped quote; in PostgreSQL's the backslash would remain.
    @Test(arguments: ["-- moved from postgresql\n", "    "])
    func `and reads a dump of MySQL however it begins`(start: String) throws {
        let job = try ImportKind.xxlJob.job(in: start + row + #" VALUES (1, 1, 'h', '\"');"#)
        #expect(job.spec.text(at: "executor.param") == "\"")
    }

    @Test func `and merges no two databases`() {
        let text = ["1", "2"].map { "USE d\($0);\n\(row) VALUES (\($0), 1, 'h', '');\n" }.joined()
        #expect(throws: Problem.self) { try ImportKind.xxlJob.jobs(in: text) }
    }
}
