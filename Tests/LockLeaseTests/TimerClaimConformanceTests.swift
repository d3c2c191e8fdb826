// Which node may claim which timers, and how they are retained.

import LockLease
import Manifests
import Testing
import Vocabulary

/// The timers belong to job `a`, and `timers.flow` acts on the other jobs.
///
/// `claimScheduled` moves the clock to 60 s and claims that scheduled time. For a job in a pool,
/// this only creates a pending start, which `flow.claimDue` then claims.
@Suite struct `A claim of timers` {
    @Test(arguments: BackEnd.allCases)
    func `needs the revision, no pause and a live session`(_ backEnd: BackEnd) async throws {
        var timers = try await TimerFixture(backEnd)
        try await timers.set()
        let old = timers.revision
        try await timers.edit(isPaused: true)
        #expect(try await timers.claim { $0.revision = old }.obstacle == .stale)
        #expect(try await timers.order(.change([], revision: old, capacity: 1)).obstacle == .stale)
        #expect(try await timers.claim().obstacle == .paused)
        try await timers.edit()
        try await timers.fixture.store.closeSession(timers.flow.session)
        await #expect(throws: StoreError.sessionLost) { try await timers.claimDue() }
        #expect(try await timers.counts() == [.waiting: 1])
    }

    @Test(arguments: BackEnd.allCases)
    func `takes other buckets only once they are late`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        let keys = (0..<30).map { "k\($0)" }
        try await timers.change(.set(timers.setting(0)), keys)
        // This node goes first for half of the 16 buckets, and waits a second for the others.
        let buckets = TimerBuckets(rawValue: 0x00FF)
        func claim() async throws -> TimerOutcome {
            try await timers.claim { claim in
                claim.buckets = buckets
                claim.takeoverDelay = .seconds(1)
            }
        }
        let first = try await claim()
        #expect(first.grants.keys == keys.filter { buckets.has(timers.id($0).keyHash) }.sorted())
        #expect(first.next == StoreFixture.at(1) && !first.grants.isEmpty)
        timers.fixture.advance(to: 1)
        let second = try await claim()
        #expect((first.grants + second.grants).keys == keys.sorted() && second.next == nil)
    }

    @Test(arguments: BackEnd.allCases)
    func `takes the oldest, and reports that more are due`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        for second: Int64 in [3, 1, 2] { try await timers.set("k\(second)", at: second) }
        timers.fixture.advance(to: 4)
        // `k3` is due as well, so the next claim is to be made at once, at 4 s.
        let outcome = try await timers.claim(limit: 2)
        #expect(outcome.grants.keys == ["k1", "k2"] && outcome.next == StoreFixture.at(4))
    }

    @Test(arguments: BackEnd.allCases)
    func `shares the slots of a pool with other runs, which go first`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["pool": "db"], besides: ["b": ["pool": "db"]])
        try await timers.fixture.store.post([PoolLimit.write(2, for: .pool)])
        try await timers.change(.set(timers.setting(0)), ["x", "y", "z"])
        let full = try await timers.claim()
        #expect(full.grants.count == 2 && full.obstacle == .pool)
        #expect(try await timers.flow.claimScheduled("b") + timers.flow.claimDue() == [])
        // The pulse changes when the slot is freed, so that nodes read the pending starts again.
        let pulse = try await timers.fixture.store.pulse().pendingStarts
        try await timers.end([full.grants[0]])
        #expect(try await timers.fixture.store.pulse().pendingStarts != pulse)
        #expect(try await timers.claimDue().isEmpty)
        // The freed slot was reserved for `b`, so no timer gets one until that run has ended.
        let other = try await timers.flow.claimDue()
        #expect(try await timers.claimDue().isEmpty)
        try await timers.flow.end(other)
        #expect(try await timers.claimDue().count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `returns its slot to a pool that its job has left`(_ backEnd: BackEnd) async throws {
        var timers = try await TimerFixture(backEnd, ["pool": "db"])
        try await timers.fixture.store.post([PoolLimit.write(1, for: .pool)])
        try await timers.set()
        let running = try await timers.claimDue()
        // This edit takes the job out of the pool, where its running timer still counts.
        try await timers.edit()
        #expect(try await timers.fixture.store.ledger(TimerUsage.key(pool: .pool)) != nil)
        try await timers.end(running)
        #expect(try await timers.fixture.store.ledger(TimerUsage.key(pool: .pool)) == nil)
    }

    @Test(arguments: BackEnd.allCases)
    func `shares the rate of a pool with other runs`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, ["pool": "db"], besides: ["b": ["pool": "db"]])
        let rate = PoolLimit.write(rate: StartRate("2/m"), for: .pool)
        try await timers.fixture.store.post([PoolLimit.write(9, for: .pool), rate])
        try await timers.change(.set(timers.setting(0)), ["x", "y"])
        timers.fixture.advance(to: 59)
        let first = try await timers.claim()
        #expect(
            // At two starts a minute, the next one is allowed 30 s later.
            first.grants.count == 1 && first.obstacle == .rate && first.next == StoreFixture.at(89)
        )
        #expect(try await timers.flow.claimScheduled("b") + timers.flow.claimDue() == [])
        timers.fixture.advance(to: 89)
        #expect(try await timers.claimDue().isEmpty)
        #expect(try await timers.flow.claimDue().count == 1)
        // `b` has taken the start at 89 s, so the second timer waits another 30 s.
        #expect(try await timers.claim().next == StoreFixture.at(119))
    }

    @Test(arguments: BackEnd.allCases)
    func `reserves a slot for two seconds for an unclaimed run, even in a busy pool`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["pool": "db"], besides: ["b": ["pool": "db"]])
        try await timers.fixture.store.post([PoolLimit.write(2, for: .pool)])
        try await timers.change(.set(timers.setting(0)), (0..<20).map { "k\($0)" })
        try await timers.flow.claimScheduled("b")
        var started: [Int] = []
        for second: Int64 in [60, 61, 62, 91, 92] {
            timers.fixture.advance(to: second)
            let grants = try await timers.claimDue()
            started.append(grants.count)
            try await timers.end(grants)
        }
        // One of the two slots is kept for `b` at 60 and 61 s. That reservation expires at 62 s,
        // and `b` gets no other for 30 s, until 92 s.
        #expect(started == [1, 1, 2, 2, 1])
    }

    @Test(arguments: BackEnd.allCases)
    func `reserves a rate's last start for a run for two seconds, and retries later`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["pool": "db"], besides: ["b": ["pool": "db"]])
        let rate = PoolLimit.write(rate: StartRate("2/m"), for: .pool)
        try await timers.fixture.store.post([PoolLimit.write(9, for: .pool), rate])
        try await timers.set()
        try await timers.flow.claimScheduled("b")
        let held = try await timers.claim()
        #expect(held.grants.isEmpty && held.next.map { $0 > StoreFixture.at(60) } == true)
        timers.fixture.advance(to: 62)
        #expect(try await timers.claimDue().count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `overtakes a run that no node takes, whatever else starts meanwhile`(
        _ backEnd: BackEnd
    ) async throws {
        let others: [String: Value] = ["stuck": ["pool": "db"], "busy": ["pool": "db"]]
        let timers = try await TimerFixture(backEnd, ["pool": "db"], besides: others)
        let rate = PoolLimit.write(rate: StartRate("30/s"), for: .pool)
        try await timers.fixture.store.post([PoolLimit.write(9, for: .pool), rate])
        try await timers.set()
        for job in others.keys { try await timers.flow.claimScheduled(job) }
        #expect(try await timers.claimDue().isEmpty)
        timers.fixture.advance(to: 61)
        // The start of `busy` does not extend the two seconds that are reserved for `stuck`.
        #expect(try await timers.flow.claimDue("busy").count == 1)
        #expect(try await timers.claimDue().isEmpty)
        timers.fixture.advance(to: 62)
        #expect(try await timers.claimDue().count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `reserves one slot for a job, however many of its starts wait`(
        _ backEnd: BackEnd
    ) async throws {
        let other: Value = ["pool": "db", "shards": 8]
        let timers = try await TimerFixture(backEnd, ["pool": "db"], besides: ["b": other])
        try await timers.fixture.store.post([PoolLimit.write(4, for: .pool)])
        try await timers.change(.set(timers.setting(0)), (0..<9).map { "k\($0)" })
        try await timers.flow.claimScheduled("b")
        #expect(try await timers.flow.dueJobs().count == 8)
        #expect(try await timers.claimDue().count == 3)
    }

    @Test(arguments: BackEnd.allCases, [0, 1])
    func `alternates at a low rate with the shards of a job of equal priority`(
        _ backEnd: BackEnd,
        priority: Int64
    ) async throws {
        let other: Value = ["pool": "db", "shards": 8, "priority": .integer(priority)]
        let timers = try await TimerFixture(backEnd, ["pool": "db"], besides: ["b": other])
        let rate = PoolLimit.write(rate: StartRate("1/s"), for: .pool)
        try await timers.fixture.store.post([PoolLimit.write(20, for: .pool), rate])
        try await timers.change(.set(timers.setting(0)), (0..<9).map { "k\($0)" })
        try await timers.flow.claimScheduled("b")
        // Who starts in each second: `t` is a timer, and `b` a shard of the other job.
        var order = ""
        for second: Int64 in 60..<66 {
            timers.fixture.advance(to: second)
            order += try await timers.claimDue().map { _ in "t" }.joined()
            order += try await timers.flow.claimDue().map { _ in "b" }.joined()
        }
        // With a higher priority than the timers, `b` takes every start.
        #expect(order == (priority == 0 ? "btbtbt" : "bbbbbb"))
    }

    @Test(arguments: BackEnd.allCases)
    func `reserves nothing for a run of lower priority`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(
            backEnd,
            ["pool": "db", "priority": 1],
            besides: ["b": ["pool": "db"]]
        )
        try await timers.fixture.store.post([PoolLimit.write(1, for: .pool)])
        try await timers.set()
        try await timers.flow.claimScheduled("b")
        #expect(try await timers.claimDue().count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `leaves a quarter of the quota running to other runs`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, besides: ["b": [:]])
        let quota = RunQuota(running: 8, starts: nil)
        try await timers.fixture.store.post([quota.write(for: "default")])
        try await timers.change(.set(timers.setting(0)), (0..<9).map { "k\($0)" })
        #expect(try await timers.claimDue().count == 6)
        #expect(try await timers.claim().obstacle == .quota)
        #expect(try await timers.flow.claimScheduled("b").count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `counts in the quotas of its tenant`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, besides: ["b": [:]])
        try await timers.fixture.store.post([RunQuota(running: 1, starts: 2).write(for: "default")])
        try await timers.change(.set(timers.setting(0)), ["x", "y", "z"])
        let first = try await timers.claim()
        #expect(first.grants.count == 1 && first.obstacle == .quota)
        #expect(try await timers.flow.claimScheduled("b") == [])
        try await timers.end(first.grants)
        let second = try await timers.claimDue()
        try await timers.end(second)
        // Both starts of the quota are now used, so the third timer waits although none runs.
        #expect(second.count == 1)
        #expect(try await timers.claimDue().isEmpty)
    }
}

@Suite struct `The timers of a job` {
    @Test(arguments: BackEnd.allCases)
    func `can be set in thousands, up to the available space`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        // There is room for 990 of the 1,000 timers; one of those is cancelled below.
        let results = try await timers.change(
            .set(timers.setting(5)),
            (0..<1_000).map { "k\($0)" },
            room: 990
        )
        #expect(
            results == Array(repeating: .created, count: 990)
                + Array(repeating: .overQuota, count: 10)
        )
        #expect(
            // Cancelling an unknown key stores a record, which needs room too.
            try await timers.change(.cancel, ["k1", "new"], room: 0) == [.cancelled, .overQuota]
        )
        var listed: [TimerRecord] = []
        while case let page = try await timers.fixture.other.timers(
            .page(timers.uid, .waiting, after: listed.last?.position, limit: 300)
        ), !page.isEmpty { listed += page }
        #expect(
            Set(listed.map(\.id)).count == 989
                && listed.map(\.position) == listed.map(\.position).sorted()
        )
        var all: [TimerID] = []
        let store = timers.fixture.other
        while case let page = try await store.timers(.all(after: all.last, limit: 400)),
            !page.isEmpty
        { all += page.map(\.id) }
        #expect(Set(all).count == 990 && all == all.sorted())
        let summary = try #require(try await timers.fixture.store.timerSummary().jobs[timers.uid])
        #expect(
            summary.counts == [.waiting: 989, .cancelled: 1]
                && summary.name == StoreFixture.key("a")
        )
        #expect(summary.oldest == [.waiting: StoreFixture.at(5), .cancelled: StoreFixture.at(0)])
    }

    @Test(arguments: BackEnd.allCases)
    func `commit ledger writes even if only the last timer changes`(_ backEnd: BackEnd) async throws
    {
        let timers = try await TimerFixture(backEnd)
        let keys = (0..<200).map { "k\($0)" }
        // etcd splits the order for all 200 keys into parts. All but the last key are cancelled
        // beforehand, so that only the last part changes anything.
        try await timers.change(.cancel, Array(keys.dropLast()))
        let changes = keys.map { TimerChange(.cancel, TimerKey($0)) }
        let order = TimerOrder(
            .change(changes, revision: timers.revision, capacity: 1),
            of: timers.uid
        )
        let writes: [LedgerWrite] = [.expect("note", nil), .put("note", [1])]
        _ = try await timers.fixture.store.timers(order, posting: writes)
        #expect(try await timers.fixture.store.ledger("note") == [1])
    }

    @Test(arguments: BackEnd.allCases)
    func `with the largest payloads are set, claimed and ended`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        let payload = String(repeating: "x", count: TimerData.byteLimit)
        try await timers.change(.set(timers.setting(0, payload)), (0..<32).map { "k\($0)" })
        var grants: [Grant] = []
        while case let more = try await timers.claimDue(), !more.isEmpty { grants += more }
        try await timers.end(grants)
        #expect(try await timers.counts() == [.done: 32])
    }

    @Test(arguments: BackEnd.allCases)
    func `are pruned once they are settled, and all are deleted with their job`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.set("failed")
        try await timers.end(timers.claimDue(), as: .failed)
        try await timers.change(.cancel, "old")
        try await timers.set("running")
        let running = try await timers.claimDue()
        timers.fixture.advance(to: 100)
        try await timers.change(.cancel, "young")
        try await timers.set("waiting", at: 500)
        // The closure gives the retention. Only `old` goes, since `failed` may still be retried.
        #expect(try await timers.fixture.store.pruneTimers { _, _ in nil } == 0)
        #expect(try await timers.fixture.store.pruneTimers { _, _ in .seconds(60) } == 1)
        try await timers.fixture.delete("a")
        #expect(try await timers.claim().obstacle == .gone)
        // `failed`, `young` and `waiting` go with their job, and `running` once it has ended.
        #expect(try await timers.fixture.store.pruneTimers { _, _ in nil } == 3)
        try await timers.end(running, as: .returned)
        #expect(try await timers.fixture.store.pruneTimers { _, _ in nil } == 1)
        #expect(try await timers.fixture.store.timerSummary().jobs.isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `that came due in a lost history fail, and later ones start`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["node_loss": "retry(3)"])
        try await timers.set("running")
        let running = try await timers.claimDue()
        try await timers.set("due", at: 5)
        try await timers.set("ahead", at: 20)
        timers.fixture.advance(to: 10)
        _ = try await timers.fixture.store.acceptHistory()
        try await timers.set("new", at: 0)
        try await timers.end(running, as: .lost)
        timers.fixture.advance(to: 20)
        let session = try await timers.fixture.session("n2")
        let grants = try await timers.claim { $0.session = session }.grants
        #expect(grants.keys == ["ahead", "new"])
        #expect(grants.allSatisfy { $0.fence.rawValue > StoreHistory.firstNumber(ofEpoch: 2) })
        // `running` and `due` have failed. `new` was set after the acceptance, so it may start.
        #expect(try await timers.counts() == [.failed: 2, .running: 2])
        #expect(try await timers.change(.retry, "due") == .retried)
        #expect(try await timers.claim { $0.session = session }.grants.keys == ["due"])
    }

    @Test(arguments: BackEnd.allCases)
    func `come back from a backup, and fail if they may have run since`(
        _ backEnd: BackEnd
    ) async throws {
        let old = try await TimerFixture(.model)
        try await old.set("running")
        try await old.claimDue()
        try await old.set("due", at: 5)
        try await old.set("ahead", at: 20)
        let saved = try await [old.timer("running"), old.timer("due"), old.timer("ahead")]
        let timers = try await TimerFixture(backEnd)
        timers.fixture.advance(to: 10)
        #expect(try await timers.order(.restore(saved)).added == 3)
        #expect(try await timers.order(.restore(saved)).added == 0)
        #expect(try await timers.counts() == [.failed: 2, .waiting: 1])
        // `due` may have run since the backup, so it is too late to cancel it.
        #expect(try await timers.change(.cancel, "due") == .started)
    }
}

extension ObjectKey {
    fileprivate static let pool = Self(tenant: "default", kind: .pool, name: "db")
}
