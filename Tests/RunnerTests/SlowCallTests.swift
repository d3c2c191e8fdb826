import LockLease
import Platform
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite struct `An HTTP call that waits for its server` {
    @Test func `is not counted as slow for the time that its runner has stalled`() async throws {
        let server = try SilentServer()
        defer { server.stop() }
        let fixture = try RunFixture()
        let order = RunOrder.order(.http(HTTPTask(url: "http://127.0.0.1:\(server.port)/")))
        let afterStall: [RunID] = await withCheckedContinuation { continuation in
            fixture.loop.call {
                fixture.manager.assumeIsolated { manager in
                    manager.start(order)
                    manager.schedule { manager in
                        // A call is slow after six checks, 50 ms apart. Block the loop for
                        // that long, which must count as a single check.
                        let end = SystemClock.monotonic + .milliseconds(300)
                        while SystemClock.monotonic < end {}
                        manager.checkSlowCalls()
                        continuation.resume(returning: manager.slowCalls)
                    }
                }
            }
        }
        #expect(afterStall.isEmpty)
        try await requireEventually { await fixture.manager.slowCalls == [order.grant.run] }
        await fixture.manager.stopAll(grace: .zero)
    }
}
