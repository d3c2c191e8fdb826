import Testing
import Vocabulary

@testable import LockLease

@Suite struct `Events that a reader has not read` {
    @Test(arguments: BackEnd.allCases)
    func `are not pruned`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let (session, job) = try await (bench.session(), bench.put())
        let position = try await bench.store.eventHead()
        try await bench.finish(session, bench.run(session, job), as: .failed)
        _ = try await bench.run(session, job, from: 60, at: 7_200)
        try await bench.store.addUpRuns()
        _ = try await bench.store.prune(
            bench.store.retention(sparing: position, at: bench.clock.now)
        )
        #expect(try await bench.store.events(after: position, limit: 10)?.count == 3)
    }
}
