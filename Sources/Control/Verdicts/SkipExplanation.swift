internal import API
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Why a scheduled time did not run, which setting is responsible, and how to avoid it.
struct SkipExplanation {
    let verdict: WhyVerdict
    let reason: Reason
    /// The spec field that caused the skip, with its value, as in `overlap=forbid`.
    var setting: String?
    /// A command that prevents the next skip.
    var remedy: VerdictView.Remedy?

    init(_ skip: SkipReason, _ facts: WhyFacts) {
        let (spec, texts, remedies) = (facts.job.spec, Reasons.skips, Reasons.remedies)
        switch skip {
        case .overlap, .paused, .quota, .after, .superseded, .cancelled: verdict = .skipped
        case .misfire, .window, .limit, .store, .history: verdict = .missed
        }
        switch skip {
        case .overlap: (reason, setting, remedy) = Self.overlap(facts)
        case .paused:
            reason = Self.pauseReason(facts)
            if spec.isFollower {
                remedy = facts.continuing
            } else if facts.job.isPaused(at: facts.now) {
                remedy = facts.resuming(remedies.endPause())
            }
        case .misfire:
            reason = Self.misfireReason(facts)
            setting = if case .all = spec.misfire { nil } else { "misfire=\(spec.misfire.text)" }
            remedy = facts.setting("misfire='all(100)'", remedies.catchUpSome(100))
        case .window:
            reason = texts.beyondWindow(spec.catchUpWindow)
            setting = "catch_up_window=\(DurationText.format(spec.catchUpWindow))"
            remedy = facts.setting("catch_up_window=7d", remedies.catchUpWeek())
        case .limit:
            // Even if the policy has changed since, only all(…) can have caused this skip.
            let policy = if case .all = spec.misfire { spec.misfire.text } else { "all(…)" }
            reason = texts.misfireLimit(policy)
            setting = "misfire=\(policy)"
            remedy = facts.setting("misfire='all(10000)'", remedies.catchUpMore())
        case .quota:
            reason = texts.quotaWaitOver(spec.startDeadline)
            setting = "start_deadline=\(DurationText.format(spec.startDeadline))"
            remedy = .init(.look, "rota tenant show", remedies.seeQuotas())
        case .after:
            reason = facts.step?.stopReason ?? texts.afterNotMet()
            setting = "after=" + spec.flow.upstreamJobs.map(\.text).joined(separator: ", ")
            let command = "rota job graph \(facts.name) --at \(facts.at)"
            remedy = .init(.look, command, remedies.seeChain())
        case .store:
            reason = texts.storeUnavailable()
            setting = "store_loss=skip"
            remedy = facts.setting("store_loss=hold", remedies.startLate())
        case .superseded:
            reason = texts.superseded()
            setting = "overlap=replace"
            remedy = facts.setting("overlap=queue", remedies.letItWait())
        case .cancelled: reason = texts.cancelledBy(facts.skip?.author ?? "")
        case .history: reason = texts.storeRestored()
        }
    }

    private static func overlap(_ facts: WhyFacts) -> (Reason, String?, VerdictView.Remedy?) {
        // A cooldown is also recorded as an overlap; it is assumed if no other run had begun.
        let isOtherRunning = facts.overlappingRun.map { $0.claimedAt <= facts.at } ?? false
        if let length = facts.job.spec.flow.cooldown, !isOtherRunning {
            let setting = "cooldown=" + DurationText.format(length)
            return (Reasons.skips.coolingDown(length), setting, nil)
        }
        let policy = facts.job.spec.overlap
        let pooled = poolWait(facts)
        let otherRun = pooled ?? activeRun(facts)
        let reason: Reason
        var remedy: VerdictView.Remedy
        switch policy {
        case .forbid, .replace:
            reason = Reasons.skips.overlapOne(otherRun, policy.text)
            remedy = facts.setting("overlap=queue", Reasons.remedies.letOneWait())
        case .queue:
            guard case .all(let limit) = facts.job.spec.misfire, limit > 1 else {
                reason = Reasons.skips.overlapQueueFull(otherRun)
                remedy = facts.setting("misfire='all(100)'", Reasons.remedies.letMoreWait())
                break
            }
            reason = Reasons.skips.overlapQueueAtLimit(otherRun, limit)
            remedy = facts.setting("overlap=allow", Reasons.remedies.runConcurrently())
        case .allow(let limit):
            reason = Reasons.skips.overlapLimit(limit, policy.text)
            remedy = facts.setting("overlap=allow", Reasons.remedies.allowAnyNumber())
        }
        if pooled != nil { remedy = .init(.look, "rota pool list", Reasons.remedies.seePools()) }
        return (reason, "overlap=\(policy.text)", remedy)
    }

    private static func activeRun(_ facts: WhyFacts) -> Reason {
        if let run = facts.overlappingRun {
            return Reasons.skips.earlierRunActive(run.id, run.key.scheduledTime, run.node)
        }
        if facts.job.spec.flow.isSerial { return Reasons.skips.chainBusy() }
        return Reasons.skips.otherRunActive()
    }

    /// The explanation if the overlapping run had not begun because it was waiting for a pool slot.
    private static func poolWait(_ facts: WhyFacts) -> Reason? {
        guard let pool = facts.job.spec.flow.pool, !facts.job.spec.flow.isSerial else { return nil }
        let due =
            if let otherRun = facts.overlappingRun {
                otherRun.claimedAt > facts.at ? otherRun.key.scheduledTime : nil
            } else {
                facts.waiting.filter { $0.notBefore < facts.at }.map(\.key.scheduledTime).min()
            }
        return due.map { Reasons.skips.earlierRunAwaitedPool($0, pool) }
    }

    private static func pauseReason(_ facts: WhyFacts) -> Reason {
        // A downstream job has no schedule, so use the time at which its turn met the pause.
        let time = facts.step?.pausedAt ?? facts.at
        if let pause = facts.job.pause(at: time), time > pause.since {
            return Reasons.skips.skippedInPause(pause.since, pause.until, pause.summary)
        }
        let end = facts.job.spec.isFollower ? nil : facts.effective.until
        return Reasons.skips.skippedInPause(nil, end, "")
    }

    private static func misfireReason(_ facts: WhyFacts) -> Reason {
        let rule =
            switch facts.job.spec.misfire {
            case .latest: Reasons.skips.misfireLatest()
            case .skip: Reasons.skips.misfireSkip()
            // The job was edited since; one of the other two policies caused the skip.
            case .all: Reasons.skips.misfireEdited()
            }
        let deadline = facts.job.spec.startDeadline
        if let next = facts.after, facts.at.duration(to: next) < deadline {
            return Reasons.skips.notStartedBeforeNext(next, rule)
        }
        return Reasons.skips.notStartedInTime(deadline, rule)
    }
}
