import LockLease
import Platform
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `The overview of a chain` {
    /// `load`, and after it `sum` and `mail`; `rescue` runs if `sum` fails.
    private func chain(at cli: TestCLI) async throws -> TestRuns {
        let jobs: [(String, Value)] = [
            ("load", .null), ("sum", "load"), ("mail", "sum"), ("rescue", ["sum": "failed"]),
        ]
        for (name, after) in jobs {
            try await cli.save("job", name, ["shell": "true", "after": after])
        }
        return try await TestRuns(cli.cluster, boot: BootIdentity.current)
    }

    @Test(arguments: TestStore.all)
    func `is a grid that agrees with each instant's graph`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            let node = try await chain(at: cli)
            #expect(try await cli.get("jobs/sum/grid")["instants"] == [])
            // Each list has the outcomes for one start of the chain: `load` fails; `sum` fails and
            // `rescue` succeeds; `load` succeeds, and `sum` is then left running.
            for ends in [[RunState.failed], [.succeeded, .failed, .succeeded], [.succeeded]] {
                _ = try await cli.cluster.ask("POST", "/v1/jobs/load/runs")
                for end in ends { try await node.finish(node.claimDue(), as: end) }
            }
            _ = try await node.claimDue()
            let grid = try await cli.get("jobs/mail/grid")
            // The second row is that of `sum`.
            #expect(grid.column("states").dropFirst().first == ["not-run", "failed", "running"])
            for (index, instant) in (grid["instants"]?.allStrings ?? []).enumerated() {
                let graph = try await cli.get("jobs/load/graph?at=\(instant)")
                #expect(graph.column("name") == grid.column("name"))
                #expect(graph.column("state") == grid.column("states").map { $0.array?[index] })
            }
            #expect(try await cli.get("jobs/load/grid?n=1").column("states").first == ["succeeded"])
        }
    }

    @Test(arguments: TestStore.all)
    func `counts the jobs that a failure has kept from running`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            let node = try await chain(at: cli)
            try await node.finish(node.start(cli.get("jobs/load")), as: .failed)
            let item = try await cli.get("attention")["items"]?.array?.first {
                $0["kind"] == "failing"
            }
            // The two are `sum` and `mail`; `rescue` would not have run after a success either.
            #expect(item?["not_run"] == 2 && item?["since"]?.instant != nil)
        }
    }

    @Test(arguments: TestStore.all)
    func `has the question that waits for a person`(_ store: TestStore) async throws {
        try await TestCLI.with(store) { cli in
            try await cli.save("job", "ask", ["description": "Ship?", "approval": [:]])
            try await cli.makeRuns(1, of: "ask", ending: nil)
            let incidents = try await cli.get("incidents")["items"]?.array
            let id = try #require(incidents?.first { $0["kind"] == "approval" }).text("id")
            #expect(
                try await cli.get("attention?incident=\(id)").column("approval").map {
                    $0["question"]
                } == ["Ship?"]
            )
        }
    }
}

@Suite(.tags(.integration)) struct `The use of a pool` {
    @Test(arguments: TestStore.all)
    func `names those who wait in the order in which they get a place`(
        _ store: TestStore
    ) async throws {
        try await TestCLI.with(store) { cli in
            let node = try await TestRuns(cli.cluster, boot: BootIdentity.current)
            for tenant in ["default", "shop"] {
                try await cli.save("pool", "db", ["limit": 1], in: tenant)
            }
            // Only the first claim wins the single place; the other three jobs wait.
            var holder: [Grant] = []
            for (name, priority) in [("holder", 0), ("old", 0), ("new", 0), ("urgent", 5)] {
                try await cli.save(
                    "job",
                    name,
                    ["shell": "true", "pool": "db", "priority": .of(priority)]
                )
                _ = try await cli.cluster.ask("POST", "/v1/jobs/\(name)/runs")
                holder += try await node.claimDue()
            }
            // A run outside the pool is never listed, and another tenant's pool `db` stays empty.
            _ = try await node.start(cli.cluster.makeJob("outside"))
            #expect(
                try await cli.get("pools/db/use?tenant=shop") == ["running": [], "waiting": []]
            )
            // A higher priority goes first, and then the start that has waited longer.
            var line: [Value] = ["holder", "urgent", "old", "new"]
            while !line.isEmpty {
                let use = try await cli.get("pools/db/use")
                #expect(use.column("job", of: "running") == [line.removeFirst()])
                #expect(use.column("job", of: "waiting") == line)
                try await node.finish(holder, as: .succeeded)
                holder = try await node.claimDue()
            }
            #expect(try await cli.cluster.ask("GET", "/v1/pools/none/use").status == 404)
        }
    }

    @Test func `includes runs of timers, which have no run to be compared with`() async throws {
        try await TimerCLI.with { timers in
            let cli = timers.cli
            try await cli.save("pool", "db", ["limit": 1])
            try await cli.save("job", "order", ["shell": "true", "timers": [:], "pool": "db"])
            _ = try await timers.batch([["key": "a", "in": "0s"]])
            let run = try #require(try await timers.runDue(as: nil).first).run
            #expect(
                try await cli.get("pools/db/use").column("id", of: "running") == [
                    .string(run.text)
                ]
            )
            #expect(try await cli.get("runs/\(run)/diff")["other"] == .null)
        }
    }
}
