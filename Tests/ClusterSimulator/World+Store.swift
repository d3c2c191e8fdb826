// How the store handles a call: by the real model, or with an injected bug.

internal import StoreFixtures
internal import LockLease
internal import PeerNode
internal import Vocabulary

extension World {
    func serve(_ request: StoreRequest, from sender: Int) -> StoreReply {
        let clock = storeClock
        defer { alerting?.readEvents() }
        do throws(StoreError) {
            switch request {
            case .work(_, let work):
                try work()
                return .done
            case .identify: return .identity(store.model.identity(at: clock))
            case .open(let node, let term): return .session(try open(node, term))
            case .renew(let session):
                let renewal = try store.model.renew(session)
                inspector.renewed(session, self)
                return .renewal(renewal)
            case .sessions: return .views(store.model.sessions)
            case .expire(let session, let beat): return .expired(expire(session, beat))
            case .takeOver(let dead, let session, let age):
                return try takeOver(dead, by: session, endedFor: age)
            case .close(let session):
                try store.model.closeSession(session, at: clock)
                inspector.ended(session, self)
                return .done
            case .claim(let session, let id, let items):
                return .outcomes(try claim(session, id, items, from: sender))
            case .cursors(let uids):
                var cursors: [UID: Instant] = [:]
                for uid in uids { cursors[uid] = store.model.cursor(of: uid) }
                return .cursors(cursors)
            case .finish(let session, let completions):
                defer { injectFlowBugs(after: completions) }
                defer { repairing?.injectRepairBug(after: completions) }
                return .finished(finish(session, completions.map(Repairing.stamped)))
            case .pendingStarts: return .pendingStarts(startOutlook())
            case .head: return .pulse(store.model.pulse)
            case .changes(let revision):
                return .changes(try store.model.changes(after: revision, limit: 1_000))
            case .snapshot:
                let (records, position) = store.model.snapshot()
                return .snapshot(records, position)
            case .object(let key): return .object(store.model.object(key))
            case .lastRun(let job): return .runs(store.model.lastRun(of: job).map { [$0] } ?? [])
            case .runs(let ids): return .runs(ids.compactMap { store.model.run($0) })
            case .commit, .pendingStart, .kill, .prune, .accept: return try serveMaster(request)
            }
        } catch {
            return .failed(error)
        }
    }

    private func serveMaster(_ request: StoreRequest) throws(StoreError) -> StoreReply {
        let clock = storeClock
        switch request {
        case .commit(let edits, let id):
            let batch = try store.model.commit(edits, id: id, author: "somebody", at: clock)
            inspector.committed(batch, self)
            if let declaredAt = master?.declaredAt[id] {
                for record in batch.records {
                    inspector.declared(
                        record.uid,
                        record.revision,
                        from: declaredAt,
                        begunAt: master?.begunAt[id]
                    )
                }
            }
            return .committed(batch)
        case .pendingStart(let key, let id):
            let start = try store.model.addManualStart(key, id: id, author: "somebody", at: clock)
            inspector.triggered(start)
            return .triggered(start)
        case .kill(let order): return .runs(store.model.kill(order).map { [$0] } ?? [])
        case .prune(let retention):
            let before = store.model.runs
            _ = store.model.prune(retention, at: clock)
            evidence.archive(before, keptBy: store.model)
            return .done
        case .accept:
            let identity = store.model.acceptHistory(at: clock)
            inspector.accepted(self)
            return .identity(identity)
        default: return .done
        }
    }

    private func startOutlook() -> PendingStartOutlook {
        var outlook = store.model.startOutlook(perJob: PendingStartMachine.limit, at: storeClock)
        if mutant == .oneWindowOfStarts { outlook.due = Array(outlook.due.prefix(Self.backlog)) }
        if mutant == .startsByTwoClocks {
            // The next start is read at a later time, so one that falls due in between is missed.
            let later = storeClock.advanced(by: .milliseconds(2 * draw(store.latency)))
            outlook.next = store.model.startOutlook(perJob: 0, at: later).next
        }
        return outlook
    }

    private func open(_ node: NodeIdentity, _ term: Duration) throws(StoreError) -> SessionID {
        if mutant == .sessionReused, let last = store.model.sessions.last, !last.isLive {
            store.model.forgeNextSession(last.id)
        }
        let session = try store.model.openSession(node, term: term, at: storeClock)
        inspector.opened(session, node.name, self)
        return session
    }

    private func expire(_ session: SessionID, _ beat: Beat) -> Bool {
        var observed = beat
        if mutant == .expireWithoutBeat,
            let view = store.model.sessions.first(where: { $0.id == session })
        {
            observed = view.beat
        }
        let isDead = store.model.expire(session, observed: observed, at: storeClock)
        if isDead { inspector.expired(session, observed: beat, self) }
        return isDead
    }

    private func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        endedFor age: Duration
    ) throws(StoreError) -> StoreReply {
        guard mutant != .noTakeover else { return .lost([]) }
        // The session ended `age` ago, so a run with a longer outage grace may still be going on.
        let spared = Set(store.model.openRuns.filter { $0.values.outageGrace > age }.map(\.id))
        let lost = try store.model.takeOver(
            dead,
            by: session,
            limit: 100,
            sparing: spared,
            at: storeClock
        )
        inspector.lost(lost, self)
        return .lost(lost)
    }

    // MARK: Claims

    private func claim(
        _ session: SessionID,
        _ id: RequestID,
        _ items: [ClaimItem],
        from sender: Int
    ) throws(StoreError) -> [ClaimOutcome] {
        let taken = mutated(items)
        // The mutant goes by what the sender saw earlier, whatever the pool's use is now: a limit
        // of 100 admits the claim, and 0 refuses it.
        if mutant == .poolCheckedBefore { setPool(to: sawRoom.contains(id) ? 100 : 0) }
        var clock = storeClock
        if mutant == .futureTaken { clock = clock.advanced(by: .seconds(600)) }
        var claimant = session
        if mutant == .deadSessionClaims, !store.model.isLive(session),
            let other = store.model.sessions.first(where: \.isLive)
        {
            claimant = other.id
        }
        let outcomes = try store.model.claim(claimant, id: id, items: taken, at: clock)
        inspector.claimed(items, outcomes, by: session, as: id, from: sender, self)
        onClaim(items, outcomes)
        if let repairing, let graph = repairing.graph {
            for case .won(let grants) in outcomes {
                for run in grants.compactMap({ store.model.run($0.run) }) {
                    repairing.checker.claimed(run, in: graph, isSerial: repairing.isSerial)
                }
            }
        }
        nodes[sender].closeForgotten(outcomes, of: id, session)
        if mutant == .queueDropped {
            for start in store.model.waiting where start.cause == .queued {
                store.model.forgeWaiting(start.id)
            }
        }
        return outcomes
    }

    /// Applies the mutants that change a claim, or the store just before it.
    private func mutated(_ items: [ClaimItem]) -> [ClaimItem] {
        switch mutant {
        case .cursorNotCompared, .recordsInsteadOfCursor:
            for item in items {
                guard case .scheduledTimes(let from, _, let runs, _) = item.subject,
                    let cursor = store.model.cursor(of: item.job), from < cursor
                else { continue }
                if mutant == .recordsInsteadOfCursor, isRecorded(item.job, runs, from) { continue }
                store.model.forgeCursor(of: item.job, at: from)
            }
        case .fenceNotRaised:
            for item in items {
                guard case .pendingStart(let id, _) = item.subject,
                    let start = store.model.waiting.first(where: { $0.id == id }),
                    start.key.attempt > 1, let fence = inspector.lastFence(of: item.job)
                else { continue }
                store.model.forgeFence(of: item.job, next: fence)
            }
        case .overlapIsLocal:
            for item in items { store.model.forgeCapacity(of: item.job) }
        case .staleRevisionTaken:
            return items.map { item in
                guard let current = inspector.revision(of: item.job) else { return item }
                return ClaimItem(
                    job: item.job,
                    revision: current,
                    subject: item.subject,
                    calendars: item.calendars
                )
            }
        case .silentSkip:
            return items.map { item in
                guard case .scheduledTimes(let from, let to, let runs, _) = item.subject else {
                    return item
                }
                return ClaimItem(
                    job: item.job,
                    revision: item.revision,
                    subject: .scheduledTimes(from: from, to: to, runs: runs, skips: []),
                    calendars: item.calendars
                )
            }
        default: break
        }
        return items
    }

    /// Whether any time of `runs` has an open run or a skip; `true` if `runs` is empty.
    private func isRecorded(_ job: UID, _ runs: [PlannedRun], _ from: Instant) -> Bool {
        let wanted = Set(runs.map(\.scheduledTime))
        guard !wanted.isEmpty else { return true }
        // The mutant sees only open runs, as if all closed ones had been pruned.
        return store.model.openRuns.contains {
            $0.key.job == job && wanted.contains($0.key.scheduledTime)
        }
            || store.model.skips(of: job).contains { skip in
                wanted.contains { skip.from < $0 && $0 <= skip.through }
            }
    }

    private func finish(
        _ session: SessionID,
        _ completions: [Completion]
    ) -> [FinishOutcome] {
        var (session, completions) = (session, completions)
        if mutant == .unstartedRunLost {
            for index in completions.indices where completions[index].state == .returned {
                completions[index].state = .lost
            }
        }
        let sent = completions
        // Two mutants replace the reported end with a plain loss of the session.
        for (index, end) in sent.enumerated() {
            let isLate = store.model.run(end.run)?.state == .lost
            let ignoresFailure = mutant == .lateFailureIgnored && isLate && end.state == .failed
            let forgetsStop = mutant == .stoppedTakenForUnknown && end.state == .lost
            guard ignoresFailure || forgetsStop else { continue }
            (completions[index].state, completions[index].ending) = (
                .lost, RunEnding(Reasons.endings.sessionLost())
            )
        }
        if mutant == .finishWithoutFence {
            // Reopen the runs and report as their own session, so that the store accepts the ends.
            for completion in completions { store.model.forgeOpen(completion.run) }
            if let run = completions.first.flatMap({ store.model.run($0.run) }) {
                session = run.session
            }
            completions = completions.filter { store.model.run($0.run)?.session == session }
        }
        for end in completions where end.state == .succeeded { noteIfLate(end.run) }
        let isDropped =
            mutant == .lateReportDropped
            && completions.allSatisfy { store.model.run($0.run)?.state == .lost }
        let outcomes =
            isDropped
            ? completions.map { _ in FinishOutcome.stale(.lost) }
            : store.model.finish(session, completions: completions, at: storeClock)
        inspector.finished(completions, outcomes, self)
        for end in sent { checkConclusion(of: end) }
        return outcomes
    }

    /// Tells the chain's checker of a lost run that reports success before its next attempt starts.
    ///
    /// Such a success takes the place of that attempt.
    private func noteIfLate(_ success: RunID) {
        guard let repairing, let run = store.model.run(success), run.state == .lost else { return }
        let key = run.key
        let next = RunKey(
            job: key.job,
            scheduledTime: key.scheduledTime,
            shard: key.shard,
            attempt: key.attempt + 1
        )
        guard let waiting = store.model.waiting.first(where: { $0.key == next }),
            waiting.cause == .nodeLoss(of: success) || waiting.cause.isShard
        else { return }
        repairing.checker.lateSuccesses[success] = now
    }
}
