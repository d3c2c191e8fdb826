// The requests and responses for retrying a run, or marking it as done.

package import Fields
package import Vocabulary

/// The options for retrying a scheduled time.
package struct RetryQuery: Payload {
    package var waiting = WaitQuery()
    package var isRerun = false

    package init() {}

    package static let table = FieldTable<Self>(.fields(of: \.waiting), [.again(\.isRerun)])
}

/// The options of the retry to preview.
package struct RetryPlanQuery: Payload {
    package var isRerun = false
    package var includesChain = false

    package init() {}

    package static let table = FieldTable<Self>([
        .again(\.isRerun),
        .defaulted(
            "graph",
            \.includesChain,
            "All that has failed in the run's chain, as `tree:retry` has it."
        ),
    ])
}

/// What a retry would run.
package struct RetryPlanView: Payload {
    package var scheduledTime = Instant.epoch
    package var attempt: Int?
    package var shards: Int?
    package var jobs: [String] = []
    package var following: [String] = []
    package var paused: [String] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("instant", \.scheduledTime, "The instant that all runs would have."),
        .always("jobs", \.jobs, "The jobs that would start at once.", as: ["load"]),
        .optional("attempt", \.attempt, "Of a single job: which attempt it would be.", as: 2),
        .optional("parts", \.shards, "Of a single job: how many parts would run, if not all."),
        .always(
            "following",
            \.following,
            "The jobs that would follow if every run succeeds.",
            as: ["report"]
        ),
        .always(
            "paused",
            \.paused,
            "The jobs that would be passed over, since they are paused.",
            as: ["mail"]
        ),
    ])
}

/// A request to record that a person has completed a step manually.
package struct MarkRequest: Payload {
    /// The states that a step can be marked with.
    package enum End: String, WireEnum {
        case succeeded, skipped

        package var state: RunState { self == .succeeded ? .succeeded : .skipped }
    }

    package var end: OpenEnum<End>?
    package var job: String?
    package var reason: String?
    package var results: [String: String] = [:]
    package var isForced = false

    package init() {}

    package static let table = FieldTable<Self>([
        .optional("state", \.end, "How it is to count.").markedRequired,
        .rejectingNull(
            .optional(
                "job",
                \.job,
                "Another job of the run's chain, at the run's instant.",
                as: "load"
            )
        ),
        .optional("reason", \.reason, "Why; the new run keeps it.", as: "loaded by hand"),
        .defaulted(
            "results",
            \.results,
            "What it hands on to the jobs after it.",
            as: ["rows": "1200"]
        ),
        .defaulted(
            "force",
            \.isForced,
            "Also if another instant has been in its serial chain since."
        ),
    ])
}

extension Field where Owner: Payload {
    fileprivate static func again(_ path: Path<Bool>) -> Self {
        .defaulted(
            "again",
            path,
            "Also if it has succeeded, with all its parts and the jobs after it."
        )
    }
}
