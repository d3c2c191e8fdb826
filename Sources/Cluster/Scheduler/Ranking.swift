// This node's rank among the nodes that may run a job, computed on demand.

internal import Vocabulary

/// Identifies jobs with equal node requirements and routing policy, which share one ranking.
typealias RankingGroup = Int

/// This node's place in the order in which nodes try to claim a job, cached until members change.
struct Ranking: Sendable {
    private struct Key: Hashable, Sendable {
        let terms: Eligibility.Requirements
        let route: RoutePolicy
    }

    private struct Cache: Sendable {
        let key: Key
        var referenceCount: Int
        /// For jobs that run in workers, the number of references by handler.
        var handlers: [String: Int] = [:]
        /// The eligible nodes as of `changeCount`; empty if unused or this node is ineligible.
        var eligible: [Candidate] = []
        /// This node's rank in each shard (a fixed group of jobs), computed on first use.
        var ranks: [Int16] = []
        /// The ranking's `changeCount` for which this cache is valid.
        var changeCount = 0
        /// Whether the eligible nodes are the same as for a job that any node may run.
        var usesDefaultOrder = false
    }

    private static let unknown: Int16 = -1  // In `ranks`, a rank that is not computed yet.
    private static let ineligible: Int16 = -2
    /// The group of jobs that any node may run, in the plain order.
    static let everybody: RankingGroup = 0

    let me: NodeName
    private var candidates: [Candidate] = []
    /// Counts the changes of `candidates`, loads included.
    private var changeCount = 1
    private var indexes: [Key: RankingGroup]
    private var caches: [Cache?]
    private var vacant: [RankingGroup] = []

    init(me: NodeName) {
        self.me = me
        let key = Key(terms: .anyNode, route: .spread)
        indexes = [key: Self.everybody]
        caches = [Cache(key: key, referenceCount: 1)]
    }

    /// Replaces the members, and returns whether anything other than loads and clocks changed.
    mutating func update(_ members: [Candidate]) -> Bool {
        let sorted = members.sorted { $0.name < $1.name }
        guard sorted != candidates else { return false }
        let hasChanged = sorted.map(\.withoutLoad) != candidates.map(\.withoutLoad)
        let hasLoadChanged = sorted.map(\.loadInEighths) != candidates.map(\.loadInEighths)
        candidates = sorted
        if hasChanged || hasLoadChanged { dropRanks(all: hasChanged) }
        return hasChanged
    }

    /// Invalidates all cached ranks, or only those of the route that depends on load.
    private mutating func dropRanks(all: Bool) {
        changeCount += 1
        guard !all else { return }
        // The caches of the other routes stay valid, if they were valid before this change.
        for index in caches.indices where caches[index]?.key.route != .leastLoaded {
            if caches[index]?.changeCount == changeCount - 1 {
                caches[index]?.changeCount = changeCount
            }
        }
    }

    /// Whether this node takes runs of every tenant.
    var servesAll: Bool { (candidates.first { $0.name == me }?.servedTenants ?? .all) == .all }

    /// The highest build of `app` that has a worker at any node; 0 if there is none.
    func newestBuild(of app: AppName) -> Int {
        app.newestBuild(in: candidates.lazy.map(\.tags))
    }

    /// The handlers with jobs that only other nodes may run, and those of the same apps here.
    ///
    /// - Complexity: O(groups), and O(members) for each group that excludes this node.
    var workerPlacement: WorkerPlacement {
        var placement = WorkerPlacement()
        guard let own = candidates.first(where: { $0.name == me }) else { return placement }
        let available = candidates.lazy.filter {
            !$0.isDraining && !$0.isRunnerUnresponsive && !$0.cannotStart
        }
        for case let cache? in caches {
            let terms = cache.key.terms
            guard let app = terms.app, !terms.allows(own), available.contains(where: terms.allows)
            else { continue }
            placement.elsewhere[app, default: []].formUnion(cache.handlers.keys)
        }
        for case let cache? in caches {
            let terms = cache.key.terms
            guard let app = terms.app, placement.elsewhere[app] != nil, terms.allows(own)
            else { continue }
            placement.here[app, default: []].formUnion(cache.handlers.keys)
        }
        return placement
    }

    var isOwnRunnerSilent: Bool { candidates.contains { $0.name == me && $0.isRunnerUnresponsive } }

    /// The largest difference between the clocks of the competing nodes, including this one.
    var clockSpread: Duration {
        let others = candidates.filter { !$0.isClockSkewed && $0.name != me }
        let offsets = others.compactMap(\.clockOffset)
        return max(.zero, offsets.max() ?? .zero) - min(.zero, offsets.min() ?? .zero)
    }

    /// Retains and returns the group of jobs like `spec`; balance it with `release`.
    mutating func acquire(_ spec: JobSpec, in tenant: String) -> RankingGroup {
        let key = Key(terms: Eligibility.Requirements(of: spec, in: tenant), route: spec.route)
        let group = retain(key)
        if case .worker(let task) = spec.task {
            caches[group]?.handlers[task.handler, default: 0] += 1
        }
        return group
    }

    private mutating func retain(_ key: Key) -> RankingGroup {
        if let index = indexes[key] {
            caches[index]?.referenceCount += 1
            return index
        }
        let cache = Cache(key: key, referenceCount: 1)
        let index = vacant.popLast() ?? caches.count
        if index == caches.count { caches.append(cache) } else { caches[index] = cache }
        indexes[key] = index
        return index
    }

    mutating func release(_ group: RankingGroup, handler: String? = nil) {
        if let handler, let count = caches[group]?.handlers[handler] {
            caches[group]?.handlers[handler] = count > 1 ? count - 1 : nil
        }
        caches[group]?.referenceCount -= 1
        guard let cache = caches[group], cache.referenceCount == 0 else { return }
        caches[group] = nil
        indexes[cache.key] = nil
        vacant.append(group)
    }

    func route(of group: RankingGroup) -> RoutePolicy {
        caches[group]?.key.route ?? .spread
    }

    /// This node's zero-based rank for jobs of `group` in `shard`; `nil` if it is not eligible.
    ///
    /// - Complexity: O(1), but O(members) for the first call after a change, and for every call
    ///   about a sticky job that last ran on another node.
    mutating func rank(
        _ group: RankingGroup,
        _ shard: VirtualShard,
        _ context: RouteContext
    ) -> Int? {
        refreshIfStale(group)
        guard caches[group]?.ranks.isEmpty == false else { return nil }  // This node is ineligible.
        if case .sticky = context.route, let last = context.last {
            return last == me ? 0 : order(group, shard, context).firstIndex(of: me)
        }
        var rank = caches[group]?.ranks[shard.number] ?? Self.ineligible
        if rank == Self.unknown {
            // The round-robin rotation is applied afterwards.
            let plain = RouteContext(route: context.route)
            rank =
                order(group, shard, plain).firstIndex(of: me).map { Int16(clamping: $0) }
                ?? Self.ineligible
            caches[group]?.ranks[shard.number] = rank
        }
        guard rank != Self.ineligible else { return nil }
        guard case .roundRobin = context.route else { return Int(rank) }
        // The order rotates by one place for each scheduled time.
        let count = Int64(caches[group]?.eligible.count ?? 1)
        return Int(((Int64(rank) - context.ordinal) % count + count) % count)
    }

    /// The eligible nodes in rank order; empty if this node is not eligible.
    ///
    /// - Complexity: O(members · log members).
    mutating func order(
        _ group: RankingGroup,
        _ shard: VirtualShard,
        _ context: RouteContext
    ) -> [NodeName] {
        refreshIfStale(group)
        return shard.ranked(caches[group]?.eligible ?? [], under: context)
    }

    /// The nodes that the group's jobs select, by name, whether or not this node is eligible.
    func selected(for group: RankingGroup) -> [NodeName] {
        caches[group].map { Eligibility(of: $0.key.terms, among: candidates).selected } ?? []
    }

    /// The number of eligible nodes; 0 if this node is not eligible.
    mutating func count(_ group: RankingGroup) -> Int {
        refreshIfStale(group)
        return caches[group]?.eligible.count ?? 0
    }

    /// Whether these jobs rank the same nodes in the same order as jobs that any node may run.
    mutating func usesDefaultOrder(_ group: RankingGroup) -> Bool {
        guard group != Self.everybody else { return true }
        refreshIfStale(group)
        return caches[group]?.usesDefaultOrder == true
    }

    private mutating func refreshIfStale(_ group: RankingGroup) {
        guard var cache = caches[group], cache.changeCount != changeCount else { return }
        cache.changeCount = changeCount
        cache.eligible = Eligibility(of: cache.key.terms, among: candidates).eligible
        cache.usesDefaultOrder = false
        if cache.key.route == .spread, cache.key.terms.isWithoutSelector,
            let all = caches[Self.everybody]
        {
            let plain = Eligibility(of: all.key.terms, among: candidates).eligible
            cache.usesDefaultOrder = cache.eligible.map(\.name) == plain.map(\.name)
        }
        let isEligible = cache.eligible.contains { $0.name == me }
        cache.ranks = isEligible ? Array(repeating: Self.unknown, count: VirtualShard.count) : []
        if !isEligible { cache.eligible = [] }
        caches[group] = cache
    }
}

extension Candidate {
    fileprivate var withoutLoad: Candidate {
        modified(self) { ($0.running, $0.slots, $0.clockOffset) = (0, 0, nil) }
    }
}

extension Eligibility.Requirements {
    fileprivate var isWithoutSelector: Bool {
        tags.isEmpty && nodes.isEmpty && pinnedNode == nil && app == nil
    }
}
