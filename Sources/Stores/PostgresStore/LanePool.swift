// Separate threads for store calls that may wait for locks, such as those on chains or timers.

internal import Synchronization

/// A pool of lanes (worker threads), created on demand so that groups of calls do not block each
/// other.
///
/// A group is a tenant, or a kind of call. Its calls share a few lanes, usually one, since they
/// would wait for each other anyway. Groups share a lane only beyond `limit`.
final class LanePool<Lane: Sendable>: Sendable {
    private struct Entry {
        let lane: Lane
        /// The group of each call in progress on this lane.
        var groups: [String] = []
    }

    private let limit: Int
    private let entries = Mutex<[Entry]>([])

    init(limit: Int) { self.limit = limit }

    /// Returns the lane for a call of `group`, and its index to pass to ``leave(_:for:)``.
    ///
    /// The calls of `group` are spread over at most `width` lanes.
    func enter(
        for group: String,
        width: Int = 1,
        making make: () -> Lane
    ) -> (place: Int, lane: Lane) {
        entries.withLock { entries in
            let own = entries.indices.filter { entries[$0].groups.contains(group) }
            let leastBusy = own.min { entries[$0].groups.count < entries[$1].groups.count }
            var laneIndex =
                (own.count < width ? nil : leastBusy)
                ?? entries.firstIndex { $0.groups.isEmpty } ?? entries.count
            if laneIndex == limit {
                laneIndex =
                    entries.indices.min { entries[$0].groups.count < entries[$1].groups.count }
                    ?? 0
            }
            if laneIndex == entries.count { entries.append(Entry(lane: make())) }
            entries[laneIndex].groups.append(group)
            return (laneIndex, entries[laneIndex].lane)
        }
    }

    /// Records that a call of `group` has finished on the lane at `laneIndex`.
    func leave(_ laneIndex: Int, for group: String) {
        entries.withLock { entries in
            guard let index = entries[laneIndex].groups.firstIndex(of: group) else { return }
            entries[laneIndex].groups.remove(at: index)
        }
    }
}
