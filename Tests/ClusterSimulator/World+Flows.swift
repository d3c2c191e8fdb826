// A chain with fan-out, fan-in, shards, a broadcast and a pool, and the bugs injected into it.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Vocabulary

extension World {
    static let poolLimit = 2

    /// The number of open runs that hold a place in the pool.
    var poolUse: Int {
        store.model.openRuns.count { graph?.members[$0.name.name]?.job.spec.flow.pool != nil }
    }

    func makeFlows() {
        var members: [String: JobGraph.Member] = [:]
        let names = (0..<8).map { "flow-\($0)" }
        for (place, name) in names.enumerated() {
            var behaviour = TaskBehaviour()
            behaviour.failsInPercent = pick([0, 0, 10, 30])
            var spec = JobSpec(task: .shell(ShellTask(command: behaviour.command)))
            (spec.retries.limit, spec.nodeLoss) = (pick([0, 2]), pick([.lost, .retry(limit: 2)]))
            // The first job starts the chain. The last has a schedule too, so its `after` is a
            // precondition.
            if place == 0 || place == 7 { spec.schedule = "@every \(pick([3, 5, 10]))m" }
            if place > 0 {
                // Each job follows one or two earlier ones, since both draws may pick the same.
                for _ in 1...2 {
                    spec.flow.after[names[draw(0...place - 1)]] = pick([
                        .succeeded, .succeeded, .ended, .ended, .failed,
                    ])
                }
                spec.flow.shards = pick([nil, nil, .count(draw(1...6)), .nodes])
                (spec.flow.pool, spec.flow.priority) = happens(50) ? ("db", draw(0...1)) : (nil, 0)
            }
            if place == 7 { spec.flow.within = .seconds(120) }
            members[name] = (
                UID(Digest(high: StableHash.of(name), low: chance.next()).description),
                Job(spec: spec)
            )
        }
        graph = try? JobGraph(members)
        setPool(to: Self.poolLimit)
        master?.create(graph)
    }

    func setPool(to limit: Int) {
        try? store.model.post(
            [PoolLimit.write(limit, for: ObjectKey(tenant: "t", kind: .pool, name: "db"))],
            at: storeClock
        )
    }

    func injectFlowBugs(after completions: [Completion]) {
        // Lose the pending start of a follower, as if its separate write had never happened.
        if mutant == .followUpApart, happens(5),
            let start = store.model.waiting.last(where: { $0.cause == .after })
        {
            store.model.forgeWaiting(start.id)
        }
        // When a run ends, also count one of the job's open shards as succeeded.
        if mutant == .partCountedTwice,
            let ended = completions.first.flatMap({ store.model.run($0.run) }),
            let other = store.model.openRuns.first(where: {
                $0.cause.isShard && $0.key.job == ended.key.job
            })
        {
            store.model.forgeEnd(ofShard: other.key, at: storeClock)
        }
    }
}
