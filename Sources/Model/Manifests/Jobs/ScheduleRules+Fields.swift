// The fields that modify how a schedule is evaluated, for current and past schedules.

package import Fields
package import Vocabulary

extension ScheduleRules: Document {
    package static let blank = standard

    package static let table = FieldTable<Self>(rows.map(\.field))

    /// The fields, each with the kinds of start and task for which it has an effect (`honored`).
    ///
    /// Setting one in another job causes a warning, or the error that `rejectedElsewhere` returns.
    static let rows: [ScopedField<Self>] = [
        Field(
            "jitter",
            \.jitter,
            .duration(in: Limits.jitter),
            help: "The maximum delay added to scheduled times. Each job gets its own fixed delay.",
            example: "5m"
        )
        .known(as: "random_delay", "splay")
        .honored(by: [.schedule], tasks: .allBut(.ping)),
        Field(
            "dst",
            \.clockChanges,
            .document,
            help: "How to handle times that a daylight saving change skips or repeats."
        )
        .known(as: "clock_changes")
        .honored(by: [.schedule], tasks: .allBut(.ping)),
        Field(
            "calendar",
            \.calendar,
            .document,
            help: "The calendars that restrict the days on which the job is due."
        )
        .known(as: "calendars")
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .rejectedElsewhere { $0.isFollower ? Reasons.jobs.calendarOfFollower() : nil }
        .advisingTimers(Reasons.warnings.holdTimersByWindow()),
        Field(
            "first_day",
            \.bounds.first,
            .bound,
            help:
                "The first day (in the job's time zone) or exact time at which the job may be due.",
            example: "2027-03-01"
        )
        .known(as: "starts_at", "start_date")
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .rejectedElsewhere { $0.schedule == nil ? Reasons.jobs.needsSchedule() : nil },
        Field(
            "last_day",
            \.bounds.last,
            .bound,
            help:
                "The last day (in the job's time zone) or exact time at which the job may be due.",
            example: "2027-10-31"
        )
        .known(as: "expires_at", "end_date")
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .rejectedElsewhere { $0.schedule == nil ? Reasons.jobs.needsSchedule() : nil },
        Field(
            "anchor",
            \.bounds.anchor,
            .enumeration,
            help: """
                The point from which an interval is counted: `first_day`, or 1970. Rota sets \
                `first-day` when a job gets an interval with a first day.
                """
        )
        .honored(by: [.schedule], tasks: .allBut(.ping)),
    ]
}

extension Format<ScheduleBounds.Bound> {
    fileprivate static var bound: Self {
        parsed(
            .phrase(forms: ["YYYY-MM-DD"], pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}"),
            advice: ScheduleBounds.Bound.form,
            parse: ScheduleBounds.Bound.init
        )
    }
}

extension ClockChangePolicy: Document {
    package static let blank = standard

    package static let table = FieldTable<Self>([
        Field(
            "gap",
            \.gap,
            .enumeration,
            help: """
                A skipped time fires at the `next` minute, or not at all. If not given: `skip` for \
                a schedule whose second, minute or hour begins with `*`, else `next`.
                """
        ),
        Field(
            "overlap",
            \.overlap,
            .enumeration,
            help: """
                Which occurrence of a repeated time fires. If not given: `both` for a schedule \
                whose second, minute or hour begins with `*`, else `first`.
                """
        ),
    ])
}

extension CalendarUse: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "only",
            \.only,
            .text(bytes: Limits.tagBytes),
            help: "The job is due only on the days of this calendar.",
            example: "workdays"
        ),
        Field(
            "except",
            \.except,
            .strings(count: exceptLimit, bytes: Limits.tagBytes),
            help: "The job is not due on the days, or in the periods, of these calendars.",
            example: ["freeze"]
        ),
        Field(
            "shift",
            \.shift,
            .enumeration,
            help: """
                Moves a scheduled time to the next or previous allowed day, instead of skipping it.
                """
        ),
    ])
    .checked { use, members in
        if use.names.isEmpty { members.location.report(Reasons.jobs.calendarUseEmpty()) }
    }
}
