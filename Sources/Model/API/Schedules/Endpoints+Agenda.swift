// The endpoint that lists the starts in a time range, and the pauses that suppress some.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let agenda = GetEndpoint<Nothing, AgendaQuery, AgendaView>(
        "/v1/agenda",
        "Lists the starts and planned pauses in a time range"
    )
}

/// The time range and job filter of an agenda.
package struct AgendaQuery: PayloadStruct {
    package var from: Instant?
    package var to: Instant?
    package var terms = ""

    package static let table = FieldTable<Self>([
        .optional(
            "from",
            \.from,
            "The start of the range; now by default. Past starts are omitted."
        ),
        .optional(
            "to",
            \.to,
            "The end of the range, exclusive: by default 1 day after `from`, and at most 31 "
                + "days after it."
        ),
        .jobTerms(\.terms),
    ])
}

/// The starts in a time range, grouped by job.
package struct AgendaView: PayloadStruct {
    /// One job that is due in the time range.
    package struct Job: PayloadStruct {
        package var job = ""
        package var timeZone = ""
        package var starts = 0
        package var scheduledTimes: [Instant] = []
        package var suppressedStarts = 0
        package var usualMilliseconds: Int64?
        package var downstreamJobs: [String] = []

        package static let table = FieldTable<Self>([
            .always("job", \.job, "The job's name.", as: "report"),
            .always(
                zoneField,
                \.timeZone,
                "The time zone of the job's schedule.",
                as: "Europe/Berlin"
            ),
            .always("starts", \.starts, "The number of starts in the range."),
            .always("instants", \.scheduledTimes, "The first 50 scheduled times."),
            .always("taken_out", \.suppressedStarts, "The number of starts that pauses suppress."),
            .always(
                "usual_ms",
                \.usualMilliseconds,
                "The median duration of the successful runs among the last ten.",
                as: 1_250
            ),
            .always(
                "followers",
                \.downstreamJobs,
                "The downstream jobs that run if every run succeeds.",
                as: ["mail"]
            ),
        ])
    }

    /// A pause that some jobs share.
    package struct SharedPause: PayloadStruct {
        package var from = Instant.epoch
        package var until = Instant.epoch
        package var reason = ""
        package var jobs: [String] = []

        package static let table = FieldTable<Self>([
            .always(
                "from",
                \.from,
                "When the pause begins; if its jobs were paused at different times, the earliest."
            ),
            .always("until", \.until, "When the pause ends."),
            .always("reason", \.reason, "The reason that was given.", as: "moving the disk"),
            .always("jobs", \.jobs, "The names of the paused jobs.", as: ["report"]),
        ])
    }

    package var items: [Job] = []
    package var pauses: [SharedPause] = []
    package var isComplete = true

    package static let table = FieldTable<Self>([
        .always(
            "items",
            \.items,
            "Up to 1,000 jobs, ordered by first start; jobs with no start come last."
        ),
        .always(
            "pauses",
            \.pauses,
            "The pauses that end in the future, except maintenance windows."
        ),
        .always("complete", \.isComplete, "False if a time or size limit truncated the result."),
    ])
}
