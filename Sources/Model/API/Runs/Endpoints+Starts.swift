// The endpoints that start a job manually, and that list and cancel pending starts.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let startJob = Endpoint<String, WaitQuery, StartRequest, StartView>(
        method: .post,
        "/v1/jobs/{name}/runs",
        "Starts a job now",
        statuses: [201],
        rejecting: [
            "environment":
                "a run uses its job's environment; set it in the job, or create a separate job"
        ]
    )
    package static let runUnsaved = Endpoint<Nothing, Nothing, UnsavedRunRequest, StartView>(
        method: .post,
        "/v1/runs",
        "Runs a spec once, without saving it as a job",
        statuses: [201]
    )
    package static let pendingStarts = GetEndpoint<Nothing, TriggersQuery, TriggerListing>(
        "/v1/triggers",
        "Lists waiting starts",
        [.listsAllTenants]
    )
    package static let cancelStarts = Endpoint<String, BatchQuery, Nothing, CancelledView>(
        method: .delete,
        "/v1/jobs/{name}/triggers",
        "Cancels a job's waiting starts; with `limit`, at most that many"
    )
    package static let cancelStart = Endpoint<String, Nothing, Nothing, CancelledView>(
        method: .delete,
        "/v1/triggers/{id}",
        "Cancels a waiting start"
    )
}

/// How long the response may wait for the id of the run.
package struct WaitQuery: PayloadStruct {
    package var wait = Duration.zero

    package static let table = FieldTable<Self>([
        .defaulted(
            "wait",
            \.wait,
            "How long to wait for a node to start the run, so that the response can include "
                + "its id.",
            as: "2s",
            format: .duration(in: .zero ... .seconds(60))
        )
    ])
}

package struct StartRequest: PayloadStruct {
    /// The parameter values, left undecoded because the job defines their types.
    package var parameters: Value?

    package static let table = FieldTable<Self>([
        .optional(
            "parameters",
            \.parameters,
            "The parameter values, by name.",
            as: ["day": "2026-12-01"]
        )
    ])
}

package struct UnsavedRunRequest: PayloadStruct {
    package var spec = SpecTree<JobSpec>()

    package static let table = FieldTable<Self>([
        .defaulted("spec", \.spec, "The job spec to run; its schedule and retries are ignored.")
    ])
}

/// A start that has just been requested.
package struct StartView: PayloadStruct {
    package var pendingStart: Int64 = 0
    package var job = ""
    /// The run's scheduled time; never `nil` in a master's response.
    package var scheduledTime: Instant?
    package var attempt = 1
    package var run: RunID?
    package var warnings: [Reason] = []

    package static let table = FieldTable<Self>([
        .always("trigger", \.pendingStart, "The id of the waiting start.", as: 17),
        .job(\.job),
        .optional("instant", \.scheduledTime, "The scheduled time that the run will have.")
            .markedRequired,
        .always("attempt", \.attempt, "The attempt number that the run will have."),
        .always(
            "run",
            \.run,
            "The new run's id; null unless a node claims the run within the request's `wait` time."
        ),
        .overlapWarnings(\.warnings),
    ])
}

/// A pending start.
package struct TriggerView: PayloadStruct {
    /// The state of every pending start; no run has this state.
    package static let waiting = "waiting"

    package var id: Int64 = 0
    package var job = ""
    package var tenant = ""
    package var state = Self.waiting
    package var scheduledTime = Instant.epoch
    package var attempt = 1
    package var origin = CauseView()
    package var notBefore = Instant.epoch
    package var waits = ""
    /// The explanation in `waits` as a code with values, which clients can translate.
    package var wait: Reason?

    package static let table = FieldTable<Self>(
        [
            .always("id", \.id, "The start's id, used to cancel it.", as: 17),
            .job(\.job),
            .tenant(\.tenant),
            .always("state", \.state, "Always `waiting`.", as: .of(waiting)),
            .always("instant", \.scheduledTime, "The scheduled time that the run will have."),
            .always("attempt", \.attempt, "The attempt number that the run will have."),
        ],
        .fields(of: \.origin),
        [
            .always("not_before", \.notBefore, "The earliest time at which the run may start."),
            .always("waits", \.waits, "Why the start is waiting.", as: "for a node"),
            .coded("waits", \.wait),
        ]
    )
}

/// The first pending starts; there is no next page.
package typealias TriggerListing = Listing<TriggerView, TruncationView>

/// Indicates whether a listing without a cursor was truncated.
package struct TruncationView: PayloadStruct {
    /// Generated clients know the type by this name.
    package static let schemaName: String? = "Rest"

    package var hasMore = false

    package static let table = FieldTable<Self>([
        .always("more", \.hasMore, "Whether more items exist than were returned.")
    ])
}

package struct TriggersQuery: PayloadStruct {
    package var job: String?
    package var limit: Int?

    package static let table = FieldTable<Self>([.onlyJob(\.job), .limit(\.limit)])
}

package struct BatchQuery: PayloadStruct {
    package var limit: Int?

    package static let table = FieldTable<Self>([
        .limit(\.limit, "The maximum number of starts to cancel; all by default.")
    ])
}

package struct CancelledView: PayloadStruct {
    package var items: [Encoded<TriggerView>] = []
    package var left: Int?

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The cancelled starts."),
        .optional(
            "left",
            \.left,
            "When cancelling a job's starts: how many are still waiting afterwards.",
            as: 0
        ),
    ])
}
