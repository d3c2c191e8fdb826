// The endpoint that compares two runs of a job.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let runDiff = GetEndpoint<RunID, RunDiffQuery, RunDiffView>(
        "/v1/runs/{id}/diff",
        "Compares a run with the last successful run before it, or with another run"
    )
}

package struct RunDiffQuery: PayloadStruct {
    package var other: RunID?

    package static let table = FieldTable<Self>([
        .optional(
            "with",
            \.other,
            "A run of the same job to compare with, instead of the last successful one."
        )
    ])
}

package struct RunDiffView: PayloadStruct {
    package struct Change: PayloadStruct {
        /// The kind of value; `given` is a result received from an upstream job.
        package enum Kind: String, WireEnum {
            case version, node, parameter, given, result, build, duration, shard
        }

        package var kind = OpenEnum(Kind.version)
        package var name = ""
        package var before: String?
        package var after: String?

        package static let table = FieldTable<Self>([
            .always("kind", \.kind, "The kind of value that differs.", as: "parameter"),
            .always(
                "name",
                \.name,
                "The name of the parameter or result that differs; empty for other kinds.",
                as: "day"
            ),
            .always(
                "before",
                \.before,
                "The value in the other run; null if unset or no longer known.",
                as: "mon"
            ),
            .always(
                "after",
                \.after,
                "The value in this run; null if unset or no longer known.",
                as: "tue"
            ),
        ])
    }

    package struct Edit: PayloadStruct {
        package var version: Int64 = 0
        package var author = ""
        package var at = Instant.epoch

        package static let table = FieldTable<Self>([
            .always("version", \.version, "The job's version after the edit.", as: 4),
            .always("author", \.author, "Who made the edit.", as: "ada"),
            .always("at", \.at, "When the edit was made."),
        ])
    }

    /// A stored secret whose value was set after the earlier run began.
    package struct Secret: PayloadStruct {
        package var name = ""
        package var version: Int64 = 0
        package var at = Instant.epoch
        package var isAfterBoth = false

        package static let table = FieldTable<Self>([
            .always("name", \.name, "The secret's name.", as: "db"),
            .always("version", \.version, "The secret's current version.", as: 2),
            .always("at", \.at, "When its value was last changed."),
            .always(
                "after_both",
                \.isAfterBoth,
                "True if that was after both runs began, so they may have had the same value."
            ),
        ])
    }

    package var run = RunID("")
    package var other: RunView?
    package var changes: [Change] = []
    package var edits: [String] = []
    package var editHistory: [Edit] = []
    package var secrets: [Secret] = []
    package var firstLines: [Encoded<LogLineView>] = []
    package var lines: [Encoded<LogLineView>] = []
    package var hasAllLines = true

    package static let table = FieldTable<Self>([
        .always("run", \.run, "The run that is compared."),
        .always("other", \.other, "The run used for comparison; null if there is none."),
        .always("changes", \.changes, "The differences in the runs' inputs and results."),
        .always(
            "edits",
            \.edits,
            "The differences between the runs' job specs.",
            as: ["timeout: 10m → 20m"]
        ),
        .always("edited", \.editHistory, "The retained edits between the runs, oldest first."),
        .always("secrets", \.secrets, "The job's secrets that changed since the earlier run."),
        .always(
            "first_lines",
            \.firstLines,
            "The first 10 lines of the task's output that the other run's log lacks."
        ),
        .always(
            "lines",
            \.lines,
            "The last 50 lines of this run's log that the other run's log lacks; lines that "
                + "differ only in numbers count as equal."
        ),
        .always(
            "lines_complete",
            \.hasAllLines,
            "False if more log lines differ than `lines` shows, or a log was not read in full."
        ),
    ])
}
