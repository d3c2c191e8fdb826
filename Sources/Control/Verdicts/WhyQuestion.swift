// Resolves which scheduled time a `rota why` query refers to.

package import CronEval
package import Operations
package import Vocabulary

/// The scheduled time that a query refers to, resolved against a job's timeline.
package struct WhyQuestion: Equatable, Sendable {
    private typealias Resolved = (at: Instant, status: WhyFacts.DueStatus)

    /// The tolerance for a time in whole seconds, since scheduled times can have milliseconds.
    private static let tolerance = Duration.milliseconds(999)

    package let at: Instant
    package let dueStatus: WhyFacts.DueStatus
    /// The nearest scheduled times before and after `at`.
    package let before: Instant?
    package let after: Instant?

    /// Resolves `requested`, defaulting to the latest scheduled time, or else the first future one.
    ///
    /// `others` are the times of runs and pending starts that no schedule produced. `skip` is the
    /// recorded skip that covers `requested`.
    package init(
        _ requested: Instant?,
        at now: Instant,
        along timeline: JobTimeline,
        besides others: [Instant] = [],
        within skip: SkipRange? = nil
    ) {
        (at, dueStatus) =
            requested.map { Self.resolve($0, timeline, others, skip) }
            ?? Self.resolveLatest(now, timeline)
        before = timeline.instant(atOrBefore: at - .milliseconds(1))
        after = timeline.instant(after: at)
    }

    /// Whether the time is on no schedule, so that only a manual start can have it.
    package var isUnscheduled: Bool { dueStatus == .noSchedule || dueStatus == .notDue }

    /// The time of the edit that took this time off the schedule, if any.
    package var withdrawnAt: Instant? {
        if case .withdrawn(let time) = dueStatus { time } else { nil }
    }

    /// The range of times that `requested` may refer to.
    package static func matchRange(of requested: Instant) -> ClosedRange<Instant> {
        guard requested.unixMilliseconds % 1_000 == 0 else { return requested...requested }
        return requested...(requested + tolerance)
    }

    /// Tries in order: a due time, one that a calendar excluded, one before the job's creation, a
    /// delayed start, a start that an edit withdrew, and a start outside the schedule.
    private static func resolve(
        _ requested: Instant,
        _ timeline: JobTimeline,
        _ others: [Instant],
        _ skip: SkipRange?
    ) -> Resolved {
        // A job that is due several times a second may be due at the whole second, too.
        if timeline.instant(atOrBefore: requested) == requested { return (requested, .due) }
        let matchRange = matchRange(of: requested)
        let end = matchRange.upperBound
        let hasSchedule = timeline.span(at: requested)?.period.schedule != nil
        if let due = timeline.instant(atOrBefore: end), due >= requested { return (due, .due) }
        if let nominal = timeline.timeIgnoringCalendars(atOrBefore: end), nominal >= requested {
            return (nominal, .excluded)
        }
        if let early = timeline.timeBeforeCreation(in: matchRange) { return (early, .due) }
        let other = others.filter(matchRange.contains).min()
        // A delayed start is meant unless another start matches or the time was passed over.
        func isMeant(delayedStart start: Instant) -> Bool {
            other == nil && !timeline.wasPassedOver(requested, beforeDelayTo: start, skip: skip)
        }
        if let start = timeline.start(scheduledIn: matchRange), isMeant(delayedStart: start) {
            return (start, .due)
        }
        // Try the latest withdrawn start that is due by `end` with jitter, then without jitter.
        let withdrawn = [end, .endOfTime].compactMap {
            timeline.withdrawnStart(scheduledBy: end, startingBy: $0)
        }
        .first { matchRange.contains($0.start) || matchRange.contains($0.scheduledAt) }
        if other == nil, let withdrawn {
            return (withdrawn.start, .withdrawn(editedAt: withdrawn.editedAt))
        }
        return (other ?? requested, hasSchedule ? .notDue : .noSchedule)
    }

    private static func resolveLatest(_ now: Instant, _ timeline: JobTimeline) -> Resolved {
        let due = timeline.instant(atOrBefore: now)
        // If this is later than the last due time, a calendar excluded or moved it.
        if let nominal = timeline.timeIgnoringCalendars(atOrBefore: now),
            due.map({ $0 < nominal }) ?? true
        {
            return (nominal, .excluded)
        }
        // A start that an edit withdrew is meant unless the job has been due since that edit.
        if let withdrawn = timeline.withdrawnStart(scheduledBy: now),
            (due ?? .startOfTime) <= withdrawn.editedAt
        {
            return (withdrawn.start, .withdrawn(editedAt: withdrawn.editedAt))
        }
        if let due = due ?? timeline.instant(after: now) { return (due, .due) }
        let hasSchedule = timeline.span(at: now)?.period.schedule != nil
        return (now, hasSchedule ? .notDue : .noSchedule)
    }
}

extension JobTimeline {
    /// The schedule that was, is or will be in force at `time`.
    package func scheduleInForce(
        at time: Instant,
        of job: Job,
        in language: Language = .english
    ) -> WhyFacts.EffectiveSchedule {
        guard let span = span(at: time) else {
            return WhyFacts.EffectiveSchedule(schedule: nil, zone: job.spec.timeZone, summary: "")
        }
        return WhyFacts.EffectiveSchedule(
            schedule: span.period.schedule,
            zone: span.period.timeZone,
            summary: span.withoutCalendars?.summary(in: language) ?? "",
            until: span.period.isPast ? span.period.through : nil,
            isGuessed: span.period.through <= (job.uncertainThrough ?? .startOfTime),
            isPaused: span.period.isPaused
        )
    }
}
