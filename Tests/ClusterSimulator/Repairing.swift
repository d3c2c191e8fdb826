// A chain, and a simulated user who keeps repairing it.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Retries steps, runs them again, marks them, answers approvals, backfills, kills and edits.
final class Repairing {
    static let first = "step-0"
    /// The result that every run of the chain sets: its own id.
    static let stamp = "stamp"
    /// The one `after` entry that edits add and remove: `job` then also comes after `need`.
    static let looseTie = (job: "step-3", need: "step-2")

    unowned let world: World
    let isSerial: Bool
    private(set) var graph: JobGraph?
    var checker: RepairChecker
    /// The newest instant that no backfill has asked for.
    private var unfilled: Instant
    private var orders = 0

    private static let period = Duration.seconds(300)
    private static let author = "somebody"

    init(_ world: World) {
        self.world = world
        isSerial = world.happens(50)
        checker = RepairChecker(world)
        unfilled = world.instant(-.hours(1))
        // For each step, the numbers of the steps that it comes after, with the outcome that it
        // needs.
        let ties: [[Int: RequiredOutcome]] = [
            [:], [0: .succeeded], [1: .succeeded], [1: .succeeded],
            [2: .succeeded, 3: .succeeded], [4: .ended],
        ]
        var members: [String: JobGraph.Member] = [:]
        for (place, needs) in ties.enumerated() {
            let name = "step-\(place)"
            let uid = UID(Digest(high: StableHash.of(name), low: world.chance.next()).description)
            members[name] = (uid, Job(spec: spec(at: place, after: needs)))
        }
        graph = try? JobGraph(members)
        world.master?.create(graph)
        keepBusy()
    }

    private func spec(at place: Int, after needs: [Int: RequiredOutcome]) -> JobSpec {
        var behaviour = TaskBehaviour()
        behaviour.longest = world.pick([2_000, 20_000])
        behaviour.failsInPercent = world.pick([0, 10, 30])
        var task = ShellTask(command: behaviour.command)
        // The task receives the stamp of each step whose success it needs, as an input.
        for (need, end) in needs where end == .succeeded {
            task.environment["OF_\(need)"] =
                "{{\(InputName.result(Self.stamp, of: "step-\(need)"))}}"
        }
        var spec = JobSpec(task: .shell(task))
        spec.retries.limit = world.pick([0, 1])
        spec.nodeLoss = world.pick([.lost, .retry(limit: 2)])
        for (need, end) in needs { spec.flow.after["step-\(need)"] = end }
        if place == 0 {
            spec.schedule = "@every \(Self.period.milliseconds / 60_000)m"
            spec.overlap = world.pick([.forbid, .queue, .allow(limit: nil)])
            spec.flow.isSerial = isSerial
        } else if place == 1, world.happens(50) {
            spec.task = .approval(ApprovalTask())
            // The answer closes its run before its node learns of that.
            spec.overlap = .allow(limit: nil)
        } else if place == 2, world.happens(50) {
            spec.flow.shards = .count(3)
        }
        return spec
    }

    private func keepBusy() {
        world.after(world.draw(.seconds(2)...Int64.seconds(40)), "repairs") { [unowned self] in
            guard !world.evidence.isHealing else { return }
            act()
            keepBusy()
        }
    }

    private func act() {
        guard let graph, let first = graph.members[Self.first]?.uid else { return }
        let runs = world.store.model.runs.filter { graph.members[$0.name.name] != nil }
        guard !runs.isEmpty else { return }
        // Mostly what has just happened; now and then something old.
        let run = world.pick(world.happens(80) ? runs.sorted { $0.id < $1.id }.suffix(12) : runs)
        for approval in runs where approval.state.isOpen && isApproval(approval) {
            answer(approval)
        }
        // The width of each range is the weight of its action.
        switch world.draw(0...39) {
        case 0...11: rerun(run, .failure)
        case 12...16: rerun(run, .always)
        case 17...22: if !isApproval(run) { mark(run) }
        case 23...25: applyFlowOrder(.retry(first, run.key.scheduledTime, by: Self.author))
        case 26: applyFlowOrder(.kill(first, run.key.scheduledTime, by: Self.author))
        case 27...28: backfill()
        case 29...30: pause(run.name.name)
        case 31...32: retie()
        case 33: changeRetries(of: run.name.name)
        default: break
        }
    }

    private func isApproval(_ run: RunRecord) -> Bool {
        if case .approval? = graph?.members[run.name.name]?.job.spec.task { true } else { false }
    }

    // MARK: Orders

    /// Has `work` done when the call arrives, if it does.
    private func atTheStore(_ work: @escaping () throws(StoreError) -> Void) {
        world.send(.work(isWriting: true, work), from: World.masterIndex) { _ in }
    }

    private func applyFlowOrder(
        _ order: FlowOrder,
        then: @escaping (FlowOutcome) -> Void = { _ in }
    ) {
        atTheStore { [unowned self] in
            let outcome = world.store.model.applyFlowOrder(order, at: world.storeClock)
            guard !outcome.jobs.isEmpty else { return }
            world.logLine(
                "\(Self.words(of: order)): \(outcome.jobs.joined(separator: " ")) changed"
            )
            if case .kill(_, let instant, _) = order { checker.killed.insert(instant) }
            checker.repairs += 1
            then(outcome)
        }
    }

    private static func words(of order: FlowOrder) -> String {
        switch order {
        case .retry(_, let instant, _): "retry of the chain at \(instant)"
        case .kill(_, let instant, _): "kill of the chain at \(instant)"
        case .forceClose(_, _, let state, _): "answer \(state)"
        case .rerun(let order): "retry (\(order.scope)) at \(order.scheduledTime)"
        case .mark(let order): "mark \(order.state) at \(order.scheduledTime)"
        case .cancelStarts, .adopt, .abandon, .dryRun, .makeDue: "another order"
        }
    }

    private func rerun(_ run: RunRecord, _ scope: FlowOrder.Rerun.Scope) {
        // The injected bug: a retry of the first job starts a new scheduled time instead.
        if world.mutant == .retryIsNewInstant, run.name.name == Self.first {
            return world.master?.startByHand(Self.first) ?? ()
        }
        let order = FlowOrder.Rerun(run.key.job, run.key.scheduledTime, scope, by: Self.author)
        applyFlowOrder(.rerun(order)) { [unowned self] _ in
            checker.ordered(run.name.name, order.scheduledTime)
        }
    }

    private func mark(_ run: RunRecord) {
        let id = RunID.make(at: world.storeClock, using: &world.chance)
        let state = world.happens(80) ? RunState.succeeded : .skipped
        var order = FlowOrder.Mark(
            run.key.job,
            run.key.scheduledTime,
            as: state,
            id,
            by: Self.author
        )
        order.results = [Self.stamp: id.text]
        applyFlowOrder(.mark(order)) { [unowned self] _ in
            if let record = world.store.model.run(id) { checker.marked(record) }
        }
    }

    private func answer(_ run: RunRecord) {
        let state = world.happens(85) ? RunState.succeeded : .failed
        applyFlowOrder(.forceClose(run.key.job, run.id, state, reason: .relaying(""))) {
            [unowned self] _ in
            world.inspector.answered(run.id, as: state, world)
        }
    }

    private func backfill() {
        guard let key = world.master?.key(Self.first) else { return }
        var instants: [Instant] = []
        for _ in 0..<world.draw(2...4) as Range<Int> {
            instants.append(unfilled)
            unfilled = unfilled - Self.period
        }
        let isParallel = world.happens(25)
        var order = BackfillOrder(job: key, scheduledTimes: instants.reversed())
        order.isParallel = isParallel || world.mutant == .backfillSideBySide
        orders += 1
        let id = RequestID("backfill \(orders)")
        atTheStore { [unowned self, order] () throws(StoreError) in
            let now = world.storeClock
            _ = try world.store.model.backfill(order, id: id, author: Self.author, at: now)
            world.logLine("backfill of \(order.scheduledTimes), parallel: \(isParallel)")
            checker.backfilled(order.scheduledTimes, isParallel: isParallel)
        }
    }

    // MARK: Edits

    private func pause(_ name: String) {
        let length = Duration.milliseconds(world.draw(.seconds(10)...Int64.seconds(90)))
        world.master?.edit(name) { job, now in
            job.paused(reason: "", until: now.advanced(by: length), at: now)
        }
    }

    private func changeRetries(of name: String) {
        let limit = world.pick([0, 1, 2])
        world.master?.edit(name) { job, now in
            var spec = job.spec
            spec.retries.limit = limit
            return job.edited(with: spec, at: now)
        }
    }

    /// Adds the loose tie or takes it away, in one commit for both of its jobs.
    private func retie() {
        guard let master = world.master, var members = graph?.members else { return }
        var versions: [String: EditExpectation] = [:]
        for name in members.keys {
            guard let record = world.store.model.object(master.key(name)),
                let job = world.job(of: record)
            else { return }
            members[name]?.job = job
            versions[name] = .version(record.version)
        }
        let (name, need) = Self.looseTie
        let isTied = members[name]?.job.spec.flow.after[need] != nil
        members[name]?.job.spec.flow.after[need] = isTied ? nil : .succeeded
        master.put(
            try? JobGraph(members),
            expecting: versions.filter { [name, need].contains($0.key) }
        )
    }

    /// Gives the chain's runs their results, which simulated tasks do not print.
    static func stamped(_ completion: Completion) -> Completion {
        var completion = completion
        completion.results = [stamp: completion.run.text]
        return completion
    }

    /// The injected bug: a follower that should run again loses its pending start.
    func injectRepairBug(after completions: [Completion]) {
        guard world.mutant == .againLeavesFollowers else { return }
        for start in world.store.model.waiting
        where start.cause == .after && start.key.attempt > 1 && !completions.isEmpty {
            world.store.model.forgeWaiting(start.id)
        }
    }
}
