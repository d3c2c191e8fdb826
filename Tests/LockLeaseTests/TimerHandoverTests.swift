// What a timer passes to its handler, and what it keeps of the handler's work.

import LockLease
import Testing
import Vocabulary

@Suite struct `A timer that hands work over` {
    private func finish(
        _ timers: TimerFixture,
        _ grant: Grant,
        as state: RunState,
        _ reason: Reason? = nil,
        results: [String: String] = [:]
    ) async throws {
        var end = Completion(
            run: grant.run,
            fence: grant.fence,
            state: state,
            ending: RunEnding(reason)
        )
        end.results = results
        if !results.isEmpty { end.dropped = ["large": .total] }
        _ = try await timers.order(.finish([TimerEnd(end, of: TimerKey("k"))]))
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps the last results, and uses no retry to postpone`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 1])
        try await timers.set()
        let later = Reasons.endings.postponed(.zero)
        let ends: [(RunState, Reason?)] = [
            (.returned, later), (.failed, nil), (.returned, later), (.succeeded, nil),
        ]
        var freeAttempts: [Int] = []
        for (state, reason) in ends {
            let grant = try #require(try await timers.claimDue().first)
            freeAttempts.append(grant.freeAttempts)
            try await finish(
                timers,
                grant,
                as: state,
                reason,
                results: ["end": "=\(state)", "empty": ""]
            )
        }
        let timer = try await timers.timer()
        // Each attempt is told how many earlier ones were postponed, and so used no retry.
        #expect(freeAttempts == [0, 1, 1, 2] && timer.state == .done)
        // Every attempt reported results, but only the last one's are kept.
        #expect(
            timer.attempts.map(\.results) == [[:], [:], [:], ["end": "=succeeded", "empty": ""]]
        )
        // `finish` reports a dropped result whenever it is given results.
        #expect(timer.run?.hasIncompleteResults == true)
    }

    /// The last attempt finds that an earlier one has committed its work.
    ///
    /// The timer fails if the previous attempt was postponed, since it had work left. An attempt
    /// that was merely given back does not count as the previous one.
    @Test(arguments: [(true, TimerState.failed), (false, .done)])
    func `fails if its handler has committed but the postponed work never runs`(
        isPostponedLast: Bool,
        state: TimerState
    ) async throws {
        let timers = try await TimerFixture(.model, ["retries": 5])
        try await timers.set()
        let ends: [(RunState, Reason?)] = [
            (.failed, nil), (.returned, Reasons.endings.postponed(.zero)),
        ]
        let rest = [(RunState.returned, nil), (.succeeded, Reasons.endings.committedEarlier())]
        for (state, reason) in (isPostponedLast ? ends : ends.reversed()) + rest {
            try await finish(timers, #require(try await timers.claimDue().first), as: state, reason)
        }
        #expect(try await timers.timer().state == state)
    }

    /// The identity of the work of one setting, after which the timer is forgotten.
    private func work(of setting: TimerSetting, _ timers: TimerFixture) async throws -> String {
        try await timers.change(.set(setting))
        let grant = try #require(try await timers.claimDue().first)
        try await finish(timers, grant, as: .succeeded)
        _ = try await timers.order(.purge(.done, through: .endOfTime, limit: 1))
        return "\(grant.key.scheduledTime) \(grant.inputs[InputName.round] ?? "")"
    }

    @Test func `is new work if its key and time are used again, but not if its row is`()
        async throws
    {
        let timers = try await TimerFixture(.model)
        let row = modified(timers.setting(0)) { $0.isFromOutbox = true }
        let first = try await [work(of: row, timers), work(of: timers.setting(0), timers)]
        timers.fixture.advance(to: 60)
        let second = try await [work(of: row, timers), work(of: timers.setting(0), timers)]
        // The two timers from the outbox row are the same work; each of the other two is new.
        #expect(first[0] == second[0] && Set(first + second).count == 3)
    }

    @Test(arguments: BackEnd.allCases)
    func `distinguishes a repeated request from a key that is in use`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        let setting = timers.setting(5)
        // The second change repeats the first request; the third is a new one for the same key.
        let changes = [setting, setting, timers.setting(5)].map {
            TimerChange(.set($0), TimerKey("k"))
        }
        let outcome = try await timers.order(
            .change(changes, revision: timers.revision, capacity: 1)
        )
        #expect(outcome.responses.map(\.isRepeated) == [false, true, false])
    }
}
