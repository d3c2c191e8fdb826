import Testing
import Vocabulary

@testable import LockLease

@Suite struct `The limit of a catch-up` {
    @Test(arguments: BackEnd.allCases, [1, 2])
    func `holds across nodes, and begins again with the next outage`(
        _ backEnd: BackEnd,
        nodes: Int
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        // The limit is three runs for each catch-up. A row has the missed seconds of one claim, the
        // second to which its catch-up goes on (`nil`: it ends here), and how many runs start.
        let claims: [(missed: [Int64], continuesThrough: Int64?, started: Int)] = [
            ([1, 2], 6, 2), ([3, 4], 6, 1), ([5, 6], nil, 0),
            ([7, 8, 9], 10, 3),
            // The catch-up before it was never reported as finished.
            ([11, 12, 13], nil, 3),
        ]
        fixture.advance(to: 60)
        var cursor: Int64 = 0
        let sessions = try await [fixture.session("a"), fixture.session("b")]
        for (index, (missed, continuesThrough, started)) in claims.enumerated() {
            var item = fixture.item(job, from: cursor, runs: missed, cause: .catchUp)
            item.catchUp = CatchUpLimit(3, continuesThrough: continuesThrough.map(StoreFixture.at))
            let (session, request) = (sessions[index % nodes], fixture.request())
            // Twice, as after an answer that was lost.
            for _ in 1...2 {
                let outcomes = try await fixture.store.claim(session, id: request, items: [item])
                #expect(outcomes[0].grants.count == started, "\(missed)")
            }
            cursor = try #require(missed.last)
        }
        let skips = [4, 5, 6].map { SkipRange.single(StoreFixture.at($0), because: .limit) }
        #expect(try await fixture.skips(job) == skips)
    }
}
