// The endpoint that explains a schedule without creating a job.

package import CronEval
package import Fields
internal import Manifests
package import Vocabulary

extension Endpoints {
    package static let previewSchedule = Endpoint<
        Nothing, LanguageQuery, ScheduleRequest, ScheduleView
    >(method: .post, "/v1/schedules:preview", "Explains a schedule")
}

extension Language: WireEnum {}

/// Selects the language in which schedules are described.
package struct LanguageQuery: PayloadStruct {
    /// The language as the request names it, if it does.
    private var word: OpenEnum<Language>?

    package var language: Language { word?.known ?? .english }

    package static let table = FieldTable<Self>([
        .optional("language", \.word, "The language of schedule descriptions; English by default.")
    ])
}

/// A schedule, with the job fields that affect it.
package struct ScheduleRequest: PayloadStruct {
    /// The schedule; a list of schedules is joined into the form that ``Schedule`` parses.
    package var schedule: String?
    package var timeZone = JobSpec.blank.timeZone
    package var count: Int?
    /// The time to list from; a string, so that an invalid one is a bad request, not a field error.
    package var after: String?
    package var seed: String?
    package var rules = ScheduleRules.standard

    package static var wireExample: Value? {
        Self(schedule: "30 2 * * *", timeZone: "Europe/Berlin", count: 5).value
    }

    package static let table = FieldTable<Self>(
        [
            .optional(
                JobSpec.scheduleField,
                \.schedule,
                "The schedule, written as in a job.",
                format: .schedules
            )
            .markedRequired,
            .defaulted(zoneField, \.timeZone, "The time zone of the schedule."),
            .optional("n", \.count, "The number of times to list: 10 by default, 1000 at most."),
            .optional(
                "after",
                \.after,
                "List the scheduled times after this time; now by default.",
                format: String.wireFormat.described(as: .instant)
            ),
            .optional(
                "seed",
                \.seed,
                "A job's uid, which seeds the jitter and any hashed `H` cron fields."
            ),
        ],
        ScheduleRules.table.fields.map { $0.within(\.rules) }
    )
}

/// What a schedule means, and when it is due.
package struct ScheduleView: PayloadStruct {
    package var scheduleDescription = ""
    package var sentence = ""
    package var timeZone = JobSpec.blank.timeZone
    package var isNeverDue = false
    package var warnings: [String] = []
    package var codedWarnings: [Reason] = []
    package var notes: [String] = []
    package var items: [Instant] = []

    package init() {}

    /// Describes `schedule`, with notes on clock changes from `now` on; `items` is left empty.
    package init(_ schedule: Schedule, at now: Instant, in language: Language = .english) {
        let explanation = schedule.explanation(at: now, in: language)
        scheduleDescription = schedule.summary(in: language)
        sentence = explanation.sentence
        timeZone = schedule.zoneName
        isNeverDue = schedule.neverFires
        codedWarnings = schedule.notes
        warnings = codedWarnings.map(\.text)
        notes = explanation.notes
    }

    package static let table = FieldTable<Self>([
        .scheduleDescription(\.scheduleDescription),
        .always(
            "sentence",
            \.sentence,
            "The full description of the schedule.",
            as: "at 06:30 every day, UTC"
        ),
        .timeZone(\.timeZone),
        .always("never", \.isNeverDue, "True if the schedule matches no existing date."),
        .always("warnings", \.warnings, "Likely mistakes in the schedule.", as: []),
        .coded("warnings", \.codedWarnings),
        .always("notes", \.notes, "How upcoming clock changes affect the schedule.", as: []),
        .always("items", \.items, "The next scheduled times."),
    ])
}

/// The name of a job's time zone field, which the API uses for every schedule's zone.
let zoneField = JobSpec.name(of: \.timeZone)

extension Field where Owner: Payload {
    static func scheduleDescription(_ path: Path<String>) -> Self {
        .always(
            "words",
            path,
            "A human-readable description of the schedule.",
            as: "at 06:30 every day"
        )
    }

    /// The field `preview`, which shows how a saved job's schedule was interpreted.
    static func preview(_ path: Path<ScheduleView?>, _ help: String) -> Self {
        .optional("preview", path, help)
    }

    static func timeZone(_ path: Path<String>) -> Self {
        .always(zoneField, path, "The time zone of the schedule.", as: "Europe/Berlin")
    }
}

extension Format<String> {
    /// Accepts one schedule, or joins a list of them; of a mapping, only `cron` affects timing.
    fileprivate static var schedules: Self {
        let text = String.wireFormat
        return Self(
            JobSpec.shape(ofField: JobSpec.scheduleField),
            read: { value, location in
                guard let list = value.array, !list.isEmpty else {
                    return text.read(value, location)
                }
                return list.map { ($0["cron"] ?? $0).string ?? "" }
                    .joined(separator: Schedule.separator)
            },
            write: text.write
        )
    }
}

extension JobSpec {
    /// Returns the schema of the job field `name`, for a request that passes it on.
    static func shape(ofField name: String) -> Shape {
        table.descriptions.first { $0.name == name }?.shape ?? .data
    }
}
