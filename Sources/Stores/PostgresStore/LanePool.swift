// Separate threads for store calls on chains, shards and pools, which wait for a tenant's lock.

internal import Synchronization

/// A pool of lanes (worker threads), created on demand so that tenants do not block each other.
///
/// A tenant's calls share a lane, since they would wait for each other anyway. Tenants share one
/// only beyond `limit`.
final class LanePool<Lane: Sendable>: Sendable {
    private struct Entry {
        let lane: Lane
        /// The tenant of each call in progress on this lane.
        var tenants: [String] = []
    }

    private let limit: Int
    private let entries = Mutex<[Entry]>([])

    init(limit: Int) { self.limit = limit }

    /// Returns the lane for a call of `tenant`, and its index to pass to ``leave(_:for:)``.
    ///
    /// The calls of `tenant` are spread over at most `width` lanes.
    func enter(
        for tenant: String,
        width: Int = 1,
        making make: () -> Lane
    ) -> (place: Int, lane: Lane) {
        entries.withLock { entries in
            let own = entries.indices.filter { entries[$0].tenants.contains(tenant) }
            let leastBusy = own.min { entries[$0].tenants.count < entries[$1].tenants.count }
            var laneIndex =
                (own.count < width ? nil : leastBusy)
                ?? entries.firstIndex { $0.tenants.isEmpty } ?? entries.count
            if laneIndex == limit {
                laneIndex =
                    entries.indices.min { entries[$0].tenants.count < entries[$1].tenants.count }
                    ?? 0
            }
            if laneIndex == entries.count { entries.append(Entry(lane: make())) }
            entries[laneIndex].tenants.append(tenant)
            return (laneIndex, entries[laneIndex].lane)
        }
    }

    /// Records that a call of `tenant` has finished on the lane at `laneIndex`.
    func leave(_ laneIndex: Int, for tenant: String) {
        entries.withLock { entries in
            guard let index = entries[laneIndex].tenants.firstIndex(of: tenant) else { return }
            entries[laneIndex].tenants.remove(at: index)
        }
    }
}
