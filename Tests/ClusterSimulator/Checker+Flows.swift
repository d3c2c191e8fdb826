// Checks the rules of chains and shards from the runs alone, without the store's steps.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Vocabulary

extension Checker {
    /// One instant of one job, once nothing of it runs or waits.
    private struct End {
        /// The state of the last attempt of each shard; empty if the job had no run.
        var states: [RunState] = []
        /// When its last run was closed, or without a run, when the jobs that it needs had ended.
        var at: Int64 = 0

        func meets(_ wanted: RequiredOutcome) -> Bool {
            switch wanted {
            case .succeeded: !states.isEmpty && states.allSatisfy { $0 == .succeeded }
            case .failed: states.contains { $0 != .succeeded && $0 != .killed }
            case .ended: true
            }
        }
    }

    /// Checks each scheduled time of the chain that begins with `flow-0`.
    ///
    /// `rows` are the runs by job. The rules F1 to F3 are listed in `contributing/simulation.md`.
    func checkFlows(_ rows: [UID: [RunRecord]]) {
        // A store that was rolled back has lost steps, and reports that by other means.
        guard let graph = world.graph, evidence.rollbacks == 0, let first = graph.members["flow-0"]
        else { return }
        let waiting = model.waiting
        // A start may wait for minutes only if a pool is in use or nodes have few slots.
        for start in waiting
        where graph.members[start.name.name] != nil
            && start.notBefore.duration(to: end) > .seconds(180) && world.poolUse == 0
            && !world.setup.has(.narrow)
        {
            report("F2", start.name.name, end, "\(start.key) still waits")
        }
        for instant in Set((rows[first.uid] ?? []).map(\.key.scheduledTime)).sorted() {
            // `graph.order` lists upstream jobs first, so their ends are known when needed.
            var ends: [String: End] = [:]
            for name in graph.order {
                guard let (uid, job) = graph.members[name] else { continue }
                let runs = (rows[uid] ?? []).filter { $0.key.scheduledTime == instant }
                let needs = job.spec.flow.after
                let isMet = needs.allSatisfy { ends[$0]?.meets($1) == true }
                let needsEndedAt = needs.keys.compactMap { ends[$0]?.at }.max() ?? 0
                let isTooEarly = { (run: RunRecord) in
                    guard let claim = inspector.claimed[run.id] else { return false }
                    return claim.at < needsEndedAt
                }
                if let run = runs.first(where: { !isMet || isTooEarly($0) }) {
                    report("F1", name, instant, "\(run.key) began before its needs were met")
                }
                // The rest applies only once the job and all that it needs are done with this time.
                guard graph.chainRoots[name] == "flow-0",
                    needs.keys.allSatisfy({ ends[$0] != nil }),
                    !runs.contains(where: \.state.isOpen),
                    !waiting.contains(where: {
                        $0.key.job == uid && $0.key.scheduledTime == instant
                    })
                else { continue }
                // Killing a waiting retry turns a failure into a kill, which no run shows.
                // A job that follows a failure may then have a skip instead of a run.
                let isOwed = isMet && !(world.setup.has(.kills) && needs.values.contains(.failed))
                // A job without a run needs a skip, and even that is wrong if a run was owed.
                if runs.isEmpty,
                    isOwed || !model.skips(of: uid).contains(where: { $0.through == instant })
                {
                    report(
                        "F2",
                        name,
                        instant,
                        "\(instant) has no run\(isOwed ? "" : " and no skip")"
                    )
                }
                ends[name] = ending(of: runs, orElseAt: needsEndedAt)
            }
        }
    }

    /// How `runs` ended; also checks that every shard ran, and none after its success (F3).
    private func ending(of runs: [RunRecord], orElseAt needsEndedAt: Int64) -> End {
        let parts = Dictionary(
            grouping: runs.sorted { $0.key.attempt < $1.key.attempt },
            by: \.key.shard.index
        )
        if let run = runs.first,
            parts.count != run.key.shard.count
                || parts.values.contains(where: {
                    $0.dropLast().contains { $0.state == .succeeded }
                })
        {
            report(
                "F3",
                run.name.name,
                run.key.scheduledTime,
                "a part is missing, or has run twice"
            )
        }
        return End(
            states: parts.values.compactMap(\.last?.state),
            at: runs.compactMap { inspector.claimed[$0.id]?.closedAt }.max() ?? needsEndedAt
        )
    }
}
