import Testing
import Vocabulary

@testable import LockLease

@Suite struct `A rate` {
    /// The milliseconds at which a greedy claimant that is up to `lateness` late starts runs.
    private func starts(_ rate: StartRate, lateness: Int, periods: Int64) -> [Int64] {
        var random = SeededGenerator(seed: UInt64(rate.count))
        var bytes: [UInt8]?
        var now = StoreFixture.start
        var times: [Int64] = []
        while StoreFixture.start.duration(to: now) < rate.period.length * periods {
            var limiter = StartRateLimiter(rate, bytes, at: now)
            times += Array(repeating: now.unixMilliseconds, count: limiter.available)
            limiter.consume(limiter.available)
            bytes = limiter.bytes
            now = limiter.halfFullAt.advanced(
                by: .milliseconds(Int.random(in: 0...lateness, using: &random))
            )
        }
        return times
    }

    @Test(arguments: ["1/s", "7/s", "39/s", "200/s", "5000/s", "90/m", "3/h"])
    func `is never exceeded in any period, and nearly used`(_ text: String) throws {
        let rate = try #require(StartRate(text))
        // Below a rate of 40 the bucket holds one start, so any lateness loses some of the rate.
        let times = starts(rate, lateness: rate.count < 40 ? 1 : 20, periods: 10)
        // Any `count` + 1 starts in a row must span at least one period.
        let spans = zip(times, times.dropFirst(rate.count)).map { $1 - $0 }
        #expect(try #require(spans.min()) >= rate.period.length.milliseconds)
        // The bucket refills at 95 % of the rate or more; the rest is a margin for lateness.
        #expect(Double(times.count) >= 0.93 * Double(rate.count * 10))
    }

    // All of these are invalid; the count must be from 1 to 100,000.
    @Test(arguments: ["", "5", "0/s", "-1/s", "5/d", "100001/s", "5/s/s", " 5/s"])
    func `is a number of starts by the second, minute or hour`(_ text: String) {
        #expect(StartRate(text) == nil)
    }

    @Test func `does not block for long after a clock was far ahead`() throws {
        let rate = try #require(StartRate("1/s"))
        var limiter = StartRateLimiter(rate, nil, at: StoreFixture.at(3_600))
        limiter.consume(1)
        #expect(StartRateLimiter(rate, limiter.bytes, at: StoreFixture.at(0)).available == 1)
    }
}
