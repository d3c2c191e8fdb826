import API
import CronEval
import JobIndex
import MemberAPI
import TestSupport
import Testing
import Vocabulary
@testable import Master

@Suite struct `An agenda's table` {
    private func hour(_ number: Int) -> Instant {
        Instant(unixSeconds: 20_000 * 86_400 + Int64(number) * 3_600)
    }

    private func add(
        _ name: String,
        _ schedule: String,
        to table: inout AgendaTable,
        change: (inout Job) -> Void = { _ in }
    ) throws {
        var job = Job(spec: JobSpec(task: .shell(ShellTask(command: "true")), schedule: schedule))
        change(&job)
        table.add(
            name,
            job,
            try Schedule(parsing: schedule, zone: "UTC", in: ZoneCatalog { _ in nil }, seed: name)
        )
    }

    @Test func `suppresses starts from a pause's start until its end, each only once`() throws {
        var table = AgendaTable(hour(0)..<hour(8))
        try add("a", "0 * * * *", to: &table) { job in
            job.plannedPauses = [(2, 5), (3, 4), (4, 6)].map {
                Pause(reason: "", since: hour($0), until: hour($1))
            }
        }
        // Together, the overlapping pauses cover the hours 2, 3, 4 and 5.
        #expect(table.items.map(\.scheduledTimes) == [[0, 1, 6, 7].map(hour)])
        #expect(table.items.map { [$0.starts, $0.suppressedStarts] } == [[4, 4]])
    }

    @Test func `counts a month of seconds, and has paused jobs last`() throws {
        var table = AgendaTable(hour(0)..<hour(31 * 24))
        try add("paused", "0 0 * * *", to: &table) { $0.pause = Pause(reason: "", since: hour(-1)) }
        try add("second", "* * * * * *", to: &table)
        try add("never", "0 0 1 1 *", to: &table)
        #expect(
            table.items.map { [$0.starts, $0.scheduledTimes.count, $0.suppressedStarts] } == [
                // Every second of 31 days, with 50 times listed; then 31 suppressed days.
                [2_678_400, 50, 0], [0, 0, 31],
            ]
        )
        #expect(table.isComplete)
    }

    @Test(arguments: [3, 5, 9]) func `keeps the first of too many, and says so`(count: Int) throws {
        var table = AgendaTable(hour(0)..<hour(24), limit: 2)
        for number in (1...count).reversed() {
            try add("j\(number)", "0 \(number) * * *", to: &table)
        }
        #expect(table.items.map(\.job) == ["j1", "j2"] && !table.isComplete)
    }
}

@Suite(.tags(.integration)) struct `The agenda` {
    private let hourly: Value = ["shell": "true", "schedule": "0 * * * *"]

    /// Returns a function that gives the start of an hour of the day after tomorrow.
    private func hours(_ cli: TestCLI) -> (Int64) -> Instant {
        let day = cli.cluster.master.context.clock.now.unixSeconds / 86_400 + 2
        return { Instant(unixSeconds: day * 86_400 + $0 * 3_600) }
    }

    @Test(arguments: TestStore.all)
    func `lists a tenant's jobs with the followers that will run`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            let hour = hours(cli)
            try await cli.save("job", "load", hourly)
            try await cli.save("job", "theirs", hourly, in: "shop")
            let followers: [(String, Value)] = [
                ("sum", "load"), ("rescue", ["load": "failed"]), ("thank", "rescue"),
                ("tidy", ["rescue": "ended"]), ("held", "sum"),
            ]
            for (name, after) in followers {
                try await cli.save("job", name, ["shell": "true", "after": after])
            }
            await cli.done("job pause held")
            try await cli.makeRuns(1, of: "load", ending: .succeeded)
            let agenda = try await cli.get("agenda?from=\(hour(0))&to=\(hour(3))")
            #expect(agenda.column("job") == ["load"] && agenda.column("starts") == [3])
            // If `load` succeeds, `rescue` and `thank` are skipped, which counts as ended for
            // `tidy`. `held` is paused.
            #expect(agenda.column("followers") == [["sum", "tidy"]] && agenda["complete"] == true)
            #expect(agenda.column("usual_ms").first?.integer != nil)
            for query in ["filter=name:sum", "from=\(hour(-99))&to=\(hour(-90))"] {
                #expect(try await cli.get("agenda?" + query)["items"] == [])
            }
            // These are a range of over 31 days, an end before the start, and an invalid filter.
            for query in ["to=\(hour(800))", "to=\(hour(-99))", "filter=state:odd"] {
                #expect(try await cli.cluster.ask("GET", "/v1/agenda?" + query).status == 400)
            }
        }
    }

    @Test(arguments: TestStore.all)
    func `lists pauses, which can be cancelled individually`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            let hour = hours(cli)
            for name in ["a", "b"] { try await cli.save("job", name, hourly) }
            await cli.done("job pause a b --reason now --for 1h")
            for (reason, start) in [("disk", Int64(1)), ("net", 1), ("disk", 50)] {
                await cli.done("job pause a b --reason \(reason) --from \(hour(start)) --for 2h")
            }
            func agenda() async throws -> Value {
                try await cli.catchUp()
                return try await cli.get("agenda?from=\(hour(0))&to=\(hour(5))")
            }
            let both: Value = ["a", "b"]
            let whole = try await agenda()
            // Of the five hourly starts, the pauses from hour 1 suppress those at hours 1 and 2.
            #expect(whole.column("taken_out") == [2, 2] && whole.column("starts") == [3, 3])
            #expect(whole.column("reason", of: "pauses") == ["now", "disk", "net", "disk"])
            // The limit counts the names of all pauses together, so the second one is cut short.
            let parts = cli.cluster.master.context
            let cut = SharedPauses(
                of: try await parts.jobs(in: "default", within: .all),
                at: parts.clock.now,
                nameLimit: 3
            )
            #expect(cut.items.map(\.jobs) == [["a", "b"], ["a"]] && !cut.isComplete)
            // Each step has a request to resume `a`, its status, and the jobs that each of the four
            // pauses then has. The first two are refused, since `from` requires `planned` and must
            // not be null. The third cancels one `disk` pause, and the fourth the other.
            let steps: [(Value, Int, [Value])] = [
                (["from": .of(hour(1))], 422, [both, both, both, both]),
                (["planned": true, "from": .null], 422, [both, both, both, both]),
                (
                    ["planned": true, "reason": "disk", "from": .of(hour(1))],
                    200,
                    [both, ["b"], both, both]
                ),
                (["planned": true, "reason": "disk"], 200, [both, ["b"], both, ["b"]]),
            ]
            for (body, status, jobs) in steps {
                let response = try await cli.cluster.ask("POST", "/v1/jobs/a:resume", body)
                #expect(response.status == status, "\(body)")
                #expect(try await agenda().column("jobs", of: "pauses") == jobs)
            }
        }
    }
}
