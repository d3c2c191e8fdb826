// Why a job did, did not, or will not start.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let why = Endpoint<String, WhyQuery, Nothing, VerdictView>(
        .get,
        "/v1/jobs/{name}/why",
        "Tells what became of an instant"
    )
}

extension SkipReason: WireEnum {}

/// Selects the scheduled time to explain.
package struct WhyQuery: Payload {
    package var at: Instant?
    package var wording = LanguageQuery()

    package init() {}

    package static let table = FieldTable<Self>(
        [.optional("at", \.at, "The instant; without it, the last one that was due.")],
        .fields(of: \.wording)
    )
}

/// The outcome of one scheduled time of a job, with the supporting evidence.
package struct VerdictView: Payload {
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

    package init() {}

    package static let table = FieldTable<Self>(
        [
            .job(\.job),
            .always("uid", \.uid, "That of the job."),
            .always("at", \.at, "The instant that this is about."),
            .always("verdict", \.verdict, "What became of it, or will."),
            .always("late_ms", \.lateMilliseconds, "How late its run has started.", as: 12),
            .always("setting", \.setting, "The field of the job that decided.", as: "overlap"),
            .always("text", \.lines, "All of it for people, line by line.", as: ["It ran."]),
            .always("mend", \.fixes, "Commands that may help.", as: ["rota job run report"]),
            .defaulted(
                "text_coded",
                \.codedLines,
                "The lines of `text` but `mend`, with their codes."
            ),
            .defaulted("mend_coded", \.remedies, "Each of `mend` in its parts."),
        ],
        [
            .always("runs", \.runs, "Every attempt at it, oldest first."),
            .always("skip", \.skip, "The skipped stretch that it lies in."),
            .always("era", \.era, "The schedule that was in force then."),
            .always("deleted", \.isDeleted, "Whether the job is deleted by now."),
            .always("before", \.before, "The job's instant before this one."),
            .always("after", \.after, "The job's instant after this one."),
            .always("next", \.next, "When the job is next due from now on."),
            .always(
                "places",
                \.nodeRanks,
                "The nodes as they stand now, first the one that claims."
            ),
        ]
    )
}

extension VerdictView {
    /// Consecutive scheduled times that were skipped.
    package struct Skip: Payload {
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
            .always("reason", \.reason, "Why they were not run."),
            .always("count", \.count, "How many they are."),
            .always("after", \.after, "They are later than this."),
            .always("through", \.through, "The last of them."),
        ])
    }

    /// A period during which a job had one schedule.
    package struct Era: Payload {
        package var schedule: String?
        package var timeZone = ""
        package var isPaused = false
        package var until: Instant?

        package init() {}

        package static let table = FieldTable<Self>([
            .always("schedule", \.schedule, "Its text; null if it had none.", as: "30 6 * * *"),
            .timeZone(\.timeZone),
            .always("paused", \.isPaused, "Whether the job was paused."),
            .always("until", \.until, "When that ended; null if it still holds."),
        ])
    }

    /// A node's rank in the order in which nodes claim a job.
    package struct Place: Payload {
        package var node = NodeName("")
        package var rank = 0
        package var ineligibility: String?
        package var codedIneligibility: Reason?

        package init() {}

        package static let table = FieldTable<Self>([
            .always("node", \.node, "Its name."),
            .always("rank", \.rank, "Its place in this list, from 0.", as: 0),
            .always("obstacle", \.ineligibility, "Why it cannot run the job.", as: "is draining"),
            .coded("obstacle", \.codedIneligibility),
        ])
    }
}
