// How a node learns which tenants it serves, and which node sends the messages of the others.

import Gossip
import Messages
import Runner
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct `The tenants that a node serves` {
    @Test func `follow its rule, and stay while that cannot be read`() throws {
        let folder = try TestFolder()
        var host = RunnerHost()
        host.rulePath = try folder.write("serve shop bank", to: "rule")
        let watch = TenantWatch(host)
        // `refresh()` rereads the rule, and returns whether the capabilities have changed.
        #expect(watch.served.tagValue == "bank,shop" && !watch.refresh())
        try folder.write("serv shop", to: "rule")  // The typo makes the rule unreadable.
        #expect(!watch.refresh() && watch.served.tagValue == "bank,shop")
        // An empty file does not lift the restriction until a grace period has passed.
        try folder.write("", to: "rule")
        #expect(!watch.refresh() && watch.served.tagValue == "bank,shop")
        // A valid rule without `serve` serves all tenants.
        try folder.write("user backup", to: "rule")
        #expect(watch.refresh() && watch.served == .all)
    }

    @Test func `get a Kubernetes cluster only while its probes succeed`() throws {
        let folder = try TestFolder()
        var host = RunnerHost()
        host.rulePath = try folder.write("cluster a kubeconfig /a\nnamespace a/shop", to: "rule")
        let watch = TenantWatch(host)
        #expect(watch.capabilities.clusters.isEmpty)
        for isReachable in [true, false] {
            watch.record("a", isReachable: isReachable)
            #expect(watch.refresh() && watch.capabilities.clusters == (isReachable ? ["a"] : []))
        }
    }

    @Test func `decide which nodes relay a message, in an order that rotates with each try`() {
        func member(_ name: String, _ tenants: String?, _ state: MemberState = .alive) -> Member {
            var member = Member(
                name: NodeName(name),
                role: name.hasPrefix("m") ? .master : .node,
                address: PeerAddress("127.0.0.1:1"),
                version: MemberVersion(bootEpoch: 1, incarnation: 0, state: state)
            )
            member.httpAddress = "127.0.0.1:1"
            member.tags[ServedTenants.tag] = tenants
            return member
        }
        // Only n2 and n4 are live nodes that serve "shop"; a node without the tag serves all.
        let members = [
            member("n4", nil), member("n1", "bank"), member("n2", "bank,shop"),
            member("n3", "shop", .failed), member("m1", nil),
        ]
        var message = Message(
            key: [],
            tenant: "shop",
            to: MessageAddress(channel: "ops", recipient: ""),
            MessageDocument(),
            at: .epoch
        )
        #expect(
            MessageRelay.relayNodes(of: message, among: members).map(\.name.text) == ["n2", "n4"]
        )
        message.tries = 3  // The list is rotated by 3 modulo 2 places.
        #expect(
            MessageRelay.relayNodes(of: message, among: members).map(\.name.text) == ["n4", "n2"]
        )
        #expect(MessageRelay.relayNodes(of: message, among: [members[1]]).isEmpty)
    }
}
