// The endpoint that compares two runs of a job.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let runDiff = Endpoint<RunID, RunDiffQuery, Nothing, RunDiffView>(
        .get,
        "/v1/runs/{id}/diff",
        "Compares a run with the last good one before it, or with another"
    )
}

/// Selects the run to compare with.
package struct RunDiffQuery: Payload {
    package var other: RunID?

    package init() {}

    package static let table = FieldTable<Self>([
        .optional("with", \.other, "A run of the same job, in place of the last good one.")
    ])
}

/// The differences between two runs.
package struct RunDiffView: Payload {
    /// One value that differs.
    package struct Change: Payload {
        /// What sort of value it is.
        package enum Kind: String, WireEnum { case version, node, parameter, given, result }

        package var kind = OpenEnum(Kind.version)
        package var name = ""
        package var before: String?
        package var after: String?

        package init() {}

        package static let table = FieldTable<Self>([
            .always("kind", \.kind, "What sort of value it is.", as: "parameter"),
            .always("name", \.name, "Empty for the version and the node.", as: "day"),
            .always(
                "before",
                \.before,
                "The other run's; null: none, or no longer known.",
                as: "mon"
            ),
            .always("after", \.after, "This run's, likewise.", as: "tue"),
        ])
    }

    package var other: RunView?
    package var changes: [Change] = []
    package var edits: [String] = []
    package var lines: [Encoded<LogLineView>] = []
    package var hasAllLines = true

    package init() {}

    package static let table = FieldTable<Self>([
        .always("other", \.other, "What it is compared with; null if there is no such run."),
        .always("changes", \.changes, "What differs in what they were given, and have set."),
        .always("edits", \.edits, "What differs in their specs.", as: ["timeout: 10m → 20m"]),
        .always("lines", \.lines, "The last 50 lines that the other log lacks, numbers aside."),
        .always(
            "lines_complete",
            \.hasAllLines,
            "False if there are more, or a log was not read in full."
        ),
    ])
}
