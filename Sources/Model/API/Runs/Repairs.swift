// The requests and responses for retrying a run, or marking it as done.

package import Fields
package import Vocabulary

/// The options for retrying a scheduled time.
package struct RetryQuery: PayloadStruct {
    package var waiting = WaitQuery()
    package var isRerun = false

    package static let table = FieldTable<Self>(.fields(of: \.waiting), [.again(\.isRerun)])
}

package struct RetryPlanQuery: PayloadStruct {
    package var isRerun = false
    package var includesChain = false

    package static let table = FieldTable<Self>([
        .again(\.isRerun),
        .defaulted(
            "graph",
            \.includesChain,
            "Include all failed jobs in the run's chain, as `tree:retry` does."
        ),
    ])
}

/// What a retry would run.
package struct RetryPlanView: PayloadStruct {
    package var scheduledTime = Instant.epoch
    package var attempt: Int?
    package var shards: Int?
    package var jobs: [String] = []
    package var following: [String] = []
    package var paused: [String] = []
    package var warnings: [Reason] = []

    package static let table = FieldTable<Self>([
        .always("instant", \.scheduledTime, "The scheduled time that all runs would have."),
        .always("jobs", \.jobs, "The jobs that would start immediately.", as: ["load"]),
        .optional(
            "attempt",
            \.attempt,
            "When retrying a single job: the new attempt's number.",
            as: 2
        ),
        .optional(
            "parts",
            \.shards,
            "When retrying a single job: how many of its shards would run; omitted if all would."
        ),
        .always(
            "following",
            \.following,
            "The jobs that would follow if every run succeeds.",
            as: ["report"]
        ),
        .always(
            "paused",
            \.paused,
            "The jobs that would be skipped because they are paused.",
            as: ["mail"]
        ),
        .defaulted("warnings", \.warnings, "The safeguards that the retry would not apply."),
    ])
}

/// A request to record that a person has manually done a job's work for one scheduled time.
package struct MarkRequest: PayloadStruct {
    /// The outcomes that can be recorded manually.
    package enum End: String, WireEnum {
        case succeeded, skipped

        package var state: RunState { self == .succeeded ? .succeeded : .skipped }
    }

    package var end: OpenEnum<End>?
    package var job: String?
    package var reason: String?
    package var results: [String: String] = [:]
    package var isForced = false

    package static let table = FieldTable<Self>([
        .optional("state", \.end, "The state to record.").markedRequired,
        .optional(
            "job",
            \.job,
            "The job to mark as done, if not the run's own job. It must be in the same "
                + "chain, and is marked for the run's scheduled time.",
            as: "load"
        ).rejectingNull,
        .optional(
            "reason",
            \.reason,
            "Why the work is being marked as done; stored in the run history.",
            as: "loaded by hand"
        ),
        .defaulted(
            "results",
            \.results,
            "The results to pass to downstream jobs.",
            as: ["rows": "1200"]
        ),
        .defaulted(
            "force",
            \.isForced,
            "Mark the work as done even if the job's serial chain has since run another "
                + "scheduled time, which may have overwritten data that this one needs."
        ),
    ])
}

extension Field where Owner: Payload {
    fileprivate static func again(_ path: Path<Bool>) -> Self {
        .defaulted(
            "again",
            path,
            "Rerun the job, all its shards and its downstream jobs, even those that succeeded."
        )
    }
}
