import LockLease
import Testing
import Vocabulary

@Suite struct `Reopening the times that a wrong clock has decided` {
    private static func range(_ seconds: ClosedRange<Int64>) -> TimeRange {
        TimeRange(
            after: StoreFixture.at(seconds.lowerBound),
            through: StoreFixture.at(seconds.upperBound)
        )
    }

    @Test func `frees only the skipped ones, at 10 seconds with the cursor at 100`() {
        // In seconds: the ranges that were skipped, those that were backfilled since, where the
        // cursor goes back to, and the ranges that stay decided.
        // The cursor goes back to now, or further to the start of a skipped range that ends after
        // now. All that follows stays decided, unless it was skipped and not backfilled.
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
                from: StoreFixture.at(100),
                unrun: row.unrun.map(Self.range),
                taken: row.taken.map(Self.range),
                at: StoreFixture.at(10)
            )
            #expect(
                plan.start == StoreFixture.at(row.start)
                    && plan.decided == row.decided.map(Self.range),
                "\(row)"
            )
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `lets those run, and no time twice`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let policy = StoreFixture.policy(.allow(limit: nil))
        let job = try await fixture.put(policy: policy)
        // The job is due every 10 s. A clock that is ahead skips 99 times and runs the one at
        // 1,000; then it is set back to 15.
        fixture.advance(to: 1_000)
        let missed = SkipRange(
            from: StoreFixture.at(0),
            through: StoreFixture.at(990),
            count: 99,
            reason: .misfire
        )
        _ = try await fixture.claim(session, fixture.item(job, runs: [1_000], skips: [missed]))
            .grant()
        fixture.advance(to: 15)

        let plan = Reopening(
            from: StoreFixture.at(1_000),
            unrun: [Self.range(0...990)],
            taken: [],
            at: StoreFixture.at(15)
        )
        var edit = ObjectEdit(
            key: job.key,
            expecting: .any,
            uid: job.uid,
            change: .put(body: [1], policy: policy)
        )
        edit.reopening = plan
        let reopened = try await fixture.store.commit([edit], id: fixture.request(), author: "ann")
            .records[0]
        #expect(try await fixture.skips(job).isEmpty)
        #expect(
            try await fixture.claim(session, fixture.item(reopened, runs: [10])).grants.count == 1
        )

        // The plan is for a cursor at 1,000. It is now at 10, so the same edit does not move it.
        let again = try await fixture.store.commit([edit], id: fixture.request(), author: "ann")
            .records[0]
        fixture.advance(to: 1_020)
        // The run at 1,000 is asked for again, but is excluded as decided. It splits the skip.
        let late = SkipRange(
            from: StoreFixture.at(10),
            through: StoreFixture.at(1_010),
            count: 100,
            reason: .misfire
        )
        var item = fixture.item(again, from: 10, runs: [1_000, 1_020], skips: [late])
        item.exclude(plan.decided)
        #expect(
            try await fixture.claim(session, item).grant().key.scheduledTime
                == StoreFixture.at(1_020)
        )
        let skips = try await fixture.skips(job).map {
            TimeRange(after: $0.from, through: $0.through)
        }
        #expect(skips == [10...990, 1_000...1_010].map(Self.range))
    }
}

@Suite struct `Runs that a wrong clock has dated ahead` {
    @Test func `do not push the real ones out of the history`() {
        // The first two are in the future and are not counted, so the one run to keep is at 90.
        var pruner = RunPruner(keeping: 1, for: .seconds(600), at: StoreFixture.at(100))
        let pruned = [9_000, 8_000, 90, 80].map {
            pruner.shouldPrune(finishedAt: StoreFixture.at($0), isFailure: false)
        }
        #expect(pruned == [false, false, false, true])
    }
}
