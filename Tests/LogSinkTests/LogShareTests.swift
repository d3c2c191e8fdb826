// How tenants share the total limit of a log store.

import LogFixtures
import LogSink
import TestSupport
import Testing
import Vocabulary

extension LogSinkConformance {
    @Test(arguments: BackEnd.allCases)
    func `pruning starts with the tenant that has the most logs`(_ backEnd: BackEnd) async throws {
        let clock = TestClock()
        let sink = try backEnd.make(in: folder, clock: clock)
        let runs = (0..<8).map { RunID("01RUN\($0)") }
        var policy = LogRetention(
            age: .seconds(3_600),
            runsPerJob: 9,
            totalBytes: 800,
            now: clock.now
        )
        // Eight logs of 100 bytes fill the limit exactly: 0 and 1 of `quiet`, the rest of `noisy`.
        for (index, run) in runs.enumerated() {
            policy.tenants[UID("job\(index)")] = index < 2 ? "quiet" : "noisy"
            try await sink.open(run, job: UID("job\(index)"), keep: .of(bytes: 1_000))
            _ = try await sink.append([.out(String(repeating: "z", count: 99))], to: run)
            try await sink.close(run)
            clock.advance(by: .seconds(1))
        }
        #expect(try await sink.prune(policy) == PrunedLogs())
        // The sink remembers the tenants from the first round. Each log has 100 bytes.
        policy.tenants = [:]
        policy.totalBytes = 500
        #expect(try await sink.prune(policy).overLimit == 3)
        // The three oldest logs of `noisy` are gone, although those of `quiet` are older.
        #expect(try await sink.present(runs) == [0, 1, 5, 6, 7])
        policy.totalBytes = 200
        #expect(try await sink.prune(policy).overLimit == 3)
        // The tenants share the limit equally, so each keeps its newest log.
        #expect(try await sink.present(runs) == [1, 7])
    }
}

extension LogSinkConformance {
    @Test(arguments: BackEnd.allCases, [true, false])
    func `no job loses a log for one that is beyond its share`(
        _ backEnd: BackEnd,
        isRunning: Bool
    ) async throws {
        let clock = TestClock()
        let sink = try backEnd.make(in: folder, clock: clock)
        // Each log has a tenant, a job and a line length: 10, 10 and 900 bytes with the newline.
        let logs = [("bank", "tick", 9), ("shop", "tock", 9), ("shop", "chatty", 899)]
        let runs = logs.indices.map { RunID("01RUN\($0)") }
        var policy = LogRetention(
            age: .seconds(3_600),
            runsPerJob: 9,
            totalBytes: 300,
            now: clock.now
        )
        for (run, (tenant, job, length)) in zip(runs, logs) {
            policy.tenants[UID(job)] = tenant
            try await sink.open(run, job: UID(job), keep: .of(bytes: 10_000))
            _ = try await sink.append([.out(String(repeating: "z", count: length))], to: run)
            if job != "chatty" || !isRunning { try await sink.close(run) }
            clock.advance(by: .seconds(1))
        }
        // Only chatty is beyond its share. Its log is removed if closed; if it is still open,
        // the job is reported as the offender.
        #expect(try await sink.prune(policy).offender == (isRunning ? UID("chatty") : nil))
        #expect(try await sink.present(runs) == (isRunning ? [0, 1, 2] : [0, 1]))
    }
}
