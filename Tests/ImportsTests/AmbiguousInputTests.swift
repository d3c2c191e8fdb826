// Files in which one thing stands twice, and refusals that must not quote what they refuse.

import Testing
import Vocabulary

@testable import Imports

@Suite struct `An import of ambiguous input` {
    private let timer = "# /u/a.timer\n[Timer]\nOnCalendar=daily\n\n"
    private let service = "# /u/a.service\n[Service]\nExecStart=/bin/echo x\n"

    @Test(arguments: [
        "INSERT INTO test.xxl_job_info (id) VALUES (1)",
        "INSERT INTO bak_xxl_job_info (id) VALUES (2)",
        "REPLACE INTO xxl_job_info (id) VALUES (1)",
    ])
    func `does not merge the tables of a dump`(second: String) {
        let problem = #expect(throws: Problem.self) {
            try ImportKind.xxlJob.jobs(in: "INSERT INTO xxl_job_info (id) VALUES (1);\n" + second)
        }
        #expect(problem?.detail.contains("dump one database") == true)
    }

    @Test func `runs once what systemctl has printed twice`() throws {
        let jobs = try ImportKind.systemd.jobs(in: timer + service + "\n" + service)
        #expect(jobs.map { $0.spec.text(at: "shell.command") } == ["/bin/echo x"])
    }

    @Test func `treats a path among a unit's settings as a comment`() throws {
        let text = timer + service + "# /u/other.service\nUser=nobody\n"
        let jobs = try ImportKind.systemd.jobs(in: text)
        #expect(jobs.map { $0.spec.text(at: "shell.user") } == ["nobody"])
    }

    @Test(
        arguments: [
            // Dependency lines accumulate, and an empty one resets nothing, so `db.service` stays.
            ("[Unit]\nConflicts=db.service\nConflicts=shutdown.target", .chain),
            ("[Unit]\nRequires=db.service\nRequires=", .chain),
            // Both exceed Rota's longest kill grace, to which they are shortened.
            ("TimeoutStopSec=5h", .outcome), ("TimeoutStopSec=infinity", .outcome),
        ] as [(String, Difference)]
    )
    func `names what systemd keeps and Rota does not`(lines: String, kind: Difference) throws {
        let jobs = try ImportKind.systemd.jobs(in: timer + service + lines)
        #expect(jobs.map(\.differences) == [[kind]])
    }

    /// `TimeoutSec` sets the start timeout too, which limits the whole run of a oneshot service.
    @Test(arguments: ["TimeoutStartSec=1min\nTimeoutSec=5min", "TimeoutSec=1\nTimeoutStartSec=300"])
    func `takes the later of two timeouts`(lines: String) throws {
        let jobs = try ImportKind.systemd.jobs(in: timer + service + "Type=oneshot\n" + lines)
        #expect(jobs.map { $0.spec["timeout"] } == ["5m"])
    }

    @Test func `reads what systemctl set-property has written`() throws {
        let units = "/etc/systemd/system"
        let plan = try ImportKind.systemd.plan(
            at: units,
            [
                "\(units)/a.timer": timer, "\(units)/a.service": service,
                "\(units).control/a.service.d/50-CPUQuota.conf": "[Service]\nCPUQuota=5%",
            ]
        )
        #expect(plan.jobs.map(\.differences) == [[.limits]])
    }

    @Test(arguments: ["env", "payload", "headers"])
    func `refuses a setting without quoting what may be a secret`(setting: String) throws {
        let isHTTP = setting == "headers"
        let settings: Value = isHTTP ? ["url": "https://a.example/"] : ["command": "id"]
        let job = try ImportKind.dkron.job(of: [
            "name": "a", "schedule": "@daily", "executor": isHTTP ? "http" : "shell",
            "executor_config": settings.with([setting: "A=open,sesame!"]),
        ])
        let refusal = try #require(job.refusal)
        #expect(refusal.contains(setting) && !refusal.contains("sesame"))
    }
}
