import TestSupport
import Testing

@testable import ClusterSimulator

/// A sample of what `simulate-cluster judge` runs for many seeds.
@Suite struct `The list of problems, checked independently` {
    static let faults = LastingFault.all.filter { $0.failureMode == .stalls || $0.call == .finish }

    @Test(.tags(.randomized), arguments: faults)
    func `is not empty while work is overdue, and is empty after the repair`(_ fault: LastingFault)
    {
        let outcome = JudgedScenario(seed: 1, fault: fault).run()
        #expect(outcome.violations == [])
        if [.claim, .pendingStarts, .finish].contains(fault.call) { #expect(outcome.wasOverdue) }
    }

    @Test func `stays empty in a busy and healthy cluster`() {
        let outcome = JudgedScenario(seed: 2, fault: nil).run()
        #expect(outcome.violations == [] && outcome.doneCount > 200)
    }

    @Test func `is detected as wrong if it lists only known causes`() {
        let scenario = JudgedScenario(
            seed: 1,
            fault: LastingFault(call: .pendingStarts, failureMode: .stalls),
            listsOverdueWork: false
        )
        // J1 is violated when work is overdue and no problem is listed or no alert is open.
        #expect(scenario.run().violations.map(\.invariant) == ["J1"])
    }
}
