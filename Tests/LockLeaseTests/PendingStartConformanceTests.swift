import LockLease
import Testing
import Vocabulary

@Suite struct `A pending start` {
    @Test(arguments: BackEnd.allCases)
    func `by hand is written once per request`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let job = try await bench.put()
        let id = bench.request()
        let pulse = try await bench.store.pulse().pendingStarts
        #expect(try await bench.store.recordedStart(of: id, author: "ann") == nil)
        let first = try await bench.store.addManualStart(job.key, id: id, author: "ann")
        #expect(try await bench.store.recordedStart(of: id, author: "ann") == first)
        #expect(first.cause == .manual(by: "ann"))
        #expect(first.name == job.key)
        #expect(first.notBefore == Bench.start)
        // The bench starts on a whole second, which a schedule could name as well.
        #expect(first.key.scheduledTime == Bench.start.advanced(by: .milliseconds(1)))
        #expect(try await bench.store.pulse().pendingStarts == pulse + 1)
        #expect(try await bench.store.addManualStart(job.key, id: id, author: "ann") == first)
        #expect(try await bench.due() == [first])
        _ = try await bench.claim(session, bench.item(job, first)).grant()
        #expect(try await bench.store.addManualStart(job.key, id: id, author: "ann") == first)
        #expect(try await bench.due().isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `by hand names an instant of its own`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let job = try await bench.put(policy: Bench.policy(.allow(limit: nil)))
        var instants: Set<Instant> = []
        for _ in 0..<5 {
            let pendingStart = try await bench.store.addManualStart(
                job.key,
                id: bench.request(),
                author: "ann"
            )
            instants.insert(pendingStart.key.scheduledTime)
        }
        #expect(instants.count == 5)
    }

    @Test(arguments: BackEnd.allCases)
    func `waits in sight of whoever asks for its job, due or not`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let job = try await bench.put(policy: Bench.policy(.allow(limit: 1)))
        let first = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "ann"
        )
        let second = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "ann"
        )
        _ = try await bench.claim(session, bench.item(job, first)).grant()
        // There is room for one run only, so the other is not due; it waits all the same.
        #expect(try await bench.due().isEmpty)
        #expect(try await bench.store.pendingStarts(of: job.uid) == [second])
        #expect(try await bench.store.pendingStarts(of: UID("none")).isEmpty)
        let third = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "bob"
        )
        let pages: [(PendingStartFilter, limit: Int, [PendingStart], isCut: Bool)] = [
            (.tenant(nil), 2, [second, third], false), (.tenant(nil), 1, [second], true),
            (.tenant(job.key.tenant), 9, [second, third], false), (.tenant("none"), 9, [], false),
            (.id(third.id), 1, [third], false), (.id(first.id), 1, [], false),
            (.repetitions(of: [job.uid]), 9, [], false),
        ]
        for (filter, limit, pendingStarts, isCut) in pages {
            let page = try await bench.store.pendingStarts(filter, limit: limit)
            #expect(page.pendingStarts == pendingStarts && page.isCut == isCut, "\(filter)")
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `can be taken back until somebody claims it`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let job = try await bench.put(policy: Bench.policy(.queue))
        let first = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "ann"
        )
        let second = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "ann"
        )
        #expect(try await bench.store.cancel(second.id, of: UID("other"), by: "ann") == nil)
        #expect(try await bench.store.cancel(second.id, of: job.uid, by: "ann") == second)
        #expect(try await bench.store.cancel(second.id, of: job.uid, by: "ann") == nil)
        _ = try await bench.claim(session, bench.item(job, first)).grant()
        #expect(try await bench.store.cancel(first.id, of: job.uid, by: "ann") == nil)
        // An instant that was due while a run was under way has a verdict all the same.
        bench.clock.advance(by: .seconds(60))
        _ = try await bench.claim(session, bench.item(job, from: 0, runs: [60]))
        let waiting = try #require(try await bench.store.pendingStarts(of: job.uid).first)
        #expect(waiting.cause == .queued)
        _ = try await bench.store.cancel(waiting.id, of: job.uid, by: "Ann Li")
        let skips = try await bench.store.skips(
            of: job.uid,
            from: Bench.at(0),
            through: Bench.at(120),
            limit: 9
        )
        #expect(skips.map(\.reason) == [.cancelled] && skips.first?.through == Bench.at(60))
        #expect(skips.map(\.author) == ["Ann Li"])
        let start = EventPosition(epoch: try await bench.other.eventHead().epoch, commit: 0)
        let events = try await bench.other.events(after: start, limit: 100)?.flatMap(\.events)
        #expect(events?.last == skips.first.map { .skipped(job.uid, job.key, $0) })
    }

    @Test(arguments: BackEnd.allCases)
    func `is claimed by one node`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let (first, second) = (try await bench.session("a"), try await bench.session("b"))
        let job = try await bench.put()
        let pendingStart = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "ann"
        )
        let grant = try await bench.claim(first, bench.item(job, pendingStart)).grant()
        #expect(grant.key == pendingStart.key)
        #expect(grant.digest == job.digest)
        let late = try await bench.claim(second, bench.item(job, pendingStart))
        #expect(late == .taken(cursor: Bench.start))
        #expect(try await bench.store.cursors(of: [job.uid]) == [job.uid: Bench.start])
    }

    @Test(arguments: BackEnd.allCases)
    func `by hand is refused while a run forbids it`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let job = try await bench.put(policy: Bench.policy(.forbid))
        let grant = try await bench.run(session, job)
        await #expect(throws: StoreError.jobBusy(grant.run)) {
            try await bench.store.addManualStart(job.key, id: bench.request(), author: "ann")
        }
        await #expect(throws: StoreError.noSuchJob(Bench.key("none"))) {
            try await bench.store.addManualStart(
                Bench.key("none"),
                id: bench.request(),
                author: "ann"
            )
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `by hand waits under queue and kills under replace`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let queue = try await bench.put("queue", policy: Bench.policy(.queue))
        let replace = try await bench.put("replace", policy: Bench.policy(.replace))
        let queued = try await bench.run(session, queue)
        let replaced = try await bench.run(session, replace)
        for job in [queue, replace] {
            _ = try await bench.store.addManualStart(job.key, id: bench.request(), author: "ann")
        }
        #expect(try await bench.due().isEmpty)
        #expect(try await bench.store.renew(session).kills.map(\.run) == [replaced.run])
        #expect(try await bench.store.renew(session).kills.map(\.author) == ["ann"])
        try await bench.finish(session, replaced, as: .killed)
        try await bench.finish(session, queued)
        #expect(try await bench.due().map(\.name) == [queue.key, replace.key])
    }

    @Test(arguments: BackEnd.allCases)
    func `starts a paused job only if it came by hand`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let job = try await bench.put(policy: Bench.policy(retries: 1))
        let failed = try await bench.run(session, job)
        try await bench.finish(session, failed, as: .failed)
        let retry = try #require(await bench.due().first)
        let paused = try await bench.put(policy: Bench.policy(retries: 1, isEnabled: false))
        #expect(try await bench.due().isEmpty)
        #expect(try await bench.claim(session, bench.item(paused, retry)) == .disabled)
        let manual = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "ann"
        )
        #expect(try await bench.due() == [manual])
        let grant = try await bench.claim(session, bench.item(paused, manual)).grant()
        try await bench.finish(session, grant)
        let pulse = try await bench.store.pulse().pendingStarts
        _ = try await bench.put(policy: Bench.policy(retries: 1))
        #expect(try await bench.store.pulse().pendingStarts > pulse)
        #expect(try await bench.due() == [retry])
    }

    @Test(arguments: BackEnd.allCases)
    func `is not claimed before its time nor under an old revision`(
        _ backEnd: BackEnd
    ) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let job = try await bench.put(policy: Bench.policy(.allow(limit: nil), retries: 1))
        let failed = try await bench.run(session, job)
        try await bench.finish(session, failed, as: .failed, retryDelay: .seconds(30))
        bench.clock.advance(by: .seconds(30))
        let retry = try #require(await bench.due().first)
        bench.clock.advance(by: .seconds(-30))
        let early = try await bench.claim(session, bench.item(job, retry))
        #expect(early == .early(clock: Bench.at(60)))
        bench.clock.advance(by: .seconds(30))
        let new = try await bench.put(body: "[]", policy: Bench.policy(.allow(limit: nil)))
        #expect(
            try await bench.claim(session, bench.item(job, retry))
                == .stale(current: new.revision)
        )
        #expect(try await bench.claim(session, bench.item(new, retry)).grant().digest == new.digest)
    }

    @Test(arguments: BackEnd.allCases)
    func `goes with its job`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let job = try await bench.put()
        let pendingStart = try await bench.store.addManualStart(
            job.key,
            id: bench.request(),
            author: "ann"
        )
        try await bench.delete()
        #expect(try await bench.due().isEmpty)
        #expect(try await bench.claim(session, bench.item(job, pendingStart)) == .gone)
    }

    @Test(arguments: BackEnd.allCases)
    func `of one job does not hide those of others`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let many = try await bench.put("many", policy: Bench.policy(.queue))
        let one = try await bench.put("one")
        bench.advance(to: 600)
        let missed = bench.item(many, runs: [60, 120, 180, 240], cause: .catchUp)
        let grant = try await bench.claim(session, missed).grant()
        bench.clock.advance(by: .milliseconds(1))
        _ = try await bench.store.addManualStart(one.key, id: bench.request(), author: "ann")
        try await bench.finish(session, grant)
        #expect(try await bench.store.dueStarts(perJob: 2).map(\.name) == [many.key, one.key])
    }

    @Test(arguments: BackEnd.allCases)
    func `is listed behind a backlog that the store sees no reason for`(
        _ backEnd: BackEnd
    ) async throws {
        let bench = try Bench(backEnd)
        var expected: [PendingStart] = []
        for (name, count) in [("stuck", 5), ("also-stuck", 3), ("new", 1)] {
            let job = try await bench.put(name, policy: Bench.policy(.allow(limit: nil)))
            for number in 1...count {
                let start = try await bench.store.addManualStart(
                    job.key,
                    id: bench.request(),
                    author: "ann"
                )
                if number <= 2 { expected.append(start) }
            }
        }
        #expect(try await bench.store.dueStarts(perJob: 2) == expected)
    }

    @Test(arguments: BackEnd.allCases)
    func `is found by its request even without its job`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let (job, request) = (try await bench.put(), bench.request())
        let first = try await bench.store.addManualStart(job.key, id: request, author: "ann")
        #expect(
            try await bench.other.addManualStart(Bench.key("?"), id: request, author: "ann").key
                == first.key
        )
    }
}
