// Webhook requests that are delivered again after an upgrade.

import LockLease
import Testing
import Vocabulary

@Suite struct `A delivery with an alias` {
    @Test(arguments: BackEnd.allCases)
    func `finds the timer of an old release, which then matches no other key`(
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
        again.alias = TimerSetting.Alias(TimerKey("body"), requestToken: 78)
        #expect(try await timers.change(.set(again), "other") == .created)
    }

    @Test(arguments: [false, true])
    func `ignores an old timer that was rerun or was due long ago`(isRerun: Bool) async throws {
        let timers = try await TimerBench(.sqlite)
        try await timers.change(.set(modified(timers.setting(0)) { $0.requestToken = 0 }), "body")
        timers.bench.advance(to: 5)
        try await timers.end(timers.take())
        if isRerun { #expect(try await timers.change(.rerun, "body") == .retried) }
        var again = timers.setting(5)
        again.alias = TimerSetting.Alias(TimerKey("body"), requestToken: 77)
        again.keep = .seconds(5)
        #expect(try await timers.change(.set(again), "id") == .created)
    }
}
