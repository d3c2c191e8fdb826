// What remains of the logs in PostgreSQL after the server has crashed.

import LogFixtures
import LogSink
import Postgres
import TestSupport
import Testing
import Vocabulary

@Suite
struct PostgresLogCrashTests {
    let run = RunID("01RUN0000000000000000000A")
    let job = UID("a1")

    @Test(.tags(.integration), arguments: [true, false])
    func `a complete log survives a crash of the server`(isStoredWhole: Bool) async throws {
        let folder = PostgresServer.folder()
        let url = try await PostgresServer.start(in: folder, whileWeLive: true)
        try delayBackgroundWrites(at: url)
        let sink = try PostgresLogSink(url: url)
        let lines = LogBatch([.out("first"), .out("last")])
        if isStoredWhole {
            try await sink.add([WholeLog(lines, of: run, job: job, keep: Retention())])
        } else {
            try await sink.open(run, job: job, keep: Retention())
            _ = try await sink.append(lines, to: run, at: 0)
            try await sink.close(run, hasFailed: false)
        }

        try await PostgresServer.run(["kill", folder])
        try await PostgresServer.start(in: folder)

        let page = try await PostgresLogReader(url: url).read(run, from: 0, limit: 1_000)
        #expect(page.lines.map(\.line.string) == ["first", "last"])
        #expect(page.isComplete)
        try await PostgresServer.run(["remove", folder])
    }

    /// Keeps the server from saving asynchronous commits before the test can kill it.
    private func delayBackgroundWrites(at url: String) throws {
        let deadline = ContinuousClock.now + .seconds(30)
        let server = try Connection(to: ServerAddress(url), within: .seconds(10), until: deadline)
        try server.execute("ALTER SYSTEM SET wal_writer_delay = '10s'", until: deadline)
        try server.execute("SELECT pg_reload_conf()", until: deadline)
    }
}
