// What `Dispatcher` and `Completions` do for timers.

import JobList
internal import StoreFixtures
internal import LockLease
internal import PeerNode
internal import Vocabulary

extension SimulatedNode {
    func perform(_ action: TimerAction) {
        switch action {
        case .readSummary:
            ask(isWriting: false) { [unowned world] in
                world.store.model.timerSummary(at: world.storeClock)
            } then: { [unowned self] summary, _ in
                handle(.timers(.summary(summary)))
            }
        case .claim(let job, let claim): self.claim(claim, of: job)
        case .audit(let job, let through): audit(job, through: through)
        case .kill(let order): kill(order)
        case .close(let job, let end): finish(end, of: job)
        case .wake(let time):
            world.after(delay(until: time), on: self, "timers") { [unowned self] in
                handle(.timers(.deadlineReached))
            }
        }
    }

    /// Sends an end until the store answers; meanwhile, other ends of the same run are dropped.
    func finish(_ end: TimerEnd, of job: UID, isRepeated: Bool = false) {
        // `timerEnds` has the runs whose end is being sent; only a resend passes for those.
        guard timerEnds.insert(end.completion.run).inserted || isRepeated else { return }
        ask(isWriting: true) { [unowned world] () throws(StoreError) in
            try world.store.model.execute(
                TimerOrder(.finish([end]), of: job),
                at: world.storeClock
            )
        } then: { [unowned self] outcome, _ in
            guard let outcome else {
                return world.after(2_000, on: self, "timers") { [unowned self] in
                    finish(end, of: job, isRepeated: true)
                }
            }
            timerEnds.remove(end.completion.run)
            handle(.timers(.recorded(job)))
            world.announceTimers(outcome, of: job, from: index)
        }
    }

    private func claim(_ claim: TimerClaim, of job: UID) {
        guard let definition = known[job] else {
            return world.after(0, on: self, "timers") { [unowned self] in
                handle(.timers(.failed(job, isUnknown: false)))
            }
        }
        ask(isWriting: true) { [unowned world] () throws(StoreError) in
            var claim = claim.under(definition.spec.timers)
            if world.mutant == .groupLimitExceeded { claim.groupLimit? += 1 }
            let outcome = try world.store.model.execute(
                TimerOrder(.claim(claim), of: job),
                at: world.storeClock
            )
            world.timerClients?.claimed(outcome.grants)
            return outcome
        } then: { [unowned self] outcome, isUnknown in
            handle(
                .timers(
                    outcome.map { .claimed(job, $0, definition) }
                        ?? .failed(job, isUnknown: isUnknown)
                )
            )
        }
    }

    private func audit(_ job: UID, through: Instant) {
        guard world.mutant != .timersNotAudited else { return }
        ask(isWriting: false) { [unowned world] in
            var running = RunningTimers()
            let timers = world.store.model.timers(.page(job, .running, after: nil, limit: .max))
            running.add(timers, through: through)
            running.liveSessions = Set(world.store.model.sessions.filter(\.isLive).map(\.id))
            return (running, world.peerLists)
        } then: { [unowned self] (answer: (RunningTimers, [SessionID: PeerList])?, _) in
            guard var (running, lists) = answer else { return }
            // A session counts as live until its runs may be taken over.
            for session in running.endedSessions.sorted()
            where takeoverAge(of: session, with: lists.removeValue(forKey: session)) < .zero {
                running.liveSessions.insert(session)
            }
            // The injected bug: the timers of dead sessions are given back as if they never began.
            for (key, attempt) in running.runs
            where world.mutant == .lostTimerReturned
                && !running.liveSessions.contains(attempt.session)
            {
                finish(
                    TimerEnd(
                        Completion(
                            losing: attempt,
                            as: .returned,
                            because: Reasons.endings.neverStarted()
                        ),
                        of: key
                    ),
                    of: job
                )
            }
            handle(.timers(.audited(job, running)))
        }
    }

    /// Has `work` done at the store; `then` gets its answer, or else whether it may have been done.
    func ask<Answer>(
        isWriting: Bool,
        _ work: @escaping () throws(StoreError) -> Answer,
        then: @escaping (Answer?, _ isUnknown: Bool) -> Void
    ) {
        // The store sets `answer` when it runs `work`, but its reply may still be a failure.
        var answer: Answer?
        ask(.work(isWriting: isWriting) { () throws(StoreError) in answer = try work() }) { reply in
            guard case .failed(let error) = reply else { return then(answer, false) }
            then(nil, error.isUnknown)
        }
    }
}
