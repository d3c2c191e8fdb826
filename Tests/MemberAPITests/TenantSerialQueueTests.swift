// The feeds of one tenant take turns, and those of another do not wait for them.

import Synchronization
import Testing

@testable import MemberAPI

@Suite final class TenantTurnsTests: Sendable {
    private let running = Mutex(0)

    @Test func `runs one piece of a tenant at a time, beside those of others`() async {
        let turns = TenantSerialQueue()
        await withDiscardingTaskGroup { group in
            for _ in 0..<100 {
                group.addTask { await turns.run(for: "busy") { await self.work(turns) } }
            }
        }
    }

    /// Waits for a turn of another tenant, during which no second piece of work may begin.
    private func work(_ turns: TenantSerialQueue) async {
        running.withLock { $0 += 1 }
        let seen = await turns.run(for: "other") { running.withLock { $0 } }
        #expect(seen == 1)
        running.withLock { $0 -= 1 }
    }
}
