// The endpoint for run statistics, by day and by job.

package import Fields
internal import Manifests
package import Vocabulary

extension Endpoints {
    package static let stats = Endpoint<Nothing, StatsQuery, Nothing, TotalsListing>(
        .get,
        "/v1/stats",
        "Sums of the last days, or of each job on one day"
    )
}

/// Either some `days`, perhaps of one `job`, or a page of the jobs of one `day`.
package struct StatsQuery: Payload {
    package var job: String?
    package var days: Int?
    package var day: CivilDate?
    package var page = PageQuery()

    package init() {}

    package static let table = FieldTable<Self>(
        [
            .onlyJob(\.job),
            .optional(
                "days",
                \.days,
                "So many days up to today, newest first; 7 by default.",
                as: 30,
                format: .integer(in: 1...Limits.daysOfTotals)
            ),
            .optional("day", \.day, "Instead, each job of this day in UTC, a page at a time."),
        ],
        .fields(of: \.page)
    )
}

/// A page of sums.
package typealias TotalsListing = Listing<TotalsView, Nothing>

/// One day's run totals, for one job or for all.
package struct TotalsView: Payload {
    /// The sum, mean and maximum of a duration over some runs, in milliseconds.
    package struct Times: Payload {
        package var sum: Int64 = 0
        package var mean: Int64 = 0
        package var longest: Int64 = 0

        package init() {}

        package static let table = FieldTable<Self>([
            .always("sum", \.sum, "Of all runs together, in milliseconds."),
            .always("mean", \.mean, "Of the average run, in milliseconds."),
            .always("max", \.longest, "Of the longest, in milliseconds."),
        ])
    }

    package var day = CivilDate(daysSinceEpoch: 0)
    package var job: String?
    package var runs: Int64 = 0
    package var failures: Int64 = 0
    package var skipped: Int64 = 0
    package var duration = Times()
    package var lateness = Times()

    package init() {}

    package static let table = FieldTable<Self>([
        .always("day", \.day, "In UTC."),
        .always("job", \.job, "Whose runs these are; null: those of all jobs.", as: "report"),
        .always("runs", \.runs, "How many have ended."),
        .always("failures", \.failures, "How many of them have failed, timed out or been lost."),
        .always("skipped", \.skipped, "How many instants were not run."),
        .always("duration_ms", \.duration, "How long the runs took."),
        .always("late_ms", \.lateness, "How late the runs of a schedule have started."),
    ])
}
