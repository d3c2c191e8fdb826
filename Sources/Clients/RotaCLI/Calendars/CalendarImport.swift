internal import API
internal import CommandTable
internal import CronEval
internal import Fields
internal import Manifests
internal import Vocabulary

/// The command `calendar import`, which reads holidays and make-up workdays from an iCalendar file.
struct CalendarImport: CommandHandler {
    /// The maximum number of notes about a file that are printed individually.
    private static let shownNotes = 10

    let session: Session

    func run() async throws(Failure) -> ExitCode {
        guard let name = given.text("name") else {
            throw .usage(
                "--name is missing: the name of the calendar",
                next: "rota calendar import cn.ics --name cn-workdays --workweek"
            )
        }
        try ObjectNoun.validate(name: name)
        let file = given.argument("FILE") ?? ""
        let source = try read(file)
        let classifier = try classify(source)
        for text in classifier.unmatched {
            session.printNote("note: no event has the text \(text.quoted)")
        }
        guard !classifier.isEmpty else {
            throw Failure(
                "\(file.sanitized) has no all-day events",
                why: "Events with a time of day are ignored (\(source.timedEventCount) found)."
            )
        }
        let existing =
            try await ifFound { try await api.get(Endpoints.calendar(name)).spec }
            ?? SpecTree()
        if !classifier.categoryCounts.isEmpty {
            session.printNote(
                "note: the file's events fall into these categories: "
                    + classifier.categoryCounts.joined(separator: ", ")
            )
            session.printNote(
                "      use --exclude-matching to exclude only events that contain a given text"
            )
        }
        let days = classifier.days(besides: existing.entries(\.periods).count)
        if let last = days.lastYear {
            session.printNote(
                "note: days that move from year to year are listed up to \(last); import the file "
                    + "again before then"
            )
        }
        let description = CalendarSpec.name(of: \.description)
        let periods = DayCalendar.name(of: \.periods)
        let weekdays = DayCalendar.name(of: \.weekdays)
        var spec: [String: Value] = [:]
        spec[description] = existing.value[description] ?? source.name.map { .string($0) }
        spec[periods] = existing.value[periods]
        spec[weekdays] =
            given.flag("workweek") ? ["mon", "tue", "wed", "thu", "fri"] : existing.value[weekdays]
        spec.merge(days.members) { $1 }
        let calendar = Manifest(.object(.calendar), name: name, spec: .object(spec))
        return try await ManifestCommands(session: session).apply([calendar.encoded])
    }

    /// Sorts the events into days to include and days to exclude, as the options direct.
    private func classify(_ source: ICalendar) throws(Failure) -> EventClassifier {
        let (texts, daysOff) = (given.texts("include-matching"), given.texts("exclude-matching"))
        let defaultMode = given.flag("workweek") || !texts.isEmpty ? "exclude" : "include"
        let isWorkCalendar = (given.text("as") ?? defaultMode) == "exclude"
        guard daysOff.isEmpty || isWorkCalendar else {
            throw .usage("--exclude-matching requires --workweek or --as exclude")
        }
        return EventClassifier(
            source.events,
            isWorkCalendar: isWorkCalendar,
            including: texts,
            daysOff: daysOff,
            today: times.now.dateInUTC
        )
    }

    private func read(_ file: String) throws(Failure) -> ICalendar {
        let bytes = try session.system.input(file)
        let source = try Failure.wrapping(as: "\(file.sanitized) cannot be read") {
            try ICalendar(parsing: bytes)
        }
        for note in source.notes.prefix(Self.shownNotes) {
            session.printNote("note: \(note)".sanitized)
        }
        let further = source.notes.count + source.furtherNoteCount - Self.shownNotes
        if further > 0 { session.printNote("and \(further.counted("note")) more") }
        return source
    }
}
