import Gossip
import JobList
import LockLease
import SQLite
import TestSupport
import Testing
import Vocabulary

@testable import ListFixtures

@Suite struct AuditTests {
    let folder: ListFolder

    init() throws {
        folder = try ListFolder()
    }

    func open(_ name: String = "replica") throws -> Replica {
        try Replica(ReplicaSettings(path: "\(folder.path)/\(name).db"))
    }

    /// Reads all rows once.
    func scrub(_ replica: Replica, limit: Int = 7) async throws -> ScrubReport {
        while true {
            if let report = try await replica.scrub(limit: limit) { return report }
        }
    }

    /// Changes the file behind the replica's back, and opens it again.
    ///
    /// Rows are numbered from 1, so row 20 is `job-000019`.
    func damage(_ replica: Replica, _ sql: String) async throws -> Replica {
        await replica.close()
        do {
            let connection = try Connection(path: folder.database)
            #expect(try connection.run(sql) > 0)
        }
        return try open()
    }

    @Test(.tags(.randomized))
    func `checksums do not depend on how a replica got its rows, or on a restart`()
        async throws
    {
        for seed in UInt64(1)...5 {
            var random = SeededGenerator(seed: seed)
            var history = History()
            history.commitAtRandom(80, using: &random)
            let folder = try ListFolder()
            let one = try Replica(ReplicaSettings(path: folder.database))
            _ = try await one.apply(history.batches)
            let two = try Replica(ReplicaSettings(path: "\(folder.path)/two.db"))
            for batch in history.batches { _ = try await two.apply([batch]) }
            let three = try Replica(ReplicaSettings(path: "\(folder.path)/three.db"))
            try await three.install(history.records, at: history.head)
            let sums = await one.audit().sums
            #expect(await two.audit().sums == sums, "seed \(seed)")
            #expect(await three.audit().sums == sums, "seed \(seed)")
            #expect(sums.buckets.reduce(0) { $0 + $1.count } == Int64(await one.count))
            await one.close()
            let again = try Replica(ReplicaSettings(path: folder.database))
            #expect(await again.audit().sums == sums)
            #expect(BucketSums(bytes: sums.bytes) == sums)
        }
    }

    @Test func `two replicas differ only in the bucket of the differing row`() async throws {
        var history = History()
        history.commitJobs(500)
        var other = history
        history.commit([(History.key("job-000123"), "mine")])
        other.commit([(History.key("job-000123"), "theirs")])
        let (mine, theirs) = (try open("mine"), try open("theirs"))
        _ = try await mine.apply(history.batches)
        _ = try await theirs.apply(other.batches)
        let (ours, others) = (await mine.audit().sums, await theirs.audit().sums)
        #expect(ours.root != others.root)
        let buckets = ours.differences(from: others)
        #expect(buckets.count == 1)
        let marks = try await mine.rowDigests(in: buckets).marks
        #expect(marks.contains { $0.key == History.key("job-000123") })
        // A bucket holds only a few of the 500 rows.
        #expect(marks.count < 10)
    }

    @Test func `a body corrupted on disk is found by a scan and repaired`() async throws {
        var history = History()
        history.commitJobs(40)
        var replica = try open()
        _ = try await replica.apply(history.batches)
        #expect(try await scrub(replica).isClean)
        replica = try await damage(
            replica,
            "UPDATE object SET body=CAST('{\"spec\":{\"shell\":\"rm\"}}' AS BLOB) WHERE number=20"
        )
        let report = try await scrub(replica)
        #expect(report.damaged == [History.key("job-000019")])
        // The row's stored digest is intact, so the checksum of its bucket is unchanged.
        #expect(report.changedBuckets.isEmpty)
        let truth = history.objects[History.key("job-000019")]
        let fixed = try await replica.fix([(History.key("job-000019"), truth)])
        #expect(fixed == [History.key("job-000019")])
        #expect(try await scrub(replica).isClean)
        #expect(try await replica.everything() == history.records)
    }

    @Test(arguments: [
        "UPDATE object SET version=9 WHERE number=20", "DELETE FROM object WHERE number=20",
        "UPDATE object SET deleted=1 WHERE number=20",
        "UPDATE object SET created=created+1 WHERE number=20",
    ])
    func `a row corrupted on disk is found by comparing replicas, and repaired`(
        sql: String
    ) async throws {
        var history = History()
        history.commitJobs(40)
        let sound = try open("sound")
        _ = try await sound.apply(history.batches)
        var replica = try open()
        _ = try await replica.apply(history.batches)
        replica = try await damage(replica, sql)
        // The sums reflect what was written, so the damage shows only when a scan reads the rows.
        #expect(await replica.audit().sums == sound.audit().sums)
        let report = try await scrub(replica)
        let bucket = try #require(report.changedBuckets.first)
        #expect(report.changedBuckets.count == 1)
        #expect(await replica.audit().sums.differences(from: sound.audit().sums) == [bucket])
        let key = History.key("job-000019")
        let fixed = try await replica.fix([(key, history.objects[key])])
        #expect(fixed == [key])
        #expect(await replica.audit().sums == sound.audit().sums)
        #expect(try await scrub(replica).isClean)
        #expect(try await replica.everything() == history.records)
    }

    @Test func `a change during the scan is not mistaken for corruption`() async throws {
        var random = SeededGenerator(seed: 3)
        var history = History()
        history.commitAtRandom(60, using: &random)
        let replica = try open()
        _ = try await replica.apply(history.batches)
        // Thirty full scans, with two commits before each step of three rows.
        for _ in 0..<30 {
            while true {
                let known = history.batches.count
                history.commitAtRandom(2, using: &random)
                _ = try await replica.apply(Array(history.batches[known...]))
                guard let report = try await replica.scrub(limit: 3) else { continue }
                #expect(report.isClean)
                break
            }
        }
    }

    @Test func `a repair skips a row that is newer in the store than the replica`() async throws {
        var history = History()
        history.commitJobs(3)
        let replica = try open()
        _ = try await replica.apply(history.batches)
        let before = try await replica.everything()
        let late = history.commit([(History.key("job-000001"), "later")])
        #expect(try await replica.fix([(History.key("job-000001"), late.records[0])]).isEmpty)
        #expect(try await replica.everything() == before)
    }

    @Test func `watchers of a repaired list have to list again`() async throws {
        var history = History()
        history.commitJobs(3)
        var replica = try open()
        _ = try await replica.apply(history.batches)
        replica = try await damage(replica, "UPDATE object SET version=9 WHERE number=2")
        let feed = ChangeFeed(replica)
        let cursor = feed.cursor(since: history.head.revision)
        #expect(try await cursor.next(timeout: .zero) == [.bookmark(history.head.revision)])
        let key = History.key("job-000001")
        _ = try await replica.fix([(key, history.objects[key])])
        // A repair makes no new revision, so the feed reports a compaction at its head instead.
        let head = history.head.revision
        await #expect(throws: FeedError.compacted(horizon: head, head: head)) {
            try await cursor.next(timeout: .zero)
        }
    }
}

@Suite struct QuarantineTests {
    let folder: ListFolder

    init() throws {
        folder = try ListFolder()
    }

    @Test func `a poisoned batch is quarantined once, across restarts, and the store decides`()
        async throws
    {
        var history = History()
        history.commitJobs(5)
        // The body of this batch no longer matches its digest.
        var poison = history.batches[2]
        poison.records[0].body = History.body("rm -rf")
        var replica = try Replica(ReplicaSettings(path: folder.database))
        let sent = [history.batches[0], history.batches[1], poison, history.batches[3]]
        func expectQuarantined(isNew: Bool) async {
            let error = await #expect(throws: ReplicaError.self) {
                try await replica.applyFromPeer(sent)
            }
            guard case .quarantined(poison.position.revision, _, isNew) = error else {
                Issue.record("\(error.debugDescription)")
                return
            }
        }
        await expectQuarantined(isNew: true)
        #expect(await replica.position() == history.batches[1].position)
        await expectQuarantined(isNew: false)
        await replica.close()
        replica = try Replica(ReplicaSettings(path: folder.database))
        await expectQuarantined(isNew: false)
        // Valid or not, this revision is accepted only from the store.
        let error = await #expect(throws: ReplicaError.self) {
            try await replica.applyFromPeer(history.batches)
        }
        guard case .quarantined = error else {
            Issue.record("\(error.debugDescription)")
            return
        }
        #expect(await replica.position() == history.batches[1].position)
        #expect(try await replica.apply(history.batches) == .applied(history.head))
        #expect(try await replica.everything() == history.records)
        history.commitJobs(1)
        #expect(try await replica.applyFromPeer(history.batches) == .applied(history.head))
    }
}
