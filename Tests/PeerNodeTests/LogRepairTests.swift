// When a log is copied again, and to which nodes.

import Gossip
import LogSink
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct LogRepairTests {
    private let run = RunID("R")

    private func holdings(_ word: Substring) -> Holdings {
        switch word {
        case "all": Holdings(lengths: [run: LogLength(end: 9, isComplete: true)])
        case "open": Holdings(lengths: [run: LogLength(end: 9, isComplete: false)])
        case "cut": Holdings(lengths: [run: LogLength(end: 4, isComplete: true)])
        case "full": Holdings(fullThrough: Instant(unixSeconds: 50))
        case "full-of-older": Holdings(fullThrough: Instant(unixSeconds: 49))
        default: Holdings()
        }
    }

    @Test(
        arguments: [
            ("none all", 1, 0, ""), ("none none", 1, 1, "0"), ("none none none", 2, 2, "01"),
            ("all none none", 2, 1, "1"), ("open none", 1, 1, "0"), ("cut none", 1, 1, "1"),
            ("full full-of-older", 2, 2, "1"), ("all all none", 1, 0, ""), ("", 1, 1, ""),
        ] as [(String, Int, Int, String)]
    )
    func `a log goes to the first nodes that can take it, if it has too few holders`(
        words: String,
        wanted: Int,
        shortfall: Int,
        targets: String
    ) {
        let answers = words.split(separator: " ").enumerated().map {
            (node: NodeName("\($0.offset)"), holdings: holdings($0.element))
        }
        for answer in answers { #expect(Holdings(answer.holdings.value) == answer.holdings) }
        for waits in [false, true] {
            let decision = HolderSurvey(wanted: wanted, answers: answers, awaitsCandidate: waits)
                .decide(
                    run,
                    length: LogLength(end: 9, isComplete: true),
                    time: Instant(unixSeconds: 50)
                )
            #expect(decision.shortfall == shortfall)
            #expect(decision.targets.map(\.text).joined() == (waits ? "" : targets))
        }
    }

    private func candidates(
        _ state: MemberState,
        isTransient: Bool = false,
        epoch: UInt64 = 1
    ) -> HolderCandidates {
        let member = Member(
            name: NodeName("n2"),
            role: .node,
            address: PeerAddress(""),
            tags: isTransient ? [Member.transientTag: "yes"] : [:],
            version: MemberVersion(bootEpoch: epoch, incarnation: 0, state: state)
        )
        return HolderCandidates(for: NodeName("n1"), among: [member])
    }

    @Test(arguments: MemberState.allCases)
    func `only a node that may return is waited for`(state: MemberState) {
        #expect(candidates(state).hasAbsent == (state != .alive))
        #expect(candidates(state, isTransient: true).hasAbsent == (state == .suspect))
    }

    @Test func `holders are counted after each change, and changes do not extend a wait`() {
        let at = { (seconds: Int) in MonotonicInstant(sinceBoot: .seconds(seconds)) }
        let (alive, away) = (candidates(.alive), candidates(.left))
        var schedule = RepairSchedule(grace: .seconds(300))
        #expect(schedule.isDue(with: alive, at: at(0)))
        schedule.record(alive, isFinished: true, at: at(0))
        #expect(!schedule.isDue(with: alive, at: at(3_599)))
        #expect(schedule.isDue(with: alive, at: at(3_600)))
        #expect(schedule.isDue(with: candidates(.alive, epoch: 2), at: at(1)))
        schedule.record(away, isFinished: false, at: at(10))
        #expect(!schedule.isDue(with: away, at: at(39)) && schedule.isDue(with: away, at: at(40)))
        schedule.record(alive, isFinished: false, at: at(200))
        #expect(schedule.waitsForAbsent(at: at(309)) && !schedule.waitsForAbsent(at: at(310)))
        schedule.record(alive, isFinished: true, at: at(310))
        #expect(schedule.waitsForAbsent(at: at(999)))
    }
}
