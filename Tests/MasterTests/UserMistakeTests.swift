import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// Guards against a typing mistake that is accepted in silence, or half carried out.
@Suite struct `A user's mistake` {
    @Test(arguments: ["pause", "resume", "cancel"])
    func `in one of several names changes no job`(verb: String) async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("a")
            if verb == "resume" { await cli.done("job pause a") }
            await cli.done("job run a")
            func state() async -> [String] {
                await [
                    cli.done("job list --filter state:paused -o name").output,
                    cli.done("run list --state waiting -o name").output,
                ]
            }
            let before = await state()
            #expect(await cli.rota("job \(verb) a nope").code == .notFound)
            #expect(await state() == before)
        }
    }

    @Test func `in the indent of a field is refused, and the text is kept`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("a")
            cli.state.withLock { $0.edit = { $0 + "timeout: 5m\n" } }
            let edited = await cli.rota("job edit a")
            #expect(
                edited.code == .failed
                    && edited.errors.contains(#"unknown top-level field "timeout""#)
            )
            cli.state.withLock { $0.edit = { $0.replacing("\ntimeout", with: "\n  timeout") } }
            await cli.done("job edit a --from-saved")
            #expect(await cli.done("job show a -o json").document["spec"]?["timeout"] == "5m")

            let manifest = "kind: pool\nname: p\nspec: {limit: 1}\ndescription: mine\n"
            cli.state.withLock { $0.input = Array(manifest.utf8) }
            #expect(
                await cli.rota("pool add -f -").errors.contains(#"top-level field "description""#)
            )
        }
    }

    @Test func `of giving a time in the past is reported`() async throws {
        try await TestCLI.populated { cli in
            for line in ["job pause hello", "silence add hello", "incident ack hello"] {
                let outcome = await cli.rota("\(line) --until yesterday")
                #expect(
                    outcome.code == .usage && outcome.errors.contains("is in the past"),
                    "\(line)"
                )
            }
            let past = await cli.done("job add past --at yesterday --shell true")
            #expect(past.errors.contains("The time in --at is in the past"))
            let coming = await cli.done("job add coming --at 2h --shell true")
            #expect(!coming.errors.contains("is in the past"))
        }
    }

    @Test func `in the machine's time zone is reported if a time depends on it`() async throws {
        try await TestCLI.with { first in
            // This POSIX rule names no known zone, so times that need one are read as UTC.
            let cli = try await TestCLI(at: first.cluster, zone: "JST-9")
            for time in ["06:00", "yesterday", "2026-01-02", "'2026-01-02 03:00'"] {
                #expect(await cli.done("run list --since \(time)").errors.contains("read as UTC"))
            }
            for time in [
                "2h", "'2h ago'", "now", "2026-01-02T03:00:00Z", "'2026-01-02 03:00 -05:00'",
                "06:00 --zone Asia/Tokyo", "06:00 --utc",
            ] {
                let errors = await cli.done("run list --since \(time)").errors
                #expect(!errors.contains("read as UTC"), "\(time)")
            }
        }
    }

    @Test func `of mixing up the job's and the machine's zone is noted for --at`() async throws {
        try await TestCLI.with { first in
            let cli = try await TestCLI(at: first.cluster, zone: "Asia/Tokyo")
            // The note is for a time that is read in the job's default zone, UTC: one that is valid
            // after `@at` (which the form with a space is not), with neither an offset nor --tz.
            let times = [
                "2100-01-02T06:00": true, "'2100-01-02 06:00'": false,
                "2100-01-02T06:00:00Z": false,
                "2100-01-02T06:00 --tz Asia/Tokyo": false, "4102444800": false,
            ]
            for (number, (time, isTold)) in times.enumerated() {
                let errors = await cli.done("job add j\(number) --at \(time) --shell true").errors
                #expect(errors.contains("The job's schedule uses UTC") == isTold, "\(time)")
            }
        }
    }

    @Test(arguments: ["wekdays at 9:30", "weekdays at 9:30 or 17:00", "weekdays at 9.30"])
    func `in a schedule in words is not reported as a cron error`(sentence: String) async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("a")
            for line in [
                "job explain '\(sentence)'", "job set a 'schedule=\(sentence)'",
                "job add b --schedule '\(sentence)' --shell true",
            ] {
                let outcome = await cli.rota(line)
                #expect(outcome.code == .failed && outcome.errors.contains("a sentence such as"))
            }
            // Letters alone do not make a sentence: this cron expression is accepted.
            await cli.done("job set a 'schedule=H H 1 1 1'")
        }
    }

    @Test func `in a schedule or its zone is reported with structured values`() async throws {
        try await TestCLI.with { cli in
            func fault(_ options: String) async -> Value? {
                await cli.rota("job add a \(options) --shell true -o json").failure["errors"]?
                    .array?.first
            }
            let hour = await fault("--schedule '0 24 * * *'")?["values"]
            #expect(hour?["field"] == "hour" && hour?["column"] == 3)
            #expect(hour?["fault"]?["code"] == "cron-out-of-range")
            #expect(await fault("--schedule @daily --tz Mars")?["values"] == ["zone": "Mars"])
        }
    }

    @Test func `that the client detects is also printed as JSON with -o json`() async throws {
        try await TestCLI.with { cli in
            await cli.done("pool add a limit=1")
            let taken = await cli.rota("pool add a limit=1 -o json")
            #expect(taken.code == .conflict && taken.failure["hint"] == "rota pool edit a")
            #expect(taken.failure["detail"] == "The pool a already exists")
            #expect(await cli.rota("pool set a -o json").errors.hasPrefix("rota pool set"))
        }
    }

    @Test func `in another tenant gets a hint and completions for that tenant`() async throws {
        try await TestCLI.with { cli in
            await cli.done("pool add here limit=1")
            await cli.done("pool add there limit=1 --tenant shop")
            let errors = await cli.rota("pool add there limit=1 --tenant shop").errors
            #expect(errors.contains("Try: rota --tenant shop pool edit there"))
            await cli.done("--tenant shop pool show there")
            // The last form is how Bash passes `--tenant=shop` to a completion.
            for option in ["--tenant shop", "--tenant=shop", "--tenant = shop"] {
                let names = await cli.done("__complete -- pool show \(option) t").output
                #expect(names.contains("there"), "\(option)")
            }
        }
    }

    @Test func `of using a new feature on an old master gets a hint to update`() {
        func advice(_ body: String) -> String {
            Failure(response: ClientResponse(status: 404, headers: [], body: Array(body.utf8))).next
                ?? ""
        }
        // Only masters before 0.3.0 send no `code`; with one, the hint of the master is shown.
        for detail in ["There is nothing at /v1/secrets.", "There is no parameter set here."] {
            #expect(advice(#"{"detail": "\#(detail)", "hint": "GET /v1"}"#).contains("update"))
            #expect(advice(#"{"detail": "\#(detail)", "code": "x", "hint": "a"}"#) == "a")
        }
        #expect(advice(#"{"detail": "There is no job a.", "hint": "list"}"#) == "list")
    }

    @Test(arguments: [
        ("pool set a 1", "pool add a limit=2"),
        (
            "channel add a --type slack --url https://chat.example/1",
            "channel add a type=slack url=https://chat.example/2"
        ),
    ])
    func `of concurrent creation overwrites nothing`(mine: String, theirs: String) async throws {
        try await TestCLI.with { cli in
            let other = try await TestCLI(at: cli.cluster)
            // The other user creates the object just before this command sends its change.
            cli.state.withLock { $0.interruption = { await other.done(theirs) } }
            #expect(await cli.rota("\(mine)").code != .done)
            let kind = mine.prefix { $0 != " " }
            #expect(await cli.done("\(kind) show a -o json").document["version"] == 1)
        }
    }
}
