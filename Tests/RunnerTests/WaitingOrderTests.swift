import LockLease
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite struct `An order that waits when a stop comes` {
    // With 30 seconds of grace the waiting orders run; with none they are given back.
    @Test(arguments: [(30, RunState.succeeded), (0, .returned)])
    func `starts within the grace`(seconds: Int, state: RunState) async throws {
        let fixture = try RunFixture()
        // Running on the manager's actor keeps the orders waiting until the stop has begun.
        func stop(_ manager: isolated RunManager) async {
            for _ in 0..<3 { manager.start(.shell("true")) }
            await manager.stopAll(grace: .seconds(seconds))
        }
        await stop(fixture.manager)
        #expect(fixture.reports.map(\.state) == [state, state, state])
    }
}
