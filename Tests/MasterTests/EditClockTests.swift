import MemberAPI
import Synchronization
import Testing
import Vocabulary

@testable import Master

@Suite struct `The time that edits are stamped with` {
    private let wall = Instant(unixSeconds: 1_000)

    private func clock(_ others: [Int64]) -> EditClock {
        EditClock(peerOffsets: { others.map { .milliseconds($0) } }, wall: { [wall] in wall })
    }

    /// By how many milliseconds the time is corrected, given the offsets of the peers' clocks.
    private func correction(_ others: [Int64]) -> Int64 {
        wall.duration(to: clock(others).now).milliseconds
    }

    @Test func `follows the majority of clocks, even if this master's clock differs`() {
        // The correction is the median of all offsets, including this master's own offset of 0.
        #expect(correction([]) == 0)
        // Of four offsets, the median is the mean of the middle two, -8,000 and -7,990.
        #expect(correction([-8_000, -8_010, -7_990]) == -7_995)
        #expect(correction([3_600_000, 3_600_000]) == 3_600_000)
        #expect(correction([3_599_650, 3_600_350]) == 3_599_650)
        // One of the others is wrong.
        #expect(correction([-8_000, 2, 0]) == 0)
        // With only two clocks, nobody can tell which one is wrong.
        #expect(correction([-8_000]) == 0)
    }

    @Test func `is refused if accuracy is required and this master's clock is off`() throws {
        try clock([]).requireAccurateClock()
        // Offsets of up to 500 ms are tolerated.
        try clock([100, 90]).requireAccurateClock()
        let problem = #expect(throws: Problem.self) {
            try clock([-8_000, -8_000]).requireAccurateClock()
        }
        #expect(problem?.kind == .unavailable)
        #expect(problem?.detail.contains("8000 ms ahead of the other members' clocks") == true)
    }

    @Test func `is delayed at startup until the peers' clock offsets are known`() async {
        let offset = Mutex<Duration?>(nil)
        let asked = Mutex(0)
        let clock = EditClock(
            peerOffsets: {
                // Known from the third question on.
                let count = asked.withLock { count in
                    count += 1
                    return count
                }
                if count > 2 { offset.withLock { $0 = .seconds(-8) } }
                let known = offset.withLock(\.self)
                return [known, known]
            },
            wall: { [wall] in wall }
        )
        #expect(await clock.timestamp() == wall.advanced(by: .seconds(-8)))
    }
}
