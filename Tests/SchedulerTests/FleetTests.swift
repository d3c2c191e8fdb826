import LockLease
import Scheduler
import TestSupport
import Testing
import Vocabulary

/// Times and lateness are in milliseconds; the periods of jobs are in seconds.
@Suite struct `A fleet of schedulers` {
    private func fleet(_ count: Int, seed: UInt64, jobs periods: [Int64]) -> Fleet {
        var fleet = Fleet(nodes: count, seed: seed)
        for (number, period) in periods.enumerated() {
            fleet.edit(UID("plain-\(number)"), period: period, isPaused: false) { _ in }
        }
        return fleet
    }

    @Test func `without faults writes once per run, starts at once and reads nothing`() {
        var fleet = fleet(6, seed: 1, jobs: (0..<40).map { [1, 2, 5, 10][$0 % 4] })
        // The first five seconds are a warm-up, whose counts are subtracted below.
        fleet.run(until: 5_000)
        let (wins, losses, reads) = (fleet.store.wins, fleet.store.losses, fleet.reads)
        let runs = fleet.starts.count
        fleet.lateness = []
        fleet.run(until: 65_000)
        let ran = fleet.starts.count - runs
        // Ten jobs of each period are due 10 × (60 + 30 + 12 + 6) = 1,080 times in a minute.
        #expect(ran >= 1_070)
        let writes = fleet.store.wins - wins + fleet.store.losses - losses
        #expect(Double(writes) <= 1.2 * Double(ran), "\(writes) writes for \(ran) runs")
        #expect(fleet.reads == reads)
        #expect((fleet.lateness.max() ?? 0) <= 60)
        #expect(fleet.violations + fleet.store.faults == [])
        #expect(Judge.faults(in: fleet) == [])
    }

    @Test func `wakes an idle node once a second, however busy it was before`() {
        var fleet = fleet(3, seed: 1, jobs: [3_600])
        // Keep the nodes busy with 50 manual starts, and count wake-ups only in the second minute.
        for number in Int64(1)...50 {
            fleet.run(until: number * 700)
            fleet.pendingStart(UID("plain-0"), number: number)
        }
        fleet.run(until: 60_000)
        fleet.wakes = 0
        fleet.run(until: 120_000)
        // Three nodes for 60 seconds.
        #expect(fleet.wakes == 3 * 60)
    }

    @Test func `takes over within a second from a dead node that is believed alive`() {
        for seed in UInt64(0)..<20 {
            var fleet = fleet(4, seed: seed, jobs: Array(repeating: 1, count: 24))
            fleet.run(until: 4_990)
            // Node 0 stops just before the jobs are due at second 5, and nobody is told.
            fleet.stall(0, for: 60_000)
            fleet.lateness = []
            fleet.run(until: 9_500)
            #expect((fleet.lateness.max() ?? .max) < 1_000, "seed \(seed)")
            // Each job is due five times in this span; the last time may not have started yet.
            let due = 24 * 5
            #expect(fleet.lateness.count >= due - 24, "seed \(seed): \(fleet.lateness.count)")
            #expect(fleet.starts.values.allSatisfy { $0 == 1 }, "seed \(seed)")
        }
    }

    @Test func `loses nothing when a dead node's announcement was wrong`() {
        var fleet = fleet(3, seed: 4, jobs: [1])
        fleet.edit(UID("rare"), period: 3_600, isPaused: false) { _ in }
        fleet.run(until: 2_000)
        // 2001-09-09T02:00:00Z, the full hour, is 800 seconds after the beginning.
        fleet.run(until: 799_900)
        let shard = VirtualShard(of: UID("rare"))
        let ranked = shard.ranked((0..<3).map { Fleet.name($0) })
        let first = (0..<3).first { Fleet.name($0) == ranked[0] } ?? 0
        fleet.stall(first, for: 400)
        fleet.run(until: 800_010)
        // The first-ranked node has stalled before its claim. The others are told that it has
        // decided the time, and it then dies.
        let lie = VirtualShardProgressReport(shard: shard, through: Fleet.instant(800_000))
        for other in 0..<3 where other != first { fleet.handle(.settled([lie]), on: other) }
        fleet.crash(first, in: 0, for: 1_000_000)
        fleet.run(until: 806_000)
        let run = RunKey(job: UID("rare"), scheduledTime: Fleet.instant(800_000))
        #expect(fleet.starts[run] == 1)
    }

    @Test func `runs each pending start once`() {
        for seed in UInt64(0)..<30 {
            var fleet = fleet(4, seed: seed, jobs: [7])
            // These are the percentages of store calls whose outcome the node does not learn.
            fleet.faults.unknownAfter = 20
            fleet.faults.unknownBefore = 10
            for number in Int64(1)...20 {
                fleet.run(until: number * 500)
                fleet.pendingStart(UID("plain-0"), number: number)
            }
            fleet.run(until: 30_000)
            #expect(fleet.store.pendingStarts.isEmpty, "seed \(seed)")
            #expect(fleet.store.startRuns.values.allSatisfy { $0 == 1 }, "seed \(seed)")
            #expect(fleet.starts.values.allSatisfy { $0 == 1 }, "seed \(seed)")
            #expect(fleet.violations == [], "seed \(seed)")
        }
    }

    @Test(.tags(.randomized))
    func `starts nothing twice and decides each scheduled time once under faults`() {
        for seed in UInt64(0)..<200 {
            let fleet = runWithFaults(seed)
            let doubles = fleet.starts.filter { $0.value != 1 }
            #expect(doubles.isEmpty, "seed \(seed)")
            #expect(fleet.violations.prefix(3) == [], "seed \(seed)")
            #expect(fleet.store.faults.prefix(3) == [], "seed \(seed)")
            #expect(Judge.faults(in: fleet).prefix(3) == [], "seed \(seed)")
            // A machine that spins would be woken a thousand times a second.
            let perSecond = fleet.wakes / fleet.nodes.count / 90  // It ran for 90 seconds.
            #expect(perSecond < 100, "seed \(seed): \(perSecond) wake-ups a second")
        }
    }

    @Test func `is deterministic for a given seed`() {
        for seed in UInt64(3)..<6 {
            let (one, other) = (runWithFaults(seed), runWithFaults(seed))
            #expect(one.trace == other.trace)
            #expect(one.starts == other.starts)
            #expect(one.reads == other.reads)
        }
        #expect(runWithFaults(3).trace != runWithFaults(4).trace)
    }

    /// Runs a minute of faults, edits and outages, then thirty seconds without new ones.
    private func runWithFaults(_ seed: UInt64) -> Fleet {
        var random = SeededGenerator(seed: seed &* 7_919 &+ 1)
        func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &random) }
        var faults = FleetFaults()
        faults.refused = Int(draw(0...10))
        faults.unknownBefore = Int(draw(0...10))
        faults.unknownAfter = Int(draw(0...10))
        faults.readsFailed = Int(draw(0...10))
        faults.notesLost = Int(draw(0...100))
        faults.noteDelay = [10, 100, 2_000][Int(draw(0...2))]
        faults.clockOffset = [0, 50, 400][Int(draw(0...2))]
        var fleet = Fleet(nodes: Int(draw(2...5)), seed: seed, faults: faults)
        for number in 0..<6 { change(&fleet, number, &random) }
        for _ in 0..<draw(0...2) {
            let victim = Int(draw(0...Int64(fleet.nodes.count - 1)))
            fleet.crash(victim, in: draw(2_000...50_000), for: draw(200...20_000))
        }
        if draw(0...2) == 0 {
            let start = draw(5_000...30_000)
            fleet.outage = start...(start + draw(100...25_000))
        }
        var time: Int64 = 0
        while time < 60_000 {
            time += draw(500...6_000)
            fleet.run(until: min(time, 60_000))
            switch draw(0...7) {
            case 0:
                fleet.stall(Int(draw(0...Int64(fleet.nodes.count - 1))), for: draw(100...20_000))
            case 1...4: change(&fleet, Int(draw(0...5)), &random)
            case 5:
                setClockOffset(
                    &fleet,
                    Int(draw(0...Int64(fleet.nodes.count - 1))),
                    draw(-40_000...40_000)
                )
            default: break
            }
        }
        fleet.faults = FleetFaults()
        for index in fleet.nodes.indices { fleet.nodes[index].offset = 0 }
        fleet.run(until: 90_000)
        return fleet
    }

    private func setClockOffset(_ fleet: inout Fleet, _ index: Int, _ offset: Int64) {
        fleet.nodes[index].offset = offset
    }

    /// Makes or changes one of the jobs; now and then pauses or deletes it.
    private func change(_ fleet: inout Fleet, _ number: Int, _ random: inout SeededGenerator) {
        func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &random) }
        let uid = UID("plain-\(number)")
        let isOld = fleet.store.jobs[uid] != nil
        guard fleet.store.jobs[uid]?.deletedAt == nil else { return }
        if isOld, draw(0...19) == 0 { return fleet.delete(uid) }
        let periods: [Int64?] = [1, 2, 3, 7, 20, nil]
        let period = periods[Int(draw(0...5))]
        let misfires: [MisfirePolicy] = [.latest, .skip, .all(limit: 3), .all(limit: 100)]
        let misfire = misfires[Int(draw(0...3))]
        let isPaused = isOld && draw(0...3) == 0
        let onlyEven = draw(0...4) == 0
        let isSkipping = draw(0...3) == 0
        let routes: [RoutePolicy] = [.spread, .spread, .sticky, .roundRobin, .leastLoaded]
        let route = routes[Int(draw(0...4))]
        fleet.edit(uid, period: period, isPaused: isPaused) { spec in
            spec.misfire = misfire
            spec.startDeadline = .seconds(8)
            spec.selector.tags = onlyEven ? ["even": "true"] : [:]
            spec.storeLoss = isSkipping ? .skip : .hold
            spec.route = route
        }
    }
}

/// Derives each job's scheduled times from its edits alone, and checks their runs and skips.
enum Judge {
    static func faults(in fleet: Fleet) -> [String] {
        fleet.store.jobs.sorted { $0.key < $1.key }.flatMap { faults(of: $0.key, $0.value, fleet) }
    }

    private static func faults(
        of uid: UID,
        _ row: FleetStore.JobRow,
        _ fleet: Fleet
    ) -> [String] {
        var faults: [String] = []
        let due = due(of: row, through: row.cursor)
        let runs = Set(row.runs.map(\.instant))
        if runs.count != row.runs.count { faults.append("\(uid): a run was claimed twice") }
        for (instant, isPaused) in due {
            let ranges = row.skips.filter { $0.from < instant && instant <= $0.through }
            let count = ranges.count + (runs.contains(instant) ? 1 : 0)
            if count != 1 { faults.append("\(uid): \(instant) has \(count) verdicts") }
            if ranges.contains(where: { ($0.reason == .paused) != isPaused }) {
                faults.append("\(uid): \(instant) paused: \(isPaused)")
            }
            // A clock that is ahead may claim an instant just before the pause that covers it.
            let isEarly = row.runs.contains {
                $0.instant == instant && $0.claimedAt < instant
                    && isDue(instant, in: row, by: $0.claimedAt)
            }
            if isPaused, runs.contains(instant), !isEarly {
                faults.append("\(uid): \(instant) ran in a pause")
            }
        }
        for skip in row.skips {
            let count = due.filter { skip.from < $0.instant && $0.instant <= skip.through }.count
            if count != skip.count { faults.append("\(uid): \(skip) holds \(count)") }
        }
        let instants = Set(due.map(\.instant))
        for run in row.runs where !instants.contains(run.instant) {
            // A clock that is ahead may claim an instant just before an edit does away with it.
            if run.claimedAt < run.instant, isDue(run.instant, in: row, by: run.claimedAt) {
                continue
            }
            faults.append("\(uid): \(run.instant) was never due")
        }
        guard row.deletedAt == nil, row.entry.job.pause == nil else { return faults }
        // Every time of an active job that is at least two seconds old must have been decided.
        let late = Fleet.instant(fleet.now - 2_000)
        if let open = self.due(of: row, through: late).first(where: { $0.instant > row.cursor }) {
            faults.append("\(uid): \(open.instant) has no verdict yet")
        }
        return faults
    }

    /// Whether the edit in force at `moment` said that `instant` would be due.
    private static func isDue(
        _ instant: Instant,
        in row: FleetStore.JobRow,
        by moment: Instant
    ) -> Bool {
        // An edit in the claim's millisecond may have come before or after it, so try both.
        let edits = [row.edits.last { $0.at <= moment }, row.edits.last { $0.at < moment }]
        return edits.contains { edit in
            guard let edit, !edit.isPaused, let period = edit.period else { return false }
            return instant.unixSeconds % period == 0
        }
    }

    /// The scheduled times up to `end`, each according to the edit that was in force then.
    private static func due(
        of row: FleetStore.JobRow,
        through end: Instant
    ) -> [(instant: Instant, isPaused: Bool)] {
        guard let first = row.edits.first?.at, first < end else { return [] }
        var due: [(Instant, Bool)] = []
        for second in (first.unixSeconds + 1)...max(first.unixSeconds + 1, end.unixSeconds) {
            let instant = Instant(unixSeconds: second)
            // An edit applies only to times strictly after it.
            guard instant <= end, let edit = row.edits.last(where: { $0.at < instant }),
                let period = edit.period, second % period == 0
            else { continue }
            due.append((instant, edit.isPaused))
        }
        return due
    }
}
