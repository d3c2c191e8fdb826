// The endpoints with which an application starts one of its own jobs, and polls for the outcome.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let startWork = Endpoint<Nothing, Nothing, WorkStartRequest, WorkStart>(
        method: .post,
        "/v1/work:start",
        "Starts a job of the token's app now, unless it is paused",
        statuses: [202]
    )
    package static let workResult = Endpoint<Nothing, Nothing, WorkStart, WorkResultView>(
        method: .post,
        "/v1/work:result",
        "Shows the state of a start, and its results once it has finished"
    )
}

/// An application's request to start one of its jobs.
package struct WorkStartRequest: PayloadStruct {
    package var job = ""
    /// The parameter values, left undecoded because the job defines their types.
    package var parameters: Value?

    package static let table = FieldTable<Self>([
        .always("job", \.job, "The job's name.", as: "close-month"),
        .optional(
            "parameters",
            \.parameters,
            "The parameter values, by name.",
            as: ["month": "12"]
        ),
    ])
}

/// Identifies one start, with all its attempts and shards.
package struct WorkStart: PayloadStruct {
    package var job = ""
    package var scheduledTime = Instant.startOfTime

    package static let table = FieldTable<Self>([
        .always("job", \.job, "The job's name.", as: "close-month"),
        .always("instant", \.scheduledTime, "The scheduled time that the start was given."),
    ])
}

/// The state of one start.
package struct WorkResultView: PayloadStruct {
    package var state = "waiting"
    package var isFinished = false
    package var run: RunID?
    package var reason = ""
    package var results: [String: String] = [:]
    package var hasIncompleteResults = false

    package static let table = FieldTable<Self>([
        .always(
            "state",
            \.state,
            "`waiting`, `running`, or the state in which the start has finished.",
            as: "succeeded"
        ),
        .always("finished", \.isFinished, "Whether it has ended, and no further attempt follows."),
        .optional("run", \.run, "The current or last run; after shards, one that has failed."),
        .defaulted("reason", \.reason, "Why it has ended in this state.", as: "out of stock"),
        .always("results", \.results, "The results, once it has finished.", as: ["rows": "12"]),
        .defaulted(
            "results_incomplete",
            \.hasIncompleteResults,
            "Whether results may be missing, because the run's log cannot be read."
        ),
    ])
}
