import API
import HTTPService
import LockLease
import MemberAPI
import Membership
import Operations
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// With their other fields, only two items that contain this text fit in a page.
private let thirdOfPage = String(repeating: "x", count: PageLimits.bytes / 3)

@Suite(.tags(.integration))
struct `Pages of members and starts` {
    @Test func `of starts end at the byte limit, and say that there are more`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let job = ObjectKey(tenant: "default", kind: .job, name: "a")
        for _ in 0..<3 {
            _ = try await cluster.store.addManualStart(job, id: .random, author: thirdOfPage)
        }
        for path in ["/v1/triggers", "/v1/triggers?job=a"] {
            let page = try await cluster.ask("GET", path).document
            #expect(page.items("items").count == 2)
            // A list of starts has no cursor, so only `more` shows that it was cut short.
            #expect(page["more"] == true && page["next"] == .null)
        }
        try await cluster.end()
    }

    @Test func `of members end at the byte limit, and have no default count limit`() {
        func page(of names: [String], troubles: [String] = []) -> ListPage<Encoded<MemberView>> {
            let members = names.map { name in
                MemberView { member in
                    member.gossiped.name = NodeName(name)
                    member.incidents = troubles
                }
            }
            return PageQuery().page(of: members)
        }
        let large = page(of: ["a", "b", "c"], troubles: [thirdOfPage])
        #expect(large.items.count == 2 && large.next == "b")
        let many = page(of: (1_000..<2_500).map { "n\($0)" })
        #expect(many.items.count == 1_500 && many.next == nil)
    }

    @Test func `of members continue after their cursor`() async throws {
        let cluster = try await MasterCluster()
        let node = try await cluster.openMember("n1")
        await node.join()
        try await requireEventually { try await cluster.snapshot(of: "n1") != nil }
        for path in ["/v1/nodes", "/v1/cluster/members", "/v1/cluster/views"] {
            let first = try await cluster.ask("GET", path + "?limit=1").document
            #expect(first.column("name") == ["m1"] && first["next"] == "m1", "\(path)")
            let second = try await cluster.ask("GET", path + "?limit=1&cursor=m1").document
            #expect(second.column("name") == ["n1"] && second["next"] == .null, "\(path)")
        }
        await node.gossip.leave()
        try await cluster.end()
    }
}
