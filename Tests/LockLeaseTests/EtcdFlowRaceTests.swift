// What happens to a commit of flows on etcd while others commit.

import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease

@Suite(.tags(.integration)) struct EtcdFlowRaceTests {
    private static let minutely: Value = ["schedule": "* * * * *", "overlap": "allow"]
    /// Two independent chains: `b` follows `a`, and `y` follows `x`.
    private static let pairs: [String: Value] = [
        "a": minutely, "b": ["after": "a", "overlap": "allow"],
        "x": minutely, "y": ["after": "x", "overlap": "allow"],
    ]

    private let server: EtcdServer
    private let proxy: CuttingProxy
    private let settings: EtcdSettings

    init() throws {
        server = try EtcdServer.share()
        proxy = try CuttingProxy(to: server.endpoint)
        var settings = server.settings()
        settings.reservationTimeout = .seconds(100)
        self.settings = settings
    }

    /// A fixture, and a second process, `slow`, behind the proxy.
    ///
    /// After a conflict `slow` decides anew, up to `rounds` times in all. With one round, a call
    /// that succeeds has therefore had no conflict.
    private func open(
        _ specs: [String: Value],
        rounds: Int = 40
    ) async throws -> (FlowFixture, slow: EtcdLeaseStore) {
        var settings = settings
        let fixture = try StoreFixture { clock in
            settings.clock = { clock.now }
            return StorePair(store: EtcdLeaseStore(settings), other: EtcdLeaseStore(settings))
        }
        settings.endpoints = [proxy.endpoint]
        settings.callTimeout = .seconds(60)
        settings.attemptLimit = rounds
        let slow = EtcdLeaseStore(settings)
        _ = try await slow.identify()
        return (try await FlowFixture(on: fixture, specs), slow)
    }

    /// Only a commit has a transaction inside of it; reservations and blocks of ids have none.
    private func holdNextCommit() { proxy.cut("request_txn", to: .hold) }

    /// Makes `call`, and `others` while its commit is held back.
    private func race<Answer: Sendable>(
        _ call: @escaping @Sendable () async throws -> Answer,
        against others: () async throws -> Void
    ) async throws -> Answer {
        holdNextCommit()
        async let answer = call()
        try await requireEventually { proxy.cutCount == 1 }
        try await others()
        proxy.release()
        return try await answer
    }

    private func reservations(in store: EtcdLeaseStore) async throws -> Int {
        try await store.read([store.reservationRange]).responses[0].entries.count
    }

    @Test func `an end is not recomputed because of other chains, retries and edits`() async throws
    {
        let (flows, slow) = try await open(Self.pairs, rounds: 1)
        let plain = try await flows.fixture.put("plain", policy: StoreFixture.policy(retries: 1))
        let ours = try await flows.claimScheduled("a")
        try await race({ try await flows.end(ours, by: slow) }) {
            try await flows.end(flows.claimScheduled("x"))
            let run = try await flows.fixture.claimRun(flows.session, plain)
            try await flows.fixture.finish(flows.session, run, as: .failed)
            _ = try await flows.fixture.put("another")
        }
        // The two followers are due, and so is the retry of `plain`.
        #expect(try await flows.dueJobs() == ["b", "plain", "y"])
        #expect(Set(try await flows.fixture.dueStarts().map(\.id)).count == 3)
    }

    @Test func `a batch omits only the chain that another process has changed`() async throws {
        let (flows, slow) = try await open(Self.pairs, rounds: 1)
        let ours = try await flows.claimScheduled("a") + flows.claimScheduled("x")
        // The claim of `x` conflicts with that part of the end, and no second round is allowed.
        // The end of `a` is written all the same, so its follower `b` is due.
        await expectFailure(\.isUnavailable) {
            try await race({ try await flows.end(ours, by: slow) }) {
                try await flows.claimScheduled("x", minute: 2)
            }
        }
        #expect(try await flows.dueJobs() == ["b"])
        try await flows.end(ours, by: slow)
        #expect(try await flows.dueJobs() == ["b", "y"])
    }

    @Test func `a partly written claim returns the same response from then on`() async throws {
        let (flows, slow) = try await open(Self.pairs, rounds: 1)
        flows.fixture.advance(to: 60)
        let items = try ["a", "x"].map {
            flows.fixture.item(try #require(flows.jobs[$0]), runs: [60])
        }
        let id = RequestID("claim")
        await expectFailure(\.isUnknown) {
            try await race({ try await slow.claim(flows.session, id: id, items: items) }) {
                // A manual run of `x` takes fence 1, which the held claim was going to grant.
                _ = try await flows.fixture.store.addManualStart(
                    StoreFixture.key("x"),
                    id: flows.fixture.request(),
                    author: "ann"
                )
                try await flows.claimDue("x")
            }
        }
        let second = try await flows.fixture.other.claim(flows.session, id: id, items: items)
        // The run of `a` was written with fence 1; that of `x` is decided again, and gets 2.
        #expect(second.flatMap(\.grants).map(\.fence) == [FencingToken(1), FencingToken(2)])
        #expect(try await flows.fixture.other.claim(flows.session, id: id, items: items) == second)
    }

    @Test func `a deletion of many jobs does not undo a concurrent end`() async throws {
        let names = (0..<100).map { "j\($0)" }
        let (flows, slow) = try await open(
            Dictionary(uniqueKeysWithValues: names.map { ($0, Self.minutely) })
        )
        let running = try await flows.claimScheduled("j0")
        _ = try await flows.fixture.store.addManualStart(
            StoreFixture.key("j0"),
            id: flows.fixture.request(),
            author: "ann"
        )
        let edits = names.map {
            ObjectEdit(
                key: StoreFixture.key($0),
                expecting: .any,
                uid: UID("unused"),
                change: .delete
            )
        }
        _ = try await race({ try await slow.commit(edits, id: RequestID("delete"), author: "ann") })
        {
            try await flows.end(running)
        }
        #expect(try await slow.allJobs()[UID("uid-j0")]?.cursor?.open.count == 0)
    }

    @Test func `two parents that end at once start their follower once`() async throws {
        let (flows, slow) = try await open([
            "a": Self.minutely, "b": ["after": "a"], "c": ["after": "a"],
            "d": ["after": ["b", "c"]],
        ])
        try await flows.end(flows.claimScheduled("a"))
        let ours = try await flows.claimDue("b")
        let theirs = try await flows.claimDue("c")
        try await race({ try await flows.end(ours, by: slow) }) { try await flows.end(theirs) }
        #expect(try await flows.dueJobs() == ["d"])
    }

    /// 150 followers are more than the 128 conditions that an etcd transaction may have.
    @Test(arguments: [1, 150])
    func `a follower that is paused meanwhile is not started, among however many`(
        _ count: Int
    ) async throws {
        var specs = Self.pairs
        for number in 0..<count { specs["f\(number)"] = ["after": "a"] }
        let (flows, slow) = try await open(specs)
        let ours = try await flows.claimScheduled("a") + flows.claimScheduled("x")
        let last = try #require(flows.jobs["f\(count - 1)"])
        try await race({ try await flows.end(ours, by: slow) }) {
            // Its policy alone, so that no other key that the end has read is written.
            var slice = await slow.slice()
            let fast = try #require(flows.fixture.other as? EtcdLeaseStore)
            try await fast.load(jobs: [last.uid], into: &slice)
            var policy = try #require(slice.model.jobs[last.uid]?.cursor.policy)
            policy.flow?.pausedUntil = .endOfTime
            let edit = ObjectEdit(
                key: last.key,
                expecting: .any,
                uid: last.uid,
                change: .put(body: [], policy: policy)
            )
            _ = try await fast.commit([edit], id: flows.fixture.request(), author: "ann")
        }
        let due = try await flows.fixture.store.dueStarts(perJob: 1_000).map(\.name.name)
        // All but one of the `count` followers are due, and so are `b` and `y`.
        #expect(due.count == count + 1 && !due.contains(last.key.name))
        #expect(try await flows.skips(last.key.name) == [.paused])
    }

    @Test func `two jobs do not both get the last slot of their pool`() async throws {
        let member: Value = ["schedule": "* * * * *", "pool": "db"]
        let (flows, slow) = try await open(["a": member, "b": member])
        let pool = ObjectKey(tenant: "default", kind: .pool, name: "db")
        try await flows.fixture.store.post([PoolLimit.write(1, for: pool)])
        try await flows.claimScheduled("a")
        try await flows.claimScheduled("b")
        // Beyond the time for which a place is kept for the older start.
        flows.fixture.clock.advance(by: .seconds(10))
        let start = try #require(try await flows.fixture.dueStarts().first { $0.name.name == "a" })
        let item = flows.fixture.item(try #require(flows.jobs["a"]), start)
        let outcomes = try await race({
            try await slow.claim(flows.session, id: RequestID("slow"), items: [item])
        }) {
            let theirs = try await flows.claimDue("b")
            #expect(theirs.count == 1)
        }
        #expect(outcomes.flatMap(\.grants).isEmpty)
    }

    @Test func `an end that has conflicted twice goes before all later writes`() async throws {
        let (flows, slow) = try await open(Self.pairs, rounds: 3)
        let fast = try #require(flows.fixture.store as? EtcdLeaseStore)
        let ours = try await flows.claimScheduled("a")
        holdNextCommit()
        async let ended: Void = flows.end(ours, by: slow)
        // Each of these claims makes the held commit conflict; its next attempt is held again.
        for minute: Int64 in 2...3 {
            try await requireEventually { proxy.cutCount == 1 }
            try await flows.claimScheduled("a", minute: minute)
            holdNextCommit()
            proxy.release()
        }
        try await requireEventually { proxy.cutCount == 1 }
        async let later = flows.claimScheduled("a", minute: 4)
        // The end has reserved its turn, and the later claim has queued behind it.
        try await requireEventually { try await reservations(in: fast) == 2 }
        // Another chain is not held up by the queue.
        #expect(try await flows.claimScheduled("x").count == 1)
        flows.fixture.advance(to: 240)  // Minute 4, which the queued claim is for.
        proxy.release()
        try await ended
        #expect(try await later.count == 1)
        #expect(try await flows.dueJobs() == ["b"])
        #expect(try await reservations(in: fast) == 0)
    }

    @Test func `the reservation of a dead process is removed`() async throws {
        let (flows, _) = try await open(Self.pairs)
        let ours = try await flows.claimScheduled("a")
        var impatient = settings
        impatient.reservationTimeout = .milliseconds(20)
        let store = EtcdLeaseStore(impatient)
        let reservation = Reservation.bytes(for: JobGroup(jobs: [UID("uid-b")]))
        _ = try await store.sendPreparation([.put(store.keys.reservation(1), reservation)])
        try await flows.end(ours, by: store)
        #expect(try await reservations(in: store) == 0)
        _ = try await store.sendPreparation([.put(store.keys.reservation(2), reservation)])
        _ = try await store.prune(StoreRetention())
        #expect(try await reservations(in: store) == 0)
    }

    @Test func `members of 0.2.0 notice a commit that has raced with another`() async throws {
        let (flows, slow) = try await open(Self.pairs, rounds: 1)
        let fast = try #require(flows.fixture.other as? EtcdLeaseStore)
        func counters() async throws -> KeyEntry {
            try #require(try await fast.read([.one(fast.keys.counters)]).responses[0].entries.first)
        }
        let ours = try await flows.claimScheduled("a")
        var before = KeyEntry()
        try await race({ try await flows.end(ours, by: slow) }) {
            try await flows.end(flows.claimScheduled("x"))
            before = try await counters()
        }
        let after = try await counters()
        // The key is written twice: in the commit, which makes the old members' commits in flight
        // fail, and then to raise the pulse.
        #expect(after.version == before.version + 2)
        let number = try CounterValue(before.value).startPulse
        #expect(try CounterValue(after.value).startPulse == number + 1)
        // Old members number their pending starts from this counter, which stays unused. New ids
        // come from the upper half of the epoch's range (see `PendingStartIDBlock`).
        #expect(try CounterValue(after.value).pendingStarts == 0)
        #expect(
            try await flows.fixture.dueStarts().allSatisfy { $0.id.rawValue > 1_500_000_000_000 }
        )
    }
}
