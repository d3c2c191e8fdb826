package import API
internal import Documents
internal import LockLease
internal import Manifests
internal import Sealing
package import Vocabulary

/// Retries finished runs, and overrides their outcome.
package struct RepairService: OperationService {
    package let editor: Editor

    /// How long a repeated request to retry is recognized.
    private static let requestLifetime = Duration.seconds(900)

    /// Starts the next attempt for a finished run's scheduled time, with the same inputs.
    ///
    /// Downstream jobs wait for that attempt. In a sharded job, only unsuccessful shards run.
    ///
    /// `run` may be any attempt. With `isAgain`, it runs even after a success, with all shards and
    /// downstream jobs. Repeating `id` starts nothing new.
    ///
    /// - Returns: The pending start. Its id is 0 if a node has already claimed it.
    /// - Throws: If the run does not exist, its job is deleted, its scheduled time is in progress
    ///   or has succeeded, or it follows an approval that the caller may not give.
    package func retry(
        _ run: RunID,
        isAgain: Bool = false,
        as caller: Caller,
        _ id: RequestID = .random
    ) async throws -> PendingStart {
        try caller.require(.retryRun)
        let run = try await runs.run(run, of: caller)
        let requestKey = LedgerKind.request.key("retry-\(Hashing.digest(Array(id.text.utf8)))/")
        if let attempt = try await ledger.value(requestKey)?.integer {
            return try await start(ofAttempt: Int(attempt), after: run, caller)
        }
        var (order, job, plan) = try await planRerun(of: run, isAgain: isAgain, caller)
        try await runs.requireQueueCapacity(of: job)
        order.attempt = plan.attempt
        let isInChain = run.cause.isShard || job.validJob?.links.isEmpty == false
        let name = run.name.name
        var diff = ["run: \(run.id)", "instant: \(run.key.scheduledTime)"]
        if isAgain { diff.append("again: true") }
        var writes = audit(isInChain ? "chain.retry" : "job.start", name, by: caller, diff: diff)
        writes.append(.put(requestKey, JSON.bytes(.of(plan.attempt))))
        writes.append(.expire(requestKey, at: clock.now + Self.requestLifetime))
        let outcome = try await runs.submit(.rerun(order), of: name, run: run.id, posting: writes)
        guard let attempt = outcome.attempt else {
            throw Problems.starts.jobOfRunDeleted(run.id, name)
        }
        return try await start(ofAttempt: attempt, after: run, caller)
    }

    /// A dry run of ``retry(_:isAgain:as:_:)``, or with `isWholeChain` of ``retryChain(of:as:)``.
    ///
    /// - Throws: The same errors as the real operation.
    package func planRetry(
        of id: RunID,
        isAgain: Bool,
        isWholeChain: Bool,
        as caller: Caller
    ) async throws -> RetryPlanView {
        try caller.require(.retryRun)
        let run = try await runs.run(id, of: caller)
        let outcome: FlowOutcome
        if isWholeChain {
            let order = try await runs.retryOrder(forChainOf: id, caller).order
            outcome = try await runs.submit(.dryRun(order), of: run.name.name, run: id)
        } else {
            outcome = try await planRerun(of: run, isAgain: isAgain, caller).plan
        }
        let graph = try await runs.graph(around: run.name.name, as: caller)
        let time = run.key.scheduledTime
        let steps = try await runs.steps(in: graph, at: time)
        var plan = RetryPlanView(outcome, at: time, in: graph, steps, now: clock.now)
        plan.warnings = outcome.caveats.map { caveat in
            switch caveat {
            case .conditionUnknown(let job): Reasons.warnings.conditionUnchecked(job)
            case .overtaken(let time): Reasons.warnings.chainMovedOn(time)
            }
        }
        return plan
    }

    /// Records that `caller` did a job's work by other means, and lets downstream jobs continue.
    ///
    /// `id` may be any run for the scheduled time, and `options` may name another job of its chain.
    ///
    /// - Returns: The record of the mark, which counts as the scheduled time's next attempt.
    /// - Throws: If that work is in progress, has succeeded, is an approval, or follows an approval
    ///   that the caller may not give.
    package func mark(
        _ id: RunID,
        _ options: MarkOptions,
        as caller: Caller
    ) async throws -> RunRecord {
        try caller.require(.markRun)
        try options.check()
        let run = try await runs.run(id, of: caller)
        try Self.refuse(ofTimer: run)
        let name = options.job ?? run.name.name
        _ = try await job(of: run)  // Throws if the run's job has been deleted.
        let (record, job) = try await editor.job(name, tenant: caller.tenant)
        let graph = try await runs.graph(around: run.name.name, as: caller)
        guard graph.chainRoots[name] == graph.chainRoots[run.name.name] else {
            throw Problems.starts.jobNotInChain(name, id)
        }
        if case .approval = job.spec.task { throw Problems.starts.approvalNotMarked(name, id) }
        if case .ping = job.spec.task { throw Problems.starts.pingNotStarted(name) }
        let time = run.key.scheduledTime
        try await runs.requireApprover(before: [record], caller)
        try await runs.requireApprover(toRepeatAfter: [name], in: graph, at: time, caller)
        if !options.isForced, !job.links.followers.isEmpty,
            let later = try await runs.overtakingTime(of: name, at: time, caller)
        {
            throw Problems.starts.timeOvertaken(later, name)
        }
        var random = SystemRandomNumberGenerator()
        let markID = RunID.make(at: clock.now, using: &random)
        var mark = FlowOrder.Mark(record.uid, time, as: options.state, markID, by: caller.name)
        mark.reason = options.reason(by: caller.name)
        mark.results = options.results
        mark.isForced = options.isForced
        let diff: [String] =
            ["run: \(id)", "instant: \(time)", "state: \(options.state.rawValue)"]
            + (options.why.isEmpty ? [] : ["reason: \(options.why)"])
            + (options.isForced ? ["force: true"] : [])
            + options.results.map { "result.\($0): \($1)" }.sorted()
        let entry = audit("run.mark", name, by: caller, diff: diff)
        _ = try await runs.submit(.mark(mark), of: name, run: id, posting: entry)
        return try await runs.run(markID, of: caller)
    }

    /// Rejects a timer's run, because a retry by job and time would lack its key and payload.
    private static func refuse(ofTimer run: RunRecord) throws {
        guard let key = run.cause.timer else { return }
        throw Problems.timers.runOfTimer(run.id, run.name.name, key.text)
    }

    /// Checks that `caller` may retry `run`, and returns the store command and its dry-run result.
    private func planRerun(
        of run: RunRecord,
        isAgain: Bool,
        _ caller: Caller
    ) async throws -> (order: FlowOrder.Rerun, job: ObjectRecord, plan: FlowOutcome) {
        try Self.refuse(ofTimer: run)
        guard !run.state.isOpen else { throw Problems.starts.runInProgress(run.id) }
        let record = try await job(of: run)
        let name = run.name.name
        let time = run.key.scheduledTime
        guard PingTask(record.body) == nil else { throw Problems.starts.pingNotStarted(name) }
        // Without `isAgain`, a success is repeated only if it triggered nothing downstream.
        var scope: FlowOrder.Rerun.Scope = run.state.isSuccessful ? .withoutDownstream : .failure
        if isAgain { scope = .always }
        let order = FlowOrder.Rerun(record.uid, time, scope, by: caller.name)
        // A spec that only partly parses must not allow an approval to be bypassed.
        let job = try Editor.salvage(record).job
        if !job.links.isEmpty {
            // Anyone may request an approval again, since downstream jobs wait for the decision.
            let excused = job.spec.task.kind == .approval ? time : nil
            try await runs.requireApprover(before: [record], unlessGivenAt: excused, caller)
            // With `isAgain`, the caller must also have access to every connected job.
            let graph =
                isAgain
                ? try await runs.graph(around: name, as: caller)
                : try await editor.graph(around: name, tenant: caller.tenant)
            try await runs.requireApprover(toRepeatAfter: [name], in: graph, at: time, caller)
        }
        var plan = try await runs.submit(.dryRun(.rerun(order)), of: name, run: run.id)
        // A later time in a serial chain is no obstacle to a first job without shards.
        if job.spec.isFollower || plan.shards != nil,
            let later = try await runs.overtakingTime(of: name, at: time, caller)
        {
            guard isAgain else { throw Problems.starts.timeOvertaken(later, name) }
            if plan.caveats.isEmpty { plan.caveats = [.overtaken(later)] }
        }
        return (order, record, plan)
    }

    /// The job of `run`, verified by UID because another job may have its name now.
    private func job(of run: RunRecord) async throws -> ObjectRecord {
        guard let job = try await editor.current(run.name), job.uid == run.key.job else {
            throw Problems.starts.jobOfRunDeleted(run.id, run.name.name)
        }
        return job
    }

    /// Looks up the pending start of `attempt`; a placeholder with id 0 if a node has claimed it.
    private func start(
        ofAttempt attempt: Int,
        after run: RunRecord,
        _ caller: Caller
    ) async throws -> PendingStart {
        let waiting = try await store.pendingStarts(of: run.key.job)
        let (time, now) = (run.key.scheduledTime, clock.now)
        let key = RunKey(job: run.key.job, scheduledTime: time, attempt: attempt)
        let cause = Cause.manual(by: caller.name)
        let claimed = PendingStartID(0)
        return waiting.first { $0.key.scheduledTime == time && $0.key.attempt == attempt }
            ?? PendingStart(id: claimed, key: key, name: run.name, cause: cause, notBefore: now)
    }
}
