import StoreFixtures
import Manifests
import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import ClusterSimulator

/// Every node is off for a day; then each instant of that day gets its verdict.
@Suite struct `After all nodes were suspended for a day` {
    private struct Verdicts: Equatable {
        var runs: [Instant] = []
        var skipped: [SkipReason: Int] = [:]
        /// How many skip records there are.
        var rows = 0
    }

    /// Runs a cluster whose nodes are off from 01:02:30 for 24 hours, and then for some minutes
    /// more.
    private func world(_ spec: JobSpec, isPaused: Bool = false, isOnOneHost: Bool = false) -> World
    {
        var setup = Setup()
        setup.isOnOneHost = isOnOneHost
        setup.epoch = Instant(unixSeconds: 1_780_272_000)
        let world = World(seed: 7, setup: setup, mutant: nil)
        world.nodes = (0..<setup.nodes).map { SimulatedNode($0, in: world) }
        let master = SimulatedMaster(world)
        world.master = master
        master.create("slept", Job(spec: spec), uid: UID(Digest(high: 1, low: 2).description))
        for node in world.nodes { node.start() }
        world.run(until: .hours(1) + .minutes(1))
        if isPaused { master.edit("slept") { job, now in job.paused(reason: "", at: now) } }
        // Between two instants, with nothing under way.
        world.run(until: .hours(1) + .minutes(2) + .seconds(30))
        for node in world.nodes { node.losePower() }
        // Tell the checker that the whole cluster is disturbed during this time.
        world.evidence.trouble(nil, from: world.now, to: .hours(25) + .minutes(3))
        world.run(until: .hours(25) + .minutes(2) + .seconds(30))
        for node in world.nodes { node.start() }
        world.run(until: .hours(25) + .minutes(3))
        if isPaused { master.edit("slept") { job, now in job.resumed(at: now) } }
        world.run(until: .hours(25) + .minutes(14))
        Checker(world).run()
        return world
    }

    /// What became of the instants of the day.
    private func verdicts(_ world: World) -> Verdicts {
        let (from, to) = (
            world.instant(.hours(1) + .minutes(2) + .seconds(30)),
            world.instant(.hours(25) + .minutes(2) + .seconds(30))
        )
        var verdicts = Verdicts()
        guard let uid = world.inspector.edits.keys.first else { return verdicts }
        verdicts.runs = world.store.model.runs.map(\.key.scheduledTime).filter {
            from < $0 && $0 <= to
        }
        .sorted()
        for skip in world.store.model.skips(of: uid) where skip.through > from && skip.from < to {
            verdicts.skipped[skip.reason, default: 0] += skip.count
            verdicts.rows += 1
        }
        return verdicts
    }

    private func spec(_ schedule: String, _ misfire: MisfirePolicy) -> JobSpec {
        var behaviour = TaskBehaviour()
        behaviour.longest = 1_000  // A task lasts at most one second.
        var spec = JobSpec(task: .shell(ShellTask(command: behaviour.command)), schedule: schedule)
        spec.misfire = misfire
        return spec
    }

    /// A time counted from the midnight at which the simulation begins.
    private func instant(hour: Int64, minute: Int64 = 0) -> Instant {
        Instant(unixSeconds: 1_780_272_000 + hour * 3_600 + minute * 60)
    }

    @Test func `misfire latest runs once, and records the other minutes as one skip`() {
        let world = world(spec("* * * * *", .latest))
        #expect(world.evidence.violations == [])
        let found = verdicts(world)
        #expect(found.runs.count == 1)
        #expect(found.skipped == [.misfire: 24 * 60 - 1])
        #expect(found.rows == 1)
    }

    @Test func `misfire skip runs none of the missed times`() {
        let world = world(spec("30 * * * *", .skip))
        #expect(world.evidence.violations == [])
        #expect(verdicts(world) == Verdicts(skipped: [.misfire: 24], rows: 1))
    }

    @Test func `all runs the oldest up to its limit, and only those within the window`() {
        // The job misses 24 times, from 01:30 to 24:30.
        let limited = world(spec("30 * * * *", .all(limit: 5)))
        #expect(limited.evidence.violations == [])
        #expect(verdicts(limited).runs == (1...5).map { instant(hour: $0, minute: 30) })
        #expect(verdicts(limited).skipped == [.limit: 19])
        // The nodes return at 25:02:30, so a window of six hours begins with the time 19:30.
        var narrow = spec("30 * * * *", .all(limit: 100))
        narrow.catchUpWindow = .seconds(6 * 3_600)
        let windowed = world(narrow)
        #expect(windowed.evidence.violations == [])
        #expect(verdicts(windowed).runs == (19...24).map { instant(hour: $0, minute: 30) })
        #expect(verdicts(windowed).skipped == [.window: 18])
    }

    @Test func `times that were due during a pause are skipped with the reason paused`() {
        let world = world(spec("30 * * * *", .all(limit: 100)), isPaused: true)
        #expect(world.evidence.violations == [])
        #expect(verdicts(world) == Verdicts(skipped: [.paused: 24], rows: 1))
    }

    @Test
    func `a planned pause skips its start, not its end, and delays backfills, not manual runs`()
        throws
    {
        var setup = Setup()
        setup.epoch = instant(hour: 0)
        setup.nodes = 1
        setup.term = .minutes(2)
        let world = World(seed: 7, setup: setup, mutant: nil)
        world.nodes = [SimulatedNode(0, in: world)]
        let master = SimulatedMaster(world)
        world.master = master
        let uid = UID(Digest(high: 1, low: 2).description)
        var hourly = spec("0 * * * *", .all(limit: 9))
        hourly.overlap = .queue
        master.create("slept", Job(spec: hourly), uid: uid)
        world.nodes[0].start()
        world.run(until: .minutes(5))
        // The pause includes the scheduled time at hour 1, but not the one at hour 3.
        let pause = Pause(reason: "", since: instant(hour: 1), until: instant(hour: 3))
        master.edit("slept") { job, now in job.planning(pause, at: now) }
        world.run(until: .hours(1) + .minutes(5))
        let past = BackfillOrder(job: master.key("slept"), scheduledTimes: [instant(hour: -1)])
        _ = try world.store.model.backfill(
            past,
            id: RequestID("past"),
            author: "",
            at: world.storeClock
        )
        master.startByHand("slept")
        world.run(until: .hours(2) + .minutes(59))
        #expect(world.store.model.runs.map(\.cause) == [.manual(by: "somebody")])
        world.run(until: .hours(4) + .minutes(1))
        // The backfill of hour -1 has waited for the pause to end. Hours 1 and 2 are skipped.
        let scheduled = world.store.model.runs.filter { $0.cause != .manual(by: "somebody") }
        #expect(
            scheduled.map(\.key.scheduledTime).sorted() == [-1, 3, 4].map { instant(hour: $0) }
        )
        let skips = world.store.model.skips(of: uid)
        #expect(skips.allSatisfy { $0.reason == .paused } && skips.map(\.count).reduce(0, +) == 2)
    }

    @Test func `store_loss skip still runs the latest time if the nodes were off, not the store`() {
        var spec = spec("30 * * * *", .latest)
        spec.storeLoss = .skip
        let world = world(spec)
        #expect(world.evidence.violations == [])
        let found = verdicts(world)
        // No node has seen the store fail, so the usual catch-up applies.
        #expect(found.runs == [instant(hour: 24, minute: 30)])
        #expect(found.skipped == [.misfire: 23])
    }

    @Test
    func `the latest time runs on one host too, where the store knows that the processes are gone`()
    {
        let world = world(spec("*/10 * * * *", .latest), isOnOneHost: true)
        #expect(world.evidence.violations == [])
        #expect(verdicts(world).runs.count == 1)
    }
}
