// Explains a skip: its reason, the responsible setting, and how to avoid it.

internal import API
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Why a scheduled time did not run, with one private builder for each ``SkipReason``.
struct SkipExplanation: Equatable, Sendable {
    let verdict: WhyVerdict
    let reason: Reason
    /// The spec field that caused the skip, with its value, as in `overlap=forbid`.
    var setting: String?
    /// A command that prevents the next skip.
    var remedy: VerdictView.Remedy?

    static func of(_ skip: SkipRange, _ facts: WhyFacts) -> Self {
        switch skip.reason {
        case .overlap: overlap(facts)
        case .paused: paused(facts)
        case .misfire: misfire(facts)
        case .window: window(facts)
        case .limit: limit(facts)
        case .quota: quota(facts)
        case .after: after(facts)
        case .store:
            Self(
                verdict: .missed,
                reason: Reasons.skips.storeUnavailable(),
                setting: "store_loss=skip",
                remedy: facts.setting("store_loss=hold", Reasons.remedies.startLate())
            )
        case .superseded:
            Self(
                verdict: .skipped,
                reason: Reasons.skips.superseded(),
                setting: "overlap=replace",
                remedy: facts.setting("overlap=queue", Reasons.remedies.letItWait())
            )
        case .history: Self(verdict: .missed, reason: Reasons.skips.storeRestored())
        }
    }

    private static func overlap(_ facts: WhyFacts) -> Self {
        let isOtherRunning = facts.overlappingRun.map { $0.claimedAt <= facts.at } ?? false
        if let length = facts.job.spec.flow.cooldown, !isOtherRunning {
            let setting = "cooldown=" + DurationText.format(length)
            return Self(
                verdict: .skipped,
                reason: Reasons.skips.coolingDown(length),
                setting: setting
            )
        }
        let policy = facts.job.spec.overlap
        let pooled = poolWait(facts)
        let otherRun =
            pooled ?? facts.overlappingRun.map {
                Reasons.skips.earlierRunActive($0.id, $0.key.scheduledTime, $0.node)
            }
            ?? (facts.job.spec.flow.isSerial
                ? Reasons.skips.chainBusy() : Reasons.skips.otherRunActive())
        let reason: Reason
        var remedy: VerdictView.Remedy
        switch policy {
        case .forbid, .replace:
            reason = Reasons.skips.overlapOne(otherRun, policy.text)
            remedy = facts.setting("overlap=queue", Reasons.remedies.letOneWait())
        case .queue:
            reason = Reasons.skips.overlapQueueFull(otherRun)
            remedy = facts.setting("overlap=allow", Reasons.remedies.runConcurrently())
        case .allow(let limit):
            reason = Reasons.skips.overlapLimit(limit, policy.text)
            remedy = facts.setting("overlap=allow", Reasons.remedies.allowAnyNumber())
        }
        if pooled != nil { remedy = .init(.look, "rota pool list", Reasons.remedies.seePools()) }
        let setting = "overlap=\(policy.text)"
        return Self(verdict: .skipped, reason: reason, setting: setting, remedy: remedy)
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

    private static func paused(_ facts: WhyFacts) -> Self {
        // A downstream job is skipped when its turn comes, and has no schedule of its own.
        let isDownstream = facts.job.spec.isFollower
        let time = facts.step?.pausedAt ?? facts.at
        var reason = Reasons.skips.skippedInPause(
            nil,
            isDownstream ? nil : facts.effective.until,
            ""
        )
        if let pause = facts.job.pause(at: time), time > pause.since {
            reason = Reasons.skips.skippedInPause(pause.since, pause.until, pause.summary)
        }
        let remedy =
            if isDownstream { facts.continuing } else if facts.job.isPaused(at: facts.now) {
                facts.resuming(Reasons.remedies.endPause())
            } else { VerdictView.Remedy?.none }
        return Self(verdict: .skipped, reason: reason, remedy: remedy)
    }

    private static func misfire(_ facts: WhyFacts) -> Self {
        let policy = facts.job.spec.misfire
        let rule =
            switch policy {
            case .latest: Reasons.skips.misfireLatest()
            case .skip: Reasons.skips.misfireSkip()
            // The job was edited since; one of the other two policies caused the skip.
            case .all: Reasons.skips.misfireEdited()
            }
        let setting: String? = if case .all = policy { nil } else { "misfire=\(policy.text)" }
        let deadline = facts.job.spec.startDeadline
        var reason = Reasons.skips.notStartedInTime(deadline, rule)
        if let next = facts.after, facts.at.duration(to: next) < deadline {
            reason = Reasons.skips.notStartedBeforeNext(next, rule)
        }
        return Self(
            verdict: .missed,
            reason: reason,
            setting: setting,
            remedy: facts.setting("misfire='all(100)'", Reasons.remedies.catchUpSome(100))
        )
    }

    private static func window(_ facts: WhyFacts) -> Self {
        let window = facts.job.spec.catchUpWindow
        return Self(
            verdict: .missed,
            reason: Reasons.skips.beyondWindow(window),
            setting: "catch_up_window=\(DurationText.format(window))",
            remedy: facts.setting("catch_up_window=7d", Reasons.remedies.catchUpWeek())
        )
    }

    private static func limit(_ facts: WhyFacts) -> Self {
        let misfire = facts.job.spec.misfire
        // Even if the policy has changed since, only all(…) can have caused this skip.
        let policy = if case .all = misfire { misfire.text } else { "all(…)" }
        return Self(
            verdict: .missed,
            reason: Reasons.skips.misfireLimit(policy),
            setting: "misfire=\(policy)",
            remedy: facts.setting("misfire='all(10000)'", Reasons.remedies.catchUpMore())
        )
    }

    private static func quota(_ facts: WhyFacts) -> Self {
        let deadline = facts.job.spec.startDeadline
        return Self(
            verdict: .skipped,
            reason: Reasons.skips.quotaWaitOver(deadline),
            setting: "start_deadline=\(DurationText.format(deadline))",
            remedy: .init(.look, "rota tenant show", Reasons.remedies.seeQuotas())
        )
    }

    private static func after(_ facts: WhyFacts) -> Self {
        let command = "rota job graph \(facts.name) --at \(facts.at)"
        return Self(
            verdict: .skipped,
            reason: facts.step?.stopReason ?? Reasons.skips.afterNotMet(),
            setting: "after="
                + facts.job.spec.flow.upstreamJobs.map(\.text).joined(separator: ", "),
            remedy: .init(.look, command, Reasons.remedies.seeChain())
        )
    }
}
