// Work that is past its time, and checks that keep failing.

import API
import Gossip
import LockLease
import Messages
import Operations
import Testing
import Verdicts
import Vocabulary

@testable import Notifier

@Suite struct `Overdue work` {
    private let fixture = NotifierFixture(nodes: 2, policy: ["when": ["not-started", "node-down"]])

    /// The kind of each alert, and `nil` for the end of one.
    private var sentKinds: [Incident.Kind?] {
        fixture.arrived.compactMap(\.message.alert).map { $0.isRecovery ? nil : $0.kind }
    }

    private func addObligation(_ work: @escaping (Instant) -> Obligation.Work?) {
        let run = fixture.run(.open)
        fixture.snapshot = { now in
            var snapshot = ScanSnapshot()
            if let work = work(now) {
                snapshot.obligations = [
                    Obligation(work, of: run.name, uid: run.key.job, NotifierFixture.job)
                ]
            }
            return snapshot
        }
    }

    @Test func `is sent once, outlasts its notifier, and recovers when it is done`() {
        addObligation { _ in .kill(RunID("R")) }
        // Work is overdue once the scans have listed it for 45 seconds.
        fixture.pass(seconds: 40)
        #expect(sentKinds == [])
        fixture.pass(seconds: 15)
        #expect(sentKinds == [.overdue] && fixture.incidents.map(\.reason.code) == ["overdue-kill"])
        // The other node takes over as notifier, and does not send the alert again.
        fixture.stalled = [fixture.notifier]
        fixture.pass(seconds: 300)
        #expect(sentKinds == [.overdue] && !fixture.stalled.contains(fixture.notifier))
        // Work that is excused but not done keeps its incident open.
        fixture.snapshot = { [former = fixture.snapshot] now in
            var snapshot = former(now)
            snapshot.obligations[0].isExcused = true
            return snapshot
        }
        fixture.pass(seconds: 30)
        #expect(sentKinds == [.overdue])
        addObligation { _ in nil }
        fixture.pass(seconds: 5)
        #expect(sentKinds == [.overdue, nil])
    }

    @Test func `does not recover by a rename`() {
        var watch = OverdueWatch(Timings())
        var alerts = AlertMachine()
        // The job is `a` for 20 scans, which opens an incident, and `b` in the last one.
        for (step, name) in (Array(repeating: "a", count: 20) + ["b"]).enumerated() {
            let key = fixture.run(.open, of: name).name
            let kill = Obligation(.kill(RunID("R")), of: key, uid: UID("a"), NotifierFixture.job)
            watch.apply([kill], into: &alerts, at: fixture.now.advanced(by: .seconds(10 * step)))
        }
        // The incident under the old name ends as deleted, not as recovered.
        #expect(alerts.open.keys.map(\.subject) == ["b"])
        #expect(alerts.incidents.values.filter { $0.closed != nil }.map(\.ending) == [.deleted])
    }

    /// Tests two cases in which no work is listed for the 45 seconds that make it overdue.
    ///
    /// The waiting start is a different one every 30 seconds, and an outage of the store counts as
    /// ten seconds at most.
    @Test func `excludes a queue that advances, and work that an outage has delayed`() {
        addObligation {
            .start(
                RunKey(job: UID("etl"), scheduledTime: Instant(unixSeconds: $0.unixSeconds / 30))
            )
        }
        fixture.pass(seconds: 300)
        addObligation { _ in .kill(RunID("R")) }
        for (isAway, seconds) in [(false, 10), (true, 300), (false, 10)] {
            fixture.isStoreAway = isAway
            fixture.pass(seconds: seconds)
        }
        #expect(sentKinds == [])
    }

    @Test func `of an open run is a pending takeover, kill or timeout`() {
        // The rows are in seconds from the run's start, and are judged at 600. A timeout counts
        // from the later of the start and the edit, and is followed by the job's grace period.
        let id = fixture.run(.open).id
        let table:
            [(
                timeout: Int?, killGrace: Int?, editedAt: Int, isOrphaned: Bool,
                expected: Obligation.Work?
            )] = [
                (nil, nil, 0, false, nil), (nil, nil, 0, true, .takeover(id)),
                (60, nil, 0, false, .timeout(id)), (600, nil, 0, false, nil),
                (60, nil, 590, false, nil),
                (nil, 10, 0, false, .kill(id)), (nil, 900, 0, false, nil),
            ]
        for row in table {
            var (run, spec) = (fixture.run(.open), NotifierFixture.job)
            spec.timeout = row.timeout.map { .seconds($0) }
            run.kill = row.killGrace.map {
                KillOrder(run: id, author: "ann", grace: .seconds($0), requestedAt: fixture.now)
            }
            let found = Obligation(
                ofOpen: run,
                spec,
                editedAt: fixture.now.advanced(by: .seconds(row.editedAt)),
                isOrphaned: row.isOrphaned,
                by: fixture.now.advanced(by: .seconds(600))
            )
            #expect(found?.work == row.expected, "\(row)")
        }
    }

    @Test func `of a handler that does not stop advises to restart its worker`() {
        let (run, advice) = (fixture.run(.open), "restart that worker of billing")
        let inWorker = modified(NotifierFixture.job) {
            $0.task = .worker(WorkerTask(app: "billing", handler: "close"))
        }
        for work in [Obligation.Work.kill(run.id), .timeout(run.id)] {
            let texts = [inWorker, NotifierFixture.job].map {
                Obligation(work, of: run.name, uid: run.key.job, $0).reason.text
            }
            #expect(texts.map { $0.contains(advice) } == [true, false], "\(texts)")
        }
    }

    @Test func `each further check that fails is a new alert, also after an acknowledgement`() {
        let rounds: [[FindingView.Check]] = [
            [.ports], [.ports, .certificate], [.certificate], [.ports], [],
        ]
        for checks in rounds {
            fixture.failedChecks = checks.map {
                FailedCheck(of: NodeName("n2"), check: $0, reason: .relaying($0.rawValue))
            }
            fixture.pass(seconds: 70)
            // The first incident is acknowledged, once and without an end.
            guard fixture.silences.isEmpty, let incident = fixture.incidents.first else { continue }
            var acknowledgement = Silence(incident: incident.id)
            acknowledgement.tenant = incident.topic.tenant
            acknowledgement.since = fixture.now.advanced(by: .seconds(-1))
            acknowledgement.until = .endOfTime
            fixture.silences = [acknowledgement]
        }
        // Each of the two checks alerts when it first fails, and the last round recovers.
        #expect(sentKinds == [.checkFailed, .checkFailed, nil])
    }

    @Test func `every broken setting of a member is listed`() {
        let names = (1...3).map { "cluster \($0) fails" }
        fixture.failedChecks = names.map {
            FailedCheck(of: NodeName("n2"), check: .settings, reason: .relaying($0))
        }
        fixture.pass(seconds: 70)
        #expect(names.allSatisfy { "\(fixture.incidents)".contains($0) })
    }

    @Test func `is checked once for each scheduled time, the oldest first`() {
        func time(_ seconds: Int) -> Instant { fixture.now.advanced(by: .seconds(seconds)) }
        let run = fixture.run(.open)
        var upcoming = UpcomingTimes()
        // Past times, duplicates and times more than an hour ahead are not kept.
        for seconds in [-1, 30, 10, 10, 20, 90, 4_000] {
            upcoming.add(
                .init(job: run.name, uid: run.key.job, time: time(seconds)),
                after: fixture.now
            )
        }
        // Each call removes up to two times before its bound; the second call leaves 30 behind.
        let taken = [5, 60, 60, 9_000].map { upcoming.take(before: time($0), limit: 2).map(\.time) }
        #expect(taken == [[], [10, 20], [30], [90]].map { $0.map(time) })
        // Edited jobs are also queued once each and taken in batches, so `a` counts once.
        let edited = ["a", "b", "c", "a"].map { ObjectKey(tenant: "t", kind: .job, name: $0) }
        upcoming.markOutdated(edited)
        #expect((1...3).map { _ in upcoming.takeOutdated(limit: 2).count } == [2, 1, 0])
    }

    @Test func `includes every wait except intended ones`() {
        let run = fixture.run(.open)
        // Catch-up runs and shards may wait while the job has a run in progress, except for a shard
        // that any node could take although a slot is free.
        let table: [(cause: Cause, isRunning: Bool, hasFreeSlot: Bool, isExcused: Bool)] = [
            (.after, false, true, false), (.after, false, false, false),
            (.catchUp, true, true, true), (.catchUp, false, true, false),
            (.shard(on: nil), true, false, true), (.shard(on: nil), true, true, false),
            (.shard(on: NodeName("n1")), true, true, true), (.shard(on: nil), false, false, false),
        ]
        for row in table {
            let start = PendingStart(
                id: PendingStartID(1),
                key: run.key,
                name: run.name,
                cause: row.cause,
                notBefore: fixture.now
            )
            var store = ClaimDryRun.Job(cursor: fixture.now, isRunning: row.isRunning)
            store.starts = [.init(start, refusal: nil)]
            var node = fixture.members[0]
            node.load = MemberLoad(running: 1, slots: row.hasFreeSlot ? 8 : 1)
            let waits = JobWaits(
                of: run.name,
                uid: run.key.job,
                Job(spec: NotifierFixture.job),
                store: store,
                nodes: NodeFacts([node]),
                at: fixture.now
            )
            #expect(waits.diagnosis(of: .start(start)).isExpected == row.isExcused, "\(row)")
        }
    }

    @Test func `is attributed to the store once no node has had a session for a while`() {
        var health = StoreHealth()
        let rounds: [Set<String>] = [[], ["n2"], [], [], ["n2"]]
        let isTroubled = rounds.map { living in
            health.record(Leadership(record: nil, liveNodes: living))
            // The limit is 12 ticks, which only two rounds in a row without a session reach.
            for _ in 1...8 { health.tick() }
            return health.failure(of: NodeName("n1")) != nil
        }
        #expect(isTroubled == [false, false, false, true, false])
    }
}
