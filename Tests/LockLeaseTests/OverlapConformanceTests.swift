import LockLease
import Testing
import Vocabulary

/// Times are seconds after the start, and `claimRun` opens a run, by default the one at 60.
///
/// `.won([])` means that the cursor moved but nothing started: the times were skipped or queued.
@Suite struct `Overlap` {
    /// The skip of the one time `seconds`; a range excludes its `from`, a millisecond earlier.
    static func skipped(_ seconds: Int64, _ reason: SkipReason) -> SkipRange {
        let through = StoreFixture.at(seconds)
        return SkipRange(
            from: Instant(unixMilliseconds: through.unixMilliseconds - 1),
            through: through,
            count: 1,
            reason: reason
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `forbid skips a run while another is open`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.forbid))
        let first = try await fixture.claimRun(session, job)
        fixture.advance(to: 120)
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 60, runs: [120])) == .won([])
        )
        #expect(try await fixture.skips(job) == [Self.skipped(120, .overlap)])
        try await fixture.finish(session, first)
        _ = try await fixture.claimRun(session, job, from: 120, at: 180)
    }

    @Test(arguments: BackEnd.allCases)
    func `queue lets as many times wait as the claim allows, in order`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.queue))
        let first = try await fixture.claimRun(session, job, at: 1)
        fixture.advance(to: 302)
        // Seven claims of 43 times each bring 301 times, one more than may wait.
        for from in stride(from: Int64(1), to: 302, by: 43) {
            var item = fixture.item(job, from: from, runs: Array(from + 1...from + 43))
            item.queueLimit = 300
            #expect(try await fixture.claim(session, item) == .won([]))
        }
        #expect(try await fixture.skips(job) == [Self.skipped(302, .overlap)])
        #expect(try await fixture.store.pendingStarts(of: job.uid).count == 300)
        try await fixture.finish(session, first)
        #expect(try await fixture.dueStarts().map(\.key.scheduledTime) == [StoreFixture.at(2)])
    }

    @Test(arguments: BackEnd.allCases)
    func `forbid runs the missed times of one claim one after another`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.forbid))
        fixture.advance(to: 600)
        let item = fixture.item(job, runs: [60, 120, 180], cause: .catchUp)
        // The run for 60 starts. The others wait, and each becomes due when the one before ends.
        var grant = try await fixture.claim(session, item).grant()
        #expect(try await fixture.dueStarts().isEmpty)
        for expected: Int64 in [120, 180] {
            try await fixture.finish(session, grant)
            let due = try await fixture.dueStarts()
            #expect(due.map(\.key.scheduledTime) == [StoreFixture.at(expected)])
            #expect(due.map(\.cause) == [.catchUp])
            grant = try await fixture.claim(session, fixture.item(job, due[0])).grant()
        }
        #expect(try await fixture.skips(job).isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `forbid skips missed runs that an older run blocks`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.forbid))
        _ = try await fixture.claimRun(session, job)
        fixture.advance(to: 600)
        let item = fixture.item(job, from: 60, runs: [120, 180], cause: .catchUp)
        #expect(try await fixture.claim(session, item) == .won([]))
        #expect(
            try await fixture.skips(job) == [
                Self.skipped(120, .overlap), Self.skipped(180, .overlap),
            ]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `queue lets one run wait and skips further ones`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.queue))
        let first = try await fixture.claimRun(session, job)
        // This counter advances when a start is queued, and again when it is unblocked.
        let pulse = try await fixture.store.pulse().pendingStarts
        fixture.advance(to: 180)
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 60, runs: [120])) == .won([])
        )
        #expect(try await fixture.store.pulse().pendingStarts > pulse)
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 120, runs: [180])) == .won([])
        )
        #expect(try await fixture.skips(job) == [Self.skipped(180, .overlap)])
        #expect(try await fixture.dueStarts().isEmpty)
        let waiting = try await fixture.store.pulse().pendingStarts
        try await fixture.finish(session, first)
        #expect(try await fixture.store.pulse().pendingStarts > waiting)
        let due = try await fixture.dueStarts()
        #expect(due.map(\.key.scheduledTime) == [StoreFixture.at(120)])
        #expect(due.map(\.cause) == [.queued])
        // A waiting start goes first: a newer scheduled time does not overtake it.
        fixture.advance(to: 240)
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 180, runs: [240])) == .won([])
        )
        #expect(try await fixture.claim(session, fixture.item(job, due[0])).grants.count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `queue loses no missed run`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.queue))
        var grant = try await fixture.claimRun(session, job)
        fixture.advance(to: 600)
        let item = fixture.item(job, from: 60, runs: [120, 180, 240], cause: .catchUp)
        #expect(try await fixture.claim(session, item) == .won([]))
        var seen: [Instant] = []
        while true {
            try await fixture.finish(session, grant)
            guard let next = try await fixture.dueStarts().first else { break }
            seen.append(next.key.scheduledTime)
            grant = try await fixture.claim(session, fixture.item(job, next)).grant()
        }
        #expect(seen == [StoreFixture.at(120), StoreFixture.at(180), StoreFixture.at(240)])
        #expect(try await fixture.skips(job).isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `replace kills the old run and keeps only the newest waiting`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.replace, retries: 3))
        let first = try await fixture.claimRun(session, job)
        let pulse = try await fixture.store.pulse()
        fixture.advance(to: 180)
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 60, runs: [120])) == .won([])
        )
        #expect(try await fixture.store.pulse().kills > pulse.kills)
        let order = try #require(await fixture.store.renew(session).kills.first)
        #expect(order.run == first.run)
        #expect(order.author == "overlap: replace")
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 120, runs: [180])) == .won([])
        )
        #expect(try await fixture.skips(job) == [Self.skipped(120, .superseded)])
        #expect(try await fixture.dueStarts().isEmpty)
        // What was killed is not retried, whatever its process made of the signal.
        let ended = try await fixture.finish(session, first, as: .failed)
        #expect(ended == .recorded(retry: nil))
        let due = try await fixture.dueStarts()
        #expect(due.map(\.cause) == [.replacement])
        #expect(due.map(\.key.scheduledTime) == [StoreFixture.at(180)])
        #expect(try await fixture.claim(session, fixture.item(job, due[0])).grants.count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `replace runs only the newest of several missed times`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.replace))
        fixture.advance(to: 600)
        let item = fixture.item(job, runs: [60, 120, 180], cause: .catchUp)
        #expect(
            try await fixture.claim(session, item).grant().key.scheduledTime == StoreFixture.at(180)
        )
        #expect(try await fixture.skips(job).map(\.reason) == [.superseded, .superseded])
    }

    @Test(arguments: BackEnd.allCases)
    func `allow with a limit skips runs beyond it`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: 2)))
        fixture.advance(to: 180)
        let item = fixture.item(job, runs: [60, 120, 180])
        #expect(try await fixture.claim(session, item).grants.count == 2)
        #expect(try await fixture.skips(job) == [Self.skipped(180, .overlap)])
    }

    @Test(arguments: BackEnd.allCases)
    func `allow without a limit starts everything`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        fixture.advance(to: 180)
        let item = fixture.item(job, runs: [60, 120, 180])
        #expect(try await fixture.claim(session, item).grants.count == 3)
    }
}
