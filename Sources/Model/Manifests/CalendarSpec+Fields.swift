// The fields of a calendar.

package import CronEval
package import Fields
internal import Vocabulary

extension CalendarSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>(
        [
            Field(
                "description",
                \.description,
                .text(bytes: Limits.documentDescriptionBytes),
                help: "What the calendar is for.",
                example: "The days on which the bank is open."
            )
        ],
        DayCalendar.table.fields.map { $0.within(\.calendar) }
    )
}

extension DayCalendar: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "weekdays",
            \.weekdays,
            .weekdays,
            help:
                "The weekdays to include. If omitted, the calendar has only the days in `include`.",
            example: ["mon", "tue", "wed", "thu", "fri"]
        ),
        entries(
            "include",
            \.included,
            CalendarDays.init(parsing:),
            help: "Days or ranges of days to include, overriding the other fields.",
            example: ["2026-02-14"]
        ),
        entries(
            "exclude",
            \.excluded,
            CalendarDays.init(parsing:),
            help: "Days to exclude. `12-25` is that day of every year, and `..` makes a range.",
            example: ["2026-02-15..2026-02-23"]
        ),
        entries(
            "periods",
            \.periods,
            CalendarPeriod.init(parsing:),
            help:
                """
                Blackout periods for jobs that list the calendar in `except`. A calendar with \
                periods cannot be used in a job's `calendar.only`.
                """,
            example: ["2026-12-20T18:00..2027-01-03T06:00"]
        ),
    ])

    /// Returns a list field that shares the calendar's entry limit with the lists before it.
    private static func entries<Entry: CustomStringConvertible & Equatable & Sendable>(
        _ name: String,
        _ path: Field<Self>.Path<[Entry]>,
        _ parse: @escaping @Sendable (String) throws(CalendarError) -> Entry,
        help: String,
        example: Value
    ) -> Field<Self> {
        let limit = Limits.calendarEntries
        // The closure narrows the capacity by the lists that have been decoded so far.
        return Field(name, path, .entries(capacity: limit, parse), help: help, example: example) {
            .entries(capacity: limit - $0.included.count - $0.excluded.count, parse)
        }
    }
}

extension CalendarBody: Document {
    package static let blank = Self(spec: CalendarSpec())

    package static let table = FieldTable<Self>([
        Field("spec", \.spec, .document, help: "The user-defined spec.").required(),
        Field("eras", \.eras, .eras(count: eraLimit), help: "Earlier definitions, oldest first."),
        .applySet(\.applySet),
    ])
}

extension DatedCalendar.Era: Document {
    package static let blank = Self(calendar: DayCalendar(), until: .epoch)

    package static let table = FieldTable<Self>(
        DayCalendar.table.fields.map { $0.within(\.calendar) },
        [
            Field(
                "until",
                \.until,
                .instant,
                help: "The last time at which this definition applied."
            ).required()
        ]
    )
}

extension Format<UInt8> {
    fileprivate static var weekdays: Self {
        // Workday calendars begin the week on Monday.
        let names = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
        let bits = names.indices.map { UInt8(1) << (($0 + 1) % 7) }  // Bit 0 is Sunday.
        return Format<[String]>.strings(count: names.count, bytes: Limits.tagBytes)
            .described(as: .list(of: .word(names), count: names.count))
            .converted { written, location in
                for name in written where !names.contains(name) {
                    location.reportInvalid(.string(name), write: "some of mon, tue, …, sun")
                }
                var mask: UInt8 = 0
                for (name, bit) in zip(names, bits) where written.contains(name) { mask |= bit }
                return mask
            } back: { mask in
                zip(names, bits).filter { _, bit in mask & bit != 0 }.map { name, _ in name }
            }
    }
}

extension Format {
    fileprivate static func entries<Entry: CustomStringConvertible & Sendable>(
        capacity: Int,
        _ parse: @escaping @Sendable (String) throws(CalendarError) -> Entry
    ) -> Self where Content == [Entry] {
        // The count is checked below, with a message that explains which entries count.
        let texts = Format<[String]>.strings(count: .max, bytes: Limits.calendarEntryBytes)
        let shape = Shape.list(of: .text(bytes: Limits.calendarEntryBytes), count: capacity)
        return Self(shape) { value, location in
            guard let valid = texts.read(value, location).map(Set.init) else { return nil }
            let tooMany = Reasons.jobs.calendarTooLarge(Limits.calendarEntries)
            guard location.require(valid.count <= capacity, tooMany) else { return nil }
            // `valid` lacks rejected entries, so the original list gives the errors their indices.
            return value.array?.enumerated().compactMap { index, item in
                guard let text = item.string, valid.contains(text) else { return nil }
                do throws(CalendarError) {
                    return try parse(text)
                } catch {
                    location[index].report(.relaying(error.message))
                    return nil
                }
            }
        } write: {
            .of($0.map(\.description))
        }
    }
}
