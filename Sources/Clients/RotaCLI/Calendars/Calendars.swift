internal import API
internal import CommandTable
internal import CronEval
internal import Manifests
internal import Vocabulary

/// Commands that show a year of a calendar, and test whether it includes a day.
struct Calendars: CommandHandler {
    let session: Session

    func show() async throws(Failure) {
        let calendar = try await find()
        let year = given.number("year") ?? times.now.dateInUTC.year
        let page = YearPage(year: year, days: try calendar.spec.days(), styler: styler)
        let shown = calendar.value.with([
            "year": .of(page.year), "days": .of(page.dates.map(\.description)),
        ])
        session.print(shown, as: calendar.head.title) {
            head(calendar, page) + "\n" + page.text
        }
    }

    func test() async throws(Failure) -> ExitCode {
        let dates = try given.arguments("DATE").map(date)
        let days = try await find().spec.days()
        let items = dates.map { (date: $0, isIn: days.contains($0)) }
        let values = items.map { item -> Value in
            ["date": .string("\(item.date)"), "in": .bool(item.isIn)]
        }
        switch format {
        case .json, .jsonl, .yaml: session.print(format.text(ofAll: values) ?? "")
        case .table, .wide, .name:
            for item in items { session.print("\(item.date)  \(item.isIn ? "in" : "out")\n") }
        }
        return items.allSatisfy(\.isIn) ? .done : .failed
    }

    private func date(_ text: String) throws(Failure) -> CivilDate {
        if case .once(let range)? = ifValid({ try CalendarDays(parsing: text) }),
            range.lowerBound == range.upperBound
        {
            return range.lowerBound
        }
        let reader = session.timeReader()
        guard let time = reader.parse(text, looking: .forward) else {
            throw .invalid("DATE", text, expected: "a day such as 2026-02-17")
        }
        return reader.date(at: time)
    }

    private func find() async throws(Failure) -> Encoded<CalendarView> {
        try await api.get(Endpoints.calendar(given.argument("NAME") ?? ""))
    }

    private func head(_ calendar: Encoded<CalendarView>, _ page: YearPage) -> String {
        let spec = calendar.spec
        let status = calendar.status ?? CalendarView.Status()
        let further = status.jobCount - status.jobs.count
        let jobs = status.jobs.joined(separator: ", ") + (further > 0 ? " and \(further) more" : "")
        var facts = FactSheet([
            "calendar": calendar.head.name, "about": spec.read().description,
            "days": Self.summary(spec), "jobs": status.jobCount > 0 ? jobs : "none",
            "year": "\(page.year), \(page.dates.count.counted("day")) included",
        ])
        for period in spec.entries(\.periods) { facts.add("period", period) }
        ObjectNoun.addCommonFacts(of: Encoded(reading: calendar.value), to: &facts, session)
        return facts.text(styler: styler)
    }

    /// Returns a summary such as `mon tue wed thu fri, 3 included, 7 excluded, 1 period`.
    static func summary(_ spec: SpecTree<CalendarSpec>) -> String {
        let included = spec.entries(\.included).count
        let excluded = spec.entries(\.excluded).count
        let periods = spec.entries(\.periods).count
        let parts = [
            spec.entries(\.weekdays).joined(separator: " "),
            included > 0 ? "\(included) included" : "", excluded > 0 ? "\(excluded) excluded" : "",
            periods > 0 ? periods.counted("period") : "",
        ].filter { !$0.isEmpty }
        return parts.isEmpty ? "none" : parts.joined(separator: ", ")
    }
}
