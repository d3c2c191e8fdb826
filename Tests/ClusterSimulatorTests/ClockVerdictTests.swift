// What the checks expect of a node whose clock is off.

import Testing

@testable import ClusterSimulator

@Suite struct `The verdict on a clock` {
    /// Each round lists how far the other clocks are ahead of this one, in milliseconds.
    private func isExcused(_ rounds: [[Int64]]) -> Bool {
        var verdict = ClockVerdict()
        for others in rounds { verdict.judge(among: others) }
        return verdict.isDoubtful
    }

    @Test func `excuses a node over 500 ms from the median clock, until it is within 400 ms`() {
        #expect(!isExcused([[500, 500, 500]]))
        #expect(isExcused([[501, 501, 501]]))
        #expect(isExcused([[501, 501, 501], [401, 401, 401]]))
        #expect(!isExcused([[501, 501, 501], [400, 400, 400]]))
        #expect(!isExcused([[401, 401, 401]]))
    }

    @Test func `does not excuse the node whose clock is right, nor one where no clocks agree`() {
        #expect(!isExcused([[0, 0, 3_600_000, -3_600_000]]))
        #expect(!isExcused([[3_600_000, -3_600_000]]))
        #expect(!isExcused([[3_600_000]]))
        #expect(!isExcused([[]]))
    }

    @Test func `excuses a node only while its clock is off`() {
        let evidence = Evidence()
        // Node 1's clock is doubtful from 10 s to 40 s. `isCalm` takes a node and a period in
        // milliseconds, and is true if the node had no fault then, and so has no excuse.
        evidence.noteClock(1, isDoubtful: true, at: 10_000)
        evidence.noteClock(1, isDoubtful: true, at: 20_000)
        #expect(!evidence.isCalm(1, 30_000, 31_000))
        evidence.noteClock(1, isDoubtful: false, at: 40_000)
        #expect(evidence.isCalm(1, 8_000, 9_000))
        #expect(!evidence.isCalm(1, 39_000, 50_000))
        #expect(evidence.isCalm(1, 41_000, 50_000))
        #expect(evidence.isCalm(0, 30_000, 31_000))
    }
}
