import LockLease
import Testing
import Vocabulary

/// Guards against a step that reads what the next scheduled time has written.
///
/// Some tests claim twice in a row, since one claim does not always start all that is due.
/// Times are in seconds. `claimScheduled`, `rerun` and `mark` apply to the time 60 by default.
@Suite struct `Serial execution` {
    private let line: [String: Value] = [
        "a": ["overlap": "allow"], "b": ["after": "a", "retries": 1], "c": ["after": "b"],
    ]
    private var serial: [String: Value] {
        line.merging(["a": ["serial": true, "overlap": "queue"]]) { $1 }
    }

    /// Claims and ends runs until none is due.
    ///
    /// Returns them in order, each as its job and its scheduled time in seconds, such as `b -60`.
    private func drain(_ flow: FlowFixture) async throws -> [String] {
        var order: [String] = []
        while case let grants = try await flow.claimDue(), !grants.isEmpty {
            order += grants.map(flow.label)
            try await flow.end(grants)
        }
        return order
    }

    /// The runs of `a` that begin together, each time that the chain of `a` and `b` is empty.
    private func waves(_ flow: FlowFixture) async throws -> [[String]] {
        var waves: [[String]] = []
        while case var wave = try await flow.claimDue("a"), !wave.isEmpty {
            while case let more = try await flow.claimDue("a"), !more.isEmpty { wave += more }
            waves.append(wave.map(flow.label))
            try await flow.end(wave)
            while case let later = try await flow.claimDue("b"), !later.isEmpty {
                try await flow.end(later)
            }
        }
        return waves
    }

    @Test(arguments: BackEnd.allCases)
    func `applies to the backfill of a chain`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.backfill("a", [-120, -60])
        #expect(
            try await drain(flow) == ["a -120", "b -120", "c -120", "a -60", "b -60", "c -60"]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `does not apply to a parallel backfill`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.backfill("a", [-120, -60], isParallel: true)
        #expect(
            try await (flow.claimDue() + flow.claimDue()).map(flow.label) == ["a -120", "a -60"]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `holds for a backfill whose range lies inside a parallel one`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["overlap": "allow"], "b": ["after": "a"]])
        try await flow.backfill("a", [-180, -120])
        flow.fixture.advance(to: 1)
        try await flow.backfill("a", [-300, -240, -180, -120, -60], isParallel: true)
        let waves = try await waves(flow)
        // -180 and -120 stay serial, although the parallel backfill names them too.
        #expect(waves == [["a -180"], ["a -120", "a -300", "a -240", "a -60"]])
    }

    @Test(arguments: BackEnd.allCases)
    func `does not spread to a parallel backfill from one that surrounds it or lies in it`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["overlap": "allow"], "b": ["after": "a"]])
        try await flow.backfill("a", [-300, -240, -120], isParallel: true)
        flow.fixture.advance(to: 1)
        try await flow.backfill("a", [-360, -300, -240, -180, -120, -60])
        let waves = try await waves(flow)
        // The parallel times begin together, and those that the serial backfill adds one by one.
        #expect(waves == [["a -300", "a -240", "a -120"], ["a -360"], ["a -180"], ["a -60"]])
    }

    @Test(arguments: BackEnd.allCases)
    func `does not block a parallel backfill when a second one interleaves with its times`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["overlap": "allow"], "b": ["after": "a"]])
        let even = [Int64](stride(from: -7_200, to: 0, by: 120))
        try await flow.backfill("a", even, isParallel: true)
        flow.fixture.advance(to: 1)
        try await flow.backfill("a", even.map { $0 + 60 }, isParallel: true)
        let begun = try await flow.claimDue() + flow.claimDue()
        // The second time of the first backfill begins while its first one is still running.
        #expect(begun.map(flow.label) == ["a -7200", "a -7080"])
    }

    @Test(arguments: BackEnd.allCases)
    func `runs a backfill even if scheduled runs keep the chain busy`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, line)
        let underWay = try await flow.claimScheduled("a")
        try await flow.backfill("a", [-120, -60])
        // This run stays open to the end of the test, and must not hold up the backfill.
        #expect(try await flow.claimScheduled("a", minute: 2).count == 1)
        #expect(try await flow.claimDue() == [])
        try await flow.end(underWay)
        #expect(
            try await drain(flow)
                == ["b 60", "c 60", "a -120", "b -120", "c -120", "a -60", "b -60", "c -60"]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `lets a backfill into a chain with a long backlog`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.backfill("a", [-60])
        // The backlog has more starts than one etcd transaction may have operations.
        for minute in Int64(1)...140 {
            try await flow.end(flow.claimScheduled("a", minute: minute))
        }
        #expect(try await flow.claimDue("a").map(flow.label) == ["a -60"])
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps a backfill out of a serial chain that a later instant has taken`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, serial)
        let job = try #require(flow.jobs["a"])
        try await flow.backfill("a", [-60])
        // Claim only the scheduled time 60, so that it enters the chain before the backfill.
        let granted = try await flow.claimScheduled("a")
        let regular = try await flow.fixture.store.pendingStarts(of: job.uid).filter {
            $0.cause == .schedule
        }
        try await flow.end(granted + flow.claim(regular.map { flow.fixture.item(job, $0) }))
        #expect(try await drain(flow) == ["b 60", "c 60", "a -60", "b -60", "c -60"])
    }

    @Test(arguments: BackEnd.allCases)
    func `makes the repair of a backfilled time wait for the backfill, not the schedule`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["overlap": "allow"], "b": ["after": "a"]])
        try await flow.backfill("a", [-120, -60])
        try await flow.end(flow.claimDue())
        try await flow.end(flow.claimDue(), as: .failed)
        try await flow.end(flow.claimDue())
        #expect(try await flow.claimScheduled("a").count == 1)
        // `b` has failed at -120, and the backfill has gone on to -60, where `b` has yet to run.
        let repair = FlowOrder.rerun(
            .init(UID("uid-b"), StoreFixture.at(-120), .failure, by: "ann")
        )
        let refused = try await flow.fixture.other.applyFlowOrder(repair, posting: [])
        #expect(refused.refusal == .chainBusy(StoreFixture.at(-60)))
        #expect(try await drain(flow) == ["b -60"])
        #expect(try await flow.fixture.other.applyFlowOrder(repair, posting: []).jobs == ["b"])
    }

    @Test(arguments: BackEnd.allCases)
    func `holds between two backfills, if the later one gets in first`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, line)
        let job = try #require(flow.jobs["a"])
        try await flow.backfill("a", [-60])
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        // The second backfill repeats the failed time 60, and is claimed before that of -60.
        let again = BackfillOrder(
            job: job.key,
            scheduledTimes: [StoreFixture.at(60)],
            isRerun: true
        )
        _ = try await flow.fixture.store.backfill(again, id: flow.fixture.request(), author: "ann")
        let later = try await flow.fixture.store.pendingStarts(of: job.uid).filter {
            $0.key.scheduledTime == StoreFixture.at(60)
        }
        try await flow.end(flow.claim(later.map { flow.fixture.item(job, $0) }))
        #expect(try await drain(flow) == ["b 60", "c 60", "a -60", "b -60", "c -60"])
    }

    @Test(arguments: BackEnd.allCases)
    func `waits for a retry, and continues after a failure`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.backfill("a", [-120, -60])
        try await flow.end(flow.claimDue())
        for _ in 1...2 {
            let attempt = try await flow.claimDue()
            #expect(attempt.map(flow.label) == ["b -120"])
            try await flow.end(attempt, as: .failed)
        }
        #expect(try await flow.claimDue().map(flow.label) == ["a -60"])
    }

    @Test(arguments: BackEnd.allCases)
    func `holds the next scheduled time if the first job asks for it`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, serial)
        try await flow.end(flow.claimScheduled("a") + flow.claimDue())
        #expect(try await flow.claimScheduled("a", minute: 2) == [])
        #expect(try await drain(flow) == ["b 60", "c 60", "a 120", "b 120", "c 120"])
    }

    @Test(arguments: BackEnd.allCases)
    func `refuses a repair in mid-chain while another instant is under way`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, serial)
        try await flow.end(flow.claimScheduled("a") + flow.claimDue())
        try await flow.end(flow.claimDue())
        try await flow.end(flow.claimDue(), as: .failed)
        let next = try await flow.claimScheduled("a", minute: 2) + flow.claimDue()
        // `c` has failed at 60. Its repair is refused while 120 runs, and also afterwards, when
        // 120 has overtaken it, unless the repair is forced.
        #expect(try await flow.rerun("c").refusal == .chainBusy(StoreFixture.at(120)))
        try await flow.end(next)
        _ = try await drain(flow)
        #expect(try await flow.rerun("c").refusal == .overtaken(StoreFixture.at(120)))
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == [])
        let forced = try await flow.rerun("c", .always)
        #expect(forced.jobs == ["c"] && forced.caveats == [.overtaken(StoreFixture.at(120))])
    }

    @Test(arguments: BackEnd.allCases)
    func `stops a mark from giving a later job the data of another scheduled time`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, serial)
        try await flow.end(flow.claimScheduled("a") + flow.claimDue())
        // `b` and its one retry fail at 60; then the whole chain runs for 120.
        for _ in 1...2 { try await flow.end(flow.claimDue(), as: .failed) }
        try await flow.end(flow.claimScheduled("a", minute: 2) + flow.claimDue())
        _ = try await drain(flow)
        #expect(try await flow.mark("b").refusal == .overtaken(StoreFixture.at(120)))
        #expect(try await flow.dueJobs() == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `also stops a mark of the first job from doing so`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["serial": true], "b": ["after": "a"]])
        try await flow.end(flow.claimScheduled("a") + flow.claimDue(), as: .failed)
        try await flow.end(flow.claimScheduled("a", minute: 2) + flow.claimDue())
        try await flow.end(flow.claimDue())
        #expect(try await flow.mark("a").refusal == .overtaken(StoreFixture.at(120)))
        #expect(try await flow.rerun("a").jobs == ["a"])
        // A cancelled retry has not run, so the mark is still refused.
        let start = try #require(try await flow.fixture.dueStarts().first)
        _ = try await flow.fixture.store.cancel(start.id, of: start.key.job, by: "ann")
        #expect(try await flow.mark("a").refusal == .overtaken(StoreFixture.at(120)))
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps the retry of a first job's shard out of another scheduled time`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": ["serial": true, "shards": 1], "b": ["after": "a"]]
        )
        try await flow.end(flow.claimScheduled("a") + flow.claimDue(), as: .failed)
        try await flow.end(flow.claimScheduled("a", minute: 2) + flow.claimDue())
        #expect(try await flow.rerun("a").refusal == .chainBusy(StoreFixture.at(120)))
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `never mixes a first job's shards with those of a later scheduled time`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": ["serial": true, "shards": 2], "b": ["after": "a"]]
        )
        let parts = try await flow.claimScheduled("a") + flow.claimDue() + flow.claimDue()
        try await flow.end(parts.prefix(1))
        try await flow.end(parts.suffix(1), as: .failed)
        try await flow.claimScheduled("a", minute: 2)
        try await flow.end(flow.claimDue() + flow.claimDue())
        try await flow.end(flow.claimDue())
        #expect(try await flow.rerun("a").refusal == .overtaken(StoreFixture.at(120)))
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == [])
        #expect(try await flow.rerun("a", .always).jobs == ["a"])
    }

    @Test(arguments: BackEnd.allCases)
    func `makes the retry of a backfilled time wait for its turn`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.backfill("a", [-120, -60])
        try await flow.end(flow.claimDue(), as: .failed)
        try await flow.end(flow.claimDue())
        // `a` has failed at -120 and succeeded at -60, whose chain must finish before the retry.
        let order = FlowOrder.Rerun(UID("uid-a"), StoreFixture.at(-120), .failure, by: "ann")
        _ = try await flow.fixture.other.applyFlowOrder(.rerun(order), posting: [])
        #expect(try await drain(flow) == ["b -60", "c -60", "a -120", "b -120", "c -120"])
    }

    @Test(arguments: BackEnd.allCases)
    func `hides no other start behind a backfill that waits`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, ["a": [:], "b": ["after": "a"]])
        try await flow.backfill("a", [-120, -60])
        try await flow.end(flow.claimDue())
        try await flow.claimDue("b")
        // `b` is still running for -120, so the start for -60 waits; a manual start must not.
        let start = try await flow.fixture.store.addManualStart(
            StoreFixture.key("a"),
            id: flow.fixture.request(),
            author: "ann"
        )
        #expect(try await flow.claimDue().map(\.key) == [start.key])
    }

    @Test(arguments: BackEnd.allCases)
    func `holds when two claims race`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, line)
        let rival = try await flow.fixture.session("n2")
        try await flow.backfill("a", [-120, -60])
        let job = try #require(flow.jobs["a"])
        let starts = try await flow.fixture.store.pendingStarts(of: job.uid)
        let items = starts.map { flow.fixture.item(job, $0) }
        try #require(items.count == 2)
        let (one, other) = (flow.fixture.request(), flow.fixture.request())
        async let first = flow.fixture.store.claim(flow.session, id: one, items: [items[0]])
        async let second = flow.fixture.other.claim(rival, id: other, items: [items[1]])
        #expect(try await (first + second).flatMap(\.grants).count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `lets a backfill be listed, and its unstarted part be cancelled`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.backfill("a", [-180, -120])
        try await flow.backfill("a", [-60])
        let record = try #require(try await flow.fixture.other.backfills(in: "default").first)
        #expect(
            record.starts.map(\.scheduledTime) == [-180, -120, -60].map(StoreFixture.at)
                && record.isSerial
        )
        try await flow.end(flow.claimDue())
        let outcome = try await flow.fixture.other.applyFlowOrder(
            .cancelStarts(record.starts),
            posting: []
        )
        #expect(outcome.cancelledCount == 2)
        #expect(try await drain(flow) == ["b -180", "c -180"])
    }
}

/// Guards against a job that runs by a success of another instant than its own.
///
/// `lastDue` tells the store, for a scheduled time of `pay`, when `a` was last due.
@Suite struct `A precondition` {
    /// `pay` has its own schedule, and waits up to 30 seconds for a success of `a`.
    private let pay: [String: Value] = [
        "a": [:], "pay": ["after": "a", "schedule": "@hourly", "within": "30s"],
    ]

    @Test(arguments: BackEnd.allCases)
    func `holds for each instant of a backfill`(_ backEnd: BackEnd) async throws {
        var flow = try await FlowFixture(backEnd, pay)
        let instants: [Int64] = [-180, -120, -60]
        for due in instants.map(StoreFixture.at) {
            flow.claimContext.lastDue[due] = [UID("uid-a"): due]
        }
        try await flow.backfill("a", instants)
        for state in [RunState.failed, .succeeded, .failed] {
            try await flow.end(flow.claimDue(), as: state)
        }
        try await flow.backfill("pay", instants)
        var paid: [String] = []
        for _ in 1...6 {
            let grants = try await flow.claimDue()
            paid += grants.map(flow.label)
            if !grants.isEmpty { try await flow.end(grants) }
        }
        // `a` has succeeded only at -120. The other two starts are dropped.
        #expect(paid == ["pay -120"])
        #expect(try await flow.fixture.store.pendingStarts(of: UID("uid-pay")) == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `of a backfill waits for the backfill of the job before it`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(backEnd, pay)
        flow.claimContext.lastDue[StoreFixture.at(-60)] = [UID("uid-a"): StoreFixture.at(-60)]
        for name in ["a", "pay"] { try await flow.backfill(name, [-60]) }
        #expect(try await flow.claimDue("pay") == [])
        try await flow.end(flow.claimDue("a"))
        #expect(try await flow.claimDue().map(flow.label) == ["pay -60"])
    }

    @Test(arguments: BackEnd.allCases)
    func `gives a retried shard the same results as the other shards`(
        _ backEnd: BackEnd
    ) async throws {
        let task: Value = ["command": "true", "environment": ["BATCH": "{{after.a.batch}}"]]
        let spec = try #require(pay["pay"]).with(["shards": 2, "shell": task])
        var flow = try await FlowFixture(backEnd, ["a": [:], "pay": spec])
        flow.claimContext.needsInputs = true
        flow.claimContext.lastDue[StoreFixture.at(60)] = [UID("uid-a"): StoreFixture.at(60)]
        try await flow.end(flow.claimScheduled("a"), ["batch": "old"])
        let parts = try await flow.claimScheduled("pay") + flow.claimDue() + flow.claimDue()
        try await flow.end(parts.prefix(1))
        try await flow.end(parts.suffix(1), as: .failed)
        _ = try await flow.rerun("a", .always)
        try await flow.end(flow.claimDue(), ["batch": "new"])
        _ = try await flow.rerun("pay")
        #expect(try await flow.claimDue().map(\.inputs) == [["after.a.batch": "old"]])
    }

    @Test(arguments: BackEnd.allCases)
    func `that is no longer met blocks a retry`(_ backEnd: BackEnd) async throws {
        var flow = try await FlowFixture(backEnd, pay)
        flow.claimContext.lastDue[StoreFixture.at(60)] = [UID("uid-a"): StoreFixture.at(60)]
        try await flow.end(flow.claimScheduled("a"))
        try await flow.end(flow.claimScheduled("pay") + flow.claimDue(), as: .failed)
        _ = try await flow.rerun("a", .always)
        try await flow.end(flow.claimDue(), as: .failed)
        #expect(try await flow.rerun("pay").refusal == .upstreamNotMet)
        _ = try await flow.mark("a")
        #expect(try await flow.rerun("pay").jobs == ["pay"])
    }

    @Test(arguments: [true, false])
    func `that cannot be checked any more is named by a retry`(isRecent: Bool) async throws {
        var flow = try await FlowFixture(.sqlite, pay)
        // After 103 minutes the steps of the first one have been pruned.
        for minute: Int64 in isRecent ? 1...1 : 1...103 {
            flow.claimContext.lastDue = [
                StoreFixture.at(60 * minute): [UID("uid-a"): StoreFixture.at(60 * minute)]
            ]
            try await flow.end(flow.claimScheduled("a", minute: minute))
            try await flow.end(
                flow.claimScheduled("pay", minute: minute) + flow.claimDue(),
                as: .failed
            )
        }
        let retry = try await flow.rerun("pay")
        #expect(retry.jobs == ["pay"])
        #expect(retry.caveats == (isRecent ? [] : [.conditionUnknown("pay")]))
    }

    @Test(arguments: BackEnd.allCases)
    func `holds for the retry of a scheduled time that it has blocked`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(backEnd, pay)
        flow.claimContext.lastDue[StoreFixture.at(60)] = [UID("uid-a"): StoreFixture.at(60)]
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        try await flow.claimScheduled("pay")
        // The 30 seconds pass without a success of `a`, so the next claim gives up on `pay`.
        flow.fixture.advance(to: 100)
        try await flow.claimDue()
        _ = try await flow.rerun("pay")
        #expect(try await flow.claimDue() + flow.claimDue() == [])
        _ = try await flow.mark("a")
        _ = try await flow.rerun("pay")
        #expect(try await (flow.claimDue() + flow.claimDue()).map(flow.label) == ["pay 60"])
    }
}
