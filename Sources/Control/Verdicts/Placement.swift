internal import Membership
package import Gossip
package import Vocabulary

/// A master's prediction of which nodes would run a job, and why the others are ineligible.
package struct Placement: Equatable, Sendable {
    package struct Place: Equatable, Sendable {
        package let node: NodeName
        /// Why the node is ineligible, as in `n1 is draining`, or `nil` if it may run the job.
        package let ineligibility: Reason?
    }

    /// How many eligible nodes a summary names after the first.
    private static let namedFallbacks = 4
    /// The most reasons in a summary of the ineligible nodes, and the most nodes named for each.
    private static let namedIneligible = 8
    /// The obstacles that are worded as full clauses, and so need a colon after the node's name.
    private static let fullClauseCodes = [
        Reasons.ineligibility.routeNamesOther.code, Reasons.ineligibility.nodeClockOff.code,
        Reasons.ineligibility.listTooOld.code, Reasons.ineligibility.nodeRunnerSilent.code,
    ]

    /// The eligible nodes in order of preference, followed by the others.
    package let entries: [Place]
    /// All nodes, eligible or not, in the fixed order that a hash of the job's uid gives them.
    ///
    /// It is empty if the job's `route` setting changes the order from run to run.
    let ranking: [NodeName]

    package init(_ entries: [Place], ranking: [NodeName] = []) {
        self.entries = entries
        self.ranking = ranking
    }

    /// Computes a job's placement; `members` may include masters and departed nodes.
    package init(of job: UID, _ spec: JobSpec, tenant: String = "default", among members: [Member])
    {
        let nodes = members.filter { $0.role == .node }
        let shard = VirtualShard(of: job)
        let alive = nodes.filter { $0.state == .alive }.map { Candidate($0) }
        let order = Eligibility.order(of: alive, for: spec, tenant: tenant, in: shard)
        let gone = nodes.filter { $0.state != .alive }.sorted { $0.name < $1.name }
        let outdated = JobRequirements(of: spec, in: tenant).outdated(among: nodes)
        let present = order.map {
            Place(node: $0.name, ineligibility: $0.obstacle?.reason ?? outdated[$0.name])
        }
        entries =
            present.filter { $0.ineligibility == nil } + present.filter { $0.ineligibility != nil }
            + gone.map { Place(node: $0.name, ineligibility: Self.ineligibility(in: $0.state)) }
        switch spec.route {
        case .spread, .node: ranking = shard.ranked(nodes.map(\.name))
        case .leastLoaded, .sticky, .roundRobin: ranking = []
        }
    }

    private static func ineligibility(in state: MemberState) -> Reason? {
        switch state {
        case .alive: nil
        case .suspect: Reasons.ineligibility.nodeSilent()
        case .failed: Reasons.ineligibility.nodeFailed()
        case .left: Reasons.ineligibility.nodeLeft()
        }
    }

    /// The eligible nodes, in the order in which they try to claim.
    package var eligible: [NodeName] { entries.filter { $0.ineligibility == nil }.map(\.node) }

    package func ineligibility(of node: NodeName) -> Reason? {
        entries.first { $0.node == node }?.ineligibility
    }

    /// Describes the eligible nodes, as in `n2 (first of 2), then n3`; `nil` if there are none.
    package var eligibleSummary: Reason? {
        let eligible = eligible
        guard let first = eligible.first else { return nil }
        let others = Array(eligible.dropFirst().prefix(Self.namedFallbacks))
        let more = eligible.count - 1 - others.count
        let count = others.isEmpty ? nil : eligible.count
        return Reasons.why.eligibleNodes(first, count, others, more > 0 ? more : nil)
    }

    /// Describes the ineligible nodes, as in `n1 is draining (the same for n2); n4 has left`.
    ///
    /// Each reason is given once. It is `nil` if all nodes are eligible.
    package var ineligibleSummary: Reason? {
        var groups: [(reason: Reason, nodes: [NodeName])] = []
        for entry in entries {
            guard let reason = entry.ineligibility else { continue }
            if let index = groups.firstIndex(where: { $0.reason == reason }) {
                groups[index].nodes.append(entry.node)
            } else {
                groups.append((reason, [entry.node]))
            }
        }
        guard !groups.isEmpty else { return nil }
        let limit = Self.namedIneligible
        let shown = groups.prefix(limit).map { Self.describe($0.nodes, excludedBy: $0.reason) }
        let more = groups.dropFirst(limit).map(\.nodes.count).reduce(0, +)
        return Reasons.why.ineligibleNodes(shown, more > 0 ? more : nil)
    }

    private static func describe(_ nodes: [NodeName], excludedBy reason: Reason) -> Reason {
        let first =
            fullClauseCodes.contains(reason.code)
            ? Reasons.why.nodeIneligibleBecause(nodes[0], reason)
            : Reasons.why.nodeIsIneligible(nodes[0], reason)
        let others = Array(nodes.prefix(namedIneligible).dropFirst())
        let more = nodes.count - 1 - others.count
        return others.isEmpty ? first : Reasons.why.nodesAlike(first, others, more > 0 ? more : nil)
    }
}
