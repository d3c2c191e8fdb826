import LockLease
import Testing
import Vocabulary

@Suite struct `Reopening the times that a wrong clock has decided` {
    private static func range(_ seconds: ClosedRange<Int64>) -> TimeRange {
        TimeRange(after: Bench.at(seconds.lowerBound), through: Bench.at(seconds.upperBound))
    }

    @Test func `frees only the skipped ones, at 10 seconds with the cursor at 100`() {
        let table:
            [(
                unrun: [ClosedRange<Int64>], taken: [ClosedRange<Int64>], start: Int64,
                decided: [ClosedRange<Int64>]
            )] = [
                ([], [], 10, [10...100]), ([0...40, 40...90], [], 0, [90...100]),
                ([20...90], [], 10, [10...20, 90...100]), ([0...5, 5...100], [], 5, []),
                ([0...40, 40...90], [49...50], 0, [49...50, 90...100]),
            ]
        for row in table {
            let plan = Reopening(
                from: Bench.at(100),
                unrun: row.unrun.map(Self.range),
                taken: row.taken.map(Self.range),
                at: Bench.at(10)
            )
            #expect(
                plan.start == Bench.at(row.start) && plan.decided == row.decided.map(Self.range),
                "\(row)"
            )
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `lets those run, and no time twice`(_ backEnd: BackEnd) async throws {
        let bench = try Bench(backEnd)
        let session = try await bench.session()
        let policy = Bench.policy(.allow(limit: nil))
        let job = try await bench.put(policy: policy)
        bench.advance(to: 1_000)
        let missed = SkipRange(
            from: Bench.at(0),
            through: Bench.at(990),
            count: 99,
            reason: .misfire
        )
        _ = try await bench.claim(session, bench.item(job, runs: [1_000], skips: [missed])).grant()
        bench.advance(to: 15)

        let plan = Reopening(
            from: Bench.at(1_000),
            unrun: [Self.range(0...990)],
            taken: [],
            at: Bench.at(15)
        )
        var edit = ObjectEdit(
            key: job.key,
            expecting: .any,
            uid: job.uid,
            change: .put(body: [1], policy: policy)
        )
        edit.reopening = plan
        let reopened = try await bench.store.commit([edit], id: bench.request(), author: "ann")
            .records[0]
        #expect(try await bench.skips(job).isEmpty)
        #expect(try await bench.claim(session, bench.item(reopened, runs: [10])).grants.count == 1)

        // A plan for another cursor moves nothing.
        let again = try await bench.store.commit([edit], id: bench.request(), author: "ann")
            .records[0]
        bench.advance(to: 1_020)
        let late = SkipRange(
            from: Bench.at(10),
            through: Bench.at(1_010),
            count: 100,
            reason: .misfire
        )
        var item = bench.item(again, from: 10, runs: [1_000, 1_020], skips: [late])
        item.exclude(plan.decided)
        #expect(try await bench.claim(session, item).grant().key.scheduledTime == Bench.at(1_020))
        let skips = try await bench.skips(job).map {
            TimeRange(after: $0.from, through: $0.through)
        }
        #expect(skips == [10...990, 1_000...1_010].map(Self.range))
    }
}

@Suite struct `Runs that a wrong clock has dated ahead` {
    @Test func `do not push the real ones out of the history`() {
        var pruner = RunPruner(keeping: 1, for: .seconds(600), at: Bench.at(100))
        let pruned = [9_000, 8_000, 90, 80].map {
            pruner.shouldPrune(finishedAt: Bench.at($0), isFailure: false)
        }
        #expect(pruned == [false, false, false, true])
    }
}
