import Foundation
import LockLease
import Platform
import SQLite
import SQLiteStore
import TestSupport
import Testing
import Vocabulary

/// Real processes that die; the parent sees what they leave behind.
@Suite(.reapsLeftovers) struct `A process that is killed` {
    let folder: TemporaryFolder
    var path: String { folder.path + "/store.db" }

    init() throws {
        folder = try TemporaryFolder()
    }

    @Test(.tags(.integration))
    func `is detected as gone at once, and its claims remain`() async throws {
        let store = try SQLiteLeaseStore(path: path)
        let edit = ObjectEdit(
            key: StoreFixture.key("job"),
            expecting: .absent,
            uid: UID("uid"),
            change: .put(body: [], policy: StoreFixture.policy(nodeLoss: .retry(limit: 1)))
        )
        let job = try await store.commit([edit], id: RequestID("1"), author: "ann").records[0]
        await #expect(processExitsWith: .signal(SIGKILL)) { [path = path as String] in
            let mine = try SQLiteLeaseStore(path: path)
            let identity = NodeIdentity(
                name: NodeName("a"),
                bootID: BootIdentity.current,
                processID: getpid(),
                address: ""
            )
            let session = try await mine.openSession(identity, term: .seconds(10))
            guard let job = try await mine.object(StoreFixture.key("job")) else { return }
            // The child claims the earliest possible time, and dies while that run is open.
            let next = job.createdAt.advanced(by: .milliseconds(1))
            let plan = PlannedRun(scheduledTime: next, run: RunID("run-1"), cause: .schedule)
            let item = ClaimItem(
                job: job.uid,
                revision: job.revision,
                subject: .scheduledTimes(from: job.createdAt, to: next, runs: [plan], skips: [])
            )
            _ = try await mine.claim(session, id: RequestID("2"), items: [item])
            kill(getpid(), SIGKILL)
        }
        let dead = try #require(await store.sessions().first)
        #expect(dead.isLive && dead.isGone && dead.openRuns == 1)
        #expect(try await store.run(RunID("run-1"))?.state == .open)
        // Its name is free without waiting for any term, and its run goes on elsewhere.
        let session = try await store.openSession(dead.node, term: .seconds(10))
        let lost = try await store.takeOver(dead.id, by: session, limit: 10)
        #expect(lost.map(\.state) == [.lost])
        let again = try await store.dueStarts(perJob: 10)
        #expect(again.map(\.cause) == [.nodeLoss(of: RunID("run-1"))])
        #expect(again.map(\.key.job) == [job.uid])
    }

    @Test(.tags(.integration))
    func `inside a transaction rolls it back and blocks no other process`() async throws {
        let store = try SQLiteLeaseStore(path: path)
        let before = try await store.identify()
        await #expect(processExitsWith: .signal(SIGKILL)) { [path = path as String] in
            // The child dies while it holds the lock for writers, in the middle of a transaction.
            let turn = try FileLock(path: path + ".wlock")
            guard try turn.lock(within: .seconds(10)) else { return }
            let connection = try Connection(path: path)
            try connection.execute("BEGIN IMMEDIATE; UPDATE meta SET writes=writes+1000")
            kill(getpid(), SIGKILL)
        }
        #expect(try await store.identify().writes == before.writes)
        _ = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        #expect(try await store.identify().writes == before.writes + 1)
    }
}
