// The endpoints that show, retry and kill chains, and decide approvals.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let graph = GetEndpoint<String, GraphQuery, GraphView>(
        "/v1/jobs/{name}/graph",
        "Shows a job's dependency graph at the latest or a given scheduled time"
    )
    package static let tree = GetEndpoint<RunID, Nothing, GraphView>(
        "/v1/runs/{id}/tree",
        "Shows the dependency graph of a run's job at the run's scheduled time"
    )
    package static let retryChain = Endpoint<RunID, Nothing, Nothing, ChainActionView>(
        method: .post,
        "/v1/runs/{id}/tree:retry",
        "Reruns the failed jobs in a run's chain, and their downstream jobs"
    )
    package static let continueChain = Endpoint<String, GraphQuery, Nothing, ChainActionView>(
        method: .post,
        "/v1/jobs/{name}/graph:retry",
        "Runs this job and its downstream jobs for a scheduled time at which the chain "
            + "stopped here, such as during a pause"
    )
    package static let killChain = Endpoint<RunID, Nothing, Nothing, ChainActionView>(
        method: .post,
        "/v1/runs/{id}/tree:kill",
        "Kills the whole chain for a run's scheduled time"
    )
    package static let approveRun = Endpoint<RunID, Nothing, ApprovalRequest, RunView>(
        method: .post,
        "/v1/runs/{id}:approve",
        "Approves a run that is waiting for approval"
    )
    package static let refuseRun = Endpoint<RunID, Nothing, ApprovalRequest, RunView>(
        method: .post,
        "/v1/runs/{id}:refuse",
        "Rejects a run that is waiting for approval"
    )
}

/// Selects the scheduled time at which a chain is shown.
package struct GraphQuery: PayloadStruct {
    package var at: Instant?

    package init() {}

    package init(at time: Instant?) { at = time }

    package static let table = FieldTable<Self>([
        .optional("at", \.at, "A scheduled time of the chain; the latest by default.")
    ])
}

/// The response to retrying, continuing or killing a chain: the affected jobs.
package struct ChainActionView: PayloadStruct {
    /// Generated clients know the type by this name.
    package static let schemaName: String? = "Steered"
    /// The code of a temporary refusal: another scheduled time is still running in the chain.
    package static let busyCode = "chain-busy"
    /// The code of a permanent refusal: another scheduled time has run in the chain since.
    package static let overtakenCode = "instant-overtaken"

    package var jobs: [String] = []
    package var warnings: [Reason] = []

    package static let table = FieldTable<Self>([
        .always(
            "jobs",
            \.jobs,
            "The affected jobs; empty if there was nothing to do.",
            as: ["report"]
        ),
        .defaulted("warnings", \.warnings, "The safeguards that a retry has not applied."),
    ])
}

/// The reason that a person gives for approving or refusing a run.
package struct ApprovalRequest: PayloadStruct {
    package var reason: String?

    package static let table = FieldTable<Self>([
        .optional(
            "reason",
            \.reason,
            "The reason for the decision, stored with the run.",
            as: "checked"
        )
    ])
}
