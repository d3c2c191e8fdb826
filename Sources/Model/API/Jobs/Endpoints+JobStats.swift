// The endpoint for one job's statistics over several weeks.

package import Fields
internal import Manifests
package import Vocabulary

extension Endpoints {
    package static let jobStats = Endpoint<String, JobStatsQuery, Nothing, JobStatsView>(
        .get,
        "/v1/jobs/{name}/stats",
        "Shows a job's days, its edits, and whether it has become slower"
    )
}

/// How far back to look.
package struct JobStatsQuery: Payload {
    package var days = 30

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted(
            "days",
            \.days,
            "So many days up to today.",
            as: 90,
            format: .integer(in: 1...Limits.daysOfTotals)
        )
    ])
}

/// A job's daily totals, edits and trend in duration.
package struct JobStatsView: Payload {
    /// One change of the spec.
    package struct Edit: Payload {
        package var version: Int64 = 0
        package var at = Instant.epoch
        package var author = ""

        package init() {}

        package static let table = FieldTable<Self>([
            .always("version", \.version, "The version that it has made.", as: 7),
            .always("at", \.at, "When."),
            .always("by", \.author, "Who.", as: "ada"),
        ])
    }

    /// A lasting change in the duration of successful runs.
    package struct Trend: Payload {
        package var version: Int64?
        package var percent = 0

        package init() {}

        package static let table = FieldTable<Self>([
            .always("version", \.version, "Since which; null: in the last week.", as: 7),
            .always("percent", \.percent, "How much longer they take; below 0, shorter.", as: 40),
        ])
    }

    package var days: [TotalsView] = []
    package var edits: [Edit] = []
    package var usualMilliseconds: Int64?
    package var trend: Trend?
    package var omitsTimers = false

    package init() {}

    package static let table = FieldTable<Self>([
        .always("days", \.days, "One for every day, oldest first."),
        .always("edits", \.edits, "The changes of its spec in that time, oldest first."),
        .always(
            "usual_ms",
            \.usualMilliseconds,
            "The median of its last ten good runs.",
            as: 1_250
        ),
        .always("trend", \.trend, "Null if there are too few runs, or little has changed."),
        .defaulted("omits_timers", \.omitsTimers, "The job has timers, whose runs are not in it."),
    ])
}
