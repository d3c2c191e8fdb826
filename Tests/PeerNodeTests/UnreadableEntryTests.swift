import StoreFixtures
import API
import Documents
import MemberAPI
import Testing
import Vocabulary

@testable import LockLease
@testable import Operations

@Suite struct `A ledger entry that cannot be decoded` {
    private let store: any LeaseStore = WitnessedStore(
        InMemoryLeaseStore { .epoch },
        witness: HistoryWitness()
    )

    @Test func `stops no other, and is remembered until it is replaced`() async throws {
        // The single bytes [255] here and [1] below are values that cannot be decoded.
        try await store.post([.put("user/a", [255]), .put("user/b", Array("{}".utf8))])
        let found = try await Ledger(store).values(["user/a", "user/b", "user/c"])
        #expect(found.keys.sorted() == ["user/b"])
        try await store.reviewUnreadableEntries()
        #expect(store.unreadableEntries?.keys == ["user/a"])
        try await store.post([.put("user/a", Array("{}".utf8))])
        try await store.reviewUnreadableEntries()
        #expect(store.unreadableEntries?.keys == [])
    }

    @Test func `is found among steps and run quotas`() async throws {
        let run = RunKey(job: UID("a"), scheduledTime: .epoch)
        let keys = [FlowStep.key(run.job, run.scheduledTime), RunQuota.key("acme")]
        try await store.post(keys.map { .put($0, [1]) })
        // This quota is valid, and so must not be listed.
        try await store.post([RunQuota(running: 1, starts: nil).write(for: "mill")])
        #expect(try await store.steps(of: [run]) == [nil])
        try await store.reviewUnreadableEntries()
        #expect(store.unreadableEntries?.keys == keys)
    }

    @Test func `is found among backfills`() async throws {
        let key = LedgerKind.backfill.prefix + "acme 1/1"
        try await store.post([.put(key, [1])])
        #expect(try await store.backfills(in: "acme").isEmpty)
        #expect(store.unreadableEntries?.keys == [key])
    }

    @Test func `fails a check, except during an upgrade`() {
        // The arguments are the number of entries and the releases that the members run.
        #expect(CheckResult.unreadableEntries(0, releases: ["1"]).isEmpty)
        #expect(CheckResult.unreadableEntries(1, releases: ["1"]).map(\.status) == [.fail])
        #expect(CheckResult.unreadableEntries(1, releases: ["1", "2"]).map(\.status) == [.warn])
    }
}
