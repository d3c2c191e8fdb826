import Testing
import Vocabulary

@testable import LockLease

@Suite struct `The ledger` {
    private func auditWrite(_ action: String) -> [LedgerWrite] {
        [
            .audit(
                AuditEntry(
                    action,
                    "job",
                    by: AuditSource(name: "ann"),
                    at: StoreFixture.start,
                    diff: ["x"]
                )
            )
        ]
    }

    @Test(arguments: BackEnd.allCases)
    func `is written atomically, read in order, and expires`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        // The ledger is read in pages of 500, so these keys take two pages.
        let keys = (Int64(0)..<600).map { "a/\($0.ledgerKey)" }
        try await fixture.store.post(
            keys.map { .put($0, [1]) } + [.expect("b", nil), .put("b", [2])]
        )
        await #expect(throws: StoreError.ledgerChanged("b")) {
            // "b" exists, so the expectation fails and the first key must not be removed.
            try await fixture.other.post([.remove(keys[0]), .expect("b", nil)])
        }
        try await fixture.other.post([.expect("b", [2]), .expire("a/", at: StoreFixture.at(10))])
        try await fixture.store.pruneLedger(at: StoreFixture.at(9))
        #expect(try await fixture.other.ledger(under: "a/").map(\.key) == keys)
        try await fixture.store.pruneLedger(at: StoreFixture.at(11))
        #expect(try await fixture.other.ledger(under: "") == [LedgerEntry(key: "b", value: [2])])
    }

    @Test(arguments: BackEnd.allCases)
    func `removes a single key that has expired`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        // The prefix "a" is itself a key, and both of its expiries are due in the same pruning.
        let expiries = [9, 10].map { LedgerWrite.expire("a", at: StoreFixture.at($0)) }
        try await fixture.store.post([.put("a", [1]), .put("b", [2])] + expiries)
        try await fixture.store.pruneLedger(at: StoreFixture.at(11))
        #expect(try await fixture.other.ledger(under: "").map(\.key) == ["b"])
    }

    /// The second round of the loop repeats each call, which changes nothing.
    ///
    /// The log is newest first, and has neither the refused call nor the repeated ones.
    @Test(arguments: BackEnd.allCases)
    func `records a call if and only if the call changed something`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let store = fixture.store
        let job = try await fixture.put(policy: StoreFixture.policy(.queue))
        let run = try await fixture.claimRun(try await fixture.session(), job).run
        let removal = ObjectEdit(key: job.key, expecting: .any, uid: job.uid, change: .delete)
        await #expect(throws: StoreError.ledgerChanged("b")) {
            try await store.commit(
                [removal],
                id: fixture.request(),
                author: "ann",
                posting: auditWrite("refused") + [.expect("b", [1])]
            )
        }
        let past = BackfillOrder(
            job: job.key,
            scheduledTimes: [StoreFixture.at(-60)],
            isRerun: true,
            isDryRun: false
        )
        for _ in 1...2 {
            let start = try await store.addManualStart(
                job.key,
                id: RequestID("1"),
                author: "ann",
                inputs: [:],
                posting: auditWrite("start")
            )
            _ = try await store.cancel(
                start.id,
                of: job.uid,
                by: "ann",
                posting: auditWrite("cancel")
            )
            _ = try await store.backfill(
                past,
                id: RequestID("2"),
                author: "ann",
                posting: auditWrite("backfill")
            )
            _ = try await store.kill(fixture.killOrder(run), posting: auditWrite("kill"))
            // The log must keep the order of the calls even if the clock is set back.
            fixture.clock.advance(by: .seconds(-1))
            _ = try await store.commit(
                [removal],
                id: RequestID("3"),
                author: "ann",
                posting: auditWrite("delete")
            )
        }
        let told = try await fixture.other.audit(limit: 10)
        #expect(
            told.map { .audit($0.entry) }
                == ["delete", "kill", "backfill", "cancel", "start"].flatMap(auditWrite)
        )
        fixture.advance(to: 100)
        try await store.post(auditWrite("later"))
        try await store.pruneAudit(before: StoreFixture.at(100))
        #expect(try await store.audit(limit: 10).map(\.entry.action) == ["later"])
    }

    @Test(arguments: BackEnd.real)
    func `loses no entry under concurrent writers`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        try await withThrowingDiscardingTaskGroup { group in
            for store in [fixture.store, fixture.other] {
                group.addTask { for _ in 1...15 { try await store.post(auditWrite("x")) } }
            }
        }
        #expect(try await fixture.store.audit(limit: 100).count == 30)
    }

    @Test(arguments: BackEnd.allCases)
    func `counts each run once, whichever process aggregates`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let (session, job) = (try await fixture.session(), try await fixture.put())
        try await fixture.store.addUpRuns()
        // Run N starts at minute N and lasts N seconds; the third stays open. After each run, both
        // stores aggregate at the same time.
        var ids: [RunID] = []
        for (minute, state) in [(Int64(1), RunState.failed), (2, .succeeded), (3, .open)] {
            let grant = try await fixture.claimRun(
                session,
                job,
                from: minute * 60 - 60,
                at: minute * 60
            )
            ids.insert(grant.run, at: 0)
            fixture.clock.advance(by: .seconds(minute))
            if state != .open { try await fixture.finish(session, grant, as: state) }
            async let rival: Void = fixture.other.addUpRuns()
            try await fixture.store.addUpRuns()
            try await rival
        }
        // The job's totals, and those of its whole tenant.
        for name in ["job", nil] {
            let key = RunTotals.key(
                on: RunTotals.day(of: StoreFixture.start),
                tenant: "default",
                job: name
            )
            let totals = RunTotals(try await fixture.store.ledger(key))
            // The two runs that have ended took one second and two.
            #expect(totals.duration.count == 2 && totals.failures == 1)
            #expect(totals.duration.sum == 3_000 && totals.duration.longest == 2_000)
        }
        // `count` limits only the closed runs. `ids` is newest first, so this expects the open run
        // and the latest closed one. The open run is lost once its session has expired.
        let recent = try await fixture.other.recentRuns(of: [job.uid, UID("none")], count: 1)
        #expect(
            recent.runs.mapValues { $0.map(\.id) } == [job.uid: Array(ids[...1])]
                && recent.lost.isEmpty
        )
        try await fixture.expire(session)
        #expect(try await fixture.other.recentRuns(of: [job.uid], count: 1).lost == [ids[0]])
    }
}
