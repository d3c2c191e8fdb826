import LockLease
import Platform
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `The overview of a chain` {
    /// `load`, and after it `sum` and `mail`; `rescue` runs if `sum` fails.
    private func chain(at desk: Desk) async throws -> TestRuns {
        let jobs: [(String, Value)] = [
            ("load", .null), ("sum", "load"), ("mail", "sum"), ("rescue", ["sum": "failed"]),
        ]
        for (name, after) in jobs {
            try await desk.save("job", name, ["shell": "true", "after": after])
        }
        return try await TestRuns(desk.cluster, boot: BootIdentity.current)
    }

    @Test(arguments: YardStore.all)
    func `is a grid that agrees with each instant's graph`(_ store: YardStore) async throws {
        try await Desk.with(store) { desk in
            let node = try await chain(at: desk)
            #expect(try await desk.get("jobs/sum/grid")["instants"] == [])
            for ends in [[RunState.failed], [.succeeded, .failed, .succeeded], [.succeeded]] {
                _ = try await desk.cluster.ask("POST", "/v1/jobs/load/runs")
                for end in ends { try await node.finish(node.take(), as: end) }
            }
            _ = try await node.take()
            let grid = try await desk.get("jobs/mail/grid")
            #expect(grid.column("states").dropFirst().first == ["not-run", "failed", "running"])
            for (index, instant) in (grid["instants"]?.allStrings ?? []).enumerated() {
                let graph = try await desk.get("jobs/load/graph?at=\(instant)")
                #expect(graph.column("name") == grid.column("name"))
                #expect(graph.column("state") == grid.column("states").map { $0.array?[index] })
            }
            #expect(
                try await desk.get("jobs/load/grid?n=1").column("states").first == ["succeeded"]
            )
        }
    }

    @Test(arguments: YardStore.all)
    func `counts the jobs that a failure has kept from running`(_ store: YardStore) async throws {
        try await Desk.with(store) { desk in
            let node = try await chain(at: desk)
            try await node.finish(node.start(desk.get("jobs/load")), as: .failed)
            let item = try await desk.get("attention")["items"]?.array?.first {
                $0["kind"] == "failing"
            }
            #expect(item?["not_run"] == 2 && item?["since"]?.instant != nil)
        }
    }

    @Test(arguments: YardStore.all)
    func `has the question that waits for a person`(_ store: YardStore) async throws {
        try await Desk.with(store) { desk in
            try await desk.save("job", "ask", ["description": "Ship?", "approval": [:]])
            try await desk.runs(1, of: "ask", ending: nil)
            let incidents = try await desk.get("incidents")["items"]?.array
            let id = try #require(incidents?.first { $0["kind"] == "approval" }).text("id")
            #expect(
                try await desk.get("attention?incident=\(id)").column("approval").map {
                    $0["question"]
                } == ["Ship?"]
            )
        }
    }
}

@Suite(.tags(.integration)) struct `The use of a pool` {
    @Test(arguments: YardStore.all)
    func `names those who wait in the order in which they get a place`(
        _ store: YardStore
    ) async throws {
        try await Desk.with(store) { desk in
            let node = try await TestRuns(desk.cluster, boot: BootIdentity.current)
            for tenant in ["default", "shop"] {
                try await desk.save("pool", "db", ["limit": 1], in: tenant)
            }
            var holder: [Grant] = []
            for (name, priority) in [("holder", 0), ("old", 0), ("new", 0), ("urgent", 5)] {
                try await desk.save(
                    "job",
                    name,
                    ["shell": "true", "pool": "db", "priority": .of(priority)]
                )
                _ = try await desk.cluster.ask("POST", "/v1/jobs/\(name)/runs")
                holder += try await node.take()
            }
            _ = try await node.start(desk.cluster.make("outside"))
            #expect(
                try await desk.get("pools/db/use?tenant=shop") == ["running": [], "waiting": []]
            )
            var line: [Value] = ["holder", "urgent", "old", "new"]
            while !line.isEmpty {
                let use = try await desk.get("pools/db/use")
                #expect(use.column("job", of: "running") == [line.removeFirst()])
                #expect(use.column("job", of: "waiting") == line)
                try await node.finish(holder, as: .succeeded)
                holder = try await node.take()
            }
            #expect(try await desk.cluster.ask("GET", "/v1/pools/none/use").status == 404)
        }
    }

    @Test func `includes runs of timers, which have no run to be compared with`() async throws {
        try await TimerDesk.with { timers in
            let desk = timers.desk
            try await desk.save("pool", "db", ["limit": 1])
            try await desk.save("job", "order", ["shell": "true", "timers": [:], "pool": "db"])
            _ = try await timers.batch([["key": "a", "in": "0s"]])
            let run = try #require(try await timers.run(as: nil).first).run
            #expect(
                try await desk.get("pools/db/use").column("id", of: "running") == [
                    .string(run.text)
                ]
            )
            #expect(try await desk.get("runs/\(run)/diff")["other"] == .null)
        }
    }
}
