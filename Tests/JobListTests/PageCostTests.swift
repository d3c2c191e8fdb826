import Gossip
import SQLite
import TestSupport
import Testing
import Vocabulary

@testable import JobList
@testable import ListFixtures

/// One thread reads the list, so a query that walks all of it makes every start late.
@Suite struct `A page of the list` {
    /// A scan takes at least one instruction per job, so fewer than this many rule out a scan.
    private static let jobs = 1_000

    private let folder: ListFolder
    private let replica: Replica
    private var history = History()

    init() async throws {
        folder = try ListFolder()
        replica = try Replica(ReplicaSettings(path: folder.database))
        history.commitJobs(Self.jobs)
        _ = try await replica.apply(history.batches)
    }

    /// How many instructions SQLite has carried out for readers.
    private func steps() async throws -> Int64 {
        try await replica.reading { connection in
            try connection.integer("SELECT sum(nstep) FROM sqlite_stmt")
        }
    }

    @Test(arguments: [ObjectKind.job, .calendar, .token], [nil, "home"])
    func `has a cost proportional to its contents`(kind: ObjectKind, tenant: String?) async throws {
        let first = try await replica.records(kind: kind, tenant: tenant, after: nil, limit: 2)
        let key = first.last?.key
        let second = try await replica.records(kind: kind, tenant: tenant, after: key, limit: 2)
        // The list holds only jobs, so two pages have four different jobs, or nothing.
        #expect(Set((first + second).map(\.key)).count == (kind == .job ? 4 : 0))
        #expect(try await steps() < Self.jobs)
    }

    @Test func `has the same low cost in a snapshot, a feed or the columns`() async throws {
        #expect(try await replica.snapshot(after: nil, limit: 2).records.count == 2)
        #expect(try await replica.chunk(after: nil, limit: 2).chunk.count == 2)
        #expect(try await replica.latest(after: .zero, limit: 2).records.count == 2)
        #expect(try await replica.entries(from: 0, limit: 2, known: []).next != nil)
        #expect(try await steps() < Self.jobs)
    }

    @Test func `is counted by the index, without deleted objects`() async throws {
        var history = history
        // A `nil` body deletes the object.
        history.commit([(History.key("job-000007"), nil), (History.key("a", tenant: "other"), "a")])
        history.commit([(History.key("a", tenant: "other"), nil)])
        _ = try await replica.apply(history.batches.suffix(2))
        #expect(try await replica.count(kind: .job, tenant: "home") == Self.jobs - 1)
        // Counting may walk the index, at fewer than four instructions per job.
        #expect((1..<4 * Int64(Self.jobs)).contains(try await steps()))
    }

    @Test func `is counted without scanning another tenant's deleted objects`() async throws {
        var history = history
        history.commit(history.records.map { ($0.key, nil) })
        history.commit(["a", "b"].map { (History.key($0, tenant: "other"), "a") })
        history.commit([(History.key("b", tenant: "other"), nil)])
        _ = try await replica.apply(history.batches.suffix(3))
        #expect(try await replica.count(kind: .job, tenant: "other") == 1)
        #expect(try await steps() < Self.jobs)
    }
}
