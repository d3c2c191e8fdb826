// The calendar commands that extend or replace the generic object commands.

internal import API
internal import CommandTable
internal import Manifests

extension CalendarSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Days on which jobs may be due"
        noun.example = ("workdays", ["weekdays=mon,tue,wed,thu,fri"])
        noun.columns = [
            ListColumn(.fixed("VERSION")) { "\($0.head.version)" },
            ListColumn(.elastic("DAYS")) { Calendars.summary(SpecTree($0.spec)) },
            .field(Self.self, \.description),
        ]
        noun.ownVerbs = [
            showCommand(noun).handled(by: Calendars.show),
            importCommand.handled(by: CalendarImport.run),
            testCommand(noun).handled(by: Calendars.test),
        ]
    }

    private static func showCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "calendar show",
            "Show a year of a calendar",
            details: "Shows twelve months. Days in the calendar appear as numbers, and other days "
                + "as dots.",
            arguments: [noun.name],
            options: [
                .number("year", "YEAR", "The year to show (default: this year)", in: 1970...2199)
            ],
            examples: [
                "rota calendar show cn-workdays --year 2026":
                    "Review which days of 2026 the calendar includes.",
                "rota calendar show cn-workdays -o json": "Print the year's days as a list.",
            ]
        )
    }

    private static let importCommand = Command(
        "calendar import",
        "Create a calendar from an iCalendar file",
        details: "Reads the days of all all-day events. These become the calendar's days. "
            + "With --workweek, the calendar is Monday to Friday without these days. An "
            + "event counts as a workday if the file marks it as a make-up workday, or if "
            + "its summary contains the text of --include-matching. An existing calendar "
            + "keeps its description and periods.",
        arguments: [
            Argument("FILE", "The file, or - for standard input", from: .files)
        ],
        options: [
            .text("name", "NAME", "The calendar's name", from: Noun.object(.calendar).source),
            .text(
                "as",
                "WHAT",
                "Whether the calendar includes or excludes the days of the file's events",
                from: .choices(["include", "exclude"])
            ),
            .flag("workweek", "Include Monday to Friday, except for excluded days"),
            .repeated("include-matching", "TEXT", "Include days of events with this text"),
            .repeated(
                "exclude-matching",
                "TEXT",
                "Exclude only days of events with this text, in summary or description"
            ),
            .flag("plan", "Only show what would change; exit 1 if something would"),
            RotaTable.confirmed,
        ],
        examples: [
            "rota calendar import cn.ics --name cn-workdays --workweek "
                + "--include-matching 班":
                "Import workdays: exclude holidays, include make-up workdays.",
            "rota calendar import de.ics --name de-workdays --workweek "
                + "--exclude-matching 'Public holiday'":
                "Exclude public holidays, but not other observances.",
            "rota calendar import closed.ics --name closed --plan": "Preview the changes.",
        ]
    )

    private static func testCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "calendar test",
            "Check whether days are in a calendar",
            details: "Exits with 0 if all the days are in the calendar, and with 1 otherwise.",
            arguments: [
                noun.name, Argument("DATE", "Days, as in 2026-02-17 or tomorrow", count: .several),
            ],
            examples: [
                "rota calendar test cn-workdays 2026-02-14 2026-02-17": "Check two days at once."
            ]
        )
    }
}
