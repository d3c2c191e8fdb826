import TestSupport
import Testing

@testable import ClusterSimulator

/// A sample of what `make sim-cluster` runs for hours.
@Suite struct `Whole clusters under seeded random faults` {
    @Test(.tags(.randomized))
    func `start nothing twice, lose nothing and are on time, whatever happens`() {
        for seed in 500_001...500_010 as ClosedRange<UInt64> {
            let scenario = Scenario(seed: seed, hours: 1)
            let outcome = scenario.run()
            #expect(outcome.violations.isEmpty, "\(scenario.command)")
        }
    }

    @Test(.tags(.randomized))
    func `are deterministic for a given seed`() {
        let outcomes = [3, 4, 5].map { Scenario(seed: $0, hours: 1).run() }
        #expect(outcomes == [3, 4, 5].map { Scenario(seed: $0, hours: 1).run() })
        #expect(outcomes[0].trace != outcomes[1].trace)
    }

    @Test(.tags(.randomized), arguments: 1...3 as ClosedRange<UInt64>)
    func `survive failovers, and prevent overlap when only some nodes lose the store`(seed: UInt64)
    {
        let scenario = Scenario(seed: seed, troubles: [.settings, .outages], hours: 1)
        #expect(scenario.run().violations.isEmpty, "\(scenario.command)")
    }

    @Test func `without faults write once per run`() {
        let outcome = Scenario(seed: 3, troubles: [], hours: 2).run()
        #expect(outcome.violations.isEmpty)
        #expect(outcome.starts > 100)
        // A won claim is the one write; at most 20% more claims may be sent in vain.
        #expect(Double(outcome.claims) <= 1.2 * Double(outcome.wonClaims))
    }

    @Test func `report an injected bug with its seed, its trace and how to reproduce it`() throws {
        let find = try #require(MutationGate.find(.cursorNotCompared))
        // Choose the same faults as `MutationGate.find` did, to repeat the scenario that it found.
        let drawn = Scenario(seed: find.seed).troubles.filter {
            ![.blackout, .flows, .quickRetries].contains($0)
        }
        let needed = MutationGate.needed(for: .cursorNotCompared)
        let scenario = Scenario(
            seed: find.seed,
            troubles: Trouble.allCases.filter { drawn.contains($0) || needed.contains($0) },
            mutant: .cursorNotCompared,
            hours: 1
        )
        let outcome = scenario.run(recordsTimeline: true)
        #expect(outcome.violations.first == find.violation)
        #expect(scenario.command.hasPrefix("simulate-cluster --seed \(find.seed) --troubles "))
        #expect(scenario.command.hasSuffix(" --mutant cursor-not-compared --hours 1"))
        // A timeline has at most 20 lines about the subject and 30 about the cluster.
        #expect((3...50).contains(outcome.timeline.count))
    }
}

/// A sample of what `make sim-alerts` runs for a thousand hours.
@Suite struct `Notifiers in whole clusters` {
    @Test(.tags(.randomized))
    func `list exactly the real problems, alert once, and report recovery correctly`() {
        var arrived = 0
        for seed in 600_001...600_004 as ClosedRange<UInt64> {
            let scenario = Scenario.withAlerts(seed: seed, hours: 1)
            let outcome = scenario.run()
            #expect(outcome.violations.isEmpty, "\(scenario.command)")
            #expect(outcome.alerts.compared > 0)
            arrived += outcome.alerts.arrived
        }
        #expect(arrived > 100)
    }

    @Test(.tags(.randomized))
    func `are deterministic for a given seed`() {
        let scenario = Scenario.withAlerts(seed: 7, hours: 1)
        #expect(scenario.run() == scenario.run())
    }
}

/// A sample of what `make sim-repairs` runs for a thousand hours.
@Suite struct `A chain that is repaired repeatedly` {
    @Test(.tags(.randomized))
    func `runs each step after its predecessor's last attempt, one scheduled time at a time`() {
        for seed in 700_001...700_003 as ClosedRange<UInt64> {
            let scenario = Scenario(seed: seed, adding: .repairs, hours: 1)
            let outcome = scenario.run()
            #expect(outcome.violations.isEmpty && outcome.repairs > 5, "\(scenario.command)")
        }
    }
}

/// A sample of what `make sim-timers` runs for hundreds of hours.
@Suite struct `Timers that are cancelled right at their time` {
    @Test(.tags(.randomized))
    func `start once or never, as their callers were told`() {
        for seed in 800_001...800_003 as ClosedRange<UInt64> {
            let scenario = Scenario(seed: seed, adding: .timers, hours: 1)
            let outcome = scenario.run()
            #expect(outcome.violations.isEmpty && outcome.timers > 100, "\(scenario.command)")
        }
    }
}

/// A sample of what `make sim-settings` runs for a thousand hours.
@Suite struct `Schedules whose fields are all edited` {
    @Test(.tags(.randomized))
    func `give each scheduled time one verdict`() {
        for seed in 1...2 as ClosedRange<UInt64> {
            let troubles: [Trouble] = [.settings, .edits, .cutStore, .storeAway]
            let scenario = Scenario(seed: seed, troubles: troubles, hours: 1)
            #expect(scenario.run().violations == [], "\(scenario.command)")
        }
    }
}
