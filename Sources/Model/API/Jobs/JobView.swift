// The API representation of a job.

package import Fields
package import Vocabulary

/// One job with its current status.
package struct JobView: PayloadStruct {
    package var head = ObjectHead()
    package var spec = SpecTree<JobSpec>(.null)
    /// Why the stored job cannot be decoded; `nil` if it can.
    package var unreadable: String?
    package var status = Status()
    package var isDryRun = false

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .storedSpec(\.spec),
            .unreadable(\.unreadable),
            .always("status", \.status, "The job's current status."),
            .dryRun(\.isDryRun),
        ]
    )
}

extension JobView {
    /// When a job is due, and how its runs have gone.
    package struct Status: PayloadStruct {
        /// The schedule described in words, rather than its cron expression.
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

        package static let table = FieldTable<Self>([
            .scheduleDescription(\.scheduleText),
            .coded("words", \.codedScheduleText),
            .always(
                "next",
                \.next,
                "The next scheduled time; null if the job is paused or has none."
            ),
            .always("paused", \.pause, "The job's active pause, if any."),
            .defaulted("planned_pauses", \.plannedPauses, "The pauses that have not started yet."),
            .defaulted(
                "cut",
                \.skippedByPause,
                "The scheduled times at which the job's chain stopped because the job was "
                    + "paused; returned only when resuming it."
            ),
            .always("open_runs", \.openRuns, "The number of the job's runs in progress."),
            .optional(
                "ping_started",
                \.pingStart,
                "When the monitored external job reported its start, if it has not yet "
                    + "reported its end."
            ),
            .always("last", \.last, "The latest run; if shards failed, one of the failed shards."),
            .optional(
                "runs",
                \.runs,
                "With the parameter `runs`: the most recent runs, newest first."
            ),
            .defaulted("followers", \.followers, "The jobs that run after this one.", as: ["mail"]),
            .optional(
                "holds_up",
                \.blockedJobs,
                "All jobs that depend on this one, directly or indirectly; returned only "
                    + "when pausing it.",
                as: ["mail"]
            ),
            .preview(
                \.preview,
                "The next scheduled times, and notes on the schedule; returned only when "
                    + "saving the job."
            ),
            .warnings(\.warnings),
            .coded("warnings", \.codedWarnings),
        ])
    }

    /// The summary of a run that a row of recent runs shows.
    package struct BriefRun: PayloadStruct {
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
            .always("id", \.id, "The run's id."),
            .always("state", \.state, "The run's state.", as: "failed"),
            .always("claimed", \.claimed, "When the run started."),
            .always("duration_ms", \.durationMilliseconds, "The run's duration.", as: 1_250),
            .optional("instant", \.scheduledTime, "For a shard: its scheduled time."),
            .optional("shard", \.shard, "For a shard: its number and the shard count.", as: "2/4"),
        ])
    }
}

extension Pause.Owner.Kind: WireEnum {}

/// Why and until when a job is paused.
///
/// The schema requires only `since`, because a stored pause may have no other field.
package struct PauseView: PayloadStruct {
    /// One of several pauses that are in effect at the same time.
    package struct Part: PayloadStruct {
        package var reason = ""
        package var until: Instant?
        package var owner: OpenEnum<Pause.Owner.Kind>?

        package static let table = FieldTable<Self>([
            .always(
                "reason",
                \.reason,
                "Why the job was paused; pass this reason when resuming to end only this pause.",
                as: "moving the disk"
            ),
            .always(
                "until",
                \.until,
                "When the pause ends; null if it lasts until the job is resumed."
            ),
            .optional("owner", \.owner, "Who or what paused the job."),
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
        parts = pause.parts.map {
            Part(reason: $0.reason, until: $0.until, owner: OpenEnum($0.owner.kind))
        }
    }

    /// A model pause with this reason, start and end; `parts` and their owners are not copied.
    package var pause: Pause { Pause(reason: reason, since: since, until: until) }

    /// The reasons of all its parts in one line.
    package var reasons: String {
        reason.split(whereSeparator: \.isNewline).joined(separator: "; ")
    }

    package static let table = FieldTable<Self>(
        [.always("since", \.since, "When the pause began.")],
        [
            Field.defaulted(
                "reason",
                \.reason,
                "The reasons, one line for each pause.",
                as: "moving the disk"
            ),
            Field.defaulted(
                "until",
                \.until,
                "When the last pause ends; null if it lasts until the job is resumed."
            ),
            Field.defaulted("parts", \.parts, "The individual pauses, oldest first."),
        ].map { $0.encoded { _ in true } }  // These are written even at their defaults.
    )
}

extension Field where Owner: Payload {
    static func warnings(_ path: Path<[String]>) -> Self {
        .defaulted(
            "warnings",
            path,
            "Warnings about settings that are valid but probably unintended.",
            as: ["ping: its uuid is its uid, so every reader can ping this job"]
        )
    }
}
