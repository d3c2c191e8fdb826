import MemberAPI
import Messages
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite struct `Command-line verbs` {
    @Test func `resolve a job name to its newest run, or to the one in progress`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob(
                "gate",
                ["approval": [:], "schedule": "@daily", "overlap": "allow"]
            )
            #expect(await cli.rota("run show gate").errors.contains("No run found for job"))
            let open = try await cli.makeRuns(2, of: "gate", ending: nil)
            let newest = try await cli.makeRuns(1, of: "gate", ending: .failed)[0]
            #expect(await cli.done("run show job/gate -o name").output == "run/\(newest)\n")
            #expect(
                await cli.done("run show \(newest.lowercased()) -o json").document["job"] == "gate"
            )
            // `kill` chooses the newest open run, not the newer one that has ended.
            #expect(await cli.rota("kill gate").errors.contains("Kill run \(open[1])"))
            // `approve` does not choose between two open runs, so one is refused to leave only one.
            let unclear = await cli.rota("run approve gate")
            #expect(unclear.code == .usage && open.allSatisfy(unclear.errors.contains))
            await cli.done("run refuse \(open[1])")
            #expect(await cli.done("run approve gate").output.contains("\(open[0]) is approved"))
            #expect(await cli.rota("run approve gate").code == .notFound)
            #expect(await cli.done("kill gate").errors.contains("\(newest) has ended already"))
        }
    }

    @Test func `start several, and none if one is not there`() async throws {
        try await TestCLI.with { cli in
            func waiting() async -> Int? {
                await cli.done("run list --state waiting -o json").document["items"]?.array?.count
            }
            for name in ["a", "b"] {
                try await cli.cluster.makeJob(name)
                try await cli.makeRuns(1, of: name, ending: .failed)
            }
            #expect(await cli.rota("job run a none").code == .notFound)
            #expect(await cli.rota("run retry a 01JD8ZQ4V0000000000000000A").code == .notFound)
            #expect(await cli.rota("job run a b --follow").code == .usage)
            #expect(await waiting() == 0)
            // A job that is named twice is started once.
            #expect(await cli.done("job run a b a -o json").document["items"]?.array?.count == 2)
            await cli.done("run retry a b")
            // `a` and `b` each have one manual start and one retry.
            #expect(await waiting() == 4)
        }
    }

    @Test func `choose jobs by a filter, but never by an empty one`() async throws {
        try await TestCLI.with { cli in
            for name in ["a", "b", "c"] { try await cli.cluster.makeJob(name) }
            await cli.done("job set job/a job/b owner=ops")
            let paused = "job list --filter state:paused -o name"
            #expect(await cli.rota("job pause --filter ' '").code == .usage)
            #expect(await cli.rota("job pause --filter bogus:x").code == .usage)
            #expect(await cli.rota("job pause --filter owner:nobody").code == .notFound)
            await cli.done("job pause --filter owner:ops --for 1h")
            #expect(await cli.done(paused).output == "job/a\njob/b\n")
            await cli.done("job resume --filter name:b")
            #expect(await cli.done(paused).output == "job/a\n")
        }
    }

    @Test func `lead from a former name of a job to its current one`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("a")
            for (old, new) in [("a", "b"), ("b", "c")] {
                await cli.done("job rename \(old) \(new)")
                let answer = await cli.rota("why a")
                #expect(answer.code == .notFound)
                #expect(answer.errors.contains("The job a has been renamed to \(new)."))
            }
            await cli.done("job rm c --yes")
            #expect(await cli.rota("why a").errors.contains("There is no job a"))
        }
    }

    @Test func `show an incident's recipients, and find an incident by its job`() async throws {
        try await TestCLI.populated { cli in
            let earlier = cli.cluster.master.context.clock.now.advanced(by: .seconds(-7_200))
            let late = try await cli.openIncident(.late, of: "hello", since: earlier)
            let page = await cli.done("incident show \(late)").output
            #expect(page.contains(/alert for +ada on channel\/ops by policy\/ops/), "\(page)")
            #expect(page.contains(/occurrences +\d/), "\(page)")
            let recent = await cli.done("incident list --since 1h").output
            #expect(recent.contains("✕ failed") && !recent.contains(late))
            let answer = await cli.done("incident ack hello --for 2h").output
            #expect(answer.contains("incident/\(late) of hello is acknowledged until"))
            // `populated` has opened a second incident of `hello`, and each of the two gets a
            // silence.
            let silences = await cli.done("silence list --filter of:hello -o name").output
            #expect(silences.split(separator: "\n").count == 2)
            // The sign of a silenced incident is a dash instead of a cross.
            #expect(await cli.done("incident list").output.contains("– failed"))
        }
    }

    @Test func `silence what is there, and warn of a pattern that fits nothing`() async throws {
        try await TestCLI.populated { cli in
            // The subjects are a job, a node, the cluster's store, and a pattern that fits `hello`.
            for subject in ["hello", "north", "store", "'hel*'"] {
                #expect(await cli.done("silence add \(subject)").errors == "")
            }
            #expect(await cli.done("silence add 'ello*'").errors.contains("No job or node"))
            #expect(await cli.rota("silence add ello").code == .notFound)
        }
    }

    @Test func `list messages since a time, each with the sign of its state`() async throws {
        try await TestCLI.populated { cli in
            #expect(await cli.done("message list --since 1h").output.contains("· waiting"))
            #expect(await cli.done("message list --since tomorrow").output == "")
            #expect(await cli.done("message list --job hello").output == "")
            // The limit counts what the filter leaves.
            await cli.done("message send ops Later --title second")
            let older = await cli.done("message list --filter -title:second -n 1").output
            #expect(older.contains("waiting") && !older.contains("second"))
        }
    }

    @Test func `explain the last start with why if a job has no schedule`() async throws {
        try await TestCLI.with { cli in
            await cli.done("job add hello --shell true")
            #expect(await cli.done("why hello -o json").document["verdict"] == "not-due")
            try await cli.makeRuns(1, of: "hello", ending: .succeeded)
            let told = await cli.done("why hello").output
            #expect(told.contains("attempt 1") && !told.contains("nothing was due"), "\(told)")
        }
    }

    @Test func `show why and job graph in the user's time zone`() async throws {
        try await TestCLI.with { cli in
            await cli.done("job add a --schedule '0 21 * * *' --shell true")
            await cli.done("job add b --after a --shell true")
            await cli.done("job add c --schedule '@at 2100-01-01T00:00:00Z' --shell true")
            for line in ["why a", "job graph a"] {
                let said = await cli.done("\(line) --at '2100-01-02 06:00' --zone Asia/Tokyo")
                    .output
                #expect(
                    said.contains("2100-01-02T06:00:00+09:00") && !said.contains("00Z"),
                    "\(said)"
                )
            }
            // The schedule is quoted as written, while its time is shown in the requested zone.
            let once = await cli.done("why c --zone Asia/Tokyo").output
            #expect(once.contains("@at 2100-01-01T00:00:00Z") && once.contains("09:00:00+09:00"))
        }
    }

    @Test func `show the set and version of every kind`() async throws {
        try await TestCLI.with { cli in
            let manifests =
                "[{kind: calendar, name: a, spec: {weekdays: [mon]}}, "
                + "{kind: pool, name: a, spec: {limit: 1}}]"
            cli.state.withLock { $0.input = Array(manifests.utf8) }
            await cli.done("apply -f - --set shop")
            for kind in ["calendar", "pool"] {
                let page = await cli.done("\(kind) show a").output
                #expect(
                    page.contains(/set +shop/) && page.contains(/version +1, revision/),
                    "\(page)"
                )
            }
        }
    }

    @Test func `name the zone of a schedule where it is not the reader's`() async throws {
        try await TestCLI.with { cli in
            let added = await cli.done(
                "job add a --schedule '30 2 * * *' --tz America/New_York --shell true"
            )
            #expect(added.output.contains("(America/New_York)"))
            await cli.done("job add b --schedule 'CRON_TZ=Asia/Shanghai 0 3 * * *' --shell true")
            await cli.done("job add c --shell true")
            // Toronto's clocks agree with New York's, so a reader there is not shown the zone.
            for line in ["job list", "job show a", "next", "status"] {
                try await requireEventually {
                    await cli.done(line).output.contains("02:30 every day (America/New_York)")
                }
                #expect(
                    await !cli.done("\(line) --zone America/Toronto").output.contains("(America")
                )
            }
            let list = await cli.done("job list --zone Europe/Berlin").output
            #expect(list.contains("(Asia/Shanghai)") && !list.contains("(UTC)"))
        }
    }
}
