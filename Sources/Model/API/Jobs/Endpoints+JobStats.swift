// The endpoint for one job's statistics over several weeks.

package import Fields
internal import Manifests
package import Vocabulary

extension Endpoints {
    package static let jobStats = GetEndpoint<String, JobStatsQuery, JobStatsView>(
        "/v1/jobs/{name}/stats",
        "Shows a job's daily totals, edits and duration trend"
    )
}

/// How far back to look.
package struct JobStatsQuery: PayloadStruct {
    package var days = 30

    package static let table = FieldTable<Self>([
        .defaulted(
            "days",
            \.days,
            "The number of days, ending today.",
            as: 90,
            format: .integer(in: 1...Limits.daysOfTotals)
        )
    ])
}

/// A job's daily totals, edits and trend in duration.
package struct JobStatsView: PayloadStruct {
    /// One change of the spec.
    package struct Edit: PayloadStruct {
        package var version: Int64 = 0
        package var at = Instant.epoch
        package var author = ""

        package static let table = FieldTable<Self>([
            .always("version", \.version, "The version that the edit created.", as: 7),
            .always("at", \.at, "When the job was edited."),
            .always("by", \.author, "Who edited the job.", as: "ada"),
        ])
    }

    /// A lasting change in the duration of successful runs.
    package struct Trend: PayloadStruct {
        package var version: Int64?
        package var percent = 0

        package static let table = FieldTable<Self>([
            .always(
                "version",
                \.version,
                "The job version with which run durations changed; null if the trend "
                    + "instead compares the last week with earlier days.",
                as: 7
            ),
            .always(
                "percent",
                \.percent,
                "The change in run duration, in percent; negative if runs became faster.",
                as: 40
            ),
        ])
    }

    package var days: [TotalsView] = []
    package var edits: [Edit] = []
    package var usualMilliseconds: Int64?
    package var trend: Trend?
    package var omitsTimers = false

    package static let table = FieldTable<Self>([
        .always("days", \.days, "The totals for each day, oldest first."),
        .always("edits", \.edits, "The edits to the job's spec in this period, oldest first."),
        .always(
            "usual_ms",
            \.usualMilliseconds,
            """
            The median duration of the last ten successful runs, in milliseconds; estimated from \
            the daily totals if no such run is retained.
            """,
            as: 1_250
        ),
        .always(
            "trend",
            \.trend,
            "The duration trend; null if there are too few runs or little has changed."
        ),
        .defaulted(
            "omits_timers",
            \.omitsTimers,
            "True if the job has timers, whose runs these statistics do not include."
        ),
    ])
}
