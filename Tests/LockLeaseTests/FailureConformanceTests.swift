import LockLease
import Testing
import Vocabulary

@Suite struct `The last failure of a job` {
    @Test(arguments: BackEnd.allCases)
    func `is found behind other jobs' runs, until a better outcome follows`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        func failures(in tenant: String = "default") async throws -> [RunID] {
            try await fixture.store.lastFailures(in: tenant).map(\.id)
        }
        let (old, busy) = (try await fixture.put("old"), try await fixture.put("busy"))
        let first = try await fixture.claimRun(session, old)
        #expect(try await failures().isEmpty)
        try await fixture.finish(session, first, as: .failed)
        for minute: Int64 in 2...6 {
            // This job has no run in the first minute, so its cursor is still at the start.
            let from = minute == 2 ? 0 : minute * 60 - 60
            let run = try await fixture.claimRun(session, busy, from: from, at: minute * 60)
            try await fixture.finish(session, run, as: minute == 3 ? .timedOut : .succeeded)
        }
        #expect(try await failures() == [first.run])
        #expect(try await failures(in: "other").isEmpty)
        let late = try await fixture.claimRun(session, busy, from: 360, at: 420)
        try await fixture.finish(session, late, as: .timedOut)
        #expect(try await failures() == [late.run, first.run])
        // An open run has no outcome yet, and a kill was intended.
        let next = try await fixture.claimRun(session, old, from: 60, at: 480)
        #expect(try await failures() == [late.run, first.run])
        try await fixture.finish(session, next, as: .killed)
        #expect(try await failures() == [late.run])
        try await fixture.delete("busy")
        #expect(try await failures().isEmpty)
    }
}
