// The logs of failed runs, which are counted apart from the others.

import LogFixtures
import SQLite
import Testing
import Vocabulary

@testable import LogSink

@Suite struct `The log of a failed run` {
    private let folder: TemporaryFolder
    private let clock = TestClock()
    private let job = UID("a1")
    private let keep = Retention.of(bytes: 100, runs: 2, age: .seconds(100))
    private let runs = (10..<22).map { RunID("R\($0)") }

    init() throws { folder = try TemporaryFolder() }

    private var policy: LogRetention {
        LogRetention(age: .seconds(999), runsPerJob: 999, totalBytes: .max, now: clock.now)
    }

    /// Writes the log of the run at `index`: whole if that is even, and otherwise in steps.
    private func write(_ index: Int, hasFailed: Bool, to sink: any LogSink) async throws {
        var log = WholeLog(LogBatch([.out("a")]), of: runs[index], job: job, keep: keep)
        log.hasFailed = hasFailed
        if index.isMultiple(of: 2) {
            try await sink.add([log])
        } else {
            try await sink.addInSteps(log)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `is displaced only by newer failures, and expires like any other`(
        _ backEnd: BackEnd
    ) async throws {
        let sink = try backEnd.make(in: folder, clock: clock)
        for index in 0..<8 { try await write(index, hasFailed: index < 3, to: sink) }
        _ = try await sink.prune(policy)
        // The job keeps two logs of each kind: 1 and 2 of failed runs, and 6 and 7 of the others.
        #expect(try await sink.present(runs) == [1, 2, 6, 7])

        // An open log counts among the others until its run fails.
        try await sink.open(runs[8], job: job, keep: keep)
        _ = try await sink.prune(policy)
        #expect(try await sink.present(runs) == [1, 2, 7, 8])
        clock.advance(by: .seconds(50))
        try await sink.close(runs[8], hasFailed: true)
        // Closing it again must not change the outcome.
        try await sink.close(runs[8], hasFailed: false)
        for index in 9..<12 { try await write(index, hasFailed: false, to: sink) }
        _ = try await sink.prune(policy)
        #expect(try await sink.present(runs) == [2, 8, 10, 11])

        // Log 2 is now 101 s old, and the job keeps logs for 100 s.
        clock.advance(by: .seconds(51))
        _ = try await sink.prune(policy)
        #expect(try await sink.present(runs) == [8, 10, 11])
    }

    @Test(arguments: [true, false])
    func `keeps its outcome in every form in which it is copied`(hasFailed: Bool) async throws {
        let source = try SQLiteLogSink(path: folder.path + "/logs.db")
        let copies = try SQLiteLogSink(path: folder.path + "/copies.db", holdsCopies: true)
        try await write(0, hasFailed: hasFailed, to: source)
        let reader = SQLiteLogReader(path: folder.path + "/logs.db")
        // The log of run 0 is copied three times: whole as run 0, as a part as run 1, and as a
        // saved log as run 2. Pages and saved logs are encoded and decoded on the way.
        let first = try #require(try await reader.firstPages(of: runs, limit: 99)[runs[0]])
        try await copies.add([#require(WholeLog(first, of: runs[0], job: job, keep: keep))])

        let page = try #require(LogPage(try await reader.read(runs[0], from: 0, limit: 99).value))
        let part = try #require(LogPart(page, from: 0))
        let held = try #require(try await reader.heldLogs().first)
        let saved = try #require(SavedLog(SavedLog(of: held, from: NodeName("n1"), part).value))
        for (run, part) in [(runs[1], part), (runs[2], saved.part)] {
            _ = try await copies.copy(part, of: run, job: job, keep: keep)
        }
        for run in runs[...2] {
            #expect(try await copies.read(run, from: 0, limit: 1).hasFailed == hasFailed)
        }
    }

    @Test func `is recognized by a reader that opened the file of an earlier release`() async throws
    {
        let path = folder.path + "/logs.db"
        try await write(0, hasFailed: false, to: SQLiteLogSink(path: path))
        // This restores the earlier release's schema, which a new sink upgrades below.
        try Connection(path: path).execute(
            """
            DROP INDEX log_of_job; ALTER TABLE log DROP COLUMN has_failed;
            CREATE INDEX log_of_job ON log(job, run, closed_at, keep_runs, keep_age)
            """
        )
        let reader = SQLiteLogReader(path: path)
        #expect(try await reader.read(runs[0], from: 0, limit: 9).end == 2)
        #expect(try await reader.heldLogs().map(\.run) == [runs[0]])

        let sink = try SQLiteLogSink(path: path)
        for index in 1..<6 { try await write(index, hasFailed: index == 1, to: sink) }
        // The two newest successes are listed, and so is the older failure.
        #expect(try await reader.heldLogs().map(\.run) == [runs[5], runs[4], runs[1]])
    }
}
