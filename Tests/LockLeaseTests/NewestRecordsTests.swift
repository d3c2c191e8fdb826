import LockLease
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `The newest skips of a job` {
    @Test(arguments: BackEnd.allCases)
    func `are found across long gaps`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put()
        let times = [1, 2, 3, 4, 5, 6, 7, 900, 50_000, 50_001].map { StoreFixture.at($0) }
        let skips = times.map {
            SkipRange(from: $0 - .milliseconds(1), through: $0, count: 1, reason: .overlap)
        }
        fixture.clock.advance(by: .seconds(60_000))
        try await fixture.store.restore(past: skips.map { .skipped(job.uid, job.key, $0) })
        for end in [
            StoreFixture.at(0), StoreFixture.at(6), StoreFixture.at(49_999),
            StoreFixture.at(900_000),
        ] {
            for limit in [1, 3, 20] {
                let found = try await fixture.store.newestSkips(
                    of: job.uid,
                    through: end,
                    limit: limit
                )
                #expect(found == Array(skips.reversed().filter { $0.through <= end }.prefix(limit)))
            }
        }
    }
}

@Suite(.tags(.integration)) struct `The runs of a job's latest scheduled times` {
    @Test(arguments: BackEnd.allCases)
    func `are found in whatever order they were claimed`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let runs = try await fixture.restoreRuns(of: fixture.put())
        #expect(try await StoreFixture.wrongPages(of: runs, in: fixture.store) == [])
    }
}

extension StoreFixture {
    /// Gives `job` 200 punctual runs, and then a backfill of 200 times between theirs.
    func restoreRuns(of job: ObjectRecord) async throws -> [RunRecord] {
        let runs = (Int64(0)..<400).map { number in
            let claimed = Self.at(number * 10)
            // Runs are claimed 10 s apart. The backfilled times are 1, 6, 11 s and so on, which
            // never equal a punctual one.
            let time = number < 200 ? claimed : Self.at((number - 200) * 5 + 1)
            var run = RunRecord(
                id: RunID(RunID.first(at: claimed)),
                key: RunKey(job: job.uid, scheduledTime: time),
                name: job.key,
                cause: .schedule,
                fence: FencingToken(number + 1),
                revision: job.revision,
                node: NodeName("a"),
                session: SessionID(1),
                state: .succeeded,
                claimedAt: claimed
            )
            run.finishedAt = claimed
            return run
        }
        advance(to: 4_000)
        try await store.restore(past: runs.map { .ended($0) })
        return runs
    }

    /// Reads pages of `runs` by scheduled time, and returns the end of each page that is wrong.
    static func wrongPages(of runs: [RunRecord], in store: any LeaseStore) async throws -> [Instant]
    {
        var filter = RunFilter()
        (filter.job, filter.limit, filter.isByScheduledTime) = (runs[0].key.job, 7, true)
        var wrong: [Instant] = []
        for end in [at(9_000), at(1_500), at(501), at(11), at(-1)] {
            filter.through = end
            let expected = runs.filter { $0.key.scheduledTime <= end }
                .sorted { $0.key.scheduledTime > $1.key.scheduledTime }.prefix(7)
            if try await store.runs(filter).map(\.id) != expected.map(\.id) { wrong.append(end) }
        }
        filter.isByScheduledTime = false
        (filter.from, filter.through) = (at(20), at(20))
        // Only the third run has the scheduled time of 20 s.
        if try await store.runs(filter).map(\.id) != [runs[2].id] { wrong.append(at(20)) }
        return wrong
    }
}
