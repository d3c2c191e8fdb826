// The policies for which eligible node claims a job's runs first.

/// The order in which the eligible nodes try to claim a job's runs.
///
/// Except for ``node(_:)``, it affects only order, not eligibility: the next node takes over if the
/// first is dead, full or ineligible.
package enum RoutePolicy: Hashable, Sendable {
    /// By rendezvous hashing, so that jobs spread evenly and each keeps its node.
    case spread
    /// The least busy node first, according to gossip; ties are broken by rendezvous hashing.
    case leastLoaded
    /// The node on which the job last ran goes first; otherwise like ``spread``.
    case sticky
    /// The first node rotates with each scheduled time.
    case roundRobin
    /// Only this node may run the job, however long it is unavailable.
    case node(NodeName)
}

/// Where a job last ran, for jobs whose route is ``RoutePolicy/sticky``.
package struct LastNode: Hashable, Sendable {
    package let job: UID
    package let node: NodeName
    /// The fencing token of the run that started there; a job's highest token wins.
    package let fence: FencingToken

    package init(job: UID, node: NodeName, fence: FencingToken) {
        self.job = job
        self.node = node
        self.fence = fence
    }
}

extension JobSpec {
    /// Whether the job has a schedule outside UTC, and so depends on time zone data.
    package var isZoned: Bool { schedule != nil && timeZone != "UTC" }
}
