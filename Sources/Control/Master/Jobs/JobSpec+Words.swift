// When a job is due, for people.

internal import CronEval
internal import LockLease
internal import Manifests
internal import Verdicts
internal import Vocabulary

extension JobSpec {
    /// When its job is due, in words; a job with a schedule and none compiled lacks a calendar
    /// or its time zone.
    func words(for schedule: Schedule?, in language: Language = .english) -> String {
        if let reason = reasonInPlace(of: schedule) { return reason.text }
        let words = schedule?.words(in: language, cooldown: flow.cooldown) ?? ""
        guard let use = rules.calendar else { return words }
        return switch language {
        case .english: "\(words), \(use.words)"
        case .chinese: "\(words)，按日历 \(use.names.joined(separator: "、"))"
        }
    }

    /// What is said where `schedule` does not say when the job is due; `nil` where it does.
    func reasonInPlace(of schedule: Schedule?) -> Reason? {
        if isFollower { return Reasons.due.dueAfter(flow.jobsBefore) }
        if case .ping(let task) = task {
            return Reasons.due.expectsPings(task.schedule, task.schedule == nil ? task.period : nil)
        }
        guard self.schedule != nil else {
            if hook != nil { return Reasons.due.byWebhook() }
            return timers == nil ? Reasons.due.onlyByHand() : Reasons.due.byTimers()
        }
        guard schedule == nil else { return nil }
        return rules.calendar.map { Reasons.due.notDueWithoutCalendar($0.names) }
            ?? Reasons.due.dueUnknown(ZonePackage.reason(lacking: timeZone))
    }
}
