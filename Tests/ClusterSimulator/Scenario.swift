// One seed: its cluster, its faults, and what must hold during and after them.

internal import Vocabulary

/// The result of a scenario.
package struct ScenarioOutcome: Equatable, Sendable {
    /// The invariants that were violated, in the order in which that was found.
    package var violations: [Violation]
    /// The same for the same scenario, always.
    package var trace: UInt64
    package var troubles: [Trouble]
    package var events: Int
    package var jobs: Int
    package var starts: Int
    package var claims: Int
    package var wonClaims: Int
    /// Virtual time, without that in which everything was down, in milliseconds.
    package var milliseconds: Int64
    /// Executions that overlapped because the older one's node was cut off, stopped or dead.
    package var unfencedOverlaps: Int
    /// Starts that a restored store allowed once more before any node could notice.
    package var repeatsAfterRollback: Int
    /// Alerts that have reached a channel, and the times that the list was compared with the truth.
    package var alerts: (arrived: Int, compared: Int) { (arrivals, comparisons) }
    var arrivals: Int
    var comparisons: Int
    /// Orders of a person that have changed a chain.
    package var repairs: Int
    /// Timers whose task has begun.
    package var timers: Int
    /// The last lines before and after the first violation, if they were asked for.
    package var timeline: [String]
}

/// A whole cluster, its faults and its checks, all from one seed.
///
/// Nodes are the product's cores, the store is the model that every back end is compared with;
/// network, clocks, processes and tasks are simulated. contributing/simulation.md says what is
/// checked.
package struct Scenario: Sendable {
    package let seed: UInt64
    package let troubles: [Trouble]
    package let mutant: Mutant?
    private let setup: Setup
    private let hours: Int64?

    /// - Parameters:
    ///   - seed: Decides everything.
    ///   - troubles: Which troubles; otherwise drawn, about a quarter of all.
    ///   - mutant: A mistake on purpose.
    ///   - hours: How long troubles go on; otherwise drawn, up to four hours.
    package init(
        seed: UInt64,
        troubles: [Trouble]? = nil,
        mutant: Mutant? = nil,
        hours: Int64? = nil
    ) {
        var chance = SeededGenerator(seed: seed ^ 0x0C1A_57E4_0C1A_57E4)
        func draw(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &chance) }
        var setup = Setup()
        // Troubles that were added later take no numbers from `chance`, so that every seed still
        // draws the older troubles that it is known for.
        let isAddedLater = {
            [
                Trouble.masterClock, .flows, .quickRetries, .alerts, .repairs, .timers, .settings,
                .outages,
            ]
            .contains($0)
        }
        // A blackout is drawn for one seed in 30, and each other older trouble for one in 4.
        var drawn = Trouble.allCases.filter { trouble in
            !isAddedLater(trouble) && draw(0...(trouble == .blackout ? 29 : 3)) == 0
        }
        // These are drawn from hashes of the seed instead; the constants only keep them apart.
        if SeededGenerator.mixed(seed ^ 0x3A57_E4C1) % 4 == 0 { drawn.append(.masterClock) }
        if SeededGenerator.mixed(seed ^ 0xF10E) % 3 == 0 { drawn.append(.flows) }
        if SeededGenerator.mixed(seed ^ 0x9E7A) % 4 == 0 { drawn.append(.quickRetries) }
        setup.troubles = troubles ?? drawn
        setup.epoch = Self.beginnings[draw(0...Self.beginnings.count - 1)]
            .advanced(by: .seconds(draw(-3 * 3_600...0)))
        setup.nodes = [5, 5, 5, 3, 2, 1][draw(0...5)]
        setup.term = [10_000, 30_000, 60_000, 60_000, 60_000, 120_000][draw(0...5)]
        setup.isOnOneHost = draw(0...3) == 0
        setup.jobs = draw(10...40)
        if setup.has(.narrow) { setup.slots = draw(1...4) }
        setup.length = hours.map { Int64.hours($0) } ?? Int64.minutes(Int64(draw(30...240)))
        self.seed = seed
        self.troubles = setup.troubles
        self.mutant = mutant
        self.setup = setup
        self.hours = hours
    }

    /// The scenario of `seed` with notifiers, and only the faults that the alert checks support.
    package static func withAlerts(seed: UInt64, mutant: Mutant? = nil, hours: Int64? = nil) -> Self
    {
        let troubles = Self(seed: seed).troubles.filter { !Trouble.beyondAlerts.contains($0) }
        return Self(seed: seed, troubles: troubles + [.alerts], mutant: mutant, hours: hours)
    }

    /// The scenario of `seed` with the extra workload `adding`: `repairs`, `timers` or `settings`.
    package init(seed: UInt64, adding trouble: Trouble, mutant: Mutant? = nil, hours: Int64? = nil)
    {
        // A store that forgets commits forgets orders that the checker has seen.
        let troubles = Self(seed: seed).troubles.filter { ![.rollback, .failover].contains($0) }
        self.init(seed: seed, troubles: troubles + [trouble], mutant: mutant, hours: hours)
    }

    /// Days on which clocks change somewhere, and days like any other.
    private static let beginnings: [Instant] = [
        Instant(unixSeconds: 1_774_746_000),  // 2026-03-29T01:00Z: Berlin goes forward
        Instant(unixSeconds: 1_792_890_000),  // 2026-10-25T01:00Z: Berlin goes back
        Instant(unixSeconds: 1_772_953_200),  // 2026-03-08T07:00Z: New York goes forward
        Instant(unixSeconds: 1_793_512_800),  // 2026-11-01T06:00Z: New York goes back
        Instant(unixSeconds: 1_791_041_400),  // 2026-10-03T15:30Z: Lord Howe goes forward
        Instant(unixSeconds: 1_775_314_800),  // 2026-04-04T15:00Z: Lord Howe goes back
        Instant(unixSeconds: 1_780_272_000),  // 2026-06-01T00:00Z
        Instant(unixSeconds: 1_798_758_000),  // 2026-12-31T23:00Z
    ]

    /// The command that reproduces this scenario.
    package var command: String {
        let words = troubles.map(\.rawValue).joined(separator: ",")
        let mistake = mutant.map { " --mutant \($0.rawValue)" } ?? ""
        let length = hours.map { " --hours \($0)" } ?? ""
        let list = words.isEmpty ? "none" : words
        return "simulate-cluster --seed \(seed) --troubles \(list)\(mistake)\(length)"
    }

    /// Runs it from beginning to end; with `recordsTimeline` it also writes down a timeline.
    ///
    /// `limit`: The virtual time at which it stops without the final checks, if faults still last.
    package func run(recordsTimeline: Bool = false, until limit: Int64 = .max) -> ScenarioOutcome {
        let world = World(seed: seed, setup: setup, mutant: mutant)
        if recordsTimeline { world.lines = [] }
        world.nodes = (0..<setup.nodes).map { SimulatedNode($0, in: world) }
        world.makeJobs()
        if setup.has(.settings) { world.makeCalendarAndBacklog() }
        if setup.has(.flows) { world.makeFlows() }
        if setup.has(.repairs) { world.repairing = Repairing(world) }
        if setup.has(.timers) { world.timerClients = TimerClients(world) }
        // Masters and nodes of a new cluster need a moment to find each other.
        world.evidence.trouble(nil, from: 0, to: setup.term)
        if setup.has(.alerts) { world.alerting = Alerting(world) }
        for node in world.nodes { node.start() }
        let injector = FaultInjector(world, until: setup.length)
        let pause: ClosedRange<Int64> =
            setup.has(.edits) ? .seconds(1)...Int64.seconds(20) : .seconds(20)...Int64.minutes(8)
        world.keepBusy(every: pause, until: setup.length)
        // Run ten minutes at a time, so that alerts are checked and a violation ends the run early.
        var step: Int64 = 0
        while step < setup.length, world.evidence.violations.isEmpty {
            step = min(setup.length, step + .minutes(10))
            world.run(until: step)
            world.alerting.map { AlertChecker($0).checkStanding() }
            if step >= limit { return outcome(of: world) }
        }
        if world.evidence.violations.isEmpty {
            injector.heal()
            // A node that is new to a dead one takes its runs over after six minutes.
            world.run(until: world.now + setup.term * 8 + .minutes(7))
            Checker(world).run()
            world.alerting?.finish()
            world.timerClients?.finish()
            if let graph = world.repairing?.graph { world.repairing?.checker.finish(graph) }
        }
        return outcome(of: world)
    }

    private func outcome(of world: World) -> ScenarioOutcome {
        let evidence = world.evidence
        return ScenarioOutcome(
            violations: evidence.violations,
            trace: world.trace,
            troubles: troubles,
            events: world.events,
            jobs: world.master?.names.count ?? 0,
            starts: evidence.starts.count,
            claims: evidence.claims,
            wonClaims: evidence.wonClaims,
            milliseconds: max(0, world.now - evidence.blackout),
            unfencedOverlaps: evidence.unfencedOverlaps,
            repeatsAfterRollback: evidence.repeatsAfterRollback,
            arrivals: world.alerting?.arrivals.count ?? 0,
            comparisons: world.alerting?.comparisons ?? 0,
            repairs: world.repairing?.checker.repairs ?? 0,
            timers: world.timerClients?.starts.count ?? 0,
            timeline: timeline(of: world)
        )
    }

    /// What happened around the first violation, to its subject and to all.
    private func timeline(of world: World) -> [String] {
        guard let lines = world.lines, let first = world.evidence.violations.first else {
            return []
        }
        let job = world.inspector.edits.values.first { $0.last?.key.name == first.subject }
        var words = [first.subject] + (job?.last.map { [$0.key.name] } ?? [])
        // Violations of repairs (R1, R2, …) begin "at TIME"; follow that time through all jobs.
        if first.invariant.hasPrefix("R") { words = [String(first.text.split(separator: " ")[1])] }
        // Whether a line names one of `words`, ignoring its sender (" from n…") and a leading
        // "WORD starts".
        func isAboutSubject(_ text: String) -> Bool {
            let text = text.split(separator: " from n")[0]
            return words.contains { word in
                let isNamedInside = text.contains("\(word) ") && !text.hasPrefix("\(word) starts")
                return isNamedInside || text.hasSuffix(word) || text.contains("\(word):")
            }
        }
        // Whether a line names no job (`job-…`, `step-…`), and is not a "… gets …" line.
        func isAboutCluster(_ text: String) -> Bool {
            !["job-", "step-", " gets "].contains { text.contains($0) }
        }
        // Show the last 20 and 30 lines of the two kinds, up to a minute after the violation.
        let before = lines.indices.filter { lines[$0].at <= first.at + 60_000 }
        let near =
            before.filter { isAboutSubject(lines[$0].text) }.suffix(20)
            + before.filter { isAboutCluster(lines[$0].text) }.suffix(30)
        return Set(near).sorted().map { "  \(world.instant(lines[$0].at)) \(lines[$0].text)" }
    }
}
