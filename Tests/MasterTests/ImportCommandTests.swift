import Foundation
import RotaCLI
import TestSupport
import Testing
import Vocabulary

@Suite struct `An import into a cluster` {
    @Test func `imports the remaining jobs when the cluster refuses some`() async throws {
        let cli = try await TestCLI(at: MasterCluster())
        await cli.done("tenant set default jobs=3")
        let path = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: path) }
        // Jobs and their parents: `orphan` lacks its parent, and `beyond` exceeds the quota.
        try [("b", "a"), ("orphan", "gone"), ("a", ""), ("c", ""), ("beyond", "b")].map {
            "- {name: \($0), parent_job: '\($1)', executor: shell, executor_config: {command: a}}\n"
        }.joined().write(toFile: path, atomically: false, encoding: .utf8)
        // Each job has two changes in behaviour: `nodes`, as it has no tags, and `user`.
        let outcome = await cli.rota("job import dkron \(path) --accept nodes --accept user")
        #expect(outcome.code == .failed)
        #expect(
            outcome.output.contains("3 jobs to import, 2 refused; 6 changes in 3 jobs, 0 paused"),
            "\(outcome)"
        )
        #expect(try await cli.get("jobs").column("name") == ["a", "b", "c"])
        #expect(await cli.rota("job import dkron \(path) --accept nods").code == .usage)
        try await cli.cluster.end()
    }

    @Test func `gives root no unit of a user whose folder is a link`() async throws {
        let cli = try await TestCLI(at: MasterCluster())
        let folder = try TestFolder()
        let units = try folder.make("dotfiles")
        try folder.write("[Timer]\nOnCalendar=daily\n", to: "dotfiles/a.timer")
        try folder.write("[Service]\nExecStart=/bin/echo x\n", to: "dotfiles/a.service")
        let link = try folder.make("systemd") + "/user"
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: units)
        let output = await cli.rota("job import systemd \(link) --plan -o yaml").output
        #expect(output.contains("/bin/echo x") && !output.contains("user: root"), "\(output)")
        try await cli.cluster.end()
        withExtendedLifetime(folder) {}
    }

    @Test func `pauses a live job whose new request has a change`() async throws {
        let cli = try await TestCLI(at: MasterCluster())
        let folder = try TestFolder()
        // The second import changes the URL without accepting the change `nodes`.
        for (host, accepted, count) in [("a", " --accept nodes", 0), ("b", "", 1)] {
            let job =
                "- {name: a, executor: http, executor_config: {url: 'http://\(host).example'}}"
            let path = try folder.write(job, to: "jobs.yaml")
            let output = await cli.done("job import dkron " + path + accepted).output
            #expect(output.contains("\(count) paused"), "\(output)")
        }
        try await cli.cluster.end()
        withExtendedLifetime(folder) {}
    }
}

@Suite struct `An import beside the jobs of a cluster` {
    private let cli: TestCLI
    private let folder: TestFolder

    init() async throws {
        cli = try await TestCLI(at: MasterCluster())
        folder = try TestFolder()
    }

    /// The command that imports the job `a`, which has a change of the kind `nodes`.
    private func line(host: String = "a", _ more: String = "") throws -> String {
        let task = "executor: http, executor_config: {url: 'http://\(host).example'}"
        let job = "- {name: a, schedule: '@daily', \(task), \(more)}"
        return "job import dkron " + (try folder.write(job, to: "jobs.yaml"))
    }

    @Test func `keeps its zone, and names the other defaults of its tenant`() async throws {
        await cli.done("tenant set default time_zone=Asia/Tokyo retries=3 owner=li")
        // The tenant's defaults are a second change. It is not accepted, so the job is paused.
        let output = await cli.done(try line() + " --accept nodes").output
        #expect(output.contains("changes defaults") && output.contains("2 changes in 1 job, 1 p"))
        let crontab = try folder.write("0 3 * * * /bin/b\n", to: "crontab")
        let errors = await cli.done("job import crontab \(crontab) --tz UTC").errors
        #expect(errors.contains("defaults for retries"), "\(errors)")
        // Both jobs stay in UTC, for which `time_zone` is omitted, and do not move to Tokyo.
        #expect(try await cli.get("jobs").column("spec").map { $0["time_zone"] } == [nil, nil])
        try await cli.cluster.end()
    }

    @Test func `overwrites a job of another origin only if told to`() async throws {
        await cli.done("job add a --shell mine")
        #expect(await cli.rota(try line()).code == .failed)
        #expect(try await cli.get("jobs/a").text(at: "spec.shell") == "mine")
        await cli.done(try line("disabled: true") + " --yes --accept all")
        #expect(try await cli.get("jobs/a").text(at: "status.paused.reason") == "disabled")
        #expect(try await cli.get("jobs/a")["spec"]?["shell"] == nil)
        try await cli.cluster.end()
    }

    @Test func `leaves a job paused or live, and says which`() async throws {
        await cli.done(try line())
        // The first import paused the job for its unaccepted change. Later ones keep its state.
        #expect(await cli.done(try line() + " --accept all").output.contains("(stays paused)"))
        await cli.done("job resume a")
        #expect(await cli.done(try line("disabled: true")).output.contains("stays active"))
        #expect(try await cli.get("jobs/a").text(at: "status.paused.reason") == nil)
        await cli.done("job pause a --for 1h")
        #expect(await cli.rota(try line(host: "b")).output.contains("current pause expires"))
        try await cli.cluster.end()
    }

    @Test func `gives no two jobs one id of XXL-JOB`() async throws {
        let row = "- {id: 7, jobGroup: 1, appname: shop, executorHandler: h}"
        let line = "job import xxl-job " + (try folder.write(row, to: "rows.yaml"))
        // Importing the same job again is allowed, but not under a second name.
        for _ in 1...2 { await cli.done(line) }
        #expect(
            await cli.rota(line + " --prefix old/").output.contains(
                "job/h-7 already has this XXL-JOB id"
            )
        )
        try await cli.cluster.end()
    }

    @Test func `tells programs of changes and refusals`() async throws {
        await cli.done(try line())
        let again = await cli.done(try line() + " -o json").document
        #expect(again["dry_run"] == false)
        #expect(again.items("jobs").first?.items("changes").first?["kind"] == "nodes")
        let refused = await cli.rota(try line("retries: many") + " -o json").document
        #expect(refused.items("jobs").first?.text("refusal").hasPrefix("retries: ") == true)
        try await cli.cluster.end()
    }
}

@Suite struct `A first day, a last day and a cooldown` {
    @Test func `put off the next start that a job shows`() async throws {
        let cli = try await TestCLI(at: MasterCluster())
        await cli.done("job add a --shell true --every 10s --cooldown 1h")
        await cli.done("job run a")
        let runs = try await TestRuns(cli.cluster)
        try await runs.finish(runs.claimDue(), as: .succeeded)
        let status = try await cli.get("jobs/a")["status"]
        let end = try #require(try await cli.get("runs").column("finished").first?.instant)
        // The job is due every ten seconds, but its cooldown lasts an hour from the run's end.
        #expect(status?["next"]?.instant == end.advanced(by: .seconds(3_600)))
        #expect(await cli.rota("why a").output.contains("for its cooldown to end"))
        try await cli.cluster.end()
    }

    @Test func `show in next, why and the list`() async throws {
        let cli = try await TestCLI(at: MasterCluster())
        let days = "--first-day 2040-01-02 --last-day 2040-01-03"
        await cli.done("job add a --shell true --schedule @daily --cooldown 5m " + days)
        for what in ["a", "--expr @daily " + days] {
            let times = await cli.done("job next \(what) -o json").document["items"]
            #expect(times == ["2040-01-02T00:00:00Z", "2040-01-03T00:00:00Z"])
        }
        #expect(await cli.done("job next a").errors.contains("5m after the last run's end"))
        #expect(
            await cli.rota("why a --at 2040-01-04T00:00:00Z").output.contains("through 2040-01-03")
        )
        #expect(await cli.done("job list").output.contains("at least 5 minutes after its last end"))
        for (edit, words) in [
            "last_day=2040-01-01": "never due from", "last_day=soon": "a date such as",
            "overlap=allow": "cooldown requires",
            "schedule=": "requires a schedule",
        ] { #expect(await cli.rota("job set a " + edit).errors.contains(words), "\(edit)") }
        try await cli.cluster.end()
    }
}
