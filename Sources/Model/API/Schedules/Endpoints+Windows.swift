// The endpoints for maintenance windows, during which some jobs do not start.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let windows = GetEndpoint<Nothing, PageQuery, WindowListing>(
        "/v1/windows",
        "Lists maintenance windows, the earliest first"
    )
    package static let addWindow = Endpoint<Nothing, DryRunQuery, WindowRequest, WindowView>(
        method: .post,
        "/v1/windows",
        "Plans a maintenance window, atomically for all its jobs",
        statuses: [201]
    )
    package static let endWindow = Endpoint<String, WindowEndQuery, Nothing, WindowView>(
        method: .delete,
        "/v1/windows/{id}",
        "Cancels a maintenance window, or ends it now"
    )
}

package typealias WindowListing = Listing<WindowView, Nothing>

/// Selects whether ending a window also stops catching up the runs that it skipped.
package struct WindowEndQuery: PayloadStruct {
    package var abandonsCatchUp = false

    package static let table = FieldTable<Self>([
        .defaulted(
            "give_up",
            \.abandonsCatchUp,
            "Stop catching up the window's skipped runs; backfills already started continue."
        )
    ])
}

package struct WindowRequest: PayloadStruct {
    package var jobs: [String] = []
    package var from: Instant?
    package var until = Instant.epoch
    package var reason = ""
    package var catchesUp = false
    package var silencesAlerts = false

    package static let table = FieldTable<Self>([
        .always("jobs", \.jobs, "The jobs. " + JobSelector.help, as: ["db/*"]),
        .optional("from", \.from, "When the window begins, within a year; now by default."),
        .always(
            "until",
            \.until,
            "When the window ends; a job due at exactly that time runs normally."
        ),
        .defaulted(
            "reason",
            \.reason,
            "The reason for the window.",
            as: "moving the disk",
            format: .text(bytes: 200)
        ),
        .defaulted("catch_up", \.catchesUp, "Catch up the skipped runs after the window."),
        .defaulted(
            "silence",
            \.silencesAlerts,
            "During the window, also mute alerts for the jobs and nodes whose names match `jobs`."
        ),
    ])
}

package struct WindowView: PayloadStruct {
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

    package static let table = FieldTable<Self>(
        [
            .always("id", \.id, "The window's id; empty in a dry run.", as: "5be0c1d2a7"),
            .always("state", \.state, "The window's current phase."),
            .always("by", \.author, "Who planned the window.", as: "ada"),
            .always(
                "starts",
                \.starts,
                "The number of scheduled runs that the window skips, as counted when it was "
                    + "created."
            ),
            .always(
                "silences",
                \.silences,
                "The ids of the silences that mute alerts during the window.",
                as: ["adfedd18d0"]
            ),
            .optional(
                "paused",
                \.paused,
                "The jobs that the window pauses; returned only when it is created.",
                as: ["db/dump"]
            ),
            .defaulted(
                "warnings",
                \.warnings,
                "Warnings about the window's effects on other jobs; returned only when it "
                    + "is created."
            ),
            .optional(
                "behind",
                \.jobsToCatchUp,
                "The jobs that have yet to catch up the runs that the window skipped.",
                as: ["db/dump"]
            ),
            .optional(
                "obstacle",
                \.catchUpFailure,
                "Why the last attempt to catch up the window's skipped runs was rejected."
            ),
        ],
        .fields(of: \.plan)
    )
}
