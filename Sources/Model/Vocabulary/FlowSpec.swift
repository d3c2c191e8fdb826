// A job's dependencies, shards, pool and parameters.

/// A job's flow: its dependencies, shards, concurrency pool and parameters (`docs/jobs/chains.md`).
package struct FlowSpec: Hashable, Sendable {
    package static let defaultWait = Duration.seconds(3_600)
    package static let outageGraceLimit = Duration.seconds(3_600)

    /// The jobs that must have ended first, by name.
    package var after: [String: RequiredOutcome] = [:]
    /// For a job with both a schedule and `after`, how long a due run waits for those jobs.
    package var within = defaultWait
    /// Whether this job and the jobs that follow it must finish one scheduled time before the next
    /// one starts.
    package var isSerial = false
    /// How long after the end of a run the next may start.
    package var cooldown: Duration?
    /// The extra time that a task may run while its node cannot reach the store; other nodes wait
    /// that much longer before they declare the run lost.
    package var outageGrace = Duration.zero
    package var shards: Sharding?
    package var pool: String?
    /// The job's priority within its pool; higher values go first.
    package var priority = 0
    package var parameters: [String: JobParameter] = [:]
    /// If the job has a list of schedules: the parameters that each of them sets.
    package var scheduleParameters: [[String: String]] = []

    package init() {}
}

/// How a job must have ended for another to follow it.
package enum RequiredOutcome: String, CaseIterable, Sendable {
    case succeeded
    /// Failed, timed out or was lost, with no attempt left.
    case failed
    case ended

    package func isMet(by state: RunState) -> Bool {
        switch self {
        case .succeeded: state == .succeeded
        case .failed: RunState.failures.contains(state)
        case .ended: !state.isOpen
        }
    }
}

/// How many shards each scheduled time is divided into.
package enum Sharding: Hashable, Sendable {
    package static let limit = 10_000

    case count(Int)
    /// The count comes from an input, such as `after.list.count`.
    case input(String)
    /// One on each node that may run the job.
    case nodes
    /// One for each XXL-JOB executor of the app.
    case executors

    package init?(text: String) {
        if let count = Int(text), (1...Self.limit).contains(count) {
            self = .count(count)
        } else if text.hasPrefix("{{" + InputName.resultPrefix), text.hasSuffix("}}") {
            self = .input(String(text.dropFirst(2).dropLast(2)))
        } else if let word = [Self.nodes, .executors].first(where: { $0.text == text }) {
            self = word
        } else {
            return nil
        }
    }

    /// The form used in manifests.
    package var text: String {
        switch self {
        case .count(let count): "\(count)"
        case .input(let name): "{{\(name)}}"
        case .nodes: "nodes"
        case .executors: "executors"
        }
    }
}

/// A job's neighbours in its dependency graph, by name; the master updates them with every edit.
package struct JobLinks: Hashable, Sendable {
    /// The upstream jobs that this job waits for.
    package var after: [String: UID] = [:]
    /// The downstream jobs that wait for this job.
    package var followers: [String: UID] = [:]
    /// If this job has a schedule, maps each job in `after` to the first job of its chain.
    package var chainRoots: [String: UID] = [:]

    package init() {}

    package var isEmpty: Bool { after.isEmpty && followers.isEmpty }
}

/// A task that does nothing but wait for a person.
package struct ApprovalTask: Hashable, Sendable {
    /// The outcome if no approver responds before the deadline.
    package enum Fallback: String, CaseIterable, Sendable {
        case refuse, approve, skip
    }

    /// The users who may approve or refuse; empty allows every operator.
    package var approvers: [String] = []
    package var deadline = Duration.seconds(86_400)
    package var otherwise = Fallback.refuse

    package init() {}

    /// Whether the operator `name` may approve or refuse, and start downstream jobs manually.
    package func admits(_ name: String) -> Bool { approvers.isEmpty || approvers.contains(name) }
}

extension JobSpec {
    /// Whether the job has no schedule and is due when its upstream jobs have ended.
    package var isFollower: Bool { schedule == nil && !flow.after.isEmpty }

    /// Whether the job has schedule bounds or a cooldown, which release 0.2.0 cannot parse.
    package var hasBoundsOrCooldown: Bool { !rules.bounds.isUnbounded || flow.cooldown != nil }

    /// Whether the store must track each scheduled time across its attempts and shards, which
    /// release 0.1.0 does not support.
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
