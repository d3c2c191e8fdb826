// Further attempts at an instant that is over: run once more, or done by hand.

internal import Documents
internal import LockLease
internal import Manifests
internal import Sealing
package import Vocabulary

extension Operations {
    /// Gives the instant of a run that is over its next attempt, with the same inputs.
    ///
    /// The jobs after it wait for that attempt. Of parts, only those run that have not gone well.
    ///
    /// - Parameters:
    ///   - run: Any attempt at the instant.
    ///   - isAgain: Whether it runs also if it has succeeded, with all its parts and followers.
    ///   - caller: Who wants it.
    ///   - id: Under the same one again nothing new starts.
    /// - Returns: What waits for a node now; its id is 0 if a node has claimed it already.
    /// - Throws: That there is no such run, that its job is deleted, that its instant is under way
    ///   or has gone well, or that it comes after an approval that is others'.
    package func retry(
        _ run: RunID,
        isAgain: Bool = false,
        as caller: Caller,
        _ id: RequestID = .random
    ) async throws(Problem) -> Trigger {
        try caller.demand(.retryRun)
        let run = try await self.run(run, of: caller)
        let memory = LedgerKind.request.key("retry-\(Hashing.digest(Array(id.text.utf8)))/")
        if let attempt = try await Ledger(store).value(memory)?.integer {
            return try await start(ofAttempt: Int(attempt), after: run, caller)
        }
        var (order, job, plan) = try await planRerun(of: run, isAgain: isAgain, caller)
        try await demandRoomToWait(of: job)
        order.attempt = plan.attempt
        let isInChain =
            run.cause.isPart || ifValid { try Editor.decode(job) }?.links.isEmpty == false
        let diff =
            ["run: \(run.id)", "instant: \(run.key.instant)"] + (isAgain ? ["again: true"] : [])
        let writes =
            audit(isInChain ? "chain.retry" : "job.start", run.name.name, by: caller, diff: diff)
            + [
                .put(memory, JSON.bytes(.of(plan.attempt))),
                .expire(memory, at: clock.now.advanced(by: .seconds(900))),
            ]
        guard
            let attempt = try await steer(
                .rerun(order),
                of: run.name.name,
                run: run.id,
                posting: writes
            ).attempt
        else { throw Refusals.starts.jobOfRunDeleted(run.id, run.name.name) }
        return try await start(ofAttempt: attempt, after: run, caller)
    }

    /// What ``retry(_:isAgain:as:_:)`` would run, or with `isOfChain` ``retryChain(of:as:)``.
    ///
    /// - Throws: What they would.
    package func planRetry(
        of id: RunID,
        isAgain: Bool,
        isOfChain: Bool,
        as caller: Caller
    ) async throws(Problem) -> RetryPlan {
        try caller.demand(.retryRun)
        let run = try await run(id, of: caller)
        let outcome: FlowOutcome
        if isOfChain {
            let first = try await chain(of: id, caller).first
            try await demandApprover(toRetry: run.key.instant, from: first.name, caller)
            let order = FlowOrder.retry(first.uid, run.key.instant, by: caller.name)
            try await demandOwnData(for: order, from: run.name.name, at: run.key.instant, caller)
            outcome = try await steer(.plan(order), of: run.name.name, run: id)
        } else {
            outcome = try await planRerun(of: run, isAgain: isAgain, caller).plan
        }
        let graph = try await graph(around: run.name.name, as: caller)
        let steps = try await steps(in: graph, at: run.key.instant)
        return RetryPlan(outcome, at: run.key.instant, in: graph, steps, now: clock.now)
    }

    /// Records that `caller` has done a step by other means, and lets the jobs after it go on.
    ///
    /// - Parameters:
    ///   - id: A run of the instant.
    ///   - wish: How it has ended, and for which job of the run's chain.
    ///   - caller: Who has done it.
    /// - Returns: The record of the mark, which is the instant's next attempt.
    /// - Throws: That the step is under way, has gone well or is an approval, or that it comes
    ///   after an approval that is others'.
    package func mark(
        _ id: RunID,
        _ options: MarkOptions,
        as caller: Caller
    ) async throws(Problem) -> RunRecord {
        try caller.demand(.markRun)
        try options.check()
        let run = try await run(id, of: caller)
        try Self.refuse(ofTimer: run)
        let name = options.job ?? run.name.name
        _ = try await job(of: run)
        let (record, job) = try await editor.job(name, tenant: caller.tenant)
        let graph = try await graph(around: run.name.name, as: caller)
        guard graph.firsts[name] == graph.firsts[run.name.name] else {
            throw Refusals.starts.jobNotInChain(name, id)
        }
        if case .approval = job.spec.task { throw Refusals.starts.approvalNotMarked(name, id) }
        if case .ping = job.spec.task { throw Refusals.starts.pingNotStarted(name) }
        let instant = run.key.instant
        try await demandApprover(before: [record], caller)
        try await demandApprover(toRepeatBehind: [name], in: graph, at: instant, caller)
        if !options.isForced, !job.links.followers.isEmpty,
            let later = try await restoredOvertaker(of: name, at: instant, caller)
        {
            throw Refusals.starts.instantOvertaken(later, name)
        }
        var chance = SystemRandomNumberGenerator()
        let made = RunID.make(at: clock.now, using: &chance)
        var mark = FlowOrder.Mark(record.uid, instant, as: options.state, made, by: caller.name)
        mark.reason = options.reason(by: caller.name)
        mark.results = options.results
        mark.isForced = options.isForced
        let diff: [String] =
            ["run: \(id)", "instant: \(instant)", "state: \(options.state.rawValue)"]
            + (options.why.isEmpty ? [] : ["reason: \(options.why)"])
            + (options.isForced ? ["force: true"] : [])
            + options.results.map { "result.\($0): \($1)" }.sorted()
        _ = try await steer(
            .mark(mark),
            of: name,
            run: id,
            posting: audit("run.mark", name, by: caller, diff: diff)
        )
        return try await self.run(made, of: caller)
    }

    /// A further attempt by its job and time would lack the timer's key and payload.
    private static func refuse(ofTimer run: RunRecord) throws(Problem) {
        guard let key = run.cause.timer else { return }
        throw Refusals.timers.runOfTimer(run.id, run.name.name, key.text)
    }

    /// The order that a retry of `run` comes to, if `caller` may give it.
    private func planRerun(
        of run: RunRecord,
        isAgain: Bool,
        _ caller: Caller
    ) async throws(Problem) -> (order: FlowOrder.Rerun, job: ObjectRecord, plan: FlowOutcome) {
        try Self.refuse(ofTimer: run)
        guard !run.state.isOpen else { throw Refusals.starts.runUnderWay(run.id) }
        let record = try await job(of: run)
        let name = run.name.name
        let instant = run.key.instant
        guard PingTask(record.body) == nil else { throw Refusals.starts.pingNotStarted(name) }
        let scope: FlowOrder.Rerun.Scope = isAgain ? .again : run.state.wentWell ? .alone : .failure
        let order = FlowOrder.Rerun(record.uid, instant, scope, by: caller.name)
        // A spec that cannot be read in full must not let anybody past an approval.
        let job = try Editor.salvage(record).job
        if !job.links.isEmpty {
            // Anybody may have an approval asked again: what follows it waits for the answer.
            let isApproval = if case .approval = job.spec.task { true } else { false }
            try await demandApprover(
                before: [record],
                unlessGivenAt: isApproval ? instant : nil,
                caller
            )
            let graph =
                isAgain
                ? try await graph(around: name, as: caller)
                : try await editor.graph(around: name, tenant: caller.tenant)
            try await demandApprover(toRepeatBehind: [name], in: graph, at: instant, caller)
        }
        let plan = try await steer(.plan(.rerun(order)), of: name, run: run.id)
        if !isAgain, job.spec.isFollower || plan.parts != nil,
            let later = try await restoredOvertaker(of: name, at: instant, caller)
        {
            throw Refusals.starts.instantOvertaken(later, name)
        }
        return (order, record, plan)
    }

    /// Refuses the retry of a chain that would go on in its middle with another instant's data.
    func demandOwnData(
        for order: FlowOrder,
        from name: String,
        at instant: Instant,
        _ caller: Caller
    ) async throws(Problem) {
        guard let later = try await restoredOvertaker(of: name, at: instant, caller),
            let next = try await steer(.plan(order), of: name).jobs.first
        else { return }
        let spec = try await editor.job(next, tenant: caller.tenant).job.spec
        guard spec.isFollower || spec.flow.shards != nil else { return }
        throw Refusals.starts.instantOvertaken(later, next)
    }

    /// The instant that has been in the serial chain of `name` last, if that is another.
    ///
    /// The store tells by its steps, but a backup has none. This goes by the runs where they lack.
    private func restoredOvertaker(
        of name: String,
        at instant: Instant,
        _ caller: Caller
    ) async throws(Problem) -> Instant? {
        let graph = try await editor.graph(around: name, tenant: caller.tenant)
        guard let head = graph.firsts[name], let first = graph.members[head],
            first.job.spec.flow.isSerial
        else { return nil }
        let steps = try await steps(in: graph, at: instant)
        guard steps[name]?.isAlone != true else { return nil }
        let runs: [RunRecord] = try await ask { store async throws(StoreError) in
            var filter = RunFilter()
            filter.job = first.uid
            return try await store.runs(filter)
        }
        guard let last = runs.max(by: { $0.fence < $1.fence }) else { return nil }
        if let lost = try await lostInstant(of: last.name, after: last.claimedAt) { return lost }
        return steps[head] != nil || last.key.instant == instant ? nil : last.key.instant
    }

    /// An instant of a job after `start` of which a restore has left unknown whether it ran.
    private func lostInstant(
        of key: ObjectKey,
        after start: Instant
    ) async throws(Problem) -> Instant? {
        let (record, job) = try await editor.job(key.name, tenant: key.tenant)
        let skips = try await ask { store async throws(StoreError) in
            try await store.skips(of: record.uid, from: start, through: clock.now, limit: 1_000)
        }
        let timeline = try await timeline(of: record, job)
        for skip in skips where skip.reason == .history {
            if let due = timeline.next(after: max(start, skip.from)), due <= skip.through {
                return due
            }
        }
        return nil
    }

    /// A name is not the job: another one may have it now.
    private func job(of run: RunRecord) async throws(Problem) -> ObjectRecord {
        guard let job = try await editor.current(run.name), job.uid == run.key.job else {
            throw Refusals.starts.jobOfRunDeleted(run.id, run.name.name)
        }
        return job
    }

    private func start(
        ofAttempt attempt: Int,
        after run: RunRecord,
        _ caller: Caller
    ) async throws(Problem) -> Trigger {
        let waiting = try await ask { store async throws(StoreError) in
            try await store.waitingTriggers(of: run.key.job)
        }
        return waiting.first { $0.key.instant == run.key.instant && $0.key.attempt == attempt }
            ?? Trigger(
                id: TriggerID(0),
                key: RunKey(job: run.key.job, instant: run.key.instant, attempt: attempt),
                name: run.name,
                cause: .manual(by: caller.name),
                notBefore: clock.now
            )
    }

    /// The steps that are kept of `instant`, by the names of their jobs.
    func steps(in graph: JobGraph, at instant: Instant) async throws(Problem) -> [String: FlowStep]
    {
        let members = graph.members.sorted { $0.key < $1.key }
        let steps = try await ask { store async throws(StoreError) in
            try await store.steps(of: members.map { RunKey(job: $1.uid, instant: instant) })
        }
        return Dictionary(uniqueKeysWithValues: zip(members.map(\.key), steps)).compactMapValues(
            \.self
        )
    }
}
