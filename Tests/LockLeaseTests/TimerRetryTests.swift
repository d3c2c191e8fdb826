import Testing
import Vocabulary

@testable import LockLease

@Suite struct `The oldest timer that is being retried` {
    @Test(arguments: BackEnd.allCases, [false, true])
    func `is found until it succeeds, fails for good or is cancelled`(
        _ backEnd: BackEnd,
        hasQuota: Bool
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 1])
        let store = timers.fixture.store
        if hasQuota {
            try await store.post([RunQuota(running: 200, starts: nil).write(for: "default")])
        }
        func oldest() async throws -> String? {
            // The other uids are of no job, and sort before and after the real one.
            try await store.oldestRetriedTimers(of: [UID("a"), UID("b"), timers.uid, UID("z")])[
                timers.uid
            ]?.id.key.text
        }
        try await timers.set("first")
        // These 47 are due at 1 s, so `first`, which is due at 0 s, is the oldest of the 48.
        try await timers.change(.set(timers.setting(1)), (1...47).map { "k\($0)" })
        timers.fixture.advance(to: 2)
        let grants = try await timers.claim(limit: 48).grants
        #expect(try await oldest() == nil)
        try await timers.end(grants, as: .failed)
        #expect(try await oldest() == "first")
        #expect(try await Array(store.timerFailures(of: timers.uid).retrying.values) == [48])
        _ = try await timers.change(.cancel, "first")
        // All retries but one succeed. That one then fails again, which exhausts its retries.
        let retries = try await timers.claim(limit: 48).grants
        try await timers.end(Array(retries.dropFirst()))
        #expect(try await oldest() == retries.first?.cause.timer?.text)
        // This is the index entry of the one timer that is still being retried.
        let left = try await store.ledger(under: "local/timer-retry/")
        try await timers.end(Array(retries.prefix(1)), as: .failed)
        #expect(try await store.ledger(under: "local/timer-retry/") == [] && left.count == 1)
        let counts = try await store.timerFailures(of: timers.uid)
        #expect(Array(counts.failed.values) == [1] && counts.retrying.isEmpty)
        // Put the entry back, since a member of 0.3.0 leaves it behind when it ends the timer.
        try await store.post(left.map { .put($0.key, $0.value) })
        #expect(try await oldest() == nil)
        _ = try await store.pruneTimers { _, _ in nil }
        #expect(try await store.ledger(under: "local/timer-retry/") == [])
    }
}

@Suite struct `An expired timer` {
    @Test(arguments: BackEnd.allCases)
    func `frees its key after the job's retention, without being pruned`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set()
        timers.fixture.advance(to: 10)
        _ = try await timers.claim { $0.deadline = .seconds(1) }
        // It expired at 10 s, and is kept for 60 s.
        for (second, result) in [(69, .kept), (70, .created)] as [(Int64, TimerResponse.Result)] {
            timers.fixture.advance(to: second)
            var setting = timers.setting(100)
            setting.keep = .seconds(60)
            #expect(try await timers.change(.set(setting)) == result)
        }
        #expect(try await timers.counts() == [.waiting: 1])
    }
}
