// Retries or kills a chain, and decides approvals.

internal import LockLease
package import Manifests
package import Vocabulary

extension RunService {
    /// Retries the unsuccessful jobs in a run's chain, and the jobs after them.
    ///
    /// - Returns: The jobs that run again; empty if there was nothing to fix.
    package func retryChain(of id: RunID, as caller: Caller) async throws -> [String] {
        try caller.require(.retryRun)
        let (order, run) = try await retryOrder(forChainOf: id, caller)
        return try await submit(order, "chain.retry", run, caller).jobs
    }

    /// Retries the unsuccessful jobs of a chain at `scheduledTime`, from the job `name` on.
    package func retryChain(
        from name: String,
        at scheduledTime: Instant,
        as caller: Caller
    ) async throws -> [String] {
        try caller.require(.retryRun)
        let record = try await editor.record(caller.job(name))
        // Throws unless the caller may access every connected job.
        _ = try await graph(around: name, as: caller)
        try await requireApprover(toRetry: scheduledTime, from: name, caller)
        let entry = audit("chain.retry", name, by: caller, diff: ["instant: \(scheduledTime)"])
        let order = FlowOrder.retry(record.uid, scheduledTime, by: caller.name)
        try await requireNotOvertaken(for: order, from: name, at: scheduledTime, caller)
        return try await submit(order, of: name, posting: entry).jobs
    }

    /// Kills the runs in a run's chain, and stops further starts for the same scheduled time.
    ///
    /// - Returns: The jobs that were in progress.
    package func killChain(of id: RunID, as caller: Caller) async throws -> [String] {
        try caller.require(.killRun)
        let (run, first) = try await chain(of: id, caller)
        let order = FlowOrder.kill(first.uid, run.key.scheduledTime, by: caller.name)
        return try await submit(order, "chain.kill", run, caller).jobs
    }

    /// Approves or refuses a run that waits for approval; the first answer counts.
    ///
    /// - Throws: If the run is not waiting for approval, or the caller is not an approver.
    package func decideApproval(
        _ id: RunID,
        approving: Bool,
        reason: String,
        as caller: Caller
    ) async throws -> RunRecord {
        try caller.require(.approveRun)
        let run = try await pendingApproval(after: try await run(id, of: caller))
        let id = run.id
        let (record, job) = try await editor.job(run.name.name, tenant: caller.tenant)
        guard record.uid == run.key.job, case .approval(let task) = job.spec.task else {
            throw Problems.starts.notAnApproval(id)
        }
        guard task.admits(caller.name) else {
            throw Problems.starts.onlyApproversDecide(task.approvers.map(\.sanitized))
        }
        guard reason.utf8.count <= MarkOptions.reasonBytes else {
            throw Problem.field("reason", Problems.starts.reasonTooLong())
        }
        let endings = Reasons.endings
        let decision =
            reason.isEmpty
            ? (approving ? endings.approved : endings.refused)(caller.name)
            : (approving ? endings.approvedFor : endings.refusedFor)(caller.name, reason.sanitized)
        let state: RunState = approving ? .succeeded : .failed
        let order = FlowOrder.forceClose(run.key.job, id, state, reason: decision)
        _ = try await submit(order, approving ? "run.approve" : "run.refuse", run, caller)
        let ended = try await self.run(id, of: caller)
        // Any other reason means that the run had ended before this answer arrived.
        guard ended.ending.reason == decision else {
            throw Problems.starts.runEnded(id, ended.ending.reason ?? .relaying(""))
        }
        await freeSlot(of: run, as: caller)
        return ended
    }

    /// Moves a waiting approval to another node, which does not count as a failed attempt.
    func move(approval run: RunRecord, as caller: Caller) async throws {
        let reason = Reasons.endings.approvalMoved(run.node)
        let order = FlowOrder.forceClose(run.key.job, run.id, .returned, reason: reason)
        _ = try await submit(order, "run.move", run, caller)
        await freeSlot(of: run, as: caller)
    }

    /// Sends a kill order so that the node stops waiting for an approval that is already closed.
    ///
    /// If the order is lost, the run occupies its slot on the node until the approval times out.
    private func freeSlot(of run: RunRecord, as caller: Caller) async {
        let order = KillOrder(run: run.id, author: caller.name, grace: nil, requestedAt: clock.now)
        await fleet.send(order, to: run.node)
    }

    /// The open attempt that continues an approval `run` that was moved or lost; otherwise `run`.
    private func pendingApproval(after run: RunRecord) async throws -> RunRecord {
        guard run.state == .returned || run.state == .lost else { return run }
        let time = run.key.scheduledTime
        let filter = RunFilter.matching(job: run.key.job, from: time, through: time)
        let later = try await editor.tenancy.runs(filter).filter {
            $0.key.attempt > run.key.attempt && $0.key.shard == run.key.shard
        }
        // After a refusal and a retry, it is a different approval request.
        let isSameRequest = later.allSatisfy { [.open, .returned, .lost].contains($0.state) }
        guard isSameRequest else { return run }
        return later.first(where: \.state.isOpen) ?? run
    }

    /// All jobs that `after` connects to `name`; throws unless the caller may access each of them.
    package func graph(around name: String, as caller: Caller) async throws -> JobGraph {
        let graph = try await editor.graph(around: name, tenant: caller.tenant)
        guard graph.order.allSatisfy({ caller.filter.admits($0) }) else {
            throw Problems.apps.chainOutsideApp()
        }
        return graph
    }

    /// The run `id` and the first job of its chain; throws if the run is in no chain.
    func chain(
        of id: RunID,
        _ caller: Caller
    ) async throws -> (RunRecord, first: (name: String, uid: UID)) {
        let run = try await run(id, of: caller)
        let graph = try await graph(around: run.name.name, as: caller)
        let (record, job) = try await editor.job(run.name.name, tenant: caller.tenant)
        guard record.uid == run.key.job, JobFlow(job) != nil,
            let name = graph.chainRoots[run.name.name], let first = graph.members[name]
        else {
            throw Problems.starts.runInNoChain(id)
        }
        return (run, (name, first.uid))
    }

    private func submit(
        _ order: FlowOrder,
        _ action: String,
        _ run: RunRecord,
        _ caller: Caller
    ) async throws -> FlowOutcome {
        let entry = audit(action, run.name.name, by: caller, diff: ["run: \(run.id)"])
        return try await submit(order, of: run.name.name, run: run.id, posting: entry)
    }

    /// Sends the command `order` to the store; `name` and `run` are used only in error messages.
    ///
    /// - Throws: If the store refuses the command, for example because the chain is busy.
    func submit(
        _ order: FlowOrder,
        of name: String,
        run: RunID? = nil,
        posting writes: [LedgerWrite] = []
    ) async throws -> FlowOutcome {
        let outcome = try await store.applyFlowOrder(order, posting: writes)
        let subject = run?.text ?? name
        switch outcome.refusal {
        case .inProgress(let job)?: throw Problems.starts.stepInProgress(job, subject)
        case .alreadySucceeded?: throw Problems.starts.stepSucceeded(name, subject)
        case .upstreamNotMet?: throw Problems.starts.stepNotReached(name, subject)
        case .chainBusy(let scheduledTime)?: throw Problems.starts.chainBusy(name, scheduledTime)
        case .overtaken(let scheduledTime)?:
            throw Problems.starts.timeOvertaken(scheduledTime, name)
        case nil: break
        }
        if !writes.isEmpty { await fleet.announceStarts() }  // Dry runs and `.abandon` have none.
        return outcome
    }
}
