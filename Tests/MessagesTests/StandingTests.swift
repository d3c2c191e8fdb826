import Testing
import Vocabulary

@testable import LockLease
@testable import Messages

/// What these are to catch: a job that is called well while it is not, or the other way round.
@Suite struct `Whether a job stands well` {
    /// One job without any policy, whose runs are claimed in the order of their fences.
    private struct Story {
        var alerts = AlertMachine()
        var job = JobSpec(task: .shell(ShellTask(command: "true")))
        var uid = UID("job")
        private var second = 0

        let name = ObjectKey(tenant: "acme", kind: .job, name: "etl")
        var open: [Incident.Kind] { alerts.open.keys.map(\.kind).sorted { $0.rank < $1.rank } }
        var now: Instant { start.advanced(by: .seconds(second)) }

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

        /// All that it makes of it is stored, so that a new notifier has it too.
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
                SkippedTimes(range, of: name, uid: uid, job: job, step: step, at: now)
            )
        }
    }

    @Test func `goes by the store's word on another attempt, whatever the job says`() {
        var story = Story()
        story.end(story.run(.failed, fence: 1), .attempt)
        story.end(story.run(.lost, fence: 2), .attempt)
        #expect(story.open == [])
        story.job.nodeLoss = .retry(limit: 5)
        story.end(.lost, fence: 3)
        #expect(story.open == [.lost])
    }

    @Test func `is not troubled by the kill of its chain`() {
        var story = Story()
        story.job.flow.after = ["slow": .succeeded]
        story.skip(.after, step: FlowStep(.passed, .killed))
        #expect(story.open == [])
    }

    @Test func `is not fixed by a run that began before the failure, nor by a kill`() {
        var story = Story()
        story.end(.failed, fence: 2)
        story.end(.succeeded, fence: 1)
        story.end(.killed, fence: 3)
        #expect(story.open == [.failed])
        story.end(.skipped, fence: 4)
        #expect(story.open == [])
    }

    @Test func `needs all parts of a later instant, and counts an instant once`() {
        var story = Story()
        story.end(story.run(.failed, fence: 2, instant: 1, part: 1), .shardsPending)
        story.end(story.run(.failed, fence: 3, instant: 1, part: 2), .finished(.failed))
        #expect(story.alerts.incidents.values.map(\.count) == [1])
        story.end(story.run(.succeeded, fence: 4, instant: 0, part: 2), .finished(.succeeded))
        story.end(story.run(.succeeded, fence: 5, instant: 2, part: 2), .shardsPending)
        story.end(story.run(.failed, fence: 6, instant: 2, part: 1), .finished(.failed))
        story.end(story.run(.failed, fence: 7, instant: 3, part: 1), .shardsPending)
        story.end(story.run(.succeeded, fence: 8, instant: 3, part: 2), .finished(.failed))
        #expect(
            story.alerts.incidents.values.map { [$0.count, $0.closed == nil ? 1 : 0] } == [[3, 1]]
        )
        story.end(story.run(.succeeded, fence: 9, instant: 4, part: 1), .shardsPending)
        #expect(story.open == [.failed])
        story.end(story.run(.succeeded, fence: 10, instant: 4, part: 2), .finished(.succeeded))
        #expect(story.open == [])
    }

    @Test func `is kept apart for each of its schedules, for as long as it has that`() {
        var story = Story()
        story.job.flow.scheduleParameters = [["site": "a"], ["site": "b"], ["site": "c"]]
        story.end(.failed, fence: 1, schedule: 1)
        story.end(.failed, fence: 2, schedule: 2)
        story.end(.succeeded, fence: 3, schedule: 0)
        story.end(.succeeded, fence: 4)
        story.end(.succeeded, fence: 5, schedule: 1)
        #expect(story.open == [.failed])
        story.job.flow.scheduleParameters.removeLast()
        story.end(.succeeded, fence: 6, schedule: 0)
        #expect(story.open == [])
    }

    @Test func `is fixed by any schedule once all have the same parameters`() {
        var story = Story()
        story.job.flow.scheduleParameters = [["site": "a"], ["site": "b"]]
        story.end(.failed, fence: 1, schedule: 0)
        story.job.flow.scheduleParameters = [["site": "b"], ["site": "b"]]
        story.end(.succeeded, fence: 2)
        #expect(story.open == [])
    }

    @Test func `is fixed only by the part that has failed, where the store does not say more`() {
        var story = Story()
        story.end(story.run(.failed, fence: 1, instant: 0, part: 1), .unrecorded)
        story.end(story.run(.succeeded, fence: 2, instant: 0, part: 2), .unrecorded)
        #expect(story.open == [.failed])
        story.end(story.run(.succeeded, fence: 3, instant: 1, part: 1), .unrecorded)
        #expect(story.open == [])
    }

    @Test func `is bad once three runs in a row were replaced`() {
        var story = Story()
        for fence in 1...6 {
            var run = story.run(fence == 3 ? .succeeded : .killed, fence: fence)
            run.kill = KillOrder(
                run: run.id,
                author: KillOrder.replaceAuthor,
                grace: nil,
                requestedAt: start
            )
            story.end(run)
            #expect(story.open == (fence == 6 ? [.failed] : []))
            // Else the notifier would not be told of the run that ends the row.
            #expect(story.alerts.watched == (fence == 3 ? [] : [story.name]))
        }
        #expect(story.alerts.incidents.values.map(\.reason.code) == ["always-replaced"])
    }

    @Test func `is bad after a drain has killed its run`() {
        var story = Story()
        var end = RunEnd(story.run(.killed, fence: 1), .finished(.killed), job: story.job)
        end.isDrained = true
        story.alerts.handleEnd(end)
        #expect(story.open == [.lost])
        story.end(.succeeded, fence: 2)
        #expect(story.open == [])
    }

    @Test func `is told with a command that names its tenant`() throws {
        var story = Story()
        story.end(.failed, fence: 1)
        let incident = try #require(story.alerts.incidents.values.first)
        let values = AlertRenderer(language: nil).document(of: incident, by: nil).fields.map(
            \.value
        )
        #expect(values.contains("rota incident ack \(incident.id) --tenant acme"))
    }

    @Test func `says nothing of a new job of the same name`() {
        var story = Story()
        story.end(.failed, fence: 1)
        story.uid = UID("another")
        story.end(.succeeded, fence: 2)
        #expect(story.alerts.incidents.values.map(\.ending) == [.deleted])
    }

    @Test(arguments: [(RunState.succeeded, "RECOVERED etl"), (.timedOut, "CLOSED etl")])
    func `after a run that was too long is said by how that has ended`(
        state: RunState,
        title: String
    ) throws {
        var story = Story()
        let run = story.run(state, fence: 1)
        story.alerts.raise(
            Incident(run.topic(.tooLong), since: start, reason: "", run: run),
            at: start
        )
        story.end(run)
        let incident = try #require(
            story.alerts.incidents.values.first { $0.topic.kind == .tooLong }
        )
        let end = AlertRenderer(language: .english).closingDocument(of: incident)
        #expect(end.title == title + " (was TOO LONG)")
        #expect(end.text.contains("timed-out") == (state == .timedOut))
    }

    @Test func `is bad if its chain has stopped, and not for a branch that was not taken`() {
        var story = Story()
        story.job.flow.after = ["slow": .succeeded]
        story.skip(.after, step: FlowStep(.passed, .skipped, heard: ["slow": .failed]))
        story.skip(.after, step: FlowStep(.ended, .skipped))
        story.skip(.superseded)
        #expect(story.open == [])
        story.skip(.after, step: FlowStep(.passed, .skipped))
        story.skip(.after, step: FlowStep(.ended, .failed, reason: "{{n}} is 3.0"))
        #expect(story.open == [.failed, .notStarted])
        #expect(
            Set(story.alerts.incidents.values.map(\.reason.code)) == ["chain-starved", "relayed"]
        )
    }

    @Test func `is not in its own way if it has a cooldown`() {
        var story = Story()
        story.job.flow.cooldown = .seconds(60)
        story.skip(.overlap)
        #expect(story.open == [])
        story.skip(.misfire)
        #expect(story.open == [.notStarted])
    }

    @Test func `is out of its own way only once a later run has gone well in time`() {
        var story = Story()
        story.skip(.overlap)
        story.end(.killed, fence: 150)
        #expect(story.open == [.notStarted])
        story.end(.succeeded, fence: 250)
        #expect(story.open == [])
    }

    @Test func `shows a chain that a pause has cut once the pause is over`() {
        var story = Story()
        story.job.schedule = "@daily"
        story.skip(.paused)
        #expect(story.open == [])
        story.job.schedule = nil
        story.job.flow.after = ["first": .succeeded]
        story.skip(.paused)
        #expect(story.alerts.incidents.values.map(\.isListed) == [false])
        story.alerts.record(isPaused: false, of: .init(.notStarted, of: story.name))
        #expect(story.alerts.incidents.values.map(\.isListed) == [true])
    }

    @Test func `of past runs is worked out from the runs that have followed them`() {
        let story = Story()
        var first = story.run(.failed, fence: 1, instant: 0, part: 1)
        var second = story.run(.succeeded, fence: 2, instant: 0, part: 1)
        var other = story.run(.failed, fence: 3, instant: 0, part: 2)
        second.key = RunKey(
            job: story.uid,
            scheduledTime: start,
            shard: first.key.shard,
            attempt: 2
        )
        first.finishedAt = start
        other.finishedAt = start
        second.finishedAt = start.advanced(by: .seconds(9))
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
        heard: [String: RunState] = [:],
        reason: String = ""
    ) {
        self.init()
        self.phase = phase
        self.state = state
        self.upstreamStates = heard
        self.reason = reason
    }
}
