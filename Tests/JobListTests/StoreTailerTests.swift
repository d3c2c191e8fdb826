import JobList
import LockLease
import Platform
import SQLite
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import ListFixtures

@Suite struct StoreTailerTests {
    let folder: ListFolder
    let replica: Replica
    let store = FakeStore()
    let tailer: StoreTailer

    init() throws {
        folder = try ListFolder()
        replica = try Replica(ReplicaSettings(path: folder.database))
        var settings = TailerSettings()
        settings.batchesPerPage = 7
        settings.recordsPerPage = 10
        tailer = StoreTailer(store: store, list: replica, settings: settings)
    }

    /// Returns the calls that the store has had since the last time, and forgets them.
    func takeCalls() -> [String] {
        store.state.withLock { state in
            defer { state.calls = [] }
            return state.calls
        }
    }

    func expectCaughtUp() async throws {
        #expect(await tailer.catchUp() == .current(store.head))
        #expect(await replica.position() == store.head)
        #expect(try await replica.everything() == store.state.withLock { $0.history.records })
    }

    @Test func `a fresh copy starts from a snapshot, then follows page by page`() async throws {
        store.edit { $0.history.commitJobs(25) }
        try await expectCaughtUp()
        // Three pages of up to ten records, and an empty one.
        #expect(takeCalls().filter { $0.hasPrefix("snapshot") }.count == 4)
        store.edit { $0.history.commitJobs(20) }
        try await expectCaughtUp()
        #expect(
            takeCalls() == [
                // Each call names the revision after which it reads a page of seven commits.
                "pulse", "changes 1.25", "changes 1.32", "changes 1.39", "changes 1.45",
            ]
        )
    }

    /// A row has the number of objects in the replica, the sizes of the commits that it has missed,
    /// and whether it loads a snapshot instead of those.
    ///
    /// It does if the number of commits times their median size reaches both the threshold of 50
    /// and a third of its objects.
    @Test(arguments: [
        (1, [10, 10, 10, 10, 10], true), (1, [9, 9, 9, 9], false),
        (300, [10, 10, 10, 10, 10], false),
        (1, [1, 1, 30, 1, 1, 1, 1, 1], false),
    ])
    func `a replica that is far behind loads a snapshot`(
        known: Int,
        commits: [Int],
        loadsSnapshot: Bool
    ) async throws {
        func commit(_ size: Int, _ prefix: Int) {
            store.edit {
                $0.history.commit((0..<size).map { (History.key("j\(prefix)-\($0)"), "new") })
            }
        }
        // The second argument only keeps the names of different commits apart.
        commit(known, 99)
        try await expectCaughtUp()
        _ = takeCalls()
        for (number, size) in commits.enumerated() { commit(size, number) }
        var settings = TailerSettings()
        settings.snapshotThreshold = 50
        #expect(
            await StoreTailer(store: store, list: replica, settings: settings).catchUp()
                == .current(store.head)
        )
        #expect(takeCalls().contains { $0.hasPrefix("snapshot") } == loadsSnapshot)
        try await expectCaughtUp()
    }

    @Test func `a replica without space for a second copy catches up by changes`() async throws {
        store.edit { $0.history.commitJobs(1) }
        try await expectCaughtUp()
        store.edit { $0.history.commitJobs(60) }
        // A folder at its path keeps the second copy from being written.
        try FileStore.makeFolder(folder.database + ".fresh", mode: 0o700)
        var settings = TailerSettings()
        settings.snapshotThreshold = 50
        let tailer = StoreTailer(store: store, list: replica, settings: settings)
        // The first attempt fails to write a snapshot, so the second one uses changes instead.
        #expect(await tailer.catchUp() != .current(store.head))
        #expect(await tailer.catchUp() == .current(store.head))
    }

    @Test func `an up-to-date replica costs one pulse`() async throws {
        store.edit { $0.history.commitJobs(2) }
        try await expectCaughtUp()
        _ = takeCalls()
        try await expectCaughtUp()
        #expect(takeCalls() == ["pulse"])
    }

    @Test func `compacted history is replaced by a snapshot`() async throws {
        store.edit { $0.history.commitJobs(5) }
        try await expectCaughtUp()
        store.edit {
            $0.history.commitJobs(30)
            $0.floor = Revision(epoch: 1, sequence: 20)
        }
        try await expectCaughtUp()
        #expect(await replica.horizon == store.head.revision)
    }

    @Test func `a loaded snapshot waits for readers of the old replica, and is not read again`()
        async throws
    {
        store.edit { $0.history.commitJobs(3) }
        try await expectCaughtUp()
        store.edit {
            $0.history.commitJobs(30)
            $0.floor = Revision(epoch: 1, sequence: 20)
        }
        do {
            // While this reader has the old file open, the loaded snapshot cannot replace it.
            let guest = try Connection(path: folder.database)
            _ = try guest.query("SELECT count(*) FROM object") { $0.integer(0) }
            guard case .replicaFailed(.unavailable(let why)) = await tailer.catchUp() else {
                Issue.record("the old copy's log was left to the new one")
                return
            }
            #expect(why.contains(folder.database))
            #expect(takeCalls().contains { $0.hasPrefix("snapshot") })
            #expect(await tailer.catchUp() != .current(store.head))
            withExtendedLifetime(guest) {}
        }
        try await expectCaughtUp()
        #expect(takeCalls().allSatisfy { !$0.hasPrefix("snapshot") })
    }

    @Test func `a list that changes while it is read ends at one consistent position`()
        async throws
    {
        store.edit { state in
            state.history.commitJobs(35)
            state.betweenPages = { history in
                // The list stops changing after six further commits.
                guard history.batches.count < 41 else { return }
                let number = history.batches.count
                // Change a job of the last page and one of the first, delete one, and add one.
                history.commit([
                    (History.key("job-000034"), "again \(number)"),
                    (History.key("job-000001"), "again \(number)"),
                    (History.key("job-0000\((10 + number % 10))"), nil),
                    (History.key("a-new-\(number)"), "new"),
                ])
            }
        }
        try await expectCaughtUp()
    }

    @Test func `a store that was rolled back is refused and nothing is changed`() async throws {
        let tailer = StoreTailer(
            store: WitnessedStore(store, witness: HistoryWitness()),
            list: replica
        )
        store.edit { $0.history.commitJobs(9) }
        #expect(await tailer.catchUp() == .current(store.head))
        let have = store.head
        let before = try await replica.everything()
        // The store gets another history, shorter than the replica's or equally long.
        for restored in [5, 9] {
            var history = History()
            history.commit([(History.key("other"), "history")])
            history.commitJobs(restored - 1)
            store.edit { $0.history = history }
            #expect(await tailer.catchUp() == .regressed(have: have, store: history.head))
            #expect(try await replica.everything() == before)
        }
    }

    /// The store has fewer commits than the replica's nine, as many, or more.
    @Test(arguments: [5, 9, 12])
    func `a list that the store has never shown is dropped and read again`(
        commits: Int
    ) async throws {
        let tailer = StoreTailer(
            store: WitnessedStore(store, witness: HistoryWitness()),
            list: replica
        )
        var foreign = History()
        foreign.commit([(History.key("only-in-copy"), "job")])
        foreign.commitJobs(8)
        _ = try await replica.apply(foreign.batches)
        let cursor = ChangeFeed(replica).cursor(since: foreign.head.revision)
        _ = try await cursor.next(timeout: .zero)
        store.edit { $0.history.commitJobs(commits) }
        #expect(await tailer.catchUp() == .current(store.head))
        #expect(try await replica.everything() == store.state.withLock { $0.history.records })
        // A cursor into the dropped history fails, so that its reader starts over.
        await #expect(throws: FeedError.self) { try await cursor.next(timeout: .zero) }
    }

    @Test func `a new epoch that does not continue this replica is loaded from a snapshot`()
        async throws
    {
        var history = History()
        history.commitJobs(5)
        // The replica follows three more commits, which a restore of the store then loses.
        var lost = history
        lost.commitJobs(3)
        store.edit { $0.history = lost }
        try await expectCaughtUp()
        history.commit([(History.key("after"), "restore")], epoch: 2)
        store.edit { $0.history = history }
        try await expectCaughtUp()
        #expect(try await replica.record(History.key("job-000007")) == nil)
    }

    @Test func `an unavailable store leaves the replica unchanged`() async throws {
        store.edit { $0.history.commitJobs(3) }
        try await expectCaughtUp()
        let have = store.head
        store.edit { $0.failure = .unavailable("gone fishing") }
        let report = await tailer.catchUp()
        #expect(report == .storeUnavailable(have: have, .unavailable("gone fishing")))
    }

    @Test func `a store whose pages contradict its snapshot is not retried for ever`() {
        let have = Position(revision: Revision(epoch: 1, sequence: 3), digest: .zero)
        let head = Position(revision: Revision(epoch: 1, sequence: 9), digest: .zero)
        var plan = TailPlan(have: have, head: head)
        #expect(plan.next == .changes(after: have.revision))
        plan.recordPage((batches: [], outcome: .diverged(have: have)))
        #expect(plan.next == .snapshot)
        plan.installed(head)
        #expect(plan.next == .changes(after: head.revision))
        plan.recordPage((batches: [], outcome: .gap(have: head, next: head)))
        guard case .done(.replicaFailed) = plan.next else {
            Issue.record("\(plan.next)")
            return
        }
    }

    @Test func `concurrent callers each get at least what the store had at their call`()
        async throws
    {
        store.edit { $0.history.commitJobs(1) }
        try await expectCaughtUp()
        await withDiscardingTaskGroup { group in
            for number in 0..<40 {
                group.addTask {
                    store.edit { $0.history.commit([(History.key("n-\(number)"), "new")]) }
                    let head = store.head.revision
                    _ = await tailer.catchUp()
                    #expect(await replica.position().revision >= head)
                }
            }
        }
        try await expectCaughtUp()
    }

    @Test func `a snapshot that another caller installs is awaited, and shared by all waiters`()
        async throws
    {
        var settings = TailerSettings()
        settings.installationTimeout = .seconds(50)
        let tailer = StoreTailer(store: store, list: replica, settings: settings)
        store.edit { $0.history.commitJobs(3) }
        _ = try await replica.beginInstallation()
        let callers = (0..<5).map { _ in Task { await tailer.catchUp() } }
        try await requireEventually { store.state.withLock { $0.calls.count } >= 2 }
        await replica.dropInstallation()
        for caller in callers { #expect(await caller.value == .current(store.head)) }
    }

    @Test func `the wait for another caller's unfinished snapshot is bounded`()
        async throws
    {
        var settings = TailerSettings()
        settings.installationTimeout = .zero
        store.edit { $0.history.commitJobs(3) }
        _ = try await replica.beginInstallation()
        let report = await StoreTailer(store: store, list: replica, settings: settings).catchUp()
        #expect(report == .replicaFailed(.installing))
    }
}
