import Testing
import TestSupport

@testable import ClusterSimulator

/// These test the simulator rather than Rota, and take minutes, so `make test-e2e` runs them.
@Suite struct `The checks` {
    /// The ones that are found at once; `simulate-cluster mutants` tries all.
    @Test(
        .tags(.randomized),
        arguments: [
            Mutant.cursorNotCompared, .fenceNotRaised, .finishWithoutFence, .unknownIsRefused,
            .unknownIsRead, .overlapIsLocal, .onlyFirstClaims, .silentSkip, .noTakeover,
        ]
    )
    func `notice a mistake made on purpose`(_ mutant: Mutant) {
        #expect(MutationGate.find(mutant) != nil, "\(mutant.rawValue)")
    }

    /// A refusal that is final takes some twenty seeds, and is left to `simulate-cluster mutants`.
    @Test(
        .tags(.randomized),
        arguments: [
            Mutant.retryGuessed, .partForWhole, .sendingForgotten, .deadlineIgnored,
            .courierUnfenced,
        ]
    )
    func `notice a mistake in sending alerts`(_ mutant: Mutant) {
        #expect(MutationGate.find(mutant)?.violation.invariant.hasPrefix("A") == true)
    }

    @Test(
        .tags(.randomized),
        arguments: [Mutant.retryIsNewInstant, .againLeavesFollowers, .backfillSideBySide]
    )
    func `notice a mistake in repairing a chain`(_ mutant: Mutant) {
        #expect(MutationGate.find(mutant)?.violation.invariant.hasPrefix("R") == true)
    }

    @Test(
        .tags(.randomized),
        arguments: zip(
            [Mutant.cancelByEarlierLook, .lostTimerReturned, .timersNotAudited],
            ["T2", "T1", "T3"]
        )
    )
    func `notice a mistake with timers`(_ mutant: Mutant, rule: String) {
        #expect(MutationGate.find(mutant)?.violation.invariant == rule)
    }
}
