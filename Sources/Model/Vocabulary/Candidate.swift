// Which nodes are eligible to claim a job's runs, and why the others are not.

/// A node that may claim runs, as one member sees it through gossip.
package struct Candidate: Equatable, Sendable {
    package var name: NodeName
    package var tags: [String: String]
    /// Whether the node has stopped taking new runs.
    package var isDraining: Bool
    /// Whether the node reports that its replica is too old to schedule from.
    package var isStale = false
    /// Whether the node reports that its wall clock is off by more than the allowed bound.
    package var isClockOff = false
    /// Whether the node reports that its runner is not responding.
    package var isRunnerSilent = false
    /// The release of the node's time zone data; empty if not reported.
    package var zoneData = ""
    /// The time zones that jobs use but the node's host lacks.
    package var missingZones: [String] = []
    /// The number of active runs that the node last reported.
    package var running = 0
    /// The node's limit on concurrent runs; 0 if not reported.
    package var slots = 0
    /// How far the node's wall clock is ahead of the local one; `nil` until it is known.
    package var clockOffset: Duration?

    package init(name: NodeName, tags: [String: String] = [:], isDraining: Bool = false) {
        self.name = name
        self.tags = tags
        self.isDraining = isDraining
    }

    package var served: ServedTenants { ServedTenants(tags: tags) }

    /// Whether the node can run Pods in the Kubernetes cluster of this name.
    package func reaches(_ cluster: String) -> Bool {
        tags[PodTask.nodeTag]?.parts(between: ",").contains(cluster) == true
    }

    /// The node's load in eighths of its slots, from 0 to 8.
    ///
    /// It is coarse so that members that received the load at different times mostly agree.
    package var loadInEighths: Int {
        slots > 0 ? min(8, max(0, running) * 8 / slots) : 0
    }
}

/// A reason why a node is not eligible to run a job.
package enum Obstacle: Equatable, Sendable, CustomStringConvertible {
    /// The host rule does not include this tenant.
    case tenant(String)
    /// The node does not match the job's selector; the value is the unmet term, such as `gpu=1`.
    case selector(String)
    /// The job's route names another node.
    case route(NodeName)
    case draining
    case runnerSilent
    /// The host lacks podman, or its rule allows no image.
    case containers
    /// The host rule allows no namespace of this Kubernetes cluster.
    case cluster(String)
    /// The node's clock is off, by this much if known, and another node's is not.
    case clock(Duration?)
    /// The node's replica is too old, and another node's is not.
    case stale
    /// The node's time zone data is of a release other than `wanted`.
    case zoneData(String, wanted: String)
    /// The host lacks the job's time zone, so the node cannot compute when the job is due.
    case zone(String)
    /// The node has no worker of this app at `build` or later; `lastSeen` is when it last had one.
    case worker(String, build: Int, lastSeen: String?)

    package var reason: Reason {
        switch self {
        case .tenant(let name): Reasons.obstacles.nodeServesOthers(name)
        case .selector(let lack): Reasons.obstacles.nodeNotSelected(lack)
        case .route(let name): Reasons.obstacles.routeNamesOther(name)
        case .draining: Reasons.obstacles.nodeDraining()
        case .runnerSilent: Reasons.obstacles.nodeRunnerSilent()
        case .cluster(let name): Reasons.obstacles.nodeLacksCluster(name)
        case .containers: Reasons.obstacles.nodeRunsNoContainers()
        case .worker(let app, let build, let lastSeen):
            Reasons.obstacles.nodeHasNoWorker(app, build > 0 ? build : nil, lastSeen)
        case .clock(let offset): Reasons.obstacles.nodeClockOff(offset?.magnitude)
        case .stale: Reasons.obstacles.listTooOld()
        case .zoneData(let own, let wanted): Reasons.obstacles.nodeHasOtherZoneData(own, wanted)
        case .zone(let name): ZonePackage.reason(lacking: name)
        }
    }

    package var description: String { reason.text }
}

extension Duration {
    fileprivate var magnitude: Duration { self < .zero ? .zero - self : self }
}

/// The nodes that are eligible to claim a job's runs.
///
/// Tenants, selector, route and draining are set by the user and always apply. So do an
/// unresponsive runner and a missing time zone, since nothing could start on such a node. Clock
/// skew, a stale replica and different time zone data are soft constraints: each applies only if it
/// leaves at least one node, because a doubtful node is better than none. Any remaining node may
/// claim; only the store guarantees safety.
package struct Eligibility: Equatable, Sendable {
    /// The eligible nodes, sorted by name.
    package private(set) var eligible: [Candidate]
    /// The nodes that the job targets, including those that are ineligible because of a fault.
    ///
    /// With `shards: nodes` each gets a shard, so that no fault makes a host miss a run unnoticed.
    package private(set) var selected: [NodeName] = []
    /// The reason why each ineligible node is excluded.
    package private(set) var obstacles: [NodeName: Obstacle] = [:]

    /// A job's requirements on nodes, including whether it needs time zone data.
    package struct Terms: Hashable, Sendable {
        /// Requirements that every node meets, whichever tenants it serves.
        package static let anybody = {
            var terms = Self(of: JobSpec(task: .shell(ShellTask(command: ""))))
            terms.tenant = nil
            return terms
        }()

        private(set) var tenant: String?
        package let tags: [String: String]
        package let nodes: Set<NodeName>
        package let only: NodeName?
        /// The time zone of the job's schedule; empty if it needs no time zone data.
        package let zone: String
        /// The app whose workers a node must have, at `build` or later.
        package let app: AppName?
        let build: Int
        let hasContainer: Bool
        let cluster: String?

        fileprivate var isZoned: Bool { !zone.isEmpty }

        package init(of spec: JobSpec, in tenant: String = "default") {
            let need = WorkerNeed(of: spec.task, in: tenant)
            self.tenant = tenant
            app = need?.app
            build = need?.build ?? 0
            hasContainer = spec.hasContainer
            cluster = spec.pod?.site.cluster
            tags = spec.selector.tags
            nodes = Set(spec.selector.nodes)
            if case .node(let name) = spec.route { only = name } else { only = nil }
            zone = spec.isZoned ? spec.timeZone : ""
        }

        fileprivate func missingWorker(at node: Candidate) -> Obstacle? {
            guard let app, node.tags[app.tag].flatMap({ Int($0) }) ?? -1 < build else { return nil }
            return .worker(app.name, build: build, lastSeen: node.tags[app.goneTag])
        }

        /// Returns a selector term that `candidate` does not meet, or `nil` if it matches.
        fileprivate func lack(of candidate: Candidate) -> String? {
            if !nodes.isEmpty, !nodes.contains(candidate.name) {
                return "nodes \(nodes.sorted().map(\.text).joined(separator: ", "))"
            }
            let missing = tags.filter { candidate.tags[$0.key] != $0.value }
            return missing.min { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        }
    }

    /// - Complexity: O(members · log members).
    package init(of terms: Terms, among members: [Candidate]) {
        eligible = members.sorted { $0.name < $1.name }
        let release = terms.isZoned ? Self.commonRelease(of: eligible) : ""
        if let tenant = terms.tenant {
            keepOut { $0.served.contains(tenant) ? nil : .tenant(tenant) }
        }
        keepOut { candidate in
            terms.lack(of: candidate).map { .selector($0) }
        }
        if let only = terms.only { keepOut { $0.name == only ? nil : .route(only) } }
        if let cluster = terms.cluster {
            keepOut { $0.reaches(cluster) ? nil : .cluster(cluster) }
        }
        if terms.hasContainer {
            keepOut { $0.tags[ContainerTask.nodeTag] == nil ? .containers : nil }
        }
        keepOut { $0.isDraining ? .draining : nil }
        selected = eligible.filter { terms.missingWorker(at: $0) == nil }.map(\.name)
        keepOut { $0.isRunnerSilent ? .runnerSilent : nil }
        keepOut { $0.missingZones.contains(terms.zone) ? .zone(terms.zone) : nil }
        keepOut(terms.missingWorker)
        keepOutUnlessAll { $0.isClockOff ? .clock($0.clockOffset) : nil }
        keepOutUnlessAll { $0.isStale ? .stale : nil }
        guard terms.isZoned else { return }
        let telling = eligible.filter { !$0.zoneData.isEmpty }
        let isKnown = telling.contains { $0.zoneData == release }
        // Two releases may yield different scheduled times, so the remaining nodes must use just
        // one.
        let chosen = isKnown ? release : Self.commonRelease(of: telling)
        keepOutUnlessAll {
            $0.zoneData.isEmpty || $0.zoneData == chosen
                ? nil : .zoneData($0.zoneData, wanted: chosen)
        }
    }

    /// Returns the eligible members in claim order, followed by the others sorted by name.
    ///
    /// If the order changes from run to run, as for a round robin, `question` selects the run.
    package static func order(
        of members: [Candidate],
        for spec: JobSpec,
        tenant: String = "default",
        in shard: VirtualShard,
        _ question: RouteContext? = nil
    ) -> [(name: NodeName, obstacle: Obstacle?)] {
        let who = Eligibility(of: Terms(of: spec, in: tenant), among: members)
        let first = shard.ranked(who.eligible, under: question ?? RouteContext(route: spec.route))
        let rest = who.obstacles.sorted { $0.key < $1.key }.map { ($0.key, Optional($0.value)) }
        return first.map { ($0, nil) } + rest
    }

    /// Returns the most common time zone data release, preferring the newest in a tie.
    package static func commonRelease(of members: [Candidate]) -> String {
        var counts: [String: Int] = [:]
        for member in members where !member.zoneData.isEmpty {
            counts[member.zoneData, default: 0] += 1
        }
        return counts.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? ""
    }

    private mutating func keepOut(_ obstacle: (Candidate) -> Obstacle?) {
        eligible = eligible.filter { candidate in
            guard let found = obstacle(candidate) else { return true }
            obstacles[candidate.name] = found
            return false
        }
    }

    private mutating func keepOutUnlessAll(_ obstacle: (Candidate) -> Obstacle?) {
        guard eligible.contains(where: { obstacle($0) == nil }) else { return }
        keepOut(obstacle)
    }
}

/// The inputs, besides the virtual shard, that determine the order of nodes for a job.
package struct RouteContext: Hashable, Sendable {
    package var route: RoutePolicy
    /// The node on which the job last ran, for ``RoutePolicy/sticky``.
    package var last: NodeName?
    /// The sequence number of the scheduled time, for ``RoutePolicy/roundRobin``.
    package var ordinal: Int64 = 0

    package init(route: RoutePolicy) {
        self.route = route
    }

    /// The default for jobs that specify no route.
    package static let plain = RouteContext(route: .spread)
}

extension VirtualShard {
    /// Returns `eligible` in claim order for a route, which is the same on every member that has
    /// the same view of these nodes.
    package func ranked(_ eligible: [Candidate], under question: RouteContext) -> [NodeName] {
        let plain = ranked(eligible.map(\.name))
        guard !plain.isEmpty else { return [] }
        switch question.route {
        case .spread, .node: return plain
        case .leastLoaded:
            let loads = eligible.reduce(into: [:]) { $0[$1.name] = $1.loadInEighths }
            return plain.enumerated()
                .map { (load: loads[$0.element] ?? 0, place: $0.offset, name: $0.element) }
                .sorted { ($0.load, $0.place) < ($1.load, $1.place) }
                .map(\.name)
        case .sticky:
            guard let last = question.last, plain.contains(last) else { return plain }
            return [last] + plain.filter { $0 != last }
        case .roundRobin:
            let count = Int64(plain.count)
            let start = Int((question.ordinal % count + count) % count)
            return Array(plain[start...] + plain[..<start])
        }
    }
}
