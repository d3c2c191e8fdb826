import API
import JobList
import Documents
import Foundation
import Gossip
import HTTPClient
import LockLease
import MemberAPI
import Platform
import Sealing
import TestSupport
import Testing
import Vocabulary

@testable import Master
@testable import Membership

@Suite(.tags(.integration), .serialized)
struct `Members in a master's report` {
    /// A member is reported once it lags by more than 10 revisions, so the test commits 12.
    @Test func `are healthy, or listed with their problems`() async throws {
        let cluster = try await MasterCluster()
        let (healthy, failing) = (
            try await cluster.openMember("n1"), try await cluster.openMember("n2")
        )
        for member in [healthy, failing] { await member.join() }
        try await requireEventually { try await cluster.snapshot(of: "n2")?["is_current"] == true }
        // As if its disk had failed, its copy of the job list gets no further changes.
        await failing.replica.close()
        await failing.gossip.setFlags([.draining, .stale])
        await failing.gossip.setZoneData("1999a")
        for number in 0..<12 {
            let edit = ObjectEdit(
                key: ObjectKey(tenant: "default", kind: .pool, name: "pool-\(number)"),
                expecting: .absent,
                uid: UID("pool-\(number)"),
                change: .put(body: Array("{}".utf8), policy: nil)
            )
            _ = try await cluster.store.commit([edit], id: RequestID("\(number)"), author: "li")
        }
        try await requireEventually {
            let troubles = try await cluster.snapshot(of: "n2")?["troubles"]?.array ?? []
            let current = try await cluster.snapshot(of: "n1")?["is_current"] == true
            return troubles.count == 3 && current
        }
        let head = try await cluster.store.pulse().head.revision
        let (_, summary) = try await cluster.ask("GET", "/v1/cluster/members")
        #expect(summary["seen_by"] == "m1")
        #expect(summary["troubles"] == 3)
        #expect(summary["revision"] == .string(head.description))
        #expect(summary["use"] == 1)  // The id of the cluster key in use.
        let items = summary["items"]?.array ?? []
        #expect(items.compactMap { $0["name"]?.string } == ["m1", "n1", "n2"])
        #expect(items.map { $0["troubles"]?.array?.count } == [0, 0, 3])
        #expect(items.allSatisfy { $0["state"] == "alive" })
        let troubles = items[2]["troubles"]?.array?.compactMap(\.string) ?? []
        #expect(troubles[0] == "its job list is out of date")
        #expect(troubles[1].hasPrefix("its job list is "))
        #expect(troubles[1].hasSuffix(" behind this master's"))
        let ours = ZoneInfoFiles.version
        #expect(troubles[2] == "its time zone data is version 1999a, but this master has \(ours)")
        #expect((items[2]["behind"]?.integer ?? 0) >= 12)
        #expect(items[2]["draining"] == true && items[1]["draining"] == false)
        #expect(items[1]["key"] == 1)
        let snapshot = await MemberSnapshot(cluster.master.context)
        var unheard = try #require(
            cluster.master.context.gossip.members.first { $0.name.text == "n1" }
        )
        unheard.position = .start
        unheard.isKnownIndirectly = true  // Known only from others, so not reported as lagging.
        #expect(snapshot.incidents(of: unheard).isEmpty)
        let findings = FleetChecks.of(unheard, clockOffset: nil, lag: snapshot.lag(of: unheard))
        #expect(findings.contains(.ok(.replica, "it has not reported its job list revision yet")))
        // A member that has left no longer counts as a problem.
        await failing.gossip.leave()
        try await requireEventually { try await cluster.snapshot(of: "n2")?["state"] == "left" }
        #expect(try await cluster.ask("GET", "/v1/cluster/members").document["troubles"] == 0)
        await healthy.gossip.leave()
        try await cluster.end()
    }

    @Test(arguments: [
        // A clock is skewed if it is more than 250 ms off, and out if more than 1 s.
        (0, "ok"), (250, "ok"), (-250, "ok"), (251, "skewed"), (-251, "skewed"), (1_000, "skewed"),
        (1_001, "out"), (-1_001, "out"),
    ])
    func `have a clock status that depends on their offset`(milliseconds: Int, word: String) {
        #expect(MemberSnapshot.clock(.milliseconds(milliseconds)).word == word)
    }

    @Test func `can be excluded from a new key only after they have left`() async throws {
        let cluster = try await MasterCluster()
        let excluded = try await cluster.openMember("n1")
        await excluded.keys.sync()
        await excluded.join()
        try await requireEventually { try await cluster.snapshot(of: "n1")?["state"] == "alive" }
        func recipients() async throws -> [String] {
            guard let record = try await cluster.store.object(EncryptedRing.key) else { return [] }
            return try EncryptedRing(body: record.body).recipients.keys.map(\.text).sorted()
        }
        func add(_ forget: [Value]) async throws -> (status: Int, document: Value) {
            let body: Value = forget.isEmpty ? [:] : ["forget": .array(forget)]
            return try await cluster.ask("POST", "/v1/cluster/keys", body)
        }
        // The cluster begins with key 1, so this adds key 2.
        #expect(try await add([]).status == 201)
        #expect(try await recipients() == ["m1", "n1"])

        let refused = try await add(["n1"])
        #expect(refused.status == 409)
        #expect(
            refused.document["detail"]?.string
                == "Cannot forget n1 (withhold the new key from it) while it is in the cluster; "
                + "stop it first."
        )
        #expect(try await recipients() == ["m1", "n1"])

        await excluded.gossip.leave()
        try await requireEventually { try await cluster.snapshot(of: "n1")?["state"] == "left" }
        let second = try await add(["n1", "never-heard-of"])
        // Key 2 is still unused, but n1 has received it, so a new key is made.
        #expect(second.status == 201)
        #expect(second.document["id"] == 3)
        #expect(try await recipients() == ["m1"])
        let gone = try await cluster.store.object(MemberDocument.key(of: NodeName("n1")))
        #expect(gone?.isDeleted == true)
        // Repeating the request makes no further key.
        let third = try await add(["n1"])
        #expect(third.status == 200)
        #expect(third.document["id"] == 3)
        try await cluster.end()
    }
}
