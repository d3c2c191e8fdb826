// Resolves which scheduled time a `rota why` query refers to.

package import Operations
package import Vocabulary

/// The scheduled time that a query refers to, resolved against a job's timeline.
package struct WhyQuestion: Equatable, Sendable {
    /// The tolerance for a time given in whole seconds, since scheduled times can have
    /// milliseconds.
    private static let second = Duration.milliseconds(999)

    package let at: Instant
    package let calling: WhyFacts.Calling
    /// The nearest scheduled times before and after `at`.
    package let before: Instant?
    package let after: Instant?

    /// Resolves `asked`, defaulting to the latest scheduled time, or else the first future one.
    ///
    /// `others` are the times of runs and triggers that no schedule produced.
    package init(
        _ asked: Instant?,
        at now: Instant,
        along timeline: JobTimeline,
        besides others: [Instant] = []
    ) {
        let (at, calling) =
            asked.map { Self.given($0, timeline, others) } ?? Self.newest(now, timeline)
        self.at = at
        self.calling = calling
        before = timeline.instant(atOrBefore: at.advanced(by: .milliseconds(-1)))
        after = timeline.instant(after: at)
    }

    /// Whether the time is on no schedule, so that only a manual start can have it.
    package var isAboutNothing: Bool { calling == .noSchedule || calling == .notDue }

    /// The time of the edit that took this time off the schedule, if any.
    package var withdrawnAt: Instant? {
        if case .withdrawn(let time) = calling { time } else { nil }
    }

    /// The range of times that `asked` may refer to.
    package static func reach(of asked: Instant) -> ClosedRange<Instant> {
        guard asked.unixMilliseconds % 1_000 == 0 else { return asked...asked }
        return asked...asked.advanced(by: second)
    }

    private static func given(
        _ asked: Instant,
        _ timeline: JobTimeline,
        _ others: [Instant]
    ) -> (Instant, WhyFacts.Calling) {
        // A job that is due several times a second may be due at the whole second, too.
        if timeline.instant(atOrBefore: asked) == asked { return (asked, .due) }
        let reach = reach(of: asked)
        let hasSchedule = timeline.span(at: asked)?.period.schedule != nil
        if let due = timeline.instant(atOrBefore: reach.upperBound), reach.contains(due) {
            return (due, .due)
        }
        if let bare = timeline.timeIgnoringCalendars(atOrBefore: reach.upperBound), reach.contains(bare) {
            return (bare, .takenOut)
        }
        if let unborn = timeline.timeBeforeCreation(in: reach) { return (unborn, .due) }
        let other = others.filter(reach.contains).min()
        if other == nil, let start = timeline.start(scheduledIn: reach) { return (start, .due) }
        let end = reach.upperBound
        let withdrawn = [end, .endOfTime].compactMap {
            timeline.withdrawnStart(scheduledBy: end, startingBy: $0)
        }
        .first { reach.contains($0.start) || reach.contains($0.scheduledAt) }
        if other == nil, let withdrawn {
            return (withdrawn.start, .withdrawn(editedAt: withdrawn.editedAt))
        }
        return (other ?? asked, hasSchedule ? .notDue : .noSchedule)
    }

    private static func newest(
        _ now: Instant,
        _ timeline: JobTimeline
    ) -> (Instant, WhyFacts.Calling) {
        let due = timeline.instant(atOrBefore: now)
        // If this is later than the last due time, a calendar excluded or moved it.
        if let bare = timeline.timeIgnoringCalendars(atOrBefore: now), due.map({ $0 < bare }) ?? true {
            return (bare, .takenOut)
        }
        if let withdrawn = timeline.withdrawnStart(scheduledBy: now),
            due ?? .startOfTime <= withdrawn.editedAt
        {
            return (withdrawn.start, .withdrawn(editedAt: withdrawn.editedAt))
        }
        if let due = due ?? timeline.instant(after: now) { return (due, .due) }
        let hasSchedule = timeline.span(at: now)?.period.schedule != nil
        return (now, hasSchedule ? .notDue : .noSchedule)
    }
}
