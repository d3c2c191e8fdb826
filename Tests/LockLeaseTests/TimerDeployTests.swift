// What happens to timers while their application is being deployed.

import LockLease
import Testing
import Vocabulary

@Suite struct `A timer in a rolling deploy` {
    /// Workers with one free slot for each of `builds`; `newest` is the highest build that any has.
    private func workers(_ builds: [Int], newest: Int) -> AvailableBuilds {
        let app = AppName("shop", in: "default")
        return AvailableBuilds(
            builds.map { WorkerSlots(app: app, build: $0, handlers: [], free: 1) },
            newest: newest
        )
    }

    @Test func `waits for its build, but not for ever`() {
        // A timer of build 2 waits 45 s for that build, or 300 s if some worker has it. `free` are
        // the builds with a free slot. `lowest` has, for each reservation in turn, the lowest build
        // that may take the timer: 0 for any, and nil if it waits.
        // It never falls back while this node has its build, which explains the last row.
        let cases: [(free: [Int], newest: Int, seconds: Int, lowest: [Int?])] = [
            ([2, 3], 3, 0, [2, 2]), ([1, 2], 2, 0, [2, nil]), ([1], 1, 44, [nil]),
            ([1], 1, 45, [0, nil]),
            ([1], 2, 299, [nil]), ([1], 2, 300, [0]), ([1, 2], 2, 300, [2, nil]),
        ]
        for (free, newest, seconds, lowest) in cases {
            var builds = workers(free, newest: newest)
            let found = lowest.map { _ in builds.reserve(for: 2, dueFor: .seconds(seconds)) }
            #expect(found == lowest, "\(free), \(newest), \(seconds)")
        }
        // A timer with a deadline waits for at most half of it.
        var old = workers([1], newest: 2)
        #expect(old.reserve(for: 2, dueFor: .seconds(5), deadline: .seconds(10)) == 0)
    }

    @Test(arguments: BackEnd.allCases)
    func `is not claimed for an older build`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set("old")
        try await timers.change(.set(modified(timers.setting(0)) { $0.build = 2 }), "new")
        let old = workers([1, 1], newest: 2)
        #expect(try await timers.claim { $0.builds = old }.grants.keys == ["old"])
        #expect(
            try await timers.claim { $0.builds = old }.obstacle
                == .build(through: StoreFixture.at(0))
        )
        let grants = try await timers.claim { $0.builds = workers([3], newest: 3) }.grants
        #expect(grants.map(\.lowestBuild) == [2])
        #expect(try await timers.timer("new").plan.build == 2)
    }

    @Test(arguments: BackEnd.allCases)
    func `is tried again after an interruption, even past its deadline`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set()
        let grant = try #require(try await timers.claimDue().first)
        let ending = RunEnding(Reasons.endings.workerStopped("web1"))
        let end = Completion(
            run: grant.run,
            fence: grant.fence,
            state: .returned,
            exit: nil,
            ending: ending,
            retryDelay: .zero
        )
        _ = try await timers.order(.finish([TimerEnd(end, of: TimerKey("k"))]))
        let timer = try await timers.timer()
        #expect(timer.hasStarted && timer.retries == 0 && timer.losses == 0)
        timers.fixture.advance(to: 5)
        #expect(try await timers.claim { $0.deadline = .seconds(1) }.grants.keys == ["k"])
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps its last retry for its own build`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 2])
        func failAttempt(on build: Int) async throws -> Int {
            let grants = try await timers.claim { $0.builds = workers([build], newest: build) }
                .grants
            if !grants.isEmpty { try await timers.end(grants, as: .failed) }
            return grants.count
        }
        try await timers.change(.set(modified(timers.setting(0)) { $0.build = 2 }))
        timers.fixture.advance(to: 46)
        // After 45 s, build 1 may take the timer, but only for two of its three attempts. Each
        // result is the number of runs that started.
        for expected in [1, 1, 0] { #expect(try await failAttempt(on: 1) == expected) }
        timers.fixture.advance(to: 1_000)
        #expect(try await failAttempt(on: 1) == 0)
        #expect(try await timers.timer().state == .waiting)
        #expect(try await timers.fixture.store.oldestRetriedTimers(of: [timers.uid]).count == 1)
        #expect(
            try await timers.timer().at > StoreFixture.at(1_000),
            "it leaves the head of the queue"
        )
        // A timer is postponed for at most 300 s at a time. Build 2 then makes the last attempt.
        timers.fixture.advance(to: 1_300)
        for expected in [1, 0] { #expect(try await failAttempt(on: 2) == expected) }
        #expect(try await timers.timer().state == .failed)
        try await timers.change(.retry)
        // A retry by hand gives all three attempts to any build, as a move does below.
        for expected in [1, 1, 1, 0] { #expect(try await failAttempt(on: 1) == expected) }
        try await timers.change(.set(modified(timers.setting(9_000)) { $0.build = 2 }), "later")
        #expect(try await timers.change(.move(.after(.zero)), "later") == .moved)
        #expect(try await failAttempt(on: 1) == 1)
    }

    @Test(arguments: BackEnd.allCases, [TimerChange.Request?.none, .move(.after(.zero)), .retry])
    func `without retries goes to an older build only on request`(
        _ backEnd: BackEnd,
        request: TimerChange.Request?
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        func claim(on build: Int) async throws -> Int {
            try await timers.claim {
                $0.builds = workers([build], newest: build)
                $0.deadline = .seconds(60)
            }.grants.count
        }
        try await timers.change(.set(modified(timers.setting(0)) { $0.build = 2 }))
        timers.fixture.advance(to: 46)
        // The wait for build 2 is over, but the only attempt is the last, which is kept for it.
        #expect(try await claim(on: 1) == 0)
        #expect(try await timers.timer().failure?.label == "waits for build 2")
        #expect(try await timers.fixture.store.oldestRetriedTimers(of: [timers.uid]).count == 1)
        timers.fixture.advance(to: 55)
        // A retry needs a timer that has ended, so let this one pass its deadline of 60 s.
        if request == .retry {
            timers.fixture.advance(to: 70)
            #expect(try await claim(on: 1) == 0)
            #expect(try await timers.timer().failure?.label == "expired; waits for build 2")
        }
        if let request { try await timers.change(request) }
        // After a move or a retry, build 1 may run it; otherwise only build 2 may.
        let build = request == nil ? 2 : 1
        let first = try await timers.claim { $0.builds = workers([build], newest: build) }.grants
        // A run that is given back uses up no retry, so the same build gets the timer again.
        try await timers.end(first, as: .returned)
        #expect(try await [first.count, claim(on: build)] == [1, 1])
    }

    @Test(arguments: BackEnd.allCases, [true, false])
    func `survives a final failure only if an older build cannot read it`(
        _ backEnd: BackEnd,
        isUnreadable: Bool
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 3])
        func failAttempt(on build: Int) async throws -> TimerState {
            let claimed = try await timers.claim { $0.builds = workers([build], newest: build) }
            let grant = try #require(claimed.grants.first)
            let cause = isUnreadable ? Reasons.endings.payloadUnreadable() : .relaying("no")
            let reason = cause.adding(note: .relaying("a secret"))
            var end = Completion(
                run: grant.run,
                fence: grant.fence,
                state: .failed,
                exit: nil,
                ending: RunEnding(reason).masked { $0.replacing("secret", with: "***") },
                retryDelay: .zero
            )
            end.isFinal = true
            _ = try await timers.order(.finish([TimerEnd(end, of: TimerKey("k"))]))
            return try await timers.timer().state
        }
        try await timers.change(.set(modified(timers.setting(0)) { $0.build = 2 }))
        timers.fixture.advance(to: 46)
        // An unreadable payload is final only on the timer's own build, which is 2.
        #expect(try await failAttempt(on: 1) == (isUnreadable ? .waiting : .failed))
        timers.fixture.advance(to: 50)
        if isUnreadable { #expect(try await failAttempt(on: 2) == .failed) }
    }
}
