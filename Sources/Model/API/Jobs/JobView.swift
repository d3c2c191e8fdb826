// The API representation of a job.

package import Fields
internal import Manifests
package import Vocabulary

/// One job with its current status.
package struct JobView: Payload {
    package var head = ObjectHead()
    package var spec = SpecTree<JobSpec>(.null)
    package var unreadable: String?
    package var status = Status()
    package var isDryRun = false

    package init() {}

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .storedSpec(\.spec),
            .unreadable(\.unreadable),
            .always("status", \.status, "What the cluster says of it now."),
            .dryRun(\.isDryRun),
        ]
    )
}

extension JobView {
    /// When a job is due, and how its runs have gone.
    package struct Status: Payload {
        package var scheduleText = ""
        package var codedScheduleText: Reason?
        package var next: Instant?
        /// The current pause; for an unreadable job, it is passed through as stored.
        package var pause: Encoded<PauseView>?
        package var plannedPauses: [PauseView] = []
        package var skippedByPause: [Instant] = []
        package var openRuns = 0
        package var pingStart: Instant?
        package var last: RunView?
        package var runs: [BriefRun]?
        package var followers: [String] = []
        package var blockedJobs: [String]?
        package var preview: ScheduleView?
        package var warnings: [String] = []
        package var codedWarnings: [Reason] = []

        package init() {}

        package static let table = FieldTable<Self>([
            .scheduleDescription(\.scheduleText),
            .coded("words", \.codedScheduleText),
            .always("next", \.next, "When it is next due; null while it is paused, or if never."),
            .always("paused", \.pause, "Its pause, if one lasts."),
            .defaulted("planned_pauses", \.plannedPauses, "Its pauses that are still to begin."),
            .defaulted(
                "cut",
                \.skippedByPause,
                "In the answer to a resume: the instants of its chain that the pause has cut."
            ),
            .always("open_runs", \.openRuns, "How many of its runs are under way."),
            .optional(
                "ping_started",
                \.pingStart,
                "When a ping told of a start that has no end yet."
            ),
            .always("last", \.last, "Its newest run; of parts, one that says why they failed."),
            .optional("runs", \.runs, "With the parameter `runs`: the newest, newest first."),
            .defaulted("followers", \.followers, "The jobs that come after it.", as: ["mail"]),
            .optional(
                "holds_up",
                \.blockedJobs,
                "In the answer to a pause: all jobs that wait for it, directly or not.",
                as: ["mail"]
            ),
            .preview(
                \.preview,
                "In the answer to a save: its next starts, and notes on its schedule."
            ),
            .warnings(\.warnings),
            .coded("warnings", \.codedWarnings),
        ])
    }

    /// The summary of a run that a row of recent runs shows.
    package struct BriefRun: Payload {
        package var id = RunID("")
        package var state = OpenEnum<RunState>(text: "")
        package var claimed = Instant.epoch
        package var durationMilliseconds: Int64?
        package var scheduledTime: Instant?
        package var shard: String?

        package init() {}

        package init(_ run: RunView) {
            id = run.id
            state = run.state
            claimed = run.claimed
            durationMilliseconds = run.durationMilliseconds
            guard run.shard != Shard.whole.description else { return }
            scheduledTime = run.scheduledTime
            shard = run.shard
        }

        package static let table = FieldTable<Self>([
            .always("id", \.id, "That of the run."),
            .always("state", \.state, "What has become of it.", as: "failed"),
            .always("claimed", \.claimed, "When it was started."),
            .always("duration_ms", \.durationMilliseconds, "From start to end.", as: 1_250),
            .optional("instant", \.scheduledTime, "Of a part: when it was due."),
            .optional("shard", \.shard, "Of a part: which one.", as: "2/4"),
        ])
    }
}

extension Pause.Owner.Kind: WireEnum {}

/// Why and until when a job is paused.
///
/// The schema requires only `since`, because a stored pause may have no other field.
package struct PauseView: Payload {
    /// One of several pauses that are in effect at the same time.
    package struct Part: Payload {
        package var reason = ""
        package var until: Instant?
        package var owner: OpenEnum<Pause.Owner.Kind>?

        package init() {}

        init(_ part: Pause.Part) {
            reason = part.reason
            until = part.until
            owner = OpenEnum(part.owner.kind)
        }

        package static let table = FieldTable<Self>([
            .always("reason", \.reason, "By which it is resumed alone.", as: "moving the disk"),
            .always("until", \.until, "When it ends by itself; null: when it is resumed."),
            .optional("owner", \.owner, "Who has paused the job."),
        ])
    }

    package var reason = ""
    package var since = Instant.epoch
    package var until: Instant?
    package var parts: [Part] = []

    package init() {}

    package init(_ pause: Pause) {
        reason = pause.reason
        since = pause.since
        until = pause.until
        parts = pause.parts.map(Part.init)
    }

    /// The same pause as the model type that a job stores.
    package var pause: Pause { Pause(reason: reason, since: since, until: until) }

    /// The reasons of all its parts in one line.
    package var reasons: String {
        reason.split(whereSeparator: \.isNewline).joined(separator: "; ")
    }

    package static let table = FieldTable<Self>(
        [.always("since", \.since, "When it began.")],
        [
            Field.defaulted(
                "reason",
                \.reason,
                "Why, a line for each part.",
                as: "moving the disk"
            ),
            Field.defaulted("until", \.until, "When its last part ends; null: when it is resumed."),
            Field.defaulted("parts", \.parts, "The pauses that it is made of, oldest first."),
        ].map { $0.encoded { _ in true } }
    )
}

extension Field where Owner: Payload {
    /// The field `warnings` of a response about a spec.
    static func warnings(_ path: Path<[String]>) -> Self {
        .defaulted(
            "warnings",
            path,
            "What the spec may say, and probably should not.",
            as: ["ping: its uuid is its uid, so every reader can ping this job"]
        )
    }
}
