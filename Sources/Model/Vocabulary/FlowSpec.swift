// What a job says of other jobs, of its parts, its pool and its parameters.

/// The fields of a spec by which an instant is more than one run by itself; see
/// `docs/jobs/chains.md`.
package struct FlowSpec: Hashable, Sendable {
    package static let standardWait = Duration.seconds(3_600)
    package static let outageGraceLimit = Duration.seconds(3_600)

    /// The jobs that must have ended first, by name.
    package var after: [String: WantedEnd] = [:]
    /// How long an instant of the job's own schedule waits for them.
    package var within = standardWait
    /// Whether its chain works on one instant at a time.
    package var isSerial = false
    /// How long after the end of a run the next may start.
    package var cooldown: Duration?
    /// How much longer a task goes on without the store, and how much later it is taken over.
    package var outageGrace = Duration.zero
    package var shards: Sharding?
    package var pool: String?
    /// Inside its pool; the higher goes first.
    package var priority = 0
    package var parameters: [String: JobParameter] = [:]
    /// If the job has a list of schedules: the parameters that each of them sets.
    package var scheduleParameters: [[String: String]] = []

    package init() {}
}

/// How a job must have ended for another to follow it.
package enum WantedEnd: String, CaseIterable, Sendable {
    case succeeded
    /// Failed, timed out or was lost, with no attempt left.
    case failed
    case ended

    package func isMet(by state: RunState) -> Bool {
        switch self {
        case .succeeded: state == .succeeded
        case .failed: RunState.troubles.contains(state)
        case .ended: !state.isOpen
        }
    }
}

/// Into how many parts an instant is divided.
package enum Sharding: Hashable, Sendable {
    package static let limit = 10_000

    case count(Int)
    /// As many as an input says, such as `after.list.count`.
    case input(String)
    /// One on each node that may run the job.
    case nodes
    /// One for each XXL-JOB executor of the app.
    case executors

    /// Reads ``text``.
    package init?(text: String) {
        if let count = Int(text), (1...Self.limit).contains(count) {
            self = .count(count)
        } else if text.hasPrefix("{{" + InputName.resultPrefix), text.hasSuffix("}}") {
            self = .input(String(text.dropFirst(2).dropLast(2)))
        } else {
            guard let word = [Self.nodes, .executors].first(where: { $0.text == text }) else {
                return nil
            }
            self = word
        }
    }

    /// As one writes it.
    package var text: String {
        switch self {
        case .count(let count): "\(count)"
        case .input(let name): "{{\(name)}}"
        case .nodes: "nodes"
        case .executors: "executors"
        }
    }
}

/// A job's neighbours in its graph, by name; the master keeps them right with every edit.
package struct JobLinks: Hashable, Sendable {
    package var after: [String: UID] = [:]
    package var followers: [String: UID] = [:]
    /// Of a job with a schedule: for each job in `after`, the first job of that one's chain.
    package var firsts: [String: UID] = [:]

    package init() {}

    package var isEmpty: Bool { after.isEmpty && followers.isEmpty }
}

/// A task that does nothing but wait for a person.
package struct ApprovalTask: Hashable, Sendable {
    /// What counts when nobody has answered in time.
    package enum Fallback: String, CaseIterable, Sendable {
        case refuse, approve, skip
    }

    /// The users who may answer; empty: every operator.
    package var approvers: [String] = []
    package var deadline = Duration.seconds(86_400)
    package var otherwise = Fallback.refuse

    package init() {}

    /// Whether the operator called `name` may answer, and start what follows by hand.
    package func admits(_ name: String) -> Bool { approvers.isEmpty || approvers.contains(name) }
}

extension JobSpec {
    /// Whether it is due when the jobs before it have ended, and at no time of its own.
    package var isFollower: Bool { schedule == nil && !flow.after.isEmpty }

    /// Release 0.2.0 can read neither.
    package var hasBoundsOrCooldown: Bool { !rules.bounds.isOpen || flow.cooldown != nil }

    /// Whether the store keeps a step for each of its instants; release 0.1.0 knows no such job.
    package var needsFlows: Bool {
        let isNewTask =
            switch task {
            case .shell(let task): !task.skipCodes.isEmpty
            case .http(let task): !task.skipStatuses.isEmpty
            case .sql(let task): task.skipsWithoutRows
            case .container(let task): !task.skipCodes.isEmpty
            case .approval, .message, .executor, .ping, .pod: true
            case .worker: false
            }
        return isNewTask || flow != FlowSpec()
    }
}
