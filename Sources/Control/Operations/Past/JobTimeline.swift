// Which schedule was in force when.

package import CronEval
package import Vocabulary

/// A job's past and present schedules, as one timeline.
package struct JobTimeline: Sendable {
    /// A stretch of time in which neither the job nor its calendars changed.
    package struct Span: Sendable {
        package let stretch: JobStretch
        /// Its instants come after this.
        package let after: Instant
        package let through: Instant
        /// What was due; `nil`: nothing, by hand only, or for want of a calendar.
        package let schedule: Schedule?
        /// What would have been due without calendars.
        package let bare: Schedule?
        /// The calendars as they were, by name; `nil`: one of them was not there.
        package let calendars: [(name: String, calendar: DayCalendar)]?
    }

    /// A scheduled time that was waiting out its jitter when an edit took it off the schedule.
    package struct WithdrawnStart: Equatable, Sendable {
        package let scheduledAt: Instant
        /// The scheduled time with its delay.
        package let start: Instant
        package let editedAt: Instant
    }

    /// Oldest first; the last one has no end.
    package let spans: [Span]
    /// What names the instants before the job: its present schedule.
    private var unbornSchedule: Schedule? { spans.last?.schedule }

    /// `calendars` are those there are, by name.
    package init(
        record: ObjectRecord,
        job: Job,
        calendars: [String: DatedCalendar] = [:],
        zones: ZoneCatalog
    ) {
        var spans: [Span] = []
        var start = record.createdAt
        let jitterChanges = job.jitterChanges
        for stretch in job.stretches where stretch.through > start {
            let use = stretch.rules.calendar
            let named = use?.names.map { calendars[$0] } ?? []
            let known = named.compactMap { $0 }
            let pieces =
                use.flatMap { use in
                    known.count < named.count
                        ? nil : use.pieces(after: start, through: stretch.through, of: known)
                } ?? [CalendarPiece(places: use == nil ? [] : nil, through: stretch.through)]
            for piece in pieces {
                let states = piece.places.map { zip(known, $0).map { $0[$1] } }
                func compile(_ rule: CalendarRule?) -> Schedule? {
                    stretch.schedule.flatMap { text in
                        ifValid {
                            try Schedule(
                                parsing: text,
                                zone: stretch.timeZone,
                                in: zones,
                                seed: record.uid.text,
                                rules: stretch.rules,
                                calendar: rule
                            )
                            .following(jitterChanges, seed: record.uid.text, in: zones)
                        }
                    }
                }
                let bare = compile(nil)
                spans.append(
                    Span(
                        stretch: stretch,
                        after: start,
                        through: piece.through,
                        schedule: use.map { use in states.flatMap { compile(use.rule($0)) } }
                            ?? bare,
                        bare: bare,
                        calendars: states.map { Array(zip(use?.names ?? [], $0)) }
                    )
                )
                start = piece.through
            }
        }
        self.spans = spans
    }

    /// The newest instant that is due at or before `instant`, under whatever was in force then.
    package func instant(atOrBefore instant: Instant) -> Instant? {
        newest(atOrBefore: instant, \.schedule)
    }

    /// The same as if there were no calendars.
    package func bareInstant(atOrBefore instant: Instant) -> Instant? {
        newest(atOrBefore: instant, \.bare)
    }

    private func newest(
        atOrBefore instant: Instant,
        _ schedule: KeyPath<Span, Schedule?>
    ) -> Instant? {
        for span in spans.reversed() where span.after < instant {
            let bound = min(instant, span.through)
            let end = Instant(unixMilliseconds: min(bound.unixMilliseconds, .max - 1) + 1)
            if let found = span[keyPath: schedule]?.previous(before: end), found > span.after {
                return found
            }
        }
        return nil
    }

    /// The first instant after `instant`, paused or not, whatever is in force by then.
    package func instant(after instant: Instant) -> Instant? {
        for span in spans where span.through > instant {
            let start = max(instant, span.after)
            if let due = span.schedule?.next(after: start), due <= span.through { return due }
        }
        return nil
    }

    /// The instants in `[start, end]`, oldest first, those of pauses included, at most `limit`.
    ///
    /// Before the job was made, those that its present schedule would have named.
    package func instants(from start: Instant, through end: Instant, limit: Int) -> [Instant] {
        var found: [Instant] = []
        var position = start.advanced(by: .milliseconds(-1))
        func collect(_ schedule: Schedule?, through bound: Instant) {
            while found.count < limit, let due = schedule?.next(after: position),
                due <= min(bound, end)
            {
                found.append(due)
                position = due
            }
        }
        if let born = spans.first?.after, position < born {
            collect(unbornSchedule, through: born)
        }
        for span in spans where span.through > start && span.after < end {
            position = max(position, span.after)
            collect(span.schedule, through: span.through)
        }
        return found
    }

    /// An instant in `reach` that the present schedule names, from before the job was made.
    package func unborn(in reach: ClosedRange<Instant>) -> Instant? {
        guard let born = spans.first?.after, reach.lowerBound <= born else { return nil }
        let before = reach.lowerBound.advanced(by: .milliseconds(-1))
        guard let due = unbornSchedule?.next(after: before) else { return nil }
        return due <= min(reach.upperBound, born) ? due : nil
    }

    /// The first instant after `instant`, pauses left out.
    package func next(after instant: Instant) -> Instant? {
        for span in spans where span.through > instant && !span.stretch.isPaused {
            let start = max(instant, span.after)
            if let due = span.schedule?.next(after: start), due <= span.through { return due }
        }
        return nil
    }

    /// The newest time up to `limit` that was to start by `end`, if an edit has withdrawn it.
    package func withdrawnStart(
        scheduledBy limit: Instant,
        startingBy end: Instant = .endOfTime
    ) -> WithdrawnStart? {
        for span in spans.dropLast().reversed() {
            guard let schedule = span.schedule,
                let start = schedule.newest(through: end, scheduledBy: min(limit, span.through)),
                start > span.through, bareInstant(atOrBefore: start) != start,
                instant(atOrBefore: start) != start
            else { continue }
            let time = start.advanced(by: .zero - schedule.delay(at: start))
            return WithdrawnStart(scheduledAt: time, start: start, editedAt: span.through)
        }
        return nil
    }

    /// The start, with its delay, of a time that the schedule names in `times`.
    package func start(scheduledIn times: ClosedRange<Instant>) -> Instant? {
        for span in spans {
            guard let schedule = span.schedule,
                let start = schedule.newest(through: span.through, scheduledBy: times.upperBound),
                start > span.after,
                times.contains(start.advanced(by: .zero - schedule.delay(at: start)))
            else { continue }
            return start
        }
        return nil
    }

    /// What jitter adds to the instants around `instant`.
    func delay(at instant: Instant) -> Duration {
        let span = spans.first { $0.after < instant && instant <= $0.through }
        return (span.map(\.bare) ?? unbornSchedule)?.delay(at: instant) ?? .zero
    }

    /// The span that `instant` falls into; the first one for what was before the job.
    package func span(at instant: Instant) -> Span? {
        spans.first { instant <= $0.through }
    }
}
