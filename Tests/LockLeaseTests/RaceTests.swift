import LockLease
import SQLiteStore
import TestSupport
import Testing
import Vocabulary

/// Several connections to one file at once; `flock` treats them as separate processes.
@Suite struct `Concurrent claims` {
    @Test(.tags(.integration))
    func `win each scheduled time exactly once, with growing fences`() async throws {
        let folder = try TemporaryFolder()
        let path = folder.path + "/store.db"
        let clock = ManualClock(at: StoreFixture.start)
        var settings = SQLiteStoreSettings()
        settings.clock = { clock.now }
        settings.lockTimeout = .seconds(60)
        let stores = try (0..<4).map { _ in try SQLiteLeaseStore(path: path, settings: settings) }
        let jobs = try await makeJobs(6, in: stores[0])
        // This puts every scheduled time that is claimed below in the past.
        clock.advance(by: .seconds(3_600))
        // Each job has this many scheduled times, a second apart.
        let instants = 50
        let grants = try await race(among: stores, for: jobs, instants)
        #expect(grants.count == jobs.count * instants)
        #expect(Set(grants.map(\.key)).count == grants.count)
        for job in jobs {
            let ours = grants.filter { $0.key.job == job.uid }
                .sorted { $0.key.scheduledTime < $1.key.scheduledTime }
            #expect(ours.map(\.fence.rawValue) == (1...Int64(instants)).map { $0 })
        }
        let winners = Set(try await stores[0].runs(RunFilter()).map(\.node))
        #expect(winners.count > 1, "only \(winners) ever won, so nothing raced")
    }

    private func makeJobs(
        _ count: Int,
        in store: SQLiteLeaseStore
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

/// Lets one node on each of `stores` race for `count` times of every job, and returns all grants.
func race(
    among stores: [any LeaseStore],
    for jobs: [ObjectRecord],
    _ count: Int
) async throws -> [Grant] {
    // All connect first. Otherwise one node could finish while the others are still connecting.
    var sessions: [SessionID] = []
    for (index, store) in stores.enumerated() {
        let node = StoreFixture.node("node-\(index)")
        sessions.append(try await store.openSession(node, term: .seconds(10)))
    }
    return try await withThrowingTaskGroup(of: [Grant].self) { group in
        for (index, session) in sessions.enumerated() {
            group.addTask {
                try await race(on: stores[index], as: "node-\(index)", session, for: jobs, count)
            }
        }
        return try await group.reduce(into: []) { $0 += $1 }
    }
}

/// Claims every job's next instant, by one second each, until all have `count` of them.
func race(
    on store: any LeaseStore,
    as name: String,
    _ session: SessionID,
    for jobs: [ObjectRecord],
    _ count: Int
) async throws -> [Grant] {
    var grants: [Grant] = []
    var number = 0
    while !Task.isCancelled {
        let cursors = try await store.cursors(of: jobs.map(\.uid))
        number += 1
        let items = jobs.enumerated().compactMap { index, job -> ClaimItem? in
            let from = cursors[job.uid] ?? .epoch
            guard from < job.createdAt.advanced(by: .seconds(count)) else { return nil }
            let next = from.advanced(by: .seconds(1))
            let run = RunID("run-\(number)-\(index)-\(name)")
            let plan = PlannedRun(scheduledTime: next, run: run, cause: .catchUp)
            return ClaimItem(
                job: job.uid,
                revision: job.revision,
                subject: .scheduledTimes(from: from, to: next, runs: [plan], skips: [])
            )
        }
        guard !items.isEmpty else { return grants }
        let id = RequestID("\(name)-\(number)")
        grants += try await store.claim(session, id: id, items: items).flatMap(\.grants)
        _ = try await store.renew(session)
    }
    return grants
}
