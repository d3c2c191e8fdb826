import StoreFixtures
import LockLease
import Messages
import Operations
import Testing
import Vocabulary

@Suite struct `The pages of a backup` {
    let admin = Caller(name: "root", tenant: "default", role: .admin, clusterRole: .admin)
    let old: ServiceFixture
    let new: ServiceFixture
    let backup: Backup
    let restore: Restore

    init() throws {
        (old, new) = (try ServiceFixture(), try ServiceFixture())
        backup = try old.operations.backups.backup(as: admin)
        restore = try new.operations.backups.restore(as: admin)
    }

    @Test func `are not for the admin of one tenant`() {
        #expect(throws: Problem.self) { try old.operations.backups.backup(as: .stranger) }
        #expect(throws: Problem.self) { try old.operations.backups.restore(as: .stranger) }
    }

    @Test func `hold every skip once, also of a job that has more than a page`() async throws {
        var all: [RunEvent] = []
        // A job is read 1,000 skips at a time: `a` fills two reads exactly, and `c` exceeds one.
        for (name, count) in [("a", Int64(2_000)), ("b", 3), ("c", 1_001)] {
            let job = try await old.makeJob(name)
            for number in 1...count {
                let range = SkipRange(
                    from: Instant(unixSeconds: number - 1),
                    through: Instant(unixSeconds: number),
                    count: 1,
                    reason: .overlap
                )
                all.append(.skipped(job.uid, job.key, range))
            }
        }
        await old.store.restore(past: all)
        var found: [RunEvent] = []
        var next: Backup.SkipCursor? = .init(job: nil)
        while let place = next {
            let page = try await backup.skips(at: place)
            found += page.skips
            next = page.next
        }
        let isSame = found == all
        #expect(isSame, "\(found.count) of \(all.count)")
    }

    @Test func `hold an instant that waits in a queue as skipped`() async throws {
        let job = try await old.makeJob("a", ["shell": "true", "overlap": "queue"])
        // A manual run stays open, so the scheduled time claimed below has to queue behind it.
        let session = try await old.claim(old.operations.runs.start("a", as: .editor)).session
        let due = ServiceFixture.start.advanced(by: .milliseconds(1))
        let run = PlannedRun(scheduledTime: due, run: RunID("queued"), cause: .schedule)
        let item = ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(from: ServiceFixture.start, to: due, runs: [run], skips: [])
        )
        _ = try await old.store.claim(session, id: RequestID("queue"), items: [item])
        // The old cluster may still run that time, so a restored one must not.
        let skip = SkipRange(from: ServiceFixture.start, through: due, count: 1, reason: .history)
        #expect(
            try await backup.skips(at: .init(job: nil)).skips == [.skipped(job.uid, job.key, skip)]
        )
    }

    @Test func `bring the calendar of a job that was made meanwhile`() async throws {
        try await old.makeJob("a")
        let start = try await backup.begin().revision
        let first = try await backup.objects(after: nil, since: start)
        _ = try await old.operations.calendars.put("days", [:], expecting: .absent, as: .editor)
        try await old.makeJob(
            "b",
            ["shell": "true", "schedule": "0 * * * *", "calendar": ["except": ["days"]]]
        )
        let second = try await backup.objects(after: first.next, since: start)
        #expect(second.objects.map(\.record.key.name) == ["days", "b"])
    }

    @Test func `bring the channel of a job and of a policy that were made meanwhile`() async throws
    {
        try await old.makeJob("a")
        let start = try await backup.begin().revision
        let first = try await backup.objects(after: nil, since: start)
        let mail: Value = ["type": "sendmail", "to": "ops@example.org"]
        let manifests: [Value] = [
            ["kind": "channel", "name": "one", "spec": mail],
            ["kind": "channel", "name": "two", "spec": mail],
            ["name": "b", "spec": ["message": ["channel": "one", "template": ["title": "x"]]]],
            ["kind": "policy", "name": "p", "spec": ["when": "failed", "channel": "two"]],
        ]
        _ = try await old.operations.manifests.apply(manifests, as: .editor)
        let second = try await backup.objects(after: first.next, since: start)
        #expect(second.objects.map(\.record.key.name) == ["one", "two", "b", "p"])
    }

    @Test func `go on after an interruption, and undo nothing that was done meanwhile`()
        async throws
    {
        for name in ["a", "b", "c"] { try await old.makeJob(name) }
        let mark = try await backup.begin()
        let objects = try await backup.objects(after: nil, since: mark.revision).objects
        try await restore.begin(mark)
        // Only `a` arrives before the interruption. Then it runs, and a user creates another `b`.
        _ = try await restore.add([objects[0]], from: mark)
        let run = try await new.claim(new.operations.runs.start("a", as: .editor)).grant.run
        let own = try await new.makeJob("b")
        try await restore.begin(mark)
        // `add` returns the objects that it did not restore because their names are taken.
        #expect(try await restore.add(objects, from: mark) == [own.key])
        #expect(await new.store.run(run)?.state == .open)
        #expect(await new.store.object(own.key) == own)
        #expect(await new.store.object(objects[2].record.key)?.uid == objects[2].record.uid)
    }

    @Test func `restore deleted jobs, but not of a removed tenant of the same name`() async throws {
        let root = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)
        // `former` is deleted before the tenant `acme` is removed, and `own` afterwards.
        for name in ["former", "own"] {
            try await old.makeJob(name)
            _ = try await old.operations.jobs.remove(name, expecting: .anything, as: .editor)
            if name == "former" { try await old.operations.tenants.removeTenant(as: root) }
        }
        let mark = try await backup.begin()
        let objects = try await backup.objects(after: nil, since: mark.revision).objects
        try await restore.begin(mark)
        try await restore.add(try await backup.ledger(after: ""))
        #expect(try await restore.add(objects, from: mark) == [])
        _ = try await restore.finish(mark.id)
        // The two versions are the creation and the deletion.
        #expect(try await new.operations.jobs.versions(of: "own", as: .editor).items.count == 2)
        await #expect(throws: Problem.self) {
            try await new.operations.jobs.versions(of: "former", as: .editor)
        }
    }

    @Test func `are not mixed with another backup, or saved again before the end`() async throws {
        let (mark, other) = (try await backup.begin(), try await backup.begin())
        try await restore.begin(mark)
        await #expect(throws: Problem.self) { try await restore.begin(other) }
        await #expect(throws: Problem.self) { try await restore.backup(other.id) }
        await #expect(throws: Problem.self) {
            try await new.operations.backups.backup(as: admin).begin()
        }
        _ = try await restore.finish(mark.id)
        await #expect(throws: Problem.self) { try await restore.backup(mark.id) }
        _ = try await new.operations.backups.backup(as: admin).begin()
    }

    @Test func `suggest no backfill beyond their commit when they are sent again`() async throws {
        try await old.makeJob("a")
        let mark = try await backup.begin()
        let objects = try await backup.objects(after: nil, since: mark.revision).objects
        let shop = try ServiceFixture(storeFollowsClock: true)
        let restore = try shop.operations.backups.restore(as: admin)
        shop.clock.advance(by: .seconds(7_200))
        let committed = shop.clock.now
        try await restore.begin(mark)
        _ = try await restore.add(objects, from: mark)
        // Remove the notes of dropped work, as if the master had died before it wrote them.
        let notes = try await shop.store.ledger(under: LedgerKind.droppedWork.prefix)
        try await shop.store.post(notes.map { .remove($0.key) })
        shop.clock.advance(by: .seconds(7_200))
        _ = try await restore.add(objects, from: mark)
        _ = try await restore.finish(mark.id)
        // The range ends at the first commit, not at the repetition two hours later.
        let times = Reasons.overdue.droppedTimes("a", mark.createdAt, committed)
        let listed = try await shop.operations.backups.droppedWork().values.map(\.text)
        #expect(listed == [Reasons.overdue.droppedByRestore([times]).text])
    }
}
