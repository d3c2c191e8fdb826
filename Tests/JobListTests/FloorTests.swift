import JobList
import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import ListFixtures

@Suite struct FloorTests {
    let folder: ListFolder
    var settings: ReplicaSettings

    init() throws {
        folder = try ListFolder()
        settings = ReplicaSettings(path: folder.database, keptBatches: 50)
    }

    func kept(_ replica: Replica) async throws -> Int {
        try await replica.changes(after: replica.horizon, limit: 10_000).count
    }

    @Test func `the tightest limit of count, age and bytes decides how much is kept`() async throws
    {
        var history = History()
        history.commitJobs(100)
        // Roughly the bytes of one batch.
        let size = 150
        // The three limits, and how many of the 100 batches are kept under them.
        for (count, age, bytes, expected) in [
            (1_000, Duration.seconds(60), 1 << 30, 100...100),
            (50, .seconds(60), 1 << 30, 50...50),
            // A commit takes 1 ms here, so the newest batch and the 20 before it are kept.
            (1_000, .milliseconds(20), 1 << 30, 21...21),
            (1_000, .seconds(60), 30 * size, 20...45),
        ] {
            let folder = try ListFolder()
            var settings = ReplicaSettings(path: folder.database, keptBatches: count)
            settings.keptAge = age
            settings.keptBytes = bytes
            let replica = try Replica(settings)
            _ = try await replica.apply(history.batches)
            #expect(expected.contains(try await kept(replica)))
            await replica.close()
            // The same batches are there after the file is opened again.
            let again = try Replica(settings)
            #expect(expected.contains(try await kept(again)))
        }
    }

    @Test func `history that members still need is kept, up to twice the limit`() async throws {
        var history = History()
        history.commitJobs(70)
        let replica = try Replica(settings)
        // The limit is 50 batches, and a member needs the 60 after this one.
        try await replica.keep(neededAfter: history.batches[9].position.revision)
        _ = try await replica.apply(history.batches)
        #expect(await replica.horizon == history.batches[9].position.revision)
        history.commitJobs(100)
        _ = try await replica.apply(history.batches)
        // The member now needs 160 batches, which is more than twice the limit.
        #expect(try await kept(replica) == 100)
        try await replica.keep(neededAfter: nil)
        #expect(try await kept(replica) == 50)
    }

    @Test func `a tombstone is removed when it is old and no member needs it`() async throws {
        var history = History()
        history.commitJobs(10)
        history.commit([(History.key("job-000001"), nil)])
        let deleted = history.head.revision
        history.commit([(History.key("job-000002"), nil)])
        let later = history.head.revision
        history.commitJobs(200)
        var settings = settings
        // A commit takes a millisecond, so a tombstone is old after 150 more commits.
        settings.tombstonesKept = .milliseconds(150)
        let replica = try Replica(settings)
        func tombstones() async throws -> Int {
            try await replica.everything().count { $0.isDeleted }
        }
        try await replica.keep(neededAfter: deleted)
        _ = try await replica.apply(Array(history.batches[..<100]))
        // The log no longer has the first deletion, but both tombstones are too young to remove.
        #expect(await replica.horizon >= deleted)
        #expect(try await tombstones() == 2)
        #expect(await replica.tombstoneHorizon == .zero)
        for batch in history.batches[100...] { _ = try await replica.apply([batch]) }
        // Both are old enough now, but the member at `deleted` still needs the second.
        #expect(try await tombstones() == 1)
        #expect(await replica.tombstoneHorizon == deleted)
        try await replica.keep(neededAfter: later)
        history.commitJobs(60)
        _ = try await replica.apply(history.batches)
        #expect(try await tombstones() == 0)
        #expect(await replica.tombstoneHorizon == later)
        #expect(await replica.tombstoneHorizon <= replica.horizon)
    }

    @Test func `a replica from before a pruned deletion does not resurrect the object`()
        async throws
    {
        var history = History()
        history.commitJobs(20)
        let stale = try Replica(ReplicaSettings(path: "\(folder.path)/stale.db"))
        _ = try await stale.apply(history.batches)
        history.commit([(History.key("job-000007"), nil)])
        history.commitJobs(200)
        var settings = settings
        settings.tombstonesKept = .zero
        let replica = try Replica(settings)
        for batch in history.batches { _ = try await replica.apply([batch]) }
        #expect(try await replica.everything().allSatisfy { !$0.isDeleted })
        #expect(await stale.position().revision < replica.tombstoneHorizon)
        // The changes that the stale replica lacks are gone, so it must install the whole list.
        let have = await stale.position().revision
        await #expect(throws: ReplicaError.compacted(horizon: replica.horizon)) {
            _ = try await replica.changes(after: have, limit: 1)
        }
        let records = try await replica.everything()
        try await stale.install(records, at: replica.position())
        #expect(try await stale.record(History.key("job-000007")) == nil)
        #expect(await stale.audit().sums == replica.audit().sums)
    }

    @Test func `a snapshot carries the tombstone horizon`() async throws {
        var history = History()
        history.commitJobs(20)
        history.commit([(History.key("job-000007"), nil)])
        history.commitJobs(200)
        var settings = settings
        settings.tombstonesKept = .zero
        let replica = try Replica(settings)
        for batch in history.batches { _ = try await replica.apply([batch]) }
        let second = try Replica(ReplicaSettings(path: "\(folder.path)/second.db"))
        let installation = try await second.beginInstallation()
        while case .chunk(let key, _) = await installation.progress().next {
            try await installation.add(replica.chunk(after: key, limit: 7).chunk)
        }
        _ = try await second.finishInstallation()
        #expect(await second.tombstoneHorizon == replica.tombstoneHorizon)
        #expect(await second.tombstoneHorizon > .zero)
    }
}
