package import CronEval
package import Vocabulary

/// Checks that the calendars that a job names are usable, and still let it run on some day.
package enum CalendarCheck {
    /// Returns the calendar errors of `spec`, which is located at `pointer`.
    ///
    /// `calendars` holds the existing calendars by name, and `known` the names to suggest for a
    /// typo.
    package static func errors(
        of spec: JobSpec,
        calendars: [String: DayCalendar],
        known: [String],
        zones: ZoneCatalog,
        at pointer: String = "#/spec"
    ) -> [FieldError] {
        guard let use = spec.rules.calendar else { return [] }
        func error(at path: String = "", _ detail: String) -> FieldError {
            FieldError(pointer: "\(pointer)/calendar\(path)", .relaying(detail))
        }
        let paths =
            (use.only.map { [("/only", $0)] } ?? [])
            + use.except.enumerated().map { ("/except/\($0)", $1) }
        let unknown = paths.filter { calendars[$1] == nil }
        if !unknown.isEmpty { return unknown.map { error(at: $0, missing($1, known: known)) } }
        if let only = use.only, calendars[only]?.periods.isEmpty == false {
            let detail = """
                \(only) has periods, but calendar.only requires whole days; list it in except, or \
                move its periods to a separate calendar
                """
            return [error(at: "/only", detail)]
        }
        guard let text = spec.schedule else { return [] }
        let rule = use.rule(use.names.compactMap { calendars[$0] })
        let schedule = ifValid {
            try Schedule(
                parsing: text,
                zone: spec.timeZone,
                in: zones,
                seed: "0",
                rules: spec.rules,
                calendar: rule
            )
        }
        guard schedule?.neverFires == true else { return [] }
        let detail = """
            with \(use.names.joined(separator: ", ")) the job is never due: no day of its schedule \
            is allowed; change the schedule, or write shift: next
            """
        return [error(detail)]
    }

    private static func missing(_ name: String, known: [String]) -> String {
        let quoted = Value.string(name).forDisplay
        if let near = name.nearest(among: known) {
            return "there is no calendar \(quoted): did you mean \(near)?"
        }
        return """
            there is no calendar \(quoted); create it first: rota calendar import FILE.ics --name \
            \(ObjectKey.isValid(name: name) ? name : "NAME")
            """
    }
}
