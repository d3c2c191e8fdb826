import LockLease
import PostgresStore
import TestSupport
import Testing
import Vocabulary

/// New timers that the store writes without reading first, using what it read for an earlier one.
///
/// The timer `first`, which `init` sets, is that earlier one.
@Suite(.tags(.integration))
struct PostgresNewTimerTests {
    private let fixture: PostgresFixture
    private let job: ObjectRecord

    init() async throws {
        fixture = try PostgresFixture()
        job = try await fixture.put()
        _ = try await set(["first"])
    }

    private func set(_ keys: [String], capacity: Int = .max) async throws -> TimerOutcome {
        let setting = TimerSetting(.after(.seconds(60)), requestToken: 1)
        let changes = keys.map { TimerChange(.set(setting), TimerKey($0)) }
        let action = TimerOrder.Action.change(changes, revision: job.revision, capacity: capacity)
        return try await fixture.store.timers(TimerOrder(action, of: job.uid), posting: [])
    }

    private func storedCount() async throws -> Int? {
        try await fixture.other.timerSummary().jobs[job.uid]?.total
    }

    @Test func `the first round trip is the commit`() async throws {
        #expect(try await set(["a", "b"]).added == 2)
        #expect(try await storedCount() == 3)
        // The proxy drops the next request. The outcome is unknown only if that was the commit.
        fixture.proxy.loseNextQuestion()
        await expectFailure(\.isUnknown) { try await set(["c"]) }
    }

    /// `capacity` limits only new timers, so 1 is enough.
    @Test(arguments: [1, 9])
    func `an existing key is kept, and the others are created once`(capacity: Int) async throws {
        let outcome = try await set(["a", "first"], capacity: capacity)
        #expect(outcome.responses.map(\.result) == [.created, .kept])
        #expect(try await storedCount() == 2)
    }

    @Test func `an edit by another member is noticed`() async throws {
        _ = try await fixture.put(policy: StoreFixture.policy(.forbid))
        #expect(try await set(["a"]).obstacle == .stale)
        #expect(try await storedCount() == 1)
    }

    @Test func `a new epoch is noticed`() async throws {
        let acceptance = HistoryAcceptance(ofEpoch: 7, at: StoreFixture.start)
        try await fixture.other.post([.put(HistoryAcceptance.key, acceptance.bytes)])
        #expect(try await set(["a"]).responses.first?.timer?.epoch == 7)
    }
}
