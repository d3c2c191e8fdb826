// Guards retries in serial chains, where each scheduled time overwrites the previous one's data.

internal import LockLease
internal import Manifests
internal import Vocabulary

extension RunService {
    /// Builds the order that retries the chain of the run `id`, if `caller` may issue it.
    func retryOrder(
        forChainOf id: RunID,
        _ caller: Caller
    ) async throws -> (order: FlowOrder, run: RunRecord) {
        let (run, first) = try await chain(of: id, caller)
        let time = run.key.scheduledTime
        try await requireApprover(toRetry: time, from: first.name, caller)
        let order = FlowOrder.retry(first.uid, time, by: caller.name)
        try await requireNotOvertaken(for: order, from: run.name.name, at: time, caller)
        return (order, run)
    }

    /// Rejects a retry that would resume a chain midway with another scheduled time's data.
    func requireNotOvertaken(
        for order: FlowOrder,
        from name: String,
        at scheduledTime: Instant,
        _ caller: Caller
    ) async throws {
        guard let later = try await overtakingTime(of: name, at: scheduledTime, caller),
            let next = try await submit(.dryRun(order), of: name).jobs.first
        else { return }
        let spec = try await editor.job(next, tenant: caller.tenant).job.spec
        // The retry resumes midway if it would begin with a downstream job or a sharded one.
        guard spec.isFollower || spec.flow.shards != nil else { return }
        throw Problems.starts.timeOvertaken(later, next)
    }

    /// Another scheduled time that may have overwritten the data of `scheduledTime`, if any.
    ///
    /// This applies only if the job `name` is in a serial chain. The store normally detects the
    /// conflict itself, from the chain's stored progress. A restore loses that progress, so this
    /// looks at the runs and skips of the chain's first job instead.
    func overtakingTime(
        of name: String,
        at scheduledTime: Instant,
        _ caller: Caller
    ) async throws -> Instant? {
        let graph = try await editor.graph(around: name, tenant: caller.tenant)
        guard let head = graph.chainRoots[name], let first = graph.members[head],
            first.job.spec.flow.isSerial
        else { return nil }
        let steps = try await steps(in: graph, at: scheduledTime)
        guard steps[name]?.isStandalone != true else { return nil }
        let runs = try await store.runs(.matching(job: first.uid))
        guard let last = runs.max(by: { $0.fence < $1.fence }) else { return nil }
        if let lost = try await lostTime(after: last) { return lost }
        // If the progress is stored, the store decides; otherwise the latest run does.
        return steps[head] != nil || last.key.scheduledTime == scheduledTime
            ? nil : last.key.scheduledTime
    }

    /// A scheduled time after `run` for which a restore lost the record of whether its job ran.
    private func lostTime(after run: RunRecord) async throws -> Instant? {
        let (key, start) = (run.name, run.claimedAt)
        let (record, job) = try await editor.job(key.name, tenant: key.tenant)
        let now = clock.now
        let skips = try await store.skips(of: record.uid, from: start, through: now, limit: 1_000)
        let timeline = try await editor.timeline(of: record, job)
        for skip in skips where skip.reason == .history {
            if let due = timeline.next(after: max(start, skip.from)), due <= skip.through {
                return due
            }
        }
        return nil
    }

    /// Each job's stored progress (its step) for `scheduledTime`, by job name.
    func steps(in graph: JobGraph, at scheduledTime: Instant) async throws -> [String: FlowStep] {
        let members = graph.members.sorted { $0.key < $1.key }
        let keys = members.map { RunKey(job: $1.uid, scheduledTime: scheduledTime) }
        let steps = zip(members.map(\.key), try await store.steps(of: keys))
        return Dictionary(uniqueKeysWithValues: steps).compactMapValues(\.self)
    }
}
