// Timers that wait for their turn in groups, on every store.

import LockLease
import Testing
import Vocabulary

extension TimerFixture {
    /// Sets timers that are named after their groups: `a1` is in the group `a`, and `x` in none.
    fileprivate func setGrouped(
        _ keys: String,
        at seconds: Int64 = 0,
        replacing: Bool = false
    ) async throws {
        let changes = keys.split(separator: " ").map { key in
            var setting = setting(seconds, replacing: replacing)
            setting.data.group = key.count > 1 ? TimerKey(String(key.prefix(1))) : nil
            return TimerChange(.set(setting), TimerKey(String(key)))
        }
        _ = try await order(.change(changes, revision: revision, capacity: .max), by: fixture.other)
    }

    fileprivate func claimDue(groupLimit: Int, limit: Int = 12) async throws -> [Grant] {
        try await claim(limit: limit) { $0.groupLimit = groupLimit }.grants
    }
}

extension [Grant] {
    fileprivate var inOrder: String { compactMap(\.cause.timer?.text).joined(separator: " ") }
}

@Suite struct `Timers in groups` {
    @Test(arguments: BackEnd.allCases)
    func `start in order of due time, then of creation`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.setGrouped("a5 a3 a9", at: 2)
        try await timers.setGrouped("a1 a7", at: 2)
        try await timers.setGrouped("a8", at: 1)
        try await timers.setGrouped("a3", at: 3, replacing: true)
        try await timers.change(.cancel, "a9")
        #expect(try await timers.claim { $0.groupLimit = 1 }.next == StoreFixture.at(1))
        // This replacement names no group, and `a3` stays in its own.
        try await timers.change(.set(timers.setting(4, replacing: true)), "a3")
        timers.fixture.advance(to: 5)
        // Moving a timer that is already due to the present does not cost it its place.
        try await timers.change(.move(.after(.zero)), "a8")
        var started: [Grant] = []
        while case let grants = try await timers.claimDue(groupLimit: 1), !grants.isEmpty {
            #expect(try await timers.claimDue(groupLimit: 1).isEmpty)
            started += grants
            try await timers.end(grants)
        }
        // `a8` was due at 1; `a5`, `a1` and `a7` at 2, set in that order; and `a3` at 4.
        #expect(started.inOrder == "a8 a5 a1 a7 a3")
    }

    @Test(arguments: BackEnd.allCases)
    func `take turns with other groups, and with timers that have none`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        for (second, keys) in ["a1 a2 a3 a4", "b1 b2", "x"].enumerated() {
            timers.fixture.advance(to: Int64(second))
            try await timers.setGrouped(keys)
        }
        var started: [Grant] = []
        for second in 3..<10 as Range<Int64> {
            timers.fixture.advance(to: second)
            started += try await timers.claimDue(groupLimit: 9, limit: 1)
        }
        #expect(started.inOrder == "a1 b1 x a2 b2 a3 a4")
    }

    @Test(arguments: BackEnd.allCases)
    func `obey the limit that their job has now`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        try await timers.setGrouped("a1 a2 a3 a4 a5 a6")
        let first = try await timers.claimDue(groupLimit: 3)
        try await timers.end([first[0]])
        // `a2` and `a3` still run, which fills a limit of two.
        #expect(try await timers.claimDue(groupLimit: 2).isEmpty && first.inOrder == "a1 a2 a3")
        try await timers.end([first[1]])
        #expect(try await timers.claimDue(groupLimit: 3).inOrder == "a4 a5")
        timers.fixture.advance(to: 5)  // A full group is looked at again after five seconds.
        #expect(try await timers.claimDue(groupLimit: 4).inOrder == "a6")
    }

    /// `starts`: what starts while `a1` waits for its retry, when that is due, and after it failed.
    @Test(arguments: BackEnd.allCases, [(1, ["", "a1", "a2"]), (2, ["a2", "a1", ""])])
    func `keep their turn for a retry under a limit of one, until they fail for good`(
        _ backEnd: BackEnd,
        _ expected: (limit: Int, starts: [String])
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 1])
        try await timers.setGrouped("a1 a2")
        try await timers.end(
            timers.claimDue(groupLimit: expected.limit, limit: 1),
            as: .failed,
            delay: .seconds(5)
        )
        let meanwhile = try await timers.claimDue(groupLimit: expected.limit)
        timers.fixture.advance(to: 5)
        let retry = try await timers.claimDue(groupLimit: expected.limit)
        try await timers.end(retry, as: .failed)
        let starts = try await [meanwhile, retry, timers.claimDue(groupLimit: expected.limit)]
        #expect(starts.map(\.inOrder) == expected.starts)
    }

    @Test(arguments: BackEnd.allCases)
    func `give up a kept turn within a minute when the limit is raised`(
        _ backEnd: BackEnd
    ) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 1])
        try await timers.setGrouped("a1 a2")
        try await timers.end(timers.claimDue(groupLimit: 1), as: .failed, delay: .seconds(3_600))
        #expect(try await timers.claimDue(groupLimit: 1).isEmpty)
        // The first claim under the new limit takes the turn from `a1`; `a2` may need a second.
        timers.fixture.advance(to: 60)
        #expect(
            try await (timers.claimDue(groupLimit: 2) + timers.claimDue(groupLimit: 2)).inOrder
                == "a2"
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `are counted, listed and removed like the others`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        for (second, key) in ["a1", "a2", "x", "a3"].enumerated() {
            try await timers.setGrouped(key, at: Int64(second))
        }
        _ = try await timers.claimDue(groupLimit: 1)
        let store = timers.fixture.other
        // `a1` is running. `a2` is the oldest that waits, but its group is full, so `x` is next.
        let summary = try #require(try await store.timerSummary().jobs[timers.uid])
        #expect(summary.counts == [.running: 1, .waiting: 3] && summary.hasGroups)
        #expect(
            summary.oldest[.waiting] == StoreFixture.at(1)
                && summary.nextClaimTime == StoreFixture.at(2)
        )
        let waiting = try await store.timers(.page(timers.uid, .waiting, after: nil, limit: 2))
        let group = try await store.timers(.group(timers.id("a"), limit: 2))
        #expect((waiting + group).map(\.id.key.text) == ["a2", "x", "a1", "a2"])
        // This deletes the job, also called `a`. Its three waiting timers are then pruned.
        _ = try await timers.fixture.delete("a")
        #expect(try await store.pruneTimers { _, _ in nil } == 3)
    }

    /// Two members claim, end, set and cancel at the same time, and check what they are granted.
    @Test(arguments: BackEnd.allCases, [1, 3])
    func `stay within their limit and their order under races`(
        _ backEnd: BackEnd,
        limit: Int
    ) async throws {
        let timers = try await TimerFixture(backEnd)
        let (groups, count) = (["a", "b", "c"], 12)
        let log = GroupLog(limit: limit)
        try await withThrowingDiscardingTaskGroup { tasks in
            tasks.addTask {
                // Two digits make the keys sort in the order in which they are set.
                for number in 10..<10 + count {
                    try await timers.setGrouped(
                        groups.map { "\($0)\(number)" }.joined(separator: " ")
                    )
                }
            }
            for store in [timers.fixture.store, timers.fixture.other] {
                tasks.addTask {
                    for _ in 0..<20_000 where await log.ended < groups.count * count {
                        let grants = try await timers.claim(limit: 4, by: store) {
                            $0.groupLimit = limit
                        }.grants
                        guard !grants.isEmpty else { continue }
                        await log.start(grants)
                        await Task.yield()
                        await log.end(grants)
                        try await timers.end(grants)
                    }
                }
            }
        }
        #expect(await log.ended == groups.count * count)
    }
}

/// What the tasks of grouped timers see of each other.
private actor GroupLog {
    private let limit: Int
    private var running: [Character: Int] = [:]
    private var last: [Character: String] = [:]
    private(set) var ended = 0

    init(limit: Int) { self.limit = limit }

    func start(_ grants: [Grant]) {
        for key in grants.compactMap(\.cause.timer?.text) {
            let group = key[key.startIndex]
            running[group, default: 0] += 1
            #expect(running[group, default: 0] <= limit, "\(key)")
            // The order is checked only under a limit of one, where starts cannot race.
            #expect(limit > 1 || last[group, default: ""] < key)
            last[group] = key
        }
    }

    func end(_ grants: [Grant]) {
        for key in grants.keys { running[key[key.startIndex], default: 0] -= 1 }
        ended += grants.count
    }
}
