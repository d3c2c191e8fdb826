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
        func eligible(_ doubts: NodeHealth.Conditions) -> [String] {
            let candidates = members.candidates(
                NodeName("b"),
                isDraining: false,
                conditions: doubts
            )
            return Eligibility(of: terms, among: candidates).eligible.map(\.name.text)
        }
        var doubts = NodeHealth.Conditions()
        doubts.isClockSkewed = true
        #expect(eligible(doubts) == ["a", "c"])
        doubts.areClocksSplit = true
        #expect(eligible(doubts) == ["a", "b", "c"])
    }

    @Test func `a list is stale once it has lagged for the timeout, until it catches up`() {
        var freshness = Freshness(timeout: .seconds(2))
        func news(_ isLevel: Bool, _ seconds: Int) -> Bool? {
            freshness.update(
                isCaughtUp: isLevel,
                at: MonotonicInstant(sinceBoot: .seconds(seconds))
            )
        }
        #expect(news(false, 1) == nil && news(true, 2) == nil)
        #expect(news(false, 3) == nil && news(false, 4) == nil)
        #expect(news(false, 5) == true && news(false, 9) == nil)
        #expect(news(true, 10) == false && news(true, 11) == nil)
    }
}
