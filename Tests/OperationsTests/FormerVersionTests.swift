import StoreFixtures
import LockLease
import Synchronization
import Testing
import Vocabulary

@testable import Operations

/// Former versions in a store, and how many entries were read of it.
private final class VersionStore: Sendable {
    private static let job = UID("job")

    let entriesRead = Atomic(0)
    private let store = InMemoryLeaseStore { .epoch }

    init(_ numbers: [Int64], bytes: Int = 0) async throws {
        let padding = String(repeating: "x", count: bytes)
        try await store.post(
            numbers.map { number in
                let text = #"{"version":\#(number),"spec":"\#(padding)"}"#
                return .put(EditTrail.versions(of: Self.job) + number.ledgerKey, Array(text.utf8))
            }
        )
    }

    /// The numbers that pages of `limit` show one after the other, from the newest on.
    func listed(before end: Int64, limit: Int) async throws -> [Int64] {
        let versions = FormerVersions(of: Self.job) { range, count in
            let entries = await self.store.ledger(in: range, limit: count)
            self.entriesRead.add(entries.count, ordering: .relaxed)
            return entries
        }
        var shown: [Int64] = []
        for _ in 0..<100 {
            let part = try await versions.newest(before: shown.last ?? end, limit: limit)
            let numbers = part.documents.compactMap { $0["version"]?.integer }
            // Unless it is the last, a page includes one older version, which the next page shows.
            shown += numbers.dropFirst(part.isAll ? 0 : 1).reversed()
            if part.isAll { break }
        }
        return shown
    }
}

@Suite struct `The former versions of a job` {
    @Test func `are each read a few times, however many pages there are`() async throws {
        let store = try await VersionStore(Array(1...50))
        #expect(try await store.listed(before: 51, limit: 1) == (1...50).reversed())
        let read = store.entriesRead.load(ordering: .relaxed)
        // Each page reads the job's oldest version, and then two versions.
        #expect(read <= 3 * 50)
    }

    @Test func `are read no further than a page's bytes`() async throws {
        let store = try await VersionStore(Array(1...4), bytes: PageLimits.bytes / 2)
        #expect(try await store.listed(before: 5, limit: 1_000) == [4, 3, 2, 1])
        let read = store.entriesRead.load(ordering: .relaxed)
        // Two versions fill a page, and pages overlap by one, so there are three: 4 and 3, 3 and 2,
        // 2 and 1. Each reads the job's oldest version, and then its two versions.
        #expect(read == 3 * 3)
    }

    @Test(arguments: [1, 2, 1_000])
    func `are found across gaps of any length`(limit: Int) async throws {
        let numbers: [Int64] = [3, 4, 9, 1 << 40, (1 << 40) + 1]
        let store = try await VersionStore(numbers)
        #expect(try await store.listed(before: .max, limit: limit) == numbers.reversed())
        #expect(try await store.listed(before: 3, limit: limit) == [])
    }
}
