// What is known of a member before it has sent its own status.

import Testing
import Vocabulary

@testable import Gossip

@Suite struct IndirectMemberTests {
    private let name = NodeName("n1")
    private var roster = Roster(tuning: GossipTuning())

    private var isKnownIndirectly: Bool? { roster[name]?.member.isKnownIndirectly }

    private mutating func sendEvent(life: UInt64, incarnation: UInt32) {
        let standing = MemberVersion(bootEpoch: life, incarnation: incarnation, state: .alive)
        let member = Member(name: name, role: .node, address: PeerAddress("a"), version: standing)
        let statement = Statement(member, by: NodeName("n2"))
        _ = roster.merge(statement, at: MonotonicInstant(sinceBoot: .seconds(1)))
    }

    @Test mutating func `each restart of a member is unconfirmed until it sends its own status`() {
        for life: UInt64 in 1...2 {
            sendEvent(life: life, incarnation: 0)
            sendEvent(life: life, incarnation: 1)
            #expect(isKnownIndirectly == true)
            roster.recordStatus(Sender(name: name, bootEpoch: life, position: .start))
            sendEvent(life: life, incarnation: 2)
            #expect(isKnownIndirectly == false)
        }
    }
}
