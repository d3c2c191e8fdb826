import LockLease
import Postgres
import PostgresStore
import TestSupport
import Testing
import Vocabulary

/// Which locks of one process another one waits for, and for how long.
///
/// A job's row in `cursor` has a counter, `turn`, that each change raises; `SET turn=turn` only
/// locks the row. The schema's advisory lock guards the job list. Connections from
/// `fixture.connection()` stand for another process, named `rota@elsewhere/7`.
///
/// Mutations that these tests were seen to catch: the lock of the list left out, or calendars not
/// rechecked under it; cursors written without checking their turn; a claim that does not check its
/// session while it commits; a pending start or a kill that leaves its job's turn unchanged.
@Suite struct `Processes on one PostgreSQL store` {
    private let soon = PostgresFixture.soon

    @Test(.tags(.integration))
    func `are told which one stalled inside a transaction, and then continue`() async throws {
        let fixture = try PostgresFixture { $0.lockTimeout = .milliseconds(300) }
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        // As a stopped process would leave it: begun, locked, and then idle.
        let stopped = try fixture.connection()
        _ = try stopped.run([Step("BEGIN"), Step("UPDATE cursor SET turn=turn")], until: soon)
        let items = [try await fixture.nextItem(job)]
        let error = await expectFailure(\.isUnavailable) {
            try await fixture.store.claim(session, id: RequestID("1"), items: items)
        }
        #expect(error?.description.contains("store locked by rota@elsewhere/7") == true)
        #expect(error?.description.contains("idle in transaction") == true)
        // Heartbeats continue meanwhile, and the store is neither lost nor in doubt.
        #expect(try await fixture.store.renew(session).beat == Beat(1))
        // The server now ends the stalled session after 100 ms, which releases its lock.
        let timeout = "SELECT set_config('idle_in_transaction_session_timeout', '100ms', false)"
        _ = try stopped.run([Step(timeout)], until: soon)
        var outcomes: [ClaimOutcome] = []
        await eventually("the server puts an end to it") {
            outcomes =
                (try? await fixture.store.claim(session, id: RequestID("2"), items: items)) ?? []
            return !outcomes.isEmpty
        }
        #expect(outcomes.first?.grants.count == 1)
    }

    @Test(.tags(.integration))
    func `receive events in the order of their numbers`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.other.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let start = try await fixture.other.eventHead()
        // This transaction takes its number first and commits last. Its batch has no events.
        let slow = try fixture.connection()
        _ = try slow.run(
            [
                Step("BEGIN"), Step("SELECT pg_current_xact_id()"),
                Step("INSERT INTO event(at, body) VALUES(1, ''::bytea)"),
            ],
            until: soon
        )
        let items = [try await fixture.nextItem(job)]
        _ = try await fixture.other.claim(session, id: RequestID("1"), items: items)
        // No writer waits for it, and the later event is not delivered first.
        #expect(try await fixture.store.events(after: start, limit: 10) == [])
        #expect(try await fixture.store.eventHead() <= start)
        _ = try slow.run([Step("COMMIT")], until: soon)
        let told = try await fixture.store.events(after: start, limit: 10)
        // The empty batch of the slow transaction precedes that of the claim.
        #expect(told?.map(\.events.count) == [0, 1])
    }

    @Test(.tags(.integration))
    func `retry after a deadlock without reporting an error`() async throws {
        let fixture = try PostgresFixture {
            $0.lockTimeout = .deadline
            $0.callTimeout = .deadline
        }
        let jobs = [try await fixture.put("a"), try await fixture.put("b")]
        let other = try fixture.connection()
        _ = try other.run(
            [
                Step("SELECT set_config('deadlock_timeout', '10s', false)"), Step("BEGIN"),
                Step("UPDATE cursor SET turn=turn WHERE uid=$1", [.text(jobs[1].uid.text)]),
            ],
            until: soon
        )
        async let edited = fixture.store.commit(
            jobs.map { job in
                ObjectEdit(
                    key: job.key,
                    expecting: .any,
                    uid: job.uid,
                    change: .put(body: [1], policy: StoreFixture.policy())
                )
            },
            id: RequestID("1"),
            author: "ann"
        )
        let isWaiting = Step(
            """
            SELECT count(*) FROM pg_locks WHERE NOT granted AND pid IN (SELECT pid FROM
            pg_stat_activity WHERE query LIKE '%FROM cursor%' AND datname=current_database())
            """
        )
        try await requireEventually {
            try other.run([isWaiting], until: soon)[0].first?.integer(0) == 1
        }
        // The edit holds `a` and waits for `b`; now `other` waits for `a`. The server aborts the
        // edit, since `other` has the longer `deadlock_timeout`.
        _ = try other.run(
            [
                Step("UPDATE cursor SET turn=turn WHERE uid=$1", [.text(jobs[0].uid.text)]),
                Step("COMMIT"),
            ],
            until: soon
        )
        #expect(try await edited.records.count == 2)
        #expect(try await fixture.other.object(jobs[0].key)?.version == Version(2))
    }

    @Test(.tags(.integration))
    func `never claim under a calendar that has already been edited`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        let key = ObjectKey(tenant: "default", kind: .calendar, name: "c")
        func edit(_ body: UInt8) -> ObjectEdit {
            ObjectEdit(
                key: key,
                expecting: .any,
                uid: UID("c"),
                change: .put(body: [body], policy: nil)
            )
        }
        let first = try await fixture.other.commit([edit(1)], id: RequestID("1"), author: "ann")
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        // An edit that has its lock, has not committed yet, and is not seen by anybody.
        let editor = try fixture.connection()
        _ = try editor.run(
            [
                Step("BEGIN"),
                Step(
                    """
                    SELECT pg_advisory_xact_lock(oid::int4, 0) FROM pg_namespace
                    WHERE nspname=current_schema()
                    """
                ),
                Step(
                    """
                    UPDATE object SET digest=decode(repeat('11', 16), 'hex'), sequence=99
                    WHERE kind='calendar'
                    """
                ),
            ],
            until: soon
        )
        let plain = try await fixture.nextItem(job)
        let item = ClaimItem(
            job: plain.job,
            revision: plain.revision,
            subject: plain.subject,
            calendars: [CalendarVersion(name: "c", digest: first.records[0].digest)]
        )
        async let outcome = fixture.store.claim(session, id: RequestID("2"), items: [item])
        let isWaiting = Step(
            "SELECT count(*) FROM pg_locks WHERE NOT granted AND locktype='advisory'"
        )
        try await requireEventually {
            try editor.run([isWaiting], until: soon)[0].first?.integer(0) == 1
        }
        _ = try editor.run([Step("COMMIT")], until: soon)
        // The claim has waited for the edit, and then sees the sequence number that it wrote.
        #expect(try await outcome == [.stale(current: Revision(epoch: 1, sequence: 99))])
        #expect(try await fixture.other.runs(RunFilter()).isEmpty)
    }

    @Test(.tags(.integration))
    func `that commit under a session which ends meanwhile claim nothing`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        for round in 0..<2 {
            // The second time the store has job and session cached, and does not read first.
            let item = try await fixture.nextItem(job)
            _ = try await fixture.store.claim(session, id: RequestID("\(round)"), items: [item])
        }
        let item = try await fixture.nextItem(job)
        let beat = try await fixture.other.sessions()[0].beat
        #expect(try await fixture.other.expire(session, observed: beat))
        await #expect(throws: StoreError.sessionLost) {
            try await fixture.store.claim(session, id: RequestID("late"), items: [item])
        }
        // Only the two claims before the session's end have left runs.
        #expect(try await fixture.other.runs(RunFilter()).count == 2)
    }

    @Test(.tags(.integration))
    func `notice every change by another process to a cached job`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put(policy: StoreFixture.policy(.forbid, retries: 1))
        fixture.clock.advance(by: .seconds(3_600))
        let mine = try await fixture.store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let theirs = try await fixture.other.openSession(StoreFixture.node("b"), term: .seconds(10))
        let first = try await fixture.nextItem(job)
        let won = try await fixture.store.claim(mine, id: RequestID("1"), items: [first])
        // Another process ends its run and starts the next one, so there is no room now.
        let grant = try won[0].grant()
        let completion = Completion(
            run: grant.run,
            fence: grant.fence,
            state: .succeeded,
            exit: nil,
            ending: .unexplained,
            retryDelay: .zero
        )
        #expect(try await fixture.other.finish(mine, completions: [completion]).count == 1)
        let second = try await fixture.nextItem(job)
        _ = try await fixture.other.claim(theirs, id: RequestID("2"), items: [second])
        #expect(
            try await fixture.store.claim(mine, id: RequestID("3"), items: [second])
                == [
                    .taken(
                        cursor: try await fixture.other.cursors(of: [job.uid])[job.uid] ?? .epoch
                    )
                ]
        )
        // The other process's run is still open, so the next time is skipped as an overlap.
        let third = try await fixture.nextItem(job)
        let skipped = try await fixture.store.claim(mine, id: RequestID("4"), items: [third])
        #expect(skipped == [.won([])])
        let skips = try await fixture.other.skips(
            of: job.uid,
            from: .epoch,
            through: StoreFixture.at(10_000),
            limit: 10
        )
        #expect(skips.map(\.reason) == [.overlap])
    }

    @Test(.tags(.integration))
    func `do not end a run from state that was cached before a kill`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), retries: 1))
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let item = try await fixture.nextItem(job)
        let won = try await fixture.store.claim(session, id: RequestID("1"), items: [item])
        let run = try won[0].grant()
        // A kill that has its lock and has not committed: the run still looks unharmed.
        let killer = try fixture.connection()
        _ = try killer.run(
            [
                Step("BEGIN"), Step("UPDATE cursor SET turn=turn+1"),
                Step("UPDATE open_run SET kill_author='eve', kill_at=1"),
            ],
            until: soon
        )
        let completion = Completion(
            run: run.run,
            fence: run.fence,
            state: .failed,
            exit: .code(1),
            ending: .unexplained,
            retryDelay: .zero
        )
        async let finished = fixture.store.finish(session, completions: [completion])
        let isWaiting = Step("SELECT count(*) FROM pg_locks WHERE NOT granted")
        try await requireEventually {
            try killer.run([isWaiting], until: soon)[0].first?.integer(0) == 1
        }
        _ = try killer.run([Step("COMMIT")], until: soon)
        // A run with a kill order has no next attempt, however it ended.
        #expect(try await finished == [.recorded(retry: nil)])
        #expect(try await fixture.other.pendingStarts(of: job.uid).isEmpty)
    }

    @Test(.tags(.integration))
    func `advance a job's turn counter with every change to the job`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let connection = try fixture.connection()
        var turns: [Int64] = []
        func recordTurn() throws {
            let rows = try connection.run([Step("SELECT turn FROM cursor")], until: soon)
            turns.append(try #require(rows[0].first?.integer(0)))
        }
        try recordTurn()
        let item = try await fixture.nextItem(job)
        let won = try await fixture.store.claim(session, id: RequestID("1"), items: [item])
        let run = try won[0].grant().run
        try recordTurn()
        _ = try await fixture.store.addManualStart(job.key, id: RequestID("2"), author: "ann")
        try recordTurn()
        let order = KillOrder(run: run, author: "ann", grace: nil, requestedAt: fixture.clock.now)
        _ = try await fixture.store.kill(order)
        try recordTurn()
        try await fixture.store.closeSession(session)
        try recordTurn()
        _ = try await fixture.put()
        try recordTurn()
        _ = try await fixture.store.acceptHistory()
        try recordTurn()
        // Each of the six changes has raised it by one.
        #expect(turns == (0...6).map { $0 })
    }

    @Test(.tags(.integration))
    func `win each scheduled time once, with growing fences, amid edits and kills`()
        async throws
    {
        let url = try PostgresServer.freshURL()
        let clock = ManualClock(at: StoreFixture.start)
        var settings = PostgresStoreSettings()
        settings.clock = { clock.now }
        let stores = try (0..<4).map { _ in try PostgresLeaseStore(url: url, settings: settings) }
        let edits = (0..<6).map { number in
            ObjectEdit(
                key: StoreFixture.key("job-\(number)"),
                expecting: .any,
                uid: UID("uid-\(number)"),
                change: .put(body: [], policy: StoreFixture.policy(.allow(limit: nil)))
            )
        }
        let jobs = try await stores[0].commit(edits, id: RequestID("jobs"), author: "ann").records
        clock.advance(by: .seconds(3_600))
        let instants = 40
        let editsAndKills = Task {
            var number = 0
            while !Task.isCancelled {
                number += 1
                // A calendar that nobody goes by: the revisions of the jobs stay as they are.
                let edit = ObjectEdit(
                    key: ObjectKey(tenant: "default", kind: .calendar, name: "c"),
                    expecting: .any,
                    uid: UID("c"),
                    change: .put(body: [UInt8(number % 200)], policy: nil)
                )
                _ = try await stores[1].commit([edit], id: RequestID("e\(number)"), author: "ann")
                let run = try await stores[2].runs(RunFilter()).first
                guard let run else { continue }
                let order = KillOrder(run: run.id, author: "x", grace: nil, requestedAt: clock.now)
                _ = try await stores[2].kill(order)
            }
        }
        let grants = try await race(among: stores, for: jobs, instants)
        editsAndKills.cancel()
        _ = await editsAndKills.result
        #expect(grants.count == jobs.count * instants)
        #expect(Set(grants.map(\.key)).count == grants.count)
        for job in jobs {
            let ours = grants.filter { $0.key.job == job.uid }
                .sorted { $0.key.scheduledTime < $1.key.scheduledTime }
            #expect(ours.map(\.fence.rawValue) == (1...Int64(instants)).map { $0 })
        }
        // A run's id ends with the name of its node, such as `node-0`.
        let winners = Set(grants.map { $0.run.text.suffix(6) })
        #expect(winners.count > 1, "only \(winners) ever won, so nothing raced")
    }

    @Test(.tags(.integration))
    func `may have stores of their own in one database`() async throws {
        let (one, two) = (try PostgresFixture(), try PostgresFixture())
        let job = try await one.put()
        #expect(try await two.store.object(job.key) == nil)
        #expect(try await one.store.identify().id != two.store.identify().id)
        // Nor do they wait for each other's locks.
        let locking = try one.connection()
        let lock = """
            SELECT pg_advisory_xact_lock(oid::int4, 0) FROM pg_namespace
            WHERE nspname=current_schema()
            """
        _ = try locking.run([Step("BEGIN"), Step(lock)], until: soon)
        #expect(try await two.put("other").version == Version(1))
    }

    @Test(.tags(.integration))
    func `close a session that has very many open runs`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put(
            policy: StoreFixture.policy(.allow(limit: nil), nodeLoss: .retry(limit: 1))
        )
        fixture.clock.advance(by: .seconds(7_200))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let plan = (1...1_200).map { second in
            let id = String(repeating: "0", count: 4 - "\(second)".count) + "\(second)"
            return PlannedRun(
                scheduledTime: StoreFixture.at(Int64(second)),
                run: RunID("r-\(id)"),
                cause: .catchUp
            )
        }
        let item = ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(
                from: StoreFixture.start,
                to: StoreFixture.at(1_200),
                runs: plan,
                skips: []
            )
        )
        let outcomes = try await fixture.store.claim(session, id: RequestID("1"), items: [item])
        #expect(outcomes[0].grants.count == 1_200)
        try await fixture.store.closeSession(session)
        let view = try await fixture.other.sessions()[0]
        #expect(!view.isLive && view.openRuns == 0)
        var filter = RunFilter()
        filter.states = [.lost]
        filter.limit = 5_000
        let lost = try await fixture.other.runs(filter)
        #expect(lost.count == 1_200)
        #expect(Set(lost.map(\.reason)) == ["node a ended its session"])
        #expect(try await fixture.other.pendingStarts(of: job.uid).count == 1_200)
    }
}
