import Membership
import Testing
import Vocabulary

@Suite struct `A wall clock that jumps` {
    @Test func `is detected as skew before the next gossip round`() async throws {
        let testCluster = try PeerCluster()
        let first = try await testCluster.start("a")
        for name in ["b", "c"] { try await testCluster.start(name) }
        let isKnown = await eventually {
            first.driver.clockOffsets(at: .now).compactMap(\.self).count == 2
        }
        #expect(isKnown)
        var reading = ClockReading.now
        reading.wall = reading.wall.advanced(by: .seconds(3_600))
        let offsets = first.driver.clockOffsets(at: reading).compactMap(\.self)
        await testCluster.stopAll()
        try #require(!offsets.isEmpty)
        // The local clock is now an hour ahead, so the peers appear to be an hour behind.
        #expect(offsets.allSatisfy { ($0 + .seconds(3_600)).magnitude < .seconds(60) })
    }
}
