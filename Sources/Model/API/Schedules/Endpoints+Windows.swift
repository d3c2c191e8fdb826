// The endpoints for maintenance windows, during which some jobs do not start.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let windows = Endpoint<Nothing, PageQuery, Nothing, WindowListing>(
        .get,
        "/v1/windows",
        "Lists maintenance windows, the earliest first"
    )
    package static let addWindow = Endpoint<Nothing, TrialQuery, WindowRequest, WindowView>(
        .post,
        "/v1/windows",
        "Plans a maintenance window, for all its jobs or for none",
        statuses: [201]
    )
    package static let endWindow = Endpoint<String, WindowEndQuery, Nothing, WindowView>(
        .delete,
        "/v1/windows/{id}",
        "Takes a window back, or ends it now"
    )
}

/// A page of windows.
package typealias WindowListing = Listing<WindowView, Nothing>

/// Selects whether ending a window also abandons its catch-up.
package struct WindowEndQuery: Payload {
    package var abandonsCatchUp = false

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted(
            "give_up",
            \.abandonsCatchUp,
            "Catch up no further jobs; backfills that have begun go on."
        )
    ])
}

/// A request to plan a maintenance window.
package struct WindowRequest: Payload {
    package var jobs: [String] = []
    package var from: Instant?
    package var until = Instant.epoch
    package var reason = ""
    package var catchesUp = false
    package var silencesAlerts = false

    package init() {}

    package static let table = FieldTable<Self>([
        .always("jobs", \.jobs, "Names; a last `*` stands for any rest.", as: ["db/*"]),
        .optional("from", \.from, "When it begins, within a year; now by default."),
        .always("until", \.until, "When it ends; what is due then starts."),
        .defaulted("reason", \.reason, "Why.", as: "moving the disk", format: .text(bytes: 200)),
        .defaulted("catch_up", \.catchesUp, "Run afterwards what it has taken out."),
        .defaulted("silence", \.silencesAlerts, "Also silence the jobs and nodes that fit `jobs`."),
    ])
}

/// A maintenance window.
package struct WindowView: Payload {
    /// The phase of a window.
    package enum State: String, WireEnum {
        case planned, open
        case catchingUp = "catching-up"
        case over
    }

    package var id = ""
    package var plan = WindowRequest()
    package var state = OpenEnum(State.planned)
    package var author = ""
    package var starts = 0
    package var silences: [String] = []
    package var paused: [String]?
    package var warnings: [Reason] = []
    package var jobsToCatchUp: [String]?
    package var catchUpFailure: Reason?

    package init() {}

    package static let table = FieldTable<Self>(
        [
            .always("id", \.id, "By which it is taken back; empty in a dry run.", as: "5be0c1d2a7"),
            .always("state", \.state, "How far it has come."),
            .always("by", \.author, "Who has planned it.", as: "ada"),
            .always("starts", \.starts, "How many it took out when it was planned."),
            .always("silences", \.silences, "The ids of its silences.", as: ["adfedd18d0"]),
            .optional("paused", \.paused, "Its jobs; only when it is planned.", as: ["db/dump"]),
            .defaulted("warnings", \.warnings, "What it does to other jobs; only then too."),
            .optional(
                "behind",
                \.jobsToCatchUp,
                "The jobs still to be caught up.",
                as: ["db/dump"]
            ),
            .optional("obstacle", \.catchUpFailure, "Why the last try at that was refused."),
        ],
        .fields(of: \.plan)
    )
}
