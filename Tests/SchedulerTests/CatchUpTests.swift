import LockLease
import Scheduler
import Testing
import Vocabulary

/// Missed runs: the rate at which they are caught up, and what happens after a day's suspend.
///
/// `at` hands a node an event at that second, and returns its actions as text. By default a job is
/// created at 1 and due every 10 s. `claim c1: job 1→10 +10` moves its cursor from 1 to 10 and runs
/// 10; `wake 11` asks to be woken then. `-1..80×8` skips eight times, and `!` marks a catch-up.
@Suite struct `Catching up` {
    private func settings(rate: Int) -> SchedulerSettings {
        var settings = SchedulerSettings()
        settings.catchUpRate = rate
        return settings
    }

    private func time(_ seconds: Double) -> Instant { Transcript.instant(seconds) }

    @Test func `follows the catch-up rate, in bursts of one second's runs`() {
        var node = Transcript.node(slots: 100, settings: settings(rate: 4))
        let all = Transcript.entry { $0.spec.misfire = .all(limit: 100) }
        _ = node.at(1, .put([all]))
        let first = node.at(95, .deadlineReached)
        #expect(first == "claim c1: job 1→40 +10! +20! +30! +40!; wake 96")
        #expect(node.at(95.01, won: "c1").hasPrefix("start job 10; "))
        #expect(!node.at(95.2, .deadlineReached).contains("claim"))
        // At four runs a second, the next one is allowed 250 ms after the first burst.
        let second = node.at(95.252, .deadlineReached)
        #expect(second.hasPrefix("claim c2: job 40→50 +50!"), "\(second)")
        // By 97 there are new permits, so the catch-up continues with the run of 60.
        _ = node.at(95.26, won: "c2")
        _ = node.at(97, .deadlineReached)
        let last = node.at(97.01, won: "c3")
        #expect(node.plan("c3")?.items.count == 1 && last.contains("start job 60"), "\(last)")
    }

    @Test func `yields to runs that are on time`() {
        var node = Transcript.node(slots: 100, settings: settings(rate: 1))
        let all = Transcript.entry("a-late") { $0.spec.misfire = .all(limit: 100) }
        let latest = Transcript.entry("b-late") { $0.spec.misfire = .latest }
        let punctual = Transcript.entry("punctual", every: 5, created: 93)
        _ = node.at(1, .put([all, latest, punctual]))
        let line = node.at(95, .deadlineReached)
        #expect(line.hasPrefix("claim c1: punctual 93→95 +95, a-late"), "\(line)")
        #expect(line.contains("b-late 1→90 -1..80×8 misfire +90"), "\(line)")
        // `a-late` counts as waiting for the rate limit only once its claim has been answered.
        #expect(node.machine.status.catchingUp == 0)
        _ = node.at(95.01, won: "c1")
        #expect(node.machine.status.catchingUp == 1)
        #expect(node.at(100, .deadlineReached).contains("claim c2: b-late 90→100 +100, punctual"))
    }

    @Test func `skips without a permit`() {
        var node = Transcript.node(slots: 0, settings: settings(rate: 1))
        _ = node.at(1, .put([Transcript.entry { $0.spec.misfire = .skip }]))
        let line = node.at(95, .deadlineReached)
        #expect(line.hasPrefix("claim c1: job 1→80 -1..80×8 misfire"), "\(line)")
    }

    @Test func `is left to the node that began it, while that node makes progress`() {
        var second = Transcript.node(1, of: 2)
        let uid = UID("job")
        _ = second.at(1, .put([Transcript.entry(created: -500)]))
        _ = second.at(1.01, .cursors([uid: time(-400)]))
        let read = second.at(1.5, .deadlineReached)
        #expect(read.hasPrefix("read job"), "\(read)")
        // The cursor has moved, so this second-ranked node waits another 250 ms plus jitter.
        let wait = second.at(1.51, .cursors([uid: time(-350)]))
        #expect(wait.hasPrefix("wake 1.7") || wait.hasPrefix("wake 1.8"), "\(wait)")
        #expect(second.at(1.9, .deadlineReached).hasPrefix("read job"))
        // It made no progress, so another node has to.
        #expect(second.at(1.91, .cursors([uid: time(-350)])).hasPrefix("claim c1: job -350"))
    }

    @Test func `of several runs is left to the first-ranked node until it dies or passes`() {
        let uid = UID("job")
        let names = (0..<2).map { NodeName("node-\($0)") }
        let ranked = VirtualShard(of: uid).ranked(names)
        // The second-ranked node, which has seen the missed times and waits a minute for the first.
        func second() -> Transcript {
            var second = Transcript.node(1, of: 2)
            let all = Transcript.entry(created: -500) { $0.spec.misfire = .all(limit: 3) }
            _ = second.at(1, .put([all]))
            #expect(second.at(1.01, .cursors([uid: time(-400)])) == "wake 61.010")
            return second
        }
        // It waits another minute if the cursor has moved, and claims once the cursor stands still.
        var patient = second()
        #expect(patient.at(61.02, .deadlineReached).hasPrefix("read job"))
        #expect(patient.at(61.03, .cursors([uid: time(-390)])) == "wake 121.030")
        _ = patient.at(121.04, .deadlineReached)
        #expect(patient.at(121.05, .cursors([uid: time(-390)])).hasPrefix("claim c1: job -390"))
        // It claims at once if the first-ranked node is gone, or reports that it passes.
        var alone = second()
        let line = alone.at(3, .members([Candidate(name: ranked[1])]))
        #expect(line.hasPrefix("claim c1: job -400"), "\(line)")
        var next = second()
        let note = VirtualShardProgressReport(shard: VirtualShard(of: uid), through: time(1))
        #expect(next.at(3, .passed([note], by: ranked[0])).hasPrefix("claim c1: job -400"))
    }

    /// The cursor is at -400, so only a pause since -400 covers all the missed times.
    ///
    /// With the later pause, the node waits its 60 s for the first-ranked one (`isPatient`).
    @Test(arguments: [(pausedSince: -400.0, isPatient: false), (-390, true)])
    func `of a pause does not wait for the first-ranked node`(since: Double, isPatient: Bool) {
        var second = Transcript.node(1, of: 2)
        let all = Transcript.entry(created: -500) { job in
            job.spec.misfire = .all(limit: 3)
            job.pause = Pause(reason: "", since: time(since), until: time(0.5))
        }
        _ = second.at(1, .put([all]))
        let line = second.at(1.01, .cursors([UID("job"): time(-400)]))
        #expect(line.hasPrefix(isPatient ? "wake 61.010" : "wake 1."), "\(line)")
    }

    @Test func `treats a forward clock jump as a suspend, and repeats nothing on a jump back`() {
        var node = Transcript.node()
        _ = node.at(1, .put([Transcript.entry()]))
        _ = node.at(10, .deadlineReached)
        _ = node.at(10.02, won: "c1")
        node.clockOffset = .seconds(3_600)
        // Nothing is claimed until there has been time to compare the clock with the other nodes'.
        #expect(!node.at(15, .deadlineReached).contains("claim"))
        _ = node.at(20, .deadlineReached)
        let line = node.at(20.01, .cursors([UID("job"): time(10)]))
        #expect(line.hasPrefix("claim c2: job 10→3620 -10..3610×360 misfire +3620"), "\(line)")
        _ = node.at(20.02, won: "c2")
        node.clockOffset = .zero
        #expect(!node.at(25, .deadlineReached).contains("claim"))
        // Times up to 3620 were decided before the jump back, so the next one is 3630.
        #expect(node.at(3_609, .deadlineReached) == "wake 3630")
    }

    // MARK: A day

    private struct SuspendCase {
        let misfire: MisfirePolicy
        var storeLoss = StoreLossPolicy.hold
        var window = Duration.seconds(90_000)
        let runs: Int
        let skips: [SkipReason: Int]
    }

    /// Of 24 hourly instants the newest lies 46 minutes back when the nodes wake up.
    private static let suspendCases: [SuspendCase] = [
        SuspendCase(misfire: .latest, runs: 1, skips: [.misfire: 23]),
        SuspendCase(misfire: .skip, runs: 0, skips: [.misfire: 24]),
        SuspendCase(misfire: .all(limit: 5), runs: 5, skips: [.limit: 19]),
        SuspendCase(misfire: .all(limit: 100), runs: 24, skips: [:]),
        SuspendCase(
            misfire: .all(limit: 100),
            window: .seconds(7_200),
            runs: 2,
            skips: [.window: 22]
        ),
        SuspendCase(misfire: .latest, window: .seconds(60), runs: 0, skips: [.window: 24]),
        // A suspended node has no valid store session, which counts as an outage of the store.
        SuspendCase(misfire: .latest, storeLoss: .skip, runs: 0, skips: [.store: 24]),
        SuspendCase(misfire: .all(limit: 100), storeLoss: .skip, runs: 0, skips: [.store: 24]),
    ]

    @Test(arguments: [1, 3])
    func `gives a verdict to every scheduled time of a day-long suspend`(_ nodes: Int) {
        var fleet = Fleet(nodes: nodes, seed: 11)
        for (number, expected) in Self.suspendCases.enumerated() {
            fleet.edit(UID("hourly-\(number)"), period: 3_600, isPaused: false) {
                $0.misfire = expected.misfire
                $0.storeLoss = expected.storeLoss
                $0.catchUpWindow = expected.window
            }
        }
        fleet.edit(UID("minutely"), period: 60, isPaused: false) {
            $0.misfire = .all(limit: 10_000)
        }
        fleet.run(until: 5_000)
        let day: Int64 = 86_400_000
        for index in 0..<nodes { fleet.stall(index, for: day) }
        fleet.run(until: day + 5_000)
        // The nodes have been suspended until now.
        #expect(fleet.starts.isEmpty)
        fleet.run(until: day + 300_000)
        for (number, expected) in Self.suspendCases.enumerated() {
            let row = fleet.store.jobs[UID("hourly-\(number)")]
            let runs = row?.runs.count ?? 0
            var skips: [SkipReason: Int] = [:]
            for range in row?.skips ?? [] { skips[range.reason, default: 0] += range.count }
            #expect(runs == expected.runs && skips == expected.skips, "\(expected)")
        }
        let minutely = fleet.store.jobs[UID("minutely")]
        #expect((minutely?.runs.count ?? 0) >= 1_440 && minutely?.skips.isEmpty == true)
        let startCount = fleet.lateness.count
        #expect(fleet.starts.count == startCount && fleet.starts.values.allSatisfy { $0 == 1 })
        #expect(fleet.violations + fleet.store.faults == [])
        #expect(Judge.faults(in: fleet) == [])
    }
}
