import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease

@Suite struct `Events that a reader has not read` {
    @Test(arguments: BackEnd.allCases)
    func `are not pruned`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let (session, job) = try await (fixture.session(), fixture.put())
        let position = try await fixture.store.eventHead()
        try await fixture.finish(session, fixture.claimRun(session, job), as: .failed)
        _ = try await fixture.claimRun(session, job, from: 60, at: 7_200)
        try await fixture.store.addUpRuns()
        // Two hours have passed and the totals have read all events, but `position` has not moved.
        _ = try await fixture.store.prune(
            fixture.store.retention(sparing: position, at: fixture.clock.now)
        )
        // The claim and the end of the first run, and the claim of the second.
        #expect(try await fixture.store.events(after: position, limit: 10)?.count == 3)
    }

    @Test(arguments: [true, false])
    func `are not compacted on etcd, also after a quiet time`(isNotifier: Bool) async throws {
        let server = try await EtcdServer(flags: [])
        defer { withExtendedLifetime(server) {} }
        let fixture = try StoreFixture { clock in
            var settings = server.settings()
            settings.callTimeout = .deadline
            settings.clock = { clock.now }
            settings.historyRetention = .zero
            return StorePair(store: EtcdLeaseStore(settings), other: EtcdLeaseStore(settings))
        }
        // Moves the position of a reader to the end: that of the notifier, or that of the totals.
        func readAll() async throws {
            guard isNotifier else { return try await fixture.store.addUpRuns() }
            let head = try await fixture.store.eventHead()
            // This is the notifier's record; "courier" in its key is the notifier's former name.
            // The store reads only `commit` and `epoch` from it, and has to skip `paces`.
            let record = #"{"commit":\#(head.commit),"epoch":\#(head.epoch),"paces":{"a":[0.5]}}"#
            try await fixture.store.post([.put("local/courier", Array(record.utf8))])
        }
        let position = try await fixture.store.eventHead()
        try await readAll()
        let (session, job) = try await (fixture.session(), fixture.put())
        // `examine()` compacts the history; `events` returns `nil` once the events are gone.
        _ = try await fixture.other.examine()
        try await fixture.finish(session, fixture.claimRun(session, job), as: .failed)
        _ = try await fixture.other.examine()
        #expect(try await fixture.store.events(after: position, limit: 10)?.count == 2)
        try await readAll()
        _ = try await fixture.other.examine()
        #expect(try await fixture.store.events(after: position, limit: 10) == nil)

        // A reader whose events are gone holds nothing up.
        let stale = #"{"commit":\#(position.commit),"epoch":\#(position.epoch)}"#
        let later = try await fixture.store.eventHead()
        _ = try await fixture.claimRun(session, job, from: 60, at: 7_200)
        try await readAll()
        try await fixture.store.post([.put("local/courier", Array(stale.utf8))])
        _ = try await fixture.other.examine()
        #expect(try await fixture.store.events(after: later, limit: 10) == nil)
    }

    @Test func `are spared unless etcd reports a quarter of its quota in use`() {
        // The configured quota is 100, but a quota that etcd reports takes precedence.
        let statuses: [GatewayStatus?] = [
            nil, GatewayStatus(sizeInUse: 24), GatewayStatus(sizeInUse: 25),
            GatewayStatus(sizeInUse: 25, quota: 200),
        ]
        let spared = statuses.map { EtcdLeaseStore.keepsUnreadEvents(at: $0, quota: 100) }
        #expect(spared == [true, true, false, true])
    }
}
