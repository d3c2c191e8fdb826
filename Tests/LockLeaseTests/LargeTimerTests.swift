// Timers with the largest bodies that webhooks bring.

import LockLease
import Testing
import Vocabulary

@testable import EtcdStore

@Suite struct `Large timers` {
    @Test(arguments: BackEnd.allCases)
    func `are read, claimed, ended and removed a few at a time`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerBench(backEnd)
        let store = timers.bench.store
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
            #expect(isCut && (1...2).contains(count))
            var found: [String] = []
            try await store.scanTimers(from: query, bytes: 2 << 20) { timer in
                found.append(timer.id.key.text)
                return true
            }
            #expect(found.sorted() == keys + ["small"])
        }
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
        #expect(try await timers.counts() == [.waiting: 1])
        #expect(try await !store.timerPage(queries[0], bytes: 1_000).isCut)
    }

    @Test func `are never changed by half a batch`() async {
        let changes = ["a", "b"].map { TimerChange(.cancel, TimerKey($0)) }
        let order = TimerOrder(.change(changes, revision: .zero, capacity: 0), of: UID("job"))
        #expect(order.readBytes > 1_000 * 2 * TimerData.byteLimit)
        await #expect(throws: TimerOrder.needsSplitting) {
            try await order.inParts(posting: []) { part, _ throws(StoreError) in
                if part.isDivisible { throw TimerOrder.needsSplitting }
                return TimerOutcome(at: .epoch)
            }
        }
    }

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
        #expect(counts == [4, 3])
    }
}
