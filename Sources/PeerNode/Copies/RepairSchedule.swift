// Decides when to check again that enough nodes hold copies of run logs.

internal import Gossip
internal import LogSink
internal import Vocabulary

/// The nodes that may hold the logs of one origin, which is the node that wrote them.
struct HolderCandidates: Equatable, Sendable {
    struct Node: Equatable, Sendable {
        let name: NodeName
        let address: String
        /// Identifies the node's process, since a new one may have an empty disk.
        let bootEpoch: UInt64
    }

    /// The candidates that are alive, the most preferred first.
    let alive: [Node]
    /// Whether a node that would be a candidate is away, and may return with its disk.
    let hasAbsent: Bool

    init(for origin: NodeName, among members: [Member]) {
        func candidates(_ nodes: [Member]) -> [Member] {
            LogCopyPlacement.candidates(nodes.map(\.name), for: origin)
                .compactMap { name in nodes.first { $0.name == name } }
        }
        alive = candidates(members.aliveNodes).map {
            Node(name: $0.name, address: $0.httpAddress, bootEpoch: $0.bootEpoch)
        }
        // A transient node that has gone is not expected back.
        let expected = members.filter {
            $0.role == .node && ($0.isPresent || $0.transience == nil)
        }
        hasAbsent = candidates(expected).contains { $0.state != .alive }
    }
}

/// Times the absence of each node, and keeps each origin's candidates until the nodes change.
struct CandidateTracker {
    private let grace: Duration
    private var absentSince: [NodeName: MonotonicInstant] = [:]
    /// The nodes that are alive, or have been away for less than `grace`.
    private var nodes: [Member] = []
    private var cached: [NodeName: HolderCandidates] = [:]

    init(grace: Duration) { self.grace = grace }

    mutating func update(_ members: [Member], at now: MonotonicInstant) {
        var since: [NodeName: MonotonicInstant] = [:]
        var current: [Member] = []
        for member in members where member.role == .node {
            if member.state != .alive {
                let start = absentSince[member.name] ?? now
                since[member.name] = start
                guard now < start + grace else { continue }
            }
            current.append(member)
        }
        let isSame = current.elementsEqual(nodes) { $0.name == $1.name && $0.version == $1.version }
        if !isSame { cached = [:] }
        (nodes, absentSince) = (current, since)
    }

    mutating func candidates(for origin: NodeName) -> HolderCandidates {
        let found = cached[origin] ?? HolderCandidates(for: origin, among: nodes)
        cached[origin] = found
        return found
    }
}

/// Schedules the checks that find and copy one origin's logs that too few nodes hold.
struct RepairSchedule {
    /// The time between checks while the candidates stay the same, and after an unfinished one.
    private static let interval = Duration.seconds(3_600)
    private static let retryInterval = Duration.seconds(30)

    /// How long a candidate may be away before logs are copied without it.
    let grace: Duration
    private var last: (candidates: HolderCandidates, at: MonotonicInstant)?
    private var unfinishedSince: MonotonicInstant?
    /// Whether some logs may be waiting for one more candidate.
    private var needsHolders = false

    init(grace: Duration) { self.grace = grace }

    /// Keeps nodes that merely join from making a check due, unless some logs need more holders.
    ///
    /// A newcomer is remembered, since it may receive logs and then leave.
    mutating func acceptJoins(in candidates: HolderCandidates) {
        guard let known = last, !needsHolders,
            known.candidates.alive.allSatisfy({ candidates.alive.contains($0) })
        else { return }
        last = (candidates, known.at)
    }

    func isDue(with candidates: HolderCandidates, at now: MonotonicInstant) -> Bool {
        guard let last, last.candidates == candidates else { return true }
        let pause = unfinishedSince == nil ? Self.interval : min(grace, Self.retryInterval)
        return last.at + pause <= now
    }

    /// Whether an absent candidate is still waited for; further absences do not extend the wait.
    func waitsForAbsent(at now: MonotonicInstant) -> Bool { now < (unfinishedSince ?? now) + grace }

    /// Records a check after which `left` logs lack copies; an unfinished one is retried soon.
    mutating func record(
        _ candidates: HolderCandidates,
        isFinished: Bool,
        left: Int = 0,
        at now: MonotonicInstant
    ) {
        needsHolders = !isFinished || left > 0 || candidates.alive.count < 2
        last = (candidates, now)
        unfinishedSince = isFinished ? nil : unfinishedSince ?? now
    }
}
