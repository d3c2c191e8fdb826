/// The settings, besides cron text and time zone, that decide when a job is due.
package struct ScheduleRules: Hashable, Sendable {
    package static let jitterLimit = Duration.seconds(86_400)

    /// The handling of wall times that clock changes skip or repeat.
    package var clockChanges = ClockChangePolicy.standard
    /// The maximum delay added to scheduled times to spread load; each job is delayed by its own
    /// fraction of it.
    package var jitter = Duration.zero
    /// The days on which the job may be due; `nil` allows any day.
    package var calendar: CalendarUse?
    package var bounds = ScheduleBounds()

    /// The default rules, which follow the cron text without any delay.
    package static let standard = Self()

    package init() {}
}
