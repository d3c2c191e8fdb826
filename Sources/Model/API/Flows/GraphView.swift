// A graph of jobs, with their states at one scheduled time.
//
// A chain is a first job and the jobs without a schedule that run `after` it, sharing its scheduled
// times. A graph holds all jobs that `after` connects, so it may contain several chains.

package import Fields
package import Vocabulary

extension RequiredOutcome: WireEnum {}

/// The state of one job of a chain at one scheduled time.
package enum StepState: WireEnum {
    /// The job is waiting for its upstream jobs, or for a node.
    case waiting
    /// The job is running or finished; it may have had several runs, or none.
    case run(RunState)
    /// The upstream jobs did not end in the states that this job requires.
    case notRun

    package static let allCases = [.waiting] + RunState.allCases.map(Self.run) + [.notRun]

    package var word: String {
        switch self {
        case .waiting: TriggerView.waiting
        case .run(let state): state.word
        case .notRun: "not-run"
        }
    }
}

/// The job graph that `rota job graph`, `rota run tree` and the console draw.
package struct GraphView: PayloadStruct {
    package var scheduledTime: Instant?
    package var scheduledTimes: [Instant] = []
    package var isOver = false
    package var items: [Encoded<Step>] = []

    package static let table = FieldTable<Self>([
        .always(
            "instant",
            \.scheduledTime,
            "The scheduled time shown; null if the chain has never started."
        ),
        .always(
            "instants",
            \.scheduledTimes,
            "The chain's last 100 scheduled times, oldest first."
        ),
        .always(
            "over",
            \.isOver,
            "True if no job in the chain is waiting or running for this scheduled time."
        ),
        .always("items", \.items, "The jobs in dependency order, upstream first."),
    ])
}

extension GraphView {
    /// One job and its position in the graph; only jobs of the requested chain have a state.
    package struct Step: PayloadStruct {
        package var name = ""
        package var after: [String: OpenEnum<RequiredOutcome>] = [:]
        package var first: String?
        package var schedule: String?
        package var column = 0
        package var row = 0
        package var state: OpenEnum<StepState>?
        package var note: String?
        package var reasons: [Reason] = []
        /// The job's run; `nil` if it has no state, `.some(nil)` if it has no run at this time.
        package var run: RunView??
        package var results: [String: String]?
        package var shards: Parts?
        package var pausedAt: Instant?

        /// Whether the job has neither ended badly nor been skipped because of a pause.
        package var isHealthy: Bool { pausedAt == nil && end?.isSuccessful != false }

        /// Whether the job is still waiting or running at this scheduled time.
        package var isInProgress: Bool { [.waiting, .run(.open)].contains(state?.known) }

        /// The final state; `nil` if the job is unfinished, was not run, or is in another chain.
        package var end: RunState? {
            guard case .run(let end)? = state?.known, !end.isOpen else { return nil }
            return end
        }

        package static let table = FieldTable<Self>([
            .always("name", \.name, "The job's name.", as: "report"),
            .always(
                "after",
                \.after,
                "The required outcome of each upstream job.",
                as: ["load": "ended"]
            ),
            .always("first", \.first, "The first job in its chain.", as: "load"),
            .always(
                "schedule",
                \.schedule,
                "The job's own schedule, if it has one.",
                as: "30 6 * * *"
            ),
            .always("column", \.column, "The job's column in the drawing, from 0 at the left."),
            .always("row", \.row, "The job's row in the drawing, from 0 at the top."),
            .optional("state", \.state, "The job's state for this scheduled time."),
            .optional("note", \.note, "Why the job is waiting or was not run.", as: ""),
            .coded("note", \.reasons),
            .optional(
                "run",
                \.run,
                "The job's latest run for this scheduled time; for a sharded job, the run "
                    + "of a shard whose state matches the overall outcome."
            ),
            .optional(
                "results",
                \.results,
                "The results that the task printed with `::set`.",
                as: ["rows": "1200"]
            ),
            .optional("parts", \.shards, "The progress of the job's shards, if it has any."),
            .optional("cut_at", \.pausedAt, "When the job was skipped because it was paused."),
        ])
    }

    /// The shard counts of one scheduled time.
    package struct Parts: PayloadStruct {
        package var count = 0
        package var ended = 0
        package var failed = 0

        package static let table = FieldTable<Self>([
            .always("count", \.count, "The number of shards."),
            .always("ended", \.ended, "The number of finished shards."),
            .always("failed", \.failed, "The number of finished shards that were unsuccessful."),
        ])
    }
}
