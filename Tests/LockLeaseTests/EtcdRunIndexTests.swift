import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease

@Suite(.tags(.integration)) struct `The index of runs in etcd` {
    private let fixture: StoreFixture
    /// The fixture's store with small pages, so that a few runs need the index.
    private let store: EtcdLeaseStore

    init() async throws {
        fixture = try StoreFixture(.etcd)
        let original = try #require(fixture.store as? EtcdLeaseStore)
        var settings = await original.settings
        settings.pageSize = 2
        store = EtcdLeaseStore(settings)
    }

    private func run(
        _ job: ObjectRecord,
        _ session: SessionID,
        minute: Int64,
        as state: RunState
    ) async throws -> RunID {
        let grant = try await fixture.claimRun(
            session,
            job,
            from: minute * 60 - 60,
            at: minute * 60
        )
        try await fixture.finish(session, grant, as: state)
        return grant.run
    }

    private func ids(_ narrow: (inout RunFilter) -> Void) async throws -> [RunID] {
        var filter = RunFilter()
        narrow(&filter)
        return try await store.runs(filter).map(\.id)
    }

    @Test func `finds old and new runs without reading the others`() async throws {
        let (first, second) = (try await fixture.session("a"), try await fixture.session("b"))
        let (rare, quiet) = (try await fixture.put("rare"), try await fixture.put("quiet"))
        let busy = try await fixture.put("busy")
        let failed = try await run(rare, second, minute: 1, as: .failed)
        let unrelated = try await run(quiet, first, minute: 1, as: .succeeded)
        for minute: Int64 in 1...2 {
            _ = try await run(busy, first, minute: minute, as: .succeeded)
        }
        let late = try await fixture.claimRun(first, busy, from: 120, at: 180)
        #expect(try await ids { $0.states = [.failed] } == [failed])
        try await store.updateRunIndex()

        // One record is damaged, so a query that reads it fails, as the unfiltered one does below.
        // The index is marked as current after that write, so that its updates do not read it.
        let keys = await store.keys
        let damage = try await store.send(
            EtcdTransaction(success: [.put(keys.run(unrelated), [0xFF])])
        )
        let state = RunIndexState(revision: try #require(damage.header.revision))
        _ = try await store.send(EtcdTransaction(success: [.put(keys.runIndexState, state.bytes)]))
        await #expect(throws: StoreError.self) { try await ids { _ in } }

        try await fixture.finish(first, late, as: .failed)
        // The index learns of the end of `late` only at the end of the first pass.
        for _ in ["from the history", "from the index"] {
            #expect(try await ids { $0.states = [.failed] } == [late.run, failed])
            #expect(try await ids { $0.node = NodeName("b") } == [failed])
            #expect(try await ids { $0.tenant = "other" }.isEmpty)
            #expect(try await store.lastFailures(in: "default").map(\.id) == [late.run, failed])
            try await store.updateRunIndex()
        }
    }

    @Test func `finds runs by scheduled time without reading the newer ones`() async throws {
        let job = try await fixture.put()
        var runs = try await fixture.restoreRuns(of: job)
        // With its small pages, `store` would need several updates.
        try await #require(fixture.store as? EtcdLeaseStore).updateRunIndex()
        // One run in the middle is replaced by another, which the index does not know yet.
        // It has the scheduled time 1,490 s, and so belongs to the page that ends at 1,500 s.
        // Its new id is later than all others, of which the last is from 3,990 s.
        var newer = runs[149]
        newer.id = RunID(RunID.first(at: StoreFixture.at(3_999)))
        try await store.restore(past: [.ended(newer)])
        let removed = await store.keys.run(runs[149].id)
        _ = try await store.send(EtcdTransaction(success: [.delete(removed)]))
        runs[149] = newer
        // Whatever scans the closed runs this far fails.
        let keys = await store.keys
        let damaged = keys.closed(runs[runs.count / 3].id, of: job.uid)
        _ = try await store.send(EtcdTransaction(success: [.put(damaged, [0xFF])]))
        #expect(try await StoreFixture.wrongPages(of: runs, in: store) == [])
    }

    @Test(arguments: [false, true])
    func `keeps nothing of a removed run`(_ isRebuilt: Bool) async throws {
        let job = try await fixture.put()
        let id = try await run(job, fixture.session(), minute: 1, as: .failed)
        let keys = await store.keys
        func countAfterUpdate() async throws -> Int64 {
            try await store.updateRunIndex()
            return try await store.read([.all(under: keys.runIndex, .countOnly)]).responses[0].count
        }
        // The run is listed by tenant, node and scheduled time, and among the failures of its
        // tenant and of all tenants. The sixth key marks its job as failing.
        #expect(try await countAfterUpdate() == 6)
        var removed = [keys.run(id), keys.closed(id, of: job.uid)]
        // Without its state, the index is built again instead of being updated.
        if isRebuilt { removed.append(keys.runIndexState) }
        _ = try await store.send(EtcdTransaction(success: removed.map { .delete($0) }))
        #expect(try await countAfterUpdate() == 0)
    }
}
