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
        var doubts = NodeHealth.Conditions()
        #expect(!doubts.hasLostSession(at: time(100)))
        doubts.untrustedSince = time(100)
        #expect([109, 110].map { doubts.hasLostSession(at: time($0)) } == [false, true])
    }

    @Test func `has the live nodes, and each node's own view of its health prevails`() {
        let members = [
            member("n1"), member("n2"), member("n3", .node, .suspect), member("m1", .master),
        ]
        var doubts = NodeHealth.Conditions()
        doubts.isStale = true
        doubts.isClockSkewed = true
        doubts.isRunnerUnresponsive = true
        let race = members.candidates(NodeName("n1"), isDraining: true, conditions: doubts)
        #expect(race.map(\.name.text) == ["n1", "n2"])
        #expect(race.map(\.isDraining) == [true, false])
        #expect(race.map(\.isStale) == [true, false])
        #expect(race.map(\.isRunnerUnresponsive) == [true, false])
        #expect(race.map(\.isClockSkewed) == [true, false])
        // Half the round trip is uncertainty; its own clock has none.
        #expect(race.map(\.clockOffset) == [.zero, .seconds(2)])
    }
}
