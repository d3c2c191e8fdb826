// The endpoint that imports a crontab, for clients that cannot parse one themselves.

package import Fields
package import Manifests
package import Vocabulary

extension Endpoints {
    package static let importCrontab = Endpoint<Nothing, DryRunQuery, CrontabRequest, CrontabView>(
        method: .post,
        "/v1/import:crontab",
        "Imports a crontab's lines as jobs; importing again creates no duplicates"
    )
}

/// A crontab to import, and the settings for its jobs.
package struct CrontabRequest: PayloadStruct {
    private static let selectorField = JobSpec.name(of: \.selector)

    package var text: String?
    package var prefix = ""
    package var timeZone: String?
    package var user: String?
    package var hasUserField = false
    package var keepsOutput = false
    /// The node selector, left undecoded and validated with each job.
    private var selector: Value?

    /// The fields that the spec of each job is to have.
    package var sharedFields: [String: Value] { selector.map { [Self.selectorField: $0] } ?? [:] }

    package static var wireExample: Value? {
        Self(text: "0 6 * * * echo report", prefix: "web1/").value
    }

    package static let table = FieldTable<Self>([
        .optional("text", \.text, "The crontab, as `crontab -l` prints it.").markedRequired,
        .defaulted("prefix", \.prefix, "The prefix for each job's name."),
        .optional(
            zoneField,
            \.timeZone,
            "The time zone for lines without `CRON_TZ`; UTC by default."
        ),
        .optional("user", \.user, "The user that the commands run as."),
        .defaulted("user_field", \.hasUserField, "Each line names its user, as in /etc/crontab.")
            .rejectingNull,
        .defaulted(
            "keep_output",
            \.keepsOutput,
            "Remove the final redirection of a line's output to a log file or /dev/null."
        ),
        .optional(
            selectorField,
            \.selector,
            "Which nodes may run the jobs.",
            format: .data.described(as: JobSpec.shape(ofField: selectorField))
        ),
    ])
}

/// The result of importing a crontab, or of a dry run.
package struct CrontabView: PayloadStruct {
    package enum Outcome: WireEnum {
        case job(Manifest.Action)
        /// The line defines no job, but has a note for the user.
        case note
        case refuse

        package static let allCases =
            Manifest.Action.allCases.filter { $0 != .delete }.map(Self.job) + [.note, .refuse]

        package var word: String {
            switch self {
            case .job(let action): action.word
            case .note: "note"
            case .refuse: "refuse"
            }
        }
    }

    /// One line that is more than a comment.
    package struct Line: PayloadStruct {
        package var number = 0
        package var text = ""
        package var outcome = OpenEnum(Outcome.note)
        package var job: String?
        package var scheduleText: String?
        package var preview: ScheduleView?
        package var notes: [String] = []

        package static let table = FieldTable<Self>([
            .always("line", \.number, "The line number, from 1."),
            .always(
                "text",
                \.text,
                "The line as it appears in the crontab.",
                as: "0 6 * * * echo report"
            ),
            .always(
                "action",
                \.outcome,
                "What the import did with this line's job. `refuse` means that the line "
                    + "cannot be imported, and `note` that it defines no job but has a note."
            ),
            .optional("job", \.job, "The name of its job.", as: "web1/echo"),
            .optional(
                "words",
                \.scheduleText,
                "The job's schedule in plain language.",
                as: "at 06:00 every day"
            ),
            .preview(\.preview, "The next scheduled times of a new or changed job, with notes."),
            .always(
                "notes",
                \.notes,
                "Differences from cron's behaviour, or why the line was rejected.",
                as: []
            ),
        ])
    }

    package var lines: [Line] = []
    /// The manifests of the imported jobs; never `nil` in a master's response.
    package var manifests: [Value]?
    package var refused = 0
    package var isDryRun = false

    package static let table = FieldTable<Self>([
        .always("lines", \.lines, "The result for each line, in crontab order."),
        .manifests(\.manifests, "The manifests of the imported jobs."),
        .always("refused", \.refused, "The number of lines that cannot be imported.", as: 0),
        .dryRun(\.isDryRun),
    ])
}
