// Webhook requests that are delivered again after an upgrade.

import LockLease
import Testing
import Vocabulary

@Suite struct `A delivery with an alias` {
    @Test(arguments: BackEnd.allCases)
    func `finds the timer of an old release, but only for the keep period`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerBench(backEnd)
        try await timers.change(.set(modified(timers.setting(0)) { $0.requestToken = 0 }), "body")
        var again = timers.setting(0)
        again.alias = TimerSetting.Alias(TimerKey("body"), requestToken: 77)
        again.keep = .seconds(3_600)
        #expect(try await timers.change(.set(again), "id") == .kept)
        try await timers.end(timers.take())
        #expect(try await timers.change(.set(again), "id") == .kept)
        #expect(try await timers.counts() == [.done: 1])
        again.keep = .zero
        #expect(try await timers.change(.set(again), "id") == .created)
    }
}
