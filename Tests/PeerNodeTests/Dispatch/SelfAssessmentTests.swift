// When a node distrusts its own clock or its own list, and what follows.

import Gossip
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct `A node's self-assessment` {
    @Test func `no node is excluded if no clocks agree, even one that has not reported yet`() {
        let members = ["a", "b", "c"].map { name in
            Member(
                name: NodeName(name),
                role: .node,
                address: PeerAddress("10.0.0.1:7900"),
                version: MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
            )
        }
        let terms = Eligibility.Requirements(of: JobSpec(task: .shell(ShellTask(command: "true"))))
        func eligible(_ conditions: NodeHealth.Conditions) -> [String] {
            let candidates = members.candidates(
                NodeName("b"),
                isDraining: false,
                conditions: conditions
            )
            return Eligibility(of: terms, among: candidates).eligible.map(\.name.text)
        }
        var conditions = NodeHealth.Conditions()
        conditions.isClockSkewed = true
        #expect(eligible(conditions) == ["a", "c"])
        conditions.areClocksSplit = true
        #expect(eligible(conditions) == ["a", "b", "c"])
    }

    @Test func `a list is stale once it has lagged for the timeout, until it catches up`() {
        var freshness = Freshness(timeout: .seconds(2))
        // Returns whether the list is stale, or `nil` if that has not changed.
        func staleness(isCaughtUp: Bool, _ seconds: Int) -> Bool? {
            freshness.update(
                isCaughtUp: isCaughtUp,
                at: MonotonicInstant(sinceBoot: .seconds(seconds))
            )
        }
        #expect(staleness(isCaughtUp: false, 1) == nil && staleness(isCaughtUp: true, 2) == nil)
        #expect(staleness(isCaughtUp: false, 3) == nil && staleness(isCaughtUp: false, 4) == nil)
        #expect(staleness(isCaughtUp: false, 5) == true && staleness(isCaughtUp: false, 9) == nil)
        #expect(staleness(isCaughtUp: true, 10) == false && staleness(isCaughtUp: true, 11) == nil)
    }
}
