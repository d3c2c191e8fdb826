// A job's schedule history, across its edits and pauses.

/// A period of a job's history: its unparsed schedule, in force up to and including `through`.
package struct JobPeriod: Equatable, Sendable {
    package let schedule: String?
    package let timeZone: String
    package let rules: ScheduleRules
    package let isPaused: Bool
    /// Whether an edit has ended this period, so that it predates the current spec.
    package let isPast: Bool
    package let through: Instant
}

extension Instant {
    /// A sentinel later than any scheduled time, for comparisons only.
    package static let endOfTime = Self(unixMilliseconds: .max)
    /// A sentinel earlier than any scheduled time, for comparisons only.
    package static let startOfTime = Self(unixMilliseconds: .min)
}

extension Job {
    /// The periods of this job's history, oldest first; the last one has no end.
    ///
    /// Each era, a schedule that an edit replaced, applies up to and including its `until`; the
    /// current spec applies after the last. A pause applies in `(since, until]` and expires if it
    /// has an `until`. Eras that are out of order are skipped.
    package var periods: [JobPeriod] {
        var periods: [JobPeriod] = []
        var last = Instant.startOfTime
        func append(_ era: Era? = nil, isPaused: Bool, through: Instant) {
            guard through > last else { return }
            last = through
            periods.append(
                JobPeriod(
                    schedule: era == nil ? spec.schedule : era?.schedule,
                    timeZone: era?.timeZone ?? spec.timeZone,
                    rules: era?.rules ?? spec.rules,
                    isPaused: isPaused,
                    isPast: era != nil,
                    through: through
                )
            )
        }
        for era in eras { append(era, isPaused: era.isPaused, through: era.until) }
        for pause in [pause].compactMap(\.self) + plannedPauses.map(\.activated) {
            append(isPaused: false, through: pause.since)
            append(isPaused: true, through: pause.end)
        }
        append(isPaused: false, through: .endOfTime)
        return periods
    }

    /// Whether nothing may be claimed for this job at `now`.
    package func isPaused(at now: Instant) -> Bool { pause(at: now) != nil }
}
