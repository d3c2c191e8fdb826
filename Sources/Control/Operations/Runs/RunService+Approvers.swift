// Keeps manual starts and retries from bypassing an approval, a job that waits for a person.

internal import LockLease
internal import Manifests
internal import Vocabulary

extension RunService {
    /// Refuses a manual start of `jobs` unless `caller` may answer every approval before them.
    ///
    /// A manual start waits for nothing, so it would bypass the approval. Approvals that were given
    /// for the scheduled time `excused`, or are in `askedAgain`, are exempt.
    ///
    /// - Complexity: One read of the store for each upstream job, at any distance.
    func requireApprover(
        before jobs: [ObjectRecord],
        unlessGivenAt excused: Instant? = nil,
        besides askedAgain: Set<String> = [],
        _ caller: Caller
    ) async throws {
        var seen: Set<String> = []
        for job in jobs {
            var rest = job.jobSpec?.flow.after.keys.sorted() ?? []
            while let name = rest.popLast() {
                guard seen.insert(name).inserted,
                    let record = try await editor.current(caller.job(name)),
                    let spec = record.jobSpec
                else { continue }
                // A worker can give no approval, not even one that names no approvers.
                if case .approval = spec.task, caller.role == .worker {
                    throw Problems.starts.codeSkipsApproval(job.key.name)
                }
                if case .approval(let task) = spec.task, !task.admits(caller.name),
                    !askedAgain.contains(name), try await !hasSucceeded(record.uid, at: excused)
                {
                    let approvers = task.approvers.joined(separator: ", ").sanitized
                    throw Problems.starts.onlyApproversStart(job.key.name, name, approvers)
                }
                rest += spec.flow.after.keys.sorted()
            }
        }
    }

    /// Throws if retrying the chain from `first` would bypass an approval `caller` may not give.
    ///
    /// Anyone may request a refused approval again if all earlier approvals were given, because the
    /// downstream jobs still wait for the decision.
    ///
    /// - Complexity: One read of the store for each job of the chain, and for each before it.
    func requireApprover(
        toRetry scheduledTime: Instant,
        from first: String,
        _ caller: Caller
    ) async throws {
        let graph = try await editor.graph(around: first, tenant: caller.tenant)
        guard graph.hasApproval(closedTo: caller), let uid = graph.members[first]?.uid else {
            return
        }
        let plan = try await submit(.dryRun(.retry(uid, scheduledTime, by: caller.name)), of: first)
            .jobs
        let steps = try await steps(in: graph, at: scheduledTime)
        var retried: [ObjectRecord] = []
        var askedAgain: [ObjectRecord] = []
        for name in [first] + graph.followersInChain(of: first) {
            // Only jobs that start at once matter; for one with no stored state, `plan` decides.
            guard let spec = graph.members[name]?.job.spec,
                steps[name]?.mayStartAtOnce(spec) ?? plan.contains(name)
            else { continue }
            let record = try await editor.record(caller.job(name))
            if case .approval = spec.task {
                askedAgain.append(record)
            } else {
                retried.append(record)
            }
        }
        try await requireApprover(before: retried, caller)
        try await requireApprover(before: askedAgain, unlessGivenAt: scheduledTime, caller)
        try await requireApprover(toRepeatAfter: plan, in: graph, at: scheduledTime, caller)
    }

    /// Throws if jobs downstream of `names` would run a second time without the needed approval.
    ///
    /// An approval given for `scheduledTime` covers one run. For another, `caller` must be one of
    /// its approvers, or the approval must itself be among the jobs that run again.
    func requireApprover(
        toRepeatAfter names: [String],
        in graph: JobGraph,
        at scheduledTime: Instant,
        _ caller: Caller
    ) async throws {
        guard graph.hasApproval(closedTo: caller) else { return }
        let downstream = Set(names.flatMap(graph.followersInChain))
        let steps = try await steps(in: graph, at: scheduledTime)
        // A step is a job's stored state for one scheduled time. A job without one may have run and
        // been pruned, unless the chain has yet to reach it.
        var notReached: Set<String> = []
        for name in graph.order {
            let upstream = graph.members[name]?.job.spec.flow.after ?? [:]
            if let step = steps[name] {
                if step.attempt == 0, !step.isFinished { notReached.insert(name) }
            } else if upstream.keys.contains(where: notReached.contains) {
                notReached.insert(name)
            }
        }
        var repeated: [ObjectRecord] = []
        // A step whose attempt is 0 has had no run, so there is nothing to repeat.
        for name in downstream.subtracting(notReached).sorted() where steps[name]?.attempt != 0 {
            repeated.append(try await editor.record(caller.job(name)))
        }
        try await requireApprover(before: repeated, besides: downstream.union(names), caller)
    }

    private func hasSucceeded(_ job: UID, at time: Instant?) async throws -> Bool {
        guard let time else { return false }
        let key = RunKey(job: job, scheduledTime: time, attempt: 1)  // Steps ignore the attempt.
        let step = try await store.steps(of: [key])[0]
        return step?.phase == .ended && step?.state == .succeeded
    }
}

extension JobGraph {
    fileprivate func followersInChain(of name: String) -> [String] {
        followers(of: name).filter { chainRoots[$0] == chainRoots[name] }
    }

    /// Whether the graph has an approval that `caller` may not give.
    fileprivate func hasApproval(closedTo caller: Caller) -> Bool {
        members.values.contains { member in
            guard case .approval(let task) = member.job.spec.task else { return false }
            return !task.admits(caller.name)
        }
    }
}

extension FlowStep {
    /// Whether a retry may start a job in this state without waiting for its upstream jobs.
    fileprivate func mayStartAtOnce(_ spec: JobSpec) -> Bool {
        switch phase {
        case .begun: true
        case .ended: !state.isSuccessful
        case .waiting, .passed:
            isStandalone || !spec.isFollower
                || spec.flow.after.allSatisfy { upstreamStates[$0.key].map($0.value.isMet) == true }
        }
    }
}
