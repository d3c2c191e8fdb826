package import CronEval
package import Vocabulary

/// A job's past and present schedules, as one timeline.
package struct JobTimeline: Sendable {
    /// A period of time in which neither the job nor its calendars changed.
    package struct Span: Sendable {
        package let period: JobPeriod
        /// The exclusive start of the span.
        package let after: Instant
        package let through: Instant
        /// The effective schedule, or `nil` if the job was manual-only or a calendar was missing.
        package let schedule: Schedule?
        package let withoutCalendars: Schedule?
        /// The calendars during the span, by name, or `nil` if one was missing.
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
    /// When releases before 0.4.0 changed the jitter; they gave the new delay to earlier times too.
    private let retroactiveJitterEdits: [Instant]
    /// The time up to which the job's edits may have been dropped from its history.
    private let uncertainThrough: Instant?
    /// The schedule assumed for times before the job was created: its current one.
    private var scheduleBeforeCreation: Schedule? { spans.last?.schedule }

    /// Builds the timeline of `job` from the existing `calendars`, keyed by name.
    package init(
        record: ObjectRecord,
        job: Job,
        calendars: [String: DatedCalendar] = [:],
        zones: ZoneCatalog
    ) {
        var spans: [Span] = []
        var start = record.createdAt
        let (uid, jitterChanges) = (record.uid, job.jitterChanges)
        for period in job.periods where period.through > start {
            let use = period.rules.calendar
            let names = use?.names ?? []
            let known = names.compactMap { calendars[$0] }
            // Without calendars, or with a missing one (`versions: nil`), a period is one piece.
            var pieces = [CalendarSpan(versions: use == nil ? [] : nil, through: period.through)]
            if let use, known.count == names.count {
                pieces = use.spans(after: start, through: period.through, of: known)
            }
            func compile(_ rule: CalendarRule?) -> Schedule? {
                zones.schedule(period.schedule, zone: period.timeZone, of: uid, period.rules, rule)?
                    .following(jitterChanges, seed: uid.text, in: zones)
            }
            for piece in pieces {
                // Each calendar's content during this piece, or `nil` if one is missing.
                let contents: [DayCalendar]? = piece.versions.map { versions in
                    zip(known, versions).map { calendar, version in calendar[version] }
                }
                let withoutCalendars = compile(nil)
                var schedule = withoutCalendars
                if let use { schedule = contents.flatMap { compile(use.rule($0)) } }
                spans.append(
                    Span(
                        period: period,
                        after: start,
                        through: piece.through,
                        schedule: schedule,
                        withoutCalendars: withoutCalendars,
                        calendars: contents.map { Array(zip(names, $0)) }
                    )
                )
                start = piece.through
            }
        }
        self.spans = spans
        retroactiveJitterEdits = jitterChanges.map(\.former).filter { !$0.keepsDelay }.map(\.until)
        uncertainThrough = job.uncertainThrough
    }

    /// The latest scheduled time at or before `instant`, under the schedule in effect then.
    package func instant(atOrBefore instant: Instant) -> Instant? {
        newest(atOrBefore: instant, \.schedule)
    }

    /// The latest scheduled time at or before `instant`, ignoring calendars.
    package func timeIgnoringCalendars(atOrBefore instant: Instant) -> Instant? {
        newest(atOrBefore: instant, \.withoutCalendars)
    }

    private func newest(atOrBefore instant: Instant, _ schedule: (Span) -> Schedule?) -> Instant? {
        for span in spans.reversed() where span.after < instant {
            let bound = min(instant, span.through)
            let end = Instant(unixMilliseconds: min(bound.unixMilliseconds, .max - 1) + 1)
            if let found = schedule(span)?.previous(before: end), found > span.after {
                return found
            }
        }
        return nil
    }

    /// The first scheduled time after `instant`, paused or not, under the schedule in effect then.
    package func instant(after instant: Instant) -> Instant? { first(after: instant, in: spans) }

    private func first(after instant: Instant, in spans: some Sequence<Span>) -> Instant? {
        for span in spans where span.through > instant {
            let start = max(instant, span.after)
            if let due = span.schedule?.next(after: start), due <= span.through { return due }
        }
        return nil
    }

    /// Up to `limit` scheduled times in `[start, end]`, oldest first, including paused ones.
    ///
    /// Times before the job was created come from its current schedule.
    package func scheduledTimes(from start: Instant, through end: Instant, limit: Int) -> [Instant]
    {
        var found: [Instant] = []
        var position = start - .milliseconds(1)
        func collect(_ schedule: Schedule?, through bound: Instant) {
            while found.count < limit, let due = schedule?.next(after: position),
                due <= min(bound, end)
            {
                found.append(due)
                position = due
            }
        }
        if let createdAt = spans.first?.after, position < createdAt {
            collect(scheduleBeforeCreation, through: createdAt)
        }
        for span in spans where span.through > start && span.after < end {
            position = max(position, span.after)
            collect(span.schedule, through: span.through)
        }
        return found
    }

    /// A time in `range` that matches the current schedule but predates the job.
    package func timeBeforeCreation(in range: ClosedRange<Instant>) -> Instant? {
        guard let createdAt = spans.first?.after, range.lowerBound <= createdAt else { return nil }
        let before = range.lowerBound - .milliseconds(1)
        guard let due = scheduleBeforeCreation?.next(after: before) else { return nil }
        return due <= min(range.upperBound, createdAt) ? due : nil
    }

    /// The first scheduled time after `instant` that is not paused.
    package func next(after instant: Instant) -> Instant? {
        first(after: instant, in: spans.lazy.filter { !$0.period.isPaused })
    }

    /// The latest start that an edit cancelled while it was waiting out its jitter, if any.
    ///
    /// Its time without jitter is at most `limit`, and its time with jitter at most `end`.
    package func withdrawnStart(
        scheduledBy limit: Instant,
        startingBy end: Instant = .endOfTime
    ) -> WithdrawnStart? {
        // Look for a start that falls after the end of its span, and that no later span has.
        for span in spans.dropLast().reversed() {
            guard let schedule = span.schedule,
                let start = schedule.newest(through: end, scheduledBy: min(limit, span.through)),
                start > span.through, timeIgnoringCalendars(atOrBefore: start) != start,
                instant(atOrBefore: start) != start
            else { continue }
            let time = start - schedule.delay(at: start)
            return WithdrawnStart(scheduledAt: time, start: start, editedAt: span.through)
        }
        return nil
    }

    /// The start time, including jitter, of a scheduled time in `times`.
    package func start(scheduledIn times: ClosedRange<Instant>) -> Instant? {
        for span in spans {
            guard let schedule = span.schedule,
                let start = schedule.newest(through: span.through, scheduledBy: times.upperBound),
                start > span.after,
                times.contains(start - schedule.delay(at: start))
            else { continue }
            return start
        }
        return nil
    }

    /// Whether `time` was skipped or paused before an edit of the jitter moved it to `start`.
    ///
    /// `skip` is the recorded skip that covers `time`, if there is one.
    package func wasPassedOver(
        _ time: Instant,
        beforeDelayTo start: Instant,
        skip: SkipRange?
    )
        -> Bool
    {
        if retroactiveJitterEdits.contains(where: { time <= $0 && $0 < start }) {
            return skip != nil || span(at: time)?.period.isPaused == true
        }
        // A skip begins at a start time. If this timeline has none there, the delay has changed.
        guard let skip, skip.count > 0, let uncertainThrough, time <= uncertainThrough else {
            return false
        }
        return instant(atOrBefore: skip.from) != skip.from
    }

    /// The jitter added to scheduled times around `instant`.
    func delay(at instant: Instant) -> Duration {
        let span = spans.first { $0.after < instant && instant <= $0.through }
        let schedule = if let span { span.withoutCalendars } else { scheduleBeforeCreation }
        return schedule?.delay(at: instant) ?? .zero
    }

    /// The span that contains `instant`, or the first span if `instant` predates the job.
    package func span(at instant: Instant) -> Span? {
        spans.first { instant <= $0.through }
    }
}
