// A calendar with its edit history, since past scheduled times depend on its content then.

package import Vocabulary

/// A calendar together with its versions before its latest edits.
package struct DatedCalendar: Hashable, Sendable {
    /// An earlier version of the calendar, in force up to and including `until`.
    package struct Era: Hashable, Sendable {
        package var calendar: DayCalendar
        package var until: Instant

        package init(calendar: DayCalendar, until: Instant) {
            self.calendar = calendar
            self.until = until
        }
    }

    package let current: DayCalendar
    /// The earlier versions, in strictly ascending order of time.
    package let eras: [Era]
    /// The last instant at which the calendar did not exist yet.
    package let since: Instant

    /// Creates a dated calendar, dropping eras that are out of order.
    package init(current: DayCalendar, eras: [Era] = [], since: Instant) {
        self.current = current
        self.since = since
        var kept: [Era] = []
        for era in eras where era.until > (kept.last?.until ?? .startOfTime) { kept.append(era) }
        self.eras = kept
    }

    /// The index of the version in effect at `instant`, or `nil` if the calendar did not exist.
    ///
    /// The index depends only on ``eras``, not on when the calendar was created.
    package func versionIndex(at instant: Instant) -> Int? {
        guard instant > since else { return nil }
        return eras.firstIndex { instant <= $0.until } ?? eras.count
    }

    /// The version at an index returned by ``versionIndex(at:)``.
    package subscript(versionIndex: Int) -> DayCalendar {
        versionIndex < eras.count ? eras[versionIndex].calendar : current
    }

    /// The instants after which the calendar's content changed, oldest first.
    fileprivate var changes: [Instant] { [since] + eras.map(\.until) }
}

/// A time span in which none of the calendars that a job uses (its `CalendarUse`) changed.
package struct CalendarSpan: Equatable, Sendable {
    /// Each calendar's version index, in the order of ``CalendarUse/names``, or `nil` if one of the
    /// calendars did not exist yet.
    package let versions: [Int]?
    /// The last instant of the span.
    package let through: Instant

    package init(versions: [Int]?, through: Instant) {
        self.versions = versions
        self.through = through
    }
}

extension CalendarUse {
    /// Splits `(after, through]` at each change of one of `calendars`, oldest first.
    ///
    /// `calendars` must match ``names`` in order.
    package func spans(
        after: Instant,
        through: Instant,
        of calendars: [DatedCalendar]
    ) -> [CalendarSpan] {
        let changes = Set(calendars.flatMap(\.changes)).filter { after < $0 && $0 < through }
        return (changes.sorted() + [through]).map { end in
            let versions = calendars.compactMap { $0.versionIndex(at: end) }
            return CalendarSpan(
                versions: versions.count == calendars.count ? versions : nil,
                through: end
            )
        }
    }

    /// Builds the rule from one version of each calendar, given in the order of ``names``.
    package func rule(_ calendars: [DayCalendar]) -> CalendarRule {
        let hasOnly = only != nil && !calendars.isEmpty
        return CalendarRule(
            only: hasOnly ? calendars.first : nil,
            except: Array(calendars.dropFirst(hasOnly ? 1 : 0)),
            shift: shift
        )
    }
}

extension Schedule {
    /// Parses a job's schedule and applies all its rules, with the job's uid as the seed.
    ///
    /// `calendar` is the resolved form of ``ScheduleRules/calendar``.
    package init(
        parsing text: String,
        zone: String,
        in zones: ZoneCatalog,
        seed: String?,
        rules: ScheduleRules,
        calendar: CalendarRule? = nil
    ) throws(ScheduleError) {
        try self.init(
            parsing: text,
            zone: zone,
            in: zones,
            seed: seed,
            clockChanges: rules.clockChanges,
            calendar: calendar,
            jitter: rules.jitter
        )
        self = within(rules.bounds)
    }
}
