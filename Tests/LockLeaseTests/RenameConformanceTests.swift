import LockLease
import Testing
import Vocabulary

@Suite struct `A rename in the store` {
    private let policy = StoreFixture.policy(.allow(limit: nil))

    private func edit(renaming job: ObjectRecord, to name: String) -> ObjectEdit {
        ObjectEdit(
            key: StoreFixture.key(name),
            expecting: .renaming(from: job.key.name, job.version),
            uid: job.uid,
            change: .put(body: job.body, policy: policy)
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps the job's work, and the fences of both names`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let old = try await fixture.put("old", policy: policy)
        let namesake = try await fixture.put("new", policy: policy)
        // Two runs give the job that has the new name a higher fence than `old` has.
        _ = try await fixture.claimRun(session, namesake, at: 10)
        let theirs = try await fixture.claimRun(session, namesake, from: 10, at: 20)
        let open = try await fixture.claimRun(session, old, at: 60)
        let start = try await fixture.store.addManualStart(
            old.key,
            id: fixture.request(),
            author: "ann"
        )
        let edits = [edit(renaming: old, to: "new")]
        // The rename is refused until that job is deleted.
        let taken = EditConflict(key: namesake.key, expected: .absent, current: namesake)
        await #expect(throws: StoreError.conflict(taken)) {
            try await fixture.other.commit(edits, id: fixture.request(), author: "ann")
        }
        let deleted = try await fixture.delete("new")

        let id = fixture.request()
        let batch = try await fixture.other.commit(edits, id: id, author: "ann")
        // Repeating the request returns the same result.
        #expect(try await fixture.other.commit(edits, id: id, author: "ann") == batch)
        let new = try #require(try await fixture.store.object(namesake.key))
        // The old name is left with a tombstone, which has a uid of its own.
        let left = try #require(try await fixture.store.object(old.key))
        #expect(batch.records == [new, left] && batch.isChained)
        #expect(new.uid == old.uid && new.createdAt == old.createdAt)
        #expect(new.version > deleted.version)
        #expect(left.isLeftByRename && left.uid != old.uid)

        fixture.advance(to: 120)
        // The first claim has the revision from before the rename, and the second an old cursor.
        for stale in [fixture.item(old, from: 60, runs: [120]), fixture.item(new, runs: [60])] {
            #expect(try await fixture.claim(session, stale).grants.isEmpty)
        }
        let next = try await fixture.claimRun(session, new, from: 60, at: 120)
        #expect(next.fence > theirs.fence)
        #expect(try await fixture.store.run(next.run)?.name == new.key)
        // The run and the manual start from before the rename are still valid.
        #expect(try await fixture.finish(session, open) == .recorded(retry: nil))
        #expect(try await fixture.claim(session, fixture.item(new, start)).grants.count == 1)

        // A new job with the old name continues above that name's last fence.
        let heir = try await fixture.put("old", expecting: .absent)
        #expect(heir.uid != old.uid)
        #expect(try await fixture.claimRun(session, heir, from: 120, at: 180).fence > open.fence)
    }
}
