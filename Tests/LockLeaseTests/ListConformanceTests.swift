import LockLease
import Testing
import Vocabulary

@Suite struct `The job list` {
    @Test(arguments: BackEnd.allCases)
    func `gives each commit one revision, linked to the last`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        #expect(try await fixture.store.identify().head == .start)
        let first = try await fixture.put("a")
        fixture.clock.advance(by: .seconds(5))
        let second = try await fixture.put("a", body: "{\"x\":1}", expecting: .version(Version(1)))
        #expect(first.revision == Revision(epoch: 1, sequence: 1))
        #expect(second.revision == Revision(epoch: 1, sequence: 2))
        #expect(second.version == Version(2))
        #expect(second.uid == first.uid)
        #expect(second.createdAt == StoreFixture.start)
        #expect(second.updatedAt == StoreFixture.at(5))
        #expect(second.digest != first.digest)
        let batches = try await fixture.store.changes(after: .zero, limit: 10)
        #expect(batches.map(\.records) == [[first], [second]])
        #expect(batches[0].previous == .start)
        #expect(batches[1].previous == batches[0].position)
        #expect(batches.map(\.isChained) == [true, true])
        #expect(try await fixture.store.pulse().head == batches[1].position)
        let later = try await fixture.store.changes(after: first.revision, limit: 10)
        #expect(later == [batches[1]])
    }

    @Test(arguments: BackEnd.allCases)
    func `refuses an edit of another version, with the rest of its commit`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let there = try await fixture.put("there")
        let head = try await fixture.store.pulse().head
        let edits = [
            ObjectEdit(
                key: StoreFixture.key("new"),
                expecting: .absent,
                uid: UID("u-new"),
                change: .put(body: [], policy: StoreFixture.policy())
            ),
            ObjectEdit(
                key: there.key,
                expecting: .version(Version(7)),
                uid: UID("u"),
                change: .delete
            ),
        ]
        let conflict = EditConflict(
            key: there.key,
            expected: .version(Version(7)),
            current: there
        )
        await #expect(throws: StoreError.conflict(conflict)) {
            try await fixture.store.commit(edits, id: fixture.request(), author: "ann")
        }
        #expect(try await fixture.store.object(StoreFixture.key("new")) == nil)
        #expect(try await fixture.store.pulse().head == head)
        #expect(try await fixture.store.cursors(of: [UID("u-new")]).isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `refuses to create an existing object or delete a missing one`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let there = try await fixture.put("there")
        await #expect(
            throws: StoreError.conflict(
                EditConflict(key: there.key, expected: .absent, current: there)
            )
        ) { try await fixture.put("there", expecting: .absent) }
        await #expect(
            throws: StoreError.conflict(
                EditConflict(key: StoreFixture.key("not"), expected: .any, current: nil)
            )
        ) { try await fixture.delete("not") }
    }

    @Test(arguments: BackEnd.allCases)
    func `answers a repeated commit with the first one's batch`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let edit = ObjectEdit(
            key: StoreFixture.key("a"),
            expecting: .absent,
            uid: UID("u-a"),
            change: .put(body: [1], policy: StoreFixture.policy())
        )
        let id = fixture.request()
        let first = try await fixture.store.commit([edit], id: id, author: "ann")
        _ = try await fixture.put("b")
        #expect(try await fixture.store.commit([edit], id: id, author: "ann") == first)
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps a tombstone, and continues its versions when the name is reused`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let first = try await fixture.put("a", policy: StoreFixture.policy(.allow(limit: nil)))
        let before = try await fixture.claimRun(session, first)
        let tombstone = try await fixture.delete("a")
        #expect(tombstone.isDeleted && tombstone.body.isEmpty && tombstone.uid == first.uid)
        #expect(try await fixture.store.object(StoreFixture.key("a")) == tombstone)
        #expect(try await fixture.store.cursors(of: [first.uid]).isEmpty)
        fixture.advance(to: 90)
        let second = try await fixture.put("a", expecting: .absent)
        #expect(second.uid != first.uid)
        // The deletion was version 2.
        #expect(second.version == Version(3))
        #expect(second.createdAt == StoreFixture.at(90))
        let after = try await fixture.claimRun(session, second, from: 90, at: 120)
        #expect(after.fence > before.fence)
        // The old job's run ends as if nothing had happened.
        #expect(try await fixture.finish(session, before) == .recorded(retry: nil))
        #expect(
            try await fixture.claim(session, fixture.item(first, from: 60, runs: [120])) == .gone
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `is listed in key order, page by page`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        for name in ["c", "a", "d", "b"] { _ = try await fixture.put(name) }
        try await fixture.delete("b")
        let first = try await fixture.store.snapshot(after: nil, limit: 3)
        #expect(first.records.map(\.key.name) == ["a", "b", "c"])
        #expect(first.records.map(\.isDeleted) == [false, true, false])
        let rest = try await fixture.store.snapshot(after: first.records[2].key, limit: 3)
        #expect(rest.records.map(\.key.name) == ["d"])
        #expect(rest.position == first.position)
        // There were four creations and one deletion.
        #expect(first.position.revision.sequence == 5)
    }

    @Test(arguments: BackEnd.allCases)
    func `reports when its history no longer goes back far enough`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        for name in ["a", "b", "c"] { _ = try await fixture.put(name) }
        var retention = StoreRetention()
        retention.batches = 2
        _ = try await fixture.store.prune(retention)
        // Batches 2 and 3 are kept, so revision 1 is the oldest from which changes can be read.
        let floor = Revision(epoch: 1, sequence: 1)
        await #expect(throws: StoreError.compacted(oldest: floor)) {
            try await fixture.store.changes(after: .zero, limit: 10)
        }
        let kept = try await fixture.store.changes(after: floor, limit: 10)
        #expect(kept.map(\.position.revision.sequence) == [2, 3])
        // A revision from an unknown epoch is refused in the same way.
        await #expect(throws: StoreError.compacted(oldest: floor)) {
            try await fixture.store.changes(after: Revision(epoch: 9, sequence: 2), limit: 10)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `has its identity and counts every write`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let before = try await fixture.store.identify()
        #expect(before.clock == StoreFixture.start)
        #expect(!before.id.isEmpty)
        _ = try await fixture.put()
        _ = try await fixture.session()
        let after = try await fixture.other.identify()
        #expect(after.id == before.id)
        // The job and the session are one write each.
        #expect(after.writes == before.writes + 2)
    }
}
