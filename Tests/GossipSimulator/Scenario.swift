// One seed: its nodes, its faults, and what must hold during and after them.

internal import Gossip
internal import Vocabulary

/// The result of a scenario.
package struct ScenarioOutcome: Equatable, Sendable {
    /// The invariants that were violated.
    package var violations: [String]
    /// A digest of everything that was sent and when, which is equal for runs of the same scenario.
    package var trace: UInt64
    package var nodes: Int
    package var faults: [Fault]
    package var events: Int
    /// From the end of all faults to equal views and lists, in virtual seconds.
    package var healedAfter: Double?
}

/// A cluster, its faults and its checks, all from one seed.
///
/// This checks the guarantees that gossip is responsible for: every replica of the list is one that
/// the store had, delivered changes only move forward, all agree once faults are over, healthy
/// members are not declared failed, queues stay short, kills are delivered once or reported, and
/// nothing deleted or outdated comes back. No claim happens here, so the tests of stores and
/// scheduler check that no run starts under an old list.
package final class Scenario {
    private static let agreementLimit = Duration.seconds(45)

    let seed: UInt64
    let faults: [Fault]
    let cluster: Simulator
    /// How many nodes there are without the clone that a fault may add.
    let originalCount: Int
    var chance: SeededGenerator
    var kills: [Kill] = []
    /// The actions that end faults, by the round at whose beginning they are performed.
    var scheduledRepairs: [Int: [() -> Void]] = [:]
    var round = 0
    var isLossHigh = false

    struct Kill {
        let order: KillOrder
        let sender: Int
        let senderLife: Int
        let target: Int
        let targetLife: Int
    }

    /// - Parameters:
    ///   - seed: Decides everything.
    ///   - nodes: How many; otherwise drawn, mostly few.
    ///   - faults: Which troubles; otherwise drawn.
    package init(seed: UInt64, nodes: Int? = nil, faults: [Fault]? = nil) {
        // The arbitrary constant makes this generator differ from one with the plain seed.
        var chance = SeededGenerator(seed: seed ^ 0x05CE_0A21_05CE_0A21)
        // One cluster in ten is large, and each fault is chosen with a probability of one in four.
        let isLarge = Int.random(in: 0..<10, using: &chance) == 0
        let count = Int.random(in: isLarge ? 13...40 : 2...12, using: &chance)
        let drawn = Fault.allCases.filter { _ in Int.random(in: 0..<4, using: &chance) == 0 }
        self.seed = seed
        self.faults = faults ?? drawn
        self.chance = chance
        cluster = Simulator(nodes ?? count, seed: seed, seeds: 2)
        originalCount = cluster.nodes.count
        cluster.isTailing = true
    }

    /// The command that reproduces this scenario.
    package var command: String {
        let words = faults.map(\.rawValue).joined(separator: ",")
        return "simulate-gossip --seed \(seed) --nodes \(originalCount) --faults \(words)"
    }

    package func run() -> ScenarioOutcome {
        prepare()
        for index in cluster.nodes.indices {
            cluster.start(index)
            // Nodes start in groups of three.
            if index % 3 == 2 { cluster.run(for: .milliseconds(draw(0...300))) }
        }
        cluster.run(for: .milliseconds(draw(0...5_000)))
        for round in 0..<draw(10...30) {
            self.round = round
            for fix in scheduledRepairs.removeValue(forKey: round) ?? [] { fix() }
            for fault in faults { cause(fault) }
            commitSome()
            cluster.run(for: .milliseconds(draw(200...1_500)))
            checkBounds()
        }
        heal()
        let healed = cluster.run(
            until: { $0.areViewsEqual && $0.areListsEqual },
            atMost: Self.agreementLimit
        )
        if healed == nil {
            report(
                "not in agreement \(Self.agreementLimit) after the last trouble: \(disagreement)"
            )
        } else {
            checkQuiet()
        }
        checkKills()
        checkFalseFailures()
        return ScenarioOutcome(
            violations: cluster.violations,
            trace: cluster.trace,
            nodes: originalCount,
            faults: faults,
            events: cluster.events,
            healedAfter: healed?.inSeconds
        )
    }

    func draw(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &chance) }

    func happens(oneIn count: Int) -> Bool { draw(1...count) == 1 }

    /// One of the nodes that run, if there is one.
    func anyLive() -> SimulatedNode? { cluster.live.randomElement(using: &chance) }

    func report(_ violation: String) {
        cluster.violations.append(violation)
    }

    /// In every other round on average, commits one change or a burst of them.
    ///
    /// A change is committed without an announcement one time in six, or if no node can write.
    private func commitSome() {
        guard cluster.isStoreUp, happens(oneIn: 2) else { return }
        let isBurst = faults.contains(.burst) && happens(oneIn: 5)
        for _ in 0..<(isBurst ? draw(10...60) : 1) {
            let size = isBurst && happens(oneIn: 10) ? 20_000 : 100
            // A writer must be in partition 0, which has the store, and neither frozen nor busy.
            let writers = cluster.live.filter {
                $0.partitionID == 0 && $0.away(at: cluster.time) == nil
            }
            if let writer = writers.randomElement(using: &chance), !happens(oneIn: 6) {
                cluster.commit(on: writer.index, body: size)
            } else {
                cluster.commitSilently(body: size)
            }
        }
    }
}
