// Node sessions, and how their runs end.

package import Vocabulary

extension Completion {
    init(closing run: StoredRun, as state: RunState, _ ending: RunEnding) {
        self.init(run: run.record.id, fence: run.record.fence, state: state, ending: ending)
    }
}

extension StoreModel {
    package mutating func openSession(
        _ node: NodeIdentity,
        term: Duration,
        at now: Instant
    ) throws(StoreError) -> SessionID {
        self.now = now
        for view in views() where view.isLive && view.node.name == node.name {
            guard view.isGone else { throw .nodeNameInUse(view) }
            end(view.id)
        }
        counters.sessions += 1
        let id = SessionID(counters.sessions)
        let view = SessionView(
            id: id,
            node: node,
            beat: Beat(0),
            term: .milliseconds(term.milliseconds),
            isLive: true,
            isGone: false,
            openRuns: 0
        )
        sessions[id] = Session(view: view)
        countWrite()
        return id
    }

    /// Every session, oldest first.
    package func views() -> [SessionView] {
        var counts: [SessionID: Int] = [:]
        for run in openRuns {
            if let session = runs[run]?.record.session { counts[session, default: 0] += 1 }
        }
        // Sorts the small ids, not the views, so that each view is built once and never moved.
        return sessions.keys.sorted().compactMap { id in
            var view = sessions[id]?.view
            view?.isGone = gone.contains(id)
            view?.openRuns = counts[id] ?? 0
            return view
        }
    }

    package mutating func renew(_ session: SessionID) throws(StoreError) -> Renewal {
        guard isLive(session) == true else { throw .sessionLost }
        let beat = raiseBeat(of: session)
        countWrite()
        let orders = open { $0.session == session }.compactMap(\.record.kill)
        return Renewal(beat: beat, head: head, writes: counters.writes, kills: orders)
    }

    /// Ends `session` if its renewal count (beat) is still `observed`; returns whether it did.
    package mutating func expire(_ session: SessionID, observed: Beat, at now: Instant) -> Bool {
        self.now = now
        guard isLive(session) == true, sessions[session]?.view.beat == observed else {
            return false
        }
        end(session)
        countWrite()
        return true
    }

    /// Ends `session`, and closes its open runs as lost.
    package mutating func closeSession(_ session: SessionID, at now: Instant) throws(StoreError) {
        self.now = now
        guard let isLive = isLive(session) else { throw .sessionLost }
        guard isLive else { return }
        end(session)
        lose(open { $0.session == session }) { Reasons.endings.sessionClosed($0) }
    }

    /// Closes up to `limit` open runs of the session `dead` as lost, except the `spared` ones.
    package mutating func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID> = [],
        at now: Instant
    ) throws(StoreError) -> [RunRecord] {
        self.now = now
        guard isLive(session) == true else { throw .sessionLost }
        guard isLive(dead) == false else { return [] }
        let lost = open { $0.session == dead && !spared.contains($0.id) }.prefix(max(0, limit))
        guard !lost.isEmpty else { return [] }
        lose(lost) { Reasons.endings.nodeLost($0) }
        return lost.compactMap { runs[$0.record.id]?.record }
    }

    /// Records the run results that a node reports, and queues any retries.
    ///
    /// A report counts only if it has the run's own session and fencing token.
    package mutating func finish(
        _ session: SessionID,
        completions: [Completion],
        at now: Instant
    ) -> [FinishOutcome] {
        self.now = now
        var affectsStarts = false
        var hasChanged = false
        let outcomes = completions.map { completion -> FinishOutcome in
            precondition(
                !completion.state.isOpen,
                "run \(completion.run) was reported as finished, but with the state open"
            )
            guard var run = runs[completion.run] else { return .noSuchRun }
            guard run.record.fence == completion.fence, run.record.session == session else {
                return .stale(run.record.state)
            }
            var completion = completion
            if !run.record.state.isOpen {
                guard let reopened = reopen(run, for: completion) else {
                    // The run stays closed, but `reopen` may have added to its reason.
                    hasChanged = hasChanged || runs[completion.run] != run
                    let isRepeated = run.record.state == completion.state
                    return isRepeated ? .recorded(retry: run.retry) : .stale(run.record.state)
                }
                (run, completion) = (reopened, completion.afterTakeover)
            }
            let (retry, hasPendingStarts) = close(run, completion)
            if hasPendingStarts { affectsStarts = true }
            hasChanged = true
            return .recorded(retry: retry)
        }
        if hasChanged { countWrite(pendingStarts: affectsStarts) }
        return outcomes
    }

    /// Whether `session` is still live, or `nil` if it is unknown.
    package func isLive(_ session: SessionID) -> Bool? {
        sessions[session]?.view.isLive
    }

    /// Increments the session's renewal count (beat), and returns it.
    @discardableResult
    mutating func raiseBeat(of session: SessionID) -> Beat {
        guard let view = sessions[session]?.view else { return Beat(0) }
        let beat = Beat(view.beat.rawValue + 1)
        sessions[session]?.view.beat = beat
        return beat
    }

    mutating func end(_ session: SessionID) {
        sessions[session]?.view.isLive = false
        sessions[session]?.endedAt = now
    }

    mutating func loseWithoutRetry(_ run: StoredRun, because reason: Reason) {
        jobs[run.record.key.job]?.cursor.open -= 1
        // The SQL stores close these runs in one statement, which writes only the reason's text.
        record(Completion(closing: run, as: .lost, RunEnding(legacyText: reason.text)), of: run)
    }

    /// Closes runs whose node cannot confirm their end, and counts the write.
    private mutating func lose(_ lost: some Sequence<StoredRun>, reason: (NodeName) -> Reason) {
        var affectsStarts = false
        for run in lost {
            let ending = RunEnding(reason(run.record.node), unconfirmedEnd: .nodeSilent)
            let closed = close(run, Completion(closing: run, as: .lost, ending))
            if closed.hasPendingStarts { affectsStarts = true }
        }
        countWrite(pendingStarts: affectsStarts)
    }

    /// Ends `run` and schedules any retry; also returns whether its job has pending starts.
    mutating func close(
        _ run: StoredRun,
        _ report: Completion
    ) -> (retry: PendingStartID?, hasPendingStarts: Bool) {
        var run = run
        let key = run.record.key
        facts?.subject = key.job
        if releasePod(of: run, report) { return (nil, false) }  // The run stays open.
        jobs[key.job]?.cursor.open -= 1
        let conclusion = conclusion(of: run, report)
        let completion = conclusion.end
        if let next = conclusion.next, let name = jobs[key.job]?.cursor.name {
            let cause =
                run.record.cause.isKept(after: completion.state) ? run.record.cause : next.cause
            let due = now + max(.zero, completion.retryDelay)
            run.retry = add(key.nextAttempt, of: name, cause, next.lineage, notBefore: due).id
        }
        record(completion, of: run)
        if let reason = conclusion.skip {
            put(.single(key.scheduledTime, because: reason), of: key.job)
        }
        if completion.state != .returned { beginCooldown(after: run.record) }
        usePool(of: key.job, hasFreedSlot: true)
        if run.retry == nil {
            let state = completion.state.asLastAttempt
            recordOutcome(
                key,
                run.record.cause,
                as: state,
                by: run.record.id,
                results: completion.results,
                dropped: completion.dropped,
                at: now
            )
            if run.record.cause.isShard { recordShardConsequence(after: run.record) }
        }
        return (run.retry, hasPending(key.job))
    }

    /// Decides how `report` is recorded for `run`, and what follows.
    func conclusion(of run: StoredRun, _ report: Completion) -> RunConclusion {
        let facts = RunConclusion.Facts(
            lineage: run.lineage,
            hasKillOrder: run.record.kill != nil,
            wasPostponed: run.followsReturn
        )
        return RunConclusion(of: report, facts, under: liveJob(run.record.key.job)?.policy)
    }

    /// Stores the outcome of `run` and emits its end event, without scheduling what follows.
    mutating func record(_ completion: Completion, of run: StoredRun) {
        var run = run
        run.record.state = completion.state
        run.record.exit = completion.exit
        run.record.ending = completion.ending
        run.record.finishedAt = run.record.finishedAt ?? now
        if !completion.results.isEmpty || !completion.dropped.isEmpty {
            // Results are stored for followers. Without any, keep only the one that names the
            // interpreter, and do not record that results were dropped for their total size.
            let isFollowed = jobs[run.record.key.job]?.cursor.flow.followers.isEmpty == false
            run.record.values.results = completion.results.filter {
                isFollowed || $0.key == Completion.interpreterResult
            }
            run.record.values.dropped = completion.dropped.filter { isFollowed || $1 != .total }
        }
        runs[run.record.id] = run
        openRuns.remove(run.record.id)
        emit(.ended(run.record, run.retry == nil ? .finished(completion.state) : .attempt))
    }

    /// Adds the overall state of the scheduled time to the end event just recorded for `shard`.
    private mutating func recordShardConsequence(after shard: RunRecord) {
        // A deleted job no longer tracks the combined state of its shards (its step).
        guard jobs[shard.key.job]?.cursor.isDeleted == false else { return }
        let step = step(shard.key.job, shard.key.scheduledTime)
        amend(endOf: shard.id, to: step.isFinished ? .finished(step.state) : .shardsPending)
    }
}

extension StoredRun {
    /// Whether the attempt before this one was given back, as by a postponement or a deploy.
    fileprivate var followsReturn: Bool {
        // A return gives the next attempt the cause `nodeLoss` or a kept one, and raises no count.
        guard record.key.attempt > 1, lineage.losses == 0 else { return false }
        if case .nodeLoss = record.cause { return true }
        return record.cause.isKept(after: .returned) && lineage.retries == 0
    }
}

extension RunKey {
    var nextAttempt: Self {
        Self(job: job, scheduledTime: scheduledTime, shard: shard, attempt: attempt + 1)
    }
}

extension Cause {
    /// Whether the next attempt keeps this cause, as that of a shard always does.
    ///
    /// A manual start that never ran keeps it, because it must still bypass a pause.
    func isKept(after state: RunState) -> Bool {
        if case .manual = self { state == .returned } else { isShard }
    }
}
