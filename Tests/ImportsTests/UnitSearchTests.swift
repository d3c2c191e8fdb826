import Testing
import Vocabulary

@testable import Imports

@Suite struct `A folder of systemd's units` {
    private let daily = "[Timer]\nOnCalendar=daily\n"

    private func service(_ word: String) -> String { "[Service]\nExecStart=/bin/echo \(word)\n" }
    private func commands(_ plan: ImportKind.Plan) -> [String] {
        plan.jobs.map { $0.refusal ?? $0.spec.text(at: "shell.command") ?? "" }
    }

    @Test(arguments: ["/u", "/u/", "/u/tidy.timer"])
    func `is read with its drop-ins`(path: String) throws {
        let plan = try ImportKind.systemd.plan(
            at: path,
            [
                // An empty `OnCalendar=` or `ExecStart=` in a drop-in discards the earlier values,
                // including `OnBootSec`. Only files that end in `.conf` are drop-ins.
                "/u/tidy.timer": daily + "OnBootSec=5", "/u/tidy.service": service("--all"),
                "/u/tidy.timer.d/override.conf": "[Timer]\nOnCalendar=\nOnCalendar=Sun 04:00 utc",
                "/u/tidy.service.d/a.conf": "[Service]\nUser=www-data\nExecStart=\n"
                    + service("--dry"),
                "/u/tidy.service.d/a.conf.bak": service("old"),
            ]
        )
        #expect(commands(plan) == ["/bin/echo --dry"])
        #expect(plan.jobs[0].spec["schedule"] == "0 4 * * 0")
        #expect(plan.jobs[0].spec.text(at: "shell.user") == "www-data")
        #expect(plan.jobs[0].pauseReason == nil)
    }

    @Test func `has the drop-ins of all of systemd's folders, by their names`() throws {
        let lib = "/mnt/usr/lib/systemd/system"
        let etc = "/mnt/etc/systemd/system"
        let plan = try ImportKind.systemd.plan(
            at: lib,
            [
                // A file in /etc hides one of the same name in /usr/lib. Drop-ins for all services,
                // for the prefix `a-` and for the template all apply, in the order of their names.
                "\(lib)/a-b@.timer": daily, "\(etc)/timers.target.wants/a-b@c.timer": "",
                "\(lib)/a-b@.service": service("hidden"), "\(etc)/a-b@.service": service("0"),
                "\(lib)/service.d/1.conf": service("1"), "\(etc)/a-.service.d/2.conf": service("2"),
                "\(lib)/a-b@c.service.d/3.conf": service("hidden"),
                "\(etc)/a-b@.service.d/3.conf": service("3"),
            ]
        )
        #expect(commands(plan) == [(0...3).map { "/bin/echo \($0)" }.joined(separator: " &&\n")])
    }

    @Test func `gives the instances of a template, and never the template`() throws {
        var files: [String: String?] = ["/u/dump@.timer": daily, "/u/dump@.service": service("%I")]
        #expect(
            try commands(ImportKind.systemd.plan(at: "/u", files))[0].contains("it is a template")
        )
        #expect(
            try commands(ImportKind.systemd.plan(at: "/u/dump@x.timer", files)) == ["/bin/echo x"]
        )
        // `%I` unescapes the instance: `-` becomes `/`, and `\x2d` becomes `-`.
        for name in ["shop", #"15-a\x2db"#] {
            files["/u/timers.target.wants/dump@\(name).timer"] = ""
        }
        let plan = try ImportKind.systemd.plan(at: "/u", files)
        #expect(commands(plan) == ["/bin/echo 15/a-b", "/bin/echo shop"])
        #expect(plan.jobs.map(\.name) == ["dump-15-a-b", "dump-shop"])
    }

    @Test func `pauses what is not enabled, and skips what is masked or elsewhere`() throws {
        let plan = try ImportKind.systemd.plan(
            at: "/u",
            [
                // A link in `timers.target.wants` enables a timer, and an empty unit is masked.
                "/u/off.timer": daily + service(""), "/u/on.timer": daily + service(""),
                "/u/gone.timer": "",
                "/u/timers.target.wants/on.timer": "", "/u/timers.target.wants/apt.timer": "",
            ]
        )
        #expect(plan.jobs.map(\.pauseReason) == ["disabled", nil])
        #expect(plan.skipped == ["gone.timer (masked)", "apt.timer (in another folder)"])
    }

    @Test func `refuses a unit whose drop-in cannot be read`() throws {
        let files = [
            // `nil` stands for a file that cannot be read.
            "/u/a.timer": daily, "/u/a.service": service(""), "/u/a.service.d/b.conf": nil,
        ]
        let plan = try ImportKind.systemd.plan(at: "/u", files)
        #expect(commands(plan) == ["unit: /u/a.service.d/b.conf cannot be read"])
    }

    @Test func `does not run a user's own unit as root`() throws {
        let path = "/home/ada/.config/systemd/user/a.timer"
        let job = try ImportKind.systemd.plan(at: path, [path: daily + service("")]).jobs[0]
        #expect(job.spec["shell"]?["user"] == nil)
        #expect(job.unaccepted == [.user])
    }
}

@Suite struct `A setting of a unit` {
    private func job(_ lines: String) throws -> ImportedJob {
        try ImportKind.systemd.job(
            in: "[Timer]\nOnCalendar=daily\n[Service]\nExecStart=/a\n" + lines
        )
    }

    @Test(
        arguments: [
            // Each row has the added lines, a path in the job's spec, and the value there.
            ("", "shell.user", "root"), ("DynamicUser=yes", "shell.user", nil),
            ("UMask=77", "shell.umask", "077"),
            // This limits a run only with `Type=oneshot`, as in the next row.
            ("TimeoutStartSec=5", "timeout", nil),
            ("Type=oneshot\nTimeoutSec=1.5h", "timeout", "1h30m"),
            ("RuntimeMaxSec=2 min 3", "timeout", "2m3s"),  // A bare number means seconds.
            ("Type=forking", "shell.leftovers", "wait"),
            ("MemoryMax=1.5G", "shell.limits.memory", "1536MB"),
            // DATAERR is 65, which follows 0 in the list of successful statuses.
            ("SuccessExitStatus=DATAERR", "shell.success.1", "65"),
            (#"Environment="A=x\ty" A2=%N"#, "shell.environment.A", "x\ty"),
            ("[Timer]\nRandomizedDelaySec=2d", "jitter", "1d"),  // Rota's limit is one day.
            ("[Timer]\nPersistent=yes", "catch_up_window", "366d"),  // The longest window.
            ("[Timer]\nOnCalendar=\nOnUnitInactiveSec=5min", "cooldown", "5m"),
            ("[Timer]\nOnCalendar=\nOnCalendar=*-02-30", "schedule", nil),  // No such date.
        ] as [(String, String, String?)]
    )
    func `means what it means to systemd`(lines: String, path: String, value: String?) throws {
        #expect(try job(lines).refusal == nil)
        #expect(try job(lines).spec.text(at: path) == value)
    }

    @Test(
        arguments: [
            // Each row has the added lines, and the difference that pauses the job, if any.
            // `+` runs a command as root, which matters only with another user; `!!` does not.
            ("User=man\nExecStartPre=+/b", .user), ("ExecStartPre=+/b", nil),
            ("User=man\nExecStartPre=!!/b", nil),
            // A group is a difference unless it has the user's name.
            ("Group=adm", .user), ("User=man\nGroup=man", nil), ("PrivateTmp=yes", .sandbox),
            ("PrivateTmp=no", nil),
            ("CapabilityBoundingSet=", .sandbox), ("[Unit]\nConditionACPower=false", .conditions),
            ("[Unit]\nWants=db.service\nWants=network.target", .chain),
            // A running node has already reached this target.
            ("[Unit]\nWants=network.target", nil),
            ("StandardOutput=append:/log", .outcome), ("StandardOutput=journal", nil),
            ("MemoryMax=10%", .limits),
            ("[Timer]\nOnBootSec=1", .timing), ("[Timer]\nRandomizedDelaySec=2d", .timing),
            ("SuccessExitStatus=SIGTERM", .outcome), ("[Unit]\nDescription=a", nil),
            ("Odd=0", .unknown),
            ("[Timer]\nOdd=1", .unknown),
            ("[Unit]\nOdd=1", .unknown), ("[Odd]\nA=1", .unknown),
        ] as [(String, Difference?)]
    )
    func `pauses the job if it would behave differently`(lines: String, kind: Difference?) throws {
        #expect(try job(lines).unaccepted == [kind].compactMap(\.self))
        #expect(try (job(lines).manifest["pause"] == nil) == (kind == nil))
    }

    @Test(arguments: ServiceCommands.steps, ["!", "+", "-!"])
    func `says that a command no longer runs as root`(step: String, sign: String) throws {
        #expect(try job("Type=simple\nUser=man\n\(step)=\(sign)/b").unaccepted.contains(.user))
    }
}
