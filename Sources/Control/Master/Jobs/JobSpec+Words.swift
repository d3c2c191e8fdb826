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
        if isFollower { return "after \(flow.afterWords)" }
        if case .ping(let task) = task {
            return "expects pings: "
                + (task.schedule ?? "every \(DurationText.format(task.period))")
        }
        guard self.schedule != nil else { return "only by hand" }
        let use = rules.calendar
        guard let schedule else {
            guard let use else {
                let lack = ZonePackage.words(lacking: timeZone)
                return "nobody can tell here: this master \(lack)"
            }
            return "not due: \(use.names.joined(separator: " or ")) is missing"
        }
        let words = schedule.words(in: language)
        guard let use else { return words }
        return switch language {
        case .english: "\(words), \(use.words)"
        case .chinese: "\(words)，按日历 \(use.names.joined(separator: "、"))"
        }
    }
}
