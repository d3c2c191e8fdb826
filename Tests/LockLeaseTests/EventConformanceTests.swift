import LockLease
import TestSupport
import Testing
import Vocabulary

/// The feed of what became of runs, the same on every store.
@Suite struct `Events` {
    @Test(arguments: BackEnd.allCases)
    func `report each run when it is claimed and when it ends`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(retries: 1))
        let start = try await fixture.store.eventHead()
        #expect(try await fixture.store.events(after: start, limit: 10) == [])
        let grant = try await fixture.claimRun(session, job)
        let open = try #require(try await fixture.store.run(grant.run))
        try await fixture.finish(session, grant, as: .failed)
        let failed = try #require(try await fixture.store.run(grant.run))
        let retry = try await fixture.claim(session, fixture.item(job, fixture.dueStarts()[0]))
            .grant()
        let again = try #require(try await fixture.store.run(retry.run))
        _ = try await fixture.store.kill(fixture.killOrder(retry.run))
        try await fixture.finish(session, retry, as: .killed)
        let killed = try #require(try await fixture.store.run(retry.run))

        let batches = try #require(try await fixture.other.events(after: start, limit: 10))
        #expect(
            batches.flatMap(\.events) == [
                // `.attempt` marks an end that a retry follows, and `.finished` the final one.
                .claimed(open), .ended(failed, .attempt), .claimed(again),
                .ended(killed, .finished(.killed)),
            ]
        )
        #expect(batches.map(\.at) == Array(repeating: StoreFixture.at(60), count: 4))
        // A reader that was disconnected resumes after the last event that it saw.
        let seen = batches[1].position
        #expect(try await fixture.other.events(after: seen, limit: 1) == [batches[2]])
        #expect(try await fixture.store.eventHead() >= batches[3].position)
    }

    @Test(arguments: BackEnd.allCases)
    func `report skips and lost runs, but nothing that was refused`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let grant = try await fixture.claimRun(session, job)
        let start = try await fixture.store.eventHead()
        fixture.advance(to: 120)
        // The job is busy, so this instant is skipped.
        _ = try await fixture.claim(session, fixture.item(job, from: 60, runs: [120]))
        // Another node has claimed it already, so nothing happens.
        _ = try await fixture.claim(session, fixture.item(job, from: 60, runs: [120]))
        try await fixture.store.closeSession(session)
        let lost = try #require(try await fixture.store.run(grant.run))
        let events = try await fixture.store.events(after: start, limit: 10)?.flatMap(\.events)
        // A range excludes `from`, so a single skipped time begins one millisecond earlier.
        let skip = SkipRange(
            from: Instant(unixMilliseconds: StoreFixture.at(120).unixMilliseconds - 1),
            through: StoreFixture.at(120),
            count: 1,
            reason: .overlap
        )
        #expect(lost.state == .lost)
        #expect(events == [.skipped(job.uid, job.key, skip), .ended(lost, .finished(.lost))])
    }

    @Test(arguments: BackEnd.allCases, [3, 20])
    func `report the items that a claim of many jobs won, not those it lost`(
        _ backEnd: BackEnd,
        count: Int
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let (mine, theirs) = (try await fixture.session("a"), try await fixture.session("b"))
        let jobs = try await makeJobs(count, in: fixture.store)
        fixture.advance(to: 120)
        // After this claim, `mine` assumes that it knows all cursors. But `theirs` then takes the
        // next time of the second job, so `mine` loses that one item.
        let first = jobs.map { fixture.item($0, runs: [60]) }
        _ = try await fixture.store.claim(mine, id: fixture.request(), items: first)
        let taken = fixture.item(jobs[1], from: 60, runs: [120])
        _ = try await fixture.other.claim(theirs, id: fixture.request(), items: [taken])
        let start = try await fixture.store.eventHead()
        let second = jobs.map { fixture.item($0, from: 60, runs: [120]) }
        var outcomes = try await fixture.store.claim(mine, id: fixture.request(), items: second)
        #expect(outcomes.remove(at: 1) == .taken(cursor: StoreFixture.at(120)))
        var won: [RunEvent] = []
        for outcome in outcomes {
            won.append(.claimed(try #require(try await fixture.store.run(outcome.grant().run))))
        }
        // Finishing a run must not change its claim event, which has the run as it was claimed.
        try await fixture.finish(mine, outcomes[0].grant())
        let reported = try await fixture.other.events(after: start, limit: 10)?.first?.events ?? []
        #expect(reported.count == won.count && won.allSatisfy(reported.contains))
    }

    @Test(arguments: BackEnd.allCases)
    func `end for watchers when a restored history is accepted`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let start = try await fixture.store.eventHead()
        _ = try await fixture.claimRun(session, job)
        _ = try await fixture.store.acceptHistory()
        #expect(try await fixture.store.events(after: start, limit: 10) == nil)
        let next = try await fixture.store.eventHead()
        _ = try await fixture.claimRun(try await fixture.session(), job, from: 60, at: 120)
        #expect(try await fixture.store.events(after: next, limit: 10)?.count == 1)
    }

    /// etcd's own history is compacted by etcd's own clock.
    @Test(arguments: BackEnd.allCases.filter { $0 != .etcd })
    func `are retained for a while, and gaps are reported`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let start = try await fixture.store.eventHead()
        let grant = try await fixture.claimRun(session, job)
        try await fixture.finish(session, grant)
        let old = try #require(try await fixture.store.events(after: start, limit: 10))
        let second = try await fixture.claimRun(session, job, from: 60, at: 1_000)
        // Events are kept for 900 s, so the two at second 60 are pruned. Only a reader that has
        // seen both can continue; the others get `nil`.
        _ = try await fixture.store.prune(StoreRetention())
        #expect(try await fixture.store.events(after: start, limit: 10) == nil)
        #expect(try await fixture.store.events(after: old[0].position, limit: 10) == nil)
        let rest = try await fixture.store.events(after: old[1].position, limit: 10)
        #expect(try #require(rest).flatMap(\.events).map(\.run) == [second.run])
    }

    @Test(arguments: BackEnd.allCases)
    func `come once each and in order while many claim at once`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let jobs = try await makeJobs(8, in: fixture.store)
        fixture.clock.advance(by: .seconds(3_600))
        let start = try await fixture.store.eventHead()
        // Each job runs 15 times, and each run has two events: its claim and its end.
        let expected = jobs.count * 15 * 2
        async let reported = follow(fixture.other, after: start, until: expected)
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (place, store) in [fixture.store, fixture.other, fixture.store, fixture.other]
                .enumerated()
            {
                group.addTask {
                    let name = "node-\(place)"
                    let node = StoreFixture.node(name)
                    let session = try await store.openSession(node, term: .seconds(10))
                    let grants = try await race(on: store, as: name, session, for: jobs, 15)
                    // Each racer ends its own: by now all of its runs are open.
                    for grant in grants { try await fixture.finish(session, grant) }
                }
            }
            try await group.waitForAll()
        }
        let events = try await reported
        #expect(events.count == expected)
        let claimed = events.filter { if case .claimed = $0 { true } else { false } }
        let ended = events.filter { if case .ended = $0 { true } else { false } }
        #expect(Set(claimed.map(\.run)).count == jobs.count * 15)
        #expect(Set(ended.map(\.run)).count == jobs.count * 15)
        var open: Set<RunID?> = []
        for event in events {
            if case .claimed = event {
                open.insert(event.run)
            } else {
                #expect(open.remove(event.run) != nil, "ended before it was claimed")
            }
        }
    }

    /// Polls the feed, each time from the last position read, until it has `count` events.
    private func follow(
        _ store: any LeaseStore,
        after start: EventPosition,
        until count: Int
    ) async throws -> [RunEvent] {
        var position = start
        var events: [RunEvent] = []
        while events.count < count {
            let batches = try #require(try await store.events(after: position, limit: 20))
            if batches.isEmpty { await Task.yield() }
            #expect(zip(batches, batches.dropFirst()).allSatisfy { $0.position < $1.position })
            position = batches.last?.position ?? position
            events += batches.flatMap(\.events)
        }
        return events
    }

    private func makeJobs(
        _ count: Int,
        in store: any LeaseStore
    ) async throws -> [ObjectRecord] {
        let edits = (0..<count).map { index in
            ObjectEdit(
                key: StoreFixture.key("job-\(index)"),
                expecting: .absent,
                uid: UID("uid-\(index)"),
                change: .put(body: [], policy: StoreFixture.policy(.allow(limit: nil)))
            )
        }
        return try await store.commit(edits, id: RequestID("jobs"), author: "ann").records
    }
}

extension RunEvent {
    fileprivate var run: RunID? {
        switch self {
        case .claimed(let run), .ended(let run, _): run.id
        case .skipped: nil
        }
    }
}
