// Which nodes are eligible to claim a job's runs, and why the others are not.

/// A node that may claim runs, as one member sees it through gossip.
package struct Candidate: Equatable, Sendable {
    package var name: NodeName
    package var tags: [String: String]
    /// Whether the node has stopped taking new runs.
    package var isDraining: Bool
    /// Whether the node reports that its copy of the job list is too old to schedule from.
    package var isStale = false
    /// Whether the node reports that its wall clock is off by more than the allowed bound.
    package var isClockSkewed = false
    /// Whether the node reports that its runner is not responding.
    package var isRunnerUnresponsive = false
    /// Whether the node reports that its host can start no tasks.
    package var cannotStart = false
    /// The release of the node's time zone data; `nil` if not reported.
    package var zoneData: String?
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

    package var servedTenants: ServedTenants { ServedTenants(tags: tags) }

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
package enum Ineligibility: Equatable, Sendable, CustomStringConvertible {
    /// The host rule does not include this tenant.
    case tenant(String)
    /// The node does not match the job's selector; the value is the unmet term, such as `gpu=1`.
    case selector(String)
    /// The job's route names another node.
    case route(NodeName)
    case draining
    case runnerUnresponsive
    case cannotStart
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
        case .tenant(let name): Reasons.ineligibility.nodeServesOthers(name)
        case .selector(let unmetTerm): Reasons.ineligibility.nodeNotSelected(unmetTerm)
        case .route(let name): Reasons.ineligibility.routeNamesOther(name)
        case .draining: Reasons.ineligibility.nodeDraining()
        case .runnerUnresponsive: Reasons.ineligibility.nodeRunnerSilent()
        case .cannotStart: Reasons.ineligibility.nodeCannotStart()
        case .cluster(let name): Reasons.ineligibility.nodeLacksCluster(name)
        case .containers: Reasons.ineligibility.nodeRunsNoContainers()
        case .worker(let app, let build, let lastSeen):
            Reasons.ineligibility.nodeHasNoWorker(app, build > 0 ? build : nil, lastSeen)
        case .clock(let offset):
            Reasons.ineligibility.nodeClockOff(offset.map { max($0, .zero - $0) })
        case .stale: Reasons.ineligibility.listTooOld()
        case .zoneData(let own, let wanted): Reasons.ineligibility.nodeHasOtherZoneData(own, wanted)
        case .zone(let name): ZonePackage.reason(lacking: name)
        }
    }

    package var description: String { reason.text }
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
    package private(set) var ineligible: [NodeName: Ineligibility] = [:]

    /// A job's requirements on nodes, including whether it needs time zone data.
    package struct Requirements: Hashable, Sendable {
        /// Requirements that every node meets, whichever tenants it serves.
        package static let anyNode = modified(Self(of: JobSpec(task: .shell(.init(command: ""))))) {
            $0.tenant = nil
        }

        private(set) var tenant: String?
        package let tags: [String: String]
        package let nodes: Set<NodeName>
        package let pinnedNode: NodeName?
        /// The time zone of the job's schedule; `nil` if it needs no time zone data.
        package let zone: String?
        /// The app whose workers a node must have, at `build` or later.
        package let app: AppName?
        let build: Int
        let hasContainer: Bool
        /// The Kubernetes cluster that a node must reach, if the task is a Pod.
        let cluster: String?

        package init(of spec: JobSpec, in tenant: String = ObjectKey.defaultTenant) {
            let need = WorkerRequirement(of: spec.task, in: tenant)
            self.tenant = tenant
            app = need?.app
            build = need?.build ?? 0
            hasContainer = spec.hasContainer
            cluster = spec.pod?.site.cluster
            tags = spec.selector.tags
            nodes = Set(spec.selector.nodes)
            if case .node(let name) = spec.route { pinnedNode = name } else { pinnedNode = nil }
            zone = spec.isZoned ? spec.timeZone.nonEmpty : nil
        }

        /// Whether `node` serves the job's tenant, and its selector and route allow that node.
        package func allows(_ node: Candidate) -> Bool {
            guard unmetTerm(of: node) == nil, pinnedNode.isNil(or: node.name) else { return false }
            guard let tenant else { return true }
            return node.servedTenants.contains(tenant)
        }

        fileprivate func missingWorker(at node: Candidate) -> Ineligibility? {
            guard let app else { return nil }
            if let nodeBuild = app.build(in: node.tags), nodeBuild >= build { return nil }
            return .worker(app.name, build: build, lastSeen: node.tags[app.goneTag])
        }

        /// Returns a selector term that `candidate` does not meet, or `nil` if it matches.
        fileprivate func unmetTerm(of candidate: Candidate) -> String? {
            if !nodes.isEmpty, !nodes.contains(candidate.name) {
                return "nodes \(nodes.sorted().map(\.text).joined(separator: ", "))"
            }
            let missing = tags.filter { candidate.tags[$0.key] != $0.value }
            return missing.min { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        }
    }

    /// Divides `members` into the nodes that meet `requirements` and those that do not.
    ///
    /// - Complexity: O(members · log members).
    package init(of requirements: Requirements, among members: [Candidate]) {
        eligible = members.sorted { $0.name < $1.name }
        let release = requirements.zone == nil ? nil : Self.commonRelease(of: eligible)
        if let tenant = requirements.tenant {
            exclude { $0.servedTenants.contains(tenant) ? nil : .tenant(tenant) }
        }
        exclude { requirements.unmetTerm(of: $0).map(Ineligibility.selector) }
        if let pinnedNode = requirements.pinnedNode {
            exclude { $0.name == pinnedNode ? nil : .route(pinnedNode) }
        }
        if let cluster = requirements.cluster {
            exclude { $0.reaches(cluster) ? nil : .cluster(cluster) }
        }
        if requirements.hasContainer {
            exclude { $0.tags[ContainerTask.nodeTag] == nil ? .containers : nil }
        }
        exclude { $0.isDraining ? .draining : nil }
        selected = eligible.filter { requirements.missingWorker(at: $0) == nil }.map(\.name)
        exclude { $0.isRunnerUnresponsive ? .runnerUnresponsive : nil }
        exclude { $0.cannotStart ? .cannotStart : nil }
        if let zone = requirements.zone {
            exclude { $0.missingZones.contains(zone) ? .zone(zone) : nil }
        }
        exclude(requirements.missingWorker)
        excludeUnlessAll { $0.isClockSkewed ? .clock($0.clockOffset) : nil }
        excludeUnlessAll { $0.isStale ? .stale : nil }
        guard requirements.zone != nil else { return }
        let reporting = eligible.filter { $0.zoneData != nil }
        // The most common release among all members is chosen, unless no eligible node has it.
        let isReleaseEligible = reporting.contains { $0.zoneData == release }
        // Two releases may yield different scheduled times, so the remaining nodes must share one.
        guard let chosen = isReleaseEligible ? release : Self.commonRelease(of: reporting) else {
            return
        }
        excludeUnlessAll {
            $0.zoneData.flatMap { own in own == chosen ? nil : .zoneData(own, wanted: chosen) }
        }
    }

    /// Returns the eligible members in claim order, followed by the others sorted by name.
    ///
    /// If the order changes from run to run, as for a round robin, `context` selects the run.
    package static func order(
        of members: [Candidate],
        for spec: JobSpec,
        tenant: String = ObjectKey.defaultTenant,
        in shard: VirtualShard,
        _ context: RouteContext? = nil
    ) -> [(name: NodeName, obstacle: Ineligibility?)] {
        let eligibility = Eligibility(of: Requirements(of: spec, in: tenant), among: members)
        let context = context ?? RouteContext(route: spec.route)
        let first = shard.ranked(eligibility.eligible, under: context)
        let rest = eligibility.ineligible.sorted { $0.key < $1.key }
        return first.map { ($0, nil) } + rest.map { ($0.key, Optional($0.value)) }
    }

    /// Returns the most common time zone data release, preferring the newest in a tie.
    package static func commonRelease(of members: [Candidate]) -> String? {
        var counts: [String: Int] = [:]
        for release in members.compactMap(\.zoneData) {
            counts[release, default: 0] += 1
        }
        return counts.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key
    }

    private mutating func exclude(_ ineligibility: (Candidate) -> Ineligibility?) {
        eligible = eligible.filter { candidate in
            guard let found = ineligibility(candidate) else { return true }
            ineligible[candidate.name] = found
            return false
        }
    }

    /// Excludes the nodes for which `ineligibility` gives a reason, unless no node would remain.
    private mutating func excludeUnlessAll(_ ineligibility: (Candidate) -> Ineligibility?) {
        guard eligible.contains(where: { ineligibility($0) == nil }) else { return }
        exclude(ineligibility)
    }
}

/// A job's route policy, with the data that it needs to rank the nodes.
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
    package func ranked(_ eligible: [Candidate], under context: RouteContext) -> [NodeName] {
        let plain = ranked(eligible.map(\.name))
        guard !plain.isEmpty else { return [] }
        switch context.route {
        case .spread, .node: return plain
        case .leastLoaded:
            let loads = eligible.reduce(into: [:]) { $0[$1.name] = $1.loadInEighths }
            return plain.enumerated()
                .map { (load: loads[$0.element] ?? 0, place: $0.offset, name: $0.element) }
                .sorted { ($0.load, $0.place) < ($1.load, $1.place) }
                .map(\.name)
        case .sticky:
            guard let last = context.last, plain.contains(last) else { return plain }
            return [last] + plain.filter { $0 != last }
        case .roundRobin:
            let count = Int64(plain.count)
            let start = Int((context.ordinal % count + count) % count)
            return Array(plain[start...] + plain[..<start])
        }
    }
}
