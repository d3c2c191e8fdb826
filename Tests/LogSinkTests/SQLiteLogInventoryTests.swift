// What the upkeep of the embedded log store reads.

import LogFixtures
import SQLite
import TestSupport
import Testing
import Vocabulary

@testable import LogSink

@Suite struct `The inventory of a log file` {
    @Test func `examines only the jobs whose logs have changed or can have expired`() throws {
        let folder = try TemporaryFolder()
        let own = try Connection(path: folder.path + "/logs.db")
        try SQLiteLogSchema.prepare(own)
        var inventory = try SQLiteLogInventory(own)
        func add(_ job: String, closedAt: Int, by connection: Connection) throws {
            try connection.execute(
                """
                INSERT INTO log(run, job, byte_limit, opened_at, closed_at, keep_age)
                VALUES('\(job)', '\(job)', 1, 0, \(closedAt), 100)
                """
            )
        }
        func expired(at time: Int64) throws -> [String] {
            // These limits have no effect: each job has one log, with a shorter `keep_age`.
            let policy = LogRetention(
                age: .seconds(9),
                runsPerJob: 9,
                totalBytes: 9,
                now: Instant(unixMilliseconds: time)
            )
            return try inventory.surplus(under: policy).map(\.run.text).sorted()
        }
        // Times are in milliseconds. Each log is kept for 100 after it closes, so `old` is expired
        // from 1,101 on.
        try add("old", closedAt: 1_000, by: own)
        try add("unread", closedAt: 2_000, by: own)
        #expect(try expired(at: 1_100) == [])
        // Without the trigger, the inventory misses that `unread` has expired, unless it reads the
        // logs of that job again.
        try own.execute(
            "DROP TRIGGER log_update; UPDATE log SET closed_at = 0 WHERE job = 'unread'"
        )
        try add("new", closedAt: 0, by: own)
        #expect(try expired(at: 1_101) == ["new", "old"])
        // A write through another connection makes the inventory rebuild itself from all logs.
        try add("foreign", closedAt: 0, by: Connection(path: folder.path + "/logs.db"))
        #expect(try expired(at: 1_101) == ["foreign", "new", "old", "unread"])
    }
}
