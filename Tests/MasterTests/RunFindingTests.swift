import LockLease
import RotaCLI
import TestSupport
import Testing
import Vocabulary

private let plain: Value = ["shell": "true", "overlap": "allow(300)"]

@Suite(.tags(.integration)) struct `The runs of many jobs` {
    /// Up to 20 matching jobs are queried one by one; for more, the runs of all jobs are scanned.
    @Test(arguments: [2, 21]) func `are filtered, page after page`(jobs: Int) async throws {
        try await TestCLI.with { cli in
            for name in (0..<jobs).map({ "etl/\($0)" }) + ["other"] {
                try await cli.save("job", name, plain)
            }
            // This run of another tenant's job with the same name must not be listed.
            _ = try await TestRuns(cli.cluster).start(cli.cluster.makeJob("etl/0", tenant: "shop"))
            let wanted =
                try await cli.makeRuns(3, of: "etl/0", ending: .succeeded)
                + cli.makeRuns(2, of: "etl/1", ending: .failed)
            // The search has to get past 600 newer runs that do not match.
            for _ in 0..<3 { try await cli.makeRuns(200, of: "other", ending: .succeeded) }
            var found: [Value] = []
            var cursor: String? = ""
            while let place = cursor {
                let page = try await cli.get("runs?filter=name:etl/&limit=2&cursor=\(place)")
                found += page.column("id")
                cursor = page["next"]?.string
            }
            #expect(found == wanted.sorted(by: >).map(Value.string))
            // Each query finds the two failed runs; `said=1` only asks for their last output lines.
            for query in ["state:failed", "etl&state=failed&said=1", "etl&job=etl/1"] {
                #expect(
                    try await cli.get("runs?filter=" + query).column("job") == ["etl/1", "etl/1"]
                )
            }
            #expect(try await cli.get("runs?filter=etl&job=other")["items"] == [])
        }
    }

    @Test(arguments: TestStore.all)
    func `are searched in batches, and unreadable logs are counted`(
        _ store: TestStore
    ) async throws {
        try await TestCLI.with(store) { cli in
            try await cli.save("job", "a", plain)
            _ = try await TestRuns(cli.cluster).start(cli.cluster.makeJob("a", tenant: "shop"))
            let ids = try await cli.makeRuns(205, of: "a", ending: .failed)
            let page = try await cli.get("runs:search?q=x")
            // One request searches the newest 200 runs, back to `ids[5]`. No node has their logs.
            #expect(page["searched"] == 200 && page["unread"] == 200)
            #expect(page["next"] == .string(ids[5]) && page["items"] == [])
            let told = await cli.done("run search x").errors
            #expect(told.contains("Searched 205 runs, back to") && told.contains("205 logs could"))
            let whole = await cli.done("run search x -o json").document
            #expect(whole["searched"] == 205 && whole["unread"] == 205 && whole["items"] == [])
            #expect(
                await cli.done("run search x --state lost").errors
                    == "Searched 0 runs: found in 0.\nThe runs of timers are not searched.\n"
            )
            #expect(try await cli.cluster.ask("GET", "/v1/runs:search?q=").status == 400)
        }
    }
}

@Suite(.tags(.integration)) struct `The diff of a run` {
    @Test(arguments: TestStore.all)
    func `uses the previous success, even for a deleted job`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            try await cli.save("job", "a", plain)
            let good = try await cli.makeRuns(2, of: "a", ending: .succeeded)
            for verb in ["pause", "resume"] { await cli.done("job \(verb) a") }
            let same = try await cli.makeRuns(1, of: "a", ending: .failed)[0]
            await cli.done("job set a timeout=20m")
            let bad = try await cli.makeRuns(1, of: "a", ending: .failed)[0]
            try await cli.makeRuns(1, of: "a", ending: .succeeded)
            // The first run has no earlier success, and `same` has the same spec as `good[1]`.
            #expect(try await cli.get("runs/\(good[0])/diff")["other"] == .null)
            #expect(try await cli.get("runs/\(same)/diff")["changes"] == [])
            // The pause and the resume made versions 2 and 3, and the timeout version 4.
            #expect(await cli.done("run diff a \(same)").output.contains("version  3 → 4"))
            await cli.done("job rm a --yes")
            // `bad` is compared with `good[1]`, not the later success. The runs have no logs.
            let diff = await cli.done("run diff \(bad) -o json").document
            #expect(diff["other"]?["id"] == .string(good[1]) && diff["lines_complete"] == false)
            #expect(
                diff["changes"] == [["kind": "version", "name": "", "before": "1", "after": "4"]]
            )
            #expect(diff["edits"] == [#"timeout: (default) → "20m""#])
            #expect(diff["edited"]?.array?.map { $0["version"] } == [4])
            #expect(diff["edited"]?.array?.first?.text("author").isEmpty == false)
        }
    }

    @Test func `finds the last success behind thousands of failures`() async throws {
        try await TestCLI.with { cli in
            try await cli.save("job", "a", plain)
            let good = try await cli.makeRuns(1, of: "a", ending: .succeeded)[0]
            for _ in 0..<25 { try await cli.makeRuns(200, of: "a", ending: .failed) }
            let bad = try await cli.makeRuns(1, of: "a", ending: .failed)[0]
            #expect(try await cli.get("runs/\(bad)/diff")["other"]?["id"] == .string(good))
        }
    }

    @Test func `shows only the runs and secrets that the caller may list`() async throws {
        try await TestCLI.with { cli in
            try await cli.save("secret", "db", ["value": "our-value"])
            try await cli.save("job", "bill/a", plain.with(["secrets": ["DB": "secret:db"]]))
            try await cli.save("job", "shop/a", plain)
            let own = try await cli.makeRuns(2, of: "bill/a", ending: .succeeded)[1]
            let foreign = try await cli.makeRuns(2, of: "shop/a", ending: .succeeded)[1]
            let before = try await cli.get("runs/\(own)/diff")
            try await cli.cluster.makeJob("a", tenant: "shop")
            try await cli.save("secret", "db", ["value": "their-value"], in: "shop")
            // Another tenant's secret of the same name does not show; a change of our own does.
            #expect(try await cli.get("runs/\(own)/diff") == before)
            try await cli.save("secret", "db", ["value": "our-new-value"])
            #expect(try await cli.get("runs/\(own)/diff").column("name", of: "secrets") == ["db"])
            // An app's token sees only the runs of that app, and no secrets.
            let token = await cli.done("token add app --app bill --role reader").output.trimmed
            try await cli.catchUp()
            for (path, status) in [
                ("\(own)/diff", 200), ("\(foreign)/diff", 404),
                ("\(own)/diff?with=\(foreign)", 404),
            ] {
                let response = try await cli.cluster.ask(
                    "GET",
                    "/v1/runs/\(path)",
                    token: String(token)
                )
                #expect(response.status == status)
                if status == 200 { #expect(response.document["secrets"] == []) }
            }
        }
    }

    @Test(arguments: TestStore.all)
    func `compares a shard with the same shard`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            try await cli.save("job", "a", ["shell": "true", "shards": 3])
            let node = try await TestRuns(cli.cluster)
            for state in [RunState.succeeded, .failed] {
                _ = try await cli.cluster.ask("POST", "/v1/jobs/a/runs")
                // The first claim splits the start into shards, and the second one claims those.
                for _ in 0..<2 { try await node.finish(node.claimDue(), as: state) }
            }
            let failed = try await cli.get("runs?state=failed")["items"]?.array ?? []
            #expect(failed.count == 3)
            for run in failed {
                #expect(
                    try await cli.get("runs/\(run.text("id"))/diff")["other"]?["shard"]
                        == run["shard"]
                )
            }
        }
    }

    @Test(arguments: TestStore.all)
    func `uses a shard of the last success if the number of shards has changed`(
        _ store: TestStore
    ) async throws {
        try await TestCLI.with(store) { cli in
            let node = try await TestRuns(cli.cluster)
            for (count, state) in [(2, RunState.succeeded), (3, .failed)] {
                try await cli.save("job", "a", ["shell": "true", "shards": .of(count)])
                _ = try await cli.cluster.ask("POST", "/v1/jobs/a/runs")
                // The first claim splits the start into shards, and the second one claims those.
                for _ in 0..<2 { try await node.finish(node.claimDue(), as: state) }
            }
            var others: [String: String] = [:]
            for run in try await cli.get("runs?state=failed")["items"]?.array ?? [] {
                let diff = try await cli.get("runs/\(run.text("id"))/diff")
                others[run.text("shard")] = diff["other"]?["shard"]?.string
            }
            // The third shard has no counterpart, so it is compared with either of the two.
            #expect(others["1/3"] == "1/2" && others["2/3"] == "2/2" && others["3/3"] != nil)
        }
    }

    @Test(arguments: TestStore.all)
    func `is refused for a manual mark, which stats ignore too`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            try await cli.save("job", "a", plain)
            try await cli.makeRuns(1, of: "a", ending: .succeeded)
            try await cli.makeRuns(1, of: "a", ending: .failed)
            await cli.done("run mark a succeeded")
            #expect(await cli.rota("run diff a").code != .done)
            #expect(await cli.done("job stats a").output.contains("2, of which 1 failed"))
        }
    }

    @Test(arguments: TestStore.all)
    func `is refused across jobs or tenants, and does not show a ping's uuid`(
        _ store: TestStore
    ) async throws {
        try await TestCLI.with(store) { cli in
            let uuid = "5f0c9a7e-3b1d-4c62-a8e0-7d915b34c6f2"
            try await cli.save("job", "a", ["ping": ["period": "1d", "uuid": .string(uuid)]])
            try await cli.makeRuns(1, of: "a", ending: .succeeded)
            try await cli.save("job", "a", plain)
            let bad = try await cli.makeRuns(1, of: "a", ending: .failed)[0]
            let text = await cli.done("run diff a").output
            #expect(text.contains("ping") && !text.contains(uuid.prefix(8)))
            // Another job's run is a bad request, and another tenant's run is not found.
            for (name, tenant, status) in [("b", "default", 400), ("a", "shop", 404)] {
                let other = try await TestRuns(cli.cluster).start(
                    cli.cluster.makeJob(name, tenant: tenant)
                )
                #expect(
                    try await cli.cluster.ask("GET", "/v1/runs/\(bad)/diff?with=\(other[0].run)")
                        .status == status
                )
            }
        }
    }
}

@Suite(.tags(.integration)) struct `A job's stats` {
    @Test(arguments: TestStore.all)
    func `have every day, and the edits that were no pauses`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            try await cli.save("job", "a", plain)
            #expect(try await cli.get("jobs/a/stats")["usual_ms"] == .null)
            for line in ["pause a", "resume a", "set a timeout=20m"] {
                await cli.done("job " + line)
            }
            try await cli.makeRuns(2, of: "a", ending: .succeeded)
            try await cli.makeRuns(1, of: "a", ending: .failed)
            let stats = await cli.done("job stats a --days 90 -o json").document
            let days = stats.column("day", of: "days").compactMap(\.string)
            #expect(Set(days).count == 90 && days == days.sorted())
            // The pause and the resume made versions 2 and 3, which are left out.
            #expect(stats.column("version", of: "edits") == [4])
            #expect(stats["usual_ms"]?.integer != nil && stats["trend"] == .null)
            // In the chart, `·` is a day without runs, and the bar is today.
            let page = await cli.done("job stats a --days 5").output
            for words in ["3, of which 1 failed", "···█", "last: version 4", "nobody is notified"] {
                #expect(page.contains(words))
            }
            await cli.done("job rm a --yes")
            #expect(await cli.done("job stats a").output.contains("3, of which"))
            #expect(await cli.rota("job stats b").code == .notFound)
            #expect(try await cli.cluster.ask("GET", "/v1/jobs/a/stats?days=91").status == 400)
        }
    }
}
