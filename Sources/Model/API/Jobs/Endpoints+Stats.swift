// The endpoint for run statistics, by day and by job.

package import Fields
internal import Manifests
package import Vocabulary

extension Endpoints {
    package static let stats = GetEndpoint<Nothing, StatsQuery, TotalsListing>(
        "/v1/stats",
        "Shows run totals for recent days, or for each job on one day"
    )
}

/// Selects totals per day for recent `days` (optionally of one `job`), or per job for one `day`.
package struct StatsQuery: PayloadStruct {
    package var job: String?
    package var days: Int?
    package var day: CivilDate?
    package var page = PageQuery()

    package static let table = FieldTable<Self>(
        [
            .onlyJob(\.job),
            .optional(
                "days",
                \.days,
                "The number of days to list, from today backwards; 7 by default.",
                as: 30,
                format: .integer(in: 1...Limits.daysOfTotals)
            ),
            .optional(
                "day",
                \.day,
                "List the totals per job for this UTC day, instead of the totals per day."
            ),
        ],
        .fields(of: \.page)
    )
}

package typealias TotalsListing = Listing<TotalsView, Nothing>

/// One day's run totals, for one job or for all.
package struct TotalsView: PayloadStruct {
    /// The sum, mean and maximum of a duration over some runs, in milliseconds.
    package struct Times: PayloadStruct {
        package var sum: Int64 = 0
        package var mean: Int64 = 0
        package var longest: Int64 = 0

        package static let table = FieldTable<Self>([
            .always("sum", \.sum, "The total over all runs, in milliseconds."),
            .always("mean", \.mean, "The mean per run, in milliseconds."),
            .always("max", \.longest, "The maximum, in milliseconds."),
        ])
    }

    package var day = CivilDate(daysSinceEpoch: 0)
    package var job: String?
    package var runs: Int64 = 0
    package var failures: Int64 = 0
    package var skipped: Int64 = 0
    package var duration = Times()
    package var lateness = Times()

    package static let table = FieldTable<Self>([
        .always("day", \.day, "The day, in UTC."),
        .always("job", \.job, "The job that the totals cover; null for all jobs.", as: "report"),
        .always("runs", \.runs, "The number of finished runs."),
        .always("failures", \.failures, "The number of runs that failed, timed out or were lost."),
        .always("skipped", \.skipped, "The number of skipped scheduled times."),
        .always("duration_ms", \.duration, "How long the runs took."),
        .always("late_ms", \.lateness, "How late scheduled runs started."),
    ])
}
