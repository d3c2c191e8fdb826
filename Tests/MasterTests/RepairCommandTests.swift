// Retries, marks, backfills and planned pauses, from the command to the store.

import LockLease
import MemberAPI
import Platform
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// A command line and the chain `extract`, `load`, `report`, whose runs the test makes itself.
struct ChainCLI {
    let cli: TestCLI
    let runs: TestRuns

    static func with(_ store: TestStore = .sqlite, _ work: (Self) async throws -> Void) async throws
    {
        try await TestCLI.with(store) { cli in
            await cli.done("job add extract --schedule '0 2 * * *' --shell true")
            try await cli.cluster.putJob("load", ["after": "extract", "shell": "true"])
            try await cli.cluster.putJob("report", ["after": "load", "shell": "true"])
            try await work(
                Self(cli: cli, runs: try await TestRuns(cli.cluster, boot: BootIdentity.current))
            )
        }
    }

    /// For each of `states`, claims the one start that is due and ends it so; returns the run ids.
    @discardableResult
    func runNext(_ states: RunState...) async throws -> [String] {
        var ids: [String] = []
        for state in states {
            let grants = try await runs.claimDue()
            try #require(grants.count == 1)
            try await runs.finish(grants, as: state)
            ids.append(grants[0].run.text)
        }
        return ids
    }

    /// The jobs whose starts wait.
    func waiting() async -> [String] {
        let starts = await cli.done("run list --state waiting -o json").document
        return starts.column("job").compactMap(\.string)
    }
}

extension MasterCluster {
    /// Makes or replaces a job.
    func putJob(_ name: String, _ spec: Value) async throws {
        let items: Value = ["items": [["name": .string(name), "spec": spec]]]
        let answer = try await ask("POST", "/v1/apply", items)
        #expect(answer.status == 200, "\(answer.document)")
    }
}

@Suite struct `The command for a retry` {
    @Test func `keeps the instant and the parameters of a job without a chain`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            try await cli.cluster.putJob("close", ["shell": "true", "parameters": ["day": [:]]])
            await cli.done("job run close -p day=monday")
            let first = try await chain.runNext(.failed)[0]
            await cli.done("run retry close")
            let second = try await chain.runNext(.succeeded)[0]
            let before = await cli.done("run show \(first) -o json").document
            let after = await cli.done("run show \(second) -o json").document
            #expect(after["instant"] == before["instant"] && after["attempt"] == 2)
            #expect(after["parameters"] == ["day": "monday"])
            #expect(await cli.done("run show close").output.contains("day=monday"))
        }
    }

    @Test func `shows a job that the retry did not reach as not run`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            // `report` now runs only if `load` fails: the first time, but not after the retry.
            try await cli.cluster.putJob("report", ["after": ["load": "failed"], "shell": "true"])
            await cli.done("job run extract")
            try await chain.runNext(.succeeded, .failed, .succeeded)
            await cli.done("run retry load")
            try await chain.runNext(.succeeded)
            let last = await cli.done("run tree load").output.split(separator: "\n").last ?? ""
            #expect(last.contains("not-run") && last.contains("before the chain was retried"))
        }
    }

    @Test func `asks for --again before it repeats a success, and plans it`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job run extract")
            try await chain.runNext(.succeeded, .succeeded, .succeeded)
            #expect(await cli.rota("run retry load").errors.contains("--again"))
            #expect(await cli.rota("run retry load --again --graph").code == .usage)
            let plan = await cli.done("run retry load --again --plan -o json").document
            #expect(plan["jobs"] == ["load"] && plan["following"] == ["report"])
            #expect(await cli.done("run retry load --again --plan").output.contains("attempt 2"))
            #expect(await chain.waiting() == [])
            await cli.done("run retry load --again")
            #expect(await chain.waiting() == ["load"])
            try await chain.runNext(.succeeded)
            #expect(await chain.waiting() == ["report"])
        }
    }
}

@Suite struct `The command for a step done by hand` {
    @Test func `lets the chain go on, and says who did it`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job run extract")
            let failed = try await chain.runNext(.succeeded, .failed)[1]
            // A run cannot be marked as failed, and `Rows` is not a valid name for a result.
            #expect(await cli.rota("run mark load failed").code == .usage)
            #expect(await cli.rota("run mark load succeeded --set Rows=1").code != .done)
            #expect(await chain.waiting() == [])
            let line = "run mark load succeeded --set rows=7 --reason 'by psql' -o json"
            let mark = await cli.done(line).document
            #expect(mark["results"] == ["rows": "7"] && mark.text("reason").contains("by psql"))
            #expect(await chain.waiting() == ["report"])
            let author = try #require(mark["marked"]?["by"]?.string)
            #expect(await cli.done("run show \(failed)").output.contains("succeeded by \(author)"))
            let entry = await cli.done("audit list -n 1 -o json").document["items"]?.array?.first
            #expect(entry?["action"] == "run.mark" && "\(entry as Any)".contains("by psql"))
            // The run has been marked, so a second mark is refused.
            #expect(await cli.rota("run mark load succeeded").code != .done)
        }
    }

    @Test func `needs --force once another instant has been in a serial chain`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job set extract serial=true")
            await cli.done("job backfill extract --from 2020-01-01 --to 2020-01-03 --yes")
            // On the first day `load` fails, and on the second day all three jobs succeed.
            let runs = try await chain.runNext(
                .succeeded,
                .failed,
                .succeeded,
                .succeeded,
                .succeeded
            )
            let run = runs[1]
            let refusal = await cli.rota("run mark \(run) succeeded --utc").errors
            #expect(
                refusal.contains(
                    "2020-01-02T02:00:00Z, ran after this one in the serial chain of load"
                ),
                "\(refusal)"
            )
            await cli.done("run mark \(run) succeeded --force")
            #expect(await chain.waiting() == ["report"])
        }
    }

    @Test func `gives no approval`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            // `load` becomes an approval. It fails, and a mark must not replace the approval.
            try await cli.cluster.putJob("load", ["after": "extract", "approval": [:]])
            await cli.done("job run extract")
            try await chain.runNext(.succeeded, .failed)
            #expect(await cli.rota("run mark load succeeded").code != .done)
            #expect(await chain.waiting() == [])
        }
    }
}

@Suite struct `The commands for a backfill` {
    private let line = "job backfill extract --from 2020-01-01 --to 2020-01-04 --yes -o json"

    @Test func `follow each instant through its chain, and cancel the rest`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            let id = await cli.done(line).document.text("id")
            try await chain.runNext(.succeeded, .failed, .succeeded)
            func states() async -> [Value] {
                await cli.done("backfill show \(id) -o json").document.column("state")
            }
            // `load` failed on the first day; on the second, `extract` succeeded and `load` is due.
            #expect(await states() == ["failed", "running", "waiting"])
            #expect(await cli.done("backfill list").output.contains("0 of 3 succeeded, 1 failed"))
            // Cancelling needs --yes. The second day, which has begun, then runs to its end.
            #expect(await cli.rota("backfill cancel \(id)").code == .refused)
            await cli.done("backfill cancel \(id) --yes")
            try await chain.runNext(.succeeded, .succeeded)
            #expect(await chain.waiting() == [])
            #expect(await states().prefix(2) == ["failed", "succeeded"])
            let end = await cli.rota("backfill show \(id) --wait")
            #expect(end.code == .runFailed && end.output.contains("cancelled"))
        }
    }

    @Test func `list one that was sent in several pieces as one`() async throws {
        try await ChainCLI.with { chain in
            await chain.cli.done("job backfill extract --from 2020-01-01 --to 2021-06-01 --yes")
            let all = await chain.cli.done("backfill list -o json").document
            // The 366 days of 2020, and 151 from January to May 2021.
            #expect(all.column("instants") == [517])
        }
    }

    @Test func `do not call a job edited that was created after the scheduled time`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done(line)
            try await cli.cluster.putJob(
                "alarm",
                ["after": ["extract": "failed"], "shell": "true"]
            )
            try await chain.runNext(.succeeded)
            let why = await cli.done("why alarm --at 2020-01-01T02:00:00Z").output
            #expect(why.contains("this job requires failed") && !why.contains("edited"), "\(why)")
        }
    }

    @Test func `let instants run side by side only if they are told to`() async throws {
        try await ChainCLI.with { chain in
            try await chain.cli.cluster.putJob(
                "extract",
                ["schedule": "0 2 * * *", "shell": "true", "overlap": "allow"]
            )
            #expect(await chain.cli.done(line + " --parallel").document["serial"] == false)
            // None of the runs is finished, yet all three days can be claimed.
            for _ in 1...3 { #expect(try await chain.runs.claimDue().count == 1) }
        }
    }
}

@Suite struct `The commands for pauses` {
    @Test func `report an interrupted chain, and resume it with --continue`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job pause load")
            await cli.done("job run extract")
            try await chain.runNext(.succeeded)
            #expect(await cli.done("job resume load").errors.contains("resume load --continue"))
            let why = await cli.done("why load").output
            #expect(why.contains("--continue") && !why.contains("until"), "\(why)")
            #expect(await chain.waiting() == [])
            await cli.done("job resume load --continue")
            try await chain.runNext(.succeeded, .succeeded)
            #expect(await cli.done("job resume load").errors.contains("interrupted") == false)
            #expect(await cli.done("why load").output.contains("--continue") == false)
        }
    }

    @Test func `make --wait fail for a chain that a pause has interrupted`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job pause report")
            await cli.done("job run extract")
            try await chain.runNext(.succeeded, .failed)
            // The retry of `load` succeeds, but the chain then stops at the paused `report`.
            async let waited = cli.rota("run retry load --graph --wait")
            try await requireEventually {
                try await !cli.cluster.store.dueStarts(perJob: 9).isEmpty
            }
            try await chain.runNext(.succeeded)
            #expect(await waited.code == .runFailed)
        }
    }

    @Test func `say that a pending start is waiting for the pause to end`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job run extract")
            try await chain.runNext(.succeeded)
            await cli.done("job pause load")
            let starts = await cli.done("run list --state waiting -o json").document
            #expect(starts.column("waits") == ["for its job's pause to end"])
            #expect(await cli.done("why load").output.contains("pause to end"))
        }
    }

    @Test func `plan a pause within a chain, and name the affected followers`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            let next = await cli.done("job next extract -n 2 -o json").output
            let due = try #require(next.matches(of: /\d{4}-\d\d-\d\dT02:00:00Z/).last).0
            // The pause lasts from 01:00 to 03:00, around the second next start of `extract`.
            let start = due.replacing("T02", with: "T01")
            let planned = await cli.done("job pause load --from \(start) --for 2h")
            #expect((planned.output + planned.errors).contains("affects report"))
            #expect(await cli.done("why load --at \(due) -o json").document["verdict"] == "paused")
        }
    }

    @Test func `continue the interrupted times of a backfill one at a time`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job pause report")
            let line = "job backfill extract --from 2020-01-01 --to 2020-01-03 --yes -o json"
            let backfill = await cli.done(line).document
            #expect(backfill["paused_followers"] == ["report"])
            let id = backfill.text("id")
            // `extract` and `load` succeed on each of the two days.
            try await chain.runNext(.succeeded, .succeeded, .succeeded, .succeeded)
            let cut = await cli.done("backfill show \(id) -o json").document
            #expect(
                cut.column("state") == ["cut", "cut"] && cut.column("job") == ["report", "report"]
            )
            async let resumed = cli.rota("job resume report --continue")
            try await requireEventually {
                cli.state.withLock { $0.outcome.errors.contains("until its chain finishes") }
            }
            for _ in 1...2 {
                try await requireEventually {
                    try await !cli.cluster.store.dueStarts(perJob: 9).isEmpty
                }
                try await chain.runNext(.succeeded)
            }
            #expect(await resumed.errors.contains("continues for 2 scheduled times"))
        }
    }

    @Test func `plan a pause that job next omits, and cancel it`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            func next() async -> [String] {
                let all = await cli.done("job next extract -n 4 -o json").output
                return all.matches(of: /\d{4}-\d\d-\d\dT02:00:00Z/).map { String($0.0) }
            }
            let before = await next()
            try #require(before.count == 4)
            let start = before[1].replacing("T02", with: "T01")
            // A planned pause needs an end, and must not lie in the past.
            #expect(await cli.rota("job pause extract --from \(start)").code == .usage)
            #expect(await cli.rota("job pause extract --from 2020-01-01 --for 1h").code == .usage)
            // The pause begins an hour before the second start, and so also covers the third.
            await cli.done("job pause extract --from \(start) --for 26h --reason disks")
            #expect(await next().prefix(2) == [before[0], before[3]])
            let page = await cli.done("job show extract").output
            #expect(page.contains("planned") && !page.contains("paused"))
            #expect(await cli.done("export job").errors.contains("planned pauses"))
            // Without --planned, resuming leaves a pause that has not begun.
            await cli.done("job resume extract")
            #expect(await next() != before)
            await cli.done("job resume extract --planned")
            #expect(await next() == before)
        }
    }

    @Test func `plan a pause whose starts are omitted from the load forecast`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job set extract schedule=@hourly")
            let now = cli.cluster.master.context.clock.now
            // Midnight UTC of the day after tomorrow.
            let day = Instant(unixSeconds: (now.unixSeconds / 86_400 + 2) * 86_400)
            let start = day.advanced(by: .seconds(5 * 3_600))
            await cli.done("job pause extract --from \(start) --for 2h")
            let load = try await cli.cluster.ask("GET", "/v1/load?from=\(day)&minutes=1440&n=1")
                .document
            // The pause takes 2 of the day's 24 starts.
            #expect(load.column("starts") == [22], "\(load)")
        }
    }

    @Test func `plan a silence whose length counts from its beginning`() async throws {
        try await ChainCLI.with { chain in
            let line = "silence add load --from 'tomorrow 22:00' --for 2h -o json"
            let silence = await chain.cli.done(line).document
            let start = try #require(silence["from"]?.instant)
            #expect(silence["until"]?.instant == start.advanced(by: .seconds(7_200)))
        }
    }
}

@Suite struct `Lists and pages` {
    @Test func `show the shards of a time as one row, and link to the failed one`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            try await cli.cluster.putJob("thumbs", ["shell": "true", "shards": 4])
            await cli.done("job run thumbs")
            // The first claim splits the start into shards, and the second one claims those.
            _ = try await chain.runs.claimDue()
            let parts = try await chain.runs.claimDue().sorted { $0.run < $1.run }
            let failed = parts[1].run.text
            try await chain.runs.finish([parts[1]], as: .failed)
            try await chain.runs.finish([parts[0], parts[2], parts[3]], as: .succeeded)
            let rows = await cli.done("run list").output.split(separator: "\n").dropFirst()
            #expect(rows.map { $0.hasPrefix(failed) && $0.hasSuffix("1 of 4 failed") } == [true])
            #expect(await cli.done("run list --parts").output.matches(of: /\d\/4/).count == 4)
            #expect(await cli.done("run list -o json").document.column("id").count == 4)
            #expect(await cli.done("job list").output.contains("1 of 4 failed"))
            #expect(await cli.done("run show thumbs -o name").output == "run/\(failed)\n")
            #expect(await cli.done("run show \(parts[3].run)").output.contains(failed))
        }
    }

    @Test func `show an approval as such, and scripts as running`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            try await cli.cluster.putJob(
                "gate",
                ["approval": ["by": ["ada"]], "description": "Ship?"]
            )
            await cli.done("job run gate")
            #expect(try await chain.runs.claimDue().count == 1)
            for line in [
                "run list", "job list", "run show gate", "run tree gate",
                "run list --state needs-approval",
            ] {
                #expect(await cli.done(line).output.contains("needs-approval"), "\(line)")
            }
            let page = await cli.done("run show gate").output
            #expect(page.contains("Ship?") && page.contains("ada may approve or refuse until"))
            #expect(await cli.done("run show gate -o json").document["state"] == "running")
        }
    }
}
