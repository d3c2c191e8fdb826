import LockLease
import Testing
import Vocabulary

/// What a backup's objects, runs and skips become, the same in every back end.
@Suite struct `A store that is restored from a backup` {
    let backup = BackupIdentity(
        id: "b1",
        createdAt: StoreFixture.at(130),
        revision: Revision(epoch: 3, sequence: 7)
    )
    let skip = SkipRange(
        from: StoreFixture.start,
        through: StoreFixture.at(30),
        count: 2,
        reason: .paused
    )
    let job: ObjectRecord
    /// An open one, and an older one that was killed.
    let runs: [RunRecord]

    init() async throws {
        let old = try StoreFixture(.model)
        let session = try await old.session()
        _ = try await old.put()
        job = try await old.put(body: "[]")
        let first = try await old.claimRun(session, job)
        _ = try await old.store.kill(old.killOrder(first.run))
        try await old.finish(session, first, as: .killed)
        _ = try await old.claimRun(session, job, from: 60, at: 120)
        runs = try await old.store.runs(RunFilter())
    }

    private var past: [RunEvent] {
        [.claimed(runs[0]), .ended(runs[1]), .skipped(job.uid, job.key, skip)]
    }

    private func fixture(_ backEnd: BackEnd, at seconds: Int64 = 600) throws -> StoreFixture {
        let fixture = try StoreFixture(backEnd)
        fixture.advance(to: seconds)
        return fixture
    }

    @discardableResult
    private func restore(
        _ record: ObjectRecord,
        into fixture: StoreFixture
    ) async throws -> ObjectRecord {
        let edit = SavedObject(record, cursor: StoreFixture.at(120))
            .edit(from: backup, policy: StoreFixture.policy(nodeLoss: .retry(limit: 3)))
        return try await fixture.store.commit([edit], id: fixture.request(), author: "li").records[
            0
        ]
    }

    @Test(arguments: BackEnd.allCases)
    func `has the job as it was, and skips what was due since`(_ backEnd: BackEnd) async throws {
        let fixture = try fixture(backEnd)
        let restored = try await restore(job, into: fixture)
        var same = job
        same.revision = restored.revision
        #expect(try await fixture.other.object(job.key) == same)
        // The saved cursor is at 120 and the restore at 600; what ran in between is not known.
        let unknown = SkipRange(
            from: StoreFixture.at(120),
            through: StoreFixture.at(600),
            count: 0,
            reason: .history
        )
        #expect(try await fixture.skips(job) == [unknown])
        // The cursor is already at 600, so a claim of the scheduled time 180 is refused.
        let late = fixture.item(restored, from: 120, runs: [180])
        #expect(
            try await fixture.claim(fixture.session(), late) == .taken(cursor: StoreFixture.at(600))
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `reopens no scheduled time when its clock is behind`(_ backEnd: BackEnd) async throws {
        let fixture = try fixture(backEnd, at: 10)
        try await restore(job, into: fixture)
        // The store's clock is at 10, so the cursor moves to the backup's time (130) instead.
        #expect(try await fixture.store.cursors(of: [job.uid]) == [job.uid: backup.createdAt])
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps ended runs and marks open ones lost, however often they are sent`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try fixture(backEnd)
        let head = try await fixture.store.eventHead()
        // A run by hand may have the key of a scheduled one.
        var twin = runs[1]
        twin.id = RunID("a-twin")
        twin.kill = nil
        try await fixture.store.restore(past: past + [.ended(twin)])
        try await restore(job, into: fixture)
        fixture.advance(to: 700)
        // Sending the runs again must change nothing: the open one stays lost as of 600.
        try await fixture.other.restore(past: past)
        var filter = RunFilter()
        filter.job = job.uid
        let found = try await fixture.store.runs(filter)
        #expect(Array(found.dropFirst()) == [runs[1], twin])
        #expect(found.first?.state == .lost && found.first?.finishedAt == StoreFixture.at(600))
        #expect(try await fixture.skips(job).first == skip)
        #expect(try await fixture.store.cursors(of: [job.uid]) == [job.uid: StoreFixture.at(600)])
        #expect(try await fixture.dueStarts().isEmpty)
        #expect(try await fixture.store.events(after: head, limit: 10) == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `refuses to restore the same job twice`(_ backEnd: BackEnd) async throws {
        let fixture = try fixture(backEnd)
        let first = try await restore(job, into: fixture)
        let conflict = EditConflict(key: job.key, expected: .absent, current: first)
        await #expect(throws: StoreError.conflict(conflict)) {
            try await restore(job, into: fixture)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps runs whose job is missing for as long as those of a deleted job`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try fixture(backEnd)
        let many = (0..<150).map { number in
            var run = runs[1]
            run.id = RunID("many-\(number)")
            run.key = RunKey(job: UID("job-\(number)"), scheduledTime: StoreFixture.at(60))
            return RunEvent.ended(run)
        }
        try await fixture.store.restore(past: many)
        #expect(try await fixture.store.cursors(of: [UID("job-1")]).isEmpty)
        var filter = RunFilter()
        filter.limit = 1_000
        _ = try await fixture.store.prune(StoreRetention())
        #expect(try await fixture.store.runs(filter).count == 150)
        fixture.advance(to: 8 * 86_400)  // A deleted job is remembered for seven days.
        _ = try await fixture.store.prune(StoreRetention())
        #expect(try await fixture.store.runs(filter).isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `issues fences above those of the old cluster and of an earlier restore`(
        _ backEnd: BackEnd
    ) async throws {
        var fences: [Int64] = []
        for seconds in [Int64(600), 6_000] {
            let fixture = try fixture(backEnd, at: seconds)
            let identity = try await fixture.store.acceptHistory(beyond: backup.lastEpoch)
            // The backup is of epoch 3, and nine more are left free in case the old cluster goes
            // on.
            #expect(identity.head.revision.epoch == 13)
            let job = try await restore(job, into: fixture)
            let grant = try await fixture.claimRun(
                fixture.session(),
                job,
                from: seconds,
                at: seconds + 60
            )
            fences.append(grant.fence.rawValue)
        }
        // Fences of epoch 13 begin at 13 × 10^12, plus one for each millisecond since the backup.
        // The second restore is 5,400 s later than the first.
        #expect(fences[0] > 13_000_000_000_000 && fences[1] > fences[0] + 1_000_000)
    }

    @Test func `rejects invalid objects and cluster-owned objects in the backup`() {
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
