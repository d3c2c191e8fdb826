// Which instant somebody asks about.

package import Operations
package import Vocabulary

/// The instant that a question is about, found along a job's timeline.
package struct WhyQuestion: Equatable, Sendable {
    /// A time is given in seconds, and an instant may lie behind one.
    private static let second = Duration.milliseconds(999)

    package let at: Instant
    package let calling: WhyFacts.Calling
    /// The nearest instants around it that were or are due.
    package let before: Instant?
    package let after: Instant?

    /// Without `asked`, the newest instant so far; the first one to come if there was none.
    ///
    /// `others` are instants of runs and triggers that no schedule names.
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

    /// Whether no schedule names its instant, so that only a start by hand can have one.
    package var isAboutNothing: Bool { calling == .noSchedule || calling == .notDue }

    /// When an edit took its instant off the schedule, if one did.
    package var withdrawnAt: Instant? {
        if case .withdrawn(let time) = calling { time } else { nil }
    }

    /// What `asked` may stand for.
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
        let hasSchedule = timeline.span(at: asked)?.stretch.schedule != nil
        if let due = timeline.instant(atOrBefore: reach.upperBound), reach.contains(due) {
            return (due, .due)
        }
        if let bare = timeline.bareInstant(atOrBefore: reach.upperBound), reach.contains(bare) {
            return (bare, .takenOut)
        }
        if let unborn = timeline.unborn(in: reach) { return (unborn, .due) }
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
        // Later than anything due: a calendar took it out, or moved it away.
        if let bare = timeline.bareInstant(atOrBefore: now), due.map({ $0 < bare }) ?? true {
            return (bare, .takenOut)
        }
        if let withdrawn = timeline.withdrawnStart(scheduledBy: now),
            due ?? .startOfTime <= withdrawn.editedAt
        {
            return (withdrawn.start, .withdrawn(editedAt: withdrawn.editedAt))
        }
        if let due = due ?? timeline.instant(after: now) { return (due, .due) }
        let hasSchedule = timeline.span(at: now)?.stretch.schedule != nil
        return (now, hasSchedule ? .notDue : .noSchedule)
    }
}
