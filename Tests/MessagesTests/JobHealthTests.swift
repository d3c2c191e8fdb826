import Testing
import Vocabulary

@testable import LockLease
@testable import Messages

/// Guards against a failing job that is reported as healthy, and the other way round.
@Suite struct `A job's health` {
    /// One job without any policy, whose runs are claimed in the order of their fences.
    private struct RunSequence {
        var alerts = AlertMachine()
        var job = JobSpec(task: .shell(ShellTask(command: "true")))
        var uid = UID("job")
        private var second = 0

        let name = ObjectKey(tenant: "acme", kind: .job, name: "etl")
        var open: [Incident.Kind] { alerts.open.keys.map(\.kind).sorted { $0.rank < $1.rank } }
        var now: Instant { start.advanced(by: .seconds(second)) }

        /// A run that is claimed `fence` seconds after `start`.
        ///
        /// `instant` is its scheduled time in seconds, and `part` makes it one of two shards.
        func run(_ state: RunState, fence: Int, instant: Int? = nil, part: Int? = nil) -> RunRecord
        {
            RunRecord(
                id: RunID("R\(fence)"),
                key: RunKey(
                    job: uid,
                    scheduledTime: start.advanced(by: .seconds(instant ?? fence)),
                    shard: part.map { Shard(index: $0, of: 2) } ?? .whole
                ),
                name: name,
                cause: part == nil ? .schedule : .shard(on: nil),
                fence: FencingToken(Int64(fence)),
                revision: .zero,
                node: NodeName("n1"),
                session: SessionID(1),
                state: state,
                claimedAt: start.advanced(by: .seconds(fence))
            )
        }

        /// Ends `run` 100 s later, and expects the incidents to survive being stored and read back.
        mutating func end(
            _ run: RunRecord,
            _ consequence: RunConsequence? = nil,
            schedule: Int? = nil
        ) {
            second += 100
            var run = run
            run.finishedAt = now
            alerts.handleEnd(
                RunEnd(run, consequence ?? .finished(run.state), job: job, schedule: schedule)
            )
            let stored = alerts.incidents.values.compactMap { Incident($0.value) }
            #expect(
                Dictionary(uniqueKeysWithValues: stored.map { ($0.id, $0) }) == alerts.incidents
            )
        }

        mutating func end(_ state: RunState, fence: Int, schedule: Int? = nil) {
            end(run(state, fence: fence), schedule: schedule)
        }

        mutating func skip(_ reason: SkipReason, step: FlowStep? = nil) {
            second += 100
            let range = SkipRange(from: start, through: now, count: 1, reason: reason)
            alerts.handleSkip(
                SkippedTimes(range, of: name, uid: uid, job: job, step: step?.end, at: now)
            )
        }
    }

    @Test func `follows the store on whether a retry comes, whatever the job says`() {
        var runSequence = RunSequence()
        // `.attempt` means that the store has queued another attempt; by default it has not.
        runSequence.end(runSequence.run(.failed, fence: 1), .attempt)
        runSequence.end(runSequence.run(.lost, fence: 2), .attempt)
        #expect(runSequence.open == [])
        runSequence.job.nodeLoss = .retry(limit: 5)
        runSequence.end(.lost, fence: 3)
        #expect(runSequence.open == [.lost])
    }

    @Test func `is not affected by the kill of its chain`() {
        var runSequence = RunSequence()
        runSequence.job.flow.after = ["slow": .succeeded]
        runSequence.skip(.after, step: FlowStep(.passed, .killed))
        #expect(runSequence.open == [])
    }

    @Test func `is not restored by a run that began before the failure, nor by a kill`() {
        var runSequence = RunSequence()
        runSequence.end(.failed, fence: 2)
        runSequence.end(.succeeded, fence: 1)
        runSequence.end(.killed, fence: 3)
        #expect(runSequence.open == [.failed])
        // A run that had nothing to do counts as a success.
        runSequence.end(.skipped, fence: 4)
        #expect(runSequence.open == [])
    }

    @Test func `needs all shards of a later scheduled time, and counts each time once`() {
        var runSequence = RunSequence()
        // Both shards of time 1 fail, which counts once.
        runSequence.end(runSequence.run(.failed, fence: 2, instant: 1, part: 1), .shardsPending)
        runSequence.end(runSequence.run(.failed, fence: 3, instant: 1, part: 2), .finished(.failed))
        #expect(runSequence.alerts.incidents.values.map(\.count) == [1])
        // The success at time 0 is too early to count. Times 2 and 3 each have a failed shard.
        runSequence.end(
            runSequence.run(.succeeded, fence: 4, instant: 0, part: 2),
            .finished(.succeeded)
        )
        runSequence.end(runSequence.run(.succeeded, fence: 5, instant: 2, part: 2), .shardsPending)
        runSequence.end(runSequence.run(.failed, fence: 6, instant: 2, part: 1), .finished(.failed))
        runSequence.end(runSequence.run(.failed, fence: 7, instant: 3, part: 1), .shardsPending)
        runSequence.end(
            runSequence.run(.succeeded, fence: 8, instant: 3, part: 2),
            .finished(.failed)
        )
        #expect(runSequence.alerts.incidents.values.map(\.count) == [3])
        #expect(runSequence.alerts.incidents.values.allSatisfy { $0.closed == nil })
        runSequence.end(runSequence.run(.succeeded, fence: 9, instant: 4, part: 1), .shardsPending)
        #expect(runSequence.open == [.failed])
        runSequence.end(
            runSequence.run(.succeeded, fence: 10, instant: 4, part: 2),
            .finished(.succeeded)
        )
        #expect(runSequence.open == [])
    }

    @Test func `is tracked for each of its schedules, while it has that schedule`() {
        var runSequence = RunSequence()
        runSequence.job.flow.scheduleParameters = [["site": "a"], ["site": "b"], ["site": "c"]]
        runSequence.end(.failed, fence: 1, schedule: 1)
        runSequence.end(.failed, fence: 2, schedule: 2)
        runSequence.end(.succeeded, fence: 3, schedule: 0)
        runSequence.end(.succeeded, fence: 4)
        runSequence.end(.succeeded, fence: 5, schedule: 1)
        #expect(runSequence.open == [.failed])
        // Only schedule 2 is still failing. Once it is removed, the next success ends the incident.
        runSequence.job.flow.scheduleParameters.removeLast()
        runSequence.end(.succeeded, fence: 6, schedule: 0)
        #expect(runSequence.open == [])
    }

    @Test func `is restored by any schedule once all have the same parameters`() {
        var runSequence = RunSequence()
        runSequence.job.flow.scheduleParameters = [["site": "a"], ["site": "b"]]
        runSequence.end(.failed, fence: 1, schedule: 0)
        runSequence.job.flow.scheduleParameters = [["site": "b"], ["site": "b"]]
        runSequence.end(.succeeded, fence: 2)
        #expect(runSequence.open == [])
    }

    /// With `.unrecorded`, as from a 0.2.0 member, the state of the other shards is not reported.
    @Test func `is restored only by the failed shard, unless the store says more`() {
        var runSequence = RunSequence()
        runSequence.end(runSequence.run(.failed, fence: 1, instant: 0, part: 1), .unrecorded)
        runSequence.end(runSequence.run(.succeeded, fence: 2, instant: 0, part: 2), .unrecorded)
        #expect(runSequence.open == [.failed])
        runSequence.end(runSequence.run(.succeeded, fence: 3, instant: 1, part: 1), .unrecorded)
        #expect(runSequence.open == [])
    }

    @Test func `is bad once three runs in a row were replaced`() {
        var runSequence = RunSequence()
        // The success of run 3 restarts the count, so run 6 is the third in a row.
        for fence in 1...6 {
            var run = runSequence.run(fence == 3 ? .succeeded : .killed, fence: fence)
            run.kill = KillOrder(
                run: run.id,
                author: KillOrder.replaceAuthor,
                grace: nil,
                requestedAt: start
            )
            runSequence.end(run)
            #expect(runSequence.open == (fence == 6 ? [.failed] : []))
            // Otherwise the notifier would not get the run that ends the series.
            #expect(runSequence.alerts.watched == (fence == 3 ? [] : [runSequence.name]))
        }
        #expect(runSequence.alerts.incidents.values.map(\.reason.code) == ["always-replaced"])
    }

    @Test func `is bad after a drain has killed its run`() {
        var runSequence = RunSequence()
        var end = RunEnd(
            runSequence.run(.killed, fence: 1),
            .finished(.killed),
            job: runSequence.job
        )
        end.isDrained = true
        runSequence.alerts.handleEnd(end)
        #expect(runSequence.open == [.lost])
        runSequence.end(.succeeded, fence: 2)
        #expect(runSequence.open == [])
    }

    @Test func `is reported with a command that names its tenant`() throws {
        var runSequence = RunSequence()
        runSequence.end(.failed, fence: 1)
        let incident = try #require(runSequence.alerts.incidents.values.first)
        let values = AlertRenderer(language: nil).document(of: incident, by: nil).fields.map(
            \.value
        )
        #expect(values.contains("rota incident ack \(incident.id) --tenant acme"))
    }

    @Test func `does not carry over to a new job of the same name`() {
        var runSequence = RunSequence()
        runSequence.end(.failed, fence: 1)
        runSequence.uid = UID("another")
        runSequence.end(.succeeded, fence: 2)
        #expect(runSequence.alerts.incidents.values.map(\.ending) == [.deleted])
    }

    @Test(arguments: [(RunState.succeeded, "RECOVERED etl"), (.timedOut, "CLOSED etl")])
    func `after an overlong run depends on how that run ended`(
        state: RunState,
        title: String
    ) throws {
        var runSequence = RunSequence()
        let run = runSequence.run(state, fence: 1)
        runSequence.alerts.raise(
            Incident(run.topic(.tooLong), since: start, reason: "", run: run),
            at: start
        )
        runSequence.end(run)
        let incident = try #require(
            runSequence.alerts.incidents.values.first { $0.topic.kind == .tooLong }
        )
        let end = AlertRenderer(language: .english).closingDocument(of: incident)
        #expect(end.title == title + " (was TOO LONG)")
        #expect(end.text.contains("timed-out") == (state == .timedOut))
    }

    @Test func `is bad if its chain has stopped, and not for a branch that was not taken`() {
        var runSequence = RunSequence()
        runSequence.job.flow.after = ["slow": .succeeded]
        // No incident: `slow` ended in another state, this job ran, or the time was superseded.
        runSequence.skip(.after, step: FlowStep(.passed, .skipped, notified: ["slow": .failed]))
        runSequence.skip(.after, step: FlowStep(.ended, .skipped))
        runSequence.skip(.superseded)
        #expect(runSequence.open == [])
        // First `slow` has not ended at all; then the step itself fails, with a reason of its own.
        runSequence.skip(.after, step: FlowStep(.passed, .skipped))
        runSequence.skip(.after, step: FlowStep(.ended, .failed, reason: "{{n}} is 3.0"))
        #expect(runSequence.open == [.failed, .notStarted])
        #expect(
            Set(runSequence.alerts.incidents.values.map(\.reason.code)) == [
                "chain-starved", "relayed",
            ]
        )
    }

    @Test func `does not count a self-overlap if it has a cooldown`() {
        var runSequence = RunSequence()
        runSequence.job.flow.cooldown = .seconds(60)
        runSequence.skip(.overlap)
        #expect(runSequence.open == [])
        runSequence.skip(.misfire)
        #expect(runSequence.open == [.notStarted])
    }

    @Test func `recovers from a self-overlap only once a later run succeeds in time`() {
        var runSequence = RunSequence()
        runSequence.skip(.overlap)
        // The skip is at second 100. Both runs are claimed after it, but only the second succeeds.
        runSequence.end(.killed, fence: 150)
        #expect(runSequence.open == [.notStarted])
        runSequence.end(.succeeded, fence: 250)
        #expect(runSequence.open == [])
    }

    @Test func `shows a chain that a pause interrupted once the pause is over`() {
        var runSequence = RunSequence()
        runSequence.job.schedule = "@daily"
        runSequence.skip(.paused)
        #expect(runSequence.open == [])
        runSequence.job.schedule = nil
        runSequence.job.flow.after = ["first": .succeeded]
        runSequence.skip(.paused)
        #expect(runSequence.alerts.incidents.values.map(\.isListed) == [false])
        runSequence.alerts.record(isPaused: false, of: .init(.notStarted, of: runSequence.name))
        #expect(runSequence.alerts.incidents.values.map(\.isListed) == [true])
    }

    @Test func `of past runs is worked out from the runs that have followed them`() {
        let runSequence = RunSequence()
        var first = runSequence.run(.failed, fence: 1, instant: 0, part: 1)
        var second = runSequence.run(.succeeded, fence: 2, instant: 0, part: 1)
        var other = runSequence.run(.failed, fence: 3, instant: 0, part: 2)
        second.key = RunKey(
            job: runSequence.uid,
            scheduledTime: start,
            shard: first.key.shard,
            attempt: 2
        )
        first.finishedAt = start
        other.finishedAt = start
        second.finishedAt = start.advanced(by: .seconds(9))
        // `second` retries `first` and ends last; by then the other shard has failed for good.
        let consequences = RunConsequence.of([first, second, other])
        #expect(
            [first, other, second].map { consequences[$0.id] } == [
                .attempt, .shardsPending, .finished(.failed),
            ]
        )
    }
}

extension FlowStep {
    fileprivate init(
        _ phase: Phase,
        _ state: RunState,
        notified: [String: RunState] = [:],
        reason: String = ""
    ) {
        self.init()
        self.phase = phase
        self.state = state
        self.upstreamStates = notified
        self.reason = reason
    }
}
