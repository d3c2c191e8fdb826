import LockLease
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite struct `An order that waits when a stop comes` {
    @Test(arguments: [(30, RunState.succeeded), (0, .returned)])
    func `starts within the grace`(seconds: Int, state: RunState) async throws {
        let fixture = try RunFixture()
        func stop(_ manager: isolated RunManager) async {
            for _ in 0..<3 { manager.start(.shell("true")) }
            await manager.stopAll(grace: .seconds(seconds))
        }
        await stop(fixture.manager)
        #expect(fixture.reports.map(\.state) == [state, state, state])
    }
}
