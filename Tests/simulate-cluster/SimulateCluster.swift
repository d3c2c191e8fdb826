// Runs simulated clusters under many seeds, under one seed, or with injected bugs.

internal import ClusterSimulator
internal import Glibc

/// The `simulate-cluster` command.
///
/// - `[--seeds COUNT] [--from SEED] [--troubles WORD,…] [--mutant WORD] [--hours N]` runs scenarios
///   whose faults each seed draws. A mutant is an injected bug.
/// - `--seed SEED …` runs one scenario and prints its trace.
/// - `--troubles drawn,alerts` adds notifiers to the drawn faults, `drawn,repairs` a chain that is
///   repaired, and `drawn,timers` timers; `drawn,settings` edits every field of schedules.
/// - `mutants [COUNT] [WORD…]` counts the seeds that are needed to detect each injected bug.
/// - `judge [COUNT]` compares the reported problems with the facts, under each lasting fault.
@main
struct SimulateCluster {
    static func main() async {
        var words = Array(CommandLine.arguments.dropFirst())
        if words.first == "mutants" {
            words.removeFirst()
            let named = words.compactMap(Mutant.init)
            let limit = words.first.flatMap { UInt64($0) }
            return await runGate(named.isEmpty ? Mutant.allCases : named, limit: limit)
        }
        if words.first == "judge" {
            return runJudge(seeds: words.last.flatMap { UInt64($0) } ?? 20)
        }
        var options: [String: String] = [:]
        while words.count >= 2, words[0].hasPrefix("--") {
            options[String(words[0].dropFirst(2))] = words[1]
            words.removeFirst(2)
        }
        guard words.isEmpty else { return fail("unknown word \(words[0])") }
        // `nil` lets each seed draw its troubles.
        var troubles: [Trouble]?
        let list = options["troubles"]
        // As in `drawn,timers`, one trouble may be added to those that the seed draws.
        let added = Trouble.allCases.first { list == "drawn,\($0.rawValue)" }
        if let list, list != "drawn", added == nil {
            troubles = []
            for word in list.split(separator: ",") where word != "none" {
                guard let trouble = Trouble(rawValue: String(word)) else {
                    return fail("no such trouble: \(word)")
                }
                troubles?.append(trouble)
            }
        }
        var mutant: Mutant?
        if let word = options["mutant"] {
            mutant = Mutant(rawValue: word)
            guard mutant != nil else { return fail("no such mutant: \(word)") }
        }
        let hours = options["hours"].flatMap { Int64($0) }
        let make = { @Sendable [troubles, mutant] (seed: UInt64) in
            switch added {
            case .alerts: Scenario.withAlerts(seed: seed, mutant: mutant, hours: hours)
            case let added?: Scenario(seed: seed, adding: added, mutant: mutant, hours: hours)
            case nil: Scenario(seed: seed, troubles: troubles, mutant: mutant, hours: hours)
            }
        }
        if let seed = options["seed"].flatMap({ UInt64($0) }) { return runOne(make(seed)) }
        let first = options["from"].flatMap { UInt64($0) } ?? 1
        let count = options["seeds"].flatMap { UInt64($0) } ?? 1_000
        await run(first..<first + count, make)
    }

    private static func runOne(_ scenario: Scenario) {
        let outcome = scenario.run(recordsTimeline: true)
        printLine(scenario.command)
        printOutcome(outcome)
        for line in outcome.timeline { printLine(line) }
        printLine(
            """
            \(outcome.events) events, \(outcome.starts) starts, \(outcome.claims) claims, \
            \(outcome.unfencedOverlaps) unfenced overlaps, \
            \(outcome.repeatsAfterRollback) repeats after a rollback, trace \(outcome.trace)
            """
        )
        exit(outcome.violations.isEmpty ? 0 : 1)
    }

    private static func printOutcome(_ outcome: ScenarioOutcome) {
        for violation in outcome.violations.prefix(5) {
            printLine(
                "  \(violation.invariant) \(violation.subject): \(violation.text.prefix(600))"
            )
        }
    }

    private static func run(
        _ seeds: Range<UInt64>,
        _ make: @escaping @Sendable (UInt64) -> Scenario
    ) async {
        let began = ContinuousClock.now
        var sum = Sum()
        var done: UInt64 = 0
        await withTaskGroup(of: (UInt64, ScenarioOutcome, Bool).self) { group in
            var next = seeds.lowerBound
            func add() {
                guard next < seeds.upperBound else { return }
                let seed = next
                next += 1
                group.addTask {
                    let outcome = make(seed).run()
                    // The same seed must give the same trace, so a sample is run twice.
                    let isDeterministic = seed % 50 != 0 || make(seed).run() == outcome
                    return (seed, outcome, isDeterministic)
                }
            }
            // Four scenarios run at a time: each one that ends starts the next.
            for _ in 0..<4 { add() }
            while let (seed, outcome, isDeterministic) = await group.next() {
                add()
                done += 1
                sum.add(outcome)
                if !isDeterministic {
                    printLine("FAILED \(make(seed).command)\n  it is another run each time")
                }
                if !outcome.violations.isEmpty {
                    printLine("FAILED \(make(seed).command)")
                    printOutcome(outcome)
                }
                if !outcome.violations.isEmpty || !isDeterministic { sum.failed += 1 }
                if done % 500 == 0 { printLine("  \(done) seeds, \(sum.failed) failed") }
            }
        }
        let seconds = (ContinuousClock.now - began) / .seconds(1)
        let hours = Double(sum.milliseconds) / 3_600_000
        printLine(
            """
            \(seeds.count) seeds from \(seeds.lowerBound), \(Int(hours)) cluster hours in \
            \(Int(seconds)) s (\(Int(hours / seconds * 60)) an hour-count per minute), \
            \(sum.events) events, \(sum.starts) starts, \(sum.won) of \(sum.claims) claims won, \
            \(sum.overlaps) unfenced overlaps, \(sum.repeats) repeats after rollbacks, \
            \(sum.failed) failed
            """
        )
        exit(sum.failed == 0 ? 0 : 1)
    }

    private struct Sum {
        var failed = 0
        var milliseconds: Int64 = 0
        var events = 0
        var starts = 0
        var claims = 0
        var won = 0
        var overlaps = 0
        var repeats = 0

        mutating func add(_ outcome: ScenarioOutcome) {
            milliseconds += outcome.milliseconds
            events += outcome.events
            starts += outcome.starts
            claims += outcome.claims
            won += outcome.wonClaims
            overlaps += outcome.unfencedOverlaps
            repeats += outcome.repeatsAfterRollback
        }
    }

    private static func runJudge(seeds: UInt64) {
        var failed = 0
        // `nil` stands for a healthy cluster.
        for fault in [nil] + LastingFault.all.map(Optional.some) {
            let outcomes = (0..<seeds).map { JudgedScenario(seed: $0, fault: fault).run() }
            let overdue = outcomes.count(where: \.wasOverdue)
            printLine("\(fault?.description ?? "healthy"): work was overdue with \(overdue) seeds")
            for (seed, outcome) in outcomes.enumerated() {
                guard let found = outcome.violations.first else { continue }
                failed += 1
                printLine(
                    "  FAILED seed \(seed), \(found.at / 1_000) s: \(found.invariant) \(found.text)"
                )
            }
        }
        exit(failed == 0 ? 0 : 1)
    }

    private static func runGate(_ mutants: [Mutant], limit: UInt64?) async {
        var missed = 0
        await withTaskGroup(of: (Mutant, MutationGate.Detection?).self) { group in
            for mutant in mutants {
                group.addTask { (mutant, MutationGate.find(mutant, limit: limit)) }
            }
            for await (mutant, detection) in group {
                let bound = MutationGate.bound(of: mutant)
                if let detection {
                    let violation = detection.violation
                    printLine(
                        """
                        \(mutant.rawValue): \(detection.seed) of \(limit ?? bound) seeds; \
                        \(violation.invariant) \(violation.text.prefix(160))
                        """
                    )
                } else {
                    missed += 1
                    printLine("MISSED \(mutant.rawValue) within \(limit ?? bound) seeds")
                }
            }
        }
        exit(missed == 0 ? 0 : 1)
    }

    private static func fail(_ why: String) {
        printLine(
            """
            \(why). Words: mutants, judge, --seeds, --from, --seed, --hours, --troubles, \
            --mutant. \
            Troubles: \(Trouble.allCases.map(\.rawValue).joined(separator: ", ")). \
            Mutants: \(Mutant.allCases.map(\.rawValue).joined(separator: ", "))
            """
        )
        exit(2)
    }

    private static func printLine(_ line: String) {
        print(line)
        // Flush, so that progress also shows at once through a pipe.
        fflush(nil)
    }
}
