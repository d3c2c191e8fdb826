// A graph of jobs, with their states at one scheduled time.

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
package struct GraphView: Payload {
    package var scheduledTime: Instant?
    package var scheduledTimes: [Instant] = []
    package var isOver = false
    package var items: [Encoded<Step>] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always(
            "instant",
            \.scheduledTime,
            "What the states are of; null if the chain never began."
        ),
        .always(
            "instants",
            \.scheduledTimes,
            "The last hundred instants of the chain, oldest first."
        ),
        .always("over", \.isOver, "True if no job of the chain waits or runs at this instant."),
        .always("items", \.items, "The jobs, each behind those that it comes after."),
    ])
}

extension GraphView {
    /// One job and its position in the graph; only jobs of the requested chain have a state.
    package struct Step: Payload {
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

        package init() {}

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
            .always("name", \.name, "That of the job.", as: "report"),
            .always("after", \.after, "How each job before it must end.", as: ["load": "ended"]),
            .always("first", \.first, "The job with which its chain begins.", as: "load"),
            .always("schedule", \.schedule, "Its own, if it has one.", as: "30 6 * * *"),
            .always("column", \.column, "Where to draw it, from 0 at the left."),
            .always("row", \.row, "Where to draw it, from 0 at the top."),
            .optional("state", \.state, "How far it is at the instant."),
            .optional("note", \.note, "What it waits for, or why it was not run.", as: ""),
            .coded("note", \.reasons),
            .optional("run", \.run, "Its newest run then; of parts, one that ended as the whole."),
            .optional("results", \.results, "What `::set` has said.", as: ["rows": "1200"]),
            .optional("parts", \.shards, "How far its parts are, if it has any."),
            .optional("cut_at", \.pausedAt, "When it was passed over because it was paused."),
        ])
    }

    /// The shard counts of one scheduled time.
    package struct Parts: Payload {
        package var count = 0
        package var ended = 0
        package var failed = 0

        package init() {}

        package static let table = FieldTable<Self>([
            .always("count", \.count, "How many there are."),
            .always("ended", \.ended, "How many of them are over."),
            .always("failed", \.failed, "How many of those have not gone well."),
        ])
    }
}
