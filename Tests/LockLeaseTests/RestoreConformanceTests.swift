import LockLease
import Testing
import Vocabulary

/// What a backup's objects, runs and skips become, the same in every back end.
@Suite struct `A store that is given a backup` {
    let mark = BackupIdentity(
        id: "b1",
        createdAt: Bench.at(130),
        revision: Revision(epoch: 3, sequence: 7)
    )
    let skip = SkipRange(from: Bench.start, through: Bench.at(30), count: 2, reason: .paused)
    let job: ObjectRecord
    /// An open one, and an older one that was killed.
    let runs: [RunRecord]

    init() async throws {
        let old = try Bench(.model)
        let session = try await old.session()
        _ = try await old.put()
        job = try await old.put(body: "[]")
        let first = try await old.run(session, job)
        _ = try await old.store.kill(old.order(first.run))
        try await old.finish(session, first, as: .killed)
        _ = try await old.run(session, job, from: 60, at: 120)
        runs = try await old.store.runs(RunFilter())
    }

    private var past: [RunEvent] {
        [.claimed(runs[0]), .ended(runs[1]), .skipped(job.uid, job.key, skip)]
    }

    private func bench(_ backEnd: BackEnd, at seconds: Int64 = 600) throws -> Bench {
        let bench = try Bench(backEnd)
        bench.advance(to: seconds)
        return bench
    }

    @discardableResult
    private func restore(_ record: ObjectRecord, into bench: Bench) async throws -> ObjectRecord {
        let edit = SavedObject(record, cursor: Bench.at(120))
            .edit(from: mark, policy: Bench.policy(nodeLoss: .retry(limit: 3)))
        return try await bench.store.commit([edit], id: bench.request(), author: "li").records[0]
    }

    @Test(arguments: BackEnd.allCases)
    func `has the job as it was, and skips what was due since`(_ backEnd: BackEnd) async throws {
        let bench = try bench(backEnd)
        let restored = try await restore(job, into: bench)
        var same = job
        same.revision = restored.revision
        #expect(try await bench.other.object(job.key) == same)
        let unknown = SkipRange(
            from: Bench.at(120),
            through: Bench.at(600),
            count: 0,
            reason: .history
        )
        #expect(try await bench.skips(job) == [unknown])
        let late = bench.item(restored, from: 120, runs: [180])
        #expect(try await bench.claim(bench.session(), late) == .taken(cursor: Bench.at(600)))
    }

    @Test(arguments: BackEnd.allCases)
    func `opens no instant again when its clock is behind`(_ backEnd: BackEnd) async throws {
        let bench = try bench(backEnd, at: 10)
        try await restore(job, into: bench)
        #expect(try await bench.store.cursors(of: [job.uid]) == [job.uid: mark.createdAt])
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps ended runs and loses open ones, however often they come`(
        _ backEnd: BackEnd
    ) async throws {
        let bench = try bench(backEnd)
        let head = try await bench.store.eventHead()
        // A run by hand may have the key of a scheduled one.
        var twin = runs[1]
        twin.id = RunID("a-twin")
        twin.kill = nil
        try await bench.store.restore(past: past + [.ended(twin)])
        try await restore(job, into: bench)
        bench.advance(to: 700)
        try await bench.other.restore(past: past)
        var filter = RunFilter()
        filter.job = job.uid
        let found = try await bench.store.runs(filter)
        #expect(Array(found.dropFirst()) == [runs[1], twin])
        #expect(found.first?.state == .lost && found.first?.finishedAt == Bench.at(600))
        #expect(try await bench.skips(job).first == skip)
        #expect(try await bench.store.cursors(of: [job.uid]) == [job.uid: Bench.at(600)])
        #expect(try await bench.due().isEmpty)
        #expect(try await bench.store.events(after: head, limit: 10) == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `refuses a job for the second time`(_ backEnd: BackEnd) async throws {
        let bench = try bench(backEnd)
        let first = try await restore(job, into: bench)
        let conflict = EditConflict(key: job.key, expected: .absent, current: first)
        await #expect(throws: StoreError.conflict(conflict)) { try await restore(job, into: bench) }
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps many runs without a job for as long as those of a deleted one`(
        _ backEnd: BackEnd
    ) async throws {
        let bench = try bench(backEnd)
        let many = (0..<150).map { number in
            var run = runs[1]
            run.id = RunID("many-\(number)")
            run.key = RunKey(job: UID("job-\(number)"), scheduledTime: Bench.at(60))
            return RunEvent.ended(run)
        }
        try await bench.store.restore(past: many)
        #expect(try await bench.store.cursors(of: [UID("job-1")]).isEmpty)
        var filter = RunFilter()
        filter.limit = 1_000
        _ = try await bench.store.prune(StoreRetention())
        #expect(try await bench.store.runs(filter).count == 150)
        bench.advance(to: 8 * 86_400)
        _ = try await bench.store.prune(StoreRetention())
        #expect(try await bench.store.runs(filter).isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `gives out fences beyond the old cluster's, and an earlier restore's`(
        _ backEnd: BackEnd
    ) async throws {
        var fences: [Int64] = []
        for seconds in [Int64(600), 6_000] {
            let bench = try bench(backEnd, at: seconds)
            let identity = try await bench.store.acceptHistory(beyond: mark.lastEpoch)
            #expect(identity.head.revision.epoch == 13)
            let job = try await restore(job, into: bench)
            let grant = try await bench.run(bench.session(), job, from: seconds, at: seconds + 60)
            fences.append(grant.fence.rawValue)
        }
        #expect(fences[0] > 13_000_000_000_000 && fences[1] > fences[0] + 1_000_000)
    }

    @Test func `reads no object that members would refuse, or that belongs to a cluster`() {
        func isRead(_ change: (inout ObjectRecord) -> Void) -> Bool {
            var record = job
            change(&record)
            let objects = [SavedObject(record, cursor: .epoch)]
            return BackupCodec.objects(in: BackupCodec.text(of: objects)) == objects
        }
        #expect(isRead { _ in })
        #expect(!isRead { $0.body = [] })
        #expect(!isRead { $0.version = Version(.max) })
        #expect(!isRead { $0.key = ObjectKey(tenant: "system", kind: .keyring, name: "gossip") })
    }
}
