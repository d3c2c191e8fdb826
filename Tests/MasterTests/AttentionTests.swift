import Gossip
import Membership
import LockLease
import Operations
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Guards against "all is well" while it is not.
@Suite(.tags(.integration), .serialized)
struct `A problem that a master reports` {
    /// The problems by the name of their job; one that concerns no job is under "".
    private func items(_ cluster: MasterCluster) async throws -> [String: Value] {
        let summary = try await cluster.ask("GET", "/v1/cluster").document
        let items = summary["attention"]?.array ?? []
        return Dictionary(items.map { ($0["job"]?.string ?? "", $0) }) { first, _ in first }
    }

    @Test func `is a restore, until it is finished`() async throws {
        let cluster = try await MasterCluster()
        let admin = Caller(name: "root", tenant: "default", role: .admin, clusterRole: .admin)
        let operations = cluster.master.context.operations
        let mark = try await operations.backups.backup(as: admin).begin()
        try await operations.backups.restore(as: admin).begin(mark)
        let item = try #require(try await items(cluster)[""])
        #expect(item["kind"] == "restore" && item.text("what").contains(mark.id))
        let findings = try await cluster.ask("GET", "/v1/cluster/checks").document.items("items")
        #expect(findings.contains { $0.object?.values.contains(item["what"] ?? .null) == true })
        _ = try await operations.backups.restore(as: admin).finish(mark.id)
        #expect(try await items(cluster).isEmpty)
        try await cluster.end()
    }

    @Test func `is each job whose last run failed, whatever else has run since`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        let nightly = try await cluster.makeJob("nightly")
        try await runs.finish(try await runs.start(nightly), as: .failed)
        let busy = try await cluster.makeJob(
            "busy",
            ["shell": "true", "schedule": "0 3 * * *", "overlap": "allow"]
        )
        // Many newer runs of another job must not hide the failure.
        let open = try await runs.start(busy, 1_005)
        #expect(open.count == 1_005)
        // The counts include all of the open runs.
        let summary = try await cluster.ask("GET", "/v1/cluster").document
        #expect(summary["running"] == 1_005)
        let status = try await cluster.ask("GET", "/v1/jobs/busy").document["status"]
        #expect(status?["open_runs"] == 1_005)
        let found = try await items(cluster)
        #expect(found.keys.sorted() == ["nightly"])
        // `TestRuns` gives every failed run the exit code 9.
        #expect(found["nightly"]?["what"]?.string?.hasPrefix("failed, exit 9 at ") == true)
        try await runs.finish(try await runs.start(nightly), as: .succeeded)
        #expect(try await items(cluster).isEmpty)
        try await cluster.end()
    }

    @Test func `is a job that no node may run, as soon as it is due`() async throws {
        let cluster = try await MasterCluster()
        let node = try await cluster.openMember("n1")
        await node.join()
        let cellar: Value = ["tags": ["room": "cellar"]]
        let spec: Value = ["shell": "true", "schedule": "@every 1s", "where": cellar]
        try await cluster.makeJob("lonely", spec)
        try await cluster.makeJob(
            "later",
            ["shell": "true", "schedule": "0 0 29 2 *", "where": cellar]
        )
        try await cluster.makeJob("by-hand", ["shell": "true", "where": cellar])
        try await requireEventually { try await items(cluster)["lonely"] != nil }
        try await requireEventually {
            let words = try await items(cluster)["lonely"]?["what"]?.string ?? ""
            return words.hasPrefix("due since ")
                && words.hasSuffix(
                    "no node can run it: n1 does not match the job's where field: room=cellar"
                )
        }
        // The other two jobs have no eligible node either, but neither is due yet.
        #expect(try await items(cluster).keys.sorted() == ["lonely"])
        let lonely = try #require(try await items(cluster)["lonely"])
        #expect(lonely.text("hint") == "rota why lonely --at " + lonely.text("instant"))
        // A manual start makes `by-hand` due as well.
        #expect(try await cluster.ask("POST", "/v1/jobs/by-hand/runs").status == 201)
        #expect(try await items(cluster).keys.sorted() == ["by-hand", "lonely"])
        await node.gossip.leave()
        try await cluster.end()
    }

    @Test func `is a run that keeps its job from starting again`() async throws {
        let cluster = try await MasterCluster()
        let node = try await cluster.openMember("n1")
        await node.join()
        try await requireEventually { try await cluster.snapshot(of: "n1")?["state"] == "alive" }
        let runs = try await TestRuns(cluster)
        let spec: Value = ["shell": "sleep 900", "schedule": "@every 100ms"]
        let hang = try await cluster.makeJob("hang", spec)
        let grants = try await runs.start(hang)
        #expect(try await items(cluster)["hang"] == nil)
        // The next 1,000 scheduled times are skipped, because the first run is still open.
        #expect(try await runs.start(hang, 1_000).isEmpty)
        let run = try #require(grants.first?.run)
        try await requireEventually {
            try await items(cluster)["hang"]?["hint"] == .string("rota run kill \(run)")
        }
        let words = try await items(cluster)["hang"]?["what"]?.string ?? ""
        #expect(words.hasPrefix("running since ") && words.contains("overlap=forbid"))
        try await runs.finish(grants, as: .succeeded)
        #expect(try await items(cluster)["hang"] == nil)
        await node.gossip.leave()
        try await cluster.end()
    }

    @Test func `is a host whose disk is full`() async throws {
        let cluster = try await MasterCluster()
        let node = try await cluster.openMember("n1")
        await node.join()
        await node.gossip.setFlags(.diskFull)
        try await requireEventually {
            let summary = try await cluster.ask("GET", "/v1/cluster").document
            return summary["attention"]?.array?.contains { item in
                item["what"]?.string?.hasPrefix("n1: its disk is full") == true
            } == true
        }
        await node.gossip.leave()
        try await cluster.end()
    }

    @Test func `is a host that lacks a job's time zone`() async throws {
        let cluster = try await MasterCluster()
        let node = try await cluster.openMember("n1")
        await node.join()
        try await cluster.makeJob(
            "west",
            ["shell": "true", "schedule": "@every 1s", "time_zone": "America/Los_Angeles"]
        )
        await node.gossip.setZoneData("2026a", missing: ["America/Los_Angeles", "US/Pacific"])
        // US/Pacific is an old name, which is in a separate package from America/Los_Angeles.
        let words = "n1: it has no time zone US/Pacific: install tzdata-legacy"
        try await requireEventually {
            let summary = try await cluster.ask("GET", "/v1/cluster").document
            return summary["attention"]?.array?.contains { $0["what"] == .string(words) } == true
        }
        try await requireEventually { try await items(cluster)["west"] != nil }
        let why = try await cluster.ask("GET", "/v1/jobs/west/why").document["text"]?.array ?? []
        #expect(
            why.compactMap(\.string).contains {
                $0.contains("not eligible: n1 has no time zone America/Los_Angeles: install tzdata")
            },
            "\(why)"
        )
        await node.gossip.leave()
        try await cluster.end()
    }
}
