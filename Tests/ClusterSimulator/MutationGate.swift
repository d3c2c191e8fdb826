// Counts the seeds that are needed to detect each injected bug.

/// Runs mutants until a check notices them.
package enum MutationGate {
    /// Where a mutant was found.
    package struct Detection: Sendable {
        package let seed: UInt64
        package let violation: Violation
    }

    /// How many seeds a mutant may take; more would mean that the checks are too weak.
    package static func bound(of mutant: Mutant) -> UInt64 { 60 }

    /// The faults that a mutant needs in order to show; each seed draws others too.
    package static func needed(for mutant: Mutant) -> [Trouble] {
        switch mutant {
        case .cursorNotCompared: [.pause, .cutPeers, .members]
        case .recordsInsteadOfCursor: [.pause, .cutPeers, .members, .clock]
        case .trustFromAnswer: [.points, .slowStore]
        case .expireWithoutBeat: [.points, .slowStore]
        case .fenceNotRaised: [.crash]
        case .finishWithoutFence, .lateReportDropped: [.pause, .cutStore]
        case .newIDForUnknown, .unknownIsRefused: [.calls]
        case .unknownIsRead: [.failover, .calls]
        case .editWithoutEras: [.edits]
        case .masterClockBelieved: [.edits, .masterClock]
        case .overlapIsLocal: [.cutPeers, .crash, .pause]
        case .onlyFirstClaims: [.cutStore]
        case .historyIgnored: [.rollback]
        case .sessionReused: [.crash]
        case .suspendNotCounted: [.suspend, .points]
        case .zonesDiffer: []
        case .staleRevisionTaken: [.edits, .delay]
        case .bodyNotCompared: [.forgery]
        case .deadSessionClaims: [.points, .narrow]
        case .startWithoutTrust, .unstartedRunLost: [.pause, .points]
        case .futureTaken: [.wildClock]
        case .queueDropped: []
        case .silentSkip: [.power]
        case .noTakeover: [.crash]
        case .followUpApart, .partCountedTwice: [.flows]
        case .poolCheckedBefore: [.flows, .slowStore]
        case .startsByTwoClocks: [.quickRetries]
        case .retryGuessed: [.alerts, .crash, .power]
        case .partForWhole: [.alerts, .flows]
        case .refusalIsFinal: [.alerts]
        case .sendingForgotten: [.alerts, .crash, .points]
        case .deadlineIgnored, .notifierUnfenced: [.alerts, .pause, .points]
        case .retryIsNewInstant, .againLeavesFollowers, .backfillSideBySide: [.repairs]
        case .outageEndsAll: [.storeAway]
        case .outageEndsNone: [.cutStore, .settings]
        case .deadlineBeforeExit, .lateFailureIgnored: [.pause]
        case .stoppedTakenForUnknown: [.cutStore, .settings]
        case .outageNotExtended, .promiseAssumed, .peerListIgnored: [.outages, .settings]
        case .oneWindowOfStarts: [.settings]
        case .jitterMovesAtOnce: [.settings, .edits]
        case .cancelByEarlierLook, .groupLimitExceeded: [.timers]
        case .lostTimerReturned, .timersNotAudited: [.timers, .crash]
        }
    }

    /// Returns a seed that detects `mutant`, or `nil` if none up to `limit` does.
    ///
    /// Seeds are tried from 1 upwards, except that `first` comes before all others.
    package static func find(
        _ mutant: Mutant,
        limit: UInt64? = nil,
        tryingFirst first: UInt64 = 1
    ) -> Detection? {
        let seeds = 1...(limit ?? bound(of: mutant))
        for seed in seeds.filter({ $0 == first }) + seeds.filter({ $0 != first }) {
            let needed = Self.needed(for: mutant)
            let plain = needed.contains(.alerts) ? .withAlerts(seed: seed) : Scenario(seed: seed)
            // These mutants show in outages, where most other faults would excuse what they do.
            let needsNoOtherFault = mutant == .outageEndsNone || needed.contains(.outages)
            // These faults are used only if the mutant needs them, even if the seed draws them.
            let leftOut: [Trouble] = [.blackout, .flows, .quickRetries]
            let drawn = needsNoOtherFault ? [] : plain.troubles.filter { !leftOut.contains($0) }
            let troubles = Trouble.allCases.filter { drawn.contains($0) || needed.contains($0) }
            let outcome = Scenario(seed: seed, troubles: troubles, mutant: mutant, hours: 1).run()
            guard let violation = outcome.violations.first else { continue }
            // The violation counts only if the same scenario passes without the mutant.
            let sound = Scenario(seed: seed, troubles: troubles, hours: 1).run(
                until: outcome.milliseconds
            )
            guard sound.violations.isEmpty else { continue }
            return Detection(seed: seed, violation: violation)
        }
        return nil
    }
}
