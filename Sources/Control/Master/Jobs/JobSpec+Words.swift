// Describes in words when a job is due.

internal import CronEval
internal import Verdicts
internal import Vocabulary

extension JobSpec {
    /// Describes in words when the job is due.
    ///
    /// If the job has a schedule but `schedule` is `nil`, a calendar or its time zone is missing.
    func scheduleText(for schedule: Schedule?, in language: Language = .english) -> String {
        if let reason = reasonInstead(of: schedule) { return reason.text }
        let text = schedule?.summary(in: language, cooldown: flow.cooldown) ?? ""
        guard let use = rules.calendar else { return text }
        return switch language {
        case .english: "\(text), \(use.summary)"
        case .chinese: "\(text)，按日历 \(use.names.joined(separator: "、"))"
        }
    }

    /// The message to show if `schedule` does not say when the job is due; otherwise `nil`.
    func reasonInstead(of schedule: Schedule?) -> Reason? {
        if isFollower { return Reasons.due.dueAfter(flow.upstreamJobs) }
        if case .ping(let task) = task {
            return Reasons.due.expectsPings(task.schedule, task.schedule == nil ? task.period : nil)
        }
        guard self.schedule != nil else {
            if hook != nil { return Reasons.due.byWebhook() }
            return timers == nil ? Reasons.due.manualOnly() : Reasons.due.byTimers()
        }
        guard schedule == nil else { return nil }
        return rules.calendar.map { Reasons.due.notDueWithoutCalendar($0.names) }
            ?? Reasons.due.dueUnknown(ZonePackage.reason(lacking: timeZone))
    }
}
