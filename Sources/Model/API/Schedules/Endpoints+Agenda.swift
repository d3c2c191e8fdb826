// The endpoint that lists the starts in a time range, and the pauses that suppress some.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let agenda = Endpoint<Nothing, AgendaQuery, Nothing, AgendaView>(
        .get,
        "/v1/agenda",
        "Lists what will start in a stretch of time, and the pauses that are planned"
    )
}

/// The time range and job filter of an agenda.
package struct AgendaQuery: Payload {
    package var from: Instant?
    package var to: Instant?
    package var terms = ""

    package init() {}

    package static let table = FieldTable<Self>([
        .optional("from", \.from, "The beginning; now by default. What is over is left out."),
        .optional("to", \.to, "The first instant beyond: a day later, and at most 31."),
        .jobTerms(\.terms),
    ])
}

/// The starts in a time range, grouped by job.
package struct AgendaView: Payload {
    /// One job that is due in the time range.
    package struct Job: Payload {
        package var job = ""
        package var timeZone = ""
        package var starts = 0
        package var scheduledTimes: [Instant] = []
        package var suppressedStarts = 0
        package var usualMilliseconds: Int64?
        package var downstreamJobs: [String] = []

        package init() {}

        package static let table = FieldTable<Self>([
            .always("job", \.job, "Its name.", as: "report"),
            .always(zoneField, \.timeZone, "That of its schedule.", as: "Europe/Berlin"),
            .always("starts", \.starts, "How often it will start."),
            .always("instants", \.scheduledTimes, "The first 50 of those starts."),
            .always(
                "taken_out",
                \.suppressedStarts,
                "How many more there would be without pauses."
            ),
            .always(
                "usual_ms",
                \.usualMilliseconds,
                "The median of the good ones among its last ten runs.",
                as: 1_250
            ),
            .always(
                "followers",
                \.downstreamJobs,
                "The jobs that run after it if all succeeds.",
                as: ["mail"]
            ),
        ])
    }

    /// A pause that some jobs share.
    package struct SharedPause: Payload {
        package var from = Instant.epoch
        package var until = Instant.epoch
        package var reason = ""
        package var jobs: [String] = []

        package init() {}

        package static let table = FieldTable<Self>([
            .always("from", \.from, "When it begins, or has begun for the first of them."),
            .always("until", \.until, "When it ends."),
            .always("reason", \.reason, "Why.", as: "moving the disk"),
            .always("jobs", \.jobs, "The jobs that have it, by name.", as: ["report"]),
        ])
    }

    package var items: [Job] = []
    package var pauses: [SharedPause] = []
    package var isComplete = true

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "At most 1,000, by their first start; those with none last."),
        .always("pauses", \.pauses, "All with an end to come, but for those of windows."),
        .always(
            "complete",
            \.isComplete,
            "False if something is left out for want of time or room."
        ),
    ])
}
