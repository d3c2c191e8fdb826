// Timers with the largest bodies that webhooks bring.

import LockLease
import Testing
import Vocabulary

@testable import EtcdStore

@Suite struct `Large timers` {
    @Test(arguments: BackEnd.allCases)
    func `are read, claimed, ended and removed a few at a time`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        let store = timers.fixture.store
        let payload = String(repeating: "x", count: 1 << 20)
        let keys = (0..<5).map { "k\($0)" }
        try await timers.change(.set(timers.setting(0, payload)), keys)
        try await timers.set("small", at: 3_600)
        let queries: [TimerQuery] = [
            .all(after: nil, limit: 200), .page(timers.uid, .waiting, after: nil, limit: 200),
        ]
        for query in queries {
            let page = try await store.timerPage(query, bytes: 1_000)
            let (isCut, count) = (page.isCut, page.timers.count)
            // The limit of 1,000 bytes is approximate, and a page has at least one timer.
            #expect(isCut && (1...2).contains(count))
            var found: [String] = []
            try await store.scanTimers(from: query, bytes: 2 << 20) { timer in
                found.append(timer.id.key.text)
                return true
            }
            #expect(found.sorted() == keys + ["small"])
        }
        // Each claim wins only one large timer, and asks for the next claim at once.
        var grants: [Grant] = []
        for key in keys {
            let outcome = try await timers.claim()
            let isIntact = outcome.grants.map { $0.inputs[InputName.payload] == payload }
            #expect(isIntact == [true])
            if key != keys.last { #expect(outcome.next == outcome.clock) }
            grants += outcome.grants
        }
        #expect(try await timers.end(grants) == keys.map { _ in .recorded(retry: nil) })
        #expect(try await store.pruneTimers { _, _ in .zero } == keys.count)
        // Only `small`, which is not due, is left, and it fits into a page.
        #expect(try await timers.counts() == [.waiting: 1])
        #expect(try await !store.timerPage(queries[0], bytes: 1_000).isCut)
    }

    @Test(arguments: [BackEnd.sqlite, .postgres], [TimerData.byteLimit, 1 << 20])
    func `limit a batch, which small ones do not`(_ backEnd: BackEnd, size: Int) async throws {
        let timers = try await TimerFixture(backEnd)
        // As many timers as make 9 MiB.
        let keys = (0..<(9 << 20) / size).map { "k\($0)" }
        try await timers.change(.set(timers.setting(0, String(repeating: "x", count: size))), keys)
        // Both batches have 9 MiB, but only timers above 64 KiB count as large.
        if size > TimerData.byteLimit {
            await #expect(throws: TimerOrder.needsSplitting) {
                try await timers.change(.cancel, keys)
            }
            #expect(try await timers.counts() == [.waiting: keys.count])
        } else {
            try await timers.change(.cancel, keys)
            #expect(try await timers.counts() == [.cancelled: keys.count])
        }
    }

    /// Of a quota of 400 bytes, 300 may be used, and a large timer counts three times its size.
    ///
    /// `large`: the bytes of existing large timers. `expected`: how many more of 10 bytes fit.
    /// `used` is what etcd reports, which includes one copy of `large`. So the fourth row has
    /// 300 - 150 - 2 * 50 = 50 bytes free, and each new timer takes 30.
    @Test(arguments: [(0, 0, 10), (150, 0, 5), (0, 50, 5), (150, 50, 1), (300, 0, 0)])
    func `leave a quarter of etcd free`(used: Int, large: Int, expected: Int) {
        var space = LargeTimerSpace(quota: 400, used: used, large: ["old": large])
        var count = 0
        while space.reserve(10, for: "t\(count)") { count += 1 }
        #expect(count == expected)
    }

    @Test func `of one tenant leave space for another`() {
        var space = LargeTimerSpace(quota: 400, used: 0, large: ["a": 10])
        let counts = ["a", "b"].map { tenant in
            (1...10).count { _ in space.reserve(10, for: tenant) }
        }
        // A tenant must leave as much space free as it uses, so `a` stops before all is taken.
        // Of 300 bytes, `a` holds 30 and each timer takes 30. A fifth would give `a` 180 with 150
        // free; then a fourth would give `b` 120 with 60 free.
        #expect(counts == [4, 3])
    }
}
