import SQLite
import TestSupport
import Testing
import Vocabulary

@testable import LockLease
@testable import SQLiteStore

@Suite struct RunUpkeepTests {
    /// The next jobs in rotation, as a store would read them.
    private func slice(after last: String?, of jobs: [String]) -> [String] {
        let previous = last ?? ""
        return Array(jobs.filter { $0 > previous }.prefix(RunPruneSchedule.slice))
    }

    @Test func `all jobs are pruned in turn, and those that ran are pruned every round`() {
        // Three slices of 2,000 cover these; five digits make their names sort by number.
        let jobs = (0..<5_000).map { "job-\($0 + 10_000)" }
        var upkeep = RunPruneSchedule()
        var seen: Set<String> = []
        for turn in 0..<3 {
            let batches = upkeep.advance(
                over: slice(after: upkeep.last, of: jobs),
                active: ["job-14999"]
            )
            #expect(batches.allSatisfy { $0.count <= RunPruneSchedule.batchSize && !$0.isEmpty })
            let all = batches.flatMap(\.self)
            #expect(Set(all).count == all.count && all.contains("job-14999"), "turn \(turn)")
            seen.formUnion(all)
        }
        #expect(seen.count == jobs.count)
        #expect(upkeep.last == nil, "the next turn begins with the first job")
    }

    @Test(arguments: BackEnd.allCases)
    func `a long history is pruned across pages`(_ backEnd: BackEnd) async throws {
        let (count, kept) = (2 * RunPruneSchedule.pageSize + 100, 600)
        let (fixture, job) = try await jobWithRuns(count: count, keeping: kept, in: backEnd)
        _ = try await fixture.store.prune(StoreRetention())
        #expect(
            try await secondsOfRuns(of: job, in: fixture)
                == Array((count - kept + 1...count).reversed())
        )
    }

    @Test func `other calls proceed while a long history is pruned`() async throws {
        let (fixture, job) = try await jobWithRuns(
            count: 12 * RunPruneSchedule.pageSize,
            keeping: 1,
            in: .sqlite
        )
        async let pruned = fixture.store.prune(StoreRetention())
        // Reads the history again and again until one run is left, and notes each length that it
        // sees.
        var counts: Set<Int> = []
        while !counts.contains(1) {
            counts.insert(try await secondsOfRuns(of: job, in: fixture).count)
        }
        #expect(try await pruned == 12 * RunPruneSchedule.pageSize - 1)
        // A length other than the first and the last proves that a read ran between two pages.
        #expect(counts.count > 2, "it was seen only before and after")
    }

    @Test(arguments: [
        SQLiteLeaseStore.activeJobs, "DELETE FROM cursor WHERE deleted_at<? AND open=0",
        "DELETE FROM object WHERE deleted=1 AND updated_at<?", "DELETE FROM skip WHERE at<?",
    ])
    func `maintenance finds its rows without a full scan`(sql: String) async throws {
        let folder = try TemporaryFolder()
        await (try SQLiteLeaseStore(path: folder.path + "/store.db")).shutDown()
        // Column 3 describes a step of the plan: SEARCH uses an index, and SCAN reads every row.
        let plan = try Connection(path: folder.path + "/store.db")
            .query("EXPLAIN QUERY PLAN " + sql, [.integer(0)]) { $0.text(3) }
        #expect(plan.first?.hasPrefix("SEARCH") == true, "\(plan)")
    }

    /// A job that has run in each of `count` seconds.
    private func jobWithRuns(
        count: Int,
        keeping keep: Int,
        in backEnd: BackEnd
    ) async throws -> (StoreFixture, UID) {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put(policy: StoreFixture.policy(keep: keep))
        let runs = (1...count).map { second in
            var run = RunRecord(
                id: RunID(fixture.uniqueName("run-")),
                key: RunKey(job: job.uid, scheduledTime: StoreFixture.at(Int64(second))),
                name: job.key,
                cause: .schedule,
                fence: FencingToken(Int64(second)),
                revision: job.revision,
                node: NodeName("a"),
                session: SessionID(1),
                state: .succeeded,
                claimedAt: StoreFixture.start
            )
            run.finishedAt = StoreFixture.start
            return RunEvent.ended(run)
        }
        try await fixture.store.restore(past: runs)
        return (fixture, job.uid)
    }

    /// The scheduled times of the job's runs in seconds from the start, newest first.
    private func secondsOfRuns(of job: UID, in fixture: StoreFixture) async throws -> [Int] {
        var filter = RunFilter()
        (filter.job, filter.limit) = (job, 10_000)
        return try await fixture.store.runs(filter).map {
            Int($0.key.scheduledTime.unixSeconds - StoreFixture.start.unixSeconds)
        }
    }

    @Test func `runs count as new since the last pass, and for the first pass since an hour ago`() {
        var upkeep = RunPruneSchedule()
        let start = Instant(unixSeconds: 1_000_000)
        #expect(upkeep.begin(at: start) == start.advanced(by: .seconds(-3_600)))
        #expect(upkeep.begin(at: start.advanced(by: .seconds(60))) == start)
    }
}
