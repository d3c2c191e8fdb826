// The endpoint that lists what became of a job's scheduled times, with its edits and pauses.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let jobHistory = GetEndpoint<String, HistoryQuery, JobHistoryView>(
        "/v1/jobs/{name}/history",
        "Lists a job's scheduled times, edits and pauses, newest first"
    )
}

/// Selects a page of a job's history.
package struct HistoryQuery: PayloadStruct {
    package var page = PageQuery()
    package var to: Instant?

    package static let table = FieldTable<Self>(
        .fields(of: \.page),
        [.optional("to", \.to, "The newest scheduled time to include.")]
    )
}

/// One page of a job's history.
package struct JobHistoryView: PayloadStruct {
    package var items: [Encoded<HistoryEntryView>] = []
    package var next: String?

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The entries, newest first; any page may be short."),
        .always("next", \.next, "The cursor of the next page; null at the end.", as: .null),
    ])
}

/// One scheduled time, several consecutive ones without runs, or a change to the job.
package struct HistoryEntryView: PayloadStruct {
    package enum Kind: String, WireEnum { case time, edit, pause, resume }

    /// The result of a scheduled time, after retries and over all shards.
    package enum Outcome: String, WireEnum {
        case succeeded, failed, running, killed, skipped, missed, waiting
    }

    /// The unfinished work that holds up a chain.
    package struct Wait: PayloadStruct {
        package var job = ""
        package var at = Instant.epoch
        package var reasonText = ""
        package var reason: Reason?

        package static let table = FieldTable<Self>([
            .always("job", \.job, "The job that the chain is waiting for.", as: "load"),
            .always("at", \.at, "The scheduled time that this job has yet to finish."),
            .always(
                "reason",
                \.reasonText,
                "Why it has not finished.",
                as: "the chain stopped at load, which is paused"
            ),
            .coded("reason", \.reason),
        ])
    }

    package var kind = OpenEnum(Kind.time)
    package var at = Instant.epoch
    package var first: Instant?
    package var count = 0
    package var isCountCapped = false
    package var outcome: OpenEnum<Outcome>?
    package var lateMilliseconds: Int64?
    package var reasonText: String?
    package var reason: Reason?
    package var waitsFor: Wait?
    package var runs: [RunView] = []
    package var runCount = 0
    package var run: RunID?
    package var continues = false
    package var author: String?
    package var version: Int64?
    package var edits: [String]?

    package static let table = FieldTable<Self>(
        [
            .always("kind", \.kind, "What the entry is about."),
            .always("at", \.at, "The entry's newest scheduled time, or the time of the change."),
            .optional("first", \.first, "The oldest scheduled time, if the entry has several."),
            .always("count", \.count, "The number of scheduled times; 0 for a change."),
            .defaulted(
                "count_capped",
                \.isCountCapped,
                "True if there may be more scheduled times than `count`.",
                as: true
            ),
            .optional("outcome", \.outcome, "The result after retries and over all shards."),
            .optional("late_ms", \.lateMilliseconds, "The delay of a late start.", as: 1_200),
            .optional(
                "reason",
                \.reasonText,
                "The cause of the outcome, or the reason for the pause.",
                as: "exit 1"
            ),
            .coded("reason", \.reason),
            .optional(
                "waits_for",
                \.waitsFor,
                "What blocks the chain; absent while it runs normally for this time."
            ),
        ],
        [
            .always("runs", \.runs, "Up to 10 attempts and shards, oldest first."),
            .always("run_count", \.runCount, "The number of runs, including those not listed."),
            .optional("run", \.run, "The run in `runs` that decides the outcome."),
            .defaulted(
                "continues",
                \.continues,
                "True if the previous entry on this page has the same outcome and cause.",
                as: true
            ),
            .optional("by", \.author, "Who made the change.", as: "ada"),
            .optional("version", \.version, "The job's version after the change.", as: 2),
            .optional("edits", \.edits, "What the edit changed.", as: ["timeout: 10m → 20m"]),
        ]
    )
}
