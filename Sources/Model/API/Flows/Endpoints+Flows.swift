// The endpoints that show, retry and kill chains, and that decide approvals.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let graph = Endpoint<String, GraphQuery, Nothing, GraphView>(
        .get,
        "/v1/jobs/{name}/graph",
        "Shows the jobs around one, at its chain's newest instant or another"
    )
    package static let tree = Endpoint<RunID, Nothing, Nothing, GraphView>(
        .get,
        "/v1/runs/{id}/tree",
        "Shows the jobs around a run's, at the instant of that run"
    )
    package static let retryChain = Endpoint<RunID, Nothing, Nothing, SteeredView>(
        .post,
        "/v1/runs/{id}/tree:retry",
        "Runs again what has failed in its chain, and what follows"
    )
    package static let continueChain = Endpoint<String, GraphQuery, Nothing, SteeredView>(
        .post,
        "/v1/jobs/{name}/graph:retry",
        "Goes on with one instant of a chain from this job, as after a pause"
    )
    package static let killChain = Endpoint<RunID, Nothing, Nothing, SteeredView>(
        .post,
        "/v1/runs/{id}/tree:kill",
        "Ends its instant in the whole chain"
    )
    package static let approveRun = Endpoint<RunID, Nothing, ApprovalRequest, RunView>(
        .post,
        "/v1/runs/{id}:approve",
        "Has an approval succeed"
    )
    package static let refuseRun = Endpoint<RunID, Nothing, ApprovalRequest, RunView>(
        .post,
        "/v1/runs/{id}:refuse",
        "Has an approval fail"
    )
}

/// Selects the scheduled time at which a chain is shown.
package struct GraphQuery: Payload {
    package var at: Instant?

    package init() {}

    package init(at time: Instant?) { at = time }

    package static let table = FieldTable<Self>([
        .optional("at", \.at, "An instant of the chain; its newest by default.")
    ])
}

/// The result of retrying or killing a chain.
package struct SteeredView: Payload {
    package var jobs: [String] = []

    package init() {}

    package init(jobs: [String]) { self.jobs = jobs }

    package static let table = FieldTable<Self>([
        .always("jobs", \.jobs, "The jobs that it concerns; none if all is done.", as: ["report"])
    ])
}

/// The reason that a person gives for approving or refusing a run.
package struct ApprovalRequest: Payload {
    package var reason: String?

    package init() {}

    package static let table = FieldTable<Self>([
        .optional("reason", \.reason, "Why; the run keeps it.", as: "checked")
    ])
}

extension SteeredView {
    /// The code of a temporary refusal: another scheduled time is still running in the chain.
    package static let busyCode = "chain-busy"
    /// The code of a permanent refusal: another scheduled time has run in the chain since.
    package static let overtakenCode = "instant-overtaken"
}
