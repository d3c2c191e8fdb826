// Webhook requests that are delivered again after an upgrade.

import LockLease
import Testing
import Vocabulary

@Suite struct `A delivery with an alias` {
    @Test(arguments: BackEnd.allCases)
    func `is stored only as a failed timer if an old release has accepted its body`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.change(.set(modified(timers.setting(0)) { $0.requestToken = 0 }), "body")
        // Release 0.3.0 keyed a delivery by its body, and gave it the request token 0. Now it comes
        // again under its id, with the old key as an alias; 77 and 78 are arbitrary tokens.
        var again = timers.setting(0)
        again.alias = TimerSetting.Alias(TimerKey("body"), requestToken: 77)
        again.keep = .seconds(3_600)
        again.isDelivery = true
        // The store refuses a possible repeat, and accepts it only once it is marked as such.
        #expect(try await timers.change(.set(again), "id") == .refused)
        try await timers.end(timers.claimDue())
        var marked = again
        marked.data.refusal = modified(RefusedHookDelivery(.relaying("why"))) {
            $0.mayBeRepeat = true
        }
        #expect(try await timers.change(.set(marked), "id") == .created)
        // Another request with the same body may also be a repeat of the old delivery.
        var other = again
        other.alias = TimerSetting.Alias(TimerKey("body"), requestToken: 78)
        #expect(try await timers.change(.set(other), "other") == .refused)
        // With `keep` over, the old timer no longer counts, but the failed one is kept as it is.
        again.keep = .zero
        #expect(try await timers.change(.set(again), "id") == .kept)
        // The old timer has run, and the marked delivery is the failed one.
        #expect(try await timers.counts() == [.done: 1, .failed: 1])
    }

    @Test(arguments: [false, true])
    func `ignores an old timer only if it was last due long ago`(isRerun: Bool) async throws {
        let timers = try await TimerFixture(.sqlite)
        try await timers.change(.set(modified(timers.setting(0)) { $0.requestToken = 0 }), "body")
        timers.fixture.advance(to: 5)
        try await timers.end(timers.claimDue())
        if isRerun { #expect(try await timers.change(.rerun, "body") == .retried) }
        // The old timer counts for `keep` after its due time, which is 0 s, or 5 s after a rerun.
        var again = timers.setting(5)
        again.alias = TimerSetting.Alias(TimerKey("body"), requestToken: 77)
        again.keep = .seconds(5)
        #expect(try await timers.change(.set(again), "id") == (isRerun ? .refused : .created))
    }
}
