import Testing
import Vocabulary

@testable import LockLease

/// The same table holds for runs and timers, and for reports before and after a takeover.
@Suite struct `What follows the end of a run` {
    struct Row: CustomTestStringConvertible {
        let report: RunState
        var reason: Reason?
        let spec: Value
        /// The state that the store records, if it is not the reported one.
        var recorded: RunState?
        let isRepeated: Bool

        var expectedState: RunState { recorded ?? report }
        var testDescription: String { "\(report) (\(reason?.text ?? "")) under \(spec)" }
    }

    private static let stopped = Reasons.endings.sessionLost().adding(
        note: Reasons.endings.stoppedByRota()
    )
    private static let deploy = Reasons.endings.workerStopped("w")
    private static let unknown = Reasons.endings.runnerEnded()
    private static let (retries, repeats): (Value, Value) = (
        ["retries": 1], ["node_loss": "retry(1)"]
    )
    private static let never: Value = ["node_loss": "never"]

    /// `retries` repeats failures, timeouts and lost runs that Rota is known to have stopped.
    ///
    /// `node_loss: retry(1)` repeats any lost run. A returned run is repeated, unless it had begun
    /// (`deploy`) and the job has `node_loss: never`.
    static let rows = [
        Row(report: .returned, spec: [:], isRepeated: true),
        Row(report: .returned, spec: never, isRepeated: true),
        Row(report: .succeeded, spec: [:], isRepeated: false),
        Row(report: .succeeded, spec: repeats, isRepeated: false),
        Row(report: .failed, spec: repeats, isRepeated: false),
        Row(report: .failed, spec: retries, isRepeated: true),
        Row(report: .timedOut, spec: retries, isRepeated: true),
        Row(report: .killed, spec: retries, isRepeated: false),
        Row(report: .lost, reason: stopped, spec: [:], isRepeated: false),
        Row(report: .lost, reason: stopped, spec: retries, isRepeated: true),
        Row(report: .lost, reason: stopped, spec: repeats, isRepeated: true),
        Row(report: .returned, reason: deploy, spec: [:], isRepeated: true),
        Row(report: .returned, reason: deploy, spec: never, recorded: .failed, isRepeated: false),
        Row(report: .lost, reason: unknown, spec: retries, isRepeated: false),
        Row(report: .lost, reason: unknown, spec: repeats, isRepeated: true),
    ]

    private func completion(_ row: Row, of grant: Grant) -> Completion {
        Completion(
            run: grant.run,
            fence: grant.fence,
            state: row.report,
            ending: RunEnding(row.reason)
        )
    }

    @Test(arguments: BackEnd.allCases, [false, true])
    func `is the same for every run`(_ backEnd: BackEnd, isLate: Bool) async throws {
        let names = Self.rows.indices.map { "job-\($0)" }
        let flow = try await FlowFixture(
            backEnd,
            Dictionary(uniqueKeysWithValues: zip(names, Self.rows.map(\.spec)))
        )
        var ends: [Completion] = []
        for (name, row) in zip(names, Self.rows) {
            ends += try await flow.claimScheduled(name).map { completion(row, of: $0) }
        }
        // Closing the session makes the runs lost before their real ends are reported.
        if isLate { try await flow.fixture.store.closeSession(flow.session) }
        // Twice, as after an answer that was lost.
        for _ in 1...2 { _ = try await flow.fixture.store.finish(flow.session, completions: ends) }
        let due = try await flow.dueJobs()
        let failing = try await flow.fixture.other.lastFailures(in: "default").map(\.name.name)
        for (name, row) in zip(names, Self.rows) {
            let state = row.expectedState
            #expect(try await flow.runs(name).map(\.state) == [state], "\(row.testDescription)")
            #expect(due.count { $0 == name } == (row.isRepeated ? 1 : 0), "\(row.testDescription)")
            #expect(
                failing.contains(name) == RunState.failures.contains(state),
                "\(row.testDescription)"
            )
        }
        // The totals computed from the events count each failure once, also after a late report.
        let events =
            try await flow.fixture.other.events(
                after: EventPosition(epoch: flow.fixture.other.eventHead().epoch, commit: 0),
                limit: 100
            ) ?? []
        let totals = events.flatMap(\.events).reduce(into: RunTotals(nil)) { $0.add($1) }
        #expect(totals.failures == Int64(failing.count))
    }

    @Test(arguments: BackEnd.allCases, [false, true])
    func `is the same for every timer`(_ backEnd: BackEnd, isLate: Bool) async throws {
        var timers = try await TimerFixture(backEnd)
        for (index, row) in Self.rows.enumerated() {
            let key = "k\(index)"
            try await timers.edit(row.spec)
            try await timers.set(key)
            let grant = try #require(
                try await timers.claimDue().first { $0.cause.timer == TimerKey(key) }
            )
            let attempt = try #require(try await timers.timer(key).run)
            // With `isLate`, the run is first closed as lost, as a takeover would do.
            let loss = Completion(losing: attempt, because: Reasons.endings.nodeLost(attempt.node))
            // The report comes twice, as after an answer that was lost.
            let report = completion(row, of: grant)
            for end in (isLate ? [loss] : []) + [report, report] {
                _ = try await timers.order(.finish([TimerEnd(end, of: TimerKey(key))]))
            }
            let timer = try await timers.timer(key)
            let finalState: TimerState = row.report == .succeeded ? .done : .failed
            let wanted = row.isRepeated ? .waiting : finalState
            #expect(timer.run?.state == row.expectedState, "\(row.testDescription)")
            #expect(timer.state == wanted, "\(row.testDescription)")
            _ = try await timers.change(.cancel, key)
        }
    }

    @Test(arguments: BackEnd.allCases, [false, true])
    func `is a skip if a run was given back too late to start`(
        _ backEnd: BackEnd,
        isTooLate: Bool
    ) async throws {
        var flow = try await FlowFixture(
            backEnd,
            ["a": ["misfire": "skip"], "begun": Self.repeats]
        )
        let spec = modified(JobSpec(task: .shell(ShellTask(command: "true")))) {
            $0.misfire = .skip
        }
        flow.claimContext.lateStartLimit = LateStartLimit(spec)
        // `a` is given back twice without starting. `begun` has started, so it has no deadline.
        try await flow.end(flow.claimScheduled("a"), as: .returned)
        try await flow.end(flow.claimDue(), as: .returned)
        try await flow.end(flow.claimScheduled("begun"), as: .lost)
        // The run was due at 60 s, and its start deadline is a minute.
        flow.fixture.advance(to: isTooLate ? 120 : 119)
        #expect(try await flow.claimDue("begun").count == 1)
        #expect(try await flow.claimDue("a").count == (isTooLate ? 0 : 1))
        #expect(try await flow.skips("a") == (isTooLate ? [.misfire] : []))
        #expect(try await flow.dueJobs() == [])
        // A backfill queues the time only if it was skipped.
        try await flow.backfill("a", [60])
        #expect(
            try await flow.fixture.dueStarts().map(\.cause.isBackfill) == (isTooLate ? [true] : [])
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `is a skip at once under store_loss: skip`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["store_loss": "skip"]])
        let row = Row(report: .returned, spec: [:], isRepeated: false)
        let ends = try await flow.claimScheduled("a").map { grant in
            modified(completion(row, of: grant)) { $0.isSkippedIfUnstarted = true }
        }
        _ = try await flow.fixture.store.finish(flow.session, completions: ends)
        #expect(try await flow.skips("a") == [.store])
        #expect(try await flow.dueJobs() == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `is a late success also after its repetition was cancelled`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": Self.repeats])
        let grants = try await flow.claimScheduled("a")
        try await flow.fixture.store.closeSession(flow.session)
        let waiting = try #require(try await flow.fixture.dueStarts().first)
        _ = try await flow.fixture.store.cancel(waiting.id, of: waiting.key.job, by: "ann")
        #expect(try await flow.runs("a").first?.reason.hasSuffix("cancelled by ann") == true)
        try await flow.end(grants)
        #expect(try await flow.runs("a").map(\.state) == [.succeeded])
    }
}
