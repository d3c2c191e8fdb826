// Which nodes compete for runs, as one of them sees it.

import Gossip
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct `The set of competing nodes` {
    private func member(
        _ name: String,
        _ role: MemberRole = .node,
        _ state: MemberState = .alive
    ) -> Member {
        var member = Member(
            name: NodeName(name),
            role: role,
            address: PeerAddress("127.0.0.1:1"),
            version: MemberVersion(bootEpoch: 1, incarnation: 0, state: state)
        )
        member.clockOffset = .seconds(3)
        member.roundTrip = .seconds(2)
        return member
    }

    @Test func `loses a node without a session only after ten seconds`() {
        let time = { MonotonicInstant(sinceBoot: .seconds($0 as Int)) }
        var conditions = NodeHealth.Conditions()
        #expect(!conditions.hasLostSession(at: time(100)))
        conditions.untrustedSince = time(100)
        #expect([109, 110].map { conditions.hasLostSession(at: time($0)) } == [false, true])
    }

    @Test func `has the live nodes, and each node's own view of its health prevails`() {
        let members = [
            member("n1"), member("n2"), member("n3", .node, .suspect), member("m1", .master),
        ]
        var conditions = NodeHealth.Conditions()
        conditions.isStale = true
        conditions.isClockSkewed = true
        conditions.isRunnerUnresponsive = true
        let candidates = members.candidates(
            NodeName("n1"),
            isDraining: true,
            conditions: conditions
        )
        // The suspect node and the master do not compete. The conditions apply only to n1.
        #expect(candidates.map(\.name.text) == ["n1", "n2"])
        #expect(candidates.map(\.isDraining) == [true, false])
        #expect(candidates.map(\.isStale) == [true, false])
        #expect(candidates.map(\.isRunnerUnresponsive) == [true, false])
        #expect(candidates.map(\.isClockSkewed) == [true, false])
        // A peer's offset of 3 s is reduced by half the round trip of 2 s. A node's own is zero.
        #expect(candidates.map(\.clockOffset) == [.zero, .seconds(2)])
    }
}
