import LockLease
import Testing
import Vocabulary

@Suite struct `A backfill` {
    private func order(
        _ job: ObjectRecord,
        _ seconds: [Int64],
        isRerun: Bool = false,
        isDryRun: Bool = false
    ) -> BackfillOrder {
        BackfillOrder(
            job: job.key,
            scheduledTimes: seconds.map(StoreFixture.at),
            isRerun: isRerun,
            isDryRun: isDryRun
        )
    }

    private func skip(_ from: Int64, _ through: Int64, _ reason: SkipReason) -> SkipRange {
        SkipRange(
            from: StoreFixture.at(from),
            through: StoreFixture.at(through),
            count: 2,
            reason: reason
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `starts skipped times and times before the job existed, in order`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        fixture.advance(to: 400)
        let missed = fixture.item(job, runs: [], to: 240, skips: [skip(60, 240, .misfire)])
        #expect(try await fixture.claim(session, missed) == .won([]))
        let pulse = try await fixture.store.pulse().pendingStarts
        let verdicts = try await fixture.store.backfill(
            order(job, [-120, -60, 60, 120, 180, 240, 300]),
            id: fixture.request(),
            author: "ann"
        )
        // The job was created at 0, and the skip covers the times after 60 through 240. Nothing is
        // recorded for 60 itself, and 300 lies beyond the cursor.
        #expect(
            verdicts == [.starts, .starts, .isUnknown, .starts, .starts, .starts, .isUpcoming]
        )
        #expect(try await fixture.store.pulse().pendingStarts == pulse + 1)
        let due = try await fixture.dueStarts()
        #expect(due.map(\.key.scheduledTime) == [-120, -60, 120, 180, 240].map(StoreFixture.at))
        #expect(due.allSatisfy { $0.cause == .backfill(by: "ann") && $0.key.attempt == 1 })
        let grant = try await fixture.claim(session, fixture.item(job, due[2])).grant()
        #expect(grant.key.scheduledTime == StoreFixture.at(120))
        let run = try #require(await fixture.store.run(grant.run))
        #expect(run.cause == .backfill(by: "ann"))
        // A backfill does not move the cursor.
        #expect(try await fixture.store.cursors(of: [job.uid]) == [job.uid: StoreFixture.at(240)])
    }

    @Test(arguments: BackEnd.allCases)
    func `leaves out what ran, runs or waits, unless it is to run again`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), retries: 1))
        fixture.advance(to: 300)
        let item = fixture.item(job, runs: [60, 120, 180])
        let grants = try await fixture.claim(session, item).grants
        try await fixture.finish(session, grants[0])
        try await fixture.finish(session, grants[1], as: .failed, retryDelay: .seconds(30))
        // The run for 60 has succeeded, that for 120 waits for its retry, and that for 180 is open.
        let wanted: [Int64] = [60, 120, 180]
        let plain = order(job, wanted)
        #expect(
            try await fixture.store.backfill(plain, id: fixture.request(), author: "ann")
                == [.hasRun, .isInProgress, .isInProgress]
        )
        #expect(try await fixture.store.pendingStarts(of: job.uid).count == 1)
        let again = order(job, wanted, isRerun: true)
        #expect(
            try await fixture.store.backfill(again, id: fixture.request(), author: "bob")
                == [.startsAgain, .isInProgress, .isInProgress]
        )
        let pendingStart = try #require(
            await fixture.store.pendingStarts(of: job.uid).first {
                $0.cause == .backfill(by: "bob")
            }
        )
        #expect(pendingStart.key.scheduledTime == StoreFixture.at(60))
        #expect(pendingStart.key.attempt == 2)
        // The rerun is waiting now, so a second request adds nothing.
        #expect(
            try await fixture.store.backfill(again, id: fixture.request(), author: "bob")
                == [.isInProgress, .isInProgress, .isInProgress]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `that is resent returns its first response and has no second effect`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        let grant = try await fixture.claimRun(session, job)
        try await fixture.finish(session, grant)
        let (id, again) = (fixture.request(), order(job, [0, 60], isRerun: true))
        let first = try await fixture.store.backfill(again, id: id, author: "ann")
        // `claimRun` has run the time 60, so only that one starts again.
        #expect(first == [.starts, .startsAgain])
        for pendingStart in try await fixture.dueStarts() {
            let grant = try await fixture.claim(session, fixture.item(job, pendingStart)).grant()
            try await fixture.finish(session, grant)
        }
        // The same request is resent through another handle, after its starts have run.
        #expect(try await fixture.other.backfill(again, id: id, author: "ann") == first)
        #expect(try await fixture.dueStarts().isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `is only planned in a dry run`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put()
        let identity = try await fixture.store.identify()
        let plan = order(job, [-60, 0, 60], isDryRun: true)
        #expect(
            try await fixture.store.backfill(plan, id: fixture.request(), author: "ann")
                == [.starts, .starts, .isUpcoming]
        )
        #expect(try await fixture.store.pendingStarts(of: job.uid).isEmpty)
        #expect(try await fixture.store.identify().writes == identity.writes)
        await #expect(throws: StoreError.noSuchJob(StoreFixture.key("none"))) {
            let other = BackfillOrder(job: StoreFixture.key("none"), scheduledTimes: [])
            return try await fixture.store.backfill(other, id: fixture.request(), author: "ann")
        }
    }

    /// The etcd store remembers a long backlog from one outlook to the next.
    @Test(arguments: BackEnd.allCases)
    func `is listed as it is now, however long it is`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        // The first round adds 300 starts. Each round cancels one, and the next adds one again.
        for seconds in [Array<Int64>(-300..<0), [-400], [-500]] {
            _ = try await fixture.store.backfill(
                order(job, seconds),
                id: fixture.request(),
                author: "ann"
            )
            let waiting = try await fixture.store.pendingStarts(of: job.uid).map(\.id).sorted()
            // Read twice, so that the second read can use what etcd's store has cached.
            for _ in 1...2 {
                let outlook = try await fixture.store.startOutlook(perJob: 1_000)
                #expect(outlook.due.map(\.id).sorted() == waiting)
                #expect(outlook.waiting == [job.uid: 300])
            }
            _ = try await fixture.store.cancel(waiting[280], of: job.uid, by: "ann")
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `does not mistake a pruned run for one that never ran`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(keep: 1))
        for start in stride(from: Int64(0), to: 180, by: 60) {
            let grant = try await fixture.claimRun(session, job, from: start, at: start + 60)
            try await fixture.finish(session, grant)
        }
        _ = try await fixture.store.prune(StoreRetention())
        // The job keeps one run, so only the record for 180 is left.
        let seconds: [Int64] = [60, 120, 180]
        #expect(
            try await fixture.store.backfill(
                order(job, seconds),
                id: fixture.request(),
                author: "ann"
            )
                == [.isUnknown, .isUnknown, .hasRun]
        )
        let again = order(job, seconds, isRerun: true)
        #expect(
            try await fixture.store.backfill(again, id: fixture.request(), author: "ann")
                == [.startsAgain, .startsAgain, .startsAgain]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `does not trust a skip that was recorded for a restore`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put()
        fixture.advance(to: 120)
        // Accepting a restored store skips the times up to now, which may already have run.
        _ = try await fixture.store.acceptHistory()
        #expect(
            try await fixture.store.backfill(order(job, [60]), id: fixture.request(), author: "ann")
                == [.isUnknown]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `waits for capacity, and while its job is paused`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.forbid, isEnabled: false))
        let wanted = order(job, [-180, -120, -60])
        _ = try await fixture.store.backfill(wanted, id: fixture.request(), author: "ann")
        #expect(try await fixture.dueStarts().isEmpty)
        let waiting = try await fixture.store.pendingStarts(of: job.uid)
        #expect(waiting.count == 3)
        #expect(try await fixture.claim(session, fixture.item(job, waiting[0])) == .disabled)
        let resumed = try await fixture.put()
        // One at a time, the oldest first.
        for seconds in [Int64(-180), -120, -60] {
            let due = try await fixture.dueStarts()
            #expect(due.map(\.key.scheduledTime) == [StoreFixture.at(seconds)])
            let grant = try await fixture.claim(session, fixture.item(resumed, due[0])).grant()
            #expect(try await fixture.dueStarts().isEmpty)
            try await fixture.finish(session, grant)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `of the maximum number of scheduled times is one commit`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put()
        let seconds = (1...Int64(BackfillOrder.limit)).map { -60 * $0 }.sorted()
        // The first start of a process may need an extra write to reserve ids, so add one first.
        _ = try await fixture.store.addManualStart(
            fixture.put("first").key,
            id: fixture.request(),
            author: "ann"
        )
        let before = try await fixture.store.identify().writes
        let verdicts = try await fixture.store.backfill(
            order(job, seconds),
            id: fixture.request(),
            author: "ann"
        )
        #expect(verdicts == Array(repeating: .starts, count: BackfillOrder.limit))
        #expect(try await fixture.store.identify().writes == before + 1)
        let waiting = try await fixture.store.pendingStarts(of: job.uid)
        #expect(waiting.map(\.key.scheduledTime) == seconds.map(StoreFixture.at))
        #expect(waiting.map(\.id) == waiting.map(\.id).sorted())
    }
}
