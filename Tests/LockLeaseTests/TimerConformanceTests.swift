// The behaviour of timers that every store must have.

import LockLease
import Manifests
import Testing
import Vocabulary

@Suite struct `A timer` {
    @Test(arguments: BackEnd.allCases)
    func `is not revived by the repetition of an earlier replacement`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        // Each setting is a request of its own, even the two that ask for the same time.
        let earlier = [60, 120, 120].map { timers.setting($0, replacing: true) }
        let latest = timers.setting(180, replacing: true)
        for setting in earlier { try await timers.change(.set(setting)) }
        try await timers.change(.cancel)
        #expect(try await timers.change(.set(latest)) == .replaced)
        #expect(try await timers.change(.cancel) == .cancelled)
        // The store recognizes each request as a repetition, so the timer stays cancelled.
        for setting in earlier + [latest] {
            #expect(try await timers.change(.set(setting)) == .kept)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `starts once, not before its time, with its data`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        var setting = TimerSetting(.after(.seconds(5)), requestToken: 1)
        setting.data = TimerData(payload: #"{"order":1}"#, parameters: ["shop": "north"])
        #expect(try await timers.change(.set(setting), "a/b é") == .created)
        timers.fixture.clock.advance(by: .milliseconds(4_999))
        let early = try await timers.claim()
        #expect(early.grants.isEmpty && early.next == StoreFixture.at(5))
        timers.fixture.advance(to: 5)
        let grant = try #require(try await timers.claimDue().first)
        #expect(
            grant.key.scheduledTime == StoreFixture.at(5)
                && grant.cause == .timer(TimerKey("a/b é"))
        )
        #expect(grant.inputs == ["payload": #"{"order":1}"#, "parameters.shop": "north"])
        #expect(try await timers.claimDue().isEmpty)
        #expect(try await timers.end([grant]) == [.recorded(retry: nil)])
        // A second, different end is refused, and the answer has the recorded state.
        #expect(try await timers.end([grant], as: .lost) == [.stale(.succeeded)])
        let done = try #require(try await timers.fixture.other.timer(of: grant.run))
        #expect(
            // The fixture ends every run with the exit code 3.
            done.state == .done && done.run?.exit == .code(3) && done.run?.node == NodeName("n1")
        )
        #expect(try await timers.counts() == [.done: 1])
    }

    @Test(arguments: BackEnd.allCases)
    func `is distinguished from one whose key only looks the same`(_ backEnd: BackEnd) async throws
    {
        let timers = try await TimerFixture(backEnd)
        // Both are é, as one code point and as two.
        let keys = ["\u{E9}", "e\u{301}"]
        #expect(try await timers.change(.set(timers.setting(0)), keys) == [.created, .created])
        #expect(try await timers.claimDue().count == 2)
    }

    @Test(arguments: BackEnd.allCases)
    func `is unchanged when it is set again, even after it has ended`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set()
        #expect(try await timers.set(at: 9) == .kept)
        try await timers.end(timers.claimDue())
        #expect(try await timers.set() == .kept)
        #expect(try await timers.claimDue().isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `is moved by a replacement, but not beyond its latest time`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        var first = timers.setting(10, replacing: true)
        first.latest = .after(.seconds(25))
        try await timers.change(.set(first))
        var second = timers.setting(20, "new", replacing: true)
        second.latest = .at(StoreFixture.at(99))
        #expect(try await timers.change(.set(second)) == .replaced)
        #expect(try await timers.timer().at == StoreFixture.at(20))
        // The first `latest`, 25 s, still holds, so this timer is due then instead of at 30 s.
        try await timers.change(.set(timers.setting(30, "last", replacing: true)))
        timers.fixture.advance(to: 25)
        #expect(try await timers.claimDue().map(\.inputs) == [["payload": "last"]])
    }

    @Test(arguments: BackEnd.allCases)
    func `runs again if it is replaced while running, but not for a repeated request`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        var first = TimerSetting(.after(.zero), requestToken: 99)
        first.replaces = true
        try await timers.change(.set(first))
        let running = try await timers.claimDue()
        timers.fixture.advance(to: 1)
        // Neither the same request nor one for the same time and data replaces the running timer.
        #expect(try await timers.change(.set(first)) == .kept)
        #expect(try await timers.change(.set(timers.setting(0, replacing: true))) == .kept)
        #expect(
            try await timers.change(.set(timers.setting(1, "new", replacing: true))) == .replaced
        )
        #expect(try await timers.claimDue().isEmpty)
        try await timers.end(running, as: .failed)
        let next = try #require(try await timers.claimDue().first)
        #expect(next.inputs == ["payload": "new", "timer-round": "2"] && next.key.attempt == 1)
        #expect(next.fence > running[0].fence)
    }

    @Test(arguments: BackEnd.allCases)
    func `is tried again as its job says, and then stays failed until it is retried`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 1])
        try await timers.set()
        #expect(try await timers.change(.retry) == .nothingToRetry)
        try await timers.end(timers.claimDue(), as: .failed, delay: .seconds(3))
        #expect(try await timers.claim().next == StoreFixture.at(3))
        timers.fixture.advance(to: 3)
        try await timers.end(timers.claimDue(), as: .timedOut)
        #expect(try await timers.counts() == [.failed: 1])
        #expect(try await timers.change(.retry) == .retried)
        let third = try await timers.claimDue()
        #expect(
            third.map(\.key) == [
                RunKey(job: timers.uid, scheduledTime: StoreFixture.at(0), attempt: 3)
            ]
        )
        try await timers.end(third, as: .failed)
        // The retry by hand has renewed the job's one retry.
        #expect(try await timers.timer().state == .waiting)
    }

    @Test(arguments: BackEnd.allCases)
    func `fails with its node, unless its job says otherwise or it never began`(
        _ backEnd: BackEnd
    ) async throws {
        var timers = try await TimerFixture(backEnd)
        try await timers.set()
        try await timers.end(timers.claimDue(), as: .returned)
        try await timers.end(timers.claimDue(), as: .lost)
        // The returned attempt never began and was claimed again, but the lost one is final.
        #expect(try await timers.timer().state == .failed)
        try await timers.edit(["node_loss": "retry(1)"])
        try await timers.set("other")
        try await timers.end(timers.claimDue(), as: .lost)
        #expect(try await timers.claimDue().keys == ["other"])
    }

    @Test(arguments: BackEnd.allCases)
    func `has no further attempt after a kill`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 3])
        try await timers.change(.set(timers.setting(0)), ["running", "waiting"])
        let grants = try await timers.claimDue().sorted { $0.cause.detail < $1.cause.detail }
        // One timer now waits for its retry while the other still runs; a kill cancels both.
        try await timers.end([grants[1]], as: .failed)
        for grant in grants {
            let order = KillOrder(
                run: grant.run,
                author: "ann",
                grace: nil,
                requestedAt: StoreFixture.at(0)
            )
            _ = try await timers.order(.kill(try #require(grant.cause.timer), order))
        }
        #expect(try await timers.timer("running").run?.kill?.author == "ann")
        try await timers.end([grants[0]], as: .failed)
        #expect(try await timers.counts() == [.cancelled: 2])
    }

    @Test(arguments: BackEnd.allCases)
    func `fails after a kill that does not cancel it, and can be retried`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 3])
        try await timers.change(.set(timers.setting(0)), ["a-drained", "b-also-killed", "c-over"])
        let grants = try await timers.claimDue().sorted { $0.cause.detail < $1.cause.detail }
        try await timers.end([grants[2]], as: .failed)
        // All three are killed without a cancel, and the second once more with one.
        let kills = grants.map { ($0, false) } + [(grants[1], true)]
        for (grant, cancels) in kills {
            let key = try #require(grant.cause.timer)
            let order = KillOrder(run: grant.run, author: "ann", grace: nil, requestedAt: .epoch)
            _ = try await timers.order(.kill(key, order, cancels: cancels))
        }
        try await timers.end(Array(grants.prefix(2)), as: .killed)
        // These are a, b and c in turn; c had failed before the kill, and keeps its retry.
        #expect(try await timers.counts() == [.failed: 1, .cancelled: 1, .waiting: 1])
        #expect(try await timers.change(.retry, "a-drained") == .retried)
    }

    @Test(arguments: BackEnd.allCases)
    func `that completed despite a cancel is not recreated by the same request`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set()
        let running = try await timers.claimDue()
        #expect(try await timers.change(.cancel) == .started)
        try await timers.end(running)
        #expect(try await timers.change(.set(timers.setting(0, replacing: true))) == .kept)
    }

    @Test(arguments: BackEnd.allCases)
    func `is set again by a replacement that equals the cancelled one`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set()
        try await timers.change(.cancel)
        #expect(try await timers.change(.set(timers.setting(0, replacing: true))) == .replaced)
        #expect(try await timers.claimDue().keys == ["k"])
    }

    @Test(arguments: BackEnd.allCases)
    func `expires although its attempts are given back, and a retry resets its deadline`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set()
        // The deadline of 60 s counts from the due time, not from the attempt that is given back.
        timers.fixture.advance(to: 50)
        try await timers.end(timers.claimDue(), as: .returned)
        timers.fixture.advance(to: 61)
        #expect(try await timers.claim { $0.deadline = .seconds(60) }.grants.isEmpty)
        #expect(try await timers.change(.retry) == .retried)
        #expect(try await timers.claim { $0.deadline = .seconds(60) }.grants.keys == ["k"])
    }

    @Test(arguments: BackEnd.allCases)
    func `expires only if its first attempt is too late`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 1])
        try await timers.set("retried")
        try await timers.end(timers.claimDue(), as: .failed)
        try await timers.set("late")
        timers.fixture.advance(to: 61)
        // Its time is long past, but it has only just been set, so it has not expired.
        try await timers.set("set-late", at: -999)
        #expect(
            try await timers.claim { $0.deadline = .seconds(60) }.grants.keys == [
                "retried", "set-late",
            ]
        )
        #expect(try await timers.timer("late").state == .expired)
        #expect(try await timers.change(.cancel, "late") == .cancelled)
    }

    @Test(arguments: BackEnd.allCases)
    func `gets higher fences after it was pruned and set again`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set()
        let first = try await timers.claimDue()
        try await timers.end(first)
        #expect(try await timers.fixture.store.pruneTimers { _, _ in .zero } == 1)
        #expect(try await timers.set() == .created)
        #expect(try #require(try await timers.claimDue().first).fence > first[0].fence)
    }
}

@Suite struct `The cancel of a timer` {
    @Test(arguments: BackEnd.allCases)
    func `holds even if it arrives before the timer is set`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set("set-first")
        #expect(
            try await timers.change(.cancel, ["set-first", "paid-first"]) == [
                .cancelled, .cancelled,
            ]
        )
        #expect(try await timers.set("paid-first") == .kept)
        #expect(try await timers.claimDue().isEmpty)
        #expect(try await timers.change(.cancel, "set-first") == .cancelled)
    }

    @Test(arguments: BackEnd.allCases)
    func `that is too late reports that, and prevents further attempts`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 3])
        try await timers.set()
        let running = try await timers.claimDue()
        // This asks for another round after the running one, which the cancel drops as well.
        try await timers.change(.set(timers.setting(0, "again", replacing: true)))
        #expect(try await timers.change(.cancel) == .started)
        try await timers.end(running, as: .failed)
        #expect(try await timers.claimDue().isEmpty)
        #expect(try await timers.change(.cancel) == .started)
    }

    @Test(arguments: BackEnd.allCases)
    func `and its start exclude each other in a race`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        let keys = (0..<60).map { "k\($0)" }
        try await timers.change(.set(timers.setting(0)), keys)
        @Sendable func claimAll(by store: any LeaseStore) async throws -> [Grant] {
            var won: [Grant] = []
            while try await timers.counts()[.waiting] != nil {
                won += try await timers.claim(limit: 3, by: store).grants
            }
            return won
        }
        async let mine = claimAll(by: timers.fixture.store)
        async let theirs = claimAll(by: timers.fixture.other)
        var cancelled: [String] = []
        for key in keys where try await timers.change(.cancel, key) == .cancelled {
            cancelled.append(key)
        }
        // Each timer was either claimed by one of the two stores or cancelled, never both.
        #expect(try await ((mine + theirs).keys + cancelled).sorted() == keys.sorted())
    }
}
