import Testing
import Vocabulary

@testable import LockLease

@Suite struct `A cancel that is sent again` {
    @Test(arguments: BackEnd.allCases, [false, true])
    func `gets its first response and leaves the replacement intact`(
        _ backEnd: BackEnd,
        hasStarted: Bool
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        var change = TimerChange(.cancel, TimerKey("k"))
        // The store recognizes the repeated cancel by this token, whose value is arbitrary.
        change.requestToken = 0xC1
        let cancel = TimerOrder.Action.change([change], revision: timers.revision, capacity: .max)
        try await timers.set()
        if hasStarted { _ = try await timers.claim() }
        let first = try await timers.order(cancel).responses.map(\.result)
        #expect(first == [hasStarted ? .started : .cancelled])
        #expect(try await timers.change(.set(timers.setting(60, replacing: true))) == .replaced)
        let replaced = try await timers.timer()
        #expect(try await timers.order(cancel).responses.map(\.result) == first)
        #expect(try await timers.timer() == replaced)
    }
}
