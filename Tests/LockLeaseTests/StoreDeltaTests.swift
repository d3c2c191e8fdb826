import Testing
import Vocabulary

@testable import LockLease

extension Changes {
    fileprivate var isEmpty: Bool { put.isEmpty && removed.isEmpty }
}

/// The difference between two states of a slice, as back ends write it down.
@Suite struct `The change set` {
    private func model() throws -> (StoreModel, ObjectRecord, SessionID) {
        var model = StoreModel(
            storeID: "s",
            tolerance: .milliseconds(500),
            requestMemory: .seconds(900)
        )
        let edit = ObjectEdit(
            key: StoreFixture.key("job"),
            expecting: .absent,
            uid: UID("uid"),
            change: .put(body: [], policy: StoreFixture.policy(retries: 1))
        )
        let batch = try model.commit(
            [edit],
            id: RequestID("1"),
            author: "a",
            at: StoreFixture.start
        )
        let session = try model.openSession(
            StoreFixture.node("a"),
            term: .seconds(10),
            at: StoreFixture.start
        )
        return (model, batch.records[0], session)
    }

    /// A claim that moves the cursor from second `from` to `to`, with one skip and a run at `to`.
    private func item(_ job: ObjectRecord, from: Int64, to: Int64) -> ClaimItem {
        let skip = SkipRange(
            from: StoreFixture.at(from),
            through: StoreFixture.at(to),
            count: 1,
            reason: .misfire
        )
        let run = PlannedRun(
            scheduledTime: StoreFixture.at(to),
            run: RunID("run-\(to)"),
            cause: .schedule
        )
        return ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(
                from: StoreFixture.at(from),
                to: StoreFixture.at(to),
                runs: [run],
                skips: [skip]
            )
        )
    }

    @Test func `of a claim is a cursor, a run, a skip, a heartbeat and a remembered request`()
        throws
    {
        var (model, job, session) = try model()
        let before = model
        let id = RequestID("2")
        let items = [item(job, from: 0, to: 60)]
        _ = try model.claim(session, id: id, items: items, at: StoreFixture.at(60))
        let delta = StoreDelta(from: before, to: model)
        #expect(delta.cursors.put.map(\.value.at) == [StoreFixture.at(60)])
        #expect(delta.cursors.put.map(\.isNew) == [false])
        #expect(delta.runs.put.map(\.key) == [RunID("run-60")])
        #expect(delta.runs.put.map(\.isNew) == [true])
        #expect(delta.skips.map(\.skip.range.through) == [StoreFixture.at(60)])
        #expect(delta.sessions.put.map(\.value.view.beat) == [Beat(1)])
        #expect(delta.requests.map(\.id) == [id])
        #expect(delta.objects.isEmpty && delta.pendingStarts.isEmpty && delta.batches.isEmpty)
        #expect(!delta.head.isChanged && !delta.isEmpty)
    }

    @Test func `of a lost claim is empty`() throws {
        var (model, job, session) = try model()
        let before = model
        // The job's cursor is at 0, so a claim from 10 does not match it.
        let items = [item(job, from: 10, to: 60)]
        _ = try model.claim(session, id: RequestID("2"), items: items, at: StoreFixture.at(60))
        #expect(StoreDelta(from: before, to: model).isEmpty)
    }

    @Test
    func `of a finish with a retry, and of the retry's claim, names the pending start`()
        throws
    {
        var (model, job, session) = try model()
        let items = [item(job, from: 0, to: 60)]
        let outcomes = try model.claim(
            session,
            id: RequestID("2"),
            items: items,
            at: StoreFixture.at(60)
        )
        let grant = try outcomes[0].grant()
        var before = model
        let completion = Completion(
            run: grant.run,
            fence: grant.fence,
            state: .failed,
            exit: .code(1),
            ending: .unexplained,
            retryDelay: .zero
        )
        _ = model.finish(session, completions: [completion], at: StoreFixture.at(61))
        var delta = StoreDelta(from: before, to: model)
        let start = try #require(delta.pendingStarts.put.first)
        #expect(start.isNew && delta.pendingStarts.removed.isEmpty)
        #expect(delta.runs.put.map(\.value.retry) == [start.key])
        #expect(delta.counters.after.pendingStarts == start.key.rawValue)
        before = model
        let retry = ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .pendingStart(start.key, run: RunID("run-again"))
        )
        _ = try model.claim(session, id: RequestID("3"), items: [retry], at: StoreFixture.at(62))
        delta = StoreDelta(from: before, to: model)
        #expect(delta.pendingStarts.removed == [start.key])
        #expect(delta.pendingStarts.put.isEmpty)
        #expect(delta.runs.put.map(\.key) == [RunID("run-again")])
    }

    @Test func `of an edit is an object, its batch and the head`() throws {
        var (model, job, _) = try model()
        let before = model
        let edit = ObjectEdit(
            key: job.key,
            expecting: .any,
            uid: UID("other"),
            change: .delete
        )
        let batch = try model.commit(
            [edit],
            id: RequestID("2"),
            author: "a",
            at: StoreFixture.at(1)
        )
        let delta = StoreDelta(from: before, to: model)
        #expect(delta.objects.put.map(\.value) == batch.records)
        #expect(delta.batches == [batch])
        #expect(delta.head.after == batch.position)
        #expect(delta.cursors.put.map(\.value.isDeleted) == [true])
    }
}
