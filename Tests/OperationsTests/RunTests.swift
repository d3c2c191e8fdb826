import StoreFixtures
import LockLease
import Operations
import Testing
import Vocabulary

@Suite struct `Manual runs` {
    @Test func `start once per request id, and are refused while one is running`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        try await fixture.makeJob("a")
        let id = RequestID("r1")
        let start = try await operations.runs.start("a", as: .editor, id)
        #expect(try await operations.runs.start("a", as: .editor, id) == start)
        #expect(await fixture.store.pendingStarts(in: "acme", limit: 10) == [start])
        _ = try await fixture.claim(start)
        let busy = await #expect(throws: Problem.self) {
            try await asReported { try await operations.runs.start("a", as: .editor) }
        }
        #expect(busy?.kind == .conflict)
    }

    @Test func `are killed by an order that the store keeps and the node hears`() async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        let run = try await fixture.claim(fixture.operations.runs.start("a", as: .editor)).grant
            .run
        let killed = try await fixture.operations.runs.kill(run, grace: .seconds(3), as: .editor)
        // The caller `.editor` is named "li".
        #expect(killed.kill?.author == "li" && killed.kill?.grace == .seconds(3))
        #expect(await fixture.store.run(run)?.kill == killed.kill)
        #expect(fixture.fleet.notifications.last == "kill on n1")
        // The first order counts.
        let again = try await fixture.operations.runs.kill(run, grace: .seconds(9), as: .editor)
        #expect(again.kill == killed.kill)
    }

    @Test func `are not retried under the name of a job that has gone`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        try await fixture.makeJob("a")
        let claimed = try await fixture.claim(operations.runs.start("a", as: .editor))
        func retry() async throws -> PendingStart {
            try await operations.repairs.retry(claimed.grant.run, as: .editor)
        }
        // A retry is refused while the run is open, and accepted once it has ended.
        let open = await #expect(throws: Problem.self) { try await retry() }
        #expect(open?.kind == .conflict)
        try await fixture.finish(claimed, as: .succeeded)
        #expect(try await retry().key.job == claimed.grant.key.job)
        // The new job has the same name, but the run belongs to the old one.
        _ = try await operations.jobs.remove("a", expecting: .present, as: .editor)
        try await fixture.makeJob("a")
        let gone = await #expect(throws: Problem.self) { try await retry() }
        #expect(gone?.kind == .conflict)
        #expect(await fixture.store.pendingStarts(in: "acme", limit: 10).isEmpty)
    }

    @Test func `can be cancelled while they are pending`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        try await fixture.makeJob("a", ["shell": "true", "overlap": "allow"])
        let pendingStarts = [
            try await operations.runs.start("a", as: .editor),
            try await operations.runs.start("a", as: .editor),
        ]
        let first = "\(pendingStarts[0].id.rawValue)"
        #expect(try await operations.runs.cancelStart(first, as: .editor) == [pendingStarts[0]])
        let late = await #expect(throws: Problem.self) {
            try await operations.runs.cancelStart(first, as: .editor)
        }
        #expect(late?.kind == .notFound)
        #expect(try await operations.runs.cancelStarts(of: "a", as: .editor) == [pendingStarts[1]])
    }

    @Test func `are cancelled in batches, limited by count and by time`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        try await fixture.makeJob("a", ["shell": "true", "overlap": "allow"])
        for _ in 0..<5 { _ = try await operations.runs.start("a", as: .editor) }
        var batches: [[Int]] = []
        for time in [Duration.zero, .seconds(3_600), .seconds(3_600)] {
            let batch = try await operations.runs.cancelStarts(
                of: "a",
                limit: 3,
                within: time,
                as: .editor
            )
            batches.append([batch.cancelled.count, batch.left])
        }
        // Each pair is the number cancelled and the number left. Without time, one is cancelled.
        #expect(batches == [[1, 4], [3, 1], [1, 0]])
    }

    @Test func `by backfill start each missed time once, and none in a dry run`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        try await fixture.makeJob("a")
        let hours = Duration.seconds(4 * 3_600)
        let options = BackfillOptions(
            from: ServiceFixture.start - hours,
            to: ServiceFixture.start
        )
        let tried = try await operations.backfills.backfill("a", options, as: .editor, .dryRun)
        // The job is hourly, and both ends of the four hours count.
        #expect(tried.items.map(\.verdict) == Array(repeating: .starts, count: 5))
        #expect(await fixture.store.pendingStarts(in: "acme", limit: 10).isEmpty)
        let once = Intent.change(RequestID("r1"))
        let done = try await operations.backfills.backfill("a", options, as: .editor, once)
        #expect(done.items == tried.items && done.id != nil && tried.id == nil)
        #expect(try await operations.backfills.backfill("a", options, as: .editor, once) == done)
        #expect(await fixture.store.pendingStarts(in: "acme", limit: 10).count == 5)
        // Without the request id this is a new backfill, which finds the five starts pending.
        let again = try await operations.backfills.backfill("a", options, as: .editor)
        #expect(again.items.map(\.verdict) == Array(repeating: .isInProgress, count: 5))
    }

    @Test(
        arguments: [
            // The columns are `from` and `to` in seconds from now, `limit` (1 to 10,000),
            // and the field that is refused.
            (-10, -20, nil, "#/to"), (-10, 10, nil, "#/to"), (-10, 0, 0, "#/limit"),
            (-10, 0, 10_001, "#/limit"),
        ] as [(Int64, Int64, Int?, String)]
    )
    func `by backfill are refused for a reversed or future range, or an invalid limit`(
        from: Int64,
        to: Int64,
        limit: Int?,
        pointer: String
    ) async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        let options = BackfillOptions(
            from: ServiceFixture.start.advanced(by: .seconds(from)),
            to: ServiceFixture.start.advanced(by: .seconds(to)),
            limit: limit
        )
        let problem = await #expect(throws: Problem.self) {
            try await fixture.operations.backfills.backfill("a", options, as: .editor)
        }
        #expect(problem?.errors.first?.pointer == pointer)
    }
}
