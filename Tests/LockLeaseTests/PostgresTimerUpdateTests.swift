import LockLease
import Postgres
import TestSupport
import Testing
import Vocabulary

@testable import PostgresStore

/// The statement that changes locked timers by the locations of their rows.
@Suite(.tags(.integration))
struct PostgresTimerUpdateTests {
    private let fixture: PostgresFixture
    private let job: ObjectRecord

    init() async throws {
        fixture = try PostgresFixture()
        job = try await fixture.put()
    }

    @Test func `scans neither the table nor an index, even if planned on an empty table`() throws {
        let connection = try fixture.connection()
        try connection.execute(
            """
            SET enable_seqscan=off; SET plan_cache_mode=force_generic_plan;
            PREPARE update_timers AS \(StoreDelta.updateTimers)
            """,
            until: PostgresFixture.soon
        )
        let explain = Step.once("EXPLAIN EXECUTE update_timers('{}', '{}', '{}', '{}')")
        let plan = try connection.run([explain], until: PostgresFixture.soon)[0].map {
            $0.text(0) ?? ""
        }
        // A Tid Scan fetches rows directly by their locations (`ctid`).
        let scans = plan.filter { $0.contains("Scan") && $0.contains(" on timer") }
        #expect(scans.count == 1 && scans.allSatisfy { $0.contains("Tid Scan") }, "\(plan)")
    }

    @Test func `changes nothing if one of its rows is missing`() async throws {
        let setting = TimerSetting(.after(.seconds(60)), requestToken: 1)
        let change = TimerChange(.set(setting), TimerKey("a"))
        let action = TimerOrder.Action.change([change], revision: job.revision, capacity: .max)
        _ = try await fixture.store.timers(TimerOrder(action, of: job.uid), posting: [])
        let connection = try fixture.connection()
        func location() throws -> String? {
            let select = Step.once("SELECT ctid::text FROM timer")
            return try connection.run([select], until: PostgresFixture.soon)[0].first?.text(0)
        }
        let before = try #require(try location())
        // The arrays are locations, states, times and bodies; there is no row at `(0,99)`.
        let update = Step.once(
            StoreDelta.updateTimers,
            [
                .texts([before, "(0,99)"]), .integers([1, 1]), .integers([0, 0]),
                .blobs([[1], [1]]),
            ]
        )
        let error = #expect(throws: PostgresError.self) {
            try connection.run([update], until: PostgresFixture.soon)
        }
        // The statement divides by zero on purpose, to fail when it has not found all rows.
        #expect(error?.code == .divisionByZero)
        // An update would have moved the row.
        #expect(try location() == before)
    }
}
