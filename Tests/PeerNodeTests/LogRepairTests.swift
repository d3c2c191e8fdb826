// When a log is copied again, and to which nodes.

import Gossip
import LogSink
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct LogRepairTests {
    private let run = RunID("R")

    /// What a node reports about a log of 9 bytes, of tenant `a` and from the time 50.
    ///
    /// `all` is a complete copy, `open` an unfinished one, and `cut` a short one that is closed and
    /// cannot be continued. A `full` node would prune the log at once. The two other full nodes
    /// prune only older logs or another tenant's, and can take it. Any other word holds nothing.
    private func holdings(_ word: Substring) -> Holdings {
        switch word {
        case "all": Holdings(lengths: [run: LogLength(end: 9, isComplete: true)])
        case "open": Holdings(lengths: [run: LogLength(end: 9, isComplete: false)])
        case "cut": Holdings(lengths: [run: LogLength(end: 4, isComplete: true)])
        case "full":
            Holdings(cutoff: LogCutoff(tenant: "a", time: Instant(unixSeconds: 50)))
        case "full-of-older":
            Holdings(cutoff: LogCutoff(tenant: "a", time: Instant(unixSeconds: 49)))
        case "full-of-others":
            Holdings(cutoff: LogCutoff(tenant: "b", time: Instant(unixSeconds: 50)))
        default: Holdings()
        }
    }

    /// Each case has what the nodes hold, a word for each, and the number of holders wanted.
    ///
    /// It expects the number of missing holders, and the indices of the nodes that get a copy.
    @Test(
        arguments: [
            ("none all", 1, 0, ""), ("none none", 1, 1, "0"), ("none none none", 2, 2, "01"),
            ("all none none", 2, 1, "1"), ("open none", 1, 1, "0"), ("cut none", 1, 1, "1"),
            ("full full-of-older", 2, 2, "1"), ("all all none", 1, 0, ""), ("", 1, 1, ""),
            ("full full-of-others", 2, 2, "1"),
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
        // Each answer also survives encoding and decoding.
        for answer in answers {
            #expect(Holdings(answer.holdings.value) == answer.holdings)
        }
        // While an absent node may still return with the log, no copy is sent.
        for waits in [false, true] {
            let decision = HolderSurvey(wanted: wanted, answers: answers, awaitsCandidate: waits)
                .decide(
                    run,
                    length: LogLength(end: 9, isComplete: true),
                    time: Instant(unixSeconds: 50),
                    tenant: "a"
                )
            #expect(decision.shortfall == shortfall)
            #expect(decision.targets.map(\.text).joined() == (waits ? "" : targets))
        }
    }

    @Test func `a handover, which knows no tenant, also sends to a full node`() {
        let survey = HolderSurvey(wanted: 1, answers: [(NodeName("n2"), holdings("full"))])
        let length = LogLength(end: 9, isComplete: true)
        #expect(survey.decide(run, length: length, time: .epoch, tenant: nil).targets.count == 1)
    }

    /// Returns `count` nodes, of which the first `away` have left.
    private func nodes(_ count: Int, away: Int = 0) -> [Member] {
        (0..<count).map { index in
            let state: MemberState = index < away ? .left : .alive
            return Member(
                name: NodeName("n\(index)"),
                role: .node,
                address: PeerAddress(""),
                version: MemberVersion(bootEpoch: 1, incarnation: 0, state: state)
            )
        }
    }

    /// `sizes` has the number of nodes at the last repair, and then after each change.
    ///
    /// `left` is the number of logs that still lacked copies then. A repair is due if there were
    /// any, if a node was alone, if a node has gone, or if newcomers displace one of the eight
    /// candidates.
    @Test(
        arguments: [
            ([2, 3], 0, false), ([2, 3], 1, true), ([1, 2], 0, true), ([2, 3, 2], 0, true),
            ([9, 200], 0, true),
        ] as [([Int], Int, Bool)]
    )
    func `a join matters only if a holder is needed or lost`(sizes: [Int], left: Int, isDue: Bool) {
        let now = MonotonicInstant(sinceBoot: .zero)
        let steps = sizes.map { HolderCandidates(for: NodeName("n0"), among: nodes($0)) }
        var schedule = RepairSchedule(grace: .seconds(300))
        schedule.record(steps[0], isFinished: true, left: left, at: now)
        for step in steps { schedule.acceptJoins(in: step) }
        #expect(schedule.isDue(with: steps[steps.count - 1], at: now) == isDue)
    }

    @Test func `each absence of a node gets one grace period`() {
        var tracker = CandidateTracker(grace: .seconds(300))
        // Each step has a second, the number of absent nodes, and whether any is still waited for.
        // The first node leaves at 0 s and the second at 400 s; both return at 701 s, and the first
        // leaves again at 702 s.
        let steps: [(Int, Int, Bool)] = [
            (0, 1, true), (299, 1, true), (300, 1, false), (400, 2, true), (700, 2, false),
            (701, 0, false), (702, 1, true),
        ]
        for (time, away, waits) in steps {
            tracker.update(nodes(4, away: away), at: MonotonicInstant(sinceBoot: .seconds(time)))
            let found = tracker.candidates(for: NodeName("n0"))
            #expect(found.hasAbsent == waits)
            #expect(found.alive.count == 4 - away)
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
            tags: isTransient ? Member.Transience.forgottenAfterStop.tags : [:],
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
        // A check is due every hour, or at once if a candidate has restarted.
        #expect(!schedule.isDue(with: alive, at: at(3_599)))
        #expect(schedule.isDue(with: alive, at: at(3_600)))
        #expect(schedule.isDue(with: candidates(.alive, epoch: 2), at: at(1)))
        // An unfinished check is repeated after 30 s.
        schedule.record(away, isFinished: false, at: at(10))
        #expect(!schedule.isDue(with: away, at: at(39)) && schedule.isDue(with: away, at: at(40)))
        schedule.record(alive, isFinished: false, at: at(200))
        // The grace of 300 s counts from the first unfinished check, at 10 s.
        #expect(schedule.waitsForAbsent(at: at(309)) && !schedule.waitsForAbsent(at: at(310)))
        schedule.record(alive, isFinished: true, at: at(310))
        // A finished check resets the grace period, so a later absence is waited for again.
        #expect(schedule.waitsForAbsent(at: at(999)))
    }
}
