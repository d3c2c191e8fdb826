// Whether the diagnosis names the true reason why a start waits.

internal import StoreFixtures
internal import Gossip
internal import LockLease
internal import Manifests
internal import PeerNode
internal import Verdicts
internal import Vocabulary

/// A healthy cluster with more work than capacity, in which every diagnosis is checked.
///
/// - D1: The store has just refused a start, and the diagnosis names a refusal that is true.
/// - D2: A start that waits has a diagnosis, and that is true.
/// - D3: No start is "about to be claimed" for ten seconds.
package struct DiagnosisScenario {
    /// How a diagnosis can go wrong; each is made in the simulated world.
    package enum Mistake: CaseIterable, Sendable {
        /// Only the tenant's oldest 1,000 starts are read.
        case oldestStartsOnly
        /// A pool's use is counted by the jobs that name it now.
        case poolByDefinitions
        /// A node that may run a job is assumed to have a slot for it.
        case slotsIgnored
    }

    package struct Outcome {
        package var violations: [Violation] = []
        /// The kinds of obstacle that were found true.
        package var confirmed: Set<String> = []
    }

    private static let quota = 6

    private let world: World
    private let backlog: Int
    private let mistake: Mistake?
    private let hasQuota: Bool

    /// `backlog`: How many starts of another job wait, a multiple of 500.
    package init(seed: UInt64, backlog: Int = 0, mistake: Mistake? = nil) {
        var setup = Setup()
        // Nine seeds in a row give every combination of these two.
        setup.nodes = 1 + Int(seed % 3)
        setup.slots = [2, 3, 8][Int(seed / 3 % 3)]
        setup.term = .seconds(60)
        setup.length = backlog > 0 ? .seconds(50) : .minutes(3)
        world = World(seed: seed, setup: setup, mutant: nil)
        (self.backlog, self.mistake, hasQuota) = (backlog, mistake, seed % 2 == 0)
    }

    package func run() -> Outcome {
        world.nodes = (0..<world.setup.nodes).map { SimulatedNode($0, in: world) }
        let names = makeJobs()
        for node in world.nodes { node.start() }
        world.run(until: .seconds(20))
        queueBacklog()
        var outcome = Outcome()
        world.onClaim = { items, outcomes in checkRefusals(items, outcomes, &outcome) }
        defer { world.onClaim = { _, _ in } }
        var imminentSince: [PendingStartID: Int64] = [:]
        while outcome.violations.isEmpty, world.now < world.setup.length {
            for _ in 0..<world.draw(0...2) { world.master?.startByHand(world.pick(names)) }
            // The job is deleted while it runs, so that a job that is gone holds the pool.
            if world.store.model.openRuns.contains(where: { $0.name.name == "doomed" }) {
                world.master?.edit("doomed") { _, _ in nil }
            }
            world.run(until: world.now + .seconds(2))
            checkWaits(&imminentSince, &outcome)
        }
        return outcome
    }

    /// Makes a job for each kind of obstacle, and returns those that are to be started by hand.
    private func makeJobs() -> [String] {
        func spec(_ seconds: Int64, _ change: (inout JobSpec) -> Void = { _ in }) -> JobSpec {
            var behaviour = TaskBehaviour()
            (behaviour.shortest, behaviour.longest) = (.seconds(seconds), .seconds(seconds * 2))
            var spec = JobSpec(task: .shell(ShellTask(command: behaviour.command)))
            spec.overlap = .allow(limit: nil)
            change(&spec)
            return spec
        }
        let specs = [
            "plain": spec(8), "queued": spec(10) { $0.overlap = .queue },
            "pooled": spec(6) { $0.flow.pool = "db" }, "doomed": spec(60) { $0.flow.pool = "db" },
            "urgent": spec(3) { ($0.flow.pool, $0.flow.priority) = ("db", 1) },
            "paced": spec(1) { $0.flow.pool = "api" },
            "cooled": spec(1) { ($0.schedule, $0.flow.cooldown) = ("@every 10s", .seconds(30)) },
            "first": spec(1) { $0.flow.isSerial = true },
            "second": spec(10) { $0.flow.after = ["first": .succeeded] },
            "sharded": spec(4) { ($0.flow.shards, $0.overlap) = (.count(3), .queue) },
            "nowhere": spec(1) { $0.selector.tags = ["rack": "none"] },
            "backlog": spec(900) { $0.overlap = .forbid },
        ]
        var members: [String: JobGraph.Member] = [:]
        for (name, spec) in specs { members[name] = (UID(name), Job(spec: spec)) }
        world.graph = try? JobGraph(members)
        // The pool `db` has one slot. The pool `api` has nine, but allows one start a minute.
        world.setPool(to: 1)
        let api = ObjectKey(tenant: SimulatedMaster.tenant, kind: .pool, name: "api")
        let quota = RunQuota(running: hasQuota ? Self.quota : nil, starts: nil)
        try? world.store.model.post(
            [
                PoolLimit.write(9, for: api), PoolLimit.write(rate: StartRate("1/m"), for: api),
                quota.write(for: SimulatedMaster.tenant),
            ],
            at: world.storeClock
        )
        world.master = SimulatedMaster(world)
        world.master?.create(world.graph)
        // `second` follows `first`, `cooled` has a schedule, and `backlog` gets backfills.
        return specs.keys.sorted().filter { !["second", "cooled", "backlog"].contains($0) }
    }

    private func queueBacklog() {
        guard let job = world.master?.key("backlog") else { return }
        for first in stride(from: 0, to: backlog, by: BackfillOrder.limit) {
            let times = (first..<first + BackfillOrder.limit).map {
                world.epoch + .seconds($0 - backlog)
            }
            let order = BackfillOrder(job: job, scheduledTimes: times)
            _ = try? world.store.model.backfill(
                order,
                id: RequestID("\(first)"),
                author: "ann",
                at: world.storeClock
            )
        }
        // Tracking each of them until a node learns of it would take minutes.
        world.startWaits.noteReceived(of: world.store.model.waiting)
        world.master?.startByHand("doomed")
    }

    // MARK: The diagnosis

    /// The diagnosis of the first start of each queue.
    private func diagnoses() -> [PendingStartID: Diagnosis] {
        let keys = (world.graph?.members.keys.sorted() ?? []).compactMap { world.master?.key($0) }
        let visibleStarts =
            mistake == .oldestStartsOnly
            ? Set(world.store.model.waiting.prefix(1_000).map(\.id)) : nil
        var found: [PendingStartID: Diagnosis] = [:]
        for waits in world.waits(of: keys).map(withInjectedBug) {
            for start in waits.store.starts {
                if let visibleStarts, !visibleStarts.contains(start.pendingStart.id) { continue }
                found[start.pendingStart.id] = waits.diagnosis(of: .start(start.pendingStart))
            }
        }
        return found
    }

    private func withInjectedBug(_ waits: JobWaits) -> JobWaits {
        var (store, members) = (waits.store, waits.nodes.members)
        if mistake == .slotsIgnored {
            members = members.map { member in modified(member) { $0.load = MemberLoad() } }
        }
        // With this mistake, the pool `db` looks free if only a deleted job holds it.
        if mistake == .poolByDefinitions,
            !runs(inPool: "db").contains(where: { world.job($0.name) != nil })
        {
            store.starts = store.starts.map {
                .init(
                    $0.pendingStart,
                    refusal: $0.refusal == .fullPool("db", limit: 1) ? nil : $0.refusal
                )
            }
        }
        return JobWaits(
            of: waits.name,
            uid: waits.uid,
            waits.job,
            store: store,
            nodes: modified(NodeFacts(members)) {
                ($0.holders, $0.hasSeveralTenants) = (waits.nodes.holders, false)
            },
            at: waits.now
        )
    }

    // MARK: The checks

    private func checkRefusals(
        _ items: [ClaimItem],
        _ outcomes: [ClaimOutcome],
        _ outcome: inout Outcome
    ) {
        // After a win, the store is no longer as it was when it refused.
        guard !outcomes.contains(where: \.isWon) else { return }
        let found = diagnoses()
        for (item, answer) in zip(items, outcomes) {
            guard case .pendingStart(let id, _) = item.subject, let wait = found[id] else {
                continue
            }
            // A stale claim says nothing about why the start waits.
            if case .stale = answer { continue }
            // Any true refusal passes, even one that the store did not give, and so does waiting
            // for earlier times of the same backfill.
            if case .refused = wait.obstacle, isTrue(wait) { continue }
            if wait.obstacle == .earlierBackfill { continue }
            report("D1", wait, "was refused as \(answer)", &outcome)
        }
    }

    private func checkWaits(
        _ imminentSince: inout [PendingStartID: Int64],
        _ outcome: inout Outcome
    ) {
        let found = diagnoses()
        let diagnosed = Set(found.values.compactMap(\.start?.queue))
        for start in world.store.model.waiting where !diagnosed.contains(start.queue) {
            let text = "\(start.key) waits, and has no diagnosis"
            outcome.violations.append(
                Violation(invariant: "D2", at: world.now, subject: start.name.name, text: text)
            )
            return
        }
        // Keep the time since which each start has been "about to be claimed" without a break.
        imminentSince = found.filter(\.value.isImminent).mapValues {
            $0.start.flatMap { imminentSince[$0.id] } ?? world.now
        }
        for (id, wait) in found.sorted(by: { $0.key < $1.key }) {
            if !isTrue(wait) { report("D2", wait, "waits", &outcome) }
            if world.now - (imminentSince[id] ?? world.now) >= .seconds(10) {
                report("D3", wait, "is not tried", &outcome)
            }
            outcome.confirmed.insert(wait.reason.code)
        }
    }

    private func report(_ rule: String, _ wait: Diagnosis, _ what: String, _ outcome: inout Outcome)
    {
        let name = wait.start?.name.name ?? ""
        let text = "\(name) for \(wait.scheduledTime) \(what); the diagnosis is: \(wait.reason)"
        outcome.violations.append(
            Violation(invariant: rule, at: world.now, subject: name, text: text)
        )
    }

    private func runs(inPool pool: String) -> [RunRecord] {
        world.store.model.openRuns.filter {
            world.graph?.members[$0.name.name]?.job.spec.flow.pool == pool
        }
    }

    /// Judges a diagnosis by the runs, the starts and the nodes, without the store's rules.
    ///
    /// The job names, the rate of one start a minute and the 30 s cooldown are from `makeJobs()`.
    private func isTrue(_ wait: Diagnosis) -> Bool {
        guard let start = wait.start else { return false }
        let (now, open) = (world.storeClock, world.store.model.openRuns)
        func waiting(_ job: String) -> [PendingStart] {
            world.store.model.waiting.filter { $0.name.name == job }
        }
        func allRuns(_ job: String) -> [RunRecord] {
            world.store.model.runs.filter { $0.name.name == job }
        }
        let name = start.name.name
        // A job may take a node's last slot only if it has no run on that node.
        let hasSlot = world.nodes.contains { node in
            let hasRun = open.contains { $0.node == node.name && $0.name.name == name }
            return node.dispatch.openCount < world.setup.slots - (hasRun ? 1 : 0)
        }
        return switch wait.obstacle {
        case .refused(.notDue): start.notBefore > now
        case .refused(.overlap):
            open.contains { $0.name.name == name } || waiting(name).contains(where: \.cause.isShard)
        case .refused(.fullPool(let pool, let limit)): runs(inPool: pool).count >= limit
        case .refused(.reservedPool):
            ["pooled", "doomed", "urgent"].contains { $0 != name && !waiting($0).isEmpty }
        case .refused(.poolRate): allRuns("paced").contains { $0.claimedAt + .seconds(60) >= now }
        case .refused(.cooldown(let end)):
            allRuns(name).contains { $0.finishedAt?.advanced(by: .seconds(30)) == end }
        case .refused(.busyChain(let time)):
            (open.filter { ["first", "second"].contains($0.name.name) }.map(\.key)
                + waiting("second").map(\.key))
                .contains { $0.scheduledTime == time }
        case .refused(.runningQuota): hasQuota && open.count >= Self.quota
        case .noNode: name == "nowhere"
        case .busySlots: !hasSlot
        case .unclaimed: hasSlot && name != "nowhere"
        default: false
        }
    }
}
