// Why a job did, did not, or will not start.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let why = GetEndpoint<String, WhyQuery, VerdictView>(
        "/v1/jobs/{name}/why",
        "Explains why a job did or did not run at a scheduled time"
    )
}

extension SkipReason: WireEnum {}

package struct WhyQuery: PayloadStruct {
    package var at: Instant?
    package var wording = LanguageQuery()

    package static let table = FieldTable<Self>(
        [.optional("at", \.at, "The scheduled time to explain; the most recent one by default.")],
        .fields(of: \.wording)
    )
}

/// The outcome of one scheduled time of a job, with the supporting evidence.
package struct VerdictView: PayloadStruct {
    package var job = ""
    package var uid = UID("")
    package var at = Instant.epoch
    package var verdict = OpenEnum(WhyVerdict.pending)
    package var lateMilliseconds: Int64?
    package var setting: String?
    package var lines: [String] = []
    package var codedLines: [Line] = []
    package var fixes: [String] = []
    package var remedies: [Remedy] = []
    package var runs: [RunView] = []
    package var skip: Skip?
    package var era = Era()
    package var isDeleted = false
    package var before: Instant?
    package var after: Instant?
    package var next: Instant?
    package var nodeRanks: [Place] = []

    package static let table = FieldTable<Self>(
        [
            .job(\.job),
            .always("uid", \.uid, "The job's uid."),
            .always("at", \.at, "The scheduled time being explained."),
            .always(
                "verdict",
                \.verdict,
                "What happened at this scheduled time, or is expected to happen."
            ),
            .always("late_ms", \.lateMilliseconds, "How late the run started.", as: 12),
            .always(
                "setting",
                \.setting,
                "The job setting that determined the outcome.",
                as: "overlap"
            ),
            .always(
                "text",
                \.lines,
                "The human-readable explanation, line by line.",
                as: ["It ran."]
            ),
            .always(
                "mend",
                \.fixes,
                "Suggested commands, such as one that runs a missed scheduled time.",
                as: ["rota job run report"]
            ),
            .defaulted(
                "text_coded",
                \.codedLines,
                "The lines of `text` with their reason codes, excluding the suggested commands."
            ),
            .defaulted(
                "mend_coded",
                \.remedies,
                "The suggested commands of the field `mend`, each with its action and effect."
            ),
        ],
        [
            .always("runs", \.runs, "All attempts for this scheduled time, oldest first."),
            .always(
                "skip",
                \.skip,
                "If this scheduled time was skipped: the range of times skipped with it, and why."
            ),
            .always("era", \.era, "The schedule that was in effect at that time."),
            .always("deleted", \.isDeleted, "Whether the job has since been deleted."),
            .always("before", \.before, "The scheduled time before this one."),
            .always("after", \.after, "The scheduled time after this one."),
            .always("next", \.next, "The job's next scheduled time from now."),
            .always(
                "places",
                \.nodeRanks,
                "The nodes, in the order in which they would claim the job now."
            ),
        ]
    )
}

extension VerdictView {
    /// Consecutive scheduled times that were skipped.
    package struct Skip: PayloadStruct {
        package var reason = OpenEnum(SkipReason.overlap)
        package var count = 0
        package var after = Instant.epoch
        package var through = Instant.epoch

        package init() {}

        package init(_ range: SkipRange) {
            reason = OpenEnum(range.reason)
            count = range.count
            after = range.from
            through = range.through
        }

        package static let table = FieldTable<Self>([
            .always("reason", \.reason, "The reason for the skip."),
            .always("count", \.count, "The number of skipped scheduled times."),
            .always("after", \.after, "The start of the skipped range, exclusive."),
            .always("through", \.through, "The end of the skipped range, inclusive."),
        ])
    }

    /// A period during which a job had one schedule.
    package struct Era: PayloadStruct {
        package var schedule: String?
        package var timeZone = ""
        package var isPaused = false
        package var until: Instant?

        package static let table = FieldTable<Self>([
            .always(
                "schedule",
                \.schedule,
                "The schedule expression; null if the job had none.",
                as: "30 6 * * *"
            ),
            .timeZone(\.timeZone),
            .always("paused", \.isPaused, "Whether the job was paused."),
            .always(
                "until",
                \.until,
                "When this schedule or pause state stopped applying; null if it still applies."
            ),
        ])
    }

    /// A node's rank in the order in which nodes claim a job.
    package struct Place: PayloadStruct {
        package var node = NodeName("")
        package var rank = 0
        package var ineligibility: String?
        package var codedIneligibility: Reason?

        package static let table = FieldTable<Self>([
            .always("node", \.node, "The node's name."),
            .always(
                "rank",
                \.rank,
                "The node's rank in the order in which nodes try to claim the job; 0 is first.",
                as: 0
            ),
            .always(
                "obstacle",
                \.ineligibility,
                "Why the node cannot run the job.",
                as: "is draining"
            ),
            .coded("obstacle", \.codedIneligibility),
        ])
    }
}
