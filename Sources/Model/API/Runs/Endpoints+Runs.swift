// Runs: list, show, kill, retry.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let runs = GetEndpoint<Nothing, RunsQuery, RunListing>(
        "/v1/runs",
        "Lists runs, newest first",
        [.listsAllTenants]
    )
    package static let runsOfJob = GetEndpoint<String, RunFilterQuery, RunListing>(
        "/v1/jobs/{name}/runs",
        "Lists a job's runs",
        [.listsAllTenants]
    )
    package static let run = GetEndpoint<RunID, Nothing, RunView>("/v1/runs/{id}", "Shows a run")
    package static let killRun = Endpoint<RunID, Nothing, KillRequest, RunView>(
        method: .post,
        "/v1/runs/{id}:kill",
        "Kills a run"
    )
    package static let retryRun = Endpoint<RunID, RetryQuery, Nothing, StartView>(
        method: .post,
        "/v1/runs/{id}:retry",
        "Retries a run, as a new attempt for the same scheduled time",
        statuses: [201]
    )
    package static let planRetry = GetEndpoint<RunID, RetryPlanQuery, RetryPlanView>(
        "/v1/runs/{id}/retry-plan",
        "Shows what a retry would run"
    )
    package static let markRun = Endpoint<RunID, Nothing, MarkRequest, RunView>(
        method: .post,
        "/v1/runs/{id}:mark",
        "Marks a run's work as done manually, so that downstream jobs continue",
        statuses: [201]
    )
}

package typealias RunListing = Listing<RunView, TrimmingView>

/// Indicates on the last page of a job's runs that older runs were pruned.
package struct TrimmingView: PayloadStruct {
    package var setting: String?

    package static let table = FieldTable<Self>([
        .optional(
            "trimmed_by",
            \.setting,
            "On the last page of a job's runs: the retention setting that removed older runs.",
            as: "keep.runs=100"
        )
    ])
}

/// The filters for listing the runs of one job.
package struct RunFilterQuery: PayloadStruct {
    package var page = PageQuery()
    /// The states to include; empty means all.
    package var states: [OpenEnum<RunState>] = []
    package var node: NodeName?
    package var scheduledTime: Instant?
    package var from: Instant?
    package var to: Instant?

    package static let table = FieldTable<Self>(
        .fields(of: \.page),
        [
            .optional("node", \.node, "Return only runs on this node."),
            .defaulted(
                "state",
                \.states,
                "Return only runs in one of these states.",
                as: ["failed", "lost"]
            ),
            .optional("instant", \.scheduledTime, "Return only runs with this scheduled time."),
            .optional("from", \.from, "Return only runs scheduled at or after this time."),
            .optional("to", \.to, "Return only runs scheduled at or before this time."),
        ]
    )
}

package struct RunsQuery: PayloadStruct {
    package var filter = RunFilterQuery()
    package var job: String?
    package var terms = ""
    package var wantsLastLines = false

    package static let table = FieldTable<Self>(
        [
            .onlyJob(\.job), .jobTerms(\.terms),
            .defaulted(
                "said",
                \.wantsLastLines,
                "Include the last output line for the first 50 failed runs."
            ),
        ],
        .fields(of: \.filter)
    )
}

package struct KillRequest: PayloadStruct {
    package var grace: Duration?

    package static let table = FieldTable<Self>([
        .optional("grace", \.grace, "The grace period between TERM and KILL, overriding the job's.")
    ])
}

extension Field where Owner: Payload {
    static func overlapWarnings(_ path: Path<[Reason]>) -> Self {
        .defaulted("warnings", path, "Warnings about earlier work that this may overlap or repeat.")
    }

    /// The parameter `filter` of endpoints that cover many jobs.
    static func jobTerms(_ path: Path<String>) -> Self {
        .defaulted(
            "filter",
            path,
            "Include only jobs that match this filter, as in `/v1/jobs`.",
            as: "label:etl"
        )
    }

    package static func onlyJob(_ path: Path<String?>) -> Self {
        .optional("job", path, "Return only results for this job.", as: "report")
    }
}
