// The endpoints for backfills, which run past scheduled times.
//
// A backfill also runs the job's chain: the downstream jobs that share its scheduled times.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let backfillJob = Endpoint<String, DryRunQuery, BackfillRequest, BackfillView>(
        method: .post,
        "/v1/jobs/{name}:backfill",
        "Runs a job for past scheduled times",
        statuses: [200, 201]
    )
    package static let backfills = GetEndpoint<Nothing, TriggersQuery, BackfillListing>(
        "/v1/backfills",
        "Lists the backfills of the last 30 days, newest first"
    )
    package static let backfill = GetEndpoint<String, Nothing, BackfillStatusView>(
        "/v1/backfills/{id}",
        "Shows the state of each scheduled time in a backfill"
    )
    package static let cancelBackfill = Endpoint<String, Nothing, Nothing, BackfillStatusView>(
        method: .post,
        "/v1/backfills/{id}:cancel",
        "Cancels a backfill's runs that have not started"
    )
}

/// The past time range to backfill, and which of its scheduled times to run.
package struct BackfillRequest: PayloadStruct {
    /// The highest `limit`.
    package static let maxLimit = 10_000

    package var from: Instant?
    package var to: Instant?
    package var limit: Int?
    package var isRerun = false
    package var isDryRun = false
    package var isParallel = false
    package var continued: String?

    package static let table = FieldTable<Self>([
        .optional("from", \.from, "The start of the range, inclusive.").markedRequired,
        .optional("to", \.to, "The end of the range, inclusive; it must be in the past.")
            .markedRequired,
        .optional(
            "limit",
            \.limit,
            "Backfill at most this many scheduled times, oldest first. Without a limit, a "
                + "range with too many is rejected.",
            as: 100,
            format: Int.wireFormat.described(as: .integer(1...maxLimit))
        ).rejectingNull,
        .defaulted(
            "again",
            \.isRerun,
            "Also rerun scheduled times that have already run, or for which no record says "
                + "whether they ran."
        ).rejectingNull,
        .defaulted(
            "plan",
            \.isDryRun,
            "Only report what would run, like the query parameter `dry_run`."
        ).rejectingNull,
        .defaulted(
            "parallel",
            \.isParallel,
            "Let the job's chain run several scheduled times at once."
        ).rejectingNull,
        .optional(
            "continues",
            \.continued,
            "The id of an existing backfill to extend.",
            as: .of(BackfillStatusView.exampleID)
        ),
    ])
}

/// What a backfill has done, or would do.
package struct BackfillView: PayloadStruct {
    /// What a backfill does with one scheduled time.
    package enum Outcome: String, WireEnum {
        case start
        case startAgain = "start-again"
        /// Left out because it has already run.
        case hasRun = "has-run"
        /// Left out because it is already running or waiting to start.
        case underWay = "under-way"
        /// Left to the scheduler, which has not yet run or skipped it.
        case toCome = "to-come"
        /// Left out because it may have run: neither a run nor a skip is on record.
        case unknown
    }

    package struct Item: PayloadStruct {
        package var scheduledTime = Instant.epoch
        package var outcome = OpenEnum(Outcome.unknown)

        package init() {}

        package init(_ scheduledTime: Instant, _ outcome: Outcome) {
            self.scheduledTime = scheduledTime
            self.outcome = OpenEnum(outcome)
        }

        package static let table = FieldTable<Self>([
            .always("instant", \.scheduledTime, "The scheduled time."),
            .always(
                "outcome",
                \.outcome,
                "What the backfill does with this scheduled time; only `start` and "
                    + "`start-again` lead to a run."
            ),
        ])
    }

    package var job = ""
    package var isDryRun = false
    package var from = Instant.epoch
    package var to = Instant.epoch
    package var starts = 0
    /// The number of scheduled times with each ``Outcome``, keyed by its `word`.
    package var counts: [String: Int] = [:]
    package var items: [Encoded<Item>] = []
    package var next: Instant?
    package var pause: PauseView?
    package var id: String?
    package var isSerial: Bool?
    package var pausedFollowers: [String] = []
    package var preconditions: [String] = []
    package var warnings: [Reason] = []

    /// Merges in the range, scheduled times and counts of the preceding `part` of the backfill.
    package mutating func include(earlier part: Self) {
        from = part.from
        starts += part.starts
        counts.merge(part.counts, uniquingKeysWith: +)
        items = part.items + items
    }

    package static let table = FieldTable<Self>([
        .job(\.job),
        .always("plan", \.isDryRun, "True for a dry run, which starts nothing."),
        .always("from", \.from, "The start of the requested range."),
        .always("to", \.to, "The end of the requested range."),
        .always("starts", \.starts, "The number of scheduled times that will run."),
        .always(
            "counts",
            \.counts,
            "The number of scheduled times with each outcome.",
            as: ["start": 1]
        ),
        .always("items", \.items, "The scheduled times, oldest first."),
        .always("next", \.next, "The `from` for the next request, if `limit` truncated the range."),
        .overlapWarnings(\.warnings),
        .always("paused", \.pause, "The job's pause, during which no backfill run starts."),
        .optional(
            "id",
            \.id,
            "The backfill's id; omitted if nothing starts.",
            as: .of(BackfillStatusView.exampleID)
        ),
        .optional(
            "serial",
            \.isSerial,
            "For a chain of jobs: whether each backfilled time finishes before the next starts."
        ),
        .defaulted(
            "paused_followers",
            \.pausedFollowers,
            "The paused downstream jobs at which the chain will stop.",
            as: ["mail"]
        ),
        .defaulted(
            "preconditions",
            \.preconditions,
            "The upstream jobs whose outcomes decide whether each scheduled time runs.",
            as: ["sync"]
        ),
    ])
}
