// The endpoints for backfills, which run past scheduled times.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let backfillJob = Endpoint<String, TrialQuery, BackfillRequest, BackfillView>(
        .post,
        "/v1/jobs/{name}:backfill",
        "Runs past instants after all",
        statuses: [200, 201]
    )
    package static let backfills = Endpoint<Nothing, TriggersQuery, Nothing, BackfillListing>(
        .get,
        "/v1/backfills",
        "Lists the backfills of the last 30 days, newest first"
    )
    package static let backfill = Endpoint<String, Nothing, Nothing, BackfillStatusView>(
        .get,
        "/v1/backfills/{id}",
        "Shows how far each instant of a backfill is"
    )
    package static let cancelBackfill = Endpoint<String, Nothing, Nothing, BackfillStatusView>(
        .post,
        "/v1/backfills/{id}:cancel",
        "Takes back the starts of a backfill that have not begun"
    )
}

/// The past time range to backfill, and which of its scheduled times to run.
package struct BackfillRequest: Payload {
    /// The highest `limit`.
    package static let maxLimit = 10_000

    package var from: Instant?
    package var to: Instant?
    package var limit: Int?
    package var isRerun = false
    package var isDryRun = false
    package var isParallel = false
    package var continued: String?

    package init() {}

    package static let table = FieldTable<Self>([
        .optional("from", \.from, "The first instant that counts.").markedRequired,
        .optional("to", \.to, "The last instant that counts; it has to be past.").markedRequired,
        .rejectingNull(
            .optional(
                "limit",
                \.limit,
                "Only the oldest so many; without it, a long stretch is refused.",
                as: 100,
                format: Int.wireFormat.described(as: .integer(1...maxLimit))
            )
        ),
        .rejectingNull(.defaulted("again", \.isRerun, "Also instants that have run, or may have.")),
        .rejectingNull(.defaulted("plan", \.isDryRun, "The same as the parameter `dry_run`.")),
        .rejectingNull(
            .defaulted(
                "parallel",
                \.isParallel,
                "Several instants may be in the job's chain at once."
            )
        ),
        .optional(
            "continues",
            \.continued,
            "The id of a backfill that this adds to.",
            as: .of(BackfillStatusView.exampleID)
        ),
    ])
}

/// What a backfill has done, or would do.
package struct BackfillView: Payload {
    /// What a backfill does with one scheduled time.
    package enum Outcome: String, WireEnum {
        case start
        case startAgain = "start-again"
        case hasRun = "has-run"
        case underWay = "under-way"
        case toCome = "to-come"
        case unknown
    }

    /// One scheduled time in the range, and its outcome.
    package struct Item: Payload {
        package var scheduledTime = Instant.epoch
        package var outcome = OpenEnum(Outcome.unknown)

        package init() {}

        package init(_ scheduledTime: Instant, _ outcome: Outcome) {
            self.scheduledTime = scheduledTime
            self.outcome = OpenEnum(outcome)
        }

        package static let table = FieldTable<Self>([
            .always("instant", \.scheduledTime, "When it was due."),
            .always("outcome", \.outcome, "It runs for `start` and `start-again` only."),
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

    package init() {}

    /// Merges in the range, scheduled times and counts of the preceding `part` of the backfill.
    package mutating func include(earlier part: Self) {
        from = part.from
        starts += part.starts
        counts.merge(part.counts, uniquingKeysWith: +)
        items = part.items + items
    }

    package static let table = FieldTable<Self>([
        .job(\.job),
        .always("plan", \.isDryRun, "True if nothing was started."),
        .always("from", \.from, "As it was asked for."),
        .always("to", \.to, "As it was asked for."),
        .always("starts", \.starts, "How many of the instants run."),
        .always("counts", \.counts, "How many instants have each outcome.", as: ["start": 1]),
        .always("items", \.items, "The instants, oldest first."),
        .always("next", \.next, "The `from` to go on with, if `limit` has cut the stretch."),
        .defaulted("warnings", \.warnings, "Names an earlier run that may still be alive."),
        .always("paused", \.pause, "The job's pause, during which none of them starts."),
        .optional(
            "id",
            \.id,
            "By which it is listed, if anything starts.",
            as: .of(BackfillStatusView.exampleID)
        ),
        .optional("serial", \.isSerial, "Of a chain: whether these instants take turns in it."),
        .defaulted(
            "paused_followers",
            \.pausedFollowers,
            "The later jobs at which each instant will stop, since they are paused.",
            as: ["mail"]
        ),
        .defaulted(
            "preconditions",
            \.preconditions,
            "The jobs by whose ends each instant is judged.",
            as: ["sync"]
        ),
    ])
}
