// The status of a requested backfill.

package import Fields
package import Vocabulary

/// The newest backfills; there is no next page.
package typealias BackfillListing = Listing<BackfillStatusView, RestView>

/// The progress of a backfill.
package struct BackfillStatusView: Payload {
    package static let exampleID = "5f0c9a41d2"

    /// The state of a backfill as a whole.
    package enum State: String, WireEnum {
        case running, succeeded, failed, cancelled
    }

    /// The state of one scheduled time, across all jobs of its chain.
    package enum ItemState: String, WireEnum {
        case waiting, running, succeeded, failed
        /// A job of its chain was paused when its turn came.
        case cut
        /// Its precondition was not met, or its start was cancelled.
        case notRun = "not-run"
        /// No record remains: its runs have been pruned, or its start was cancelled.
        case unknown
    }

    /// The status of one scheduled time.
    package struct Item: Payload {
        package var scheduledTime = Instant.epoch
        package var state = OpenEnum(ItemState.unknown)
        package var job: String?
        package var run: RunID?

        package init() {}

        package static let table = FieldTable<Self>([
            .always("instant", \.scheduledTime, "When it was due."),
            .always("state", \.state, "How it stands in the whole chain."),
            .always(
                "job",
                \.job,
                "The job of `run`, or the one whose pause has cut it.",
                as: "load"
            ),
            .always("run", \.run, "The run that is under way or has gone wrong; else the last."),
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

    package init() {}

    /// Returns how many scheduled times are in `state`.
    package func count(of state: ItemState) -> Int { counts[state.word] ?? 0 }

    package static let table = FieldTable<Self>([
        .always("id", \.id, "By which it is shown and cancelled.", as: .of(exampleID)),
        .job(\.job),
        .always("by", \.author, "Who has asked for it.", as: "ada"),
        .always("created", \.created, "When."),
        .always("from", \.from, "Its first instant."),
        .always("to", \.to, "Its last instant."),
        .always("serial", \.isSerial, "Whether its instants take turns in the chain."),
        .always(
            "state",
            \.state,
            "`failed` once it is over and an instant has failed, was cut or was not run."
        ),
        .always("cancelled_by", \.cancelledBy, "Who has cancelled it.", as: "ada"),
        .always("instants", \.total, "How many instants it has.", as: 30),
        .always("counts", \.counts, "How many of them are in each state.", as: ["succeeded": 30]),
        .optional("items", \.items, "Of a single backfill: its instants, oldest first."),
    ])
}
