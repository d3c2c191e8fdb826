// Checks that the list of problems is correct while one fault lasts and after its repair.

internal import StoreFixtures
internal import LockLease
internal import Messages
internal import Operations
internal import Vocabulary
import Notifier

/// A cluster with notifiers, in which a ``Judge`` compares the list of problems with the facts.
package struct JudgedScenario {
    package struct Outcome {
        package var violations: [Violation] = []
        /// Whether any work was overdue by 90 seconds.
        package var wasOverdue = false
        package var doneCount = 0
    }

    private static let limit = Int64.seconds(90)

    private let world: World
    private let fault: LastingFault?

    /// `fault`: `nil` for a healthy cluster.
    package init(seed: UInt64, fault: LastingFault?, listsOverdueWork: Bool = true) {
        var setup = Setup()
        setup.nodes = 1 + Int(seed % 3)
        setup.term = .seconds(60)
        setup.length = .minutes(fault == nil ? 30 : 7)
        setup.listsOverdueWork = listsOverdueWork
        world = World(seed: seed, setup: setup, mutant: nil)
        self.fault = fault
    }

    /// Runs the scenario, checking three invariants every second.
    ///
    /// J1: overdue work has a listed problem and an alert. J2: both are gone within 15 minutes
    /// of the repair. J3: a healthy cluster has neither.
    package func run() -> Outcome {
        world.nodes = (0..<world.setup.nodes).map { SimulatedNode($0, in: world) }
        let judge = Judge(world)
        world.judge = judge
        world.alerting = Alerting(world)
        for node in world.nodes { node.start() }
        if let fault { plan(fault) }
        var outcome = Outcome()
        func report(_ rule: String, _ text: String) {
            outcome.violations.append(
                Violation(invariant: rule, at: world.now, subject: "", text: text)
            )
        }
        while outcome.violations.isEmpty {
            world.run(until: world.now + .seconds(1))
            let overdue = judge.work(overdueBy: Self.limit).map(\.rawValue)
            outcome.wasOverdue = outcome.wasOverdue || !overdue.isEmpty
            if !overdue.isEmpty, problems.isEmpty || alerts.isEmpty {
                report("J1", "\(overdue) is overdue; listed: \(problems), alerts: \(alerts)")
            }
            if fault == nil, !(problems + alerts).isEmpty {
                report("J3", "all is well; listed: \(problems), alerts: \(alerts)")
            }
            // The repair is at `length`. From two minutes later, the run ends once all is clear.
            guard world.now > world.setup.length + .minutes(2) else { continue }
            if (overdue + problems + alerts).isEmpty { break }
            if world.now > world.setup.length + .minutes(15) {
                report("J2", "after the repair: \(overdue + problems), alerts: \(alerts)")
            }
        }
        outcome.doneCount = judge.doneCount
        return outcome
    }

    private func plan(_ fault: LastingFault) {
        world.after(world.draw(.minutes(1)...Int64.minutes(2)), "fault") { [unowned world] in
            world.fault = fault
            // These calls matter only once a node has died.
            guard [.open, .sessions, .expire, .takeOver].contains(fault.call) else { return }
            let node = world.pick(world.nodes)
            node.crash()
            world.after(.seconds(1), "restart") { node.start() }
        }
        world.after(world.setup.length, "repair") { [unowned world] in world.fault = nil }
    }

    /// What `rota status` would list, without recovered incidents unless they are flapping.
    private var problems: [String] {
        let notifier = NotifierRecord(world.store.model.ledger[MessageKeys.notifier])
        return world.storedIncidents.filter {
            $0.isListed && ($0.healthySince == nil || $0.isUnstable)
        }
        .map { "\($0.topic.kind) \($0.topic.subject)" }
            + notifier.incidents(since: world.epoch, at: world.storeClock).map(\.what.text)
    }

    /// The alerts that have arrived or are on their way, and whose end has not been sent.
    private var alerts: [String] {
        let messages =
            (world.alerting?.arrivals.map(\.message) ?? []) + world.recoveredState.messages
        let all = messages.filter { $0.address.channel == Alerting.hook }.compactMap(\.alert)
        let over = Set(all.filter(\.isRecovery).map(\.incident))
        return all.filter { !over.contains($0.incident) }.map { "\($0.kind) \($0.subject)" }
    }
}
