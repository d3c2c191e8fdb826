import Documents
import TestSupport
import Testing
import Vocabulary

/// Guards against starts that nobody sees and nobody can take back.
@Suite(.tags(.integration), .serialized)
struct `Starts that wait` {
    @Test func `are listed with their cause, and cancelled singly or together`() async throws {
        let cluster = try await MasterCluster()
        for name in ["a", "b"] { try await cluster.makeJob(name) }
        var ids: [Value] = []
        for path in ["a", "a", "a", "b"] {
            let start = try await cluster.ask("POST", "/v1/jobs/\(path)/runs")
            #expect(start.status == 201)
            ids.append(start.document["trigger"] ?? .null)
        }
        func listed(_ path: String = "/v1/triggers") async throws -> [Value] {
            try await cluster.ask("GET", path).document["items"]?.array?.map { $0["id"] ?? .null }
                ?? []
        }
        let first = try await cluster.ask("GET", "/v1/triggers?limit=1").document
        #expect(first["more"] == true)
        let item = try #require(first["items"]?.array?.first)
        #expect(item["job"] == "a" && item["cause"] == "manual" && item["state"] == "waiting")
        #expect(item["cause_detail"]?.string?.isEmpty == false)
        #expect(item["waits"] == "for an eligible node: no nodes are known")
        // Job a runs one at a time, but none is running, so its last start also waits for a node.
        let rest = try await cluster.ask("GET", "/v1/triggers?job=a").document["items"]?.array
        #expect(rest?.last?["waits"] == item["waits"])
        #expect(try await listed() == ids)
        #expect(try await listed("/v1/triggers?job=b") == [ids[3]])

        let second = ids[1].integer ?? 0
        let one = "/v1/triggers/\(second)"
        #expect(try await cluster.ask("DELETE", one + "?tenant=other").status == 404)
        #expect(try await cluster.ask("DELETE", one).status == 200)
        #expect(try await cluster.ask("DELETE", one).status == 404)
        #expect(try await listed() == [ids[0], ids[2], ids[3]])
        let others = try await cluster.ask("DELETE", "/v1/jobs/a/triggers").document
        #expect(others["items"]?.array?.map { $0["id"] } == [ids[0], ids[2]])
        #expect(try await listed() == [ids[3]])
        try await cluster.end()
    }

    @Test func `say why no node can run them`() async throws {
        try await TestCLI.populated { cli in
            /// The coded reason for which the first pending start of `job` waits.
            func wait(of job: String) async throws -> Value? {
                let list = try await cli.cluster.ask("GET", "/v1/triggers?job=\(job)").document
                return list["items"]?.array?.first?["waits_coded"]
            }
            await cli.done("pool set narrow 1")
            await cli.done("job add holder --schedule @daily --shell true")
            await cli.done("job add pooled --pool narrow --shell true")
            await cli.done("job add far --on-tag zone=mars --shell true")
            await cli.done("job run pooled far")
            #expect(try await wait(of: "far")?["code"] == "awaits-able-node")
            // The reason names `north`, the only node, which lacks the tag.
            #expect(await cli.done("run list --state waiting --job far").output.contains("north"))
            // Nothing runs in the pool yet, so the pool is not the reason.
            #expect(try await wait(of: "pooled")?["code"] != "awaits-pool")

            try await cli.cluster.putJob("billed", ["worker": ["app": "shop", "handler": "bill"]])
            await cli.done("job run billed")
            #expect(try await wait(of: "billed")?["code"] == "awaits-worker")
            await cli.done("job cancel billed")

            // Cancel all other starts, including the backfill of `yearly` that `populated` made,
            // so that only `holder` is claimed and fills the pool.
            await cli.done("job cancel pooled")
            await cli.done("job set holder pool=narrow")
            await cli.done("job cancel far yearly")
            await cli.done("job run holder")
            #expect(try await TestRuns(cli.cluster).claimDue().count == 1)
            await cli.done("job run far")
            await cli.done("job run pooled")
            #expect(try await wait(of: "pooled")?["values"] == ["pool": "narrow", "limit": 1])
            let start = await cli.done("run list --state waiting --job pooled -o json").document
            let why = await cli.done("why pooled --at \(start.items("items")[0].text("instant"))")
            #expect(why.output.contains("for a free slot in the pool narrow"))

            // The open run of `holder` also uses up a quota of one run.
            await cli.done("job add plain --shell true")
            await cli.done("tenant set default running=1")
            await cli.done("job run plain")
            #expect(try await wait(of: "plain")?["values"] == ["quota": "running", "limit": 1])
            // For `far` the missing node is named, since waiting for the quota would not help.
            #expect(try await wait(of: "far")?["code"] == "awaits-able-node")
        }
    }
}
