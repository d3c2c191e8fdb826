// Decides when the holders of one origin's logs are counted again.

internal import Gossip
internal import LogSink
internal import Vocabulary

/// The nodes that may hold the logs of one origin.
struct HolderCandidates: Equatable, Sendable {
    struct Node: Equatable, Sendable {
        let name: NodeName
        let address: String
        /// Identifies the node's process, since a new one may have an empty disk.
        let bootEpoch: UInt64
    }

    /// The candidates that are alive, in the order of placement.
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
        let expected = members.filter {
            $0.role == .node && ($0.isPresent || $0.tags[Member.transientTag] == nil)
        }
        hasAbsent = candidates(expected).contains { $0.state != .alive }
    }
}

/// The state of the repair of one origin's logs.
struct RepairSchedule {
    /// The time between checks while the candidates stay the same, and after an unfinished one.
    private static let interval = Duration.seconds(3_600)
    private static let retryInterval = Duration.seconds(30)

    /// How long a candidate may be away before logs are copied without it.
    let grace: Duration
    private var last: (candidates: HolderCandidates, at: MonotonicInstant)?
    private var unfinishedSince: MonotonicInstant?

    init(grace: Duration) { self.grace = grace }

    func isDue(with candidates: HolderCandidates, at now: MonotonicInstant) -> Bool {
        guard let last, last.candidates == candidates else { return true }
        let pause = unfinishedSince == nil ? Self.interval : min(grace, Self.retryInterval)
        return last.at + pause <= now
    }

    /// Whether an absent candidate is still waited for; further absences do not extend the wait.
    func waitsForAbsent(at now: MonotonicInstant) -> Bool { now < (unfinishedSince ?? now) + grace }

    mutating func record(_ candidates: HolderCandidates, isFinished: Bool, at now: MonotonicInstant)
    {
        last = (candidates, now)
        unfinishedSince = isFinished ? nil : unfinishedSince ?? now
    }
}
