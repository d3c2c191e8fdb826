// The endpoints that list, show and change calendars, and preview the days of unsaved ones.

package import Fields
package import Manifests
package import Vocabulary

extension Endpoints {
    package static let calendars = GetEndpoint<Nothing, CalendarsQuery, CalendarListing>(
        ManifestKind.calendar.collectionPath,
        "Lists or watches calendars",
        media: EndpointDescription.feed,
        [.listsAllTenants]
    )
    package static let calendar = GetEndpoint<String, Nothing, CalendarView>(
        ManifestKind.calendar.itemPath,
        "Shows a calendar",
        statuses: [200, 304]
    )
    package static let replaceCalendar = Endpoint<
        String, DryRunQuery, ObjectRequest<CalendarSpec>, CalendarView
    >(
        method: .put,
        ManifestKind.calendar.itemPath,
        "Replaces or adds a calendar",
        statuses: [200, 201]
    )
    package static let patchCalendar = Endpoint<
        String, DryRunQuery, SpecRequest<CalendarSpec>, CalendarView
    >(method: .patch, ManifestKind.calendar.itemPath, "Changes some fields of a calendar")
    package static let deleteCalendar = objects(of: .calendar).delete
    package static let previewCalendar = Endpoint<
        Nothing, YearQuery, SpecRequest<CalendarSpec>, DaysView
    >(method: .post, "/v1/calendars:preview", "Lists a calendar's days in one year")
    package static let readCalendar = Endpoint<
        Nothing, ICalendarQuery, ICalendarRequest, ICalendarView
    >(
        method: .post,
        "/v1/calendars:read",
        "Reads the days from an iCalendar file, given as text or by URL"
    )
}

/// A page of calendars; the page after the last is empty.
package typealias CalendarListing = Listing<CalendarView, ListRevisionView>

/// The query parameters for listing or watching calendars.
package struct CalendarsQuery: PayloadStruct {
    package var page = PageQuery()
    package var watch = WatchQuery()

    package static let table = FieldTable<Self>(.fields(of: \.page), .fields(of: \.watch))
}

package struct CalendarView: PayloadStruct {
    /// The jobs that use the calendar.
    package struct Status: PayloadStruct {
        private static let namedJobs = 5

        package var jobCount = 0
        package var jobs: [String] = []

        package init() {}

        package init(usedBy names: [String]) {
            jobCount = names.count
            jobs = Array(names.prefix(Self.namedJobs))
        }

        package static let table = FieldTable<Self>([
            .always("job_count", \.jobCount, "The number of jobs that use the calendar."),
            .always(
                "jobs",
                \.jobs,
                "The first \(namedJobs) jobs that use the calendar.",
                as: ["report"]
            ),
        ])
    }

    package var head = ObjectHead()
    package var spec = SpecTree<CalendarSpec>(.null)
    /// Why the stored calendar cannot be decoded; `nil` if it can.
    package var unreadable: String?
    package var status: Status?
    package var isDryRun = false

    package init() {}

    /// Creates a view without a status; an unreadable calendar shows its stored spec and the error.
    package init(_ record: ObjectRecord) {
        head = ObjectHead(record)
        do throws(FieldErrors) {
            spec = SpecTree(try CalendarDocument.decodeBody(record.body).spec.encoded)
        } catch {
            spec = SpecTree(ObjectDocument.spec(of: record) ?? .null)
            unreadable = error.description
        }
    }

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .storedSpec(\.spec),
            .unreadable(\.unreadable),
            .always("status", \.status, "The jobs that use the calendar; null in lists."),
            .dryRun(\.isDryRun),
        ]
    )
}

package struct YearQuery: PayloadStruct {
    package var year: Int?

    package static let table = FieldTable<Self>([
        .optional(
            "year",
            \.year,
            "The year to list; defaults to the current year.",
            as: 2026,
            format: .integer(in: 1970...2199)
        )
    ])
}

/// One year of a calendar.
package struct DaysView: PayloadStruct {
    package var items: [CivilDate] = []

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The days that the calendar includes.")
    ]
    )
}

/// Query parameters that say whether the events of an iCalendar file add or remove days.
package struct ICalendarQuery: PayloadStruct {
    package var areDaysOff = false

    package static let table = FieldTable<Self>([
        .defaulted(
            "days_off",
            \.areDaysOff,
            "Treat the file's events as days to exclude from the calendar."
        )
    ])
}

/// An iCalendar file, by its text or by its address.
package struct ICalendarRequest: PayloadStruct {
    package var text: String?
    package var url: String?

    package static let wireExample: Value? = Self(url: "https://example.org/holidays.ics").value

    package static let table = FieldTable<Self>([
        .optional("text", \.text, "The contents of the iCalendar file."),
        .optional(
            "url",
            \.url,
            "The URL from which the master fetches the file, instead of `text`."
        ),
    ])
}

/// The days of an iCalendar file.
package struct ICalendarView: PayloadStruct {
    package var spec = SpecTree<CalendarSpec>()
    package var notes: [String] = []

    package static let table = FieldTable<Self>([
        .always(
            "spec",
            \.spec,
            "A calendar spec that lists the file's days in `include` and `exclude`."
        ),
        .always(
            "notes",
            \.notes,
            "Human-readable notes on anything in the file that was ignored.",
            as: []
        ),
    ])
}
