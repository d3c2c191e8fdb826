import TestSupport
import Testing

@testable import ClusterSimulator

@Suite struct `The diagnosis of waiting starts` {
    @Test(.tags(.randomized))
    func `is correct whenever a start is refused or not tried`() {
        var confirmed: Set<String> = []
        for seed: UInt64 in 0..<9 {
            let outcome = DiagnosisScenario(seed: seed).run()
            #expect(outcome.violations == [], "seed \(seed)")
            confirmed.formUnion(outcome.confirmed)
        }
        let expected: Set = [
            "awaits-run", "awaits-pool", "awaits-rate", "awaits-quota", "awaits-cooldown",
            "awaits-chain", "awaits-able-node", "awaits-slot", "awaits-share",
        ]
        #expect(expected.subtracting(confirmed) == [])
    }

    @Test func `is correct beside 10,000 waiting starts of another job`() {
        let outcome = DiagnosisScenario(seed: 4, backlog: 10_000).run()
        #expect(outcome.violations == [] && outcome.confirmed.count > 4)
    }

    @Test(arguments: DiagnosisScenario.Mistake.allCases)
    func `is detected as wrong after an injected bug`(_ mistake: DiagnosisScenario.Mistake) {
        // That bug reads only the oldest 1,000 starts, so it needs a longer backlog to show.
        let backlog = mistake == .oldestStartsOnly ? 1_500 : 0
        // Seed 0 gives one node with only two slots, and seed 7 two nodes with eight each.
        let seed: UInt64 = mistake == .slotsIgnored ? 0 : 7
        #expect(
            DiagnosisScenario(seed: seed, backlog: backlog, mistake: mistake).run().violations != []
        )
    }
}
