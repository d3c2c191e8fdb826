import TestSupport
import Testing

@testable import ClusterSimulator

/// These test the simulator rather than Rota, so `make test-e2e` runs them.
@Suite struct `The checks` {
    /// Each mistake, how the name of the rule that it breaks must begin, and a seed that finds it.
    ///
    /// A seed that is out of date only makes the test slower. `simulate-cluster mutants` prints the
    /// current ones, and also tries the mistakes that are not listed here.
    ///
    /// The rules are listed in `contributing/simulation.md`; an empty prefix accepts any rule.
    static let mistakes: [(Mutant, String, UInt64)] = [
        (.cursorNotCompared, "", 1),
        (.fenceNotRaised, "", 1),
        (.finishWithoutFence, "", 1),
        (.unknownIsRefused, "", 1),
        (.unknownIsRead, "", 1),
        (.overlapIsLocal, "", 1),
        (.onlyFirstClaims, "", 1),
        (.silentSkip, "", 1),
        (.noTakeover, "", 2),
        (.unstartedRunLost, "I22", 2),
        (.lateReportDropped, "I23", 9),
        (.outageEndsAll, "I24", 1),
        (.outageEndsNone, "I9", 4),
        (.deadlineBeforeExit, "I25", 1),
        (.lateFailureIgnored, "I23", 56),
        (.stoppedTakenForUnknown, "I27", 3),
        (.outageNotExtended, "I26", 2),
        (.promiseAssumed, "I9", 4),
        (.peerListIgnored, "I9", 2),
        (.oneWindowOfStarts, "I21", 1),
        (.jitterMovesAtOnce, "I1", 1),
        (.retryGuessed, "A", 1),
        (.retryIsNewInstant, "R", 1),
        (.againLeavesFollowers, "R", 1),
        (.lostTimerReturned, "T1", 2),
        (.timersNotAudited, "T3", 1),
        (.groupLimitExceeded, "T6", 1),
    ]

    @Test(.tags(.randomized), arguments: mistakes)
    func `detect an injected bug`(_ mutant: Mutant, rule: String, seed: UInt64) throws {
        let find = try #require(MutationGate.find(mutant, tryingFirst: seed))
        #expect(find.violation.invariant.hasPrefix(rule))
    }
}
