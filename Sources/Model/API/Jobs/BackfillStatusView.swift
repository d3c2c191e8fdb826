// The status of a backfill: a request to run a job for past scheduled times.

package import Fields
package import Vocabulary

/// The newest backfills in a single page; ``TruncationView`` says whether more exist.
package typealias BackfillListing = Listing<BackfillStatusView, TruncationView>

/// The progress of a backfill.
package struct BackfillStatusView: PayloadStruct {
    package static let exampleID = "5f0c9a41d2"

    /// The state of a backfill as a whole.
    package enum State: String, WireEnum {
        case running, succeeded, failed, cancelled
    }

    /// The state of one scheduled time, across the job and its downstream jobs (its chain).
    package enum ItemState: String, WireEnum {
        case waiting, running, succeeded, failed
        /// The chain was cut short, because it reached a paused job.
        case cut
        /// It never ran: an upstream job lacked the required outcome, or the start was cancelled.
        case notRun = "not-run"
        /// It may have run: no run is on record, but retention may have removed one.
        case unknown
    }

    /// The status of one scheduled time.
    package struct Item: PayloadStruct {
        package var scheduledTime = Instant.epoch
        package var state = OpenEnum(ItemState.unknown)
        package var job: String?
        package var run: RunID?

        package static let table = FieldTable<Self>([
            .always("instant", \.scheduledTime, "The scheduled time."),
            .always("state", \.state, "The state of this scheduled time across the whole chain."),
            .always(
                "job",
                \.job,
                "The job that the run in `run` belongs to, or the paused job at which the "
                    + "chain stopped.",
                as: "load"
            ),
            .always(
                "run",
                \.run,
                "The run in progress or the failed run of this scheduled time; if there is "
                    + "neither, its last run."
            ),
        ])
    }

    package var id = ""
    package var job = ""
    package var author = ""
    package var created = Instant.epoch
    package var from = Instant.epoch
    package var to = Instant.epoch
    package var isSerial = false
    package var state = OpenEnum(State.running)
    package var cancelledBy: String?
    package var total = 0
    /// The number of scheduled times in each ``ItemState``, keyed by its `word`.
    package var counts: [String: Int] = [:]
    package var items: [Item]?

    /// Returns how many scheduled times are in `state`.
    package func count(of state: ItemState) -> Int { counts[state.word] ?? 0 }

    package static let table = FieldTable<Self>([
        .always("id", \.id, "The backfill's id, used to show or cancel it.", as: .of(exampleID)),
        .job(\.job),
        .always("by", \.author, "The user who requested the backfill.", as: "ada"),
        .always("created", \.created, "When the backfill was requested."),
        .always("from", \.from, "The first scheduled time."),
        .always("to", \.to, "The last scheduled time."),
        .always("serial", \.isSerial, "Whether the chain runs the scheduled times one at a time."),
        .always(
            "state",
            \.state,
            "The backfill's overall state. A finished backfill is `failed` if any scheduled "
                + "time failed, was stopped by a pause or was not run."
        ),
        .always("cancelled_by", \.cancelledBy, "The user who cancelled the backfill.", as: "ada"),
        .always("instants", \.total, "The number of scheduled times.", as: 30),
        .always(
            "counts",
            \.counts,
            "The number of scheduled times in each state.",
            as: ["succeeded": 30]
        ),
        .optional("items", \.items, "The scheduled times, oldest first; omitted in lists."),
    ])
}
