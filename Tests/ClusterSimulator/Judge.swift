// An independent observer that submits work, and sees only its requests and what tasks did.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Runner
internal import Vocabulary

/// Keeps one item of each kind of work pending, and reports which are overdue.
final class Judge {
    /// Each is the name of a job.
    enum Work: String, CaseIterable {
        case scheduled, follower, retried, sharded, timed, killed
    }

    private static let period = Int64.seconds(30)

    private unowned let world: World
    /// When each piece that is not done was due.
    private var owed: [Work: Int64] = [.scheduled: Judge.period]
    private var begunShards: Set<Int> = []
    /// The long tasks that it has seen begin, and not end.
    private var runsToKill: [RunID] = []
    private var timerCount = 0
    private(set) var doneCount = 0

    init(_ world: World) {
        self.world = world
        func spec(
            lasting seconds: Int64 = 1,
            _ change: (inout JobSpec) -> Void = { _ in }
        ) -> JobSpec {
            var behaviour = TaskBehaviour()
            behaviour.shortest = .seconds(seconds)
            behaviour.longest = .seconds(seconds)
            var spec = JobSpec(task: .shell(ShellTask(command: behaviour.command)))
            spec.overlap = .allow(limit: nil)
            spec.nodeLoss = .retry(limit: 9)
            spec.retries.limit = 9
            spec.retries.backoff = .seconds(1)
            change(&spec)
            return spec
        }
        let specs = [
            "scheduled": spec { $0.schedule = "@every 30s" }, "first": spec(),
            "follower": spec { $0.flow.after = ["first": .succeeded] }, "retried": spec(),
            "sharded": spec { $0.flow.shards = .count(2) },
            "timed": spec { $0.timers = TimerSpec() },
            "killed": spec(lasting: 150),
            // Starts of these two wait long by design, behind a running run or for the pool.
            "queued": spec(lasting: 100) { $0.overlap = .queue },
            "pooled": spec(lasting: 100) { $0.flow.pool = "db" },
        ]
        var members: [String: JobGraph.Member] = [:]
        for (name, spec) in specs { members[name] = (UID(name), Job(spec: spec)) }
        world.graph = try? JobGraph(members)
        world.setPool(to: World.poolLimit)
        world.master = SimulatedMaster(world)
        world.master?.create(world.graph)
        world.after(Self.period, "judge") { [unowned self] in
            // A backlog of long runs makes starts wait legitimately; the judge does not time them.
            for _ in 1...6 {
                for name in ["queued", "pooled"] { self.world.master?.startByHand(name) }
            }
            keepOrdering()
        }
    }

    /// The work that has been due for at least `limit` milliseconds.
    func work(overdueBy limit: Int64) -> [Work] {
        let hadRuns = !runsToKill.isEmpty
        runsToKill.removeAll { world.evidence.tasks[$0]?.isAlive == false }
        // A kill is done once all of its tasks have ended.
        if hadRuns, runsToKill.isEmpty { owed[.killed] = nil }
        return Work.allCases.filter { work in
            let dueAt = owed[work] ?? world.now
            return world.now - dueAt >= limit
        }
    }

    func isMeantToFail(_ order: RunOrder) -> Bool {
        order.name.name == Work.retried.rawValue && order.grant.key.attempt == 1
    }

    /// Counts the work of `order` as done, and notes what becomes due as a result.
    ///
    /// A retried job is done with its second attempt, and a sharded one with both shards.
    func taskBegan(_ order: RunOrder) {
        // The follower is due when the 1 s task of "first" ends. A retry is due after the 1 s
        // task that fails, and 1 s of backoff.
        if order.name.name == "first" { owed[.follower] = world.now + .seconds(1) }
        if isMeantToFail(order) { owed[.retried] = world.now + .seconds(2) }
        guard let work = Work(rawValue: order.name.name), !isMeantToFail(order) else { return }
        if work == .sharded {
            begunShards.insert(order.grant.key.shard.index)
            guard begunShards.count == 2 else { return }
            begunShards = []
        }
        doneCount += 1
        // The next scheduled run is owed at once; other work only when it is ordered again.
        owed[work] = work == .scheduled ? world.now + Self.period : nil
        // Some are left to succeed, since only a success ends the incident of a lost run.
        guard work == .killed, world.happens(70) else { return }
        // The node learns of this order only from the store.
        let kill = KillOrder(
            run: order.grant.run,
            author: "judge",
            grace: .zero,
            requestedAt: world.storeClock
        )
        world.send(.kill(kill), from: World.masterIndex) { _ in }
        runsToKill.append(kill.run)
        owed[work] = world.now
    }

    private func keepOrdering() {
        // Work that is not owed is ordered with a chance of 50%; a timer is due after 2 s.
        for work in Work.allCases where owed[work] == nil && world.happens(50) {
            owed[work] = world.now + .seconds(work == .timed ? 2 : 0)
            if work == .timed {
                setTimer()
            } else {
                world.master?.startByHand(work == .follower ? "first" : work.rawValue)
            }
        }
        world.after(world.draw(1...Self.period), "judge") { [unowned self] in keepOrdering() }
    }

    private func setTimer() {
        guard let key = world.master?.key(Work.timed.rawValue),
            let job = world.store.model.object(key)
        else { return }
        timerCount += 1
        let change = TimerChange(
            .set(TimerSetting(.after(.seconds(2)), requestToken: UInt64(timerCount))),
            TimerKey("timer-\(timerCount)")
        )
        let order = TimerOrder(
            .change([change], revision: job.revision, capacity: .max),
            of: job.uid
        )
        let request = StoreRequest.work(isWriting: true) { [world] () throws(StoreError) in
            world.announceTimers(
                try world.store.model.execute(order, at: world.storeClock),
                of: job.uid,
                from: nil
            )
        }
        world.send(request, from: World.masterIndex) { _ in }
    }
}
