import LockLease
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `The newest skips of a job` {
    @Test(arguments: BackEnd.allCases)
    func `are found across long gaps`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let job = try await bench.put()
        let times = [1, 2, 3, 4, 5, 6, 7, 900, 50_000, 50_001].map { Bench.at($0) }
        let skips = times.map {
            SkipRange(from: $0 - .milliseconds(1), through: $0, count: 1, reason: .overlap)
        }
        bench.clock.advance(by: .seconds(60_000))
        try await bench.store.restore(past: skips.map { .skipped(job.uid, job.key, $0) })
        for end in [Bench.at(0), Bench.at(6), Bench.at(49_999), Bench.at(900_000)] {
            for limit in [1, 3, 20] {
                let found = try await bench.store.newestSkips(
                    of: job.uid,
                    through: end,
                    limit: limit
                )
                #expect(found == Array(skips.reversed().filter { $0.through <= end }.prefix(limit)))
            }
        }
    }
}
