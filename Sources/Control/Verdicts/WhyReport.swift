// Builds the `rota why` report from facts; pure, so that each sentence has a test.

package import API
internal import LockLease
internal import Vocabulary

/// Explains what happened, or will happen, at one scheduled time of one job.
package struct WhyReport: Equatable, Sendable {
    /// The longest delay that counts as on time; a fallback node always starts later than this.
    static let onTimeLimit = Duration.milliseconds(200)
    private static let listedPoolHolders = 3
    /// A run that outlasts this many of its job's intervals counts as stuck.
    private static let stuckRunIntervals = 10

    package private(set) var verdict = WhyVerdict.pending
    /// How late the first run started.
    package private(set) var lateness: Duration?
    /// The setting that prevented a run, as in `overlap=forbid`.
    package private(set) var setting: String?
    /// Suggested commands that change the behavior or catch up the run.
    package private(set) var remedies: [VerdictView.Remedy] = []
    package private(set) var entries: [VerdictView.Line] = []
    /// The sentences that say why this very time has not run or not ended, for the history.
    private(set) var causes: [Reason] = []
    private(set) var chainObstacle: ChainState.Obstacle?
    /// Whether the app's code no longer declares the job, so that no remedy should start it.
    private var isUndeclared = false
    private let resumeCommand: String

    package init(_ facts: WhyFacts) {
        resumeCommand = "rota job resume \(facts.name)"
        add(.due, Self.due(facts))
        if let until = facts.effective.until {
            add(.era, Reasons.why.scheduleEnded(until, facts.effective.isGuessed))
        }
        for calendar in facts.calendars { add(.calendar, calendar) }
        if let pause = facts.job.pause(at: facts.now), !facts.isDeleted {
            add(.paused, Reasons.why.pausedSince(pause.since, pause.until, pause.summary))
        }
        let verdictStart = entries.count
        decide(facts)
        collectCauses(from: entries[verdictStart...], facts)
        if let obstacle = facts.chain?.obstacle(for: facts) {
            explainObstacle(obstacle, facts)
        } else if verdict == .waiting, facts.runs.isEmpty {
            explainAwaitedRun(facts)
        }
        if facts.job.isUndeclared, !facts.isDeleted {
            isUndeclared = true
            remedies = [facts.removing]
        }
        if let timers = facts.timers { explainTimers(of: timers, facts) }
        for (index, line) in facts.deliveries.enumerated() {
            add(index == 0 ? .webhook : .more, line)
        }
        for refusal in facts.refusals { add(.refused, refusal) }
        for reason in facts.step?.reasons(under: facts.job.spec.flow) ?? [] { add(.chain, reason) }
        explainPool(facts)
        for quota in facts.quotas where verdict != .ran { add(.quota, quota) }
        explainOtherStarts(facts)
        if let end = facts.waits?.store.cooldownEnd, end > facts.now, verdict != .waiting {
            add(.waiting, Reasons.waits.awaitsCooldown(end))
        }
        // An unclaimed scheduled time has already reported its placement.
        if !facts.waiting.isEmpty, facts.placement.eligible.isEmpty,
            !entries.contains(where: { $0.topic == .place })
        {
            explainPlacement(facts)
        }
        if let ahead = facts.decidedAhead {
            if !entries.contains(where: { $0.reason == ahead }) { add(.notRun, ahead) }
            remedies = [.init(.look, "rota job reopen \(facts.name)", Reasons.remedies.reopen())]
        }
        if let next = facts.next, verdict != .toCome { add(.next, Reasons.why.nextDue(next)) }
    }

    /// The report as text, with the remedies before the next scheduled time.
    package var lines: [String] {
        let isPaused = entries.contains { $0.topic == .paused } && !isUndeclared
        let lacksResume = isPaused && !remedies.contains { $0.action == .resume }
        let found = entries.filter { $0.topic != .next }.map {
            $0.text + ($0.topic == .paused && lacksResume ? "    fix: \(resumeCommand)" : "")
        }
        return found + remedies.map { "fix       \($0.text)" }
            + entries.filter { $0.topic == .next }.map(\.text)
    }

    private mutating func add(_ topic: VerdictView.Line.Topic, _ reason: Reason) {
        entries.append(VerdictView.Line(topic, reason))
    }

    /// Fills `causes` from the verdict's `lines` and from the job's step in its chain.
    private mutating func collectCauses(from lines: ArraySlice<VerdictView.Line>, _ facts: WhyFacts)
    {
        let chain = facts.step?.reasons(under: facts.job.spec.flow) ?? []
        for line in lines {
            switch line.topic.known {
            case .skipped, .missed:
                // The history has the range of a skip in its own fields.
                causes.append(
                    facts.skip.map { SkipExplanation($0.reason, facts).reason } ?? line.reason
                )
            // The step's own reasons, added below, already name the upstream jobs that are awaited.
            case .waiting where facts.step?.phase == .waiting && !chain.isEmpty: break
            case .waiting: causes.append(Reasons.why.waiting(line.reason))
            case .notRun, .approval: causes.append(line.reason)
            case .pending:
                // Any other obstacle has a line of its own.
                guard let wait = facts.diagnosis, wait.isImminent || wait.lacksNode else { break }
                causes.append(Reasons.why.waiting(wait.reason))
            case .place, .more: if verdict == .paused { causes.append(line.reason) }
            default: break
            }
        }
        // The sentence about a pause is more exact than the step's own.
        if facts.skip?.reason != .paused { causes += chain.filter { !causes.contains($0) } }
    }

    /// Names the job that holds up the chain; if this one has not run, suggests `rota why` for it.
    private mutating func explainObstacle(_ obstacle: ChainState.Obstacle, _ facts: WhyFacts) {
        add(.chain, obstacle.reason)
        chainObstacle = obstacle
        let isOwnObstacleAsFirstJob = obstacle.job == facts.name && facts.chainRoot == nil
        guard facts.runs.isEmpty, !isOwnObstacleAsFirstJob else { return }
        // Neither another overlap policy nor a look at the first job would remove the obstacle,
        // and a backfill would wait behind it.
        if verdict == .skipped, facts.skip == nil || facts.skip?.reason == .overlap {
            remedies.removeAll {
                $0.action == .edit || $0.action == .look || $0.action == .backfill
            }
        }
        let command = "rota why \(obstacle.job) --at \(obstacle.time)"
        remedies.insert(.init(.look, command, Reasons.remedies.seeObstacle()), at: 0)
    }

    /// Names the job's own run in progress for which a start is waiting.
    private mutating func explainAwaitedRun(_ facts: WhyFacts) {
        guard facts.start != nil, facts.step?.phase != .waiting, let run = facts.blockingRun else {
            return
        }
        let reason = Reasons.waits.runInProgress(run.name.name, run.node, run.claimedAt)
        add(.more, reason)
        causes.append(reason)
    }

    /// Counts the pending starts of other times; if this time has none, says why the oldest waits.
    private mutating func explainOtherStarts(_ facts: WhyFacts) {
        let others = facts.waiting.count { $0.key.scheduledTime != facts.at }
        if others > 0 { add(.waiting, Reasons.why.moreStarts(others)) }
        if others == facts.waiting.count, let wait = facts.waits?.due().first, !wait.isImminent {
            add(.more, Reasons.why.oldestWaits(wait.scheduledTime, wait.reason))
        }
    }

    private mutating func explainPool(_ facts: WhyFacts) {
        guard verdict == .waiting || !facts.waiting.isEmpty, let pool = facts.pool else { return }
        add(.pool, pool)
        for run in facts.poolHolders.prefix(Self.listedPoolHolders) {
            add(.more, Reasons.why.poolHolder(run.id, run.name.name, run.claimedAt))
        }
    }

    private static func due(_ facts: WhyFacts) -> Reason {
        if let first = facts.chainRoot?.name {
            return Reasons.why.dueWithChain(facts.at, facts.job.spec.flow.upstreamJobs, first)
        }
        guard let schedule = facts.effective.schedule else {
            if facts.isDeleted { return Reasons.why.scheduleNotKept() }
            if case .ping = facts.job.spec.task { return Reasons.why.dueByPings() }
            guard facts.job.spec.timers != nil else { return Reasons.why.dueOnlyManually() }
            return Reasons.why.dueByTimers(facts.name)
        }
        let sentence =
            switch facts.dueStatus {
            case .due, .excluded, .withdrawn: Reasons.why.dueBySchedule
            case .notDue, .noSchedule: Reasons.why.notBySchedule
            }
        let jitter = facts.job.spec.rules.jitter
        let (zone, summary) = (facts.effective.zone, facts.effective.summary)
        return sentence(facts.at, schedule, zone, jitter == .zero ? nil : jitter, summary)
    }

    private mutating func explainTimers(of timers: TimerSummary.Job, _ facts: WhyFacts) {
        let counts = TimerState.allCases.compactMap { state in
            timers.counts[state].map { Reasons.why.timersInState($0, state.rawValue) }
        }
        guard !counts.isEmpty else { return add(.timers, Reasons.why.noTimers()) }
        let failures = facts.timerFailures
        // If all timers have failed for one reason, the line for that reason has their number.
        let haveOneReason = Array(failures.failed.values) == [timers.counts[.failed]]
        let allFailedAlike = counts.count == 1 && haveOneReason
        if !allFailedAlike { add(.timers, Reasons.why.timersCounted(counts)) }
        explainFailures(failures, of: facts.name, under: allFailedAlike ? .timers : .more)
        if let retry = facts.timerRetry { add(.more, retry) }
        if let first = timers.oldest[.waiting] {
            let wait = facts.waits?.diagnosis(of: timers)
            let overdue = Reasons.why.oldestTimerDue(first, wait?.reason)
            add(.more, first > facts.now ? Reasons.why.nextTimerDue(first) : overdue)
        }
        remedies.append(.init(.look, "rota timer list \(facts.name)", Reasons.remedies.seeTimers()))
    }

    /// Lists the most frequent reasons why timers have failed or are being retried.
    private mutating func explainFailures(
        _ failures: TimerFailureCounts,
        of job: String,
        under topic: VerdictView.Line.Topic
    ) {
        func ranked(_ counts: [String: Int]) -> [(key: String, value: Int)] {
            // The highest count comes first, and ties are in alphabetical order.
            counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
        }
        let (failed, retrying, shown) = (ranked(failures.failed), ranked(failures.retrying), 5)
        for (label, count) in failed.prefix(shown) {
            add(topic, Reasons.why.timersFailedFor(count, label))
        }
        for (label, count) in retrying.prefix(shown) {
            add(.more, Reasons.why.timersRetriedFor(count, label))
        }
        let unlisted = failed.dropFirst(shown) + retrying.dropFirst(shown)
        let others = unlisted.reduce(0) { $0 + $1.value }
        if others > 0 { add(.more, Reasons.why.timersWithOtherReasons(others)) }
        if failures.isPartial { add(.more, Reasons.why.timersPartlyCounted()) }
        guard let label = failed.first?.key else { return }  // `=` asks for an exact match.
        let command = "rota timer retry \(job) --reason \(("=" + label).shellQuoted)"
        remedies.append(.init(.look, command, Reasons.remedies.retryTimersFor()))
    }

    // MARK: The verdict

    /// Sets the verdict from a window, else from the time's records, its chain, or its schedule.
    private mutating func decide(_ facts: WhyFacts) {
        let isWaiting = facts.start != nil
        if let window = facts.window, facts.dueStatus == .due, facts.runs.isEmpty, !isWaiting {
            verdict = .paused
            add(.notRun, Reasons.why.caughtUpLater(window))
            return remedies.append(.init(.look, "rota window show \(window)"))
        }
        // A skip range may span times that a calendar or an edit removed.
        let skip: SkipRange? =
            switch facts.dueStatus {
            case .excluded, .withdrawn: nil
            case .due, .notDue, .noSchedule: facts.skip
            }
        if let skip {
            let isPausedInChain = skip.reason == .paused && facts.chainRoot != nil
            let isSkippedInChain = skip.reason == .after || isPausedInChain
            // A skip within a chain is not mentioned if the job has a run for that time anyway.
            if facts.runs.isEmpty || !isSkippedInChain { explainSkip(skip, facts) }
        }
        if !facts.runs.isEmpty { explainRuns(facts) }
        if let start = facts.start {
            let awaitsUpstream = start.cause == .after && facts.step?.phase == .waiting
            let reason =
                awaitsUpstream
                ? Reasons.waits.awaitsJobs(facts.job.spec.flow.upstreamJobs, start.notBefore)
                : facts.diagnosis?.reason ?? start.formerWait(at: facts.now)
            add(.waiting, reason)
            if facts.runs.isEmpty { verdict = .waiting }
        }
        // The rest applies only to a time without a run, a skip or a pending start.
        guard facts.runs.isEmpty, skip == nil, !isWaiting else { return }
        if let cancellation = facts.step?.cancellation {
            verdict = .skipped
            return add(.notRun, cancellation)
        }
        if explainDownstream(facts) { return }
        switch facts.dueStatus {
        case .excluded: verdict = .calendar
        case .withdrawn(let editedAt):
            verdict = .skipped
            add(.skipped, Reasons.why.withdrawnByEdit(editedAt))
        case .noSchedule, .notDue: explainNotDue(facts)
        case .due: explainUndecided(facts)
        }
    }

    /// Explains a scheduled time for which a job that runs after others has no run or skip.
    ///
    /// Returns whether it has set the verdict, which it does only if the chain explains the time.
    private mutating func explainDownstream(_ facts: WhyFacts) -> Bool {
        guard let first = facts.chainRoot else { return false }
        let isSinceCreation = facts.createdAt < facts.at && facts.at <= facts.now
        let isTimeOfChain = first.isExpected || facts.dueStatus == .due
        guard facts.step != nil || (isSinceCreation && isTimeOfChain) else { return false }
        if facts.step?.isFinished == true {
            explainPruned(facts)
        } else if first.isExpected || facts.step != nil {
            verdict = .waiting
            add(.waiting, Reasons.waits.awaitsJobs(facts.job.spec.flow.upstreamJobs, nil))
            if facts.updatedAt > facts.at {
                let effect = Reasons.remedies.continueAsEdited()
                remedies.append(.init(.retry, "rota run retry RUN --graph", effect))
            }
        } else {
            verdict = .skipped
            let sentence =
                facts.effective.isPaused ? Reasons.why.firstJobPaused : Reasons.why.chainNotBegun
            let cause = facts.mayReadFirstJob ? facts.chainSkip?.cause(ofFirstJob: first.name) : nil
            add(.notRun, cause ?? sentence(first.name))
            let command = "rota why \(first.name) --at \(facts.at)"
            remedies.append(.init(.look, command, Reasons.remedies.seeWhy()))
        }
        return true
    }

    private mutating func explainNotDue(_ facts: WhyFacts) {
        verdict = .notDue
        if facts.isDeleted {
            verdict = .deleted
            add(.deleted, Reasons.why.jobDeleted(facts.updatedAt, facts.author))
            return
        }
        if facts.timers != nil, facts.dueStatus == .noSchedule { return }
        if facts.at <= facts.createdAt { return explainBeforeCreation(facts) }
        add(.notRun, Reasons.why.nothingDue(facts.before, facts.after))
    }

    private mutating func explainBeforeCreation(_ facts: WhyFacts) {
        if facts.mayBeBackfilled, facts.dueStatus == .due {
            verdict = .pruned
            return explainPrunedBackfill(facts)
        }
        verdict = .unborn
        add(.notRun, Reasons.why.jobCreatedLater(facts.createdAt))
        if facts.dueStatus == .due { remedies.append(facts.backfill) }
    }

    private mutating func explainPrunedBackfill(_ facts: WhyFacts) {
        add(.pruned, Reasons.why.backfillPruned())
        remedies.append(facts.backfillAgain)
    }

    /// Explains a time that is on the schedule but has no run, skip or pending start on record.
    private mutating func explainUndecided(_ facts: WhyFacts) {
        if facts.at > facts.now {
            verdict = .toCome
            // A downstream job has the schedule of its chain's first job, but its own pauses.
            if facts.effective.isPaused || facts.job.isPaused(at: facts.at) {
                verdict = .paused
                add(.notRun, Reasons.why.unlessResumed())
                remedies.append(facts.resuming())
            }
            explainPlacement(facts)
        } else if facts.at <= facts.createdAt {
            explainBeforeCreation(facts)
        } else if let cursor = facts.cursor, facts.at <= cursor {
            explainPruned(facts)
        } else if facts.effective.isPaused {
            verdict = .paused
            add(.notRun, Reasons.why.skippedOnResume())
        } else if facts.job.isPaused(at: facts.now) {
            verdict = .paused
            add(.notRun, Reasons.why.unclaimedAtPause())
            add(.more, Reasons.why.decidedOnResume())
            remedies.append(facts.resuming())
        } else {
            verdict = .pending
            let age = facts.at.duration(to: facts.now).roundedForDisplay
            add(.pending, Reasons.why.notClaimedYet(age))
            guard let wait = facts.diagnosis, !wait.isImminent, !wait.lacksNode else {
                return explainPlacement(facts)
            }
            add(.waiting, wait.reason)
        }
    }

    /// Explains a time that the scheduler has passed but that has no record.
    ///
    /// Usually the record was pruned. If it would still be kept, the time is reported as missed.
    private mutating func explainPruned(_ facts: WhyFacts) {
        let keep = facts.job.spec.keep
        let prunedAt = facts.at + keep.age
        let isKept = facts.newerRuns.map { $0 < keep.runs } ?? false
        verdict = .pruned
        if isKept, prunedAt > facts.now, facts.at.duration(to: facts.now) < StoreRetention().skips {
            // The time became due only after the scheduler had already passed it.
            verdict = .missed
            add(.missed, Reasons.why.passedByClock())
            if !facts.isDeleted { remedies.append(facts.backfillAgain) }
        } else if prunedAt <= facts.now {
            add(.pruned, Reasons.why.prunedByAge(prunedAt, keep.age))
            setting = "keep.age=\(DurationText.format(keep.age))"
            remedies.append(facts.setting("keep.age=365d", Reasons.remedies.keepForYear()))
        } else {
            add(.pruned, Reasons.why.prunedByCount(keep.runs))
            setting = "keep.runs=\(keep.runs)"
            let tenfold = "keep.runs=\(keep.runs * 10)"
            remedies.append(facts.setting(tenfold, Reasons.remedies.keepMore()))
        }
    }

    // MARK: What happened

    private mutating func explainSkip(_ skip: SkipRange, _ facts: WhyFacts) {
        let explanation = SkipExplanation(skip.reason, facts)
        verdict = explanation.verdict
        if let ahead = facts.decidedAhead, skip.through > facts.now { return add(.missed, ahead) }
        setting = explanation.setting
        add(verdict == .missed ? .missed : .skipped, Self.range(skip, explanation.reason))
        guard !facts.isDeleted else { return }
        // The store records the skip, but not the policies in effect then.
        if explanation.setting != nil, facts.updatedAt > max(facts.at, facts.createdAt) {
            add(.more, Reasons.why.jobEditedSince(facts.updatedAt))
        }
        if skip.reason == .overlap, facts.job.spec.overlap == .forbid,
            let run = facts.overlappingRun, run.state.isOpen, run.claimedAt <= facts.at
        {
            remedies.append(.init(.look, "rota run kill \(run.id)", Reasons.remedies.endRun()))
            let interval = facts.after.map(facts.at.duration(to:))
            // No setting and no backfill helps while the run is stuck.
            if let interval, run.claimedAt + interval * Self.stuckRunIntervals < facts.now {
                return
            }
        }
        if let remedy = explanation.remedy { remedies.append(remedy) }
        guard !facts.runs.contains(where: \.hasBegun), facts.chainRoot == nil else { return }
        let waitsForPool = facts.pool != nil && !facts.waiting.isEmpty
        // The pending start replaces the skipped one, and a backfill would wait behind it.
        if skip.reason == .overlap, facts.job.spec.flow.cooldown != nil || waitsForPool { return }
        guard !facts.mayBeBackfilled else { return explainPrunedBackfill(facts) }
        remedies.append(skip.reason == .history ? facts.backfillAgain : facts.backfill)
    }

    private mutating func explainRuns(_ facts: WhyFacts) {
        for run in facts.runs { add(.attempt, Self.attempt(run, facts)) }
        // A `returned` attempt may have left its Pod running.
        let begun = facts.runs.first { $0.hasBegun || $0.values.pod?.successor != nil }
        guard let first = facts.runs.first, let last = facts.runs.last else { return }
        if let wait = facts.podWait { add(.waiting, wait) }
        if let wait = last.approvalWait(facts.job.spec) { add(.approval, wait) }
        let delay = facts.at.duration(to: (begun ?? last).claimedAt)
        switch first.cause {
        // A later backfill does not change the original verdict, if that is known.
        case .backfill where facts.skip != nil: return
        // The run was given back unstarted and its time was then skipped, so that verdict stands.
        case .schedule where facts.skip != nil && !first.hasBegun: return
        case .backfill, .catchUp: verdict = .late
        case .after, .shard: verdict = .ran
        case .schedule, .manual, .retry, .nodeLoss, .queued, .replacement, .timer, .webhook:
            verdict = delay > Self.onTimeLimit ? .late : .ran
        }
        lateness = max(.zero, delay)
        if last.state == .skipped, !last.cause.isShard, let reason = last.ending.reason {
            add(.ran, reason)
        }
        if begun == nil, facts.start != nil { verdict = .waiting }
        if Self.isLost(last, facts) { verdict = .lost }
        if last.ending.lateState == .succeeded, !last.cause.isShard {
            let command = "rota run mark \(last.id) succeeded"
            remedies.append(.init(.look, command, Reasons.remedies.acceptLateSuccess()))
        }
        if verdict == .late, let rankingReason = Self.rankingReason(first, facts) {
            add(.turn, rankingReason)
        }
    }

    /// Whether the run was lost, or is open on a node that is gone.
    static func isLost(_ run: RunRecord, _ facts: WhyFacts) -> Bool {
        if run.state == .lost { return true }
        return run.state.isOpen && !run.outlivesNode && !facts.liveSessions.contains(run.session)
    }

    private static func attempt(_ run: RunRecord, _ facts: WhyFacts) -> Reason {
        let end = isLost(run, facts) ? .lost : run.state
        return Reasons.why.attempt(
            run.key.attempt,
            run.id,
            run.node,
            facts.at.duration(to: run.claimedAt).roundedForDisplay,
            run.cause.isShard ? run.key.shard.description : nil,
            run.cause.word,
            run.cause.isShard ? nil : run.cause.detail,
            end.isOpen ? nil : end.rawValue,
            run.exit?.description,
            run.ending.reason?.omitting(run.exit)
        )
    }

    /// Explains why the top-ranked node did not start `run`, as far as the current state shows.
    private static func rankingReason(_ run: RunRecord, _ facts: WhyFacts) -> Reason? {
        let placement = facts.placement
        guard let first = placement.ranking.first, first != run.node,
            placement.ranking.contains(run.node)
        else { return nil }
        return Reasons.why.otherGoesFirst(first, placement.ineligibility(of: first))
    }

    /// Adds to `why` how many runs `skip` covers, and when they were due.
    private static func range(_ skip: SkipRange, _ why: Reason) -> Reason {
        guard skip.count != 1 else { return Reasons.skips.skippedOne(why, skip.through) }
        let count = skip.count == 0 ? nil : skip.count  // Zero means that the number is unknown.
        return Reasons.skips.skippedMany(why, count, skip.from, skip.through)
    }

    private mutating func explainPlacement(_ facts: WhyFacts) {
        let placement = facts.placement
        guard !placement.entries.isEmpty else { return add(.place, Reasons.why.noNodeKnown()) }
        let eligible = placement.eligibleSummary.map { Reasons.why.wouldRunOn($0) }
        add(.place, eligible ?? Reasons.why.noNodeMayRun())
        if let ineligibleSummary = placement.ineligibleSummary {
            add(.more, Reasons.why.wouldNotRunOn(ineligibleSummary))
        }
    }
}

extension VerdictView.Line {
    /// The line as text, with its topic in the first ten columns.
    fileprivate var text: String {
        guard topic != .attempt else { return "attempt \(reason)" }
        guard topic != .ran else { return "ran: \(reason)" }
        let label =
            switch topic.known {
            case .more: ""
            case .era: "schedule"
            case .turn, .place: "nodes"
            default: topic.text.replacing("-", with: " ")
            }
        return label + String(repeating: " ", count: 10 - label.count) + reason.text
    }
}

extension SkipReason {
    /// Why the first job of a chain skipped a time, as the jobs that follow it report it.
    fileprivate func cause(ofFirstJob name: String) -> Reason? {
        switch self {
        case .overlap, .superseded: Reasons.why.firstJobOverlapped(name)
        case .misfire, .window, .limit, .store: Reasons.why.firstJobMissed(name)
        case .cancelled: Reasons.why.firstJobCancelled(name)
        case .quota: Reasons.why.firstJobOverQuota(name)
        case .history: Reasons.skips.storeRestored()
        // A pause has its own sentence, and a first job waits for no other.
        case .paused, .after: nil
        }
    }
}
