// Builds the `rota why` report from facts; pure, so that each sentence has a test.

package import API
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Explains what happened, or will happen, at one scheduled time of one job.
package struct WhyReport: Equatable, Sendable {
    /// The longest delay that counts as on time, shorter than the second-ranked node's wait.
    static let punctual = Duration.milliseconds(200)

    package private(set) var verdict = WhyVerdict.pending
    /// How late the first run started.
    package private(set) var lateness: Duration?
    /// The setting that prevented a run, as in `overlap=forbid`.
    package private(set) var setting: String?
    /// Suggested commands that change the behavior or make up for the run.
    package private(set) var remedies: [VerdictView.Remedy] = []
    package private(set) var findings: [VerdictView.Line] = []
    /// Whether the job's handler is gone, in which case no remedy that starts the job is suggested.
    private var isUndeclared = false

    package init(_ facts: WhyFacts) {
        say(.due, Self.due(facts))
        if let until = facts.clock.until {
            say(.era, Reasons.why.scheduleEnded(until, facts.clock.isGuessed))
        }
        for calendar in facts.calendars { say(.calendar, calendar) }
        if let pause = facts.job.pause(at: facts.now), !facts.isDeleted {
            say(.paused, Reasons.why.pausedSince(pause.since, pause.until, pause.summary))
        }
        decide(facts)
        if facts.job.isUndeclared, !facts.isDeleted {
            isUndeclared = true
            remedies = [facts.removing]
        }
        if let timers = facts.timers { tell(of: timers, facts) }
        for refusal in facts.refusals { say(.refused, refusal) }
        for reason in facts.step?.reasons(under: facts.job.spec.flow) ?? [] { say(.chain, reason) }
        if verdict == .waiting || !facts.waiting.isEmpty, let pool = facts.pool { say(.pool, pool) }
        for quota in facts.quotas where verdict != .ran { say(.quota, quota) }
        let others = facts.waiting.count { $0.key.instant != facts.at }
        if others > 0 { say(.waiting, Reasons.why.moreStarts(others)) }
        if case .cooldown(let end)? = facts.blocker, verdict != .waiting {
            say(.waiting, Reasons.waits.awaitsCooldown(end))
        }
        // An unclaimed scheduled time has already reported its placement.
        if !facts.waiting.isEmpty, facts.placement.able.isEmpty,
            !findings.contains(where: { $0.topic == .place })
        {
            place(facts)
        }
        if let next = facts.next, verdict != .toCome { say(.next, Reasons.why.nextDue(next)) }
    }

    /// The report as text, with the remedies before the next scheduled time.
    package var lines: [String] {
        let found = findings.filter { $0.topic != .next }.map {
            $0.text + ($0.topic == .paused && !isUndeclared ? "    mend: rota job resume" : "")
        }
        return found + remedies.map { "mend      \($0.text)" }
            + findings.filter { $0.topic == .next }.map(\.text)
    }

    private mutating func say(_ topic: VerdictView.Line.Topic, _ reason: Reason) {
        findings.append(VerdictView.Line(topic, reason))
    }

    private static func due(_ facts: WhyFacts) -> Reason {
        if let first = facts.first?.name {
            return Reasons.why.dueWithChain(facts.at, facts.job.spec.flow.jobsBefore, first)
        }
        guard let schedule = facts.clock.schedule else {
            if facts.isDeleted { return Reasons.why.scheduleNotKept() }
            guard facts.job.spec.timers != nil else { return Reasons.why.dueOnlyByHand() }
            return Reasons.why.dueByTimers(facts.name)
        }
        let sentence =
            switch facts.calling {
            case .due, .takenOut, .withdrawn: Reasons.why.dueBySchedule
            case .notDue, .noSchedule: Reasons.why.notBySchedule
            }
        let jitter = facts.job.spec.rules.jitter
        let clock = facts.clock
        return sentence(facts.at, schedule, clock.zone, jitter == .zero ? nil : jitter, clock.words)
    }

    private mutating func tell(of timers: TimerSummary.Job, _ facts: WhyFacts) {
        let counts = TimerState.allCases.compactMap { state in
            timers.counts[state].map { Reasons.why.timersInState($0, state.rawValue) }
        }
        guard !counts.isEmpty else { return say(.timers, Reasons.why.noTimers()) }
        say(.timers, Reasons.why.timersCounted(counts))
        if let retry = facts.timerRetry { say(.more, retry) }
        if let first = timers.oldest[.waiting] {
            let words = Reasons.why
            say(
                .more,
                first > facts.now
                    ? words.nextTimerDue(first) : words.oldestTimerDue(first, facts.timerWait)
            )
        }
        remedies.append(.init(.look, "rota timer list \(facts.name)", Reasons.remedies.seeTimers()))
    }

    // MARK: The verdict

    private mutating func decide(_ facts: WhyFacts) {
        let isWaiting = facts.waiting.contains { $0.key.instant == facts.at }
        if let window = facts.window, facts.calling == .due, facts.runs.isEmpty, !isWaiting {
            verdict = .paused
            say(.notRun, Reasons.why.caughtUpLater(window))
            return remedies.append(.init(.look, "rota window show \(window)"))
        }
        // A skip range may span times that a calendar or an edit removed.
        let skip: SkipRange? =
            switch facts.calling {
            case .takenOut, .withdrawn: nil
            case .due, .notDue, .noSchedule: facts.skip
            }
        if let skip,
            facts.runs.isEmpty
                || skip.reason != .after && !(skip.reason == .paused && facts.first != nil)
        {
            skipped(skip, facts)
        }
        if !facts.runs.isEmpty { ran(facts) }
        if let trigger = facts.waiting.first(where: { $0.key.instant == facts.at }) {
            let isHeld = trigger.cause == .after && facts.step?.phase == .waiting
            let isDue = trigger.notBefore <= facts.now
            let reason =
                isHeld
                ? Reasons.waits.awaitsJobs(facts.job.spec.flow.jobsBefore, trigger.notBefore)
                : trigger.wait(
                    at: facts.now,
                    isPaused: facts.job.isPaused(at: facts.now),
                    blocker: isDue ? facts.blocker : nil
                )
            say(.waiting, reason)
            if facts.runs.isEmpty { verdict = .waiting }
        }
        guard facts.runs.isEmpty, skip == nil, !isWaiting else { return }
        if let first = facts.first, follows(first, facts) { return }
        switch facts.calling {
        case .takenOut: verdict = .calendar
        case .withdrawn(let editedAt):
            verdict = .skipped
            say(.skipped, Reasons.why.withdrawnByEdit(editedAt))
        case .noSchedule, .notDue: notDue(facts)
        case .due: undecided(facts)
        }
    }

    /// Decides the verdict for a chain's past scheduled time for which this job has no record.
    private mutating func follows(
        _ first: (name: String, hasBegun: Bool),
        _ facts: WhyFacts
    ) -> Bool {
        guard
            facts.step != nil
                || facts.createdAt < facts.at && facts.at <= facts.now
                    && (first.hasBegun || facts.calling == .due)
        else { return false }
        if facts.step?.isFinished == true {
            pruned(facts)
        } else if first.hasBegun || facts.step != nil {
            verdict = .waiting
            say(.waiting, Reasons.waits.awaitsJobs(facts.job.spec.flow.jobsBefore, nil))
            if facts.updatedAt > facts.at {
                remedies.append(
                    .init(.retry, "rota run retry RUN --graph", Reasons.remedies.goOnAsEdited())
                )
            }
        } else {
            verdict = .skipped
            say(.notRun, Reasons.why.chainNotBegun(first.name))
            let command = "rota why \(first.name) --at \(facts.at)"
            remedies.append(.init(.look, command, Reasons.remedies.seeWhy()))
        }
        return true
    }

    private mutating func notDue(_ facts: WhyFacts) {
        verdict = .notDue
        if facts.isDeleted {
            verdict = .deleted
            say(.deleted, Reasons.why.jobDeleted(facts.updatedAt, facts.author))
            return
        }
        if facts.timers != nil, facts.calling == .noSchedule { return }
        if facts.at <= facts.createdAt { return unborn(facts) }
        say(.notRun, Reasons.why.nothingDue(facts.before, facts.after))
    }

    private mutating func unborn(_ facts: WhyFacts) {
        if facts.mayBeBackfilled, facts.calling == .due {
            verdict = .pruned
            return forgotten(facts)
        }
        verdict = .unborn
        say(.notRun, Reasons.why.jobMadeLater(facts.createdAt))
        if facts.calling == .due { remedies.append(facts.backfill) }
    }

    private mutating func forgotten(_ facts: WhyFacts) {
        say(.pruned, Reasons.why.backfillForgotten())
        remedies.append(facts.backfillAgain)
    }

    private mutating func undecided(_ facts: WhyFacts) {
        if facts.at > facts.now {
            verdict = .toCome
            // A downstream job has its first job's schedule, but its own pauses.
            if facts.clock.isPaused || facts.job.isPaused(at: facts.at) {
                verdict = .paused
                say(.notRun, Reasons.why.unlessResumed())
                remedies.append(facts.resuming())
            }
            place(facts)
            return
        }
        if facts.at <= facts.createdAt { return unborn(facts) }
        if let cursor = facts.cursor, facts.at <= cursor { return pruned(facts) }
        if facts.clock.isPaused {
            verdict = .paused
            say(.notRun, Reasons.why.pausedForGood())
            return
        }
        if facts.job.isPaused(at: facts.now) {
            verdict = .paused
            say(.notRun, Reasons.why.unclaimedAtPause())
            say(.more, Reasons.why.decidedOnResume())
            remedies.append(facts.resuming())
            return
        }
        verdict = .pending
        say(.pending, Reasons.why.notClaimedYet(facts.at.duration(to: facts.now)))
        place(facts)
    }

    private mutating func pruned(_ facts: WhyFacts) {
        let keep = facts.job.spec.keep
        let gone = facts.at.advanced(by: keep.age)
        let isKept = facts.newerRuns.map { $0 < keep.runs } ?? false
        if isKept, gone > facts.now, facts.at.duration(to: facts.now) < StoreRetention().skips {
            return passed(facts)
        }
        verdict = .pruned
        if gone <= facts.now {
            say(.pruned, Reasons.why.prunedByAge(gone, keep.age))
            setting = "keep.age=\(DurationText.format(keep.age))"
            remedies.append(facts.setting("keep.age=365d", Reasons.remedies.keepForYear()))
        } else {
            say(.pruned, Reasons.why.prunedByCount(keep.runs))
            setting = "keep.runs=\(keep.runs)"
            remedies.append(
                facts.setting("keep.runs=\(keep.runs * 10)", Reasons.remedies.keepMore())
            )
        }
    }

    /// Reports a time that became due after the cursor passed it; pruning cannot explain the gap.
    private mutating func passed(_ facts: WhyFacts) {
        verdict = .missed
        say(.missed, Reasons.why.passedByClock())
        guard !facts.isDeleted else { return }
        remedies.append(facts.backfillAgain)
    }

    // MARK: What happened

    private mutating func skipped(_ skip: SkipRange, _ facts: WhyFacts) {
        let words = SkipWords.of(skip, facts)
        verdict = words.verdict
        setting = words.setting
        say(words.verdict == .missed ? .missed : .skipped, Self.range(skip, words.reason))
        // The store records the skip, but not the policies in effect then.
        if words.setting != nil, facts.updatedAt > max(facts.at, facts.createdAt), !facts.isDeleted
        {
            say(.more, Reasons.why.jobEditedSince(facts.updatedAt))
        }
        guard !facts.isDeleted else { return }
        if let remedy = words.remedy { remedies.append(remedy) }
        guard facts.runs.isEmpty, facts.first == nil else { return }
        // The pending start replaces the skipped one.
        if skip.reason == .overlap, facts.job.spec.flow.cooldown != nil { return }
        guard !facts.mayBeBackfilled else { return forgotten(facts) }
        remedies.append(skip.reason == .history ? facts.backfillAgain : facts.backfill)
    }

    private mutating func ran(_ facts: WhyFacts) {
        for run in facts.runs { say(.attempt, Self.attempt(run, facts)) }
        // A returned attempt has not begun, unless it left a Pod running.
        let begun = facts.runs.first { $0.state != .returned || $0.values.pod?.successor != nil }
        guard let first = facts.runs.first, let last = facts.runs.last else { return }
        if let wait = facts.podWait { say(.waiting, wait) }
        if let wait = last.approvalWait(facts.job.spec) { say(.approval, wait) }
        let delay = facts.at.duration(to: (begun ?? last).claimedAt)
        switch first.cause {
        // A later backfill does not change the original verdict, if that is known.
        case .backfill where facts.skip != nil: return
        case .backfill, .catchUp: verdict = .late
        case .after, .part: verdict = .ran
        case .schedule, .manual, .retry, .nodeLoss, .queued, .replacement, .timer:
            verdict = delay > Self.punctual ? .late : .ran
        }
        lateness = max(.zero, delay)
        if last.state == .skipped, !last.cause.isPart, let reason = last.ending.reason {
            say(.ran, reason)
        }
        if begun == nil, facts.waiting.contains(where: { $0.key.instant == facts.at }) {
            verdict = .waiting
        }
        if Self.isLost(last, facts) { verdict = .lost }
        if last.ending.lateState == .succeeded, !last.cause.isPart {
            remedies.append(
                .init(
                    .look,
                    "rota run mark \(last.id) succeeded",
                    Reasons.remedies.acceptLateSuccess()
                )
            )
        }
        if verdict == .late, let turn = Self.turn(first, facts) { say(.turn, turn) }
    }

    private static func isLost(_ run: RunRecord, _ facts: WhyFacts) -> Bool {
        run.state == .lost
            || run.state.isOpen && !run.outlivesNode && !facts.living.contains(run.session)
    }

    private static func attempt(_ run: RunRecord, _ facts: WhyFacts) -> Reason {
        let end = isLost(run, facts) ? .lost : run.state
        return Reasons.why.attempt(
            run.key.attempt,
            run.id,
            run.node,
            facts.at.duration(to: run.claimedAt),
            run.cause.word,
            run.cause.isPart ? run.key.shard.description : nil,
            run.cause.isPart ? nil : run.cause.detail,
            end.isOpen ? nil : end.rawValue,
            run.exit?.description,
            run.ending.reason
        )
    }

    /// Explains why the top-ranked node did not start `run`, as far as the current state shows.
    private static func turn(_ run: RunRecord, _ facts: WhyFacts) -> Reason? {
        let placement = facts.placement
        guard let first = placement.ranking.first, first != run.node,
            placement.ranking.contains(run.node)
        else { return nil }
        return Reasons.why.otherGoesFirst(first, placement.obstacle(of: first))
    }

    private static func range(_ skip: SkipRange, _ why: Reason) -> Reason {
        guard skip.count != 1 else { return Reasons.skips.skippedOne(why, skip.through) }
        return Reasons.skips.skippedMany(
            why,
            skip.count == 0 ? nil : skip.count,
            skip.from,
            skip.through
        )
    }

    private mutating func place(_ facts: WhyFacts) {
        let placement = facts.placement
        guard !placement.places.isEmpty else { return say(.place, Reasons.why.noNodeKnown()) }
        say(.place, placement.who.map { Reasons.why.wouldRunOn($0) } ?? Reasons.why.noNodeMayRun())
        if let ineligibleSummary = placement.ineligibleSummary {
            say(.more, Reasons.why.wouldNotRunOn(ineligibleSummary))
        }
    }
}

extension VerdictView.Line {
    /// The line as text, with its topic in the first ten columns.
    fileprivate var text: String {
        guard topic != .attempt else { return "attempt \(reason)" }
        guard topic != .ran else { return "ran: \(reason)" }
        let label = topic == .more ? "" : topic.text.replacing("-", with: " ")
        return label + String(repeating: " ", count: 10 - label.count) + reason.text
    }
}
