import LockLease
import Testing
import Vocabulary

@Suite struct `A pending start` {
    @Test(arguments: BackEnd.allCases)
    func `that is manual is written once per request`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let id = fixture.request()
        let pulse = try await fixture.store.pulse().pendingStarts
        #expect(try await fixture.store.recordedStart(of: id, author: "ann") == nil)
        let first = try await fixture.store.addManualStart(job.key, id: id, author: "ann")
        #expect(try await fixture.store.recordedStart(of: id, author: "ann") == first)
        #expect(first.cause == .manual(by: "ann"))
        #expect(first.name == job.key)
        #expect(first.notBefore == StoreFixture.start)
        // A manual start avoids whole seconds, which a schedule could name, so it is 1 ms later.
        #expect(first.key.scheduledTime == StoreFixture.start.advanced(by: .milliseconds(1)))
        #expect(try await fixture.store.pulse().pendingStarts == pulse + 1)
        #expect(try await fixture.store.addManualStart(job.key, id: id, author: "ann") == first)
        #expect(try await fixture.dueStarts() == [first])
        _ = try await fixture.claim(session, fixture.item(job, first)).grant()
        #expect(try await fixture.store.addManualStart(job.key, id: id, author: "ann") == first)
        #expect(try await fixture.dueStarts().isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `that is manual has its own scheduled time`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        var instants: Set<Instant> = []
        for _ in 0..<5 {
            let pendingStart = try await fixture.store.addManualStart(
                job.key,
                id: fixture.request(),
                author: "ann"
            )
            instants.insert(pendingStart.key.scheduledTime)
        }
        #expect(instants.count == 5)
    }

    @Test(arguments: BackEnd.allCases)
    func `is listed for its job, whether due or not`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: 1)))
        let first = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        let second = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        _ = try await fixture.claim(session, fixture.item(job, first)).grant()
        // There is room for one run only, so the other is not due; it waits all the same.
        #expect(try await fixture.dueStarts().isEmpty)
        #expect(try await fixture.store.pendingStarts(of: job.uid) == [second])
        #expect(try await fixture.store.pendingStarts(of: UID("none")).isEmpty)
        let third = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "bob"
        )
        // Each row has a filter and a limit, then the expected starts and whether more remain.
        // `first` has been claimed, so it is in no page.
        let pages: [(PendingStartFilter, limit: Int, [PendingStart], isCut: Bool)] = [
            (.tenant(nil), 2, [second, third], false), (.tenant(nil), 1, [second], true),
            (.tenant(job.key.tenant), 9, [second, third], false), (.tenant("none"), 9, [], false),
            (.id(third.id), 1, [third], false), (.id(first.id), 1, [], false),
            (.repetitions(of: [job.uid]), 9, [], false),
        ]
        for (filter, limit, pendingStarts, isCut) in pages {
            let page = try await fixture.store.pendingStarts(filter, limit: limit)
            #expect(page.pendingStarts == pendingStarts && page.isCut == isCut, "\(filter)")
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `can be cancelled until a node claims it`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.queue))
        let first = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        let second = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        #expect(try await fixture.store.cancel(second.id, of: UID("other"), by: "ann") == nil)
        #expect(try await fixture.store.cancel(second.id, of: job.uid, by: "ann") == second)
        #expect(try await fixture.store.cancel(second.id, of: job.uid, by: "ann") == nil)
        _ = try await fixture.claim(session, fixture.item(job, first)).grant()
        #expect(try await fixture.store.cancel(first.id, of: job.uid, by: "ann") == nil)
        // A scheduled time that is queued behind the open run is recorded as a skip when cancelled.
        fixture.clock.advance(by: .seconds(60))
        _ = try await fixture.claim(session, fixture.item(job, from: 0, runs: [60]))
        let waiting = try #require(try await fixture.store.pendingStarts(of: job.uid).first)
        #expect(waiting.cause == .queued)
        _ = try await fixture.store.cancel(waiting.id, of: job.uid, by: "Ann Li")
        let skips = try await fixture.store.skips(
            of: job.uid,
            from: StoreFixture.at(0),
            through: StoreFixture.at(120),
            limit: 9
        )
        #expect(skips.map(\.reason) == [.cancelled] && skips.first?.through == StoreFixture.at(60))
        #expect(skips.map(\.author) == ["Ann Li"])
        let start = EventPosition(epoch: try await fixture.other.eventHead().epoch, commit: 0)
        let events = try await fixture.other.events(after: start, limit: 100)?.flatMap(\.events)
        #expect(events?.last == skips.first.map { .skipped(job.uid, job.key, $0) })
    }

    @Test(arguments: BackEnd.allCases)
    func `is claimed by one node`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let (first, second) = (try await fixture.session("a"), try await fixture.session("b"))
        let job = try await fixture.put()
        let pendingStart = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        let grant = try await fixture.claim(first, fixture.item(job, pendingStart)).grant()
        #expect(grant.key == pendingStart.key)
        #expect(grant.digest == job.digest)
        let late = try await fixture.claim(second, fixture.item(job, pendingStart))
        // A manual start does not move the job's cursor.
        #expect(late == .taken(cursor: StoreFixture.start))
        #expect(try await fixture.store.cursors(of: [job.uid]) == [job.uid: StoreFixture.start])
    }

    @Test(arguments: BackEnd.allCases)
    func `that is manual is refused while a run forbids it`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.forbid))
        let grant = try await fixture.claimRun(session, job)
        await #expect(throws: StoreError.jobBusy(grant.run)) {
            try await fixture.store.addManualStart(job.key, id: fixture.request(), author: "ann")
        }
        await #expect(throws: StoreError.noSuchJob(StoreFixture.key("none"))) {
            try await fixture.store.addManualStart(
                StoreFixture.key("none"),
                id: fixture.request(),
                author: "ann"
            )
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `that is manual waits under queue and kills under replace`(_ backEnd: BackEnd) async throws
    {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let queue = try await fixture.put("queue", policy: StoreFixture.policy(.queue))
        let replace = try await fixture.put("replace", policy: StoreFixture.policy(.replace))
        let queued = try await fixture.claimRun(session, queue)
        let replaced = try await fixture.claimRun(session, replace)
        for job in [queue, replace] {
            _ = try await fixture.store.addManualStart(
                job.key,
                id: fixture.request(),
                author: "ann"
            )
        }
        #expect(try await fixture.dueStarts().isEmpty)
        #expect(try await fixture.store.renew(session).kills.map(\.run) == [replaced.run])
        #expect(try await fixture.store.renew(session).kills.map(\.author) == ["ann"])
        try await fixture.finish(session, replaced, as: .killed)
        try await fixture.finish(session, queued)
        #expect(try await fixture.dueStarts().map(\.name) == [queue.key, replace.key])
    }

    @Test(arguments: BackEnd.allCases)
    func `starts a paused job only if it is manual`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(retries: 1))
        let failed = try await fixture.claimRun(session, job)
        try await fixture.finish(session, failed, as: .failed)
        let retry = try #require(await fixture.dueStarts().first)
        let paused = try await fixture.put(
            policy: StoreFixture.policy(retries: 1, isEnabled: false)
        )
        #expect(try await fixture.dueStarts().isEmpty)
        #expect(try await fixture.claim(session, fixture.item(paused, retry)) == .disabled)
        let manual = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        #expect(try await fixture.dueStarts() == [manual])
        let grant = try await fixture.claim(session, fixture.item(paused, manual)).grant()
        try await fixture.finish(session, grant)
        let pulse = try await fixture.store.pulse().pendingStarts
        _ = try await fixture.put(policy: StoreFixture.policy(retries: 1))
        // Resuming the job raises the pulse, since its retry can be claimed again.
        #expect(try await fixture.store.pulse().pendingStarts > pulse)
        #expect(try await fixture.dueStarts() == [retry])
    }

    @Test(arguments: BackEnd.allCases)
    func `is not claimed before its time nor under an old revision`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), retries: 1))
        let failed = try await fixture.claimRun(session, job)
        try await fixture.finish(session, failed, as: .failed, retryDelay: .seconds(30))
        fixture.clock.advance(by: .seconds(30))
        let retry = try #require(await fixture.dueStarts().first)
        // The retry is due at 90 s. Set the clock back to 60 s, so that the claim is early.
        fixture.clock.advance(by: .seconds(-30))
        let early = try await fixture.claim(session, fixture.item(job, retry))
        #expect(early == .early(clock: StoreFixture.at(60)))
        fixture.clock.advance(by: .seconds(30))
        // After this edit, a claim must name the new revision of the job.
        let new = try await fixture.put(body: "[]", policy: StoreFixture.policy(.allow(limit: nil)))
        #expect(
            try await fixture.claim(session, fixture.item(job, retry))
                == .stale(current: new.revision)
        )
        #expect(
            try await fixture.claim(session, fixture.item(new, retry)).grant().digest == new.digest
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `is deleted with its job`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let pendingStart = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        try await fixture.delete()
        #expect(try await fixture.dueStarts().isEmpty)
        #expect(try await fixture.claim(session, fixture.item(job, pendingStart)) == .gone)
    }

    @Test(arguments: BackEnd.allCases)
    func `of one job does not hide those of others`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let many = try await fixture.put("many", policy: StoreFixture.policy(.queue))
        let one = try await fixture.put("one")
        fixture.advance(to: 600)
        let missed = fixture.item(many, runs: [60, 120, 180, 240], cause: .catchUp)
        let grant = try await fixture.claim(session, missed).grant()
        fixture.clock.advance(by: .milliseconds(1))
        _ = try await fixture.store.addManualStart(one.key, id: fixture.request(), author: "ann")
        try await fixture.finish(session, grant)
        // Three starts of "many" are waiting, but it has capacity for only one.
        #expect(try await fixture.store.dueStarts(perJob: 2).map(\.name) == [many.key, one.key])
    }

    @Test(arguments: BackEnd.allCases)
    func `is listed behind a backlog for which the store knows no cause`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        var expected: [PendingStart] = []
        // All starts are due, but nobody claims them. Each job gets at most two of its own listed,
        // so the older backlogs do not hide the start of "new".
        for (name, count) in [("stuck", 5), ("also-stuck", 3), ("new", 1)] {
            let job = try await fixture.put(name, policy: StoreFixture.policy(.allow(limit: nil)))
            for number in 1...count {
                let start = try await fixture.store.addManualStart(
                    job.key,
                    id: fixture.request(),
                    author: "ann"
                )
                if number <= 2 { expected.append(start) }
            }
        }
        #expect(try await fixture.store.dueStarts(perJob: 2) == expected)
    }

    @Test(arguments: BackEnd.allCases)
    func `is found by its request even without its job`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let (job, request) = (try await fixture.put(), fixture.request())
        // Repeating the request returns the first start, even if it names a missing job.
        let first = try await fixture.store.addManualStart(job.key, id: request, author: "ann")
        #expect(
            try await fixture.other.addManualStart(
                StoreFixture.key("?"),
                id: request,
                author: "ann"
            ).key
                == first.key
        )
    }
}
